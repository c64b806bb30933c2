package shell

import (
	"github.com/spf13/cobra"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/frontend/advice/agreement"
	"github.com/stemedb/stemedb/internal/process/cli"
)

// AdviseOnSpellings gives the command that would make the values of a dispute agree, if there is one. It writes
// to the standard error, and says nothing if the answer is nil or the predicate's description cannot be read.
func (a *App) AdviseOnSpellings(cmd *cobra.Command, answer *v1.Answer, want client.Consistency) {
	if answer == nil || a.Output == "json" || agreement.Advise(answer, nil) == nil { // so most answers need no request
		return
	}
	c, err := a.Client()
	if err != nil {
		return
	}
	predicate, err := c.Predicate(cmd.Context(), answer.Predicate, want)
	if err != nil {
		return
	}
	advice := agreement.Advise(answer, predicate.Description)
	if advice == nil {
		return
	}

	Say(cmd.ErrOrStderr(), "note: %s %s, run:", advice.Difference, advice.Condition)
	Say(cmd.ErrOrStderr(), "  %s%s", cli.PredicateCommand(advice.Description.Name, advice.Flags), a.Where())
}

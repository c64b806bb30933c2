package shell

import (
	"strings"

	"github.com/spf13/cobra"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/frontend/agreement"
	"github.com/stemedb/stemedb/internal/descriptions"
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

	own, err := descriptions.Editable(predicate, func(name string) (*v1.Predicate, error) { return c.Predicate(cmd.Context(), name, want) })
	if err != nil {
		return
	}
	advice.Description.Aliases = own.Aliases

	Say(cmd.ErrOrStderr(), "note: %s %s, run:", advice.Difference, advice.Condition)
	Say(cmd.ErrOrStderr(), "  stemectl names predicate set %s%s", describingArguments(&advice.Description), a.Where())
}

// describingArguments repeats all that a description can have beside the advice, because the command replaces it whole.
// Standing rules stay by themselves.
func describingArguments(d *assertion.Predicate) string {
	words := []string{Argument(d.Name)}
	add := func(flag, value string) {
		if value != "" {
			words = append(words, flag, Argument(value))
		}
	}
	add("--type", string(d.Type))
	if d.LooseText {
		words = append(words, "--loose-text")
	}
	if assertion.ManyValued(d.Name, d) {
		words = append(words, "--many")
	}
	if d.Changes {
		words = append(words, "--changes")
	}
	add("--rivals-within", d.RivalsWithin)
	add("--ageing", d.Decay)
	for _, alias := range d.Aliases {
		if strings.ContainsAny(alias, `,"`) { // the flag takes a line of CSV
			alias = `"` + strings.ReplaceAll(alias, `"`, `""`) + `"`
		}
		add("--alias", alias)
	}
	add("--description", d.Description)
	return strings.Join(words, " ")
}

package imports

import (
	"context"
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
	"github.com/stemedb/stemedb/importer/table"
)

// countChallenged returns how many decisions are challenged. Without any decision, it does not wait
// for the node to count its verdicts.
func countChallenged(ctx context.Context, c *client.Client) (int, error) {
	decided, err := c.Decisions(ctx, assertion.Question{}, 1)
	if err != nil || len(decided.Decisions) == 0 {
		return 0, err
	}
	verdicts, err := c.Verdicts(ctx, client.Query{Limit: 1})
	if err != nil {
		return 0, err
	}
	return verdicts.Counts.Challenged, nil
}

// TellOfChallenged is for the end of a command that takes claims away, on which decisions may have rested. It tells
// a person how many decisions are challenged now.
func TellOfChallenged(a *shell.App, cmd *cobra.Command) error {
	if !a.ForPeople(cmd) {
		return nil
	}
	c, err := a.Client()
	if err != nil {
		return err
	}
	defer c.Close()
	challenged := challengedOrWarn(cmd, c)
	if challenged == 0 {
		return nil
	}
	screen := a.Screen(cmd)
	shell.Say(screen, "To review %s: %s", table.Count(challenged, "challenged decision"), shell.Command(screen, shell.DisputesWith(v1.VerdictChallenged)))
	return screen.Flush()
}

// challengedOrWarn is countChallenged for a command that has already succeeded.
func challengedOrWarn(cmd *cobra.Command, c *client.Client) int {
	challenged, err := countChallenged(cmd.Context(), c)
	if err != nil && !errors.Is(err, client.Code(v1.CodeForbidden)) { // a write-only API key is not told
		fmt.Fprintf(cmd.ErrOrStderr(), "warning: the challenged decisions could not be counted: %v\n", err)
	}
	return challenged
}

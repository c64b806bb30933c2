package read

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
	"github.com/stemedb/stemedb/frontend/presentation"
	"github.com/stemedb/stemedb/importer/table"
)

func recurringCommand(a *shell.App) *cobra.Command {
	var f shell.SelectFlags
	cmd := &cobra.Command{
		Use: "recurring", Short: "List the pairs of values that recur in the waiting disputes",
		Example: "  stemectl disputes recurring --predicate country",
		RunE: func(cmd *cobra.Command, _ []string) error {
			q, err := f.Query()
			if err != nil {
				return err
			}
			if a.WantsAll(cmd) {
				q.Limit = v1.MaxLimit // this list has no further pages
			}
			limit := cmp.Or(q.Limit, v1.DefaultLimit)
			if a.ForPeople(cmd) && limit > 0 { // the node refuses a limit that is out of range
				q.Limit = max(limit, v1.MaxLimit)
			}
			return shell.Fetch(a, cmd, func(ctx context.Context, c *client.Client) (*v1.RecurringResponse, error) {
				return c.Recurring(ctx, q)
			}, func(w io.Writer, got *v1.RecurringResponse) { recurringTable(w, got, limit) })
		},
	}
	f.AddQuestions(cmd)
	cmd.Flags().IntVar(&f.Limit, "limit", 0, "maximum number of pairs (1 to 1000)")
	return cmd
}

func recurringTable(w io.Writer, got *v1.RecurringResponse, limit int) {
	var leftOut []string
	if shell.OnScreen(w) {
		leftOut = presentation.KeepJoinable(got, limit)
	}
	if len(got.Pairs) > 0 {
		shell.Headings(w, "DISPUTES", "VALUE", "AGAINST", shell.Text("PREDICATE"), "NOTE")
	}
	var joinable []string // the predicates of the pairs that can be made equal
	for _, p := range got.Pairs {
		shell.Row(w, p.Count, p.Values[0], p.Values[1], strings.Join(p.Predicates, ", "), p.Obstacle)
		if p.Obstacle == "" {
			joinable = append(joinable, p.Predicates...)
		}
	}
	shell.Remark(w, fmt.Sprintf("%d found in %d waiting disputes", got.Total, got.Disputes),
		fmt.Sprintf("Found %s in %s.", table.Count(got.Total, "recurring pair"), table.Count(got.Disputes, "open dispute")))
	for _, note := range leftOut {
		shell.Row(w, note)
	}
	if got.Examined < got.Disputes {
		shell.Row(w, fmt.Sprintf("the counts are those of a sample of %d; narrow it with --predicate or --subject", got.Examined))
	}
	if len(got.Pairs) < got.Total {
		shell.Row(w, fmt.Sprintf("the first %d are shown; raise --limit for more", len(got.Pairs)))
	}
	if len(joinable) == 0 {
		return
	}
	predicate := "PREDICATE"
	if len(slices.Compact(joinable)) == 1 {
		predicate = shell.Argument(joinable[0])
	}
	shell.Row(w, "to make two values of a predicate equal, and show the second: stemectl names alias VALUE SHOWN --predicate "+predicate)
}

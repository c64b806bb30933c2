package read

import (
	"io"

	"github.com/spf13/cobra"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
)

func VerdictsCommand(a *shell.App) *cobra.Command {
	var f shell.SelectFlags
	cmd := &cobra.Command{
		Use: "verdicts", Short: "Count the answers by verdict, for each predicate and in total",
		Example: "  stemectl answer verdicts\n  stemectl answer verdicts --subject 'Sema*'",
		RunE: func(cmd *cobra.Command, _ []string) error {
			q, err := f.Query()
			if err != nil {
				return err
			}
			pages := shell.PagesOf(func(p *v1.VerdictsResponse) (*[]v1.PredicateVerdicts, *string) { return &p.Predicates, &p.NextCursor })
			return pages.Call(a, cmd, (*client.Client).Verdicts, q, verdictTable)
		},
	}
	f.ReadFlags.Add(cmd)
	flags := cmd.Flags()
	flags.StringVar(&f.Subject, "subject", "", "only subjects with this prefix")
	flags.IntVar(&f.Limit, "limit", 0, "maximum number of predicates (1 to 1000)")
	shell.AddCursor(cmd, &f.Cursor)
	return cmd
}

func verdictTable(w io.Writer, got *v1.VerdictsResponse) {
	if got.Counts.Total == 0 && shell.OnScreen(w) {
		shell.Row(w, "No answers were found.")
		return
	}
	counts := func(name string, c v1.VerdictCounts) {
		shell.Row(w, name, c.Total, c.Confirmed, c.SingleSource, c.Leading, c.Disputed, c.Tied, c.Settled, c.Challenged)
	}
	shell.Row(w, "PREDICATE", "ANSWERS", "CONFIRMED", "SINGLE SOURCE", "LEADING", "DISPUTED", "TIED", "SETTLED", "CHALLENGED")
	for _, p := range got.Predicates {
		counts(p.Predicate, p.Counts)
	}
	counts("(all)", got.Counts)
	shell.More(w, got.NextCursor)
}

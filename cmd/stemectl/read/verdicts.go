package read

import (
	"context"
	"io"

	"github.com/spf13/cobra"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
)

func VerdictsCommand(a *shell.App) *cobra.Command {
	var f shell.SelectFlags
	var cells client.TableQuery
	var by string
	var strict bool
	cmd := &cobra.Command{
		Use: "verdicts", Short: "Count the answers by verdict, for each predicate or group and in total",
		Example: "  stemectl answer verdicts\n  stemectl answer verdicts --subject 'Sema*'\n  stemectl answer verdicts --by nausea_rate --where 'nausea_rate<50'",
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := shell.RefuseEmpty(cmd, "by", "where", "show", "known-at"); err != nil {
				return err
			}
			q, err := f.Query()
			if err != nil {
				return err
			}

			read := func(c *client.Client, ctx context.Context, page client.Query) (*v1.VerdictsResponse, error) {
				cells.Query, cells.Lenient = page, !strict
				return c.TableVerdicts(ctx, cells, by)
			}
			return verdictPages.Call(a, cmd, read, q, func(w io.Writer, got *v1.VerdictsResponse) {
				for _, note := range got.Notes {
					shell.Say(cmd.ErrOrStderr(), "note: %s", note)
				}
				verdictTable(w, got, by)
			})
		},
	}
	f.ReadFlags.Add(cmd)
	flags := cmd.Flags()
	flags.StringVar(&f.Subject, "subject", "", "only subjects with this prefix")
	flags.StringArrayVar(&cells.Where, "where", nil, "count only the rows that meet a condition such as 'price<200'; may be repeated")
	flags.StringArrayVar(&cells.Show, "show", nil, "count only the answers for this predicate; may be repeated")
	flags.StringVar(&by, "by", "", "count in groups of rows, by their value for this predicate")
	flags.BoolVar(&strict, "strict", true, "with --strict=false, "+lenientUsage)
	f.AddKnownAt(cmd, "count what was committed by this time: "+shell.EndForms)
	flags.IntVar(&f.Limit, "limit", 0, "maximum number of predicates or groups (1 to 1000)")
	shell.AddCursor(cmd, &f.Cursor)
	return cmd
}

var verdictPages = shell.Pages[v1.VerdictsResponse]{
	Next: func(page *v1.VerdictsResponse) *string { return &page.NextCursor },
	Append: func(all, page *v1.VerdictsResponse) {
		all.Predicates, all.Groups = append(all.Predicates, page.Predicates...), append(all.Groups, page.Groups...)
	},
}

func verdictTable(w io.Writer, got *v1.VerdictsResponse, by string) {
	if got.Entities == 0 && shell.OnScreen(w) {
		shell.Row(w, "No answers were found.")
		return
	}

	headings := []any{"ANSWERS", "CONFIRMED", "SINGLE SOURCE", "LEADING", "DISPUTED", "TIED", "SETTLED", "CHALLENGED"}
	row := func(c v1.VerdictCounts, first ...any) {
		shell.Row(w, append(first, c.Total, c.Confirmed, c.SingleSource, c.Leading, c.Disputed, c.Tied, c.Settled, c.Challenged)...)
	}

	if by == "" {
		shell.Row(w, append([]any{"PREDICATE"}, headings...)...)
		for _, p := range got.Predicates {
			row(p.Counts, p.Predicate)
		}
		row(got.Counts, "(all)")
	} else {
		shell.Row(w, append([]any{"GROUP", "ROWS"}, headings...)...)
		for _, group := range got.Groups {
			row(group.Counts, group.Name(), group.Entities)
		}
		row(got.Counts, "(all)", got.Entities)
	}
	shell.More(w, got.NextCursor)
}

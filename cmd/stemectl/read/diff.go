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
	"github.com/stemedb/stemedb/frontend/rowlabel"
)

func DiffCommand(a *shell.App) *cobra.Command {
	var f shell.PageFlags
	var subject, predicate, from, to, lens, imported string
	var asOf, noAliases, changed bool
	cmd := &cobra.Command{
		Use: "diff", Short: "Show which answers have changed since a given time", SuggestFor: []string{"history"},
		Example: "  stemectl diff --from today\n  stemectl diff --subject 'Sema*' --from 2026-01-01 --to 2026-02-01",
		RunE: func(cmd *cobra.Command, _ []string) error {
			q := f.Query()
			q.Subject, q.Predicate, q.Lens, q.NoAliases = subject, predicate, lens, noAliases
			chosen := cmd.Flags().Changed("changed")
			q.OnlyChanged = changed || !chosen && a.Output != "json"
			if imported != "" {
				if err := shell.Required(from+to == "" && !asOf, "--import takes the place of --from, --to and --by-timestamp"); err != nil {
					return err
				}
				return diffOfImport(a, cmd, q, imported)
			}
			if err := shell.Required(from != "", "--from is missing: give "+shell.TimeForms); err != nil {
				return err
			}
			start, err := shell.Time("from", from)
			if err != nil {
				return err
			}
			begin := start.Start()
			end, present, err := shell.EndTime("to", cmp.Or(to, "now"))
			if asOf {
				begin = start.Before()
				end, err = shell.AsOf("to", cmp.Or(to, "now"))
			}
			if err != nil {
				return err
			}
			return shell.Fetch(a, cmd, func(ctx context.Context, c *client.Client) (*v1.DiffResponse, error) {
				page := func(q client.Query) (*v1.DiffResponse, error) {
					if present && !asOf {
						return c.Changes(ctx, q, begin)
					}
					return c.Diff(ctx, q, begin, end, asOf)
				}
				var got *v1.DiffResponse
				if q.OnlyChanged {
					got, err = changedAnswers(q, page)
				} else {
					got, err = page(q)
				}
				if err == nil && len(got.Questions) == 0 {
					err = explainEmpty(a, cmd, q)
				}
				return got, err
			}, func(w io.Writer, got *v1.DiffResponse) { printDiff(w, got, q.OnlyChanged) })
		},
	}
	f.Add(cmd)
	flags := cmd.Flags()
	flags.StringVar(&subject, "subject", "", "subject, or prefix with * (default: all)")
	flags.StringVar(&predicate, "predicate", "", "one predicate (default: all)")
	flags.StringVar(&from, "from", "", shell.TimeForms)
	flags.StringVar(&to, "to", "", "end of the period, in the same forms as --from; a year, month or date is included (default: now)")
	flags.StringVar(&imported, "import", "", "id of an import or a load: show what it changed, instead of a period")
	flags.StringVar(&lens, "lens", "", shell.LensUsage)
	flags.BoolVar(&asOf, "by-timestamp", false, "compare by the claims' own timestamps instead of when they were stored")
	flags.BoolVar(&noAliases, "no-aliases", false, "do not include claims that were made under an alias")
	flags.BoolVar(&changed, "changed", false, "list only the answers that changed, as the table does by default; --changed=false adds those whose claims changed")
	return cmd
}

// diffOfImport shows what an import has changed.
func diffOfImport(a *shell.App, cmd *cobra.Command, q client.Query, name string) error {
	return shell.Fetch(a, cmd, func(ctx context.Context, c *client.Client) (*v1.DiffResponse, error) {
		made, err := FindImport(ctx, c, name)
		if err != nil {
			return nil, err
		}
		return changedAnswers(q, func(q client.Query) (*v1.DiffResponse, error) { return c.ImportDiff(ctx, q, made.ID) })
	}, func(w io.Writer, got *v1.DiffResponse) { printDiff(w, got, q.OnlyChanged) })
}

// changedAnswers joins pages until they hold as many questions as were asked for. A page ends after
// a bounded number of comparisons, so it may be empty although changes follow.
func changedAnswers(q client.Query, page func(client.Query) (*v1.DiffResponse, error)) (*v1.DiffResponse, error) {
	limit := cmp.Or(q.Limit, v1.DefaultLimit)
	all, err := page(q)
	for err == nil && all.NextCursor != "" && len(all.Questions) < limit {
		q.Cursor, q.Limit = all.NextCursor, limit-len(all.Questions)
		next, err := page(q)
		if err != nil {
			return nil, err
		}
		for _, d := range next.Questions {
			if !slices.ContainsFunc(all.Questions, func(e v1.QuestionDiff) bool { return e.Subject == d.Subject && e.Predicate == d.Predicate }) {
				all.Questions, all.DidYouMean = append(all.Questions, d), nil
			}
		}
		all.NextCursor, all.Unchanged, all.Truncated = next.NextCursor, all.Unchanged+next.Unchanged, all.Truncated || next.Truncated
	}
	return all, err
}

func printDiff(w io.Writer, got *v1.DiffResponse, onlyChanged bool) {
	many := got.Subject == "" || strings.HasSuffix(got.Subject, "*")
	if shell.OnScreen(w) {
		PrintChanges(w, got.Questions)
		sayIfEmpty(w, len(got.Questions), "No answer has changed.")
	} else {
		printDiffRows(w, got.Questions, many)
	}
	for _, d := range got.Questions {
		if d.Truncated && shell.Detailed(w) {
			shell.Row(w, fmt.Sprintf("the counts for %s %s are lower bounds: more claims changed than one answer lists", d.Subject, d.Predicate))
		}
	}
	switch {
	case !shell.Detailed(w):
	case !many:
		shell.Row(w, fmt.Sprintf("%d predicates unchanged", got.Unchanged))
	case onlyChanged && got.Unchanged > 0:
		shell.Row(w, "answers that stayed the same are left out; --changed=false lists those whose claims changed")
	}
	if got.Truncated {
		shell.Remark(w, "there is more than is listed: name a --subject and a --predicate",
			"More has changed than can be listed. Name a --subject and a --predicate.")
	}
	didYouMean(w, got.DidYouMean)
	shell.More(w, got.NextCursor)
}

// printDiffRows lists changes for programs, with their subjects if there may be several.
func printDiffRows(w io.Writer, questions []v1.QuestionDiff, withSubjects bool) {
	line := func(cells ...any) {
		if !withSubjects {
			cells = cells[1:]
		}
		shell.Row(w, cells...)
	}
	line("SUBJECT", "PREDICATE", "BEFORE", "AFTER", "ADDED", "REMOVED")
	for _, d := range questions {
		line(rowlabel.Text(d.Subject, d.Label), d.Predicate, OutcomeText(&d.Before), OutcomeText(&d.After), len(d.Added), len(d.Removed))
	}
}

func OutcomeText(o *v1.Outcome) string {
	return answerCell(orEmpty(o.Answer))
}

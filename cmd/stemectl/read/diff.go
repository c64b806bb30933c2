package read

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"math"
	"strings"

	"github.com/spf13/cobra"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
	"github.com/stemedb/stemedb/frontend/rowlabel"
)

func DiffCommand(a *shell.App) *cobra.Command {
	var f shell.PageFlags
	var subject, predicate, from, to, lens, imported string
	var asOf, noAliases, changed bool
	var file Output
	cmd := &cobra.Command{
		Use: "diff", Short: "Show which answers have changed since a given time", SuggestFor: []string{"history"},
		Example: "  stemectl answer diff --from today\n  stemectl answer diff --subject 'Sema*' --from 2026-01-01 --to 2026-02-01\n  stemectl answer diff --import last -o changes.csv",
		RunE: func(cmd *cobra.Command, _ []string) error {
			q := f.Query()
			q.Subject, q.Predicate, q.Lens, q.NoAliases = subject, predicate, lens, noAliases
			chosen := cmd.Flags().Changed("changed")
			q.OnlyChanged = changed || !chosen && a.Output != "json"
			if imported != "" {
				if err := shell.Required(from+to == "" && !asOf, "--import takes the place of --from, --to and --by-timestamp"); err != nil {
					return err
				}
				return showDiff(a, cmd, q, file, importPages(imported), true)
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
			return showDiff(a, cmd, q, file, func(ctx context.Context, c *client.Client, q client.Query) (*v1.DiffResponse, error) {
				if present && !asOf {
					return c.Changes(ctx, q, begin)
				}
				return c.Diff(ctx, q, begin, end, asOf)
			}, false)
		},
	}
	f.Add(cmd)
	file.AddCSVFlag(cmd)
	shell.AddStrictFlag(cmd)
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

// diffPages reads the page of a diff that a query names.
type diffPages func(context.Context, *client.Client, client.Query) (*v1.DiffResponse, error)

// importPages reads what an import has changed. It looks the name up only once, since "last" may come to mean another.
func importPages(name string) diffPages {
	var made *v1.Import
	return func(ctx context.Context, c *client.Client, q client.Query) (_ *v1.DiffResponse, err error) {
		if made == nil {
			if made, err = FindImport(ctx, c, name); err != nil {
				return nil, err
			}
		}
		return c.ImportDiff(ctx, q, made.ID)
	}
}

// showDiff prints a page of a diff. A file or a sheet gets all pages, unless the query has a limit.
func showDiff(a *shell.App, cmd *cobra.Command, q client.Query, file Output, pages diffPages, ofImport bool) error {
	c, err := a.Client()
	if err != nil {
		return err
	}
	page := func(q client.Query) (*v1.DiffResponse, error) { return pages(cmd.Context(), c, q) }
	whole := q.Limit == 0 && !a.Streams()
	file.Format = a.TakeSheet(cmd)
	if file.Format != "" {
		return writeDiff(cmd, c, file, q, page)
	}
	var got *v1.DiffResponse
	if q.OnlyChanged || ofImport || whole {
		got, err = changedAnswers(q, whole, page)
	} else {
		got, err = page(q)
	}
	if err == nil && len(got.Questions) == 0 && !ofImport {
		err = explainEmpty(a, cmd, q)
	}
	if err != nil {
		return err
	}
	return a.Show(cmd, got, func(w io.Writer) { printDiff(w, got, q.OnlyChanged) })
}

// changedAnswers joins the pages that eachChange reads.
func changedAnswers(q client.Query, whole bool, page func(client.Query) (*v1.DiffResponse, error)) (*v1.DiffResponse, error) {
	questions := []v1.QuestionDiff{}
	all, err := eachChange(q, whole, page, func(d *v1.QuestionDiff) error {
		questions = append(questions, *d)
		return nil
	})
	if err != nil {
		return nil, err
	}
	all.Questions = questions
	return all, nil
}

// eachChange visits each question of a diff once: all of them, or as many as the query asks for. It returns what
// the pages say besides. A page ends after a bounded number of comparisons, so it may be empty although changes follow.
func eachChange(q client.Query, whole bool, page func(client.Query) (*v1.DiffResponse, error), visit func(*v1.QuestionDiff) error) (*v1.DiffResponse, error) {
	limit := cmp.Or(q.Limit, v1.DefaultLimit)
	if whole {
		limit = math.MaxInt
		q.Limit = v1.MaxLimit
	}
	var all *v1.DiffResponse
	seen := map[assertion.Question]bool{}
	for {
		next, err := page(q)
		if err != nil {
			return nil, err
		}
		if all == nil {
			all = next
		} else {
			all.NextCursor = next.NextCursor
			all.Unchanged += next.Unchanged
			all.Expired = all.Expired || next.Expired
			all.Incomplete = all.Incomplete || next.Incomplete
			all.Truncated = all.Truncated || next.Truncated
		}
		for i := range next.Questions {
			d := &next.Questions[i]
			question := assertion.Question{Subject: d.Subject, Predicate: d.Predicate}
			if seen[question] || selectsMany(q.Subject) && isInNeitherTable(d) {
				continue
			}
			seen[question] = true
			all.DidYouMean = nil
			if err := visit(d); err != nil {
				return nil, err
			}
		}
		if all.NextCursor == "" || len(seen) >= limit {
			return all, nil
		}
		q.Cursor = all.NextCursor
		q.Limit = min(limit-len(seen), v1.MaxLimit)
	}
}

// isInNeitherTable reports whether an answer has changed under a name that has a cell at neither time, such as an alias
// that an undo has removed.
func isInNeitherTable(d *v1.QuestionDiff) bool {
	return d.Changed && d.Cell != nil && d.Cell.Before == nil && d.Cell.After == nil
}

// selectsMany reports whether the subject of a diff is a prefix, or stands for all.
func selectsMany(subject string) bool { return subject == "" || strings.HasSuffix(subject, "*") }

func printDiff(w io.Writer, got *v1.DiffResponse, onlyChanged bool) {
	many := selectsMany(got.Subject)
	if shell.OnScreen(w) {
		PrintChanges(w, got.Questions)
		sayIfEmpty(w, len(got.Questions), "No answer has changed.")
	} else {
		printDiffRows(w, got.Questions, many)
	}
	for _, d := range got.Questions {
		if d.Truncated && d.HistoryExpired == nil && shell.Detailed(w) {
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
	if got.Expired {
		sayNote(w, expiredDiffNote)
	} else if got.Truncated {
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
	for i := range questions {
		line(changeInWords(&questions[i])...)
	}
}

func changeInWords(d *v1.QuestionDiff) []any {
	after := OutcomeText(&d.After)
	if d.Successor != "" && orEmpty(d.After.Answer).Verdict == v1.VerdictNone {
		after = "merged into " + d.Successor
	}
	return []any{rowlabel.Text(d.Subject, d.Label), d.Predicate, OutcomeText(&d.Before), after, len(d.Added), len(d.Removed)}
}

func OutcomeText(o *v1.Outcome) string {
	return answerCell(orEmpty(o.Answer))
}

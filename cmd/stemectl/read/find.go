package read

import (
	"context"
	"fmt"
	"io"
	"slices"

	"github.com/spf13/cobra"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
	"github.com/stemedb/stemedb/frontend/presentation"
)

// lenientUsage says what --strict=false does to the names in conditions.
const lenientUsage = "a likely typing error in a predicate is only noted"

func FindCommand(a *shell.App) *cobra.Command {
	var f shell.AnswerFlags
	var q client.FindQuery
	var since bool
	cmd := &cobra.Command{
		Use: "find [CONDITION...]", Short: "Find the subjects whose answers meet conditions",
		Long: `Find the subjects whose resolved answers meet all conditions.

A condition is a predicate, one of : = != < <= > >= ~ (contains), and a value.
A predicate alone asks for any answer, and class=[A, B] for one of several values.
With a leading !, as in !price, it keeps the subjects that fail it, and needs
another condition beside it. Put conditions in single quotes for the shell.

In a condition, --show and --sort, advisory.severity is the severity of the subject
that advisory refers to, if that predicate was given --type entity.`,
		Example: `  stemectl answer find 'nausea_rate<20' --sort nausea_rate --lens authority
  stemectl answer find drug_class:GLP1ReceptorAgonist --show nausea_rate
  stemectl answer find 'drug_class=[SSRI, SNRI]' '!boxed_warning'`,
		RunE: func(cmd *cobra.Command, args []string) (err error) {
			q.Where = append(q.Where, args...)
			if err := shell.Required(len(q.Where) > 0 || q.Sort != "", "give a condition such as treats:obesity, or --sort"); err != nil {
				return err
			}
			if q.Query, err = f.Query(); err != nil {
				return err
			}
			q.Lenient = shell.AcceptsLoss(cmd)
			q.Since = since
			return shell.Fetch(a, cmd, func(ctx context.Context, c *client.Client) (got *v1.FindResponse, err error) {
				if a.WantsAll(cmd) {
					got, err = allMatches(ctx, c, q)
				} else {
					got, err = c.Find(ctx, q)
				}
				if err == nil {
					labelIDs(a, cmd, c, got.Matches, func(m *v1.FindMatch) (string, *string) { return m.Subject, &m.Label })
				}
				return got, err
			}, matchTable)
		},
	}
	f.Add(cmd)
	cmd.Flags().Lookup("strict").Usage = "with --strict=false, " + lenientUsage + ", and a file is written even if it lacks expired or truncated answers"
	cmd.Flags().StringArrayVar(&q.Where, "where", nil, "a condition, like an argument; may be repeated")
	cmd.Flags().StringVar(&q.Sort, "sort", "", "predicate to sort by; a leading - puts the highest first")
	cmd.Flags().StringArrayVar(&q.Show, "show", nil, "another predicate to show; may be repeated")
	cmd.Flags().BoolVar(&since, "show-since", false, "also say since when each answer has had its value")
	return cmd
}

// allMatches returns the matches of all pages as one.
func allMatches(ctx context.Context, c *client.Client, q client.FindQuery) (all *v1.FindResponse, _ error) {
	for page, err := range c.FindPages(ctx, q) {
		if err != nil {
			return nil, err
		}
		if all == nil {
			all = page
			continue
		}
		all.Matches = append(all.Matches, page.Matches...)
		all.Truncated = all.Truncated || page.Truncated
	}

	all.NextCursor, all.NextAfter = "", ""
	return all, nil
}

func matchTable(w io.Writer, got *v1.FindResponse) {
	header, column := []any{"SUBJECT"}, map[string]int{}
	for _, match := range got.Matches {
		for _, answer := range match.Answers {
			if column[answer.Predicate] == 0 {
				column[answer.Predicate], header = len(header), append(header, shell.Text(answer.Predicate))
			}
		}
	}
	if len(got.Matches) > 0 {
		shell.Headings(w, header...)
	}
	for _, match := range got.Matches {
		cells := slices.Repeat([]any{shell.Value(nil)}, len(header))
		cells[0] = subjectCell(w, match.Subject, match.Label)
		for _, answer := range match.Answers {
			cells[column[answer.Predicate]] = matchCell(w, &answer) + sinceAfter(answer.Held)
		}
		shell.Row(w, cells...)
	}
	if !got.Truncated {
		shell.Remark(w, fmt.Sprintf("%d found by %s", got.Total, got.Lens), foundText(len(got.Matches), got.Total, "subject"))
	} else {
		shell.Remark(w, fmt.Sprintf("%d found by %s so far", got.Total, got.Lens), foundText(len(got.Matches), got.Total, "subject"))
		shell.Remark(w, fmt.Sprintf("truncated after %d candidates: others may match and sort first; add a condition or --subject", got.Candidates),
			fmt.Sprintf("Only %d subjects were examined, so others may match and sort first. Add a condition or --subject.", got.Candidates))
	}
	for _, note := range got.Notes {
		shell.Row(w, "note: "+note)
	}
	didYouMean(w, got.DidYouMean)
	shell.More(w, got.NextCursor)
}

// sinceAfter follows an answer in a list, if it was asked since when that has held.
func sinceAfter(held v1.Held) (text string) {
	if since := held.SinceText(shell.Day); since != "" {
		text = " since " + since
	}
	if text != "" && held.ValidUntil != 0 {
		text += " until " + shell.Day(held.ValidUntil)
	}
	return text
}

// matchCell is an answer in the list of matches. A person gets its verdict only if it needs attention.
func matchCell(w io.Writer, a *v1.Answer) string {
	if shell.Detailed(w) || presentation.Waits(a.Verdict, a.Rule) {
		return answerCell(a)
	}
	return answerText(a, shell.CellWidth)
}

package read

import (
	"cmp"
	"slices"
	"time"

	"github.com/spf13/cobra"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
	"github.com/stemedb/stemedb/internal/text/sheet"
)

var disputeColumns = append(sheet.Texts("subject", "predicate", "verdict"),
	v1.TableColumn{Predicate: "answer", Type: assertion.TypeText, List: true},
	v1.TableColumn{Predicate: "against", Type: assertion.TypeText, List: true},
	v1.TableColumn{Predicate: "sources", Type: assertion.TypeText, List: true},
	v1.TableColumn{Predicate: "dissent", Type: assertion.TypeNumber},
	v1.TableColumn{Predicate: "voices", Type: assertion.TypeInteger},
	v1.TableColumn{Predicate: "unlisted", Type: assertion.TypeInteger},
	v1.TableColumn{Predicate: "label", Type: assertion.TypeText},
)

// writeDisputes writes a row for each question on which sources disagree: all of them, or one page if q
// has a limit. It waits up to some time for a truth model that is being learnt.
func writeDisputes(cmd *cobra.Command, c *client.Client, o Output, q client.Query, wait time.Duration) error {
	all := q.Limit == 0
	q.Limit = cmp.Or(q.Limit, v1.MaxLimit)
	var page *v1.ConflictsResponse
	err := o.Write(cmd, disputeColumns, func(out *RowOutput) error {
		for {
			err := shell.AwaitTruth(cmd, wait, func() (_ bool, err error) {
				page, err = c.Conflicts(cmd.Context(), q)
				return err == nil && page.Learning && q.Cursor == "", err
			})
			if err == nil {
				err = out.From(page)
			}
			for i := 0; err == nil && i < len(page.Questions); i++ {
				err = out.Row(disputeRow(&page.Questions[i])...)
			}
			if err != nil || page.NextCursor == "" || !all {
				return err
			}
			q.Cursor = page.NextCursor
		}
	})
	if err == nil {
		PrintNotes(cmd.ErrOrStderr(), page.Notes)
		shell.More(cmd.ErrOrStderr(), page.NextCursor)
	}
	return err
}

func disputeRow(q *v1.ContestedQuestion) []any {
	a := q.Answer
	texts, sources := []any{}, []any{}
	for _, v := range slices.Concat(a.Shown, a.Against) {
		texts = append(texts, v.Text)
		for _, source := range v.Sources {
			sources = append(sources, source.Name+": "+v.Text)
		}
	}
	return []any{q.Subject, q.Predicate, a.Verdict, texts[:len(a.Shown)], texts[len(a.Shown):], sources, a.Dissent, q.Voices, a.Unlisted, LabelCell(q.Label)}
}

// LabelCell is the cell of a file's column "label". It is null for a subject without a label.
func LabelCell(label string) any {
	if label == "" {
		return nil
	}
	return label
}

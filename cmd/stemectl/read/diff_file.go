package read

import (
	"cmp"
	"sync"

	"github.com/spf13/cobra"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
	"github.com/stemedb/stemedb/importer/rows"
	"github.com/stemedb/stemedb/internal/text/incomplete"
	"github.com/stemedb/stemedb/internal/text/sheet"
)

// writeDiff writes a sheet of changes to the command's output. It has the columns that a pipe gets, and beside them
// plain ones by which a program can keep a copy of the table.
func writeDiff(cmd *cobra.Command, c *client.Client, o Output, q client.Query, page func(client.Query) (*v1.DiffResponse, error)) error {
	columns := sheet.Texts("SUBJECT", "PREDICATE", "BEFORE", "AFTER", "ADDED", "REMOVED",
		"KEY", "VALUE_BEFORE", "VALUE_AFTER", "VERDICT", "SUCCESSOR", "PAIR")
	first := 0
	if !selectsMany(q.Subject) {
		first = 1
	}
	waiting := sync.OnceValues(func() (map[string]rows.Pair, error) { return rows.WaitingByKey(cmd.Context(), c) })
	o.Path = "-"
	return o.Write(cmd, columns[first:], func(out *RowOutput) error {
		got, err := eachChange(q, q.Limit == 0, page, func(d *v1.QuestionDiff) error {
			plain, err := plainChange(d, waiting)
			if err != nil {
				return err
			}

			if err := out.From(d.After); err != nil { // a copy needs only the later values
				return err
			}
			return out.Row(append(changeInWords(d)[first:], plain...)...)
		})
		if err != nil {
			return err
		}

		switch {
		case got.Incomplete && !shell.AcceptsLoss(cmd):
			return &incomplete.Loss{Detail: "the file would lack changes, because claims from before its start were erased, more has changed than a diff can compare, " +
				"or the history at its end has expired",
				Instead: "read the whole table again, narrow it with --subject and --predicate, give a later --to"}
		case got.Expired:
			cmd.PrintErrln("note: " + expiredDiffNote)
		case got.Truncated:
			cmd.PrintErrln("there is more than is listed: name a --subject and a --predicate")
		}
		didYouMean(cmd.ErrOrStderr(), got.DidYouMean)
		shell.More(cmd.ErrOrStderr(), got.NextCursor)
		return nil
	})
}

// plainChange returns the cells from KEY on.
func plainChange(d *v1.QuestionDiff, waiting func() (map[string]rows.Pair, error)) ([]any, error) {
	if d.Cell == nil {
		return []any{d.Subject, nil, nil, nil, nil, nil}, nil
	}
	var records any
	if d.Cell.After == nil && assertion.IsRowKey(d.Subject) {
		pairs, err := waiting()
		if err != nil {
			return nil, err
		}
		if pair, waits := pairs[d.Subject]; waits {
			records = []any{pair.A.Name, pair.B.Name}
		}
	}
	none := &v1.TableCell{Verdict: v1.VerdictNone}
	before := cmp.Or(d.Cell.Before, none)
	after := cmp.Or(d.Cell.After, none)
	return []any{d.Subject, sheetValue(before), sheetValue(after), after.Verdict, d.Successor, records}, nil
}

// sheetValue keeps a list of one text a list, so that it is quoted as in the table's CSV.
func sheetValue(cell *v1.TableCell) any {
	if cell.Typed != nil {
		return cell.Typed.Value
	}
	return cell.Value
}

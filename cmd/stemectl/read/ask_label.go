package read

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/spf13/cobra"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
	"github.com/stemedb/stemedb/frontend/rowlabel"
)

// labelPatience is how long a read that may be stale waits for the lookup of a label.
const labelPatience = 3 * time.Second

// answerOrLabel answers a question. If it has no answer and its subject is the label of one row, it asks about
// that row instead. If several rows have the label, it returns them, and the response suggests their keys.
func answerOrLabel(ctx context.Context, cmd *cobra.Command, c *client.Client, q client.Query) (*v1.AnswerResponse, v1.Spelling, error) {
	got, err := c.Answer(ctx, q)
	if err == nil && rowlabel.MayHideRow(got.Answer) {
		warnOfHiddenRows(cmd, c, q.Subject)
	}
	if !rowlabel.WorthFinding(got, err) {
		return got, v1.Spelling{}, err
	}
	found := findLabel(cmd, c, q.Subject)
	switch {
	case found.Changed:
		q.Subject = found.Use
		got, err = c.Answer(ctx, q)
		return got, v1.Spelling{}, err
	case len(found.Rows) > 0 && err != nil:
		err = errors.New(found.Note)
	case len(found.Rows) > 0:
		got.DidYouMean = suggestRows(found.Rows, q.Predicate)
	}
	return got, found, err
}

// findLabel looks for the rows with a label. That needs a leader, which the read before it may not have needed,
// so a failure is only reported.
func findLabel(cmd *cobra.Command, c *client.Client, name string) v1.Spelling {
	ctx, cancel := labelContext(cmd)
	defer cancel()
	found, err := rowlabel.Find(ctx, c, name, v1.LabelsForRead)
	if err != nil {
		fmt.Fprintln(cmd.ErrOrStderr(), "warning:", err)
	}
	return found
}

// warnOfHiddenRows names the rows whose label is the name of a subject that has only decisions.
func warnOfHiddenRows(cmd *cobra.Command, c *client.Client, name string) {
	found := findLabel(cmd, c, name)
	if len(found.Rows) > 0 && !found.Changed {
		fmt.Fprintln(cmd.ErrOrStderr(), "warning:", found.Note)
	}
}

func suggestRows(rows []v1.LabelledRow, predicate string) (suggestions []v1.Suggestion) {
	for _, row := range rows {
		suggestions = append(suggestions, v1.Suggestion{Subject: row.Key, Predicate: predicate})
	}
	return suggestions
}

// printLabelledRows lists the rows that share a label.
func printLabelledRows(w io.Writer, found v1.Spelling) {
	shell.Headings(w, "KEY", shell.Text("LABEL"), shell.Text("RECORDS"))
	for _, row := range found.Rows {
		shell.Row(w, row.Key, shell.Shorten(row.Label, shell.CellWidth), strings.Join(row.Records, ", "))
	}
	if found.MoreRows {
		shell.Row(w, "there may be more; stemectl table --contains finds them all")
	}
	if len(found.Rows) == 1 {
		shell.Row(w, found.Note)
		return
	}
	shell.Remark(w, fmt.Sprintf("the label %.80q does not name a single row, so ask again with a key", found.Given),
		fmt.Sprintf("Several rows have the label %.80q. Ask again with one of their keys.", found.Given))
}

package archive

import (
	"cmp"
	"fmt"
	"io"
	"strings"
	"text/tabwriter"

	"github.com/spf13/cobra"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
	"github.com/stemedb/stemedb/frontend/rowlabel"
)

// warnOfRows names the matched rows that an erasure without confirmation will leave. It does so beforehand,
// because they cannot be found by the name afterwards, and the response to the erasure may get lost.
func (f *eraseFlags) warnOfRows(cmd *cobra.Command, c *client.Client) error {
	if len(f.request.Subjects) == 0 {
		return nil
	}
	// A dry run reads every claim, which is spared if no job has ever matched records.
	notes, err := c.Query(cmd.Context(), client.Query{Predicate: assertion.RecordPredicate, IncludeSuperseded: true, IncludeRetracted: true, Limit: 1})
	if err != nil || len(notes.Assertions) == 0 {
		return err
	}
	request := f.request
	request.DryRun = true
	preview, err := c.Erase(cmd.Context(), request)
	if err != nil {
		return err
	}
	if preview.UnlistedRows > 0 {
		return fmt.Errorf("nothing was erased: %d matched rows would lose their label and stay, which is too many to list; "+
			"--dry-run shows the first of them, and without --yes you can go on all the same", len(preview.Rows)+preview.UnlistedRows)
	}
	table := tabwriter.NewWriter(cmd.ErrOrStderr(), 0, 0, 2, ' ', 0)
	f.printRows(table, preview)
	return table.Flush()
}

// printRows names the matched rows that lose their label and nothing else, with the command that erases them.
func (f *eraseFlags) printRows(w io.Writer, e *v1.EraseResponse) {
	if len(e.Rows) == 0 {
		return
	}
	title, command := "NOT erased", f.command
	for _, row := range e.Rows {
		shell.Row(w, title, rowlabel.Text(row.Key, row.Label)+", with the records "+strings.Join(row.Records, ", "))
		title = ""
		command += " --subject " + shell.Argument(row.Key)
	}
	if e.UnlistedRows > 0 {
		shell.Row(w, "", fmt.Sprintf("and %d more; to see those, erase the listed rows by their keys before you erase the name", e.UnlistedRows))
	}
	shell.Row(w, "These matched rows lose only the cells with the name. To erase those that are the person:")
	shell.Row(w, "  "+command+" --reason "+shell.Argument(cmp.Or(f.request.Reason, "REASON")))
}

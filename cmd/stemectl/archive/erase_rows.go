package archive

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"
	"text/tabwriter"

	"github.com/spf13/cobra"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
	"github.com/stemedb/stemedb/frontend/rowlabel"
	"github.com/stemedb/stemedb/internal/claims/recordname"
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
// That command leaves out the rows with another label, which may describe somebody else by now.
func (f *eraseFlags) printRows(w io.Writer, e *v1.EraseResponse) {
	var names []assertion.NameHash
	for _, subject := range f.request.Subjects {
		names = append(names, assertion.HashName(subject))
	}
	matcher := assertion.NewNameMatcher(names...)
	var named, relabelled []v1.LabelledRow
	for _, row := range e.Rows {
		if row.Label == "" || matcher.Mentions(row.Label) {
			named = append(named, row)
		} else {
			relabelled = append(relabelled, row)
		}
	}
	if len(named) > 0 {
		listRows(w, named)
		command := f.command
		for _, row := range named {
			command += " --subject " + shell.Argument(row.Key)
		}
		shell.Row(w, "These matched rows lose only the cells with the name. To erase those that are the person:")
		shell.Row(w, "  "+command+" --reason "+f.reasonArgument())
	}
	if len(relabelled) > 0 {
		listRows(w, relabelled)
		shell.Row(w, "These matched rows have had the name, but have another label. If one is the person, erase it by its key with --subject.")
	}
	if e.UnlistedRows > 0 {
		shell.Row(w, fmt.Sprintf("%d more rows are not listed. To see those, erase the listed rows by their keys before you erase the name.", e.UnlistedRows))
	}
	f.printReusedIDs(w, reusedIDs(e))
}

// reasonArgument is the reason in a suggested command.
func (f *eraseFlags) reasonArgument() string {
	return shell.Argument(cmp.Or(f.request.Reason, "REASON"))
}

func listRows(w io.Writer, list []v1.LabelledRow) {
	title := "NOT erased"
	for _, row := range list {
		shell.Row(w, title, rowlabel.Text(row.Key, row.Label)+", with the records "+strings.Join(row.Records, ", "))
		title = ""
	}
}

// reusedIDs returns the records that stay, and have described the person before their ids were reused.
func reusedIDs(e *v1.EraseResponse) (records []string) {
	for _, name := range e.Subjects {
		record, _, isEarlier := recordname.Parse(name)
		if isEarlier && !slices.Contains(e.Subjects, record) {
			records = append(records, record)
		}
	}
	slices.Sort(records)
	return slices.Compact(records)
}

func (f *eraseFlags) printReusedIDs(w io.Writer, records []string) {
	if len(records) == 0 {
		return
	}
	shell.Row(w, "These ids have passed to somebody else. They lose the person's superseded claims, and keep those that are in force. To check them:")
	for _, record := range records {
		shell.Row(w, "  "+f.listCommand+" --subject "+shell.Argument(record)+" --no-aliases")
	}
}

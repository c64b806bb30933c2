package read

import (
	"cmp"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
	"github.com/stemedb/stemedb/importer/table"
	"github.com/stemedb/stemedb/internal/files/atomicfile"
	"github.com/stemedb/stemedb/internal/text/incomplete"
	"github.com/stemedb/stemedb/internal/text/sheet"
)

// Output says where a table goes, and in which form.
type Output struct {
	// Path is a file, or - for standard output.
	Path string
	// Format is one of Formats. If it is empty, the extension of Path decides.
	Format   string
	ExactCSV bool
}

// AddCSVFlag adds the flag for ExactCSV.
func (o *Output) AddCSVFlag(cmd *cobra.Command) {
	cmd.Flags().BoolVar(&o.ExactCSV, "exact-csv", false, "write CSV for databases, without an apostrophe before texts that a spreadsheet would run")
}

// Formats are those of a table. jsonl is another name for ndjson, and json has the same rows in one array.
func Formats() []string { return []string{"csv", "ndjson", "jsonl", "json", "parquet", "sql", "xlsx"} }

func extensionOf(path string) string {
	return strings.TrimPrefix(strings.ToLower(filepath.Ext(path)), ".")
}

// Check settles the format, and refuses an unknown one.
func (o *Output) Check() error {
	o.Format = cmp.Or(o.Format, extensionOf(o.Path), "csv")
	if o.Format == "jsonl" {
		o.Format = "ndjson"
	}
	return shell.Required(slices.Contains(Formats(), o.Format), "the file's extension or --format must be json, csv, ndjson, parquet, sql or xlsx")
}

// arrayWriter makes the elements of a JSON array out of lines of JSON.
type arrayWriter struct {
	to io.Writer
	// before is what the next byte needs in front of it.
	before string
}

func (w *arrayWriter) Write(p []byte) (int, error) {
	var out []byte
	for _, b := range p {
		if b == '\n' {
			w.before = ",\n"
		} else {
			out, w.before = append(append(out, w.before...), b), ""
		}
	}
	_, err := w.to.Write(out)
	return len(p), err
}

func (w *arrayWriter) end() error {
	_, err := io.WriteString(w.to, strings.TrimPrefix(w.before, ",")+"]\n")
	return err
}

// RowOutput takes the rows of a table. Its columns may be set until the first one.
type RowOutput struct {
	format  sheet.Format
	columns []v1.TableColumn
	Row     func(cells ...any) error
	cmd     *cobra.Command
	reasons []incomplete.Reason
}

// From takes a response, or a part of one, that rows are made of. What it lacks is an error, or a warning if the
// command accepts the loss.
func (o *RowOutput) From(response any) error {
	for _, reason := range incomplete.All(response) {
		if !slices.Contains(o.reasons, reason) {
			o.reasons = append(o.reasons, reason)
		}
	}

	if shell.AcceptsLoss(o.cmd) {
		return nil
	}
	return incomplete.Refuse(o.reasons)
}

// Write writes the rows that fill makes, and says how many they were and whether cells were changed.
// A file is replaced only when it is complete.
func (o Output) Write(cmd *cobra.Command, columns []v1.TableColumn, fill func(*RowOutput) error) error {
	if err := o.Check(); err != nil {
		return err
	}
	format := sheet.Format{Name: o.Format, ExactCSV: o.ExactCSV, Table: strings.TrimSuffix(filepath.Base(o.Path), filepath.Ext(o.Path))}
	if o.Path == "-" || format.Table == "" {
		format.Table = "answers"
	}
	rows, toTerminal := 0, o.Path == "-" && !shell.Redirected(cmd)
	var out sheet.Writer
	var to *RowOutput
	err := shell.WriteOutput(cmd, o.Path, atomicfile.WriteDocument, func(w io.Writer) error {
		end := func() error { return nil }
		if o.Format == "json" {
			array := &arrayWriter{to: w, before: "[\n"}
			w, end, format.Name = array, array.end, "ndjson"
		}
		// The header waits for the first row, so that a request that is refused writes nothing.
		to = &RowOutput{format: format, columns: columns, cmd: cmd}
		begin := func() (err error) {
			if out == nil {
				out, err = sheet.New(w, format, to.columns)
			}
			return err
		}
		meter := shell.NewMeter(cmd.ErrOrStderr())
		defer meter.EndLine()
		to.Row = func(cells ...any) error {
			if err := begin(); err != nil {
				return err
			}
			rows++
			if !toTerminal {
				meter.Count(rows, "rows")
			}
			return out.Row(cells...)
		}
		err := fill(to)
		if err == nil {
			err = begin()
		}
		if err == nil {
			return cmp.Or(out.Close(), end())
		}
		if out != nil {
			out.Abort()
		}
		return err
	})
	if err != nil {
		return err
	}
	switch stderr := cmd.ErrOrStderr(); {
	case !shell.IsTerminal(stderr):
		fmt.Fprintf(stderr, "rows written: %d\n", rows)
	case o.Path != "-":
		shell.Say(stderr, "Wrote %s to %s.", table.Count(rows, "row"), o.Path)
	case !toTerminal:
		shell.Say(stderr, "Wrote %s.", table.Count(rows, "row"))
	}
	PrintNotes(cmd.ErrOrStderr(), sheet.Notes(out))
	shell.IncompleteWarner(cmd).Warn(to.reasons...)
	return nil
}

package read

import (
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/stemedb/stemedb/cmd/stemectl/shell"
	"github.com/stemedb/stemedb/internal/sheet"
)

// RowOutput takes the rows of a table. Its columns may be set until the first one.
type RowOutput struct {
	columns []string
	Row     func(cells ...any) error
}

// WriteRows writes the rows that fill makes to a file or to standard output, and says how many they were.
func WriteRows(cmd *cobra.Command, path, format string, columns []string, fill func(*RowOutput) error) error {
	rows := 0
	err := shell.WriteOutput(cmd, path, func(w io.Writer) error {
		// The header waits for the first row, so that a request that is refused writes nothing.
		var out sheet.Writer
		to := &RowOutput{columns: columns}
		begin := func() (err error) {
			if out == nil {
				out, err = sheet.New(w, format, to.columns...)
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
			meter.Count(rows, "rows")
			return out.Row(cells...)
		}
		err := fill(to)
		if err == nil {
			err = begin()
		}
		if err == nil {
			return out.Close()
		}
		if out != nil {
			out.Abort()
		}
		return err
	})
	if err == nil {
		fmt.Fprintf(cmd.ErrOrStderr(), "rows written: %d\n", rows)
	}
	return err
}

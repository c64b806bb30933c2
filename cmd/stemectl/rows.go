package main

import (
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/stemedb/stemedb/internal/sheet"
)

// rowOutput takes the rows of a table. Its columns may be set until the first one.
type rowOutput struct {
	columns []string
	row     func(cells ...any) error
}

// writeRows writes the rows that fill makes to a file or to standard output, and says how many they were.
func writeRows(cmd *cobra.Command, path, format string, columns []string, fill func(*rowOutput) error) error {
	rows := 0
	err := writeOutput(cmd, path, func(w io.Writer) error {
		// The header waits for the first row, so that a request that is refused writes nothing.
		var out sheet.Writer
		to := &rowOutput{columns: columns}
		begin := func() (err error) {
			if out == nil {
				out, err = sheet.New(w, format, to.columns...)
			}
			return err
		}
		counted := progressOf(cmd.ErrOrStderr(), "rows")
		defer counted.finish()
		to.row = func(cells ...any) error {
			if err := begin(); err != nil {
				return err
			}
			rows++
			counted.show(rows)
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

package shell

import (
	"errors"
	"io"
	"os"

	"github.com/spf13/cobra"

	"github.com/stemedb/stemedb/internal/unixtime"
)

// Required marks a wrong combination of flags.
func Required(ok bool, what string) error {
	if ok {
		return nil
	}
	return Usage(errors.New(what))
}

// ParseTime reads a time of the command line.
func ParseTime(text string) (uint64, error) {
	t, err := unixtime.Parse(text)
	if err != nil {
		return 0, Usage(err)
	}
	return t, nil
}

// ReadInput reads up to most bytes of a file, or of the standard input for -.
func ReadInput(cmd *cobra.Command, path string, most int64) ([]byte, error) {
	in, err := OpenInput(cmd, path)
	if err != nil {
		return nil, err
	}
	defer in.Close()
	return io.ReadAll(io.LimitReader(in, most))
}

func OpenInput(cmd *cobra.Command, path string) (io.ReadCloser, error) {
	if path == "-" {
		return io.NopCloser(cmd.InOrStdin()), nil
	}
	return os.Open(path)
}

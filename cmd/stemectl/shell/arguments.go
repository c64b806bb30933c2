package shell

import (
	"errors"
	"io"
	"os"

	"github.com/spf13/cobra"
)

// Required marks a wrong combination of flags.
func Required(ok bool, what string) error {
	if ok {
		return nil
	}
	return Usage(errors.New(what))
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

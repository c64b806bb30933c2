package shell

import (
	"context"
	"errors"
	"io"
	"os"
	"time"

	"github.com/spf13/cobra"

	"github.com/stemedb/stemedb/internal/process/cli"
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
		return io.NopCloser(Stdin(cmd)), nil
	}

	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	context.AfterFunc(cmd.Context(), func() { _ = file.SetReadDeadline(time.Now()) }) // only a pipe has one, and needs one
	return file, nil
}

// Stdin is the command's standard input. Ctrl-C and SIGTERM end a wait for it.
func Stdin(cmd *cobra.Command) io.Reader {
	return cli.Interruptible(cmd.Context(), cmd.InOrStdin())
}

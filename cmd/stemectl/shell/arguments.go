package shell

import (
	"errors"
	"fmt"
	"io"
	"os"

	"github.com/spf13/cobra"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/unixtime"
)

// Required marks a wrong combination of flags.
func Required(ok bool, what string) error {
	if ok {
		return nil
	}
	return Usage(errors.New(what))
}

func HashArg(text string) (assertion.Hash, error) {
	h, err := assertion.ParseHash(text)
	if err != nil {
		return h, Usage(fmt.Errorf("%.80q: %w", text, err))
	}
	return h, nil
}

func OptionalHash(flag, text string) (*assertion.Hash, error) {
	if text == "" {
		return nil, nil
	}
	h, err := assertion.ParseHash(text)
	if err != nil {
		return nil, Usage(fmt.Errorf("--%s: %w", flag, err))
	}
	return &h, nil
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

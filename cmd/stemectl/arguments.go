package main

import (
	"errors"
	"fmt"
	"io"
	"os"

	"github.com/spf13/cobra"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/unixtime"
)

// required marks a wrong combination of flags.
func required(ok bool, what string) error {
	if ok {
		return nil
	}
	return &usageError{errors.New(what)}
}

func hashArg(text string) (assertion.Hash, error) {
	h, err := assertion.ParseHash(text)
	if err != nil {
		return h, &usageError{fmt.Errorf("%.80q: %w", text, err)}
	}
	return h, nil
}

func optionalHash(flag, text string) (*assertion.Hash, error) {
	if text == "" {
		return nil, nil
	}
	h, err := assertion.ParseHash(text)
	if err != nil {
		return nil, &usageError{fmt.Errorf("--%s: %w", flag, err)}
	}
	return &h, nil
}

// parseTime reads a time of the command line.
func parseTime(text string) (uint64, error) {
	t, err := unixtime.Parse(text)
	if err != nil {
		return 0, &usageError{err}
	}
	return t, nil
}

// readInput reads up to most bytes of a file, or of the standard input for -.
func readInput(cmd *cobra.Command, path string, most int64) ([]byte, error) {
	in, err := openInput(cmd, path)
	if err != nil {
		return nil, err
	}
	defer in.Close()
	return io.ReadAll(io.LimitReader(in, most))
}

func openInput(cmd *cobra.Command, path string) (io.ReadCloser, error) {
	if path == "-" {
		return io.NopCloser(cmd.InOrStdin()), nil
	}
	return os.Open(path)
}

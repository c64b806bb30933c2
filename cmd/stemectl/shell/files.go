package shell

import (
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/spf13/cobra"

	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/internal/files/atomicfile"
	"github.com/stemedb/stemedb/internal/process/localnode"
)

// WriteOutput fills the standard output for -, or else a file. write is the function of atomicfile that gives
// the file its mode.
func WriteOutput(cmd *cobra.Command, path string, write func(string, func(io.Writer) error) error, fill func(io.Writer) error) error {
	if path == "-" {
		return fill(cmd.OutOrStdout())
	}
	return atomicfile.WriteOutput(cmd.Context(), path, write, fill)
}

func DefaultKeyring() string {
	if dir := os.Getenv(localnode.KeyringVariable); dir != "" {
		return dir
	}
	dir, err := os.UserConfigDir()
	if err != nil {
		return "stemedb-keys"
	}
	return filepath.Join(dir, "stemedb", "keys")
}

// EnsureKeyFile checks a key file, or makes it if there is none.
func EnsureKeyFile(path string) error {
	if _, err := client.LoadKey(path); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	key, err := client.GenerateKey()
	if err != nil {
		return err
	}
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return err
	}
	if err := client.SaveKey(path, key); !errors.Is(err, fs.ErrExist) { // another process may have been faster
		return err
	}
	return nil
}

package shell

import (
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/spf13/cobra"

	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/internal/atomicfile"
	"github.com/stemedb/stemedb/internal/localnode"
)

// WriteOutput fills a file, whole or not at all, or the standard output for -. The file follows the umask.
func WriteOutput(cmd *cobra.Command, path string, fill func(io.Writer) error) error {
	if path == "-" {
		return fill(cmd.OutOrStdout())
	}
	return atomicfile.WriteDocument(path, fill)
}

// WritePrivateOutput is WriteOutput for a file that only its owner may read.
func WritePrivateOutput(cmd *cobra.Command, path string, fill func(io.Writer) error) error {
	if path == "-" {
		return fill(cmd.OutOrStdout())
	}
	return atomicfile.Write(path, fill)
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

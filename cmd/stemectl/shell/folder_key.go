package shell

import (
	"fmt"
	"path/filepath"
	"slices"

	"github.com/spf13/cobra"

	"github.com/stemedb/stemedb/internal/process/localnode"
)

// KeyFile returns where the key with a file name is kept: in the folder of --data-dir, or else in the keyring.
func KeyFile(dataDir, name string) string {
	usual := filepath.Join(DefaultKeyring(), name)
	if dataDir == "" || localnode.Supported() != nil {
		return usual
	}
	return localnode.KeyFile(dataDir, usual)
}

// keyFolder is the folder of --data-dir. It is empty if that has no database and the command makes none.
func keyFolder(cmd *cobra.Command) string {
	dataDir, _ := cmd.Flags().GetString("data-dir") // without the flag there is no folder
	dry, _ := cmd.Flags().GetBool("dry-run")
	if !hasDatabase(dataDir) && (dry || !slices.Contains(creators, cmd.Name())) {
		return ""
	}
	return dataDir
}

// EnsureKeyIn is EnsureKeyFile for a file that may be in the folder of --data-dir, which is then made first.
func EnsureKeyIn(dataDir, file string) error {
	if isKeyOf(dataDir, file) {
		if err := localnode.PrepareKeyring(dataDir); err != nil {
			return fmt.Errorf("open %s: %w", dataDir, err)
		}
	}
	return EnsureKeyFile(file)
}

func isKeyOf(dataDir, file string) bool {
	keyring, err := filepath.Abs(localnode.Keyring(dataDir))
	if err != nil || dataDir == "" {
		return false
	}
	file, err = filepath.Abs(file)
	return err == nil && filepath.Dir(file) == keyring
}

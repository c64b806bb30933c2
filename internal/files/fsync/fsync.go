// Package fsync syncs files and folders by name, on every system that stemectl runs on.
package fsync

import (
	"errors"
	"os"
	"runtime"
)

// Path makes the content of a file, or the names in a folder, durable.
func Path(path string) error {
	access := os.O_RDONLY
	if runtime.GOOS == "windows" {
		// Windows syncs only what is open for writing, and Go cannot open a folder that way.
		if info, err := os.Stat(path); err != nil || info.IsDir() {
			return err
		}
		access = os.O_WRONLY
	}
	f, err := os.OpenFile(path, access, 0)
	if err != nil {
		return err
	}
	return errors.Join(f.Sync(), f.Close())
}

package localnode

import (
	"os"
	"path/filepath"

	"github.com/stemedb/stemedb/internal/files/atomicfile"
)

const (
	keysFolder = "keys"
	// onlyTheseFile, among the keys, says that the data directory has never used the user's keyring by default.
	onlyTheseFile = "only-these"
	onlyTheseText = "The agents of this database sign with the keys in this folder, and not with those in your keyring.\n"

	// KeyringVariable names a keyring that takes the place of all others.
	KeyringVariable = "STEMEDB_KEYRING"
)

// Keyring is the folder in which a data directory keeps the signing keys of its agents.
func Keyring(dataDir string) string { return folderIn(dataDir).path(keysFolder) }

// HoldsKeys reports whether a data directory has signing keys.
func HoldsKeys(dataDir string) bool {
	files, _ := os.ReadDir(Keyring(dataDir)) // a missing folder has none
	for _, file := range files {
		if filepath.Ext(file.Name()) == ".pem" {
			return true
		}
	}
	return false
}

// KeyFile returns the file of the key with which an agent signs in a data directory, given the file that it has
// in the user's keyring. Neither has to exist. The result is a file of the same name in the data directory,
// unless the user has named a keyring, or the directory may have used the user's key before it kept any itself.
func KeyFile(dataDir, usual string) string {
	inside := filepath.Join(Keyring(dataDir), filepath.Base(usual))
	switch {
	case os.Getenv(KeyringVariable) != "":
		return usual
	case exists(inside), isNew(dataDir), exists(filepath.Join(Keyring(dataDir), onlyTheseFile)):
		return inside
	case exists(usual):
		return usual
	default:
		return inside
	}
}

// PrepareKeyring makes a data directory ready for keys to be written to it, even if it has no database yet.
func PrepareKeyring(dataDir string) error {
	if err := folderIn(dataDir).create(); err != nil {
		return err
	}
	return os.MkdirAll(Keyring(dataDir), 0o700)
}

// prepareKeys marks a new data directory as one that keeps all of its keys. It also closes the folder
// of the keys to other users, to whom a copy may have opened it.
func prepareKeys(dataDir string) error {
	keys := Keyring(dataDir)
	info, err := os.Stat(keys)
	if err == nil && info.Mode().Perm()&0o077 != 0 {
		// Some file systems have no permissions, and a memory must work there too.
		_ = os.Chmod(keys, 0o700) //nolint:gosec // it is a folder
	}
	mark := filepath.Join(keys, onlyTheseFile)
	if !isNew(dataDir) || exists(mark) {
		return nil
	}
	if err := os.MkdirAll(keys, 0o700); err != nil {
		return err
	}
	return atomicfile.WriteBytes(mark, []byte(onlyTheseText))
}

func isNew(dataDir string) bool { return !exists(filepath.Join(dataDir, "node.json")) }

func exists(path string) bool {
	_, err := os.Lstat(path)
	return err == nil
}

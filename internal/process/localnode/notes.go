package localnode

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/internal/files/atomicfile"
	"github.com/stemedb/stemedb/internal/files/fsync"
	"github.com/stemedb/stemedb/internal/files/ownfiles"
)

// Warn leaves a warning about a recovery for the users of this node. If none of them reads it,
// those of the next node get it.
func (n *Node) Warn(warning string) error {
	waiting, err := n.folder.lines(recoveredFile)
	warning = strings.ReplaceAll(warning, "\n", "; ")
	if err != nil || slices.Contains(waiting, warning) {
		return err
	}
	if err := atomicfile.WriteBytes(n.folder.path(recoveredFile), []byte(strings.Join(append(waiting, warning), "\n"))); err != nil {
		return err
	}
	return fsync.Path(string(n.folder))
}

// ReadWarnings fills in Warnings. They count as delivered, so the caller must pass them on.
func (u *User) ReadWarnings() {
	f := u.folder
	moveErr := unlessMissing(os.Rename(f.path(recoveredFile), f.path(toldFile)))
	warnings, err := f.lines(toldFile)
	err = errors.Join(moveErr, err)
	if err != nil {
		warnings = append(warnings, "a warning about a recovery cannot be read: "+err.Error())
	}
	if foreign := ownfiles.Ignored(filepath.Dir(string(f))); foreign != "" {
		warnings = append(warnings, foreign)
	}
	u.Warnings = warnings
}

func (f folder) lines(name string) ([]string, error) {
	text, err := os.ReadFile(f.path(name))
	return strings.FieldsFunc(string(text), func(r rune) bool { return r == '\n' }), unlessMissing(err)
}

// PurgeLogs empties the messages of a data directory's embedded nodes, which may quote erased
// content. It does that once for each version of the list of erasures.
func PurgeLogs(dataDir, version string) error {
	f := folderIn(dataDir)
	if _, err := os.Stat(f.path(runningFile)); err != nil { // no embedded node has run here
		return unlessMissing(err)
	}
	if done, err := f.lines(purgedFile); err != nil || slices.Contains(done, version) {
		return err
	}
	if err := errors.Join(unlessMissing(os.Truncate(f.path(logFile), 0)), unlessMissing(os.Remove(f.path(logFile+".1")))); err != nil {
		return err
	}
	return atomicfile.WriteBytes(f.path(purgedFile), []byte(version))
}

func unlessMissing(err error) error {
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return err
}

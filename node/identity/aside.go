package identity

import (
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/stemedb/stemedb/internal/files/fsync"
	"github.com/stemedb/stemedb/internal/files/ownfiles"
	"github.com/stemedb/stemedb/node/datadir"
	"github.com/stemedb/stemedb/node/raftlog"
)

const (
	asidePrefix = "aside-"
	// asideReason is the file that says why data was set aside.
	asideReason = "REASON"
)

// Move is a move of a node's data out of the way that has begun: what was interrupted
// goes on when the identity is opened.
type Move struct {
	Folder string `json:"folder"`
	Reason string `json:"reason"`
}

// SetAside moves the log, the state and what says which member they are into a new
// folder in the data directory, and leaves the node's name, its cluster and its key: it
// is a newcomer from then on. Nothing may have the data open, and the directory must be
// locked. It is a matter of renaming, and costs no space by itself, except for a log on a disk
// of its own; what the node takes from the others later does.
//
// It returns the folder, "" if there was no data.
func (f *File) SetAside(reason string, log *slog.Logger) (folder string, err error) {
	there, err := memberData(f.dir)
	if err != nil || len(there) == 0 {
		return "", err
	}
	base := filepath.Join(f.dir, asidePrefix+time.Now().UTC().Format("20060102T150405Z"))
	folder = base
	for again := 2; ; again++ {
		_, err := os.Lstat(folder)
		if errors.Is(err, fs.ErrNotExist) {
			break
		}
		if err != nil {
			return "", fmt.Errorf("set the data aside: %w", err)
		}
		folder = fmt.Sprintf("%s-%d", base, again)
	}
	if err := f.Change(func(i *Identity) { i.Aside = Move{Folder: filepath.Base(folder), Reason: reason} }); err != nil {
		return "", err
	}
	return folder, f.finishMove(log)
}

// finishMove does what a move that has begun still lacks.
func (f *File) finishMove(log *slog.Logger) error {
	was := f.Get()
	if was.Aside == (Move{}) {
		return nil
	}
	folder := filepath.Join(f.dir, was.Aside.Folder)
	if err := moveAside(f.dir, folder, was); err != nil {
		return fmt.Errorf("set the data in %s aside in %s: %w", f.dir, folder, err)
	}
	if err := f.Change(func(i *Identity) {
		*i = Identity{NodeID: i.NodeID, ClusterID: i.ClusterID, Held: i.Held, HeldAt: i.HeldAt}
	}); err != nil {
		return err
	}
	log.Warn("the data of this node was set aside; nothing removes it but you", "folder", folder, "reason", was.Aside.Reason)
	return nil
}

// moveAside fills the folder. Each step may have been done before.
func moveAside(dir, folder string, was Identity) error {
	if err := os.MkdirAll(folder, 0o700); err != nil {
		return err
	}
	if err := datadir.WriteFile(filepath.Join(folder, asideReason), []byte(was.Aside.Reason+"\n")); err != nil {
		return err
	}
	was.Aside = Move{}
	if _, err := Create(folder, was); err != nil {
		return err
	}
	// What was derived from this data must not outlive it.
	for _, name := range []string{datadir.SearchFolder, datadir.DisputesFile, datadir.ProofsFile} {
		if err := ownfiles.RemoveAll(ownfiles.Disk{}, filepath.Join(dir, name)); err != nil {
			return err
		}
	}
	if err := raftlog.MoveOut(dir, folder); err != nil {
		return err
	}

	state := filepath.Join(dir, datadir.StateFolder)
	there, err := ownfiles.Exists(state)
	if there {
		err = ownfiles.Move(ownfiles.Disk{}, state, filepath.Join(folder, datadir.StateFolder))
	}
	if err != nil {
		return fmt.Errorf("%w: if it is a mount point, move what it holds yourself", err)
	}
	return errors.Join(fsync.Path(folder), fsync.Path(dir))
}

// memberData is what of a member's data there is in a data directory, by name.
func memberData(dir string) (there []string, err error) {
	for _, name := range append(raftlog.Files(), datadir.StateFolder) {
		switch found, err := ownfiles.Exists(filepath.Join(dir, name)); {
		case found && !raftlog.IsVacant(dir, name):
			there = append(there, name)
		case err != nil:
			return nil, fmt.Errorf("look for the node's data: %w", err)
		}
	}
	return there, nil
}

// Asides are the folders with data that was set aside, the oldest first.
func Asides(dir string) (folders []string, err error) {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return nil, fmt.Errorf("look for data that was set aside: %w", err)
	}
	for _, e := range entries {
		if e.IsDir() && strings.HasPrefix(e.Name(), asidePrefix) && ownfiles.AtTop(e.Name()) {
			folders = append(folders, e.Name())
		}
	}
	return folders, nil
}

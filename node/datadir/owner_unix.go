//go:build linux || darwin

package datadir

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/user"
	"path/filepath"
	"strconv"

	"golang.org/x/sys/unix"
)

// KeepOwner gives a file the owner and the mode of another one: a copy that an
// administrator makes must stay readable by the node's own user.
func KeepOwner(from, to string) error {
	var s unix.Stat_t
	if err := unix.Stat(from, &s); err != nil {
		return fmt.Errorf("look at the owner of %s: %w", from, err)
	}
	if err := os.Chown(to, int(s.Uid), int(s.Gid)); err != nil {
		return fmt.Errorf("give the copy to the owner of %s (run it as that user): %w", from, err)
	}
	return os.Chmod(to, os.FileMode(s.Mode).Perm())
}

// KeepOwners gives what root has made in a tree to the owner of a data directory. Other
// users can make nothing there that is not theirs.
func KeepOwners(dataDir, tree string) error {
	var owner unix.Stat_t
	if err := unix.Stat(dataDir, &owner); err != nil {
		return fmt.Errorf("look at the owner of %s: %w", dataDir, err)
	}
	if os.Geteuid() != 0 || owner.Uid == 0 {
		return nil
	}
	err := filepath.WalkDir(tree, func(path string, entry fs.DirEntry, err error) error {
		var s unix.Stat_t
		switch {
		case err != nil:
		case entry.Name() == "lost+found":
			return fs.SkipDir
		default:
			if err = unix.Lstat(path, &s); err == nil && s.Uid == 0 {
				err = os.Lchown(path, int(owner.Uid), int(owner.Gid))
			}
		}
		if errors.Is(err, fs.ErrNotExist) {
			return nil
		}
		return err
	})
	if err != nil {
		return fmt.Errorf("give what this command has made to the owner of %s: %w", dataDir, err)
	}
	return nil
}

// ExplainDenied says of an error for want of permission who lacks it, whose the data
// directory is, and what to do. Other errors it leaves as they are.
func ExplainDenied(dataDir string, err error) error {
	if !errors.Is(err, fs.ErrPermission) {
		return err
	}
	own, owner := userName(os.Geteuid()), unix.Stat_t{}
	if unix.Stat(dataDir, &owner) != nil {
		return fmt.Errorf("%w: this process runs as %s: as root, make the folder %s for the user that the node runs as", err, own, dataDir)
	}
	if int(owner.Uid) == os.Geteuid() {
		return fmt.Errorf("%w: this process runs as %s, to whom %s belongs, but not all that is in it: run `chown -R %s %s` as root", err, own, dataDir, own, dataDir)
	}
	return fmt.Errorf("%w: this process runs as %s, and %s belongs to %s: run it as that user; or, if the node is to run as %s, run `chown -R %s %s` as root",
		err, own, dataDir, userName(int(owner.Uid)), own, own, dataDir)
}

// userName is the name of a user, or the number if there is none.
func userName(id int) string {
	number := strconv.Itoa(id)
	if u, err := user.LookupId(number); err == nil {
		return u.Username
	}
	return number
}

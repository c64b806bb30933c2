//go:build linux || darwin

package datadir

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/sys/unix"
)

// NoFollow makes os.OpenFile refuse a symbolic link.
const NoFollow = unix.O_NOFOLLOW

// maxLinks ends a loop of symbolic links.
const maxLinks = 40

// Follow returns where a symbolic link leads. That file may be missing, but its folder is there. It returns "" if
// the path is no such link. For root, that includes a user's link to what is not that user's, since the node's user
// could otherwise have root copy, empty or give away any file.
func Follow(path string) string {
	var makers []uint32
	for range maxLinks {
		var s unix.Stat_t
		isLink := unix.Lstat(path, &s) == nil && s.Mode&unix.S_IFMT == unix.S_IFLNK
		if !isLink && len(makers) == 0 {
			return ""
		}

		folder, name := filepath.Split(strings.TrimRight(path, "/"))
		folder, err := filepath.EvalSymlinks(folder + ".")
		if err != nil {
			return ""
		}
		path = filepath.Join(folder, name)

		if !isLink {
			if os.Geteuid() == 0 && slices.ContainsFunc(makers, func(uid uint32) bool { return !mayPointAt(uid, path) }) {
				return ""
			}
			return path
		}

		makers = append(makers, s.Uid)
		if path, err = os.Readlink(path); err != nil {
			return ""
		}
		if !filepath.IsAbs(path) {
			path = folder + "/" + path // Join would cancel ".." against a link
		}
	}
	return ""
}

// mayPointAt reports whether a user is root, or owns a file or the folder that it is in.
func mayPointAt(uid uint32, path string) bool {
	owns := func(path string) bool {
		var s unix.Stat_t
		return unix.Lstat(path, &s) == nil && s.Uid == uid
	}
	return uid == 0 || owns(path) || owns(filepath.Dir(path))
}

// IsMount reports whether a file or folder is a mount point, so that it can neither be renamed nor replaced.
func IsMount(path string) bool {
	var own, parent unix.Stat_t
	if unix.Lstat(path, &own) != nil || unix.Stat(filepath.Dir(path), &parent) != nil {
		return false
	}
	// On an overlay, the device of an ordinary file differs from that of its folder.
	return own.Mode&unix.S_IFMT == unix.S_IFDIR && own.Dev != parent.Dev || isMountRoot(path)
}

// Replaceable reports whether both the owner of a data directory and this process can make files beside a file,
// and rename them over it.
func Replaceable(dataDir, path string) bool {
	var node, own, folder unix.Stat_t
	if unix.Stat(dataDir, &node) != nil || unix.Stat(path, &own) != nil || unix.Stat(filepath.Dir(path), &folder) != nil {
		return false
	}

	byNode := own.Uid == node.Uid && folder.Uid == node.Uid && folder.Mode&unix.S_IRWXU == unix.S_IRWXU
	byProcess := unix.Faccessat(unix.AT_FDCWD, filepath.Dir(path), unix.R_OK|unix.W_OK|unix.X_OK, unix.AT_EACCESS) == nil
	return byNode && byProcess && !IsMount(path)
}

// FileID names a file or folder in a way that a rename keeps and a copy does not. It is "" if there is none.
func FileID(path string) string {
	var s unix.Stat_t
	if unix.Stat(path, &s) != nil {
		return ""
	}
	return fmt.Sprintf("%d:%d", s.Dev, s.Ino)
}

//go:build linux || darwin

package disk

import (
	"io/fs"
	"syscall"
)

// hasNames reports whether a file is known to have so many hard links.
func hasNames(info fs.FileInfo, count int) bool {
	stat, ok := info.Sys().(*syscall.Stat_t)
	return ok && int(stat.Nlink) == count
}

//go:build unix

package atomicfile

import (
	"io/fs"
	"os"
	"syscall"
)

// isAnotherUsers is false for the files of root, who can read and write every output anyway.
func isAnotherUsers(file fs.FileInfo) bool {
	stat, known := file.Sys().(*syscall.Stat_t)
	return known && stat.Uid != 0 && int(stat.Uid) != os.Geteuid()
}

//go:build unix

package atomicfile

import (
	"io/fs"
	"os"
	"syscall"

	"github.com/stemedb/stemedb/internal/net/localuser"
)

// isAnotherUsers is false for the files of root, who can read and write every output anyway. A user namespace
// shows all unmapped users as one, so that one is never taken for the own.
func isAnotherUsers(file fs.FileInfo) bool {
	stat, known := file.Sys().(*syscall.Stat_t)
	return known && stat.Uid != 0 && (int(stat.Uid) != os.Geteuid() || localuser.IsUnmapped(stat.Uid))
}

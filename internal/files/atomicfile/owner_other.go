//go:build !unix

package atomicfile

import "io/fs"

// isAnotherUsers is false on systems whose files have no numeric owner.
func isAnotherUsers(fs.FileInfo) bool { return false }

//go:build !linux && !darwin

package disk

import "io/fs"

// hasNames is false where hard links are not counted. An open file may not be removable there either.
func hasNames(fs.FileInfo, int) bool { return false }

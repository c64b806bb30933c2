//go:build !linux

package disk

import "os"

// Disks are mounted on Linux only.

func allocate(*os.File, int64) error { return ErrUnable }
func shutdown(string) error          { return ErrUnable }

//go:build !linux

package disk

import "os"

// Disks are mounted on Linux only.

// MountInMemory returns ErrUnable.
func MountInMemory(_, _ string) error { return ErrUnable }

func allocate(*os.File, int64) error { return ErrUnable }
func shutdown(string) error          { return ErrUnable }

package disk

import (
	"errors"
	"os"

	"golang.org/x/sys/unix"
)

// MountInMemory mounts a tmpfs of a size such as "4m" on a folder. The caller unmounts it.
func MountInMemory(dir, size string) error {
	return unix.Mount("tmpfs", dir, "tmpfs", 0, "size="+size)
}

// allocate adds so many bytes to an empty file without writing them.
func allocate(file *os.File, size int64) error { return unix.Fallocate(int(file.Fd()), 0, 0, size) }

// The request that stops an ext4 file system at once, and how: without writing its
// journal, so that what was not synced is lost (EXT4_IOC_SHUTDOWN of the kernel's
// include/uapi/linux/ext4.h).
const (
	ext4Shutdown   = 0x8004587d
	withoutJournal = 2
)

func shutdown(dir string) (err error) {
	root, err := os.Open(dir)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, root.Close()) }()
	return unix.IoctlSetPointerInt(int(root.Fd()), ext4Shutdown, withoutJournal)
}

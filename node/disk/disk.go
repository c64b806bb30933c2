package disk

import (
	"errors"
	"os"
	"path/filepath"
)

// Disk is what a Watch asks of a disk.
type Disk interface {
	// Probe writes that many bytes to the disk and syncs them.
	Probe(bytes int) error
	// Space is how many bytes may still be written, and the size of the file system.
	Space() (free, size uint64, err error)
}

// Below is the disk that a folder is on. A probe writes the file disk-probe there.
type Below string

// Probe implements Disk. It writes a new file, syncs it and puts it in the place of the
// last one: to write into that again would need no space.
func (dir Below) Probe(bytes int) error {
	path := filepath.Join(string(dir), "disk-probe")
	next := path + ".new"
	file, err := os.Create(next)
	if err != nil {
		return err
	}
	_, err = file.Write(make([]byte, bytes))
	if err == nil {
		err = file.Sync()
	}
	err = errors.Join(err, file.Close())
	if err != nil {
		return errors.Join(err, os.Remove(next))
	}
	return os.Rename(next, path)
}

// Space implements Disk.
func (dir Below) Space() (free, size uint64, err error) { return space(string(dir)) }

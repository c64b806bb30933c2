package index

import (
	"bufio"
	"errors"

	"github.com/cockroachdb/pebble/v2/vfs"
)

// tableBufferBytes is how much of a table is gathered for one system call.
const tableBufferBytes = 64 << 10

// bufferedTable gathers the writes to a table. Pebble makes one for each block of 4 KiB, and
// neither reads a table nor relies on it before it has synced and closed it.
type bufferedTable struct {
	vfs.File
	buffer *bufio.Writer
}

func newBufferedTable(f vfs.File) *bufferedTable {
	return &bufferedTable{File: f, buffer: bufio.NewWriterSize(f, tableBufferBytes)}
}

// Write implements vfs.File.
func (f *bufferedTable) Write(b []byte) (int, error) { return f.buffer.Write(b) }

// Sync implements vfs.File.
func (f *bufferedTable) Sync() error {
	if err := f.buffer.Flush(); err != nil {
		return err
	}
	return f.File.Sync()
}

// SyncData implements vfs.File.
func (f *bufferedTable) SyncData() error {
	if err := f.buffer.Flush(); err != nil {
		return err
	}
	return f.File.SyncData()
}

// SyncTo implements vfs.File.
func (f *bufferedTable) SyncTo(length int64) (fullSync bool, err error) {
	if err := f.buffer.Flush(); err != nil {
		return false, err
	}
	return f.File.SyncTo(length)
}

// Close implements vfs.File.
func (f *bufferedTable) Close() error { return errors.Join(f.buffer.Flush(), f.File.Close()) }

package raftlog

import (
	"os"
	"path/filepath"
)

const (
	// fillBytes is how far a segment is filled ahead of its entries at a time.
	fillBytes = 256 << 10
	// largeAppend is the size from which an append is not worth writing its bytes twice.
	largeAppend = 16 << 10
	// pageBytes is how many zeros are written at once. For a larger write, Linux makes one large page in its
	// cache, and then counts all of that as written by every append.
	pageBytes = 4 << 10
)

// filler keeps the space after the last append of a segment filled with zeros.
//
// Preallocated blocks are only marked as unwritten. The first write to each changes that mark, so its
// sync has to commit the file system's journal too. Once a block holds zeros, fdatasync only writes the
// block. The zeros go to the disk with the sync of the append that they follow, so a segment needs no
// preparation, and an idle node writes none.
//
// Nothing relies on the zeros. Unwritten blocks read as zeros too, and fdatasync stores whatever
// is needed to read an append back.
type filler struct {
	size   int64 // of the file when it was opened; zeros never make it longer
	filled int64 // where the written space ends
}

// newFiller returns the filler of a segment. It fills nothing if the segment is not preallocated.
func newFiller(dir, name string) filler {
	info, err := os.Stat(filepath.Join(dir, name))
	if err != nil {
		return filler{}
	}
	return filler{size: info.Size()}
}

// after returns the space that is to be filled after an append, which is mostly none.
func (f *filler) after(at int64, length int) (from, to int64) {
	end := at + int64(length)
	if end <= f.filled || length >= largeAppend {
		return end, end
	}
	f.filled = min((end+fillBytes)/pageBytes*pageBytes, f.size)
	return end, max(end, f.filled)
}

// WriteAt implements io.WriterAt. raft-wal only appends, so nothing after the write is in use.
func (f *walFile) WriteAt(p []byte, at int64) (int, error) {
	n, err := f.WritableFile.WriteAt(p, at)
	if err == nil && !f.noSync {
		f.writeZeros(f.filler.after(at, n))
	}
	return n, err
}

// writeZeros stops at an error. A disk that has no room for the zeros may still have some for entries,
// and one that is broken fails the sync.
func (f *walFile) writeZeros(from, to int64) {
	if from == to {
		return
	}
	zeros := make([]byte, pageBytes)
	for from < to {
		length := min(pageBytes-from%pageBytes, to-from)
		if _, err := f.WritableFile.WriteAt(zeros[:length], from); err != nil {
			return
		}
		from += length
	}
}

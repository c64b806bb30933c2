// Package cachefile keeps what a node has worked out in a file, so that it need not work it out again
// after a restart. A file is replaced whole or not at all, and one that is damaged, or that was made
// with another key, is never used. Losing a file only costs time.
package cachefile

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"

	"github.com/cespare/xxhash/v2"

	"github.com/stemedb/stemedb/internal/files/atomicfile"
)

// A file consists of magic, its key, the content, and a checksum of all that.
const (
	magic       = "StemeDB cache\n"
	checksumLen = 8
)

// syncedAfter bounds the bytes that wait for the disk, since a sync of the log may have to wait for them too.
const syncedAfter = 2 << 20

var (
	// ErrDamaged means that a file does not hold what was saved.
	ErrDamaged = errors.New("the file is damaged")
	// ErrOtherKey means that a file was saved with another key.
	ErrOtherKey = errors.New("it was made by another version or with other settings")
)

// File is the place of a cache.
type File struct {
	Path string
	// Key names the format, and whatever else the content depends on.
	Key string
}

// Save replaces the file with what encode writes. If it fails, the file stays as it was.
func (f File) Save(encode func(*Encoder)) error {
	err := atomicfile.Write(f.Path, func(w io.Writer) error {
		sum := xxhash.New()
		e := &Encoder{to: io.MultiWriter(sum, &syncingWriter{Writer: w}), buffer: []byte(magic)}
		e.Bytes([]byte(f.Key))
		encode(e)
		e.flush()
		if e.err != nil {
			return e.err
		}
		_, err := w.Write(sum.Sum(nil))
		return err
	})
	if err != nil {
		return fmt.Errorf("save %s: %w", f.Path, err)
	}
	return nil
}

// Load lets decode read the content, and reports false if there is no file. After an error, whatever
// decode has made must be thrown away.
func (f File) Load(decode func(*Decoder)) (found bool, err error) {
	raw, err := os.ReadFile(f.Path)
	if errors.Is(err, fs.ErrNotExist) {
		return false, nil
	}
	if err != nil {
		return false, err
	}
	end := len(raw) - checksumLen
	if end < len(magic) || !bytes.HasPrefix(raw, []byte(magic)) || xxhash.Sum64(raw[:end]) != binary.BigEndian.Uint64(raw[end:]) {
		return false, ErrDamaged
	}
	d := &Decoder{rest: raw[len(magic):end]}
	if string(d.Bytes()) != f.Key {
		return false, ErrOtherKey
	}
	decode(d)
	if d.failed || len(d.rest) > 0 {
		return false, ErrDamaged
	}
	return true, nil
}

// syncingWriter sends a large file to the disk piece by piece.
type syncingWriter struct {
	io.Writer
	waiting int
}

func (w *syncingWriter) Write(b []byte) (int, error) {
	n, err := w.Writer.Write(b)
	w.waiting += n
	file, ok := w.Writer.(*os.File)
	if err == nil && ok && w.waiting >= syncedAfter {
		w.waiting = 0
		err = file.Sync()
	}
	return n, err
}

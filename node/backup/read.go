package backup

import (
	"errors"
	"fmt"
	"io"
	"io/fs"

	"github.com/zeebo/blake3"
)

// Reader reads the content of a backup and checks each byte of it. It fails,
// with the errors of Verify, rather than to return anything that was not written.
type Reader struct {
	backup fs.FS
	m      *Metadata
	next   int // the file to read next
	read   int64
	held   []byte // of buffer, what is not returned yet
	buffer []byte // content of one file
}

// NewReader returns a reader of the content of a backup with a manifest.
func NewReader(backup fs.FS, m *Metadata) *Reader { return &Reader{backup: backup, m: m} }

// Read implements io.Reader.
func (r *Reader) Read(p []byte) (int, error) {
	for len(r.held) == 0 {
		if r.next == len(r.m.Files) {
			if r.read != r.m.ContentBytes {
				return 0, fmt.Errorf("%w: its content has %d bytes, %s says %d", ErrDamaged, r.read, MetadataName, r.m.ContentBytes)
			}
			return 0, io.EOF
		}
		if err := r.segment(r.next); err != nil {
			return 0, err
		}
		r.next++
		r.held, r.read = r.buffer, r.read+int64(len(r.buffer))
	}
	n := copy(p, r.held)
	r.held = r.held[n:]
	return n, nil
}

// segment reads the content of one file into the buffer.
func (r *Reader) segment(number int) error {
	listed := r.m.Files[number]
	file, err := readFile(r.backup, listed.Name, maxSegmentBytes)
	if errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("%w: %w", ErrDamaged, err)
	}
	if err != nil { // not of the backup: its store does not answer, or a key is missing
		return err
	}
	if r.buffer == nil {
		r.buffer = make([]byte, 0, min(max(r.m.ContentBytes, 0), SegmentBytes))
	}
	r.buffer = r.buffer[:0]
	if err := readSegment(r.m.Kind, number, file, func(content []byte) { r.buffer = append(r.buffer, content...) }); err != nil {
		return err
	}
	if int64(len(file)) != listed.Size || blake3.Sum256(file) != listed.BLAKE3 {
		return fmt.Errorf("%w: %s is not the file that %s lists: another backup's?", ErrDamaged, listed.Name, MetadataName)
	}
	return nil
}

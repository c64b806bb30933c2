package backup

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"strings"

	"github.com/zeebo/blake3"

	"github.com/stemedb/stemedb/assertion"
)

// ErasureList describes the erasure records that lie beside a manifest. Each record has its length before
// it as a big-endian u32. Like the content, the list is cut into files of SegmentBytes.
type ErasureList struct {
	Records int            `json:"records"`
	Bytes   int64          `json:"bytes"`
	BLAKE3  assertion.Hash `json:"blake3"`
}

// maxErasureListBytes is room for two billion erased claims.
const maxErasureListBytes = 64 << 30

func erasureFileName(number int) string { return fmt.Sprintf("erasures-%06d.bin", number) }

func isErasureFile(name string) bool {
	return strings.HasPrefix(name, "erasures-") && strings.HasSuffix(name, ".bin")
}

// files returns the names and sizes of the files of a list, which may be nil.
func (l *ErasureList) files() (files []File) {
	if l == nil {
		return nil
	}
	for left := l.Bytes; left > 0; left -= SegmentBytes {
		files = append(files, File{Name: erasureFileName(len(files)), Size: min(left, SegmentBytes)})
	}
	return files
}

// erasureSum adds up the files of a list.
type erasureSum struct {
	files int
	bytes int64
	hash  *blake3.Hasher
}

func newErasureSum() *erasureSum { return &erasureSum{hash: blake3.New()} }

func (s *erasureSum) nextName() string { return erasureFileName(s.files) }

func (s *erasureSum) add(file []byte) {
	s.files++
	s.bytes += int64(len(file))
	_, _ = s.hash.Write(file) // a hash never fails
}

// check compares what was added with a list, which may be nil.
func (s *erasureSum) check(l *ErasureList) error {
	if s.files != len(l.files()) || l != nil && assertion.Hash(s.hash.Sum(nil)) != l.BLAKE3 {
		return fmt.Errorf("%w: the list in erasures-*.bin does not match its checksum in %s", ErrDamaged, MetadataName)
	}
	return nil
}

func writeErasureList(ctx context.Context, sink Sink, records [][]byte) (*ErasureList, error) {
	sum := newErasureSum()
	var pending []byte
	for i, record := range records {
		pending = binary.BigEndian.AppendUint32(pending, uint32(len(record)))
		pending = append(pending, record...)

		last := i == len(records)-1
		for len(pending) >= SegmentBytes || last && len(pending) > 0 {
			file := pending[:min(len(pending), SegmentBytes)]
			if err := sink.Put(ctx, sum.nextName(), file); err != nil {
				return nil, fmt.Errorf("store %s: %w", sum.nextName(), err)
			}
			sum.add(file)
			pending = pending[len(file):]
		}
	}
	return &ErasureList{Records: len(records), Bytes: sum.bytes, BLAKE3: assertion.Hash(sum.hash.Sum(nil))}, nil
}

// read hands each file of a list, which may be nil, to take. Only its result says whether they were sound.
func (l *ErasureList) read(backup fs.FS, take func(file []byte)) error {
	sum := newErasureSum()
	for _, listed := range l.files() {
		file, err := readFile(backup, listed.Name, listed.Size)
		if errors.Is(err, fs.ErrNotExist) {
			return errLacks(listed.Name)
		}
		if err != nil {
			return err
		}

		sum.add(file)
		take(file)
	}
	return sum.check(l)
}

func discard([]byte) {}

// ForErasures judges a backup by its manifest alone, because damage to a hidden file does not affect its
// erasures. The result must not be used in a chain.
func (f Found) ForErasures() Found {
	if !errors.Is(f.Err, ErrDamaged) {
		return f
	}

	m, err := readManifest(f.files, discard)
	if err == nil {
		f.Metadata = m
		f.Err = nil
	}
	return f
}

// Erasures reads the records of the erasures that a usable backup holds, so that a restore of an
// older one can apply them.
//
// Errors: ErrDamaged, ErrEncrypted, ErrWrongKey, and those of the store.
func (f Found) Erasures() (records [][]byte, err error) {
	if f.Metadata.ErasureCount == 0 {
		return nil, nil
	}
	if f.Metadata.ErasureList == nil {
		return inlineErasures(f.files)
	}

	var list []byte
	err = f.Metadata.ErasureList.read(f.files, func(file []byte) { list = append(list, file...) })
	if err != nil {
		return nil, err
	}

	for len(list) > 0 {
		if len(list) < 4 || int64(binary.BigEndian.Uint32(list)) > int64(len(list)-4) {
			return nil, fmt.Errorf("%w: the list of erasures ends within a record", ErrDamaged)
		}
		end := 4 + int(binary.BigEndian.Uint32(list))
		records = append(records, slices.Clone(list[4:end]))
		list = list[end:]
	}
	return records, nil
}

package index

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/bloom"
	"github.com/cockroachdb/pebble/v2/sstable"
	"github.com/cockroachdb/pebble/v2/sstable/block"
	"github.com/cockroachdb/pebble/v2/vfs"
)

// verifyBuffer is how much of a table is read at once to verify it.
const verifyBuffer = 128 << 10

// IsTable tells whether a file of an index is a table. Tables hold nearly all of the
// data, and are written once.
func IsTable(name string) bool { return strings.HasSuffix(name, ".sst") }

// Tables are the files that the index rests on now. Others may lie beside them: tables that
// are being written, or that nothing needs any more.
func (d *DB) Tables() ([]string, error) {
	levels, err := d.db.SSTables()
	if err != nil {
		return nil, d.checkCorruption(err)
	}
	var names []string
	for _, tables := range levels {
		for i := range tables {
			names = append(names, fmt.Sprintf("%06d.sst", uint64(tables[i].BackingSSTNum)))
		}
	}
	slices.Sort(names)
	return slices.Compact(names), nil
}

// VerifyTable reads a table to its end and compares each block with its checksum.
// Pebble itself does so only with the blocks that somebody asks for.
//
// Errors: ErrCorrupt.
func VerifyTable(fs vfs.FS, path string) (err error) {
	file, err := fs.Open(path)
	if err != nil {
		return fmt.Errorf("verify a table: %w", err)
	}
	readable, err := sstable.NewSimpleReadable(file)
	if err != nil {
		return errors.Join(fmt.Errorf("verify a table: %w", err), file.Close())
	}
	filter, o := bloom.FilterPolicy(10), new(pebble.Options)
	o.Filters = map[string]pebble.FilterPolicy{filter.Name(): filter}
	o.EnsureDefaults()
	r, err := sstable.NewReader(context.Background(), readable, o.MakeReaderOptions())
	if err != nil {
		return errors.Join(fmt.Errorf("%w: the table %s: %w", ErrCorrupt, path, err), readable.Close())
	}
	if err := verifyBlocks(r, file); err != nil {
		return errors.Join(fmt.Errorf("%w: the table %s: %w", ErrCorrupt, path, err), r.Close())
	}
	return r.Close()
}

// verifyBlocks checks the blocks as they are stored, which is what their checksums cover. Pebble's
// ValidateBlockChecksums also decompresses each into new memory, and so keeps the garbage collector busy.
func verifyBlocks(r *sstable.Reader, file io.ReaderAt) error {
	layout, err := r.Layout()
	if err != nil {
		return err
	}
	in := bufio.NewReaderSize(io.NewSectionReader(file, 0, int64(layout.Footer.Offset)), verifyBuffer)
	var stored []byte
	offset := uint64(0)
	for _, b := range blocksOf(layout) {
		size := int(b.Length + block.TrailerLen)
		stored = slices.Grow(stored[:0], size)[:size]
		if _, err = in.Discard(int(b.Offset - offset)); err == nil {
			_, err = io.ReadFull(in, stored)
		}
		if err != nil {
			return fmt.Errorf("read the block at byte %d: %w", b.Offset, err)
		}
		if err := block.ValidateChecksum(r.BlockReader().ChecksumType(), stored, b); err != nil {
			return err
		}
		offset = b.Offset + uint64(size)
	}
	return nil
}

// blocksOf lists the blocks of a table in the order of its file.
func blocksOf(l *sstable.Layout) []block.Handle {
	blocks := slices.Concat(l.Index, l.ValueBlock,
		[]block.Handle{l.TopIndex, l.RangeDel, l.RangeKey, l.ValueIndex, l.Properties, l.MetaIndex, l.BlobReferenceIndex})
	for _, b := range l.Data {
		blocks = append(blocks, b.Handle)
	}
	for _, b := range l.Filter {
		blocks = append(blocks, b.Handle)
	}
	blocks = slices.DeleteFunc(blocks, func(b block.Handle) bool { return b.Length == 0 })
	slices.SortFunc(blocks, func(a, b block.Handle) int { return cmp.Compare(a.Offset, b.Offset) })
	return slices.Compact(blocks)
}

package index

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/bloom"
	"github.com/cockroachdb/pebble/v2/sstable"
	"github.com/cockroachdb/pebble/v2/vfs"
)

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
	if err := r.ValidateBlockChecksums(); err != nil {
		return errors.Join(fmt.Errorf("%w: the table %s: %w", ErrCorrupt, path, err), r.Close())
	}
	return r.Close()
}

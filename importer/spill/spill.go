package spill

import (
	"context"
	"encoding/binary"
	"fmt"
	"hash/maphash"
	"slices"
)

const (
	partitions = 256
	blockBytes = 8 << 10
)

// Log is a sequence of records. Small logs never touch the disk.
type Log struct {
	dir     string
	seed    maphash.Seed
	pending [partitions][]byte
	written [partitions][]block
	file    *TempFile
	size    int64
}

type block struct {
	offset int64
	length int
}

// New returns an empty log, which the caller must close. dir is as for CreateTemp.
func New(dir string) *Log { return &Log{dir: dir, seed: maphash.MakeSeed()} }

// Add appends a record. It copies the key and the value.
func (l *Log) Add(key, value []byte) (err error) {
	p := maphash.Bytes(l.seed, key) % partitions
	l.pending[p] = appendField(appendField(l.pending[p], key), value)
	if len(l.pending[p]) < blockBytes {
		return nil
	}
	if l.file == nil {
		if l.file, err = CreateTemp(l.dir); err != nil {
			return err
		}
	}
	n, err := l.file.Write(l.pending[p])
	if err != nil {
		return fmt.Errorf("write a temporary file: %w", err)
	}
	l.written[p] = append(l.written[p], block{l.size, n})
	l.size += int64(n)
	l.pending[p] = l.pending[p][:0]
	return nil
}

// Repeats calls visit for every record whose key was added before, with the
// previous value of that key. Calls for one key come in the order of Add.
func (l *Log) Repeats(ctx context.Context, visit func(key, previous, value string)) error {
	latest := map[string]string{}
	return l.Partitions(ctx, func(each Replay) error {
		clear(latest)
		return each(func(key, value string) error {
			if previous, ok := latest[key]; ok {
				visit(key, previous, value)
			}
			latest[key] = value
			return nil
		})
	})
}

// Replay calls visit for the records of a partition in the order of Add, until it fails.
type Replay func(visit func(key, value string) error) error

// Partitions calls visit for each of the small parts into which the keys are divided. All records
// with one key are in the same part, which can be replayed any number of times.
func (l *Log) Partitions(ctx context.Context, visit func(Replay) error) error {
	for p := range partitions {
		if err := ctx.Err(); err != nil {
			return err
		}
		if err := visit(func(record func(key, value string) error) error { return l.replay(p, record) }); err != nil {
			return err
		}
	}
	return nil
}

func (l *Log) replay(partition int, visit func(key, value string) error) error {
	each := func(records []byte) (err error) {
		text := string(records) // one copy for all fields of the block
		field := func() string {
			length, n := binary.Uvarint(records[len(records)-len(text):])
			field := text[n:][:length]
			text = text[n:][length:]
			return field
		}
		for len(text) > 0 && err == nil {
			err = visit(field(), field())
		}
		return err
	}
	var records []byte
	for _, b := range l.written[partition] {
		records = slices.Grow(records[:0], b.length)[:b.length]
		if _, err := l.file.ReadAt(records, b.offset); err != nil {
			return fmt.Errorf("read a temporary file: %w", err)
		}
		if err := each(records); err != nil {
			return err
		}
	}
	return each(l.pending[partition])
}

// Close removes the temporary file.
func (l *Log) Close() error {
	if l.file == nil {
		return nil
	}
	return l.file.Close()
}

func appendField(records, field []byte) []byte {
	return append(binary.AppendUvarint(records, uint64(len(field))), field...)
}

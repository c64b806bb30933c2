package spill

import (
	"context"
	"encoding/binary"
	"fmt"
	"hash/maphash"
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
	replay := func(records []byte) {
		for len(records) > 0 {
			var key, value string
			key, records = cutField(records)
			value, records = cutField(records)
			if previous, ok := latest[key]; ok {
				visit(key, previous, value)
			}
			latest[key] = value
		}
	}
	for p := range partitions {
		if err := ctx.Err(); err != nil {
			return err
		}
		for _, b := range l.written[p] {
			records := make([]byte, b.length)
			if _, err := l.file.ReadAt(records, b.offset); err != nil {
				return fmt.Errorf("read a temporary file: %w", err)
			}
			replay(records)
		}
		replay(l.pending[p])
		clear(latest)
	}
	return nil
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

func cutField(records []byte) (field string, rest []byte) {
	length, n := binary.Uvarint(records)
	return string(records[n:][:length]), records[n:][length:]
}

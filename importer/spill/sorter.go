package spill

import (
	"bufio"
	"bytes"
	"cmp"
	"container/heap"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"slices"
)

// runBytes is how much a Sorter holds before it writes a sorted run to its file.
const runBytes = 4 << 20

// Sorter puts records in the order of their keys. Small amounts never touch the disk.
type Sorter struct {
	dir     string
	limit   int
	data    []byte
	pending []span
	runs    []block
	file    *TempFile
	size    int64
}

// span is where a record's key and value are in Sorter.data.
type span struct{ key, value, end int }

// NewSorter returns an empty Sorter, which the caller must close. dir is as for CreateTemp.
func NewSorter(dir string) *Sorter { return &Sorter{dir: dir, limit: runBytes} }

// Add adds a record. It copies the key and the value.
func (s *Sorter) Add(key, value []byte) error {
	at := len(s.data)
	s.data = append(append(s.data, key...), value...)
	s.pending = append(s.pending, span{at, at + len(key), len(s.data)})
	if len(s.data) < s.limit {
		return nil
	}
	return s.writeRun()
}

func (s *Sorter) sort() {
	slices.SortFunc(s.pending, func(a, b span) int {
		return cmp.Or(bytes.Compare(s.data[a.key:a.value], s.data[b.key:b.value]), a.key-b.key)
	})
}

func (s *Sorter) writeRun() (err error) {
	if s.file == nil {
		if s.file, err = CreateTemp(s.dir); err != nil {
			return err
		}
	}
	s.sort()
	run, w := block{offset: s.size}, bufio.NewWriterSize(s.file, 8*blockBytes)
	for _, at := range s.pending {
		n, _ := w.Write(appendField(appendField(w.AvailableBuffer(), s.data[at.key:at.value]), s.data[at.value:at.end])) // Flush has the error
		run.length += n
	}
	if err := w.Flush(); err != nil {
		return fmt.Errorf("write a temporary file: %w", err)
	}
	s.runs, s.size, s.data, s.pending = append(s.runs, run), s.size+int64(run.length), s.data[:0], s.pending[:0]
	return nil
}

// Each calls visit for the records in the order of their keys, and for equal keys in the order of Add,
// until it fails. The bytes are valid only during the call. It can be repeated.
func (s *Sorter) Each(ctx context.Context, visit func(key, value []byte) error) error {
	if s.file == nil {
		s.sort()
		for _, at := range s.pending {
			if err := cmp.Or(ctx.Err(), visit(s.data[at.key:at.value], s.data[at.value:at.end])); err != nil {
				return err
			}
		}
		return nil
	}
	if err := s.writeRun(); err != nil {
		return err
	}
	var open openRuns
	for i, run := range s.runs {
		r := &openRun{number: i, reader: bufio.NewReaderSize(io.NewSectionReader(s.file, run.offset, int64(run.length)), blockBytes)}
		if more, err := r.next(); err != nil {
			return err
		} else if more {
			heap.Push(&open, r)
		}
	}
	for len(open) > 0 {
		if err := cmp.Or(ctx.Err(), visit(open[0].key, open[0].value)); err != nil {
			return err
		}
		switch more, err := open[0].next(); {
		case err != nil:
			return err
		case more:
			heap.Fix(&open, 0)
		default:
			heap.Pop(&open)
		}
	}
	return nil
}

// Close removes the temporary file.
func (s *Sorter) Close() error {
	if s.file == nil {
		return nil
	}
	return s.file.Close()
}

// openRun is a sorted run with its next record.
type openRun struct {
	number     int
	reader     *bufio.Reader
	key, value []byte
}

func (r *openRun) next() (more bool, err error) {
	if _, err := r.reader.Peek(1); errors.Is(err, io.EOF) {
		return false, nil
	}
	for _, field := range []*[]byte{&r.key, &r.value} {
		length, err := binary.ReadUvarint(r.reader)
		if err == nil {
			*field = slices.Grow((*field)[:0], int(length))[:length]
			_, err = io.ReadFull(r.reader, *field)
		}
		if err != nil {
			return false, fmt.Errorf("read a temporary file: %w", err)
		}
	}
	return true, nil
}

// openRuns is a heap whose first run has the next record.
type openRuns []*openRun

func (o openRuns) Len() int      { return len(o) }
func (o openRuns) Swap(i, j int) { o[i], o[j] = o[j], o[i] }
func (o openRuns) Less(i, j int) bool {
	return cmp.Or(bytes.Compare(o[i].key, o[j].key), o[i].number-o[j].number) < 0
}
func (o *openRuns) Push(run any) { *o = append(*o, run.(*openRun)) }
func (o *openRuns) Pop() any {
	last := (*o)[len(*o)-1]
	*o = (*o)[:len(*o)-1]
	return last
}

// Package logtest makes entries of a raft log, and damages the files that hold them.
package logtest

import (
	"bytes"
	"errors"
	"math/rand/v2"
	"path/filepath"
	"testing"

	"github.com/hashicorp/raft"
)

// SmallSegment makes a log in segments change them often.
const SmallSegment = 2 << 10

// EachKind runs a test with each kind of log store.
func EachKind(t *testing.T, test func(t *testing.T, kind string)) {
	t.Helper()
	for _, kind := range []string{"boltdb", "wal"} {
		t.Run(kind, func(t *testing.T) { test(t, kind) })
	}
}

// Entry is one that can be told from every other of its index and term.
func Entry(index, term uint64) *raft.Log {
	return &raft.Log{Index: index, Term: term, Data: bytes.Repeat([]byte{byte(index), byte(term), 3}, 20+int(index%7))}
}

// Entries are those from first to last.
func Entries(first, last, term uint64) (logs []*raft.Log) {
	for i := first; i <= last; i++ {
		logs = append(logs, Entry(i, term))
	}
	return logs
}

// MixedEntries are those from 1 to last, in several terms, some of them large.
func MixedEntries(r *rand.Rand, last uint64) (logs []*raft.Log) {
	for i := uint64(1); i <= last; i++ {
		e := Entry(i, 1+i/100)
		if i%20 == 0 {
			e.Data = make([]byte, 10<<10)
			for j := range e.Data {
				e.Data[j] = byte(r.Uint32())
			}
		}
		logs = append(logs, e)
	}
	return logs
}

// Same tells whether two entries are one for raft.
func Same(a, b *raft.Log) bool {
	return a.Index == b.Index && a.Term == b.Term && a.Type == b.Type && bytes.Equal(a.Data, b.Data)
}

// fatal is what a test and a property have in common.
type fatal interface {
	Helper()
	Fatalf(format string, args ...any)
}

// MustBe fails unless a log holds exactly the entries of the model.
func MustBe(t fatal, logs raft.LogStore, model []*raft.Log) {
	t.Helper()
	first, err := logs.FirstIndex()
	last, err2 := logs.LastIndex()
	if err := errors.Join(err, err2); err != nil {
		t.Fatalf("the bounds of the log: %v", err)
	}
	if len(model) == 0 {
		if first != 0 || last != 0 {
			t.Fatalf("the log goes from %d to %d and is to be empty", first, last)
		}
		return
	}
	if first != model[0].Index || last != model[len(model)-1].Index {
		t.Fatalf("the log goes from %d to %d, want %d to %d", first, last, model[0].Index, model[len(model)-1].Index)
	}
	for _, want := range model {
		var got raft.Log
		if err := logs.GetLog(want.Index, &got); err != nil || !Same(&got, want) {
			t.Fatalf("entry %d is of term %d, %x, %v; want term %d, %x", want.Index, got.Term, got.Data, err, want.Term, want.Data)
		}
	}
	for _, beyond := range []uint64{first - 1, last + 1} {
		if err := logs.GetLog(beyond, new(raft.Log)); !errors.Is(err, raft.ErrLogNotFound) {
			t.Fatalf("entry %d, of a log from %d to %d: %v", beyond, first, last, err)
		}
	}
}

// Files are those of the log in a data directory.
func Files(t *testing.T, dir string) (files []string) {
	t.Helper()
	for _, pattern := range []string{"raft.db", "raft-wal/*"} {
		found, err := filepath.Glob(filepath.Join(dir, pattern))
		if err != nil {
			t.Fatal(err)
		}
		files = append(files, found...)
	}
	return files
}

// Block is what a disk writes at once, and sector what it writes at least.
const (
	Block  = 4 << 10
	sector = 512
)

// Damages are ways in which a disk returns something else than what was written to a
// file from an offset on.
var Damages = []struct {
	Name string
	Do   func(r *rand.Rand, content []byte, at int)
}{
	{"a flipped bit", func(r *rand.Rand, content []byte, at int) { content[at] ^= 1 << r.IntN(8) }},
	{"a block of zeros", func(_ *rand.Rand, content []byte, at int) {
		at -= at % Block
		clear(content[at:min(at+Block, len(content))])
	}},
	{"a block of something else", func(r *rand.Rand, content []byte, at int) {
		at -= at % Block
		for i := at; i < min(at+Block, len(content)); i++ {
			content[i] = byte(r.Uint32())
		}
	}},
	{"a block of elsewhere", func(r *rand.Rand, content []byte, at int) {
		from := r.IntN(len(content)/Block) * Block
		at -= at % Block
		copy(content[at:min(at+Block, len(content))], bytes.Clone(content[from:]))
	}},
	{"a sector that was not written", func(r *rand.Rand, content []byte, at int) {
		at -= at % sector
		clear(content[at:min(at+sector, len(content))])
	}},
}

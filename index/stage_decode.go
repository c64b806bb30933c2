package index

import (
	"encoding/binary"
	"errors"
	"iter"
	"sync/atomic"

	"github.com/stemedb/stemedb/assertion"
)

// decodedAtOnce is how many records decodeRun hands over at a time.
const decodedAtOnce = 32

// stagedRecord is a record of a run, with its identity.
type stagedRecord struct {
	entry     assertion.Entry
	record    []byte
	hash      assertion.Hash
	admission assertion.Admission
	// size is how many bytes of the run it takes.
	size int
	err  error
}

// decodeRun yields at most limit records of a run, and ends behind one that is damaged. Publishing is
// the work of one goroutine, so a second one decodes and hashes ahead of it.
func decodeRun(records []byte, limit int) iter.Seq[*stagedRecord] {
	return func(yield func(*stagedRecord) bool) {
		parts := make(chan []stagedRecord, 8)
		var unwanted atomic.Bool
		go func() {
			defer close(parts)
			for len(records) > 0 && limit > 0 && !unwanted.Load() {
				part := make([]stagedRecord, 0, min(limit, decodedAtOnce))
				for ; len(records) > 0 && len(part) < cap(part); limit-- {
					r := decodeStaged(records)
					part, records = append(part, r), records[r.size:]
				}
				parts <- part
			}
		}()
		for part := range parts { // to its end, which is that of the goroutine
			for i := 0; i < len(part) && !unwanted.Load(); i++ {
				unwanted.Store(!yield(&part[i]))
			}
		}
	}
}

// decodeStaged returns the first record of a run. One that is damaged takes all of the run.
func decodeStaged(records []byte) (r stagedRecord) {
	size, n := binary.Uvarint(records)
	if n <= 0 || size == 0 || size > uint64(len(records)-n) {
		return stagedRecord{size: len(records), err: errors.New("it ends early")}
	}
	r.size = n + int(size)
	r.entry, r.record, r.hash, r.admission, r.err = openRecord(records[n:r.size])
	if r.err != nil {
		r.size = len(records)
	}
	return r
}

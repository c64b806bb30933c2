package node

import (
	"encoding/binary"
	"slices"
	"sync"
	"time"

	"github.com/zeebo/blake3"

	"github.com/stemedb/stemedb/internal/cluster"
)

const (
	// resumeWithin is for how long after its interruption a large write can be resumed.
	resumeWithin = time.Minute
	// maxInterrupted bounds how many such writes are remembered. The oldest one is forgotten first.
	maxInterrupted = 16
)

// writeProgress is how far a write has come.
type writeProgress struct {
	// stored is how many of its parts are stored, and result is their outcome.
	stored int
	result cluster.WriteResult
	// pending is the next part, if that was still being committed when the caller's time ran out.
	pending *writeRequest
}

// interruptedWrites lets a repeated write go on where the attempt before it has stopped. Over a slow
// link a large write can take longer than its caller waits. If each attempt began again, none would
// ever be answered. To the cluster, the attempts together are one slow write.
//
// Writes that fit into one ordinary log entry are not remembered, since repeating them is cheap.
type interruptedWrites struct {
	mu     sync.Mutex
	writes []interruptedWrite // oldest first
}

type interruptedWrite struct {
	fingerprint [32]byte
	at          time.Time
	progress    writeProgress
}

// keep remembers a write that has failed.
func (w *interruptedWrites) keep(parts []*writeRequest, progress writeProgress) {
	if bytesIn(parts) <= maxGroupBytes || progress.stored == 0 && progress.pending == nil {
		return
	}
	write := interruptedWrite{fingerprint: fingerprint(parts), at: time.Now(), progress: progress}
	w.mu.Lock()
	defer w.mu.Unlock()
	if len(w.writes) == maxInterrupted {
		w.writes = slices.Delete(w.writes, 0, 1)
	}
	w.writes = append(w.writes, write)
}

// take returns and forgets the progress of an earlier attempt with the same records, if there was one.
func (w *interruptedWrites) take(parts []*writeRequest) writeProgress {
	if !w.forgetOld() || bytesIn(parts) <= maxGroupBytes {
		return writeProgress{}
	}
	wanted := fingerprint(parts)
	w.mu.Lock()
	defer w.mu.Unlock()
	i := slices.IndexFunc(w.writes, func(write interruptedWrite) bool { return write.fingerprint == wanted })
	if i < 0 {
		return writeProgress{}
	}
	progress := w.writes[i].progress
	w.writes = slices.Delete(w.writes, i, i+1)
	return progress
}

// forgetOld drops the writes that can no longer be resumed, and reports whether any are left.
func (w *interruptedWrites) forgetOld() (left bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.writes = slices.DeleteFunc(w.writes, func(write interruptedWrite) bool { return time.Since(write.at) > resumeWithin })
	return len(w.writes) > 0
}

func fingerprint(parts []*writeRequest) [32]byte {
	sum := blake3.New()
	var length [8]byte
	for _, part := range parts {
		for _, record := range part.records {
			binary.BigEndian.PutUint64(length[:], uint64(len(record)))
			_, _ = sum.Write(length[:]) // a hash takes everything
			_, _ = sum.Write(record)
		}
	}
	return [32]byte(sum.Sum(nil))
}

func bytesIn(requests []*writeRequest) int {
	bytes := 0
	for _, req := range requests {
		bytes += req.bytes
	}
	return bytes
}

// timeToCommit scales the time of an ordinary log entry for a larger one. That holds a single record,
// such as the text of a source, and has at most a few MiB.
func timeToCommit(bytes int, ordinary time.Duration) time.Duration {
	entries := (bytes + maxGroupBytes - 1) / maxGroupBytes
	return time.Duration(max(entries, 1)) * ordinary
}

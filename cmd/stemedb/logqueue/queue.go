package logqueue

import (
	"bytes"
	"io"
	"sync"
	"sync/atomic"
	"time"
)

const (
	// maxQueuedBytes bounds the lines that wait for the reader.
	maxQueuedBytes = 4 << 20
	// batchBytes bounds a write of several lines. Linux does not mix so small a write to a pipe
	// with those of others.
	batchBytes = 4096
)

// Queue passes lines on in the background. It is safe for concurrent use.
type Queue struct {
	out     io.Writer
	report  func(dropped uint64)
	dropped atomic.Uint64

	mu     sync.Mutex
	queued bytes.Buffer
	// newest is the length of the last Write, which is never dropped to make room.
	newest int
	// drained is closed when the goroutine that writes has ended. It is nil while none runs.
	drained chan struct{}

	// Only the goroutine that writes uses these.
	batch    []byte
	reported uint64
}

// New returns a queue in front of out. When out has caught up after a loss, report is told how many
// lines were dropped. It may write to the queue.
func New(out io.Writer, report func(dropped uint64)) *Queue {
	return &Queue{out: out, report: report}
}

// Write queues one or more whole lines.
func (q *Queue) Write(lines []byte) (int, error) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.queued.Write(lines)
	q.newest = len(lines)
	q.shrink(maxQueuedBytes)
	if q.drained == nil {
		q.drained = make(chan struct{})
		go q.drain()
	}
	return len(lines), nil
}

// Dropped counts the lines that had no room or could not be written.
func (q *Queue) Dropped() uint64 { return q.dropped.Load() }

// Flush waits until all lines are written, but no longer than limit. After half of that time it
// drops all but the last few, so that even a slow reader gets those.
func (q *Queue) Flush(limit time.Duration) {
	if q.wait(limit / 2) {
		return
	}
	q.mu.Lock()
	q.shrink(batchBytes)
	q.mu.Unlock()
	q.wait(limit / 2)
}

// wait reports whether the queue has become empty in time.
func (q *Queue) wait(limit time.Duration) bool {
	q.mu.Lock()
	drained := q.drained
	q.mu.Unlock()
	if drained == nil {
		return true
	}
	select {
	case <-drained:
		return true
	case <-time.After(limit):
		return false
	}
}

// shrink drops the oldest lines until the rest fits into size. The caller holds mu.
func (q *Queue) shrink(size int) {
	for line := range bytes.Lines(q.queued.Bytes()) {
		if q.queued.Len() <= max(size, q.newest) {
			return
		}
		q.queued.Next(len(line))
		q.dropped.Add(1)
	}
}

// drain writes until the queue is empty.
func (q *Queue) drain() {
	for q.takeBatch() {
		written, err := q.out.Write(q.batch)
		if err != nil {
			q.dropped.Add(uint64(bytes.Count(q.batch[written:], []byte("\n"))))
			continue
		}
		if lost := q.Dropped() - q.reported; lost > 0 && q.isEmpty() {
			q.reported += lost
			q.report(lost)
		}
	}
}

func (q *Queue) isEmpty() bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.queued.Len() == 0
}

// takeBatch moves the oldest lines into batch. If there are none, it returns false, and drain must end.
func (q *Queue) takeBatch() bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.queued.Len() == 0 {
		close(q.drained)
		q.drained = nil
		return false
	}
	q.batch = q.batch[:0]
	for line := range bytes.Lines(q.queued.Bytes()) {
		if len(q.batch) > 0 && len(q.batch)+len(line) > batchBytes {
			break
		}
		q.batch = append(q.batch, line...)
	}
	q.queued.Next(len(q.batch))
	return true
}

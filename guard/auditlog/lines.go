package auditlog

import (
	"bytes"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"slices"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/stemedb/stemedb/api/v1"
)

// maxQueuedBytes bounds the lines that wait to be written.
const maxQueuedBytes = 8 << 20

// markAgainAfter is how soon a gap is written again if that has failed and no line follows.
const markAgainAfter = time.Second

// StandardOutput is the path that stands for the process's standard output.
const StandardOutput = "-"

// Lines appends lines to a file for a log collector. Like a Log it never makes its caller wait.
// If the file is moved away or deleted, as rotation does, it begins a new one. Where it has lost lines, it
// writes the record of a gap as soon as it can.
type Lines struct {
	path   string
	file   *os.File // of the goroutine that writes
	torn   bool     // the file ends in the middle of a line
	logger *slog.Logger
	wake   chan struct{}
	done   chan struct{}

	dropped atomic.Uint64

	mu     sync.Mutex
	queued []byte
	count  uint64 // of the lines in queued
	since  uint64 // when the first of them was queued
	node   string
	// gaps wait to be written, and marking are being written.
	gaps, marking []v1.AuditGap
	closed        bool
}

// OpenLines opens or makes the file.
func OpenLines(path string, logger *slog.Logger) (*Lines, error) {
	l := &Lines{path: path, file: os.Stdout, logger: logger, wake: make(chan struct{}, 1), done: make(chan struct{})}
	if path != StandardOutput {
		var err error
		if l.file, err = openForAppending(path); err != nil {
			return nil, err
		}
		l.torn = endsWithinLine(path)
	}
	go l.run()
	return l, nil
}

// endsWithinLine reports whether an earlier process has left half a line at the end of a file.
func endsWithinLine(path string) bool {
	info, err := os.Stat(path)
	if err != nil || !info.Mode().IsRegular() || info.Size() == 0 {
		return false
	}
	file, err := os.Open(path)
	if err != nil {
		return false
	}
	defer file.Close()

	var last [1]byte
	_, err = file.ReadAt(last[:], info.Size()-1)
	return err == nil && last[0] != '\n'
}

// openForAppending does not wait for the reader of a named pipe.
func openForAppending(path string) (*os.File, error) {
	return os.OpenFile(path, os.O_WRONLY|os.O_APPEND|os.O_CREATE|syscall.O_NONBLOCK, 0o600)
}

// Record queues a line, which must hold no line break. If too much is queued, the line is dropped.
func (l *Lines) Record(line []byte) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.closed {
		l.dropped.Add(1)
		return
	}

	if len(l.queued)+len(line) >= maxQueuedBytes {
		l.drop(1, unixNow())
	} else {
		if l.count == 0 {
			l.since = unixNow()
		}
		l.queued, l.count = append(append(l.queued, line...), '\n'), l.count+1
	}
	signal(l.wake)
}

func unixNow() uint64 { return uint64(max(time.Now().Unix(), 0)) }

// drop counts lines that were recorded since a time. The caller holds mu.
func (l *Lines) drop(lines, since uint64) {
	l.dropped.Add(lines)
	l.gaps = withGap(l.gaps, v1.AuditGap{Cause: v1.GapDropped, From: since, Until: unixNow(), Reads: lines})
}

// Dropped counts the lines that found the queue full or could not be written.
func (l *Lines) Dropped() uint64 { return l.dropped.Load() }

// resume names the node, and queues the gaps of its last process.
func (l *Lines) resume(node string, gaps []v1.AuditGap) {
	l.mu.Lock()
	defer l.mu.Unlock()

	l.node = node
	if !l.closed && len(gaps) > 0 {
		l.gaps = append(gaps, l.gaps...)
		signal(l.wake)
	}
}

// unmarked returns the gaps that are not in the file yet.
func (l *Lines) unmarked() []v1.AuditGap {
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.Concat(l.marking, l.gaps)
}

func (l *Lines) run() {
	defer close(l.done)

	var again <-chan time.Time // nil unless the last write has failed
	for open := true; open; {
		select {
		case _, open = <-l.wake:
		case <-again:
		}

		err := l.flush()
		if err != nil && again == nil {
			l.logger.Error("audited reads cannot be written to their file, and are dropped from it until they can", "file", l.path, "error", err)
		}
		again = nil
		if err != nil {
			again = time.After(markAgainAfter)
		}
	}
}

// flush writes the gaps, and then the lines that are queued. What it cannot write is a gap for the next time.
func (l *Lines) flush() error {
	l.mu.Lock()
	lines, count, since, node, gaps := l.queued, l.count, l.since, l.node, l.gaps
	l.queued, l.count, l.gaps, l.marking = nil, 0, nil, gaps
	l.mu.Unlock()

	var marks []byte
	for _, gap := range gaps {
		marks = append(append(marks, encodeGap(node, unixNow(), gap)...), '\n')
	}

	written := 0
	marked, err := l.writeLines(marks)
	if err == nil {
		written, err = l.writeLines(lines)
	}

	l.mu.Lock()
	defer l.mu.Unlock()
	later := l.gaps
	l.gaps, l.marking = gaps[marked:], nil
	if lost := count - uint64(written); lost > 0 {
		l.drop(lost, since)
	}
	for _, gap := range later {
		l.gaps = withGap(l.gaps, gap)
	}
	return err
}

// writeLines returns how many of some lines are in the file, whole.
func (l *Lines) writeLines(lines []byte) (int, error) {
	if len(lines) == 0 {
		return 0, nil
	}
	if l.torn { // what follows half a line must begin one of its own
		if _, err := l.write([]byte{'\n'}); err != nil {
			return 0, err
		}
	}

	n, err := l.write(lines)
	l.torn = n > 0 && lines[n-1] != '\n'
	return bytes.Count(lines[:n], []byte{'\n'}), err
}

func (l *Lines) write(lines []byte) (int, error) {
	if l.path != StandardOutput && l.rotated() {
		next, err := openForAppending(l.path)
		if err != nil {
			return 0, err
		}
		_ = l.file.Close() // every write to it has reported its error
		l.file = next
	}
	return l.file.Write(lines)
}

func (l *Lines) rotated() bool {
	named, err := os.Stat(l.path)
	open, openErr := l.file.Stat()
	return errors.Join(err, openErr) != nil || !os.SameFile(named, open)
}

// Close writes what is queued, but waits for a collector or a disk that hangs for a while only.
func (l *Lines) Close() error {
	l.mu.Lock()
	l.closed = true
	close(l.wake)
	l.mu.Unlock()
	select {
	case <-l.done:
	case <-time.After(closeLimit):
		return fmt.Errorf("close %s: it has not taken the newest audited reads within %v", l.path, closeLimit)
	}
	if l.path == StandardOutput {
		return nil
	}
	return l.file.Close()
}

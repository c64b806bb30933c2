package auditlog

import (
	"errors"
	"fmt"
	"log/slog"
	"os"
	"sync"
	"sync/atomic"
	"syscall"
	"time"
)

// maxQueuedBytes bounds the lines that wait to be written.
const maxQueuedBytes = 8 << 20

// StandardOutput is the path that stands for the process's standard output.
const StandardOutput = "-"

// Lines appends lines to a file for a log collector. Like a Log it never makes its caller wait.
// If the file is moved away or deleted, as rotation does, it begins a new one.
type Lines struct {
	path   string
	file   *os.File // of the goroutine that writes
	logger *slog.Logger
	wake   chan struct{}
	done   chan struct{}

	dropped atomic.Uint64

	mu     sync.Mutex
	queued []byte
	count  uint64 // of the lines in queued
	closed bool
}

// OpenLines opens or makes the file.
func OpenLines(path string, logger *slog.Logger) (*Lines, error) {
	l := &Lines{path: path, file: os.Stdout, logger: logger, wake: make(chan struct{}, 1), done: make(chan struct{})}
	if path != StandardOutput {
		var err error
		if l.file, err = openForAppending(path); err != nil {
			return nil, err
		}
	}
	go l.run()
	return l, nil
}

// openForAppending does not wait for the reader of a named pipe.
func openForAppending(path string) (*os.File, error) {
	return os.OpenFile(path, os.O_WRONLY|os.O_APPEND|os.O_CREATE|syscall.O_NONBLOCK, 0o600)
}

// Record queues a line, which must hold no line break. If too much is queued, the line is dropped.
func (l *Lines) Record(line []byte) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.closed || len(l.queued)+len(line) >= maxQueuedBytes {
		l.dropped.Add(1)
		return
	}
	l.queued, l.count = append(append(l.queued, line...), '\n'), l.count+1
	select {
	case l.wake <- struct{}{}:
	default:
	}
}

// Dropped counts the lines that found the queue full or could not be written.
func (l *Lines) Dropped() uint64 { return l.dropped.Load() }

func (l *Lines) run() {
	defer close(l.done)
	failing, torn := false, false
	for range l.wake {
		l.mu.Lock()
		lines, count := l.queued, l.count
		l.queued, l.count = nil, 0
		l.mu.Unlock()
		if count == 0 {
			continue
		}
		if torn { // what follows half a line must begin one of its own
			lines = append([]byte{'\n'}, lines...)
		}
		n, err := l.write(lines)
		if n > 0 {
			torn = lines[n-1] != '\n'
		}
		if err != nil {
			l.dropped.Add(count)
			if !failing {
				l.logger.Error("audited reads cannot be written to their file, and are dropped from it until they can", "file", l.path, "error", err)
			}
		}
		failing = err != nil
	}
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

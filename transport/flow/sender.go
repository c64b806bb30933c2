package flow

import (
	"bufio"
	"bytes"
	"fmt"
	"io"
	"net"
	"sync"
	"time"
)

// busyLimits is for how many of its time limits a Sender waits for a peer that shows signs of life,
// but leaves bytes unread. Such a peer may be syncing a large file, or its disk may hang.
const busyLimits = 6

// Sender is the dialling side of a connection with receipts. One goroutine may read while another
// writes. It sets its own deadlines, and ignores those of its callers.
type Sender struct {
	net.Conn

	limit time.Duration
	heard func()

	mu      sync.Mutex
	changed sync.Cond // a frame has come, or the connection has failed
	window  window
	movedAt time.Time // when the peer was last known to read, or to have nothing to read
	unread  bytes.Buffer
	waiting int // calls of Read and Write that are under way
	err     error
}

// NewSender wraps a connection whose handshake had the given round trip. A Read or Write fails once
// the peer has been silent for limit. heard is called for every frame. The caller must call Run.
func NewSender(conn net.Conn, roundTrip, limit time.Duration, heard func()) *Sender {
	s := &Sender{Conn: conn, limit: limit, heard: heard, window: newWindow(roundTrip)}
	s.changed.L = &s.mu
	return s
}

// Run reads the peer's frames until the connection fails or is closed.
func (s *Sender) Run() {
	in := bufio.NewReader(s.Conn)
	var err error
	for err == nil {
		err = s.readFrame(in)
	}
	_ = s.fail(explain(err, s.limit)) // Read and Write report it
}

func (s *Sender) readFrame(in io.Reader) error {
	var header [headerSize]byte
	if _, err := io.ReadFull(in, header[:]); err != nil {
		return err
	}
	read, length := parseHeader(&header)
	if length > maxChunk {
		return fmt.Errorf("the peer sent a frame of %d bytes, but at most %d are possible", length, maxChunk)
	}
	payload := make([]byte, length)
	if _, err := io.ReadFull(in, payload); err != nil {
		return err
	}
	s.heard()

	s.mu.Lock()
	defer s.mu.Unlock()
	if s.unread.Len() > maxUnread {
		return fmt.Errorf("the peer sent more than %d bytes that nobody has asked for", maxUnread)
	}
	if read > 0 || s.window.inFlight() == 0 {
		s.movedAt = time.Now()
	}
	if busy := time.Since(s.movedAt); busy > busyLimits*s.limit {
		return fmt.Errorf("%w: the peer is alive, but has read nothing for %v", ErrStalled, busy.Round(time.Second))
	}
	s.unread.Write(payload)
	s.renewDeadline()
	s.changed.Broadcast()
	return s.window.acknowledge(read, length == 0, time.Now())
}

// fail closes the connection, which also ends a write that the kernel holds up. The first reason stays.
func (s *Sender) fail(reason error) error {
	s.mu.Lock()
	if s.err == nil {
		s.err = reason
	}
	reason = s.err
	s.changed.Broadcast()
	s.mu.Unlock()
	_ = s.Close()
	return reason
}

// renewDeadline gives the peer its time anew, if anybody waits for it. The lock must be held.
func (s *Sender) renewDeadline() {
	var deadline time.Time
	if s.waiting > 0 {
		deadline = time.Now().Add(s.limit)
	}
	_ = s.Conn.SetReadDeadline(deadline) // it fails only on a closed connection, which Run notices
}

// addWaiting counts a call that begins or ends. The first one starts the clock, and the last one stops it.
func (s *Sender) addWaiting(calls int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	before := s.waiting
	s.waiting += calls
	if before == 0 || s.waiting == 0 {
		s.renewDeadline()
	}
}

// Read returns the peer's answers.
func (s *Sender) Read(p []byte) (int, error) {
	s.addWaiting(1)
	defer s.addWaiting(-1)
	s.mu.Lock()
	defer s.mu.Unlock()
	for s.unread.Len() == 0 {
		if s.err != nil {
			return 0, s.err
		}
		s.changed.Wait()
	}
	return s.unread.Read(p)
}

// Write sends p as fast as the window allows.
func (s *Sender) Write(p []byte) (int, error) {
	s.addWaiting(1)
	defer s.addWaiting(-1)
	written := 0
	for written < len(p) {
		size, err := s.awaitRoom(len(p) - written)
		if err != nil {
			return written, err
		}
		n, err := s.Conn.Write(p[written : written+size])
		written += n
		if err != nil {
			return written, s.fail(err)
		}
	}
	return written, nil
}

func (s *Sender) awaitRoom(wanted int) (int, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.window.inFlight() == 0 {
		s.movedAt = time.Now()
	}
	for s.err == nil {
		if size := s.window.take(wanted, time.Now()); size > 0 {
			return size, nil
		}
		s.changed.Wait()
	}
	return 0, s.err
}

// SetDeadline does nothing: progress decides.
func (*Sender) SetDeadline(time.Time) error { return nil }

// SetReadDeadline does nothing: progress decides.
func (*Sender) SetReadDeadline(time.Time) error { return nil }

// SetWriteDeadline does nothing: progress decides.
func (*Sender) SetWriteDeadline(time.Time) error { return nil }

package relay

import (
	"bufio"
	"context"
	"encoding/binary"
	"io"
	"net"
	"time"
)

// pieceSize is how many bytes are read at once. A slow link lets connections take turns in such pieces.
const pieceSize = 4096

// tape reads one direction of a connection, and sends on what was read. It keeps the beginning of
// a message until begin has had it judged. The rest follows as it arrives, until end.
type tape struct {
	network *Network
	ctx     context.Context
	route   func() route
	in      *bufio.Reader
	pieces  chan piece

	kept    []byte // read, and not sent on yet
	begun   bool
	message Message
	verdict verdict
	spared  int64 // how many more bytes of a lost message still arrive
}

func (n *Network) newTape(ctx context.Context, conn net.Conn, r func() route) *tape {
	return &tape{network: n, ctx: ctx, route: r, in: bufio.NewReaderSize(conn, pieceSize), pieces: make(chan piece, inFlight)}
}

func (t *tape) Read(p []byte) (int, error) {
	if t.begun && t.in.Buffered() == 0 { // the sender may wait for these bytes to arrive
		if err := t.send(); err != nil {
			return 0, err
		}
	}
	n, err := t.in.Read(p[:min(len(p), pieceSize)])
	t.kept = append(t.kept, p[:n]...)
	return n, err
}

// begin says which message is being read, and lets the rules decide its fate.
func (t *tape) begin(m Message) {
	t.begun, t.message, t.verdict, t.spared = true, m, t.network.judge(m), 0
	if !m.Answer {
		t.spared = m.Size / 2
	}
}

// end sends the rest of a message. Without a begin, it sends bytes that no rule is asked about.
func (t *tape) end() error {
	err := t.send()
	t.begun, t.message, t.verdict = false, Message{}, verdict{}
	return err
}

// send puts the bytes that were kept on their link, and waits while the link's queue is full.
func (t *tape) send() error {
	if len(t.kept) == 0 {
		return nil
	}
	p := piece{bytes: t.kept}
	t.kept = nil
	t.spared -= int64(len(p.bytes))
	p.lost = t.verdict.lost && t.spared < 0
	crossing := t.network.cross(t.route(), t.message.Kind, len(p.bytes), time.Now())
	p.due, p.until = crossing.arrives.Add(t.verdict.delay), append(crossing.down, t.verdict.until...)
	select {
	case t.pieces <- p:
		sleepUntil(t.ctx, crossing.queued)
	case <-t.ctx.Done():
	}
	return t.ctx.Err()
}

// stream is the messages of one direction, without any framing around them.
type stream interface {
	io.Reader
	// await returns when the next message begins to arrive.
	await() error
}

func (t *tape) await() error {
	_, err := t.in.Peek(1)
	return err
}

// receiptSize is that of a header in a stream with receipts. Its second half is the length of the payload.
const receiptSize = 8

// payloads is the stream inside the answers of a connection with receipts.
type payloads struct {
	tape *tape
	left int // of the current payload
}

// await sends on at once the receipts that come between two messages.
func (s *payloads) await() error {
	for s.left == 0 {
		if err := s.readHeader(); err != nil {
			return err
		}
		if s.left > 0 {
			break
		}
		if err := s.tape.end(); err != nil {
			return err
		}
	}
	return nil
}

func (s *payloads) readHeader() error {
	var header [receiptSize]byte
	_, err := io.ReadFull(s.tape, header[:])
	s.left = int(binary.BigEndian.Uint32(header[4:]))
	return err
}

func (s *payloads) Read(p []byte) (int, error) {
	for s.left == 0 {
		if err := s.readHeader(); err != nil {
			return 0, err
		}
	}
	n, err := s.tape.Read(p[:min(len(p), s.left)])
	s.left -= n
	return n, err
}

// skip reads so many bytes.
func skip(r io.Reader, size int64) error {
	_, err := io.CopyN(io.Discard, r, size)
	return err
}

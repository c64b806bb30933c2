package relay

import (
	"bufio"
	"bytes"
	"context"
	"encoding/binary"
	"fmt"
	"io"
	"net"

	"github.com/hashicorp/go-msgpack/v2/codec"
)

// What the relay must know of the node-to-node protocol, which package transport describes.
const (
	prefaceSize     = 8
	frameHeaderSize = 20 // it begins with the length of the body

	// The first byte of a preface.
	protoCalls  = 0x02
	protoRaftTo = 0x03
)

// raftKinds are the requests of hashicorp/raft, by the byte that precedes them.
var raftKinds = []Kind{Append, Vote, Snapshot, TimeoutNow, PreVote}

// raftRequest holds the fields of raft's requests that matter here.
type raftRequest struct {
	ID, Addr                              []byte
	Term, PrevLogEntry, LeaderCommitIndex uint64
	Entries                               []struct{}
	Size                                  int64 // of the snapshot that follows
}

// tape reads from a connection and keeps the bytes that were read.
type tape struct {
	in      *bufio.Reader
	kept    []byte
	msgpack *codec.Decoder
}

func newTape(conn net.Conn) *tape {
	t := &tape{in: bufio.NewReader(conn)}
	t.msgpack = codec.NewDecoder(t, &codec.MsgpackHandle{})
	return t
}

func (t *tape) Read(p []byte) (int, error) {
	n, err := t.in.Read(p)
	t.kept = append(t.kept, p[:n]...)
	return n, err
}

// skip reads so many bytes.
func (t *tape) skip(size int64) error {
	_, err := io.CopyN(io.Discard, t, size)
	return err
}

// skipSized reads a header that begins with the length of a body, and that body.
func (t *tape) skipSized(headerSize int, length func(header []byte) int64) error {
	if err := t.skip(int64(headerSize)); err != nil {
		return err
	}
	return t.skip(length(t.kept[len(t.kept)-headerSize:]))
}

// cut returns what was read since the last cut as one message.
func (t *tape) cut(m Message) parcel {
	p := parcel{m, t.kept}
	t.kept = nil
	return p
}

func answerTo(m Message) Message {
	m.From, m.To, m.Answer = m.To, m.From, true
	return m
}

// splitGossip takes whatever arrives at once on a gossip connection for one message.
func (n *Network) splitGossip(_ context.Context, caller, callee net.Conn, to int) (requests, answers source, err error) {
	chunks := func(conn net.Conn, m Message) source {
		buffer := make([]byte, 4096)
		return func() (parcel, error) {
			size, err := conn.Read(buffer)
			return parcel{m, bytes.Clone(buffer[:size])}, err
		}
	}
	m := Message{From: n.callerOf(caller), To: to, Kind: Gossip}
	return chunks(caller, m), chunks(callee, answerTo(m)), nil
}

// splitCluster finds out whether a connection to the node-to-node port is for calls or for Raft.
func (n *Network) splitCluster(ctx context.Context, caller, callee net.Conn, to int) (requests, answers source, err error) {
	up, down := newTape(caller), newTape(callee)
	first, err := up.in.Peek(1)
	if err != nil {
		return nil, nil, err
	}
	switch first[0] {
	case protoCalls:
		m := Message{From: n.callerOf(caller), To: to, Kind: Call}
		return frames(up, m), frames(down, answerTo(m)), nil
	case protoRaftTo:
		c := &raftConnection{network: n, ctx: ctx, to: to, up: up, down: down, asked: make(chan Message, inFlight)}
		return c.request, c.answer, nil
	}
	return nil, nil, fmt.Errorf("unknown kind of connection %#x", first[0])
}

// frames reads one direction of a connection for calls: the preface, then frame after frame.
func frames(t *tape, m Message) source {
	begun := false
	return func() (_ parcel, err error) {
		if begun {
			err = t.skipSized(frameHeaderSize, func(header []byte) int64 { return int64(binary.BigEndian.Uint32(header)) })
		} else {
			begun, err = true, t.skip(prefaceSize)
		}
		return t.cut(m), err
	}
}

// raftConnection reads a connection of Raft. The caller sends a preface, then the names of the
// cluster and the member, then requests. Each of these is answered, in the same order.
type raftConnection struct {
	network  *Network
	ctx      context.Context
	to       int
	up, down *tape
	sent     int          // how many messages the caller has sent
	asked    chan Message // those that are not answered yet
}

func (c *raftConnection) request() (_ parcel, err error) {
	var m Message
	switch c.sent++; c.sent {
	case 1:
		err = c.up.skip(prefaceSize)
	case 2:
		length := func(header []byte) int64 { return int64(header[0]) }
		if err = c.up.skipSized(1, length); err == nil {
			err = c.up.skipSized(1, length)
		}
	default:
		m, err = c.readRequest()
	}
	if err != nil {
		return parcel{}, err
	}
	select {
	case c.asked <- m:
		return c.up.cut(m), nil
	case <-c.ctx.Done():
		return parcel{}, c.ctx.Err()
	}
}

func (c *raftConnection) readRequest() (Message, error) {
	if err := c.up.skip(1); err != nil {
		return Message{}, err
	}
	code := int(c.up.kept[0])
	if code >= len(raftKinds) {
		return Message{}, fmt.Errorf("unknown kind of Raft request %d", code)
	}
	var r raftRequest
	if err := c.up.msgpack.Decode(&r); err != nil {
		return Message{}, err
	}
	m := Message{To: c.to, Kind: raftKinds[code], Term: r.Term}
	m.From = c.network.number(func(node Node) bool { return node.Addr() == string(r.Addr) })
	if m.Kind == Append && r.PrevLogEntry == 0 && r.LeaderCommitIndex == 0 && len(r.Entries) == 0 {
		m.Kind = Heartbeat
	}
	if m.OfLeader() {
		c.network.noteLeader(r.Term, string(r.ID))
	}
	return m, c.up.skip(r.Size)
}

func (c *raftConnection) answer() (_ parcel, err error) {
	if _, err := c.down.in.Peek(1); err != nil {
		return parcel{}, err
	}
	var m Message
	select {
	case m = <-c.asked:
	case <-c.ctx.Done():
		return parcel{}, c.ctx.Err()
	}
	if m.Kind == "" { // the preface and the names are each answered by a preface
		err = c.down.skip(prefaceSize)
		return c.down.cut(m), err
	}
	var failure string
	var response struct{ Granted bool }
	if err = c.down.msgpack.Decode(&failure); err == nil {
		err = c.down.msgpack.Decode(&response)
	}
	m.Granted = response.Granted
	return c.down.cut(answerTo(m)), err
}

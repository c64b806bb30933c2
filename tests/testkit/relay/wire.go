package relay

import (
	"encoding/binary"
	"fmt"
	"io"
	"net"
	"strconv"

	"github.com/hashicorp/go-msgpack/v2/codec"
)

// What the relay must know of the node-to-node protocol, which package transport describes.
const (
	prefaceSize     = 8
	frameHeaderSize = 20 // it begins with the length of the body

	// The first byte of a preface. After the handshake of the last two, the answers travel with receipts.
	protoCalls     = 0x02
	protoRaftTo    = 0x03
	protoBulkRaft  = 0x04
	protoBulkCalls = 0x05

	// longAppend is how much of an append is read at most before it is judged. It is less than
	// what a sender sends without a receipt.
	longAppend = 1024
)

// raftKinds are the requests of hashicorp/raft, by the byte that precedes them.
var raftKinds = []Kind{Append, Vote, Snapshot, TimeoutNow, PreVote}

// raftRequest holds the fields of raft's requests that matter here. They travel in the order of
// their names, so only Addr comes before the entries.
type raftRequest struct {
	ID, Addr                              []byte
	Term, PrevLogEntry, LeaderCommitIndex uint64
	Entries                               []struct{}
	Size                                  int64 // of the snapshot that follows
}

func answerTo(m Message) Message {
	m.From, m.To, m.Answer = m.To, m.From, true
	return m
}

// splitGossip takes whatever arrives at once on a gossip connection for one message.
func splitGossip(c *connection) (readRequests, readAnswers reader, err error) {
	chunks := func(t *tape, m Message) reader {
		return func() error {
			buffer := make([]byte, pieceSize)
			for {
				if _, err := t.Read(buffer); err != nil {
					return err
				}
				t.begin(m)
				if err := t.end(); err != nil {
					return err
				}
			}
		}
	}
	m := Message{From: c.identify(c.network.othersThan(c.to)), To: c.to, Kind: Gossip}
	return chunks(c.requests, m), chunks(c.answers, answerTo(m)), nil
}

// splitCluster finds out whether a connection to the node-to-node port is for calls or for Raft.
func splitCluster(c *connection) (readRequests, readAnswers reader, err error) {
	requests, answers := c.requests, c.answers
	first, err := requests.in.Peek(1)
	if err != nil {
		return nil, nil, err
	}
	var answered stream = answers
	if first[0] == protoBulkRaft || first[0] == protoBulkCalls {
		answered = &payloads{tape: answers}
	}
	switch first[0] {
	case protoCalls, protoBulkCalls:
		m := Message{From: c.identify(c.network.othersThan(c.to)), To: c.to, Kind: Call}
		return frames(requests, requests, m), frames(answers, answered, answerTo(m)), nil
	case protoRaftTo, protoBulkRaft:
		c.identify(c.network.linkedTo(c.to)) // only the handshake needs it, since each request names its sender
		r := &raftConnection{connection: c, answered: answered, asked: make(chan Message, inFlight)}
		return r.readRequests, r.readAnswers, nil
	}
	return nil, nil, fmt.Errorf("unknown kind of connection %#x", first[0])
}

// frames reads one direction of a connection for calls: the preface, then frame after frame.
func frames(t *tape, s stream, m Message) reader {
	return func() error {
		if err := skip(t, prefaceSize); err != nil {
			return err
		}
		t.begin(m)
		var header [frameHeaderSize]byte
		for {
			if err := t.end(); err != nil {
				return err
			}
			if err := s.await(); err != nil {
				return err
			}
			if _, err := io.ReadFull(s, header[:]); err != nil {
				return err
			}
			t.begin(m)
			if err := skip(s, int64(binary.BigEndian.Uint32(header[:]))); err != nil {
				return err
			}
		}
	}
}

// raftConnection reads a connection of Raft. The caller sends a preface, then the names of the
// cluster and the member, then requests. Each of these is answered, in the same order.
type raftConnection struct {
	*connection

	answered stream       // what follows the handshake in the answers
	asked    chan Message // the requests that are not answered yet

	kind    Kind // of the request that is being read
	request raftRequest
}

func (c *raftConnection) readRequests() error {
	if err := passPreface(c.requests); err != nil {
		return err
	}
	for range 2 {
		length, err := readByte(c.requests)
		if err != nil {
			return err
		}
		if err := skip(c.requests, int64(length)); err != nil {
			return err
		}
	}
	decoder := codec.NewDecoder(c, &codec.MsgpackHandle{})
	for {
		if err := c.requests.end(); err != nil {
			return err
		}
		if err := c.readRequest(decoder); err != nil {
			return err
		}
	}
}

func (c *raftConnection) readRequest(decoder *codec.Decoder) error {
	code, err := readByte(c.requests)
	if err != nil {
		return err
	}
	if int(code) >= len(raftKinds) {
		return fmt.Errorf("unknown kind of Raft request %d", code)
	}
	c.kind, c.request = raftKinds[code], raftRequest{}
	r := &c.request
	if err := decoder.Decode(r); err != nil {
		return err
	}
	m := Message{From: c.sender(), To: c.to, Kind: c.kind, Term: r.Term, Size: r.Size}
	if m.Kind == Append && r.PrevLogEntry == 0 && r.LeaderCommitIndex == 0 && len(r.Entries) == 0 {
		m.Kind = Heartbeat
	}
	if m.OfLeader() {
		c.network.noteLeader(m, string(r.ID))
	}
	if !c.requests.begun {
		c.begin(m)
	}
	return skip(c.requests, r.Size)
}

// Read feeds the decoder of requests. It has a long append judged before the decoder is done.
func (c *raftConnection) Read(p []byte) (int, error) {
	if c.kind == Append && !c.requests.begun && len(c.requests.kept) >= longAppend {
		from := c.sender()
		c.begin(Message{From: from, To: c.to, Kind: Append, Term: c.network.termLedBy(from)})
	}
	return c.requests.Read(p)
}

// sender returns the number of the node that the request names. Its host may have changed, but not its port.
func (c *raftConnection) sender() int {
	_, port, _ := net.SplitHostPort(string(c.request.Addr))
	return c.network.number(func(node Node) bool { return strconv.Itoa(node.ClusterPort) == port })
}

func (c *raftConnection) begin(m Message) {
	c.from.Store(int64(m.From))
	c.requests.begin(m)
	select {
	case c.asked <- m:
	case <-c.ctx.Done():
	}
}

func (c *raftConnection) readAnswers() error {
	for range 2 { // the preface and the names are each answered by a preface
		if err := passPreface(c.answers); err != nil {
			return err
		}
	}
	decoder := codec.NewDecoder(c.answered, &codec.MsgpackHandle{})
	for {
		if err := c.readAnswer(decoder); err != nil {
			return err
		}
	}
}

func (c *raftConnection) readAnswer(decoder *codec.Decoder) error {
	if err := c.answered.await(); err != nil {
		return err
	}
	var failure string
	if err := decoder.Decode(&failure); err != nil {
		return err
	}
	var response struct{ Granted bool }
	if err := decoder.Decode(&response); err != nil {
		return err
	}
	select {
	case m := <-c.asked:
		m.Granted = response.Granted
		c.answers.begin(answerTo(m))
		return c.answers.end()
	case <-c.ctx.Done():
		return c.ctx.Err()
	}
}

// passPreface sends a preface on without asking the rules.
func passPreface(t *tape) error {
	if err := skip(t, prefaceSize); err != nil {
		return err
	}
	return t.end()
}

func readByte(r io.Reader) (byte, error) {
	var b [1]byte
	_, err := io.ReadFull(r, b[:])
	return b[0], err
}

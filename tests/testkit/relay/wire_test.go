package relay

import (
	"bytes"
	"encoding/binary"
	"io"
	"net"
	"os"
	"slices"
	"testing"
	"time"

	"github.com/hashicorp/go-msgpack/v2/codec"
	"github.com/hashicorp/raft"

	"github.com/stemedb/stemedb/internal/process/localcluster"
	"github.com/stemedb/stemedb/tests/testkit/suite"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func packed(t *testing.T, values ...any) []byte {
	var out bytes.Buffer
	for _, v := range values {
		must(t, codec.NewEncoder(&out, &codec.MsgpackHandle{}).Encode(v))
	}
	return out.Bytes()
}

func withReceipt(payload []byte) []byte {
	return append(binary.BigEndian.AppendUint32([]byte{0, 0, 16, 0}, uint32(len(payload))), payload...)
}

func frame(size int) []byte {
	return append(binary.BigEndian.AppendUint32(nil, uint32(size)), make([]byte, frameHeaderSize-4+size)...)
}

// Each side sends a part of a message, and goes on only when that has arrived.
func TestPartsOfMessagesAndReceiptsPassAsTheyArrive(t *testing.T) {
	if err := Available(); err != nil {
		suite.Missing(t, err)
	}
	blocks, err := localcluster.ReserveBlocks(2)
	must(t, err)
	var nodes []Node
	for i, b := range blocks {
		t.Cleanup(func() { b.Release() })
		nodes = append(nodes, Node{ClusterPort: b.ClusterPort(), GossipPort: b.GossipPort(), PID: func() int { return i * os.Getpid() }})
	}
	listener, err := net.Listen("tcp", address(nodeHost, nodes[0].ClusterPort))
	must(t, err)
	defer listener.Close()
	network, err := Start(nodes)
	must(t, err)
	defer network.Close()
	network.noteLeader(Message{From: 2, Term: 7}, "two")
	seen := make(chan Message, 100)
	network.Impose(t.Context(), func(m Message) Fate { seen <- m; return Fate{} })

	accepted := []byte("\x80ST\x01\r\n\r\n")
	appended := append([]byte{0}, packed(t, raft.AppendEntriesRequest{
		RPCHeader: raft.RPCHeader{ID: []byte("two"), Addr: []byte(nodes[1].Addr())}, Term: 7, Entries: []*raft.Log{{Data: make([]byte, 20_000)}},
	})...)
	for _, c := range []struct {
		handshake       [][]byte // each part is accepted
		request, answer []byte
		want            Message
		judged          int
	}{
		{[][]byte{[]byte("\x04ST\x01\r\n\r\n"), []byte("\x01c\x03one")}, appended, packed(t, "", raft.AppendEntriesResponse{}), Message{From: 2, To: 1, Kind: Append, Term: 7}, 2},
		{[][]byte{[]byte("\x05ST\x01\r\n\r\n")}, frame(20_000), frame(100), Message{From: 2, To: 1, Kind: Call}, 3},
	} {
		caller, err := net.Dial("tcp", nodes[0].Addr())
		must(t, err)
		defer caller.Close()
		callee, err := listener.Accept()
		must(t, err)
		defer callee.Close()
		pass := func(from, to net.Conn, sent []byte) {
			_, err := from.Write(sent)
			must(t, err)
			must(t, to.SetReadDeadline(time.Now().Add(time.Minute)))
			got := make([]byte, len(sent))
			_, err = io.ReadFull(to, got)
			must(t, err)
			if !bytes.Equal(got, sent) {
				t.Fatalf("%s: %q arrives as %q", c.want.Kind, sent, got)
			}
		}
		for _, part := range c.handshake {
			pass(caller, callee, part)
			pass(callee, caller, accepted)
		}
		for range 2 {
			for part := range slices.Chunk(c.request, 4096) {
				pass(caller, callee, part)
				pass(callee, caller, withReceipt(nil))
			}
			pass(callee, caller, slices.Concat(withReceipt(c.answer[:3]), withReceipt(nil), withReceipt(c.answer[3:])))
		}
		for range c.judged {
			if request, answer := <-seen, <-seen; request != c.want || answer != answerTo(c.want) {
				t.Errorf("the rules see %+v and %+v, want %+v and its answer", request, answer, c.want)
			}
		}
	}
}

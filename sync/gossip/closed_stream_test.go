package gossip

import (
	"bytes"
	"compress/lzw"
	"errors"
	"io"
	"net"
	"slices"
	"testing"

	"github.com/hashicorp/go-msgpack/v2/codec"

	"github.com/stemedb/stemedb/internal/net/localuser"
	"github.com/stemedb/stemedb/tests/testkit/wait"
)

// wireMessage encodes a message of memberlist's protocol.
func wireMessage(messageType byte, fields map[string]any) []byte {
	message := bytes.NewBuffer([]byte{messageType})
	codec.NewEncoder(message, &codec.MsgpackHandle{}).MustEncode(fields)
	return message.Bytes()
}

func userMessage(announced, sent int) []byte {
	return append(wireMessage(userType, map[string]any{"UserMsgLen": announced}), make([]byte, sent)...)
}

func compressedMessage(content []byte) []byte {
	var packed bytes.Buffer
	w := lzw.NewWriter(&packed, lzw.LSB, 8)
	w.Write(content)
	w.Close()

	return wireMessage(compressedType, map[string]any{"Algo": 0, "Buf": packed.Bytes()})
}

func TestAClosedStreamDeliversOnlyAUserMessageThatFitsAPacket(t *testing.T) {
	const exchangeType = 6
	small, large := userMessage(100, 100), userMessage(maxPacketBytes, maxPacketBytes)
	exchange := wireMessage(exchangeType, map[string]any{"Nodes": 0, "Join": true})

	for name, c := range map[string]struct{ sent, want []byte }{
		"a message":                    {small, small},
		"a compressed message":         {compressedMessage(small), small},
		"a message compressed twice":   {compressedMessage(compressedMessage(small)), nil},
		"a large message":              {large, nil},
		"a large compressed message":   {compressedMessage(large), nil},
		"more announced than sent":     {userMessage(1<<20, 100), nil},
		"two messages":                 {slices.Concat(small, small), nil},
		"an exchange of member lists":  {exchange, nil},
		"a compressed exchange":        {compressedMessage(exchange), nil},
		"an empty compressed message":  {compressedMessage(nil), nil},
		"a compressed message cut off": {compressedMessage(small)[:20], nil},
		"nothing":                      {nil, nil},
	} {
		if got := readUserMessage(bytes.NewReader(c.sent)); !bytes.Equal(got, c.want) {
			t.Errorf("%s: %d bytes are delivered, want %d", name, len(got), len(c.want))
		}
	}
}

func TestAnUnknownUserCanReportButNotJoin(t *testing.T) {
	a := start(t, "a", "c", func(c *Config) { c.Admit = func(net.Conn) error { return localuser.ErrClosed } })
	b := start(t, "b", "c", nil)

	if joined, err := b.Join(t.Context(), []string{a.Addr()}); joined != 0 || err == nil {
		t.Errorf("the join reached %d nodes, with the error %v", joined, err)
	}
	if a.state("b") != "" || b.state("a") != "" {
		t.Errorf("a knows %v, and b knows %v", a.Members(), b.Members())
	}

	if _, err := a.Join(t.Context(), []string{b.Addr()}); err != nil {
		t.Fatal(err)
	}
	to := Member{Meta: a.config.Meta, GossipAddr: a.Addr()}
	if err := b.list().SendReliable(to.node(), append([]byte{goodbyeMessage}, "b"...)); err != nil {
		t.Fatal(err)
	}

	wait.For(t, "a hears the message", func() bool {
		a.Gossip.mu.Lock()
		defer a.Gossip.mu.Unlock()
		return a.leaving["b"]
	})
}

func TestAnEmptyCompressedMessageDoesNotEndTheNode(t *testing.T) {
	a, b := start(t, "a", "c", nil), start(t, "b", "c", nil)

	for _, protocol := range []string{"udp", "tcp"} {
		conn, err := net.Dial(protocol, a.Addr())
		if err != nil {
			t.Fatal(err)
		}

		_, err = conn.Write(compressedMessage(nil))
		if err == nil && protocol == "tcp" {
			_, err = io.ReadAll(conn) // the node closes it when it has read the message
		}
		if err := errors.Join(err, conn.Close()); err != nil {
			t.Fatal(err)
		}
	}

	if _, err := b.Join(t.Context(), []string{a.Addr()}); err != nil {
		t.Errorf("a join afterwards: %v", err)
	}
}

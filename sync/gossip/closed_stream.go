package gossip

import (
	"bytes"
	"compress/lzw"
	"io"
	"net"

	"github.com/hashicorp/go-msgpack/v2/codec"
)

const (
	// maxPacketBytes is the most that a UDP packet carries.
	maxPacketBytes = 65_507

	// The first byte of a message in memberlist's protocol gives its type.
	userType       = 8
	compressedType = 9
)

// closedStream is a connection whose sender closed it before its user was known. A node does that after a report or
// a goodbye, but so can any user of the machine, who can also send UDP packets. So the connection delivers only what
// a packet could: one message for NotifyMsg that fits into a packet. Anything else, such as an exchange of member
// lists, reads as an empty stream.
type closedStream struct {
	net.Conn

	message *bytes.Reader // nil before the first Read
}

// Read implements net.Conn.
func (c *closedStream) Read(p []byte) (int, error) {
	if c.message == nil {
		c.message = bytes.NewReader(readUserMessage(c.Conn))
	}
	return c.message.Read(p)
}

// Write implements net.Conn. An unknown user is sent nothing.
func (*closedStream) Write([]byte) (int, error) { return 0, net.ErrClosed }

// readUserMessage returns all of a stream, uncompressed, if it is one user message that fits into a packet. Otherwise
// it returns nil.
func readUserMessage(stream io.Reader) []byte {
	message := readPacket(stream)
	if len(message) > 0 && message[0] == compressedType {
		message = decompress(message[1:])
	}
	if len(message) == 0 || message[0] != userType {
		return nil
	}

	// memberlist allocates as many bytes as the header announces.
	var header struct{ UserMsgLen int }
	rest := bytes.NewReader(message[1:])
	err := codec.NewDecoder(rest, &codec.MsgpackHandle{}).Decode(&header)
	if err != nil || header.UserMsgLen != rest.Len() {
		return nil
	}
	return message
}

// decompress returns the content of a compressed message, or nil if it is malformed or larger than a packet.
func decompress(body []byte) []byte {
	var compressed struct{ Buf []byte }
	if err := codec.NewDecoderBytes(body, &codec.MsgpackHandle{}).Decode(&compressed); err != nil {
		return nil
	}

	content := lzw.NewReader(bytes.NewReader(compressed.Buf), lzw.LSB, 8)
	defer content.Close()

	return readPacket(content)
}

// readPacket reads to the end. It returns nil if that fails, or if there is more than a packet carries.
func readPacket(r io.Reader) []byte {
	packet, err := io.ReadAll(io.LimitReader(r, maxPacketBytes+1))
	if err != nil || len(packet) > maxPacketBytes {
		return nil
	}
	return packet
}

package index

import (
	"encoding/binary"
	"fmt"
	"math"
)

// numberReader reads numbers that were written one after the other. After the first
// error it reads zeros.
type numberReader struct {
	b   []byte
	err error
}

func (n *numberReader) fail() {
	n.b = nil
	if n.err == nil {
		n.err = fmt.Errorf("%w: a value ends early", ErrCorrupt)
	}
}

func (n *numberReader) take(length uint64) []byte {
	if length > uint64(len(n.b)) {
		n.fail()
		return nil
	}
	taken := n.b[:length]
	n.b = n.b[length:]
	return taken
}

func (n *numberReader) byte() byte {
	if b := n.take(1); b != nil {
		return b[0]
	}
	return 0
}

func (n *numberReader) uvarint() uint64 {
	v, length := binary.Uvarint(n.b)
	if length <= 0 {
		n.fail()
		return 0
	}
	n.b = n.b[length:]
	return v
}

func (n *numberReader) varint() int64 {
	v, length := binary.Varint(n.b)
	if length <= 0 {
		n.fail()
		return 0
	}
	n.b = n.b[length:]
	return v
}

func (n *numberReader) sum(s *exactSum) {
	s.shift = int32(n.varint())
	s.magnitude.SetBytes(n.take(n.uvarint()))
}

func appendFloat(b []byte, f float64) []byte {
	return binary.BigEndian.AppendUint64(b, math.Float64bits(f))
}

func float(b []byte) float64 { return math.Float64frombits(binary.BigEndian.Uint64(b)) }

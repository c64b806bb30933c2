package segments

import (
	"encoding/binary"
	"hash/crc32"
	"io"

	"github.com/cespare/xxhash/v2"
)

// writer writes a segment: first all its documents and then its terms, both in order.
type writer struct {
	out             io.Writer
	pending         []byte
	written         int
	sum             uint32
	err             error
	offsets, filter []byte
}

const writeBytes = 64 << 10

// newWriter needs the number of documents, and at least that of the terms.
func newWriter(out io.Writer, documents, terms int) *writer {
	return &writer{out: out, offsets: make([]byte, 0, 4*(documents+terms+1)), filter: make([]byte, filterBytes*documents)}
}

func (w *writer) document(id, record []byte) {
	at, bit := filterBit(w.filter, xxhash.Sum64(id))
	w.filter[at] |= bit
	w.begin(id)
	w.pending = append(w.pending, record...)
}

// term leaves out one without documents.
func (w *writer) term(term []byte, sortedDocs []uint32) {
	if len(sortedDocs) > 0 {
		w.begin(term)
		w.pending = appendPostings(w.pending, sortedDocs)
	}
}

func (w *writer) begin(key []byte) {
	if len(w.pending) >= writeBytes {
		w.flush()
	}
	w.offsets = binary.LittleEndian.AppendUint32(w.offsets, uint32(w.written+len(w.pending)))
	w.pending = append(binary.AppendUvarint(w.pending, uint64(len(key))), key...)
}

func (w *writer) flush() {
	w.write(w.pending)
	w.pending = w.pending[:0]
}

func (w *writer) write(b []byte) {
	if w.err == nil {
		_, w.err = w.out.Write(b)
	}
	w.written, w.sum = w.written+len(b), crc32.Update(w.sum, checksums, b)
}

func (w *writer) finish() error {
	w.flush()
	documents, entries := len(w.filter)/filterBytes, len(w.offsets)/4
	w.write(binary.LittleEndian.AppendUint32(w.offsets, uint32(w.written)))
	w.write(w.filter)
	footer := binary.LittleEndian.AppendUint32(w.pending, uint32(documents))
	w.write(append(binary.LittleEndian.AppendUint32(footer, uint32(entries-documents)), magic...))
	w.write(binary.LittleEndian.AppendUint32(nil, w.sum))
	return w.err
}

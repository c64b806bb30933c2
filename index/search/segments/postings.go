package segments

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"slices"

	"github.com/RoaringBitmap/roaring/v2"
)

// Postings are the numbers of the documents that have a term, including deleted ones. Fewer than
// manyDocs are written as uvarints, each the distance from the one before, and the first from -1.
// More are written as a zero followed by a roaring bitmap.
type Postings []byte

const manyDocs = 64

// AddTo adds the documents to a set, which may then share memory with the segment.
func (p Postings) AddTo(docs *roaring.Bitmap) {
	if many := p.bitmap(); many != nil {
		docs.Or(many)
		return
	}
	var few [manyDocs]uint32
	docs.AddMany(p.appendTo(few[:0]))
}

// Has reports whether a document is among them.
func (p Postings) Has(doc uint32) bool {
	if many := p.bitmap(); many != nil {
		return many.Contains(doc)
	}
	var few [manyDocs]uint32
	return slices.Contains(p.appendTo(few[:0]), doc)
}

// bitmap is nil if there are few documents.
func (p Postings) bitmap() *roaring.Bitmap {
	if len(p) == 0 || p[0] != 0 {
		return nil
	}
	many := roaring.New()
	if _, err := many.FromBuffer(p[1:]); err != nil {
		panic(fmt.Errorf("%w: %w", ErrDamaged, err)) // as any other read of a damaged segment may
	}
	return many
}

func (p Postings) appendTo(docs []uint32) []uint32 {
	if many := p.bitmap(); many != nil {
		return append(docs, many.ToArray()...)
	}
	for next := uint64(0); len(p) > 0; {
		distance, size := binary.Uvarint(p)
		if size <= 0 {
			panic(ErrDamaged)
		}
		next, p = next+distance, p[size:]
		docs = append(docs, uint32(next-1))
	}
	return docs
}

func appendPostings(b []byte, sortedDocs []uint32) []byte {
	if len(sortedDocs) >= manyDocs {
		many := roaring.BitmapOf(sortedDocs...)
		out := bytes.NewBuffer(append(slices.Grow(b, 1+int(many.GetSerializedSizeInBytes())), 0))
		_, _ = many.WriteTo(out) // a buffer takes everything
		return out.Bytes()
	}
	var next uint32
	for _, doc := range sortedDocs {
		b, next = binary.AppendUvarint(b, uint64(doc+1-next)), doc+1
	}
	return b
}

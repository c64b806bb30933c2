package assertion

import (
	"fmt"
	"math"
	"slices"
)

const (
	// BlockFormat is the first cluster version in which an erasure may list blocks, or lift them.
	BlockFormat uint16 = 6
	// MaxBlocks bounds the blocks of one Erasure. A copy lists those of the original and its names.
	MaxBlocks = 2 * MaxErased
)

// BlockKind says what a block keeps out of editions.
type BlockKind string

// The kinds of blocks.
const (
	// BlockSubject blocks a subject in all its spellings, and the narrower ones.
	BlockSubject BlockKind = "subject"
	// BlockMention blocks predicates and values that mention a name. It has the fields of a NameHash.
	BlockMention BlockKind = "mention"
	// BlockName does both with a NameHash, which is all that is kept of an erasure before BlockFormat.
	BlockName BlockKind = "name"
	// BlockPrefix blocks the subjects that begin with a text.
	BlockPrefix BlockKind = "prefix"
	// BlockValue blocks one value of one source on a question.
	BlockValue BlockKind = "value"
)

// Block keeps what a person has removed out of later editions, and names it only by a hash.
type Block struct {
	Of   BlockKind `json:"of"`
	Hash Hash      `json:"hash"`
	// Length is that of a name or prefix, in bytes.
	Length int `json:"length,omitempty"`
}

func (b Block) validate() error {
	known := slices.Contains([]BlockKind{BlockSubject, BlockMention, BlockName, BlockPrefix, BlockValue}, b.Of)
	if !known || b.Length < 0 || b.Length > math.MaxUint16 {
		return &Error{Code: CodeInvalidField, Field: "blocks", Detail: fmt.Sprintf("no block is of %s with the length %d", quoted(string(b.Of)), b.Length),
			Fix: "use the block as it was exported"}
	}
	return nil
}

func appendBlocks(b []byte, blocks []Block) []byte {
	b = appendArray(b, len(blocks))
	for _, block := range blocks {
		b = appendUint(appendBytes(appendText(appendArray(b, 3), string(block.Of)), block.Hash[:]), uint64(block.Length))
	}
	return b
}

func (r *cborReader) blocks() (blocks []Block) {
	for range r.array(0, MaxBlocks) {
		r.array(3, 3)
		block := Block{Of: BlockKind(r.text())}
		r.fixed(block.Hash[:])
		block.Length = int(min(r.uint(), math.MaxInt32))
		if block.validate() != nil {
			r.fail("a block of an unknown kind or length")
		}
		blocks = append(blocks, block)
	}
	return blocks
}

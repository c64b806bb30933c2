package blockhash

import (
	"strings"

	"github.com/zeebo/blake3"

	"github.com/stemedb/stemedb/assertion"
)

const blockContext = "stemedb 2026 block v1"

// Of returns the block of some texts.
func Of(kind assertion.BlockKind, texts ...string) assertion.Block {
	b := assertion.Block{Of: kind}
	blake3.DeriveKey(blockContext, []byte(string(kind)+"\x00"+strings.Join(texts, "\x00")), b.Hash[:])
	return b
}

// Prefix returns the block of a prefix of subjects.
func Prefix(prefix string) assertion.Block {
	b := Of(assertion.BlockPrefix, prefix)
	b.Length = len(prefix)
	return b
}

package chat

import (
	"bytes"
	"crypto/sha256"
	"encoding/binary"
	"slices"

	"github.com/stemedb/stemedb/assertion"
)

// A history without a name becomes another text whenever it loses its first messages, so the trace of an erased message
// is not found there. An erasure therefore bars a second hash, which is found by the words and leads to their text.
// Its bytes are traceStart, 4 for the scope and the source, 8 for the words, 8 of the text's hash, 4 for Number, and zeros.

const (
	sourceEnd = len(traceStart) + 4
	wordsEnd  = sourceEnd + 8
	textEnd   = wordsEnd + 8
)

// TracesOf returns all that an erasure keeps of a claim. That is nothing unless it is a passage of a conversation.
func TracesOf(passage *assertion.Assertion) []assertion.Hash {
	trace, ok := TraceOf(passage)
	if !ok {
		return nil
	}

	words := WordTraces(ScopeOf(passage.Subject), passage.TextName(), passage.Object.String()).First
	copy(words[wordsEnd:textEnd], passage.SourceHash[:])
	binary.BigEndian.PutUint32(words[textEnd:], uint32(Traced(trace).Number))
	return []assertion.Hash{trace, words}
}

// SourceTraces is the range of the word traces of all texts in a scope that have the name of a source.
func SourceTraces(scope, source string) assertion.HashPrefix {
	sum := sha256.Sum256([]byte("source\x00" + scope + "\x00" + source))
	return rangeOf(slices.Concat([]byte(traceStart), sum[:sourceEnd-len(traceStart)]))
}

// WordTraces is the part of SourceTraces for the words of one passage.
func WordTraces(scope, source, words string) assertion.HashPrefix {
	start := SourceTraces(scope, source).First
	sum := sha256.Sum256([]byte(scope + "\x00" + source + "\x00" + words))
	return rangeOf(slices.Concat(start[:sourceEnd], sum[:wordsEnd-sourceEnd]))
}

// ErasedFrom returns the id of the text and the number of the message that a word trace stands for.
func ErasedFrom(trace assertion.Hash) (text string, number int) {
	var source assertion.Hash
	copy(source[:], trace[wordsEnd:textEnd])
	return assertion.TextID(source), int(binary.BigEndian.Uint32(trace[textEnd:]))
}

// rangeOf is the range of the hashes that begin with some bytes.
func rangeOf(start []byte) (p assertion.HashPrefix) {
	copy(p.Last[:], bytes.Repeat([]byte{0xff}, len(p.Last)))
	copy(p.First[:], start)
	copy(p.Last[:], start)
	return p
}

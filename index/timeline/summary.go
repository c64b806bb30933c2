package timeline

import (
	"encoding/binary"
	"fmt"
	"math"

	"github.com/cespare/xxhash/v2"

	"github.com/stemedb/stemedb/assertion"
)

// Summary says what the older claims on a question may hold. Nothing is ever taken out of it, so it can make a
// reader look at more claims than it needs, but never at fewer. The zero value is that of no claims.
type Summary struct {
	// No claim has a better class than class, or a higher confidence within that class. Both are unset without hasClaims.
	confidence float64
	class      assertion.SourceClass
	flags      byte
	// marks is nil until a claim belongs to a list or is complete.
	marks *bloomFilter
}

// The flags of a Summary.
const (
	hasClaims = 1 << iota
	// uneven says that a speaker has repeated a value with another class or confidence.
	uneven
	// apart says that a claim stands apart from the others of its source.
	apart
)

// Add takes in a claim of a speaker.
func (s *Summary) Add(who Speaker, c *assertion.Claim) {
	s.raise(c.SourceClass, c.Confidence)

	list := c.List()
	switch {
	case assertion.StandsApart(list):
		s.flags |= apart
	case c.Complete():
		s.filter().add(completeKey(who))
	case list != "":
		s.filter().add(memberKey(who, list, IDOf(c.Object)))
	}
}

// MarkUneven notes that a speaker has repeated a value with another class or confidence.
func (s *Summary) MarkUneven() { s.flags |= uneven }

// Merge takes in the claims of another summary.
func (s *Summary) Merge(other *Summary) {
	if other.flags&hasClaims != 0 {
		s.raise(other.class, other.confidence)
	}
	s.flags |= other.flags

	if other.marks != nil {
		for i, bits := range other.marks {
			s.filter()[i] |= bits
		}
	}
}

func (s *Summary) raise(class assertion.SourceClass, confidence float64) {
	if s.flags&hasClaims == 0 || class < s.class || class == s.class && confidence > s.confidence {
		s.class = class
		s.confidence = confidence
	}
	s.flags |= hasClaims
}

func (s *Summary) filter() *bloomFilter {
	if s.marks == nil {
		s.marks = new(bloomFilter)
	}
	return s.marks
}

// mayHaveStronger reports whether a repetition of a claim may have a better class or a higher confidence.
func (s *Summary) mayHaveStronger(c *assertion.Claim) bool {
	return s.flags&uneven != 0 && (c.SourceClass != s.class || c.Confidence < s.confidence)
}

// summaryLen is the length of an encoded Summary without its filter.
const summaryLen = 1 + 1 + 8

// Append writes the flags, the class, the confidence and the filter. This is part of the layout of the index.
func (s *Summary) Append(b []byte) []byte {
	b = binary.BigEndian.AppendUint64(append(b, s.flags, byte(s.class)), math.Float64bits(s.confidence))
	if s.marks != nil {
		b = append(b, s.marks[:]...)
	}
	return b
}

// DecodeSummary reads what Append has written.
func DecodeSummary(b []byte) (Summary, error) {
	if len(b) != summaryLen && len(b) != summaryLen+len(bloomFilter{}) {
		return Summary{}, fmt.Errorf("the summary of a question has %d bytes", len(b))
	}

	s := Summary{flags: b[0], class: assertion.SourceClass(b[1]), confidence: math.Float64frombits(binary.BigEndian.Uint64(b[2:]))}
	if len(b) > summaryLen {
		copy(s.filter()[:], b[summaryLen:])
	}
	return s, nil
}

// bloomFilter is a set of hashes that may report one which was never added. With 50 of them, as in 16 different
// lists of three values, it does so about once in a thousand times.
type bloomFilter [128]byte

const (
	bitsPerKey = 4
	filterBits = 8 * uint64(len(bloomFilter{}))
)

func (f *bloomFilter) add(key uint64) {
	for range bitsPerKey {
		f[key%filterBits/8] |= 1 << (key % 8)
		key /= filterBits
	}
}

func (f *bloomFilter) mayHave(key uint64) bool {
	for range bitsPerKey {
		if f == nil || f[key%filterBits/8]&(1<<(key%8)) == 0 {
			return false
		}
		key /= filterBits
	}
	return true
}

// memberKey says that a speaker has given a value in a list that is not complete.
func memberKey(who Speaker, list string, value ValueID) uint64 {
	b := append(append(make([]byte, 0, 128), who.Source[:]...), who.Agent[:]...)
	return xxhash.Sum64(append(append(b, value[:]...), list...))
}

// completeKey says that a speaker has signed a claim as complete.
func completeKey(who Speaker) uint64 { return memberKey(who, "", ValueID{}) }

package compact

import (
	"iter"
	"slices"
	"sort"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/files/cachefile"
)

const (
	// A leaf grows by leafGrowth links at a time, and is split when it has leafLen.
	leafGrowth = 64
	leafLen    = 1024
)

// Links leads from positions in the log to numbers. A position may have several. A link takes about nine bytes.
type Links struct {
	leaves []leaf
	// generation is as in List.
	generation uint64
}

// leaf has sorted links, and is never empty. A link consists of 80 bits for the position and 32 for the
// number. The links of one leaf have the same first 48 bits, so that the rest fits into a word.
type leaf struct {
	high       uint64
	first      uint64 // words[0], which a search among the leaves need not fetch
	words      []uint64
	generation uint64
}

func pack(at assertion.Position, n uint32) (high, word uint64) {
	return at.Index >> 16, at.Index<<48 | uint64(at.Offset)<<32 | uint64(n)
}

func unpack(high, word uint64) (assertion.Position, uint32) {
	return assertion.Position{Index: high<<16 | word>>48, Offset: uint16(word >> 32)}, uint32(word)
}

// locate returns the leaf in which a link belongs, and its place there. If no leaf has its first bits,
// it returns the leaf that would follow.
func (l *Links) locate(high, word uint64) (i, idx int, exists bool) {
	i = sort.Search(len(l.leaves), func(i int) bool {
		f := &l.leaves[i]
		return f.high > high || f.high == high && f.first > word
	})
	if i == 0 || l.leaves[i-1].high != high {
		return i, 0, false
	}
	idx, exists = slices.BinarySearch(l.leaves[i-1].words, word)
	return i - 1, idx, exists
}

// Len is the number of links.
func (l *Links) Len() (n int) {
	for i := range l.leaves {
		n += len(l.leaves[i].words)
	}
	return n
}

// Add links a position to a number, unless they are linked already.
func (l *Links) Add(at assertion.Position, n uint32) {
	high, word := pack(at, n)
	i, idx, exists := l.locate(high, word)
	switch {
	case exists:
	case i == len(l.leaves) || l.leaves[i].high != high:
		l.insertLeaf(i, high, []uint64{word})
	case len(l.leaves[i].words) < leafLen:
		l.insertWord(&l.leaves[i], idx, word)
	case idx == leafLen && i == len(l.leaves)-1: // links mostly come in the order of the log
		l.insertLeaf(i+1, high, []uint64{word})
	default:
		full := &l.leaves[i]
		upper := slices.Clone(full.words[leafLen/2:])
		full.words = slices.Clone(full.words[:leafLen/2])
		full.generation = l.generation
		l.insertLeaf(i+1, high, upper)
		l.Add(at, n)
	}
}

func (l *Links) insertLeaf(i int, high uint64, words []uint64) {
	l.leaves = slices.Insert(l.leaves, i, leaf{high, words[0], words, l.generation})
}

func (l *Links) insertWord(f *leaf, idx int, word uint64) {
	if f.generation != l.generation || len(f.words) == cap(f.words) {
		room := make([]uint64, 0, min(len(f.words)+leafGrowth, leafLen))
		f.words = append(room, f.words...)
		f.generation = l.generation
	}
	f.words = slices.Insert(f.words, idx, word)
	f.first = f.words[0]
}

// From yields the links from a position on, in order. The Links must not change meanwhile.
func (l *Links) From(at assertion.Position) iter.Seq2[assertion.Position, uint32] {
	return func(yield func(assertion.Position, uint32) bool) {
		i, idx, _ := l.locate(pack(at, 0))
		for _, f := range l.leaves[i:] {
			for _, word := range f.words[idx:] {
				if !yield(unpack(f.high, word)) {
					return
				}
			}
			idx = 0
		}
	}
}

// First returns the lowest number of a position.
func (l *Links) First(at assertion.Position) (uint32, bool) {
	for found, n := range l.From(at) {
		return n, found == at
	}
	return 0, false
}

// All returns the numbers of a position.
func (l *Links) All(at assertion.Position) (numbers []uint32) {
	for found, n := range l.From(at) {
		if found != at {
			break
		}
		numbers = append(numbers, n)
	}
	return numbers
}

// Freeze returns a copy, which must only be read.
func (l *Links) Freeze() Links {
	l.generation++
	return Links{leaves: slices.Clone(l.leaves)}
}

// Encode writes the links, each as its difference from the one before.
func (l *Links) Encode(e *cachefile.Encoder) {
	e.Count(len(l.leaves))
	for _, f := range l.leaves {
		e.Uint(f.high)
		e.Count(len(f.words))
		var last uint64
		for _, word := range f.words {
			e.Uint(word>>32 - last>>32)
			e.Int(int64(uint32(word)) - int64(uint32(last)))
			last = word
		}
	}
}

// DecodeLinks reads what Encode has written. All numbers must be below a limit.
func DecodeLinks(d *cachefile.Decoder, limit uint32) Links {
	l := Links{leaves: make([]leaf, d.Count())}
	for i := range l.leaves {
		high := d.Uint()
		words := make([]uint64, d.Count())
		if len(words) == 0 {
			d.Fail()
			return Links{}
		}
		var low uint64
		var n uint32
		for j := range words {
			low += d.Uint()
			n += uint32(d.Int())
			if n >= limit {
				d.Fail()
				return Links{}
			}
			words[j] = low<<32 | uint64(n)
		}
		l.leaves[i] = leaf{high: high, first: words[0], words: words}
	}
	return l
}

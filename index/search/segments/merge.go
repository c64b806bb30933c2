package segments

import (
	"bytes"
	"cmp"
	"io"
	"iter"
	"math"
	"math/bits"
	"slices"
	"sort"
)

const (
	// Files are merged if the result is at least growth times as large as each of them, so a
	// document is seldom rewritten. Small files count as smallBytes, which keeps them few.
	growth     = 4
	smallBytes = 32 << 10
	// maxMergeBytes bounds the files of one merge, all of whose pages it maps into memory.
	maxMergeBytes = 96 << 20
	// paceEvery is after how many entries a merge asks whether it should pause or end.
	paceEvery = 256
)

// live is the number of documents that are not deleted.
func (p Part) live() int { return p.documents - int(p.Deleted.GetCardinality()) }

// weight estimates the bytes that a part would add to a merge.
func (p Part) weight() int { return max(smallBytes, len(p.data)/p.documents*p.live()) }

// due returns the saved parts that should be merged now. One that has lost most of its documents is
// written again even by itself.
func due(parts []Part) []Part {
	saved := slices.DeleteFunc(slices.Clone(parts), func(p Part) bool { return p.file == nil })
	slices.SortFunc(saved, func(a, b Part) int { return cmp.Compare(a.weight(), b.weight()) })
	var taken, weight int
	for i, p := range saved {
		weight += p.weight()
		if weight <= maxMergeBytes && weight >= growth*p.weight() {
			taken = i + 1
		}
	}
	if i := slices.IndexFunc(saved, func(p Part) bool { return 2*p.live() < p.documents }); i >= 0 && taken == 0 {
		return saved[i : i+1]
	}
	return saved[:taken]
}

// dropped is the new number of a deleted document.
const dropped = math.MaxUint32

// merge writes the live documents of some parts as one segment, and returns the new numbers of each
// part's documents. It calls pace now and then, and ends with its error.
func merge(out io.Writer, parts []Part, pace func() error) (moved [][]uint32, err error) {
	var documents, terms []cursor
	var live, mostTerms, steps int
	for i, p := range parts {
		moved = append(moved, make([]uint32, p.documents))
		for doc := range p.Deleted.Iterate {
			moved[i][doc] = dropped
		}
		documents = append(documents, cursor{Segment: p.Segment, part: i, end: p.documents})
		terms = append(terms, cursor{Segment: p.Segment, part: i, at: p.documents, end: p.documents + p.terms})
		live, mostTerms = live+p.live(), mostTerms+p.terms
	}
	w, next := newWriter(out, live, mostTerms), uint32(0)
	failed := func() bool {
		steps++
		if steps%paceEvery == 0 {
			err = cmp.Or(w.err, pace())
		}
		return err != nil
	}
	for c := range inOrder(documents, CompareIDs) {
		if moved[c.part][c.at] != dropped {
			w.document(c.key, c.value)
			moved[c.part][c.at], next = next, next+1
		}
		if failed() {
			return nil, err
		}
	}
	var term []byte
	var docs []uint32
	endTerm := func() {
		sortDocs(docs, live)
		w.term(term, docs)
		docs = docs[:0]
	}
	for c := range inOrder(terms, bytes.Compare) {
		if !bytes.Equal(c.key, term) {
			endTerm()
		}
		term = c.key
		all := Postings(c.value).appendTo(docs)
		docs = all[:len(docs)]
		for _, doc := range all[len(docs):] {
			if now := moved[c.part][doc]; now != dropped {
				docs = append(docs, now)
			}
		}
		if failed() {
			return nil, err
		}
	}
	endTerm()
	return moved, w.finish()
}

// sortDocs sorts different numbers below a bound. If they are dense, marking them is faster than comparing them.
func sortDocs(docs []uint32, bound int) {
	if len(docs) < max(manyDocs, bound/256) {
		slices.Sort(docs)
		return
	}
	marks := make([]uint64, bound/64+1)
	for _, doc := range docs {
		marks[doc/64] |= 1 << (doc % 64)
	}
	docs = docs[:0]
	for i, word := range marks {
		for ; word != 0; word &= word - 1 {
			docs = append(docs, uint32(64*i+bits.TrailingZeros64(word)))
		}
	}
}

// cursor goes through the entries of a segment from at to end.
type cursor struct {
	*Segment
	part, at, end int
	key, value    []byte
}

// inOrder visits the entries of all cursors in the order of their keys.
func inOrder(cursors []cursor, compare func(a, b []byte) int) iter.Seq[*cursor] {
	return func(yield func(*cursor) bool) {
		var waiting []int // the cursor with the lowest key is the last
		enqueue := func(i int) {
			if c := &cursors[i]; c.at < c.end {
				c.key, c.value = c.entry(c.at)
				place := sort.Search(len(waiting), func(n int) bool { return compare(cursors[waiting[n]].key, c.key) < 0 })
				waiting = slices.Insert(waiting, place, i)
			}
		}
		for i := range cursors {
			enqueue(i)
		}
		for len(waiting) > 0 {
			i := waiting[len(waiting)-1]
			waiting = waiting[:len(waiting)-1]
			if !yield(&cursors[i]) {
				return
			}
			cursors[i].at++
			enqueue(i)
		}
	}
}

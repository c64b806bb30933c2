package segments

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"slices"

	"github.com/cespare/xxhash/v2"
)

// Batch gathers changes of documents, at most one for each id. It has a draft, which Add gives its
// terms and which Put or Drop ends. The zero value is ready, and belongs to one goroutine at a time.
type Batch struct {
	// texts holds all terms, ids and records, so that the rest needs no pointers.
	texts []byte
	terms []batchTerm
	// slots is a hash table of the terms. It has their numbers, counted from 1, and is at most half full.
	slots []uint32
	docs  []batchDoc
	// uses are the numbers of each document's terms. Those of the draft begin at draft.
	uses    []uint32
	draft   int
	drafts  uint32 // that have ended
	sum     uint64
	deleted []span

	sealed *Segment
}

// span is a part of Batch.texts or Batch.uses.
type span struct{ from, to uint32 }

type batchTerm struct {
	text span
	hash uint32
	// usedBy is the last draft that has it, counted from 1.
	usedBy uint32
}

type batchDoc struct{ id, record, uses span }

func (b *Batch) text(s span) []byte { return b.texts[s.from:s.to] }

func keep[T string | []byte](b *Batch, text T) span {
	b.texts = append(b.texts, text...)
	return span{uint32(len(b.texts) - len(text)), uint32(len(b.texts))}
}

// Add gives the draft a term. Adding it again changes nothing.
func (b *Batch) Add(term string) {
	if 2*len(b.terms) >= len(b.slots) {
		b.grow()
	}
	hash := xxhash.Sum64String(term)
	slot := b.slot(uint32(hash), func(t *batchTerm) bool { return t.hash == uint32(hash) && string(b.text(t.text)) == term })
	if *slot == 0 {
		b.terms = append(b.terms, batchTerm{text: keep(b, term), hash: uint32(hash)})
		*slot = uint32(len(b.terms))
	}
	if t := &b.terms[*slot-1]; t.usedBy <= b.drafts {
		t.usedBy, b.uses, b.sum = b.drafts+1, append(b.uses, *slot-1), b.sum+hash
	}
}

// slot returns that of a term, or the free one that it would take.
func (b *Batch) slot(hash uint32, is func(*batchTerm) bool) *uint32 {
	for ; ; hash++ {
		if slot := &b.slots[hash&uint32(len(b.slots)-1)]; *slot == 0 || is(&b.terms[*slot-1]) {
			return slot
		}
	}
}

func (b *Batch) grow() {
	size := max(64, 2*len(b.slots))
	b.slots = append(b.slots[:0], make([]uint32, size)...)
	for n, t := range b.terms {
		*b.slot(t.hash, func(*batchTerm) bool { return false }) = uint32(n + 1)
	}
}

// Reset empties a batch, which may have been applied, and keeps its memory for the next one.
func (b *Batch) Reset() {
	*b = Batch{texts: b.texts[:0], terms: b.terms[:0], slots: b.slots[:0], docs: b.docs[:0], uses: b.uses[:0]}
}

// Sum is a hash of the draft's terms, which does not depend on their order.
func (b *Batch) Sum() uint64 { return b.sum }

// Put makes the draft the document with an id, in the place of any earlier one.
func (b *Batch) Put(id string, record []byte) {
	b.docs = append(b.docs, batchDoc{keep(b, id), keep(b, record), span{uint32(b.draft), uint32(len(b.uses))}})
	b.draft = len(b.uses)
	b.Drop()
}

// Drop forgets the draft.
func (b *Batch) Drop() { b.uses, b.drafts, b.sum = b.uses[:b.draft], b.drafts+1, 0 }

// Delete removes the document with an id, if there is one.
func (b *Batch) Delete(id string) { b.deleted = append(b.deleted, keep(b, id)) }

// Size is about how many bytes the batch holds.
func (b *Batch) Size() int { return len(b.texts) + 4*len(b.uses) + 32*(len(b.terms)+len(b.docs)) }

// Seal ends the batch and makes its segment. Apply does that if need be, but batches can be sealed in parallel.
func (b *Batch) Seal() {
	if b.sealed != nil || len(b.docs) == 0 {
		return
	}
	slices.SortFunc(b.docs, func(x, y batchDoc) int { return CompareIDs(b.text(x.id), b.text(y.id)) })
	out := bytes.NewBuffer(make([]byte, 0, len(b.texts)+b.draft+8*(len(b.terms)+len(b.docs))+footerBytes))
	w := newWriter(out, len(b.docs), len(b.terms))
	// A counting sort turns the terms of each document into the documents of each term.
	bounds, postings := make([]uint32, len(b.terms)+2), make([]uint32, b.draft)
	for _, n := range b.uses[:b.draft] {
		bounds[n+2]++
	}
	for n := range b.terms {
		bounds[n+2] += bounds[n+1]
	}
	for doc, d := range b.docs {
		w.document(b.text(d.id), b.text(d.record))
		for _, n := range b.uses[d.uses.from:d.uses.to] {
			postings[bounds[n+1]] = uint32(doc)
			bounds[n+1]++
		}
	}
	for _, t := range b.sortedTerms() {
		w.term(b.text(b.terms[t.number].text), postings[bounds[t.number]:bounds[t.number+1]])
	}
	_ = w.finish()                   // a buffer takes everything
	b.sealed, _ = parse(out.Bytes()) // it has just been written
}

// sortedTerm has the first bytes of a term as a number, which decides most comparisons.
type sortedTerm struct {
	head   uint64
	number uint32
}

func (b *Batch) sortedTerms() []sortedTerm {
	sorted := make([]sortedTerm, len(b.terms))
	for n, t := range b.terms {
		var head [8]byte
		copy(head[:], b.text(t.text))
		sorted[n] = sortedTerm{binary.BigEndian.Uint64(head[:]), uint32(n)}
	}
	slices.SortFunc(sorted, func(x, y sortedTerm) int {
		if x.head != y.head {
			return cmp.Compare(x.head, y.head)
		}
		return bytes.Compare(b.text(b.terms[x.number].text), b.text(b.terms[y.number].text))
	})
	return sorted
}

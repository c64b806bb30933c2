package search

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"sort"
	"strings"

	"github.com/RoaringBitmap/roaring/v2"
	"github.com/fxamacker/cbor/v2"

	"github.com/stemedb/stemedb/index/search/segments"
)

// Snapshot is the search index at one moment. It may be used by one goroutine at a time,
// and must be closed.
type Snapshot struct {
	engine   *engine
	stored   *segments.Snapshot
	parts    []segmentPart
	size     uint32 // above every document number
	index    uint64
	outdated bool
	hasModel bool // without one, flagUnembedded may not be set yet
	// extras and owners are filled in when they are needed (supplements.go).
	extras *roaring.Bitmap
	owners map[uint32]uint32
	// err is the first failure to read. Lookups go on with empty results, and read reports it.
	err error
}

// segmentPart is one segment, whose documents are numbered from base.
type segmentPart struct {
	segments.Part
	base uint32
}

func (e *engine) snapshot() *Snapshot {
	s := &Snapshot{engine: e, stored: e.Snapshot()}
	s.parts = make([]segmentPart, len(s.stored.Parts))
	for i, p := range s.stored.Parts {
		s.parts[i] = segmentPart{p, s.size}
		s.size += p.Len()
	}
	return s
}

// inspect reads from a snapshot of its own.
func (e *engine) inspect(look func(*Snapshot) error) error {
	s := e.snapshot()
	defer s.Close()
	return s.read(func() error { return look(s) })
}

// Index is the log index up to which the snapshot reflects every entry.
func (s *Snapshot) Index() uint64 { return s.index }

// Outdated reports whether the snapshot may hold erased content. Only confirmed hits may be
// shown then: its totals and counts would tell of what was erased.
func (s *Snapshot) Outdated() bool { return s.outdated }

// Close releases the snapshot.
func (s *Snapshot) Close() error { return s.stored.Close() }

// read runs lookups. If they meet damage, it has the index rebuilt and returns ErrUnavailable.
func (s *Snapshot) read(lookups func() error) error {
	err := guarded(lookups)
	if s.err != nil {
		err = fmt.Errorf("%w: %w", errUnusable, s.err)
	}
	if errors.Is(err, errUnusable) {
		s.engine.damage.CompareAndSwap(nil, &err)
		return fmt.Errorf("%w: it is damaged and will be rebuilt", ErrUnavailable)
	}
	return err
}

// finder adds documents of one segment to a set, by their numbers in it.
type finder func(p *segmentPart, into *roaring.Bitmap)

// collect unites the live documents that find adds for each segment.
func (s *Snapshot) collect(find finder) *roaring.Bitmap {
	return s.unite(func(p *segmentPart, into *roaring.Bitmap) {
		find(p, into)
		if !into.IsEmpty() {
			into.AndNot(p.Deleted)
		}
	})
}

// unite is collect with the deleted documents left in.
func (s *Snapshot) unite(find finder) *roaring.Bitmap {
	docs, local := roaring.New(), roaring.New()
	for i := range s.parts {
		p := &s.parts[i]
		find(p, local)
		if !local.IsEmpty() {
			docs.Or(roaring.AddOffset(local, p.base))
			local = roaring.New()
		}
	}
	return s.toQuestions(docs)
}

// all returns the live documents of questions. It avoids AddRange, whose run containers become slow
// once deletions have cut them up.
func (s *Snapshot) all() *roaring.Bitmap {
	dense := slices.Repeat([]uint64{math.MaxUint64}, int(s.size/64)+1)
	dense[s.size/64] = 1<<(s.size%64) - 1
	for _, p := range s.parts {
		for local := range p.Deleted.Iterate {
			doc := p.base + local
			dense[doc/64] &^= 1 << (doc % 64)
		}
	}
	docs := roaring.FromDense(dense, false)
	docs.AndNot(s.supplements())
	return docs
}

// with returns the documents that have any of the terms.
func (s *Snapshot) with(terms ...string) *roaring.Bitmap { return s.collect(postings(terms)) }

func postings(terms []string) finder {
	return func(p *segmentPart, into *roaring.Bitmap) {
		for _, term := range terms {
			p.Postings(term).AddTo(into)
		}
	}
}

// between returns the documents with a term from first to last, both included.
func (s *Snapshot) between(first, last string) *roaring.Bitmap {
	return s.collect(func(p *segmentPart, into *roaring.Bitmap) {
		for _, docs := range p.Terms(first, last, nil) {
			docs.AddTo(into)
		}
	})
}

// afterText sorts after every text, since UTF-8 never uses this byte.
const afterText = "\xff"

// below returns the documents whose subject begins with a prefix.
func (s *Snapshot) below(prefix string) *roaring.Bitmap {
	switch {
	case prefix == "":
		return s.all()
	case strings.ContainsAny(prefix[len(prefix)-1:], pathSeparators):
		return s.with(termPath + prefix)
	}
	return s.between(termSubject+prefix, termSubject+prefix+afterText)
}

func (s *Snapshot) partOf(doc uint32) int {
	return sort.Search(len(s.parts), func(i int) bool { return s.parts[i].base > doc }) - 1
}

func (s *Snapshot) locate(doc uint32) (p *segmentPart, local uint32) {
	p = &s.parts[s.partOf(doc)]
	return p, doc - p.base
}

// id is valid until the snapshot is closed.
func (s *Snapshot) id(doc uint32) []byte {
	p, local := s.locate(doc)
	id, _ := p.Document(local)
	return id
}

func (s *Snapshot) record(doc uint32) record {
	p, local := s.locate(doc)
	_, stored := p.Document(local)
	return s.decode(stored)
}

// find returns the record of a document; the zero record if there is none.
func (s *Snapshot) find(id string) record {
	stored, found := s.stored.Find([]byte(id))
	if !found {
		return record{}
	}
	return s.decode(stored)
}

func (s *Snapshot) decode(stored []byte) (r record) {
	err := cbor.Unmarshal(stored, &r)
	if s.err == nil {
		s.err = err
	}
	return r
}

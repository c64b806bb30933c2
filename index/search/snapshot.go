package search

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"sort"
	"strings"

	"github.com/RoaringBitmap/roaring/v2"
	"github.com/blevesearch/bleve/v2/index/scorch"
	segment "github.com/blevesearch/scorch_segment_api/v2"
	"github.com/fxamacker/cbor/v2"
)

// Snapshot is the search index at one moment. It may be used by one goroutine at a time,
// and must be closed.
type Snapshot struct {
	engine   *engine
	reader   *scorch.IndexSnapshot
	parts    []part
	size     uint32 // above every document number
	index    uint64
	outdated bool
	hasModel bool // without one, flagUnembedded may not be set yet
	// err is the first failure to read. Lookups go on with empty results, and read reports it.
	err error
}

// part is one segment, whose documents are numbered from base.
type part struct {
	*scorch.SegmentSnapshot
	base       uint32
	terms, ids segment.TermDictionary
	order      []uint32 // see tieOrders; may be nil
}

func (e *engine) snapshot() (*Snapshot, error) {
	reader, err := e.scorch.Reader()
	if err != nil {
		return nil, err
	}
	s := &Snapshot{engine: e, reader: reader.(*scorch.IndexSnapshot)}
	err = s.read(func() error {
		for _, seg := range s.reader.Segments() {
			terms, termsErr := seg.Segment().Dictionary(termsField)
			ids, idsErr := seg.Segment().Dictionary(idField)
			s.ok(errors.Join(termsErr, idsErr))
			s.parts = append(s.parts, part{seg, s.size, terms, ids, (*e.orders.Load())[seg.Id()]})
			s.size += uint32(seg.FullSize())
		}
		return nil
	})
	if err != nil {
		return nil, errors.Join(err, s.Close())
	}
	return s, nil
}

// inspect reads from a snapshot of its own.
func (e *engine) inspect(look func(*Snapshot) error) error {
	s, err := e.snapshot()
	if err != nil {
		return err
	}
	defer s.Close()
	return s.read(func() error { return look(s) })
}

// Index is the log index up to which the snapshot reflects every entry.
func (s *Snapshot) Index() uint64 { return s.index }

// Outdated reports whether the snapshot may hold erased content. Only confirmed hits may be
// shown then: its totals and counts would tell of what was erased.
func (s *Snapshot) Outdated() bool { return s.outdated }

// Close releases the snapshot.
func (s *Snapshot) Close() error { return s.reader.Close() }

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

func (s *Snapshot) ok(err error) bool {
	if s.err == nil {
		s.err = err
	}
	return err == nil
}

// finder adds documents of one segment to a set, by their numbers in it.
type finder func(p *part, into *roaring.Bitmap)

// collect unites the live documents that find adds for each segment.
func (s *Snapshot) collect(find finder) *roaring.Bitmap {
	return s.unite(func(p *part, into *roaring.Bitmap) {
		if find(p, into); !into.IsEmpty() && p.Deleted() != nil {
			into.AndNot(p.Deleted())
		}
	})
}

// unite is collect with the deleted documents left in.
func (s *Snapshot) unite(find finder) *roaring.Bitmap {
	docs, local := roaring.New(), roaring.New()
	for i := range s.parts {
		p := &s.parts[i]
		if find(p, local); !local.IsEmpty() {
			docs.Or(roaring.AddOffset(local, p.base))
			local = roaring.New()
		}
	}
	return docs
}

func (s *Snapshot) addPostings(dictionary segment.TermDictionary, term []byte, into *roaring.Bitmap) {
	list, err := dictionary.PostingsList(term, nil, nil)
	if !s.ok(err) || list.Count() == 0 {
		return
	}
	postings := list.Iterator(false, false, false, nil).(segment.OptimizablePostingsIterator)
	if doc, single := postings.DocNum1Hit(); single {
		into.Add(uint32(doc))
	} else if docs := postings.ActualBitmap(); list.Count() < 64 { // a union would copy whole containers
		into.AddMany(docs.ToArray())
	} else {
		into.Or(docs)
	}
}

// all returns the live documents. It avoids AddRange, whose run containers become slow
// once deletions have cut them up.
func (s *Snapshot) all() *roaring.Bitmap {
	dense := slices.Repeat([]uint64{math.MaxUint64}, int(s.size/64)+1)
	dense[s.size/64] = 1<<(s.size%64) - 1
	for _, p := range s.parts {
		if deleted := p.Deleted(); deleted != nil {
			for local := range deleted.Iterate {
				doc := p.base + local
				dense[doc/64] &^= 1 << (doc % 64)
			}
		}
	}
	return roaring.FromDense(dense, false)
}

// with returns the documents that have any of the terms.
func (s *Snapshot) with(terms ...string) *roaring.Bitmap { return s.collect(s.postings(terms)) }

func (s *Snapshot) postings(terms []string) finder {
	var key []byte
	return func(p *part, into *roaring.Bitmap) {
		for _, term := range terms {
			key = append(key[:0], term...)
			s.addPostings(p.terms, key, into)
		}
	}
}

// between returns the documents with a term from first to last, both included.
func (s *Snapshot) between(first, last string) *roaring.Bitmap {
	return s.collect(func(p *part, into *roaring.Bitmap) {
		s.walk(p, nil, first, last, func(term string) bool {
			s.addPostings(p.terms, []byte(term), into)
			return true
		})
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

func (s *Snapshot) walk(p *part, accept segment.Automaton, first, last string, visit func(term string) bool) {
	if first > last {
		return
	}
	for terms := p.terms.AutomatonIterator(accept, []byte(first), []byte(last+"\x00")); ; {
		entry, err := terms.Next()
		if !s.ok(err) || entry == nil || !visit(entry.Term) {
			return
		}
	}
}

func (s *Snapshot) locate(doc uint32) (p *part, local uint64) {
	p = &s.parts[sort.Search(len(s.parts), func(i int) bool { return s.parts[i].base > doc })-1]
	return p, uint64(doc - p.base)
}

// id is valid until the snapshot is closed.
func (s *Snapshot) id(doc uint32) []byte {
	p, local := s.locate(doc)
	id, err := p.DocID(local)
	s.ok(err)
	return id
}

func (s *Snapshot) record(doc uint32) (r record) {
	p, local := s.locate(doc)
	s.ok(p.VisitDocument(local, func(field string, _ byte, value []byte, _ []uint64) bool {
		return field != termsField || s.ok(cbor.Unmarshal(value, &r))
	}))
	return r
}

// find returns the record of a document; the zero record if there is none.
func (s *Snapshot) find(id string) record {
	key := []byte(id)
	docs := s.collect(func(p *part, into *roaring.Bitmap) { s.addPostings(p.ids, key, into) })
	if docs.IsEmpty() {
		return record{}
	}
	return s.record(docs.Minimum())
}

package search

import (
	"bytes"
	"cmp"
	"strconv"

	"github.com/RoaringBitmap/roaring/v2"
	"github.com/fxamacker/cbor/v2"
)

// A stored document cannot change, and writing it again costs as much as its question has claims and
// values. So the terms that new claims bring to a large document go into supplements, which are stored
// as documents of their own, and a lookup counts them for their question. Such a document also has a
// summary, which says what can be added to it in this way (extend.go).

// summary is the record of a document without terms, which is replaced with each addition.
type summary struct {
	_ struct{} `cbor:",toarray"`
	// Read is the log index up to which the state that the question was last read from knew every record.
	Read uint64
	// Supplements are numbered from 1.
	Supplements, MostSupplements int
	// Room is how many more claims may be added.
	Room int
	// Values are the hashes of the values if a sentence has room for them all, and else nil.
	Values []uint64

	Partial, Qualified, HasVectors bool
	// HasWords says that a value is no number.
	HasWords bool
}

func summaryID(id string) string           { return id + "\x00" }
func supplementID(id string, n int) string { return summaryID(id) + strconv.Itoa(n) }

// supplements returns the documents that are no questions, including deleted ones. It must not be changed.
func (s *Snapshot) supplements() *roaring.Bitmap {
	if s.extras == nil {
		extras := roaring.New()
		for i := range s.parts {
			if having := s.parts[i].Postings(flagSupplement); having != nil {
				local := roaring.New()
				having.AddTo(local)
				extras.Or(roaring.AddOffset(local, s.parts[i].base))
			}
		}
		s.extras, s.owners = extras, map[uint32]uint32{}
	}
	return s.extras
}

// toQuestions replaces the supplements in a set by the documents of their questions, and returns the set.
func (s *Snapshot) toQuestions(docs *roaring.Bitmap) *roaring.Bitmap {
	if !docs.Intersects(s.supplements()) {
		return docs
	}
	found := roaring.And(docs, s.supplements())
	docs.AndNot(found)
	for supplement := range roaring.Values(found) {
		if question, live := s.owner(supplement); live {
			docs.Add(question)
		}
	}
	return docs
}

// owner returns the document that one of the supplements belongs to, unless it is deleted.
func (s *Snapshot) owner(supplement uint32) (question uint32, live bool) {
	if question, known := s.owners[supplement]; known {
		return question, true
	}
	p, local := s.locate(supplement)
	if p.Deleted.Contains(local) {
		return 0, false
	}
	id, _ := p.Document(local)
	at, local := s.stored.Locate(id[:bytes.LastIndexByte(id, 0)])
	if at < 0 {
		return 0, false
	}
	s.owners[supplement] = s.parts[at].base + local
	return s.parts[at].base + local, true
}

// summary returns that of the document with an id, or nil.
func (s *Snapshot) summary(id string) *summary {
	if s.supplements().IsEmpty() {
		return nil
	}
	stored, found := s.stored.Find([]byte(summaryID(id)))
	if !found {
		return nil
	}
	decoded := new(summary)
	s.err = cmp.Or(s.err, cbor.Unmarshal(stored, decoded))
	return decoded
}

// supplemented returns the record of a question with the vectors of its supplements too.
func (s *Snapshot) supplemented(doc uint32) record {
	r, id := s.record(doc), string(s.id(doc))
	if sum := s.summary(id); sum != nil && sum.HasVectors {
		for n := 1; n <= sum.Supplements; n++ {
			r.Vectors = append(r.Vectors, s.find(supplementID(id, n)).Vectors...)
		}
	}
	return r
}

// storedDocument is a document without its supplements. The zero value has no terms.
type storedDocument struct {
	part  *segmentPart
	local uint32
}

func (s *Snapshot) storedAs(id string) storedDocument {
	at, local := s.stored.Locate([]byte(id))
	if at < 0 {
		return storedDocument{}
	}
	return storedDocument{&s.parts[at], local}
}

func (d storedDocument) has(term string) bool {
	return d.part != nil && d.part.Postings(term).Has(d.local)
}

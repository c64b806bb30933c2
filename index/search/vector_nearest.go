package search

import (
	"cmp"
	"errors"
	"slices"
	"sync"
	"weak"

	"github.com/RoaringBitmap/roaring/v2"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index/search/segments"
	"github.com/stemedb/stemedb/internal/cluster"
)

// rescored is how many questions with the nearest codes are compared exactly, and
// rescoredEach how many vectors of each.
const (
	rescored     = 1000
	rescoredEach = 32
)

// codeTable holds the codes of one length in one segment, ordered by document.
type codeTable struct {
	docs  []uint32
	codes []uint64
}

// distance returns that of the nearest code of the document that begins at a row, and the row after its last.
func (t codeTable) distance(row int, code []uint64) (distance, end int) {
	distance = 64 * len(code)
	for end = row; end < len(t.docs) && t.docs[end] == t.docs[row]; end++ {
		distance = min(distance, hamming(code, t.codes[end*len(code):]))
	}
	return distance, end
}

// codeCache keeps the tables of each segment, by vector length, from their first use on.
// Segments never change, so deletions and restarts need no care here.
type codeCache struct {
	mu       sync.Mutex
	segments map[weak.Pointer[segments.Segment]]map[int]codeTable
}

// codeTables returns a table for each part, and forgets the segments that are gone.
func (s *Snapshot) codeTables(length int) []codeTable {
	cache := &s.engine.codes
	cache.mu.Lock()
	defer cache.mu.Unlock()
	tables, live := make([]codeTable, len(s.parts)), map[weak.Pointer[segments.Segment]]map[int]codeTable{}
	for i := range s.parts {
		p := &s.parts[i]
		key := weak.Make(p.Segment)
		byLength, ok := cache.segments[key]
		if !ok {
			byLength = s.loadCodes(p)
		}
		live[key], tables[i] = byLength, byLength[length]
	}
	cache.segments = live
	return tables
}

func (s *Snapshot) loadCodes(p *segmentPart) map[int]codeTable {
	byLength, docs := map[int]codeTable{}, roaring.New()
	p.Postings(flagVectors).AddTo(docs)
	for doc := range roaring.Values(docs) {
		for _, v := range s.record(p.base + doc).Vectors {
			t := byLength[v.Len]
			byLength[v.Len] = codeTable{append(t.docs, doc), append(t.codes, v.Code...)}
		}
	}
	for length, t := range byLength { // without the spare capacity
		byLength[length] = codeTable{slices.Clone(t.docs), slices.Clone(t.codes)}
	}
	return byLength
}

// neighbour is the vector of a question that is nearest to the query.
type neighbour struct {
	similarity float64
	// claim carries it, with value. If claim is nil, it is the embedding of the text that
	// has the hash embedded.
	claim    *assertion.Hash
	value    string
	embedded uint64
}

// nearest ranks the allowed documents by cosine, and notes those as neighbours that are similar enough.
func (r *Result) nearest(s *Snapshot, allowed *roaring.Bitmap) ([]ranked, error) {
	code, shortlist, compared := encode(r.query.Vector), newTopK(s, rescored), 0
	offer := func(doc uint32, distance int) {
		if shortlist.admits(-float64(distance)) && allowed.Contains(doc) {
			shortlist.offer(doc, -float64(distance))
			compared++
		}
	}
	tables := s.codeTables(len(r.query.Vector))
	supplemented := s.nearestSupplements(tables, code)
	for i, table := range tables {
		for row := 0; row < len(table.docs); {
			doc := s.parts[i].base + table.docs[row]
			var distance int
			distance, row = table.distance(row, code)
			if other, ok := supplemented[doc]; ok {
				distance = min(distance, other)
				delete(supplemented, doc)
			}
			offer(doc, distance) // a supplement is never allowed
		}
	}
	for doc, distance := range supplemented {
		offer(doc, distance)
	}
	r.NoVectors = compared == 0
	exact := newTopK(s, rescored)
	for _, candidate := range shortlist.sorted() {
		best, err := r.rescore(s.supplemented(candidate.doc), code)
		if err != nil {
			return nil, err
		}
		if best == nil {
			continue
		}
		exact.offer(candidate.doc, best.similarity)
		if best.similarity >= r.query.MinSimilarity {
			r.neighbours[candidate.doc] = best
		}
	}
	return exact.sorted(), nil
}

// nearestSupplements returns the distance of the nearest code in the supplements of each question.
func (s *Snapshot) nearestSupplements(tables []codeTable, code []uint64) map[uint32]int {
	distances := map[uint32]int{}
	for doc := range roaring.Values(s.supplements()) {
		i := s.partOf(doc)
		row, found := slices.BinarySearch(tables[i].docs, doc-s.parts[i].base)
		if !found {
			continue
		}
		question, live := s.owner(doc)
		distance, _ := tables[i].distance(row, code)
		if before, seen := distances[question]; live && (!seen || distance < before) {
			distances[question] = distance
		}
	}
	return distances
}

// rescore compares the vectors of one question exactly; nil if none of them is visible.
func (r *Result) rescore(stored record, code []uint64) (best *neighbour, err error) {
	vectors := slices.DeleteFunc(stored.Vectors, func(v storedVector) bool { return v.Len != len(r.query.Vector) })
	slices.SortStableFunc(vectors, func(a, b storedVector) int { return cmp.Compare(hamming(code, a.Code), hamming(code, b.Code)) })
	for i, compared := 0, 0; i < len(vectors) && compared < rescoredEach; i++ {
		n, vector := neighbour{embedded: stored.Embedded}, stored.Embedding
		if len(vectors[i].Claim) > 0 {
			hash := assertion.Hash(vectors[i].Claim)
			claim, err := r.reader.view.Get(hash)
			if errors.Is(err, cluster.ErrNotFound) { // it has expired, or the index is ahead of the view
				continue
			}
			if err != nil {
				return nil, err
			}
			if !r.query.selects(claim) {
				continue
			}
			n, vector = neighbour{claim: &hash, value: excerpt(spell(claim.Object), nil)}, claim.Vector
		}
		compared++
		n.similarity = cosine(r.query.Vector, vector)
		if best == nil || n.similarity > best.similarity {
			best = &n
		}
	}
	return best, nil
}

package match

import (
	"cmp"
	"context"
	"math"
	"math/bits"
	"slices"

	"github.com/cespare/xxhash/v2"
)

// The work for one record and one source: so many entries of the index are read, so many of the records that they
// name are compared roughly, and so many of those are compared in full and kept.
const (
	entriesRead = 400
	shortlisted = 12
	kept        = 4
)

type neighbour struct {
	record, source int32
	score          float32
}

// index lists the records that have each key, in their order.
type index struct {
	starts, records []int32
}

func (x *index) of(key uint32) []int32 { return x.records[x.starts[key]:x.starts[key+1]] }

// keys appends a record's pieces, and hashes of what stays rare among millions of records: its words, all of them
// together, and its rarest words combined with each other, its place, its numbers and the values that must be equal.
func (m *matcher) keys(keys []uint32, r *record) []uint32 {
	if r.repeats || !slices.ContainsFunc(r.cells, has) {
		return keys
	}
	shift := 64 - bits.Len(uint(len(m.records))*32+1024)
	mix := func(a, b uint64) uint64 {
		return (bits.RotateLeft64(a*0x9e3779b97f4a7c15, 29) ^ b) * 0xbf58476d1ce4e5b9
	}
	add := func(hash uint64) { keys = append(keys, uint32(len(m.spread))+uint32(hash>>shift)) }
	var whole uint64
	rare, others := make([]uint64, 0, 64), make([]uint64, 0, 8)
	for _, t := range r.pieces {
		keys = append(keys, t.id)
	}
	for _, t := range r.words {
		hash := mix(uint64(t.id), 1)
		whole += hash
		if count := m.vocabulary.words[t.id].count; count > 1 {
			add(hash)
			rare = append(rare, uint64(count)<<32|uint64(t.id))
		}
	}
	for i, c := range m.columns {
		switch x := float64(r.cells[i]); {
		case c.kind <= date || c.kind == longitude || math.IsNaN(x):
		case c.kind == latitude:
			for k, size := range []float64{0.002, 0.005, 0.02, 0.05, 0.5} { // in degrees; the grids have different edges
				cell := mix(mix(uint64(k), uint64(int64((x+90)/size+0.37*float64(k)))), uint64(int64((float64(r.cells[i+1])+180)/size+0.37*float64(k))))
				add(cell)
				if size == 0.5 {
					others = append(others, cell)
				}
			}
		default:
			others = append(others, mix(uint64(i), math.Float64bits(x)>>29))
			add(others[len(others)-1])
		}
	}
	for _, value := range r.equal {
		if value != "" {
			others = append(others, xxhash.Sum64String(value))
		}
	}
	slices.Sort(rare)
	rare = rare[:min(len(rare), 5)]
	for i, a := range rare {
		for _, b := range rare[:i] {
			add(mix(a, b))
		}
		for _, b := range others {
			add(mix(a, b))
		}
	}
	for _, b := range others {
		whole += b
	}
	add(mix(whole, 2))
	return keys
}

func (m *matcher) newIndex() *index {
	x := &index{starts: make([]int32, len(m.spread)+1<<bits.Len(uint(len(m.records))*32+1024)+1)}
	var keys []uint32
	for i := range m.records {
		for _, key := range m.keysInto(&keys, i) {
			x.starts[key]++
		}
	}
	for key := 1; key < len(x.starts); key++ {
		x.starts[key] += x.starts[key-1]
	}
	x.records = make([]int32, x.starts[len(x.starts)-1])
	for i := len(m.records) - 1; i >= 0; i-- {
		for _, key := range m.keysInto(&keys, i) {
			x.starts[key]--
			x.records[x.starts[key]] = int32(i)
		}
	}
	return x
}

func (m *matcher) keysInto(buffer *[]uint32, i int) []uint32 {
	*buffer = m.keys((*buffer)[:0], &m.records[i])
	return *buffer
}

// search finds the records that share rare keys with one record after another.
type search struct {
	*matcher
	index *index
	votes []float32 // by record
	keys  []uint32
	order []uint64
	found []int32
	best  [][]neighbour // by source
}

func (m *matcher) findNeighbours(ctx context.Context) error {
	s := &search{matcher: m, index: m.newIndex(), votes: make([]float32, len(m.records)), best: make([][]neighbour, len(m.sources))}
	s.measureNearness()
	var all []neighbour
	for i := range m.records {
		if err := ctx.Err(); err != nil {
			return err
		}
		a := &m.records[i]
		if a.repeats {
			a.neighbours = []neighbour{{int32(i - 1), a.source, float32(m.compare(a, &m.records[i-1]))}}
			continue
		}
		done := m.focus(a)
		all = all[:0]
		for _, list := range s.shortlist(i) {
			for k, n := range list {
				b := &m.records[n.record]
				list[k].score = float32(m.withNumbers(a, b, m.cosine(a, b)))
			}
			slices.SortStableFunc(list, bySimilarity)
			list = list[:min(len(list), kept)]
			for k, n := range list {
				b := &m.records[n.record]
				list[k].score = float32(m.withNumbers(a, b, m.withWords(a, b, m.cosine(a, b))))
			}
			slices.SortStableFunc(list, bySimilarity)
			all = append(all, list...)
		}
		done()
		a.neighbours = slices.Clone(all)
	}
	return nil
}

func bySimilarity(a, b neighbour) int { return cmp.Compare(b.score, a.score) }

// shortlist returns, for each source, the records that share the most with one record. It reads the rarest keys first.
func (s *search) shortlist(i int) [][]neighbour {
	s.order, s.found = s.order[:0], s.found[:0]
	for _, key := range s.keysInto(&s.keys, i) {
		if n := len(s.index.of(key)); n > 1 {
			s.order = append(s.order, uint64(n)<<32|uint64(key))
		}
	}
	slices.Sort(s.order)
	budget := entriesRead * min(max(len(s.sources), 2), 10)
	for _, entry := range s.order {
		list := s.index.of(uint32(entry))
		vote := float32(bits.Len(uint(len(s.records)/len(list))) + 1)
		if len(list) > budget { // the records around this one begin with the same text
			at, _ := slices.BinarySearch(list, int32(i))
			list = list[min(max(at-budget/2, 0), len(list)-budget):][:budget]
		}
		for _, other := range list {
			if s.votes[other] == 0 {
				s.found = append(s.found, other)
			}
			s.votes[other] += vote
		}
		budget -= len(list)
		if budget == 0 {
			break
		}
	}
	for k := range s.best {
		s.best[k] = s.best[k][:0]
	}
	// Of equal records the nearest in order win, so that any number of duplicates form one chain.
	ahead := func(a, b neighbour) bool {
		return a.score > b.score || a.score == b.score && max(int(a.record)-i, i-int(a.record)) < max(int(b.record)-i, i-int(b.record))
	}
	for _, other := range s.found {
		n := neighbour{other, s.sourceOf[other], s.votes[other]}
		s.votes[other] = 0
		list := s.best[n.source]
		if int(other) == i || len(list) == shortlisted && !ahead(n, list[shortlisted-1]) || unequal(s.records[i].equal, s.records[other].equal) {
			continue
		}
		list = append(list[:min(len(list), shortlisted-1)], n)
		for k := len(list) - 1; k > 0 && ahead(n, list[k-1]); k-- {
			list[k], list[k-1] = list[k-1], n
		}
		s.best[n.source] = list
	}
	return s.best
}

func unequal(a, b []string) bool {
	for i := range min(len(a), len(b)) {
		if a[i] != b[i] && a[i] != "" && b[i] != "" {
			return true
		}
	}
	return false
}

// measureNearness learns from records with the same texts whether the places are shops or cities.
func (s *search) measureNearness() {
	column := slices.IndexFunc(s.columns, func(c column) bool { return c.kind == latitude })
	var distances []float64
	for i := 0; column >= 0 && i < len(s.records); i += len(s.records)/2000 + 1 {
		a, nearest := &s.records[i], math.Inf(1)
		done := s.focus(a)
		for source, list := range s.shortlist(i) {
			for _, n := range list {
				b := &s.records[n.record]
				if d := kilometres(a, b, column); d < nearest && (int32(source) != a.source || s.sources[source].duplicates) && s.cosine(a, b) > 0.8 {
					nearest = d
				}
			}
		}
		// Sources that copied a place from each other say nothing about those that did not.
		done()
		if nearest > 0.001 && nearest < 100 {
			distances = append(distances, nearest)
		}
	}
	slices.Sort(distances)
	if len(distances) >= 10 {
		s.nearKm = max(0.05, 4*distances[len(distances)/2])
	}
}

package index

import (
	"bytes"
	"encoding/binary"
	"slices"
)

// weight is what the conflict of a question needs to know of one of its values. Nearly every claim
// moves that conflict, so the supportCache lists the weights of a question under one key, and the
// writer need not read the sums of each value.
type weight struct {
	alike uint64 // as in sums
	// one and many are the support without decay where values exclude each other and where they
	// do not, or unstated.
	one, many float64
}

// unstated is the support of a value that no statement counts for.
const unstated = -1

// cachedWeights exists only in the cache: question → id and weight of each value, by id.
const cachedWeights = 'W'

// listedLen is the length of a value in that list.
const listedLen = len(valueID{}) + 3*8

func (s *sums) weight() weight {
	support := func(t *tally) float64 {
		if t.empty() {
			return unstated
		}
		return t.support()
	}
	return weight{alike: s.alike, one: support(&s.one), many: support(s.all())}
}

func (w weight) append(b []byte) []byte {
	return appendFloat(appendFloat(binary.BigEndian.AppendUint64(b, w.alike), w.one), w.many)
}

func decodeListed(b []byte) (valueID, weight) {
	w := b[len(valueID{}):]
	return valueID(b), weight{alike: binary.BigEndian.Uint64(w), one: float(w[8:]), many: float(w[16:])}
}

// weights returns the list of a question, if the cache has all of it. It is given up once it has
// grown beyond fewValues.
func (c *supportCache) weights(question seq) (list []byte, known bool) {
	return c.list(supportKey(cachedWeights, question[:]), fewValues*listedLen)
}

// noteSums updates the list of a question with the sums of a value, which are empty if it was deleted.
func (c *supportCache) noteSums(question seq, id valueID, raw []byte) error {
	list, known := c.weights(question)
	if !known {
		return nil
	}
	listed := make([]byte, 0, listedLen)
	if len(raw) > 0 {
		var s sums
		if err := s.read(numbers{b: raw, skipSums: true}); err != nil {
			return err
		}
		listed = s.weight().append(append(listed, id[:]...))
	}
	at := 0
	for at < len(list) && bytes.Compare(list[at:][:len(id)], id[:]) < 0 {
		at += listedLen
	}
	end := at
	if bytes.HasPrefix(list[at:], id[:]) {
		end += listedLen
	}
	c.scratch = slices.Replace(append(c.scratch[:0], list...), at, end, listed...)
	c.store(supportKey(cachedWeights, question[:]), c.scratch)
	return nil
}

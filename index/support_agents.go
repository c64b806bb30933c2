package index

import (
	"encoding/binary"
	"errors"
	"slices"

	"github.com/cockroachdb/pebble/v2"
)

// agentRecord is what an agent says on a question: how many values it gives, and on how many sources it gives the
// first of them. The counts of its other values have keys of their own.
type agentRecord struct {
	values uint64
	first  valueID
	on     sourceCounts

	was    uint64                    // values when the record was read
	others map[valueID]*sourceCounts // those that the batch has looked up
}

// sourceCounts says on how many sources an agent states a value, for each way of counting (valueSums). was is the
// stored value of many.
type sourceCounts struct{ one, many, was uint64 }

func (r *agentRecord) encode() []byte {
	return r.on.append(append(binary.AppendUvarint(make([]byte, 0, 24), r.values), r.first[:]...))
}

func decodeAgent(b []byte) (r agentRecord, err error) {
	n := numberReader{b: b}
	r.values = n.uvarint()
	copy(r.first[:], n.take(uint64(len(r.first))))
	r.on.one, r.on.many = n.uvarint(), n.uvarint()
	r.on.was = r.on.many
	return r, n.err
}

func (s sourceCounts) append(b []byte) []byte {
	return binary.AppendUvarint(binary.AppendUvarint(b, s.one), s.many)
}

func decodeSources(b []byte) (s sourceCounts, err error) {
	n := numberReader{b: b}
	s.one, s.many = n.uvarint(), n.uvarint()
	s.was = s.many
	return s, n.err
}

// agentOf returns what the batch knows of an agent on a question, which begins with the
// value if it has said nothing.
func (b *Batch) agentOf(k []byte, v valueID) (*agentRecord, error) {
	if known := b.agents[string(k)]; known != nil {
		return known, nil
	}
	r := agentRecord{first: v}
	raw, err := b.seek(k)
	if err == nil {
		r, err = decodeAgent(raw)
	}
	if err != nil && !errors.Is(err, pebble.ErrNotFound) {
		return nil, b.db.checkCorruption(err)
	}
	r.was = r.values
	b.agents[string(k)] = &r
	return &r, nil
}

// sourcesOf returns on how many sources the agent states a value.
func (r *agentRecord) sourcesOf(b *Batch, k []byte, v valueID) (*sourceCounts, error) {
	if r.first == v {
		return &r.on, nil
	}
	if known := r.others[v]; known != nil {
		return known, nil
	}
	s := new(sourceCounts)
	raw, err := b.seek(slices.Concat(k, v[:]))
	if err == nil {
		*s, err = decodeSources(raw)
	}
	if err != nil && !errors.Is(err, pebble.ErrNotFound) {
		return nil, b.db.checkCorruption(err)
	}
	if r.others == nil {
		r.others = map[valueID]*sourceCounts{}
	}
	r.others[v] = s
	return s, nil
}

// countAgent keeps on how many sources an agent states a value, and by that how many
// agents do.
func (b *Batch) countAgent(who *agentOnSource, v valueID, l statementLayer, there bool) error {
	k := supportKey(supportAgent, who.question[:], who.agent[:])
	record, err := b.agentOf(k, v)
	if err != nil {
		return err
	}
	on, err := record.sourcesOf(b, k, v)
	if err != nil {
		return err
	}
	s, err := b.sumsOf(who.question, v, nil)
	if err != nil {
		return err
	}
	was, by := *on, uint64(1)
	if !there {
		by = ^uint64(0)
	}
	on.many += by
	if l == layerCurrent {
		on.one += by
	}
	if by := presenceChange(was.many, on.many); by != presenceChange(was.one, on.one) {
		s.separateMany()
		s.many.keys += by
	} else if s.many != nil {
		s.many.keys += by
	}
	s.one.keys += presenceChange(was.one, on.one)
	record.values += presenceChange(was.many, on.many)
	return nil
}

// presenceChange is 1 if a number rises from 0, −1 if it falls to 0, and 0 otherwise.
func presenceChange(was, now uint64) uint64 {
	switch {
	case was == 0 && now > 0:
		return 1
	case was > 0 && now == 0:
		return ^uint64(0)
	}
	return 0
}

// writeAgents stores what the batch has changed of agents.
func (b *Batch) writeAgents() error {
	put := func(k, value []byte, there bool) error {
		if there {
			return b.writeOnly.Set(k, value, nil)
		}
		return b.writeOnly.Delete(k, nil)
	}
	for name, r := range b.agents {
		k := []byte(name)
		question, agent := k[2:2+seqLen], k[2+seqLen:]
		split := func(v valueID) []byte {
			return supportKey(supportSplit, question, []byte{supportAgent}, v[:], agent)
		}
		err := put(k, r.encode(), r.values > 0)
		if splits := r.values > 1 && r.on.many > 0; splits != (r.was > 1 && r.on.was > 0) {
			err = errors.Join(err, put(split(r.first), nil, splits))
		}
		for v, s := range r.others {
			err = errors.Join(err, put(slices.Concat(k, v[:]), s.append(nil), s.many > 0))
			if splits := s.many > 0; splits != (s.was > 0) {
				err = errors.Join(err, put(split(v), nil, splits))
			}
		}
		if err != nil {
			return err
		}
	}
	return nil
}

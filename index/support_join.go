package index

import (
	"cmp"
	"errors"
	"fmt"

	"github.com/stemedb/stemedb/assertion"
)

// join lets values count for others, positions[i] being the one that the value i counts
// for. It returns which were joined, by the value that they count for, nil if none
// were; false if too much would have to be read.
//
// Sums add up but for sources that give several of the values, of which the strongest
// claim counts, and for agents that state several.
func (c *supportCounter) join(positions []int) (joined map[assertion.ObjectValue][]assertion.ObjectValue, ok bool, err error) {
	values := c.values[:0:0]
	for _, v := range c.values {
		if !v.tally.empty() {
			values = append(values, v)
		}
	}
	for i, idx := range positions {
		v, into := values[i], values[idx]
		if i != idx {
			if joined == nil {
				joined = map[assertion.ObjectValue][]assertion.ObjectValue{}
			}
			v.into = into
			into.tally.merge(v.tally)
			if v.imported != nil {
				into.imported = cmp.Or(into.imported, new(tally))
				into.imported.merge(v.imported)
			}
			joined[into.object] = append(joined[into.object], v.object)
		}
	}
	if joined == nil {
		return nil, true, nil
	}
	for _, kind := range []byte{supportSource, supportAgent} {
		split, err := c.mayGiveSeveral(kind)
		if err != nil || len(split) > maxSplit {
			return nil, false, err
		}
		for id := range split {
			if kind == supportSource {
				err = c.joinSource(id)
			} else {
				err = c.joinAgent(assertion.AgentID(id))
			}
			if err != nil {
				return nil, false, err
			}
		}
	}
	return joined, true, nil
}

// mayGiveSeveral returns the sources or agents that may give several of the values that count as one. Those are
// all that give a value which counts for another. It stops when there are too many.
func (c *supportCounter) mayGiveSeveral(kind byte) (map[[32]byte]struct{}, error) {
	found := map[[32]byte]struct{}{}
	for _, v := range c.values {
		if v.into == nil {
			continue
		}
		prefix := supportKey(supportSplit, c.question[:], []byte{kind}, v.id[:])
		err := c.each(prefix, func(k, _ []byte) error {
			if len(k) != len(prefix)+len(assertion.Hash{}) {
				return fmt.Errorf("%w: key %x", ErrCorrupt, k)
			}
			found[[32]byte(k[len(prefix):])] = struct{}{}
			if len(found) > maxSplit {
				return errStop
			}
			return nil
		})
		if errors.Is(err, errStop) {
			return found, nil
		}
		if err != nil {
			return nil, err
		}
	}
	return found, nil
}

// joinSource lets a source that gives several values count once for those that count
// as one.
func (c *supportCounter) joinSource(source assertion.Hash) error {
	if _, gone := c.retracted[source]; gone {
		return nil
	}
	strongestOf := map[*countedValue][]strongestStatement{}
	err := c.eachSourceSupport(source, func(v *countedValue, t *strongestStatement) error {
		if v.into != nil {
			v = v.into
		}
		strongestOf[v] = append(strongestOf[v], *t)
		return nil
	})
	if err != nil {
		return err
	}
	for v, several := range strongestOf {
		imported := false
		if v.imported != nil && len(several) > 1 {
			if imported, _, err = c.importsAll(source); err != nil {
				return err
			}
		}
		strongest := several[0]
		for i := range several[1:] {
			strongest.merge(&several[1+i])
		}
		for i := range several {
			if err := v.replaceSource(&several[i], &strongestStatement{}, imported); err != nil {
				return err
			}
		}
		if err := v.replaceSource(&strongestStatement{}, &strongest, imported); err != nil {
			return err
		}
	}
	return nil
}

// eachSourceSupport reads what a source that gives several values adds to each.
func (c *supportCounter) eachSourceSupport(source assertion.Hash, visit func(*countedValue, *strongestStatement) error) error {
	prefix := supportKey(supportBySource, c.question[:], source[:])
	return c.each(prefix, func(k, value []byte) error {
		s, err := decodeSourceSupport(value)
		if err != nil {
			return err
		}
		v := c.byID[valueID(k[len(prefix):])]
		if v == nil {
			return fmt.Errorf("%w: a source gives the unknown value %x", ErrCorrupt, k[len(prefix):])
		}
		t := &s.one
		if c.many {
			t = &s.many
		}
		if t.n == 0 {
			return nil
		}
		return visit(v, t)
	})
}

// joinAgent lets an agent that gives several values count once for those that count
// as one.
func (c *supportCounter) joinAgent(agent assertion.AgentID) error {
	counts := map[*countedValue]uint64{}
	err := c.opinions(agent, func(id valueID, on uint64) {
		if v := c.byID[id]; v != nil && on > c.retractedStatements[agentValue{agent, id}] {
			if v.into != nil {
				v = v.into
			}
			counts[v]++
		}
	})
	for v, n := range counts {
		v.tally.keys -= n - 1
	}
	return err
}

// opinions reads the values that an agent states, and on how many sources.
func (c *supportCounter) opinions(agent assertion.AgentID, visit func(id valueID, on uint64)) error {
	prefix := supportKey(supportAgent, c.question[:], agent[:])
	return c.each(prefix, func(k, value []byte) error {
		var id valueID
		var on sourceCounts
		var err error
		if len(k) == len(prefix) {
			var first agentRecord
			first, err = decodeAgent(value)
			id, on = first.first, first.on
		} else {
			id = valueID(k[len(prefix):])
			on, err = decodeSources(value)
		}
		if err != nil {
			return err
		}
		if c.many {
			visit(id, on.many)
		} else {
			visit(id, on.one)
		}
		return nil
	})
}

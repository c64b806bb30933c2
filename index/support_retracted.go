package index

import (
	"bytes"
	"errors"
	"fmt"

	"github.com/cockroachdb/pebble/v2"

	"github.com/stemedb/stemedb/assertion"
)

// subtractRetracted takes out what retracted sources add to the values, and reports
// whether there is any such source. So a retraction costs nothing when it is made,
// however many claims it touches.
func (c *supportCounter) subtractRetracted() (found bool, err error) {
	if c.view.db.used.lacks(aboutRetracted) {
		return false, nil
	}
	c.retracted, c.retractedStatements = map[assertion.Hash]struct{}{}, map[agentValue]uint64{}
	aged := map[valueAndClass]struct{}{}
	_, err = c.sourcesWith(aboutRetracted, func(source assertion.Hash, record []byte) error { return c.subtractSource(source, record, aged) })
	if err != nil {
		return true, err
	}
	return len(c.retracted) > 0, c.recomputeAfterRetraction(aged)
}

// sourcesWith visits the sources of the question that have a lookup of one kind, and returns how many it
// has looked at. It walks both lists side by side, each skipping to the next source that the other has,
// so it costs as much as the shorter of the two.
func (c *supportCounter) sourcesWith(about byte, visit func(source assertion.Hash, record []byte) error) (looked int, err error) {
	listed, own := lookup(about), supportKey(supportSource, c.question[:])
	all, err := c.view.snapshot.NewIter(&pebble.IterOptions{LowerBound: listed, UpperBound: upperBound(listed)})
	if err != nil {
		return 0, err
	}
	defer func() { err = errors.Join(err, all.Error(), all.Close()) }()
	if !all.First() {
		return 0, nil
	}
	here, err := c.view.snapshot.NewIter(&pebble.IterOptions{LowerBound: own, UpperBound: upperBound(own)})
	if err != nil {
		return 0, err
	}
	defer func() { err = errors.Join(err, here.Error(), here.Close()) }()
	for more := here.First(); more; looked++ {
		source, other := here.Key()[len(own):], all.Key()[len(listed):]
		other = other[:min(len(other), len(source))]
		switch n := bytes.Compare(source, other); {
		case n < 0:
			more = here.SeekGE(append(bytes.Clone(own), other...))
		case n > 0:
			more = all.SeekGE(append(bytes.Clone(listed), source...))
		default:
			if err := visit(assertion.Hash(source), here.Value()); err != nil {
				return looked, err
			}
			more = here.Next()
		}
	}
	return looked, nil
}

// valueAndClass is a value and a source class.
type valueAndClass struct {
	value valueID
	class assertion.SourceClass
}

// subtractSource takes out one source.
func (c *supportCounter) subtractSource(source assertion.Hash, record []byte, aged map[valueAndClass]struct{}) error {
	c.retracted[source] = struct{}{}
	silence := func(agent assertion.AgentID, st *statement) {
		if st.silent {
			return
		}
		aged[valueAndClass{st.value, st.class}] = struct{}{}
		c.retractedStatements[agentValue{agent, st.value}]++
	}
	r, err := decodeSource(record)
	if err != nil {
		return err
	}
	if r.kept == 0 {
		silence(r.agent, &r.only)
		if r.only.silent {
			return nil
		}
		v := c.byID[r.only.value]
		if v == nil {
			return fmt.Errorf("%w: a source gives the unknown value %x", ErrCorrupt, r.only.value)
		}
		return v.tally.replaceSource(&sourceSupportOf(&r.only).one, &strongestStatement{})
	}
	if err := c.eachSourceSupport(source, func(v *countedValue, t *strongestStatement) error {
		return v.tally.replaceSource(t, &strongestStatement{})
	}); err != nil {
		return err
	}
	for l, what := range [layers]byte{supportCurrent, supportReplaced} {
		if statementLayer(l) == layerReplaced && !c.many {
			break
		}
		prefix := supportKey(what, c.question[:], source[:])
		err := c.each(prefix, func(k, value []byte) error {
			st, err := decodeStatement(value)
			if err == nil {
				silence(assertion.AgentID(k[len(prefix):len(prefix)+len(assertion.AgentID{})]), &st)
			}
			return err
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// recomputeAfterRetraction works out two figures without the retracted sources: the newest claim of each value,
// and the agents that state it on other sources.
func (c *supportCounter) recomputeAfterRetraction(aged map[valueAndClass]struct{}) error {
	for b := range aged {
		v := c.byID[b.value]
		newest := uint64(0)
		for l := range layers {
			if l == layerReplaced && !c.many {
				break
			}
			prefix := memberOf(c.question, b.value, l, b.class)
			err := c.each(prefix, func(k, source []byte) error {
				if _, gone := c.retracted[assertion.Hash(source)]; gone {
					return nil
				}
				newest = max(newest, orderKey(k[len(prefix):len(prefix)+orderLen]).timestamp())
				return errStop
			})
			if err != nil && !errors.Is(err, errStop) {
				return err
			}
		}
		v.tally.tiers[b.class].newest = newest
	}
	agents := map[assertion.AgentID]struct{}{}
	for o := range c.retractedStatements {
		agents[o.agent] = struct{}{}
	}
	for agent := range agents {
		err := c.opinions(agent, func(id valueID, on uint64) {
			if on > 0 && on == c.retractedStatements[agentValue{agent, id}] {
				c.byID[id].tally.keys--
			}
		})
		if err != nil {
			return err
		}
	}
	return nil
}

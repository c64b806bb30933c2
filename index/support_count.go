package index

import (
	"bytes"
	"errors"
	"fmt"
	"slices"

	"github.com/cockroachdb/pebble/v2"

	"github.com/stemedb/stemedb/assertion"
)

// maxSplit is how many sources and agents are looked at that may give several of the
// values which count as one.
const maxSplit = 10_000

// maxQualified is how many claims with a period or a denial are looked at.
const maxQualified = 1024

// Support counts the visible claims on a question at a time, not before the last
// commit, from sums or a short inline list: its cost grows with the distinct values, not with the
// claims. It equals assertion.Count over them within 1e-9.
//
// It reports false where sums cannot answer, so that the claims have to be read: a past
// state, another half-life than those of the classes, agents as voices, claims that hold
// at that time and not always or deny a value, retracted sources together with derived claims,
// a source of whose hearsay on the question only some is imported,
// derived claims that are still looked at, a change of keys whose claims are still counted again,
// and more than 10,000 sources and agents that may give several of the values that are joined. If the
// caller asks for that, it also reports false for lists, copies and claims after a log index. Claims from
// named texts are among those copies, and passages are never counted here.
// Confidences below 2^-96 add nothing.
func (v *View) Support(subject, predicate string, at uint64, how assertion.Counting) (*assertion.Tally, bool, error) {
	return v.support(subject, predicate, at, how, true)
}

// StatedValues returns the values of the visible claims on a question, including those that have been replaced, are
// denied or hold only for a time. It reports false where Support would for another reason than a period or a denial.
func (v *View) StatedValues(subject, predicate string) (values []assertion.ObjectValue, ok bool, err error) {
	t, ok, err := v.support(subject, predicate, 0, assertion.Counting{Many: true}, false)
	if err != nil || !ok {
		return nil, false, err
	}
	for i := range t.Values {
		values = append(values, t.Values[i].Object)
	}

	visited := 0
	ok, err = v.WalkQualified(assertion.Question{Subject: subject, Predicate: predicate}, func(c *assertion.Claim) bool {
		if !c.SourceRetracted {
			values = append(values, c.Object)
		}
		visited++
		return visited <= maxQualified
	})
	return values, ok && visited <= maxQualified, err
}

// support is Support. Without withQualified, it ignores the claims with a period or a denial.
func (v *View) support(subject, predicate string, at uint64, how assertion.Counting, withQualified bool) (t *assertion.Tally, ok bool, err error) {
	t = &assertion.Tally{Subject: subject, Predicate: predicate, At: at}
	if v.known != nil || v.recounting() || how.Agents || assertion.IsPassage(predicate) || !how.Decay.ByClass() && !how.Decay.None() && how.Decay != assertion.HearsayDecay() {
		return nil, false, nil
	}
	raw, err := v.db.get(v.snapshot, questionStateKey(question(subject, predicate)))
	if errors.Is(err, pebble.ErrNotFound) {
		return t, true, nil
	}
	if err != nil {
		return nil, false, err
	}
	about, err := decodeQuestionState(raw)
	if err != nil {
		return nil, false, v.db.checkCorruption(err)
	}
	if about.pendingOriginals > 0 {
		return nil, false, nil
	}
	c := supportCounter{view: v, asked: assertion.Question{Subject: subject, Predicate: predicate}, question: about.id, many: how.Many}
	defer func() { err = errors.Join(err, v.db.checkCorruption(c.close())) }()
	if about.qualified > 0 && withQualified {
		var holds bool
		if t.Elsewhen, holds, err = c.countQualified(at); err != nil || holds {
			return nil, false, v.db.checkCorruption(err)
		}
	}
	at = max(at, v.head.applied.CommittedAt)
	if about.inline {
		return v.countInline(t, about.inlineList, at, how)
	}
	if err := c.read(); err != nil {
		return nil, false, v.db.checkCorruption(err)
	}
	if ok, err := c.suffices(subject, predicate, &about, how); err != nil || !ok {
		return nil, false, err
	}
	if !how.NoListsOrCopies {
		if found, err := v.hasRetractedText(subject, predicate); err != nil || found {
			return nil, false, err
		}
	}
	retracted, err := c.subtractRetracted()
	if err != nil {
		return nil, false, v.db.checkCorruption(err)
	}
	if retracted {
		if derived, err := v.db.hasPrefix(v.snapshot, supportKey(supportDerived, about.id[:])); err != nil || derived {
			return nil, false, err
		}
	}
	if how.Decay == assertion.HearsayDecay() {
		err = c.findImported(how.NoListsOrCopies)
	}
	if errors.Is(err, errPartlyImported) {
		return nil, false, nil
	}
	if err == nil {
		t.Values, err = c.tallies(how.Decay, at)
	}
	if err != nil {
		return nil, false, v.db.checkCorruption(err)
	}
	if how.Join == nil {
		return t, true, nil
	}
	joined, ok, err := c.join(how.Join(t.Values))
	if err != nil || !ok {
		return nil, false, v.db.checkCorruption(err)
	}
	t.Others = joined
	if joined != nil {
		t.Values, err = c.tallies(how.Decay, at)
	}
	return t, err == nil, v.db.checkCorruption(err)
}

// supportCounter reads the support of the values of one question from the stored sums.
type supportCounter struct {
	view     *View
	asked    assertion.Question
	question seq
	many     bool
	values   []*countedValue // in the order of their canonical bytes
	byID     map[valueID]*countedValue
	// replaced says that an agent may have given several values on one source.
	replaced bool
	// retracted are the retracted sources with claims on the question. retractedStatements counts on how many of
	// them an agent states a value.
	retracted           map[assertion.Hash]struct{}
	retractedStatements map[agentValue]uint64
	// iter is the iterator of each.
	iter *pebble.Iterator
}

type agentValue struct {
	agent assertion.AgentID
	value valueID
}

// countedValue is one value with its support.
type countedValue struct {
	id     valueID
	object assertion.ObjectValue
	tally  *tally
	// imported is the part of the tally that is from imported claims. It is nil if there is none, or
	// if that does not matter.
	imported *tally
	// newest is the newest timestamp of its statements, replaced ones too.
	newest uint64
	// into is the value that this one counts for, nil for its own.
	into *countedValue
}

func (c *supportCounter) of(s *valueSums) *tally {
	if c.many {
		return s.all()
	}
	return &s.one
}

// read reads the values. It seeks the support of each: that of a value that claims
// keep changing has many versions in memory, and an iterator that goes from one to the
// next goes past all of them.
func (c *supportCounter) read() error {
	c.byID = map[valueID]*countedValue{}
	prefix := supportKey(supportValue, c.question[:])
	var ids []valueID
	err := c.each(prefix, func(k, _ []byte) error {
		if len(k) != len(prefix)+len(valueID{}) {
			return fmt.Errorf("%w: value %x", ErrCorrupt, k)
		}
		ids = append(ids, valueID(k[len(prefix):]))
		return nil
	})
	if err != nil || len(ids) == 0 {
		return err
	}
	prefix = supportKey(supportSums, c.question[:])
	it, err := c.view.snapshot.NewIter(&pebble.IterOptions{LowerBound: prefix, UpperBound: upperBound(prefix)})
	if err != nil {
		return err
	}
	for _, id := range ids {
		k := append(prefix[:len(prefix):len(prefix)], id[:]...)
		if !it.SeekGE(k) || !bytes.Equal(it.Key(), k) {
			err = errors.Join(it.Error(), fmt.Errorf("%w: value %x has no support", ErrCorrupt, id))
			break
		}
		if err = c.view.meter.Add(len(it.Value())); err != nil {
			break
		}
		s := new(valueSums)
		if err = s.decode(it.Value()); err != nil {
			break
		}
		one := &countedValue{id: id, tally: c.of(s)}
		for i := range s.all().tiers {
			one.newest = max(one.newest, s.all().tiers[i].newest)
		}
		if one.object, err = s.object(); err != nil {
			break
		}
		c.byID[id], c.replaced = one, c.replaced || s.many != nil
		if !one.tally.empty() {
			c.values = append(c.values, one)
		}
	}
	slices.SortFunc(c.values, func(a, b *countedValue) int { return a.object.Compare(b.object) })
	return errors.Join(err, it.Error(), it.Close())
}

// each walks the keys below a prefix. It is not called from within visit.
func (c *supportCounter) each(prefix []byte, visit func(k, value []byte) error) (err error) {
	if c.iter == nil {
		if c.iter, err = c.view.snapshot.NewIter(&pebble.IterOptions{LowerBound: prefix, UpperBound: upperBound(prefix)}); err != nil {
			return err
		}
	} else {
		c.iter.SetBounds(prefix, upperBound(prefix))
	}
	for ok := c.iter.First(); ok && err == nil; ok = c.iter.Next() {
		err = visit(c.iter.Key(), c.iter.Value())
	}
	return errors.Join(err, c.iter.Error())
}

func (c *supportCounter) close() error {
	if c.iter == nil {
		return nil
	}
	return c.iter.Close()
}

// countQualified counts the claims with a period or a denial, which are not in the sums. If one of them holds at
// the given time, or may end a fact that is in the sums, those cannot answer. It assumes that without looking if there are very many.
func (c *supportCounter) countQualified(at uint64) (n int, holds bool, err error) {
	looked := 0
	err = c.each(supportKey(supportQualified, c.question[:]), func(k, _ []byte) error {
		o, err := orderAtEnd(k)
		if err != nil {
			return err
		}
		claim, err := c.view.peek(o.seq())
		looked++
		switch {
		case err != nil:
		case looked > maxQualified || !claim.SourceRetracted && (claim.Qualifiers().HoldsAt(at) || claim.ReportsEnd()):
			holds, err = true, errStop
		case !claim.SourceRetracted:
			n++
		}
		return err
	})
	if errors.Is(err, errStop) {
		err = nil
	}
	return n, holds, err
}

func (c *supportCounter) tallies(decay assertion.Decay, at uint64) (out []assertion.ValueTally, _ error) {
	for _, v := range c.values {
		if v.into == nil && !v.tally.empty() {
			one, err := v.at(decay, at)
			if err != nil {
				return nil, err
			}
			out = append(out, one)
		}
	}
	return out, nil
}

package index

import (
	"bytes"
	"errors"
	"fmt"
	"slices"

	"github.com/cockroachdb/pebble/v2"

	"github.com/stemedb/stemedb/assertion"
)

// What follows is how versions that write command format 2 read the aggregates that
// are kept for them.

// Tally returns the support of every value of a question at a time, from the
// aggregates: its cost grows with the distinct values and tiers, not with the
// claims. It covers the visible claims without any filter and equals
// assertion.NewTally over them within 1e-9.
//
// Voices on retracted sources are taken out as they are read, so that a
// retraction costs nothing when it is made, however many claims it touches.
func (v *View) Tally(subject, predicate string, at uint64) (*assertion.Tally, error) {
	if v.known != nil {
		return nil, errors.New("aggregates are those of the newest state: scan for an earlier one")
	}
	tally := &assertion.Tally{Subject: subject, Predicate: predicate, At: at}
	q := question(subject, predicate)
	gone, err := v.retractedVoices(q)
	if err != nil {
		return nil, err
	}
	values, err := v.db.values(v.snapshot, q)
	if err != nil {
		return nil, err
	}
	err = v.db.eachBucket(v.snapshot, q, values, func(value *valueOf, b *bucket) error {
		object, err := assertion.DecodeObject(value.object)
		if err != nil {
			return fmt.Errorf("%w: %w", ErrCorrupt, err)
		}
		if err := v.takeRetracted(q, value.key, b, gone); err != nil || b.empty() {
			return err
		}
		support, err := v.support(q, value.key, b, at, gone)
		if err != nil {
			return err
		}
		support.Object = object
		tally.Values = append(tally.Values, support)
		return nil
	})
	if err != nil {
		return nil, err
	}
	slices.SortFunc(tally.Values, func(a, b assertion.ValueTally) int {
		return bytes.Compare(a.Object.Canonical(), b.Object.Canonical())
	})
	return tally, nil
}

// support evaluates a bucket at a time. Claims later than that time have not
// aged: their exact contributions are taken out and their plain confidence
// counts instead.
func (v *View) support(q, value []byte, b *bucket, at uint64, gone *retraction) (out assertion.ValueTally, err error) {
	for _, class := range assertion.SourceClasses() {
		t := &b.tiers[class]
		if t.voices == 0 {
			continue
		}
		young := 0.0
		if t.newest > at && class.HalfLifeSeconds() > 0 {
			if young, err = v.takeYoung(q, value, class, &t.sum, at, gone); err != nil {
				return out, err
			}
		}
		out.Tiers[class] = assertion.TierTally{Voices: t.voices, Confidence: t.sum.at(class, at) + young, Newest: t.newest}
	}
	return out, nil
}

// takeYoung removes the members later than at from a sum and returns the sum
// of their confidences.
func (v *View) takeYoung(q, value []byte, class assertion.SourceClass, s *sum, at uint64, gone *retraction) (confidence float64, err error) {
	prefix := key(spaceMember, q, value, []byte{byte(class)})
	it, err := v.snapshot.NewIter(&pebble.IterOptions{LowerBound: prefix, UpperBound: upperBound(prefix)})
	if err != nil {
		return 0, v.db.explain(err)
	}
	defer func() { err = v.db.explain(errors.Join(err, it.Error(), it.Close())) }()
	for ok := it.First(); ok; ok = it.Next() {
		k := it.Key()
		if len(k) < len(prefix)+orderLen {
			return 0, fmt.Errorf("%w: member key %x", ErrCorrupt, k)
		}
		o := order(k[len(prefix) : len(prefix)+orderLen])
		if o.timestamp() <= at {
			break
		}
		if gone.has(k) {
			continue
		}
		part, err := decodeContribution(it.Value())
		if err != nil {
			return 0, err
		}
		if err := s.remove(part); err != nil {
			return 0, err
		}
		var alone sum
		alone.add(part)
		confidence += alone.at(class, o.timestamp())
	}
	return confidence, nil
}

// retraction is the part of a question that rests on retracted sources.
type retraction struct {
	sources map[assertion.Hash]struct{}
	// parts are the voices' contributions, by value and class.
	parts map[bucketClass][]contribution
}

type bucketClass struct {
	value assertion.Hash
	class assertion.SourceClass
}

// has reports whether a member key ends in a retracted source.
func (r *retraction) has(member []byte) bool {
	if r == nil {
		return false
	}
	_, ok := r.sources[assertion.Hash(member[len(member)-len(assertion.Hash{}):])]
	return ok
}

// retractedVoices finds the voices on a question whose source is retracted; nil
// if there are none. It walks the retracted sources and the question's sources
// side by side, each skipping to the next that the other has, so that it costs
// as much as the smaller of the two.
func (v *View) retractedVoices(q []byte) (*retraction, error) {
	retracted := lookup(aboutRetracted)
	voices := key(spaceCurrent, q)
	sources, err := v.snapshot.NewIter(&pebble.IterOptions{LowerBound: retracted, UpperBound: upperBound(retracted)})
	if err != nil {
		return nil, v.db.explain(err)
	}
	if !sources.First() {
		return nil, v.db.explain(errors.Join(sources.Error(), sources.Close()))
	}
	it, err := v.snapshot.NewIter(&pebble.IterOptions{LowerBound: voices, UpperBound: upperBound(voices)})
	if err != nil {
		return nil, v.db.explain(errors.Join(err, sources.Close()))
	}
	gone, err := v.leapfrog(sources, it, len(retracted), len(voices))
	return gone, v.db.explain(errors.Join(err, sources.Error(), it.Error(), sources.Close(), it.Close()))
}

func (v *View) leapfrog(sources, voices *pebble.Iterator, sourceAt, voiceAt int) (*retraction, error) {
	const size = len(assertion.Hash{})
	var gone *retraction
	more := voices.First()
	for more {
		if len(voices.Key()) != voiceAt+2*size || len(sources.Key()) != sourceAt+size {
			return nil, fmt.Errorf("%w: voice key %x", ErrCorrupt, voices.Key())
		}
		source, retracted := voices.Key()[voiceAt:voiceAt+size], sources.Key()[sourceAt:]
		switch c := bytes.Compare(source, retracted); {
		case c < 0:
			more = voices.SeekGE(append(bytes.Clone(voices.Key()[:voiceAt]), retracted...))
		case c > 0:
			if !sources.SeekGE(append(bytes.Clone(sources.Key()[:sourceAt]), source...)) {
				return gone, nil
			}
		default:
			if gone == nil {
				gone = &retraction{sources: map[assertion.Hash]struct{}{}, parts: map[bucketClass][]contribution{}}
			}
			gone.sources[assertion.Hash(source)] = struct{}{}
			if err := v.addGone(gone, voices.Value()); err != nil {
				return nil, err
			}
			more = voices.Next()
		}
	}
	return gone, nil
}

// addGone notes what the current claim of a retracted voice contributes.
func (v *View) addGone(gone *retraction, current []byte) error {
	c, err := decodeCurrent(current, v.stored)
	if err != nil {
		return err
	}
	at := bucketClass{c.value, c.class}
	gone.parts[at] = append(gone.parts[at], c.part)
	return nil
}

// takeRetracted removes the retracted voices from a bucket that was read.
func (v *View) takeRetracted(q, value []byte, b *bucket, gone *retraction) error {
	if gone == nil {
		return nil
	}
	for _, class := range assertion.SourceClasses() {
		parts := gone.parts[bucketClass{assertion.Hash(value), class}]
		if len(parts) == 0 {
			continue
		}
		t := &b.tiers[class]
		if uint64(len(parts)) > t.voices {
			return v.db.explain(fmt.Errorf("%w: %d retracted voices in a bucket of %d", ErrCorrupt, len(parts), t.voices))
		}
		for _, part := range parts {
			if err := t.sum.remove(part); err != nil {
				return v.db.explain(err)
			}
		}
		if t.voices -= uint64(len(parts)); t.voices == 0 {
			continue
		}
		newest, err := v.newestMember(key(spaceMember, q, value, []byte{byte(class)}), gone)
		if err != nil {
			return err
		}
		t.newest = newest
	}
	return nil
}

// newestMember is the newest timestamp among a bucket's members that are left.
func (v *View) newestMember(prefix []byte, gone *retraction) (timestamp uint64, err error) {
	it, err := v.snapshot.NewIter(&pebble.IterOptions{LowerBound: prefix, UpperBound: upperBound(prefix)})
	if err != nil {
		return 0, v.db.explain(err)
	}
	defer func() { err = v.db.explain(errors.Join(err, it.Error(), it.Close())) }()
	for ok := it.First(); ok; ok = it.Next() {
		if len(it.Key()) < len(prefix)+orderLen {
			return 0, fmt.Errorf("%w: member key %x", ErrCorrupt, it.Key())
		}
		if !gone.has(it.Key()) {
			return order(it.Key()[len(prefix) : len(prefix)+orderLen]).timestamp(), nil
		}
	}
	return 0, fmt.Errorf("%w: a bucket's members are all retracted and its voices are not", ErrCorrupt)
}

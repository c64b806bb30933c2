package index

import (
	"bytes"
	"encoding/base64"
	"encoding/binary"
	"errors"
	"fmt"
	"math"

	"github.com/cockroachdb/pebble/v2"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
)

// Questions of several values are listed under their conflict, without decay, so
// that it changes with the claims alone. Each node keeps the list for itself.

// Finding the conflict of a question costs as much as reading its values, and the claims
// that hold for a time or deny a value. It is found anew when the number of a few values
// changes, when a good part of the support does, and otherwise when the claims that came
// have paid for it. One of a few values that is not listed is looked at with every change:
// the least support for a value that had been replaced makes it contested.
const (
	fewValues  = 64
	someValues = 1024
	paidBy     = 16 // values that one change pays for
)

// due reports whether a question's place has to be found anew. It had so many values
// before the batch.
func (t *questionState) due(values uint64) bool {
	qualified := min(t.qualified, someValues)
	size := t.values + paidBy*qualified
	switch {
	case !t.weighed:
		return true
	case size <= fewValues && (t.values != values || t.turned || t.filed == 0), size <= someValues && t.moved*4 >= t.total:
		return true
	}
	return t.moved*100 >= t.total && t.changes*paidBy >= size
}

func filedKey(filed uint16, q []byte) []byte {
	return supportKey(supportContested, binary.BigEndian.AppendUint16(nil, ^filed), q)
}

// file gives a question its place among the contested ones. It had so many values before
// the batch, of which the batch has touched some.
func (b *Batch) file(q []byte, t *questionState, values uint64, touched []*sums) error {
	was := t.filed
	switch {
	case t.values+t.qualified < 2:
		t.filed, t.weighed = 0, false
	case !t.due(values):
		return nil
	default:
		conflict, contested, err := b.conflict(q, t, touched)
		if err != nil {
			return err
		}
		if t.filed, t.weighed = 0, true; contested {
			t.filed = max(1, uint16(math.Round(conflict*math.MaxUint16)))
		}
	}
	t.changes, t.moved = 0, 0
	if t.filed == was {
		return nil
	}
	if was > 0 {
		if err := b.blind.Delete(filedKey(was, q), nil); err != nil {
			return err
		}
	}
	if t.filed > 0 {
		return b.blind.Set(filedKey(t.filed, q), nil, nil)
	}
	return nil
}

// sides is what stands for and against a value.
type sides struct {
	object          assertion.ObjectValue
	pro, contra     float64
	stated, opposed bool
}

// conflict is about the conflict score of a question as the batch leaves it, and whether
// there is one: what aliases and common sources join counts as several values.
func (b *Batch) conflict(q []byte, t *questionState, touched []*sums) (score float64, contested bool, err error) {
	_, name, _ := bytes.Cut(q[:len(q)-1], zero)
	predicate := string(name)
	many := b.db.writer.many(predicate)
	described := b.db.writer.described[predicate]
	joins := described != nil && described.join != nil
	positions := map[uint64]int{}
	alikes := map[assertion.ObjectValue]uint64{}
	values := make([]sides, 0, min(t.values, fewValues))
	of := func(alike uint64, object assertion.ObjectValue) *sides {
		if joins {
			// A value that was stated before its predicate was described, and denied since,
			// has two names. It must be listed once, or it would be joined to itself.
			if first, ok := alikes[object]; ok {
				alike = first
			}
			alikes[object] = alike
		}
		place, ok := positions[alike]
		if !ok {
			place = len(values)
			positions[alike], values = place, append(values, sides{object: object})
		}
		return &values[place]
	}
	add := func(w weight, object assertion.ObjectValue) {
		support := w.one
		if many {
			support = w.many
		}
		if support != unstated {
			v := of(w.alike, object)
			v.pro, v.stated = v.pro+support, true
		}
	}
	for _, s := range touched {
		var object assertion.ObjectValue
		if joins { // nothing else looks at the value itself
			if object, err = s.object(); err != nil {
				return 0, false, b.db.explain(err)
			}
		}
		add(s.weight(), object)
	}
	err = b.eachWeight(t.id, joins, func(id valueID, w weight, object assertion.ObjectValue) {
		if b.sums[sumsName{t.id, id}] == nil {
			add(w, object)
		}
	})
	if err == nil && t.qualified > 0 {
		err = b.qualified(t, func(c *assertion.Claim, denies bool) {
			v, support := of(b.alike(predicate, c.Object), c.Object), c.Confidence*c.SourceClass.Weight()
			if denies {
				v.contra, v.opposed = v.contra+support, true
			} else {
				v.pro, v.stated = v.pro+support, true
			}
		})
	}
	if err != nil {
		return 0, false, err
	}
	if joins {
		values = joined(values, described.join)
	}
	all := make([]float64, 0, len(values))
	for _, v := range values {
		if many {
			if v.stated && v.opposed {
				score, contested = max(score, assertion.ConflictScore([]float64{v.pro, v.contra})), true
			}
			continue
		}
		if v.stated {
			all = append(all, v.pro)
		}
		if v.opposed {
			all = append(all, v.contra)
		}
	}
	if !many {
		score, contested = assertion.ConflictScore(all), len(all) > 1
	}
	return score, contested, nil
}

// joined adds up the values that count as one.
func joined(values []sides, join func([]assertion.ValueTally) []int) (out []sides) {
	tallies := make([]assertion.ValueTally, len(values))
	for i := range values {
		tallies[i].Object, tallies[i].Tiers[0].Confidence = values[i].object, values[i].pro
	}
	positions := join(tallies)
	for i, to := range positions {
		if into := &values[to]; i != to {
			into.pro, into.contra = into.pro+values[i].pro, into.contra+values[i].contra
			into.stated, into.opposed = into.stated || values[i].stated, into.opposed || values[i].opposed
		}
	}
	for i, to := range positions {
		if i == to {
			out = append(out, values[i])
		}
	}
	return out
}

// qualified visits the claims on a question that deny a value, or that hold for a time
// and do so as the batch is written. It looks at the newest ones.
func (b *Batch) qualified(t *questionState, visit func(c *assertion.Claim, denies bool)) error {
	looked := 0
	err := b.each(supportKey(supportQualified, t.id[:]), func(k, _ []byte) error {
		if looked++; looked > someValues {
			return errStop
		}
		o, err := orderAtEnd(k)
		if err != nil {
			return err
		}
		s, err := b.load(o.seq())
		if err != nil {
			return err
		}
		if said := s.claim.Qualifiers(); said.HoldsAt(b.head.applied.CommittedAt) {
			visit(&s.claim, said.Denies)
		}
		return nil
	})
	if errors.Is(err, errStop) {
		return nil
	}
	return err
}

// alike names what a value says, by the description of its predicate that holds as the
// value is first stated: a hash (FNV-1a) of its reading.
func (b *Batch) alike(predicate string, v assertion.ObjectValue) uint64 {
	reading := b.db.writer.reader(predicate).Read(v)
	h := uint64(14695981039346656037)
	mix := func(c byte) { h = (h ^ uint64(c)) * 1099511628211 }
	for i := range len(reading.Text) {
		mix(reading.Text[i])
	}
	for _, f := range []float64{reading.Low, reading.High} {
		for bits := math.Float64bits(f); bits != 0; bits >>= 8 {
			mix(byte(bits))
		}
	}
	return h
}

// Contested returns up to limit questions that have several values, the most
// contested first, and the cursor of the next page, "" at the end.
func (v *View) Contested(cursor string, limit int) (questions []assertion.Question, next string, err error) {
	prefix := supportKey(supportContested)
	after, err := base64.RawURLEncoding.DecodeString(cursor)
	if err != nil || len(after) > 0 && !bytes.HasPrefix(after, prefix) {
		return nil, "", cluster.ErrBadCursor
	}
	it, err := v.snapshot.NewIter(&pebble.IterOptions{LowerBound: prefix, UpperBound: upperBound(prefix)})
	if err != nil {
		return nil, "", v.db.explain(err)
	}
	defer func() { err = errors.Join(err, v.db.explain(errors.Join(it.Error(), it.Close()))) }()
	ok := it.First()
	if len(after) > 0 {
		ok = it.SeekGE(append(after, 0))
	}
	var last []byte
	for ; ok; ok = it.Next() {
		if len(questions) == limit {
			return questions, base64.RawURLEncoding.EncodeToString(last), nil
		}
		parts := bytes.SplitN(it.Key()[min(4, len(it.Key())):], zero, 3)
		if len(parts) != 3 {
			return nil, "", v.db.explain(fmt.Errorf("%w: key %x", ErrCorrupt, it.Key()))
		}
		questions = append(questions, assertion.Question{Subject: string(parts[0]), Predicate: string(parts[1])})
		last = append(last[:0], it.Key()...)
	}
	return questions, "", nil
}

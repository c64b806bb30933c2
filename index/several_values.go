package index

import (
	"bytes"
	"encoding/binary"
	"errors"

	"github.com/cockroachdb/pebble/v2"

	"github.com/stemedb/stemedb/assertion"
)

// A question with several values is marked, whatever the values mean. Version 0.2 takes these marks
// for its list of conflicts, from a snapshot or after a node has gone back, and resolves each
// question before it shows it. It sorts by a rank in the key, which it works out when a question
// changes. This version keeps the rank that it finds, and gives a new mark the lowest.

func markKey(rank uint16, q []byte) []byte {
	return supportKey(supportSeveral, binary.BigEndian.AppendUint16(nil, ^rank), q)
}

// mark sets or removes the mark of a question.
func (b *Batch) mark(q []byte, t *questionState) error {
	switch several, was := t.values+t.qualified > 1, t.rank; {
	case several && was == 0:
		t.rank = 1
		return b.blind.Set(markKey(t.rank, q), nil, nil)
	case !several && was > 0:
		t.rank = 0
		return b.blind.Delete(markKey(was, q), nil)
	}
	return nil
}

// HasSeveralValues reports whether any question may have more than one value, or a value and a denial.
func (v *View) HasSeveralValues() (bool, error) {
	prefix := supportKey(supportSeveral)
	it, err := v.snapshot.NewIter(&pebble.IterOptions{LowerBound: prefix, UpperBound: upperBound(prefix)})
	if err != nil {
		return false, v.db.explain(err)
	}
	found := it.First()
	return found || v.recounting(), v.db.explain(errors.Join(it.Error(), it.Close()))
}

// SeveralValues returns up to limit such questions of subjects with a prefix, in no order.
func (v *View) SeveralValues(prefix string, limit int) (questions []assertion.Question, err error) {
	marks := supportKey(supportSeveral)
	it, err := v.snapshot.NewIter(&pebble.IterOptions{LowerBound: marks, UpperBound: upperBound(marks)})
	if err != nil {
		return nil, v.db.explain(err)
	}
	for more := it.First(); more && len(questions) < limit; {
		rank := bytes.Clone(it.Key()[:len(markKey(0, nil))])
		first := append(bytes.Clone(rank), prefix...)
		for it.SeekGE(first); it.Valid() && bytes.HasPrefix(it.Key(), first) && len(questions) < limit; it.Next() {
			subject, predicate, _ := bytes.Cut(it.Key()[len(rank):], zero)
			questions = append(questions, assertion.Question{Subject: string(subject), Predicate: string(bytes.TrimSuffix(predicate, zero))})
		}
		more = it.Error() == nil && it.SeekGE(upperBound(rank))
	}
	return questions, v.db.explain(errors.Join(it.Error(), it.Close()))
}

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

// updateSeveralValuesMark sets or removes the mark of a question.
func (b *Batch) updateSeveralValuesMark(q []byte, t *questionState) error {
	switch several, was := t.values+t.qualified > 1, t.rank; {
	case several && was == 0:
		t.rank = 1
		return b.writeOnly.Set(markKey(t.rank, q), nil, nil)
	case !several && was > 0:
		t.rank = 0
		return b.writeOnly.Delete(markKey(was, q), nil)
	}
	return nil
}

// HasSeveralValues reports whether any question may have more than one value, or a value and a denial.
func (v *View) HasSeveralValues() (bool, error) {
	prefix := supportKey(supportSeveral)
	it, err := v.snapshot.NewIter(&pebble.IterOptions{LowerBound: prefix, UpperBound: upperBound(prefix)})
	if err != nil {
		return false, v.db.checkCorruption(err)
	}
	found := it.First()
	return found || v.recounting(), v.db.checkCorruption(errors.Join(it.Error(), it.Close()))
}

// SeveralValues returns up to limit such questions of subjects with a prefix, in no order.
func (v *View) SeveralValues(prefix string, limit int) (questions []assertion.Question, err error) {
	marks := supportKey(supportSeveral)
	it, err := v.snapshot.NewIter(&pebble.IterOptions{LowerBound: marks, UpperBound: upperBound(marks)})
	if err != nil {
		return nil, v.db.checkCorruption(err)
	}
	for more := it.First(); more && len(questions) < limit; {
		rank := bytes.Clone(it.Key()[:len(markKey(0, nil))])
		first := append(bytes.Clone(rank), prefix...)
		for it.SeekGE(first); it.Valid() && bytes.HasPrefix(it.Key(), first) && len(questions) < limit; it.Next() {
			questions = append(questions, markedQuestion(it.Key()))
		}
		more = it.Error() == nil && it.SeekGE(upperBound(rank))
	}
	return questions, v.db.checkCorruption(errors.Join(it.Error(), it.Close()))
}

// markedKey returns the part of a mark's key that names its question.
func markedKey(mark []byte) []byte { return mark[len(markKey(0, nil)):] }

func markedQuestion(mark []byte) assertion.Question {
	subject, predicate, _ := bytes.Cut(markedKey(mark), zero)
	return assertion.Question{Subject: string(subject), Predicate: string(bytes.TrimSuffix(predicate, zero))}
}

// WalkSeveralValues visits up to limit such questions from a cursor on, each with the first position of
// WalkQuestion. It returns the cursor to continue with, which is empty at the start and at the end. It
// reads no claims, and reads the disk in order.
func (v *View) WalkSeveralValues(cursor string, limit int, visit func(assertion.Question, assertion.Position) error) (next string, err error) {
	prefix := supportKey(supportSeveral)
	marks, err := v.snapshot.NewIter(&pebble.IterOptions{LowerBound: prefix, UpperBound: upperBound(prefix)})
	if err != nil {
		return "", v.db.checkCorruption(err)
	}
	defer func() { err = errors.Join(err, v.db.checkCorruption(marks.Close())) }()
	prefix = questionStateKey(nil)
	states, err := v.snapshot.NewIter(&pebble.IterOptions{LowerBound: prefix, UpperBound: upperBound(prefix)})
	if err != nil {
		return "", v.db.checkCorruption(err)
	}
	defer func() { err = errors.Join(err, v.db.checkCorruption(states.Close())) }()
	for marks.SeekGE([]byte(cursor)); marks.Valid(); marks.Next() {
		if limit == 0 {
			return string(marks.Key()), nil
		}
		limit--
		k := questionStateKey(markedKey(marks.Key()))
		if !states.SeekGE(k) || !bytes.Equal(states.Key(), k) {
			if err := states.Error(); err != nil {
				return "", v.db.checkCorruption(err)
			}
			continue // the claims are being counted again
		}
		t, err := decodeQuestionState(states.Value())
		if err != nil {
			return "", v.db.checkCorruption(err)
		}
		if err := visit(markedQuestion(marks.Key()), t.id.position()); err != nil {
			return "", err
		}
	}
	return "", nil
}

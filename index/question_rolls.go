package index

import (
	"bytes"
	"errors"

	"github.com/cockroachdb/pebble/v2"

	"github.com/stemedb/stemedb/assertion"
)

// claims returns the least number of visible claims that a question can have. If they are plain, it has
// exactly so many, and each has one signer and is neither a copy, nor a denial, nor limited to a period.
func (t *questionState) claims() (least int, plain bool) {
	if t.rolled {
		return len(t.roll)/rollEntryLen + int(t.qualified), t.qualified == 0
	}
	return int(t.values + t.qualified), false
}

// PlainClaims counts the visible claims on a question without reading them, including those of retracted
// sources. It reports false if it cannot, or if one has several signers or is a copy, a denial or limited to a period.
func (v *View) PlainClaims(subject, predicate string) (claims int, plain bool, err error) {
	if v.recounting() || v.known != nil {
		return 0, false, nil
	}
	raw, err := v.stateOf(questionStateKey(question(subject, predicate)))
	if err != nil {
		if errors.Is(err, pebble.ErrNotFound) {
			return 0, true, nil
		}
		return 0, false, err
	}
	t, err := decodeQuestionState(raw)
	claims, plain = t.claims()
	return claims, plain, v.db.explain(err)
}

// Roll is a question with what PlainClaims says of it. Unless it is Plain, it has at least so many Claims.
type Roll struct {
	assertion.Question
	Claims int
	Plain  bool
}

// Rolls returns up to limit questions that have visible claims, in their order, after one. It is only
// right for the present, while Work has no jobs.
func (v *View) Rolls(after assertion.Question, limit int) (rolls []Roll, err error) {
	prefix := questionStateKey(nil)
	it, err := v.snapshot.NewIter(&pebble.IterOptions{
		LowerBound: upperBound(questionStateKey(question(after.Subject, after.Predicate))), UpperBound: upperBound(prefix),
	})
	if err != nil {
		return nil, v.db.explain(err)
	}
	for ok := it.First(); ok && len(rolls) < limit && err == nil; ok = it.Next() {
		var t questionState
		t, err = decodeQuestionState(it.Value())
		if claims, plain := t.claims(); claims > 0 {
			subject, predicate, _ := bytes.Cut(it.Key()[len(prefix):], zero)
			rolls = append(rolls, Roll{assertion.Question{Subject: string(subject), Predicate: string(bytes.TrimSuffix(predicate, zero))}, claims, plain})
		}
	}
	return rolls, v.db.explain(errors.Join(err, it.Error(), it.Close()))
}

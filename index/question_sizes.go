package index

import (
	"bytes"
	"errors"
	"math"
	"slices"

	"github.com/cockroachdb/pebble/v2"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index/shape"
)

// claims returns the least number of visible claims that a question can have. If they are plain, it has
// exactly so many, and each has one signer and is neither a copy, nor a denial, nor limited to a period.
func (t *questionState) claims() (least int, plain bool) {
	if t.inline {
		return len(t.inlineList)/inlineEntryLen + int(t.qualified), t.qualified == 0
	}
	return int(t.visibleValues() + t.qualified), false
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
	return claims, plain, v.db.checkCorruption(err)
}

// Shape says what a question is like, without reading a claim.
func (v *View) Shape(subject, predicate string) (shape.Question, error) {
	if v.recounting() || v.known != nil {
		return shape.Question{}, nil
	}
	t, err := v.storedState(question(subject, predicate))
	if err != nil {
		return shape.Question{}, err
	}
	if t.id == (seq{}) {
		return shape.Question{Counted: true, Listed: true}, nil
	}

	s := shape.Question{Counted: t.inline || t.composition.whole, Qualified: int(t.qualified), Values: int(t.values),
		Summed: !t.inline && t.values > 0, Copies: t.composition.copies > 0 || t.pendingOriginals > 0}
	s.Claims, s.Listed = t.claims()
	if t.composition.whole {
		s.Claims = max(s.Claims, int(t.composition.claims)+s.Qualified)
	}
	return s, nil
}

// Newest is Claims for the visible claims on a question. It spares reading the hidden ones where the
// state of the question says which or how many are visible.
func (v *View) Newest(subject, predicate string, most, scan int) (claims []*assertion.Claim, truncated bool, err error) {
	filter, q := assertion.Filter{Subject: subject, Predicate: predicate}, question(subject, predicate)
	if v.recounting() || v.known != nil || v.hasReadAhead(q) {
		claims, _, truncated, err = v.Claims(filter, most, scan)
		return claims, truncated, err
	}
	t, err := v.storedState(q)
	if err != nil {
		return nil, false, err
	}
	unread := int64(math.MaxInt64) // of the visible claims, including those of retracted sources
	switch listed, plain := t.claims(); {
	case plain:
		claims, err = v.loadInline(t.inlineList, func(*inlineEntry) bool { return true })
		claims = slices.DeleteFunc(claims, func(c *assertion.Claim) bool { return !filter.Match(c) })
		slices.SortFunc(claims, assertion.NewestFirst)
		return claims[:min(len(claims), most)], len(claims) > most, err
	case t.inline:
		unread = int64(listed)
	case t.composition.whole:
		unread = t.composition.claims + int64(t.qualified)
	}
	filter.Retracted = true
	var refused error
	complete, err := v.Walk(filter, scan, func(c *assertion.Claim) bool {
		unread--
		if !c.SourceRetracted {
			claims = append(claims, c)
			refused = v.meter.Add(c.Size())
		}
		return refused == nil && unread != 0 && len(claims) <= most
	})
	if refused != nil {
		return nil, false, refused
	}
	return claims[:min(len(claims), most)], len(claims) > most || !complete && unread != 0, err
}

// HasMoreThan reports whether a question is known to have more than n claims, without reading them. A
// false answer says nothing.
func (v *View) HasMoreThan(subject, predicate string, n int) (bool, error) {
	q := question(subject, predicate)
	if n >= aheadOfQuestion && v.hasReadAhead(q) {
		return false, nil
	}
	s, err := v.Shape(subject, predicate)
	return s.Claims > n, err
}

// QuestionSize is a question with the number of its visible claims. The number is exact if Plain is true (see
// PlainClaims), and a lower bound otherwise.
type QuestionSize struct {
	assertion.Question
	Claims int
	Plain  bool
}

// QuestionSizes returns up to limit questions that have visible claims, in their order, after one. It is only
// right for the present, while Work has no jobs.
func (v *View) QuestionSizes(after assertion.Question, limit int) (sizes []QuestionSize, err error) {
	prefix := questionStateKey(nil)
	it, err := v.snapshot.NewIter(&pebble.IterOptions{
		LowerBound: upperBound(questionStateKey(question(after.Subject, after.Predicate))), UpperBound: upperBound(prefix),
	})
	if err != nil {
		return nil, v.db.checkCorruption(err)
	}
	for ok := it.First(); ok && len(sizes) < limit && err == nil; ok = it.Next() {
		var t questionState
		t, err = decodeQuestionState(it.Value())
		if claims, plain := t.claims(); claims > 0 {
			subject, predicate, _ := bytes.Cut(it.Key()[len(prefix):], zero)
			sizes = append(sizes, QuestionSize{assertion.Question{Subject: string(subject), Predicate: string(bytes.TrimSuffix(predicate, zero))}, claims, plain})
		}
	}
	return sizes, v.db.checkCorruption(errors.Join(err, it.Error(), it.Close()))
}

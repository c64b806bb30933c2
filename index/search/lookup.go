package search

import (
	"math"

	"github.com/RoaringBitmap/roaring/v2"

	"github.com/stemedb/stemedb/assertion"
)

// NearSubjects returns up to limit other subjects with a prefix that somebody may mean by a
// name, best first: those that match all its words, allowing for typing errors.
func (s *Snapshot) NearSubjects(name, prefix string, limit int) (subjects []string, err error) {
	fields := []*field{fieldSubject}
	if prefix == "" {
		fields = append(fields, fieldAlias)
	}
	err = s.read(func() error {
		scope := roaring.AndNot(s.below(prefix), s.with(termSubject+name))
		m := newMatcher(s, truncate(name, assertion.MaxNameBytes), scope, fields)
		docs := m.matches()
		for _, w := range m.words {
			if significant(w) {
				docs.And(w.docs)
			}
		}
		// One subject may fill a whole ranking with its questions.
		for len(subjects) < limit && !docs.IsEmpty() {
			for _, hit := range m.rank(docs, 32*min(limit, MaxDepth)) {
				if len(subjects) < limit && docs.CheckedRemove(hit.doc) {
					subject := questionOf(string(hit.id)).Subject
					subjects = append(subjects, subject)
					docs.AndNot(s.with(termSubject + subject))
				}
			}
		}
		return nil
	})
	return subjects, err
}

// Range is an interval with both ends included, which may be infinite: of numbers in the
// unit of their measure.Reading, whichever that is, or of unix seconds.
type Range struct{ Low, High float64 }

// ValueQuery selects questions by the values that are claimed or settled for them: one of
// Folds or Names, or one in Range. With none of these, any value will do.
type ValueQuery struct {
	// Predicates are exact names; none is any.
	Predicates    []string
	SubjectPrefix string
	// Folds are results of measure.Fold, or texts of a measure.Reading.
	Folds []string
	// Names are results of measure.Fold, in which a space, _ and - stand for each other.
	Names []string
	// Range narrows only together with Predicates.
	Range *Range
	// Amounts and NoUnit add the questions that have such a number outside of Range: one with a unit or a word for what it
	// counts, and one without a unit.
	Amounts, NoUnit bool
}

// ByValue returns up to limit questions that may meet a query, and whether there are more.
func (s *Snapshot) ByValue(q ValueQuery, limit int) (questions []assertion.Question, more bool, err error) {
	err = s.read(func() error {
		docs := s.below(q.SubjectPrefix)
		if len(q.Predicates) > 0 {
			docs.And(s.with(prefixed(termPredicate, q.Predicates)...))
		}
		if q.Range == nil && len(q.Folds)+len(q.Names) > 0 || q.Range != nil && len(q.Predicates) > 0 && s.narrowsBy(*q.Range) {
			docs.And(s.withValue(q))
		}
		questions = s.questions(docs, limit)
		more = docs.GetCardinality() > uint64(len(questions))
		return nil
	})
	return questions, more, err
}

func (s *Snapshot) withValue(q ValueQuery) *roaring.Bitmap {
	docs := roaring.AndNot(s.with(flagPartial), s.with(flagAllValues)) // the index may lack some of their values
	for _, folded := range q.Folds {
		docs.Or(s.with(termValue + bounded(folded)))
	}
	if len(q.Names) > 0 {
		docs.Or(s.collect(spellingsOf(q.Names)))
	}
	if q.Range == nil {
		return docs
	}

	if q.Amounts {
		docs.Or(s.with(flagAmount))
	}
	if q.NoUnit {
		docs.Or(s.with(flagNoUnit))
	}
	for _, predicate := range q.Predicates {
		within := func(kind string, low, high float64) *roaring.Bitmap {
			return s.between(numberTerm(kind, predicate, low), numberTerm(kind, predicate, high))
		}
		docs.Or(within(termNumber, q.Range.Low, q.Range.High))
		docs.Or(roaring.And(within(termLow, math.Inf(-1), q.Range.High), within(termHigh, q.Range.Low, math.Inf(1))))
	}
	return docs
}

// HasAmounts reports whether a subject with a prefix has a number with a unit, or a count, on one of some predicates.
func (s *Snapshot) HasAmounts(predicates []string, prefix string) (found bool, err error) {
	err = s.read(func() error {
		docs := roaring.And(s.with(flagAmount), s.with(prefixed(termPredicate, predicates)...))
		found = !docs.IsEmpty() && docs.Intersects(s.below(prefix))
		return nil
	})
	return found, err
}

// Count is the number of subjects with a prefix that have a visible claim on a predicate.
func (s *Snapshot) Count(predicate, prefix string) (count int, err error) {
	err = s.read(func() error {
		count = int(s.with(termPredicate + predicate).AndCardinality(s.below(prefix)))
		return nil
	})
	return count, err
}

// questions returns up to limit of some documents, the same ones on every node.
func (s *Snapshot) questions(docs *roaring.Bitmap, limit int) (questions []assertion.Question) {
	withoutWords := matcher{snapshot: s}
	for _, hit := range withoutWords.rank(docs, limit) {
		questions = append(questions, questionOf(string(hit.id)))
	}
	return questions
}

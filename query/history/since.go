package history

import (
	"errors"
	"math"
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/lens"
	"github.com/stemedb/stemedb/lens/measure"
	"github.com/stemedb/stemedb/query"
)

// beginning is when an answer got its value. If that is unknown for some cause, it had it by that time.
type beginning struct {
	at      uint64
	unknown string
}

// Since finds out since when the answers of a page have had their values. Want each of them, and then call Fill.
type Since struct {
	questions []question
	known     map[question]beginning
	wanted    []wanted
}

type question struct {
	assertion.Question
	// refers says that a hop follows its values.
	refers bool
}

type wanted struct {
	held      *v1.Held
	questions []question
}

// Want makes Fill set the time of an answer.
func (s *Since) Want(held *v1.Held, q assertion.Question) { s.want(held, question{Question: q}) }

// WantHop makes Fill set the time of a cell that passes through a reference. It is the latest of the reference's and
// the targets'. That of a target without an answer is when it lost its last one.
func (s *Since) WantHop(held *v1.Held, reference assertion.Question, targets []assertion.Question) {
	questions := []question{{Question: reference, refers: true}}
	for _, target := range targets {
		questions = append(questions, question{Question: target})
	}
	s.want(held, questions...)
}

func (s *Since) want(held *v1.Held, questions ...question) {
	if s.known == nil {
		s.known = map[question]beginning{}
	}

	s.wanted = append(s.wanted, wanted{held, questions})
	for _, q := range questions {
		if _, listed := s.known[q]; !listed {
			s.known[q], s.questions = beginning{}, append(s.questions, q)
		}
	}
}

// Fill sets the times that are wanted. The questions are read as the Ask says, which must have no as_of.
func (s *Since) Fill(r query.Reader, a query.Ask, l lens.Lens) error {
	req := Request{Ask: a, Lens: l, To: max(r.At, r.View.Applied().CommittedAt), valuesOnly: true} // the leader's clock may be ahead
	if r.KnownAt != nil {
		req.To = *r.KnownAt
	}

	left := s.questions
	for _, req.skipsRepetitions = range []bool{true, false} {
		var err error
		left, err = s.find(r, req, left)
		if err != nil {
			return err
		}
	}

	for _, w := range s.wanted {
		last := s.known[w.questions[0]]
		for _, q := range w.questions[1:] {
			if b := s.known[q]; b.at > last.at || b.at == last.at && last.unknown != "" {
				last = b
			}
		}

		w.held.SinceUnknown = last.unknown
		if last.unknown == "" {
			w.held.Since = last.at
		}
	}
	return nil
}

// find notes the beginnings of some questions. It returns those that turn out to need the repetitions which it has skipped.
func (s *Since) find(r query.Reader, req Request, questions []question) (again []question, _ error) {
	for len(questions) > 0 {
		drafts, err := loadSome(r, req, questions)
		if err != nil {
			return nil, err
		}

		for i, d := range drafts {
			q := questions[i]
			s.known[q], err = d.beginning(q.refers)
			if err != nil {
				return nil, err
			}

			if d.needsRepetitions() {
				again = append(again, q)
			}
			drafts[i] = nil
		}
		questions = questions[len(drafts):]
	}
	return again, nil
}

// beginning goes back from the last answer to a question for as long as it has the same values.
func (d *draft) beginning(refers bool) (_ beginning, err error) {
	tooLong := beginning{math.MaxUint64, v1.CauseTruncated}
	h, err := d.finish()
	if err != nil || h.Truncated {
		return tooLong, err
	}
	defer func() { err = errors.Join(err, h.Close()) }()

	last, err := h.Last()
	if err != nil {
		return tooLong, err
	}

	var failed error
	defer func() { err = errors.Join(err, failed) }()
	same := func(earlier *Answer) (same bool) {
		same = last.hasValuesOf(earlier)
		if same && refers && failed == nil {
			same, failed = h.ledToSame(earlier, last)
		}
		return same
	}

	h.passIdleMoments(last)
	for later := last; ; {
		if !later.HasEarlier() {
			return beginning{later.At, v1.CauseHorizon}, nil
		}
		if h.isFirstAnswer(later) {
			return beginning{at: later.At}, nil
		}

		first, earlier, err := h.Back(later, same)
		if err != nil {
			return tooLong, err
		}
		if earlier != nil {
			return h.changeTo(first, earlier, same)
		}

		later = first
		if err := h.CloseOthers(last, later); err != nil {
			return tooLong, err
		}
	}
}

// passIdleMoments moves an answer back to the last moment at which it can have changed.
func (h *History) passIdleMoments(a *Answer) {
	hasEffect := func(e event) bool { return e.effect != changesNothing }
	for a.HasEarlier() && !slices.ContainsFunc(h.eventsAt(a.index), hasEffect) && !a.mayAge() {
		a.index--
		a.Moment = h.momentAt(a.index)
	}
}

// isFirstAnswer reports whether an answer has values, and nothing had been claimed or decided before its moment.
func (h *History) isFirstAnswer(a *Answer) bool {
	isEarlier := func(c *claim) bool { return c.shown.compare(a.Moment) < 0 }
	return len(a.Taken) > 0 && !h.decided && !h.expired && !slices.ContainsFunc(h.claims, isEarlier)
}

// changeTo dates the change from one answer to the next, which is the same as the last one.
func (h *History) changeTo(first, earlier *Answer, same func(*Answer) bool) (beginning, error) {
	if earlier.question.Expired != nil {
		return beginning{first.At, v1.CauseHorizon}, nil
	}

	before, err := h.JustBefore(earlier)
	if err != nil {
		return beginning{}, err
	}
	if len(h.Causes(first)) == 0 || same(before) {
		return beginning{first.At, v1.CauseAge}, nil
	}
	return beginning{at: first.At}, nil
}

// ledToSame reports whether an earlier answer with the values of the last one led to its subjects. Another name did so
// only if an alias of the subjects had joined the two by then, and the reader follows that alias.
func (h *History) ledToSame(earlier, last *Answer) (bool, error) {
	for _, then := range earlier.Taken {
		isSpelledAlike := func(v lens.Value) bool { return measure.Fold(v.Object) == measure.Fold(then.Object) }
		if slices.ContainsFunc(last.Taken, isSpelledAlike) {
			continue
		}

		names, _, err := earlier.reader.SubjectNames(h.req.About(nameIn(then.Object), ""))
		if err != nil {
			return false, err
		}
		if !slices.ContainsFunc(last.Taken, func(v lens.Value) bool { return slices.Contains(names, nameIn(v.Object)) }) {
			return false, nil
		}
	}
	return true, nil
}

// hasValuesOf reports whether an earlier answer gives a table the same values. A number means nothing without its unit.
func (a *Answer) hasValuesOf(earlier *Answer) bool {
	isNumber := func(v lens.Value) bool { return v.Object.Kind() == assertion.KindNumber }
	if a.unit() != earlier.unit() && slices.ContainsFunc(earlier.Taken, isNumber) {
		return false
	}
	return earlier.question.Expired == nil && a.hasValues(earlier.Taken)
}

func (a *Answer) unit() string {
	if d := a.question.Rules.Description; d != nil {
		return d.Unit
	}
	return ""
}

package history

import (
	"errors"
	"math"
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/lens"
	"github.com/stemedb/stemedb/query"
)

// beginning is when an answer got its value. If that is unknown for some cause, it had it by that time.
type beginning struct {
	at      uint64
	unknown string
}

// Since finds out since when the answers of a page have had their values. Want each of them, and then call Fill.
type Since struct {
	questions []assertion.Question
	known     map[assertion.Question]beginning
	wanted    []wanted
}

type wanted struct {
	held      *v1.Held
	questions []assertion.Question
}

// Want makes Fill set the time of a cell. If that passes through a reference, it is the latest of the reference's and
// the targets'.
func (s *Since) Want(held *v1.Held, cell assertion.Question, via *v1.Via) {
	if s.known == nil {
		s.known = map[assertion.Question]beginning{}
	}

	questions := []assertion.Question{cell}
	if via != nil {
		questions[0].Predicate = via.Reference
		for _, target := range via.Targets {
			questions = append(questions, assertion.Question{Subject: target, Predicate: via.Predicate})
		}
	}

	s.wanted = append(s.wanted, wanted{held, questions})
	for _, q := range questions {
		if _, listed := s.known[q]; !listed {
			s.known[q], s.questions = beginning{}, append(s.questions, q)
		}
	}
}

// WantAnswer is Want for a whole answer, unless that has no value.
func (s *Since) WantAnswer(a *v1.Answer) {
	if a.Verdict != v1.VerdictNone {
		s.Want(&a.Held, assertion.Question{Subject: a.Subject, Predicate: a.Predicate}, a.Via)
	}
}

// Fill sets the times that are wanted. The questions are read as the Ask says, which must have no as_of.
func (s *Since) Fill(r query.Reader, a query.Ask, l lens.Lens) error {
	req := Request{Ask: a, Lens: l, To: max(r.At, r.View.Applied().CommittedAt), valuesOnly: true} // the leader's clock may be ahead
	if r.KnownAt != nil {
		req.To = *r.KnownAt
	}

	for left := s.questions; len(left) > 0; {
		drafts, err := loadSome(r, req, left)
		if err != nil {
			return err
		}

		for i, d := range drafts {
			s.known[left[i]], err = d.beginning()
			if err != nil {
				return err
			}
			drafts[i] = nil
		}
		left = left[len(drafts):]
	}

	for _, w := range s.wanted {
		var last beginning
		for _, q := range w.questions {
			if b := s.known[q]; b.at > last.at || b.at == last.at && last.unknown != "" || last == (beginning{}) {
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

// beginning goes back from the last answer to a question for as long as it has the same values.
func (d *draft) beginning() (_ beginning, err error) {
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

	for later := last; ; {
		if !later.HasEarlier() {
			return beginning{later.At, v1.CauseHorizon}, nil
		}

		first, earlier, err := h.Back(later, last.hasValuesOf)
		if err != nil {
			return tooLong, err
		}
		if earlier != nil {
			return h.changeTo(first, earlier, last)
		}

		later = first
		if err := h.CloseOthers(last, later); err != nil {
			return tooLong, err
		}
	}
}

// changeTo dates the change from one answer to the next, which has the values of the last one.
func (h *History) changeTo(first, earlier, last *Answer) (beginning, error) {
	if earlier.question.Expired != nil {
		return beginning{first.At, v1.CauseHorizon}, nil
	}

	before, err := h.JustBefore(earlier)
	if err != nil {
		return beginning{}, err
	}
	if len(h.Causes(first)) == 0 || last.hasValuesOf(before) {
		return beginning{first.At, v1.CauseAge}, nil
	}
	return beginning{at: first.At}, nil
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

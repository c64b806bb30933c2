package recall

import (
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/query/periods"
)

// periodsOf reads the periods of an answer if the survey has seen one, under any name of the question.
func (s *survey) periodsOf(a *v1.Answer) ([]periods.Period, error) {
	named, whole, err := s.historiesOf(questionOf(a))
	if err != nil {
		return nil, err
	}
	if whole && !slices.ContainsFunc(named, func(h *history) bool { return h.timed }) {
		return nil, nil
	}
	return periods.Of(s.Reader, a)
}

// periodNotes puts the periods of a line into words.
func (w wording) periodNotes(a *v1.Answer, timed []periods.Period) (notes []string, _ error) {
	for _, p := range timed {
		var ofAssistant []v1.AnswerValue
		for _, v := range slices.Concat(p.Values, p.Before) {
			byAssistant, err := onlyAssistant(w.Reader, v.Sources)
			if err != nil {
				return nil, err
			}
			if byAssistant && !periods.Has(a.Shown, v) { // a shown value has its own mark
				ofAssistant = append(ofAssistant, v)
			}
		}

		notes = append(notes, p.Note(a.Shown, func(v v1.AnswerValue) string {
			if periods.Has(ofAssistant, v) {
				return w.value(v) + " " + accordingToAssistant
			}
			return w.value(v)
		}))
	}
	return notes, nil
}

// previousValue returns a value that no longer holds, with the end of its period if that is the reason.
func (w wording) previousValue(v v1.AnswerValue) (string, error) {
	if len(v.Sources) == 0 {
		return w.value(v), nil
	}

	claim, err := w.View.Get(v.Sources[0].Claim)
	if err != nil {
		return "", err
	}

	end := assertion.Qualifiers{Until: claim.Qualifiers().Until}
	if end.HoldsAt(w.At) {
		return w.value(v), nil
	}
	return w.value(v) + " " + periods.When(end), nil
}

// inPeriods reports whether the note on one of some periods names a value.
func inPeriods(timed []periods.Period, v v1.AnswerValue) bool {
	return slices.ContainsFunc(timed, func(p periods.Period) bool { return periods.Has(p.Values, v) || periods.Has(p.Before, v) })
}

// isOfShown reports whether a period is that of one of some shown values.
func isOfShown(p periods.Period, shown []v1.AnswerValue) bool {
	return !p.Ended && slices.ContainsFunc(shown, func(v v1.AnswerValue) bool { return periods.Has(p.Values, v) })
}

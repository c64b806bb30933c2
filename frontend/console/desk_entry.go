package console

import (
	"cmp"
	"slices"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/frontend/advice/agreement"
	"github.com/stemedb/stemedb/internal/text/display"
)

const (
	// sidesPerEntry bounds the values that an entry puts side by side, and sourcesPerSide the sources of each.
	sidesPerEntry  = 6
	sourcesPerSide = 3
)

// disputeEntry is a question that waits at the review desk.
type disputeEntry struct {
	Answer       answer
	LastDecision uint64
	Sides        []side
	// Unshown counts the values that did not fit.
	Unshown int
	// Decides says that the entry has buttons.
	Decides bool
	// Tests is the candidate for whose sake the entry comes first, or nil.
	Tests *v1.RuleCandidate
	// Advice says how a description would make the values agree, or is nil.
	Advice *agreement.Advice
	// Back and Place are the page that the entry is on, and its position there.
	Back  string
	Place int
}

// side is one of the values that an entry puts side by side.
type side struct {
	Value   value
	Note    string
	Sources []quotedSource
	// Unnamed counts its other sources.
	Unnamed int
	// Number is the key that chooses the value, or 0 if the question cannot be settled on it.
	Number int
	// Held says that the question is settled on it.
	Held bool
}

type quotedSource struct {
	v1.AnswerSource
	Quote string
	// Spelling is the value as the source wrote it, if that is different.
	Spelling string
	// Authors are its signers, if those of the answer differ.
	Authors []*agent
}

// ID names the question in a page.
func (q question) ID() string { return "q-" + digest(q.Subject, q.Predicate) }

func (v *visit) disputeEntry(a answer, lastDecision uint64) disputeEntry {
	e := disputeEntry{Answer: a, LastDecision: lastDecision}
	if agreement.Advise(a.Answer, nil) != nil { // so most entries need no request
		known := v.predicate(a.Predicate) // the dispute list has main names
		e.Advice = agreement.Advise(a.Answer, known.Description)
	}

	// A button names one value, so the values of a list are offered on the question's page only.
	single := len(a.Shown) == 1 || a.Verdict == v1.VerdictTied || a.Settled != nil
	rivals := inRole("Against", a.Against)
	if a.Settled != nil { // whoever decided has seen the older ones
		slices.SortStableFunc(rivals, func(x, y answerValue) int { return cmp.Compare(y.Newest, x.Newest) })
	}
	values := slices.Concat(inRole("Answer", a.Shown), rivals)
	e.Unshown = max(len(values)-sidesPerEntry, 0) + a.Unlisted
	for i, x := range first(sidesPerEntry, values) {
		s := side{Value: x.Label(), Note: x.Role, Held: x.Verdict == v1.VerdictSettled || x.Verdict == v1.VerdictChallenged}
		if a.Verdict == v1.VerdictTied && i < len(a.Shown) {
			s.Note = "" // none of them is the answer more than another
		}
		if single && (!x.Denied || s.Held) && v.Reviewer() {
			s.Number, e.Decides = i+1, true
		}
		for _, source := range first(sourcesPerSide, x.Sources) {
			s.Sources = append(s.Sources, v.quoted(a, source, x))
		}
		s.Unnamed = max(int(x.Voices), len(x.Sources)) - len(s.Sources)
		e.Sides = append(e.Sides, s)
	}
	return e
}

func (v *visit) quoted(a answer, source v1.AnswerSource, x answerValue) quotedSource {
	s := quotedSource{AnswerSource: source, Authors: v.signersOf(a, source)}
	if display.Value(source.Wrote) != display.Value(x.Value) {
		s.Spelling = display.Value(source.Wrote)
	}
	if claim, err := v.api.Get(v.ctx, source.Claim, v.consistency()); err == nil {
		s.Quote = cited(&claim.Assertion, "quote", "quotation", "note")
	}
	return s
}

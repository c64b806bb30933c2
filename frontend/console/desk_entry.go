package console

import (
	"cmp"
	"slices"
	"strings"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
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
	// List says that its values hold side by side. Undisputed are those that need no decision, and Also the keys
	// of those that a decision must name to keep them.
	List       bool
	Undisputed []v1.AnswerValue
	Also       []string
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
	// Held says that the question is settled on it, and Denied that the side is against the value.
	Held, Denied bool
}

// Choice stands for the side in a form.
func (s side) Choice() string { return choiceOf(s.Value.Key, s.Denied) }

func choiceOf(key string, denied bool) string {
	if denied {
		return deniedMark + key
	}
	return key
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
	schema := v.description(a.Predicate) // the dispute list has main names
	if agreement.Advise(a.Answer, nil) != nil {
		e.Advice = agreement.Advise(a.Answer, schema)
	}

	values, decidable := e.chooseSides(assertion.ManyValued(a.Predicate, schema))
	e.Unshown = max(len(values)-sidesPerEntry, 0) + a.Unlisted
	for i, x := range first(sidesPerEntry, values) {
		s := side{Value: x.Label(), Note: x.Role, Held: x.Verdict == v1.VerdictSettled || x.Verdict == v1.VerdictChallenged, Denied: x.Denied}
		if x.Verdict == v1.VerdictTied {
			s.Note = "" // none of them is the answer more than another
		}
		if decidable && v.Reviewer() {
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

// chooseSides returns the values that the entry shows, and whether a button for one of them can decide the question.
// many says that the predicate has many values, so that a decision leaves alone those that it does not name.
func (e *disputeEntry) chooseSides(many bool) (sides []answerValue, decidable bool) {
	a := e.Answer
	rivals := inRole("Against", a.Against)
	if a.Settled != nil { // whoever decided has seen the older ones
		slices.SortStableFunc(rivals, func(x, y answerValue) int { return cmp.Compare(y.Newest, x.Newest) })
	}
	all := slices.Concat(inRole("Answer", a.Shown), rivals)

	isUndisputed := func(x v1.AnswerValue) bool { return !slices.Contains(v1.WaitingVerdicts(), x.Verdict) }
	isPartlyAgreed := len(a.Shown) > 1 && a.Settled == nil && slices.ContainsFunc(a.Shown, isUndisputed)
	if !many && !isPartlyAgreed {
		return all, len(a.Shown) == 1 || a.Verdict == v1.VerdictTied || a.Settled != nil
	}

	// Each value of a list is a question of its own: it holds, or it does not.
	e.List = true
	var disputed []assertion.ObjectValue
	for _, x := range all {
		isOpen := x.Role != "Answer" || !isUndisputed(x.AnswerValue)
		if isOpen && !slices.Contains(disputed, x.Value) {
			disputed = append(disputed, x.Value)
			sides = append(sides, x, opposite(x, a))
		}
	}
	if len(disputed) == 0 {
		return all, false
	}

	for _, x := range a.Shown {
		if slices.Contains(disputed, x.Value) {
			continue
		}

		e.Undisputed = append(e.Undisputed, x)
		if !many {
			e.Also = append(e.Also, choiceOf(valueKey(x.Value), x.Denied))
		}
	}
	return sides, many || len(disputed) == 1
}

// opposite is the denial of a value, or the value of a denial. It has no sources if the answer does not list it.
func opposite(x answerValue, a answer) answerValue {
	for _, other := range a.Listed() {
		if other.Value == x.Value && other.Denied != x.Denied {
			return other
		}
	}

	text := "not " + x.Text
	if x.Denied {
		text = strings.TrimPrefix(x.Text, "not ")
	}
	return answerValue{AnswerValue: v1.AnswerValue{Value: x.Value, Denied: !x.Denied, Text: text}}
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

package mcp

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

// summary is the answer to one question, in the form that all tools show.
type summary struct {
	subject, predicate, unit string
	// holding are the values that answer the question, rivals those that lost.
	holding, rivals []assertion.ObjectValue
	// values counts all values, including those in neither list.
	values   int
	many     bool
	status   string
	voices   uint64
	settled  *v1.Settled
	findings []assertion.Finding
	notes    []string
}

func (s *summary) addValue(value assertion.ObjectValue, holds bool) {
	if holds {
		s.holding = append(s.holding, value)
	} else {
		s.rivals = append(s.rivals, value)
	}
}

func (s *summary) addCaveats(aged, truncated bool) {
	if aged {
		s.notes = append(s.notes, "only old evidence disagrees")
	}
	if truncated {
		s.notes = append(s.notes, "newest claims only")
	}
}

func summarizeAnswer(subject string, a *v1.Answer) summary {
	s := summary{
		subject: subject, predicate: a.Predicate, unit: a.Unit, values: a.Values, many: len(a.Also) > 0,
		status: a.Status, voices: a.Voices, settled: a.Settled, findings: a.Findings,
	}
	s.addValue(a.Value, !a.Denied)
	s.holding, s.rivals = append(s.holding, a.Also...), append(s.rivals, a.Rivals...)
	s.addCaveats(a.Aged, a.Truncated)
	return s
}

func summarizeResolution(subject, predicate string, r *v1.Resolution) summary {
	s := summary{
		subject: subject, predicate: predicate, unit: r.Unit, values: r.Explanation.Values, many: r.Explanation.Many,
		status: r.Status, voices: r.Explanation.Voices, settled: r.Settled,
	}
	for _, candidate := range candidates(r) {
		s.addValue(candidate.Object, candidate.Holds)
		s.findings = append(s.findings, candidate.Findings...)
	}
	s.addCaveats(r.Aged, r.Explanation.Truncated)
	return s
}

// candidates are the winner and the runners-up.
func candidates(r *v1.Resolution) []v1.Candidate {
	if r.Winner == nil {
		return nil
	}
	return append([]v1.Candidate{*r.Winner}, r.RunnersUp...)
}

// summaryRow is a line such as
//
//	Aspirin | dose = 100 mg (Contested; vs 75 mg; 3 sources)
func (l layout) summaryRow(s summary) row {
	r := l.summaryCell(s)
	r.text = quote(s.subject) + " | " + r.text
	return r
}

// summaryCell is a summaryRow without the subject.
func (l layout) summaryCell(s summary) (r row) {
	show := func(value assertion.ObjectValue) string {
		text, cut := l.value(value)
		if cut {
			r.readOn = callText("ask", arguments{"subject": s.subject, "predicate": s.predicate})
		}
		if s.unit != "" && value.Kind() == assertion.KindNumber {
			text += " " + quote(s.unit)
		}
		return text
	}
	holding, rivals := len(s.holding), s.values-len(s.holding)
	if s.many {
		holding, rivals = s.values-len(s.rivals), len(s.rivals)
	}
	answer := cmp.Or(enumerate(s.holding, holding, l.budget/3, show), "nothing")
	var notes []string
	if d := s.settled; d != nil {
		notes = append(notes, l.decision(d), "evidence says "+answer)
		answer = show(d.Value)
	}
	notes = append(notes, s.status)
	if len(s.rivals) > 0 {
		notes = append(notes, "vs "+enumerate(s.rivals, rivals, l.valueWidth(), show))
	}
	if s.voices > 1 && !s.many { // one source has a voice for each of many values
		notes = append(notes, count(s.voices, "source"))
	}
	notes = slices.Concat(notes, s.notes, warnings(s.findings))
	r.text = fmt.Sprintf("%s = %s (%s)", quote(s.predicate), answer, strings.Join(notes, "; "))
	return r
}

func (l layout) decision(d *v1.Settled) string {
	text := "settled " + dateText(d.At)
	if who := v1.Attribution(d.By, d.Authority); who != "" {
		text += " " + who
	}
	text += ": " + excerpt(d.Reason, l.valueWidth())
	if d.Since > 0 {
		text += "; " + count(d.Since, "claim") + " since"
	}
	return text
}

// value shows a value and reports whether it had to be cut.
func (l layout) value(v assertion.ObjectValue) (text string, cut bool) {
	text = excerpt(valueText(v), l.valueWidth())
	return text, strings.HasSuffix(text, "…")
}

// warnings names what the content defence has found, each kind once.
func warnings(findings []assertion.Finding) (notes []string) {
	for _, finding := range findings {
		if note := "warning: " + finding.Code; !slices.Contains(notes, note) {
			notes = append(notes, note)
		}
	}
	return notes
}

package main

import (
	"fmt"
	"io"
	"strings"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/frontend/importer/table"
)

// printVerdict prints what an answer says, how well that is supported, and why.
func printVerdict(w io.Writer, a *v1.Answer) {
	if a.Verdict == v1.VerdictNone {
		row(w, "answer", "none: there is no claim")
	} else {
		row(w, "answer", answerText(a, 4*cellWidth))
	}
	if a.Dissent > 0 {
		row(w, "verdict", fmt.Sprintf("%s (dissent %s)", a.Verdict, percent(a.Dissent)))
	} else {
		row(w, "verdict", a.Verdict)
	}
	if a.Reason != "" {
		row(w, "because", a.Reason)
	}
	printDecision(w, a.Settled)
	if a.Truncated {
		row(w, "truncated", "the answer rests on the newest claims only")
	}
}

func printDecision(w io.Writer, s *v1.Settled) {
	if s != nil {
		made := strings.TrimSpace(day(s.At) + " " + v1.Attribution(s.By, s.Authority))
		row(w, "settled", fmt.Sprintf("%s: %s (%s; %s since)", value(&s.Value), shorten(s.Reason, 80), made, s.SincePrefix()+table.Count(s.Since, "claim")))
	}
}

// printSources prints each value of an answer with the sources behind it, after an empty line.
func printSources(w io.Writer, a *v1.Answer) {
	if len(a.Shown)+len(a.Against)+len(a.Previously) > 0 {
		row(w)
	}
	printValues(w, "for", a.Shown)
	printValues(w, "against", a.Against)
	printValues(w, "compatible", a.Compatible)
	printValues(w, "previously", a.Previously)
	if a.Unlisted > 0 {
		row(w, "", fmt.Sprintf("and %s; stemectl skeptic lists them", table.Count(a.Unlisted, "other value")))
	}
}

func printValues(w io.Writer, label string, values []v1.AnswerValue) {
	for _, v := range values {
		var lines []string
		for _, s := range v.Sources {
			line := fmt.Sprintf("%s (%s, %s)", shorten(s.Name, 80), s.SourceClass, day(s.Timestamp))
			if s.Wrote != v.Value && s.Wrote.String() != v.Text {
				line += fmt.Sprintf(` wrote "%s"`, value(&s.Wrote))
			}
			lines = append(lines, line)
		}
		switch unnamed := int(v.Voices) - len(v.Sources); {
		case len(lines) == 0:
			lines = append(lines, table.Count(unnamed, "source"))
		case unnamed > 0:
			lines = append(lines, fmt.Sprintf("and %d more", unnamed))
		}
		text := shorten(v.Text, 40) + findingsAfter(v.Findings)
		if len(values) > 1 && v.Verdict != "" {
			text += " (" + v.Verdict + ")"
		}
		for _, line := range lines {
			row(w, label, text, line)
			label, text = "", ""
		}
	}
}

// printRelated prints the questions that a reader of an answer may have meant, after an empty line.
func printRelated(w io.Writer, got *v1.AnswerResponse) {
	if len(got.Narrower)+len(got.OtherSpellings) > 0 {
		row(w)
	}
	for _, n := range got.Narrower {
		row(w, "narrower", shorten(n.Subject, 60)+": "+answerCell(&v1.Answer{Text: n.Text, Verdict: n.Verdict}))
	}
	if got.NarrowerTruncated {
		row(w, "narrower", "there are more; stemectl describe lists them")
	}
	for _, s := range got.OtherSpellings {
		row(w, "also spelled", fmt.Sprintf("%q has claims that are not counted here", s))
	}
}

// answerText is what an answer says, in about as many characters as are given.
func answerText(a *v1.Answer, most int) string {
	if a.Verdict == v1.VerdictNone {
		return value(nil)
	}
	return shorten(a.Text, most) + findingsAfter(a.Findings)
}

// cellWidth bounds an answer in a table of many.
const cellWidth = 100

// answerCell is an answer and its verdict in one cell of a table.
func answerCell(a *v1.Answer) string {
	if a.Verdict == v1.VerdictNone {
		return value(nil)
	}
	return fmt.Sprintf("%s (%s)", answerText(a, cellWidth), a.Verdict)
}

// rivalsCell lists the strongest values that speak against an answer.
func rivalsCell(a *v1.Answer) string {
	const most = 3
	var texts []string
	for _, v := range a.Against[:min(len(a.Against), most)] {
		texts = append(texts, shorten(v.Text, 40))
	}
	if len(a.Against) > most {
		texts = append(texts, "…")
	}
	return strings.Join(texts, ", ")
}

func findingsAfter(findings []assertion.Finding) string {
	if len(findings) == 0 {
		return ""
	}
	return " [" + findingList(findings) + "]"
}

// orReleased returns the answer. A node of version 0.2 gives none, so its leading value and its
// status stand in.
func orReleased(a *v1.Answer, leading *assertion.ObjectValue, status string) *v1.Answer {
	if a != nil && a.Verdict != "" {
		return a
	}
	plain := &v1.Answer{Text: value(leading), Verdict: status}
	if a != nil && a.Denied {
		plain.Text = "not " + plain.Text
	}
	return plain
}

// didYouMean quotes the names, since they may differ only in spaces.
func didYouMean(w io.Writer, suggestions []v1.Suggestion) {
	for _, s := range suggestions {
		row(w, fmt.Sprintf("did you mean %q?", s))
	}
}

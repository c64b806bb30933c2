package main

import (
	"fmt"
	"io"
	"strings"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

// answerText is an answer in one table cell, with a decision first.
func answerText(a v1.Answer) string {
	text := valueList(a.Unit, append([]assertion.ObjectValue{a.Value}, a.Also...)...)
	if a.Denied {
		text = "not " + text
	}
	if a.Settled != nil {
		text = fmt.Sprintf("%s, settled; claims say %s", valueList(a.Unit, a.Settled.Value), text)
	}
	if len(a.Findings) > 0 {
		text += " [" + findingList(a.Findings) + "]"
	}
	return text
}

func valueList(unit string, values ...assertion.ObjectValue) string {
	const most = 8
	var texts []string
	for _, v := range values[:min(len(values), most)] {
		text := value(&v)
		if _, isNumber := v.Number(); isNumber && unit != "" {
			text += " " + unit
		}
		texts = append(texts, text)
	}
	if len(values) > most {
		texts = append(texts, "…")
	}
	return strings.Join(texts, ", ")
}

// didYouMean quotes the names, since they may differ only in spaces.
func didYouMean(w io.Writer, suggestions []v1.Suggestion) {
	for _, s := range suggestions {
		row(w, fmt.Sprintf("did you mean %q?", s))
	}
}

// printAnnotations prints what accompanies an answer, beginning with the decision if there is one.
func printAnnotations(w io.Writer, b *v1.Beside) {
	if s := b.Settled; s != nil {
		made := strings.TrimSpace(day(s.At) + " " + v1.Attribution(s.By, s.Authority))
		row(w, "settled", fmt.Sprintf("%s: %s (%s; %d claims since)", shorten(s.Value.String(), 60), shorten(s.Reason, 80), made, s.Since))
	}
	if b.Aged {
		row(w, "aged", "only old evidence keeps this contested")
	}
	for _, n := range b.Narrower {
		row(w, "narrower", fmt.Sprintf("%s: %s (%s)", shorten(n.Subject, 60), shorten(n.Leading.String(), 40), n.Status))
	}
}

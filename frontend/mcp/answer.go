package mcp

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/memory/extracted"
	"github.com/stemedb/stemedb/internal/text/citation"
	"github.com/stemedb/stemedb/internal/text/series"
	"github.com/stemedb/stemedb/internal/text/unixtime"
)

// answerRow prints an answer as every tool does:
//
//	Aspirin | dose = 100 mg (disputed; from FDA label, leaflet; vs 75 mg [forum]; previously 50 mg stated 2024-01-31)
func (l layout) answerRow(subject, predicate string, a *v1.Answer) row {
	return l.labelledRow(subject, "", predicate, a)
}

// labelledRow is answerRow for a subject that may be a matched row with a label, with the tool's own notes at the end.
func (l layout) labelledRow(subject, label, predicate string, a *v1.Answer, notes ...string) row {
	r := l.answerCell(subject, predicate, a, notes...)
	r.text = subjectText(subject, label) + " | " + r.text
	return r
}

// subjectText puts the key of a row before its label, because the key is what the agent has to write to.
func subjectText(subject, label string) string {
	const labelWidth = 80
	if label == "" {
		return quote(subject)
	}
	return quote(subject) + " (" + excerpt(label, labelWidth) + ")"
}

// answerCell is an answerRow without the subject.
func (l layout) answerCell(subject, predicate string, a *v1.Answer, more ...string) (r row) {
	if a == nil {
		return row{text: quote(predicate) + ": the node sent no answer"}
	}
	if a.HistoryExpired != nil {
		return row{text: quote(predicate) + ": unknown, because its history at that time has expired"}
	}
	words := func(v v1.AnswerValue) string {
		text := l.words(v)
		if strings.HasSuffix(text, "…") {
			r.readOn = callText("ask", arguments{"subject": subject, "predicate": predicate})
			if a.Via != nil {
				r.readOn = callText("follow", arguments{"subject": subject, "path": []string{a.Via.Reference, a.Via.Predicate}})
			}
		}
		return text
	}
	signed := citation.SignersDiffer(a)
	withSource := func(v v1.AnswerValue) string { return words(v) + sourcesAfter(v, signed) }
	withDate := func(v v1.AnswerValue) string {
		if v.Newest == 0 {
			return words(v)
		}
		return words(v) + " stated " + dateText(v.Newest)
	}
	notes := []string{l.verdictText(a)}
	note := func(label, text string) {
		if text != "" {
			notes = append(notes, label+text)
		}
	}
	shown := words
	if a.Verdict == v1.VerdictTied { // no value leads, so each is printed like a rival
		shown = func(v v1.AnswerValue) string { return asAlternative(words(v), v.Denied) + sourcesAfter(v, signed) }
	} else {
		note("from ", sourcesText(l.valueWidth()/3, signed, a.Shown...))
	}
	note("since ", a.SinceText(timeText))
	if a.ValidUntil != 0 && (a.Settled == nil || a.Settled.ValidUntil != a.ValidUntil) { // a decision gives its own end
		note("until ", timeText(a.ValidUntil))
	}
	if a.Rule != nil {
		note("rule: ", excerpt(a.Rule.String(), l.valueWidth()))
	}
	note("vs ", enumerate(a.Against, 0, l.valueWidth(), withSource))
	note("compatible with ", enumerate(a.Compatible, 0, l.valueWidth(), words))
	note("previously ", enumerate(a.Previously, 0, l.valueWidth()/2+len(" stated "+time.DateOnly), withDate))
	if a.Newer != nil {
		note("newest evidence says ", excerpt(valueText(*a.Newer), minValueWidth))
	}
	if a.UnlistedAtLeast {
		notes = append(notes, "at least "+count(a.Unlisted, "more value"))
	} else if a.Unlisted > 0 {
		notes = append(notes, count(a.Unlisted, "more value"))
	}
	if a.Aged {
		notes = append(notes, "only old evidence disagrees")
	}
	if a.Truncated {
		notes = append(notes, "newest claims only")
	}
	for _, note := range slices.Concat(more, warnings(a.Findings)) {
		if !slices.Contains(notes, note) {
			notes = append(notes, note)
		}
	}
	text := shownText(a, l.budget/3, shown)
	r.text = fmt.Sprintf("%s = %s (%s)", quote(predicate), text, strings.Join(notes, "; "))
	return r
}

// shownText is Answer.Text with each value quoted by itself.
func shownText(a *v1.Answer, width int, words func(v1.AnswerValue) string) string {
	if a.Verdict != v1.VerdictTied {
		return cmp.Or(enumerate(a.Shown, 0, width, words), "nothing")
	}
	if len(a.Shown) == 2 { // both sides of the smallest tie are always named
		width = math.MaxInt
	}
	texts, more := firstWithin(a.Shown, 0, width, words)
	values := make([]series.Value, len(texts))
	for i, text := range texts {
		values[i] = series.Value{Text: text, Tied: a.Shown[i].Verdict == v1.VerdictTied, Denied: a.Shown[i].Denied}
	}
	return series.Answer(values, more)
}

// asAlternative quotes the words of a tied value if they have none yet, and could be read as several, as "red or blue" could.
func asAlternative(words string, denied bool) string {
	if strings.Contains(words, `"`) {
		return words
	}
	return series.Statement(words, denied)
}

// sourcesAfter names the sources of a value in brackets, with a space in front.
func sourcesAfter(v v1.AnswerValue, signed bool) string {
	if len(v.Sources) == 0 {
		return ""
	}
	return " [" + sourcesText(0, signed, v) + "]"
}

// words shows a value with its unit. Only a denial begins with a "not" outside quotes.
func (l layout) words(v v1.AnswerValue) string {
	if v.Denied {
		return "not " + excerpt(strings.TrimPrefix(v.Text, "not "), l.valueWidth())
	}
	text := excerpt(v.Text, l.valueWidth())
	if strings.HasPrefix(text, "not ") {
		return `"` + text + `"`
	}
	return text
}

// verdictText adds the decision, or else names the values of a list that the verdict is due to.
func (l layout) verdictText(a *v1.Answer) string {
	if a.Settled != nil && a.Verdict == v1.VerdictSettled {
		return l.decision(a.Settled)
	}
	text := a.Verdict
	due := slices.DeleteFunc(slices.Clone(a.Shown), func(v v1.AnswerValue) bool { return v.Verdict != a.Verdict })
	if len(due) > 0 && len(due) < len(a.Shown) {
		text += " for " + enumerate(due, 0, minValueWidth, layout{}.words)
	}
	if a.Settled != nil {
		text += "; " + l.decision(a.Settled)
	}
	return text
}

func (l layout) decision(d *v1.Settled) string {
	text := "settled " + dateText(d.At) + unixtime.Until(d.ValidUntil)
	if who := v1.Attribution(d.By, d.Authority); who != "" {
		text += " " + who
	}
	text += ": " + excerpt(d.Reason, l.valueWidth())
	if d.Since > 0 {
		text += "; " + d.SincePrefix() + count(d.Since, "claim") + " since"
	}
	return text
}

// sourcesText names the sources of some values, at least one and each once, and counts the rest. signed adds their
// signers, which take none of the width.
func sourcesText(width int, signed bool, values ...v1.AnswerValue) string {
	var sources []v1.AnswerSource
	var voices uint64
	for _, v := range values {
		voices = max(voices, v.Voices)
		for _, s := range v.Sources {
			s = v1.AnswerSource{Hash: s.Hash, Name: s.Name, Cited: s.Cited, Speaker: s.Speaker, Signers: s.Signers}
			if !slices.Contains(sources, s) {
				sources = append(sources, s)
			}
		}
	}
	if len(sources) == 0 {
		return ""
	}

	texts, more := firstWithin(sources, int(voices), width, func(s v1.AnswerSource) string {
		if s.Name == s.Hash.Short() {
			return hashText(s.Hash)
		}
		return excerpt(extracted.SpeakerIn(s.Speaker, s.Name), max(width, minValueWidth)) + citedText(s.Hash, s.Cited)
	})
	if signed {
		for i := range texts {
			texts[i] += signedBy(sources[i].Signers.List())
		}
	}
	if more != "" {
		texts = append(texts, more)
	}
	return strings.Join(texts, ", ")
}

// citedText follows the name of a source if a claim has cited another. No name has brackets outside quotes, so none can imitate it.
func citedText(source assertion.Hash, cited string) string {
	switch cited {
	case "":
		return ""
	case source.Short():
		return " (cited as " + hashText(source) + ")"
	}
	return " (cited as " + excerpt(cited, minValueWidth) + ")"
}

// signedBy names the first signer of a source and counts the others, with a space in front.
func signedBy(agents []assertion.AgentID) string {
	switch len(agents) {
	case 0:
		return ""
	case 1:
		return " by @" + agents[0].Short()
	}
	return " by @" + agents[0].Short() + " and " + count(len(agents)-1, "other")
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

package read

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
	"github.com/stemedb/stemedb/frontend/rowlabel"
	"github.com/stemedb/stemedb/importer/table"
	"github.com/stemedb/stemedb/internal/text/citation"
	"github.com/stemedb/stemedb/internal/text/series"
	"github.com/stemedb/stemedb/internal/text/unixtime"
)

// PrintVerdict prints what an answer says, how well that is supported, and why.
func PrintVerdict(w io.Writer, a *v1.Answer) {
	if a.Verdict == v1.VerdictNone {
		shell.Row(w, "answer", "none: there is no claim")
	} else {
		shell.Paragraph(w, "answer", answerText(a, 4*shell.CellWidth))
	}
	if a.Dissent > 0 {
		shell.Row(w, "verdict", fmt.Sprintf("%s (dissent %s)", a.Verdict, shell.Percent(a.Dissent)))
	} else {
		shell.Row(w, "verdict", a.Verdict)
	}
	if since := a.SinceText(shell.Moment); since != "" {
		shell.Row(w, "since", since)
	}
	if a.ValidUntil != 0 {
		shell.Row(w, "until", shell.Moment(a.ValidUntil))
	}
	if a.Rule != nil {
		shell.Row(w, "rule", a.Rule.String())
	}
	if a.Reason != "" {
		shell.Paragraph(w, "because", a.Reason)
	}
	printDecision(w, a.Settled)
	if a.Truncated {
		shell.Row(w, "truncated", "the answer rests on the newest claims only")
	}
}

func printDecision(w io.Writer, s *v1.Settled) {
	if s != nil {
		made := strings.TrimSpace(shell.Day(s.At) + " " + v1.Attribution(s.By, s.Authority))
		shell.Paragraph(w, "settled", fmt.Sprintf("%s: %s (%s; %s since)", shell.DecidedFor(w, s.Values())+unixtime.Until(s.ValidUntil), shell.Shorten(s.Reason, 80), made, s.SincePrefix()+table.Count(s.Since, "claim")))
	}
}

// differingSigners returns the names of an answer's signers if a person reads it and they differ, and otherwise nil.
func differingSigners(a *shell.App, cmd *cobra.Command, answer *v1.Answer) *shell.AgentNames {
	if !a.ForPeople(cmd) || !citation.SignersDiffer(answer) {
		return nil
	}

	var agents []assertion.AgentID
	for _, value := range slices.Concat(answer.Shown, answer.Against, answer.Compatible, answer.Previously) {
		for _, source := range value.Sources {
			agents = append(agents, source.Signers.List()...)
		}
	}
	return new(a.AgentNames(cmd, agents...))
}

// citedText follows the name of a source on a terminal, if a claim has cited another.
func citedText(cited string) string {
	if cited == "" {
		return ""
	}
	return fmt.Sprintf(", cited as %q", shell.Shorten(cited, 80))
}

// printSources prints each value of an answer with the sources behind it, after an empty line. It shows their
// signers unless the names of those are nil.
func printSources(w io.Writer, a *v1.Answer, signers *shell.AgentNames) {
	if len(a.Shown)+len(a.Against)+len(a.Previously) > 0 {
		shell.Row(w)
	}
	printValues(w, "for", a.Shown, signers)
	printValues(w, "against", a.Against, signers)
	printValues(w, "compatible", a.Compatible, signers)
	printValues(w, "previously", a.Previously, signers)
	if a.UnlistedAtLeast {
		shell.Row(w, "", "and at least "+table.Count(a.Unlisted, "other value"))
	} else if a.Unlisted > 0 {
		shell.Row(w, "", "and "+table.Count(a.Unlisted, "other value")+"; stemectl answer skeptic lists all values")
	}
}

func printValues(w io.Writer, label string, values []v1.AnswerValue, signers *shell.AgentNames) {
	for _, v := range values {
		var lines []string
		for _, s := range v.Sources {
			line := fmt.Sprintf("%s (%s, %s)", shell.Shorten(s.Name, 80), s.SourceClass, shell.Day(s.Timestamp))
			if s.Wrote != v.Value && shell.WholeValue(w, s.Wrote) != v.Text {
				line += fmt.Sprintf(` wrote "%s"`, shell.ValueFor(w, &s.Wrote))
			}
			if shell.OnScreen(w) {
				line += citedText(s.Cited)
			}
			if signers != nil {
				line += ", signed by " + signers.FirstOf(s.Signers.List())
			}
			lines = append(lines, line)
		}
		switch unnamed := int(v.Voices) - len(v.Sources); {
		case len(lines) == 0:
			lines = append(lines, table.Count(unnamed, "source"))
		case unnamed > 0:
			lines = append(lines, fmt.Sprintf("and %d more", unnamed))
		}
		text := shell.Shorten(v.Text, 40) + findingsAfter(v.Findings)
		if len(values) > 1 && v.Verdict != "" {
			text += " (" + v.Verdict + ")"
		}
		for _, line := range lines {
			shell.Row(w, label, text, line)
			label, text = "", ""
		}
	}
}

// printRelated prints the questions that a reader of an answer may have meant, after an empty line.
func printRelated(w io.Writer, got *v1.AnswerResponse) {
	if len(got.Narrower)+len(got.OtherSpellings) > 0 {
		shell.Row(w)
	}
	for _, n := range got.Narrower {
		shell.Row(w, "narrower", shell.Shorten(n.Subject, 60)+": "+answerCell(&v1.Answer{Text: n.Text, Verdict: n.Verdict}))
	}
	if got.NarrowerTruncated {
		shell.Row(w, "narrower", "there are more; stemectl answer describe lists them")
	}
	for _, s := range got.OtherSpellings {
		shell.Row(w, "also spelled", fmt.Sprintf("%q has claims that are not counted here", s))
	}
}

// answerText is what an answer says, in about as many characters as are given.
func answerText(a *v1.Answer, most int) string {
	if a.HistoryExpired != nil {
		return expiredText
	}
	if a.Verdict == v1.VerdictNone {
		return shell.Value(nil)
	}
	return shell.Shorten(a.Text, most) + findingsAfter(a.Findings)
}

// answerCell is an answer and its verdict in one cell of a table.
func answerCell(a *v1.Answer) string {
	if a.Verdict == v1.VerdictNone {
		return answerText(a, shell.CellWidth)
	}
	return fmt.Sprintf("%s (%s)", answerText(a, shell.CellWidth), verdictCell(a))
}

// verdictCell is the verdict, with the standing rule that has chosen the answer.
func verdictCell(a *v1.Answer) string {
	if a.Rule == nil {
		return a.Verdict
	}
	return a.Verdict + "; " + shell.Shorten(a.Rule.String(), shell.CellWidth)
}

// endHeading is that of the column for the ends of periods and decisions.
const endHeading = "VALID UNTIL"

// endCell is the end of a period or a decision, or empty if it is 0.
func endCell(end uint64) string {
	if end == 0 {
		return ""
	}
	return unixtime.BoundText(end)
}

// withEnd inserts the cell of an end into a row if a person reads it, who sees no column that is empty.
func withEnd(w io.Writer, at int, end string, cells ...any) []any {
	if !shell.OnScreen(w) {
		return cells
	}
	return slices.Insert(cells, at, any(end))
}

// rivalsCell lists the strongest values that speak against an answer.
func rivalsCell(a *v1.Answer) string {
	const most = 3
	var texts []string
	for _, v := range a.Against[:min(len(a.Against), most)] {
		texts = append(texts, series.Statement(shell.Shorten(v.Text, 40), v.Denied))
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
	return " [" + shell.FindingList(findings) + "]"
}

// orEmpty returns an empty answer where a response has none, since the field is optional.
func orEmpty(a *v1.Answer) *v1.Answer {
	if a == nil {
		return new(v1.Answer)
	}
	return a
}

// didYouMean quotes the names, since they may differ only in spaces.
func didYouMean(w io.Writer, suggestions []v1.Suggestion) {
	for _, s := range suggestions {
		shell.Remark(w, fmt.Sprintf("did you mean %q?", s), fmt.Sprintf("Did you mean %q?", s))
	}
}

// labelWidth bounds the label of a row in a list on a terminal.
const labelWidth = 24

// subjectCell names a subject in a list. On a terminal a long label leaves room for the other columns. The key
// stays whole, because commands that write need it.
func subjectCell(w io.Writer, subject, label string) string {
	if !shell.Detailed(w) {
		label = shell.Cut(label, labelWidth)
	}
	return rowlabel.Text(subject, label)
}

// listCell is a list of names in one cell.
func listCell(w io.Writer, names []string) string {
	if !shell.OnScreen(w) {
		return fmt.Sprint(names)
	}
	items := make([]string, len(names))
	for i, name := range names {
		items[i] = series.Item(name)
	}
	return shell.OrNone(strings.Join(items, ", "))
}

// separate prints the empty line before a table, unless a person gets no table because it has no rows.
func separate(w io.Writer, rows int) {
	if rows > 0 || !shell.OnScreen(w) {
		shell.Row(w)
	}
}

// sayIfEmpty tells a person that a list is empty. Programs get only its headings, or nothing.
func sayIfEmpty(w io.Writer, entries int, sentence string) {
	if entries == 0 {
		shell.Remark(w, "", sentence)
	}
}

// foundText says how many of the entries that were found a list shows. The noun has a regular plural.
func foundText(shown, total int, noun string) string {
	switch {
	case total == 0:
		return fmt.Sprintf("No %ss were found.", noun)
	case shown < total:
		return fmt.Sprintf("Showing %d of %s.", shown, table.Count(total, noun))
	}
	return fmt.Sprintf("Found %s.", table.Count(total, noun))
}

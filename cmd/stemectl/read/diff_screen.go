package read

import (
	"io"
	"slices"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
)

// PrintChanges lists changed answers for a person.
func PrintChanges(w io.Writer, questions []v1.QuestionDiff) {
	shell.Headings(w, "SUBJECT", "PREDICATE", shell.Text("BEFORE"), shell.Text("AFTER"), "VERDICT", shell.Detail("ADDED"), shell.Detail("REMOVED"), "NOTE")
	for i := range questions {
		d := &questions[i]
		before, after := contrast(orEmpty(d.Before.Answer), orEmpty(d.After.Answer))
		subject := subjectCell(w, d.Subject, d.Label)
		if d.Label != "" && !shell.Detailed(w) { // the answers need the room more than the key does
			subject = shell.Cut(d.Label, labelWidth)
		}
		shell.Row(w, subject, d.Predicate, before, after, verdictChange(d), len(d.Added), len(d.Removed), unseenChange(d))
	}
}

// contrast returns the texts of two answers. If they begin with the same long text, most of that is left out,
// so that the difference is in view.
func contrast(before, after *v1.Answer) (string, string) {
	const context, longest = 8, 16
	first, second := []rune(before.Text), []rune(after.Text)
	same := 0
	for same < min(len(first), len(second)) && first[same] == second[same] {
		same++
	}
	if same <= longest || before.Text == after.Text {
		return answerText(before, shell.CellWidth), answerText(after, shell.CellWidth)
	}
	rest := func(a v1.Answer, text []rune) string {
		a.Text = "…" + string(text[same-context:])
		return answerText(&a, shell.CellWidth)
	}
	return rest(*before, first), rest(*after, second)
}

func verdictChange(d *v1.QuestionDiff) string {
	before, after := orEmpty(d.Before.Answer).Verdict, orEmpty(d.After.Answer).Verdict
	switch {
	case orEmpty(d.After.Answer).HistoryExpired != nil:
		return v1.VerdictExpired
	case after == v1.VerdictNone:
		return "removed"
	case before == after || before == v1.VerdictNone:
		return after
	}
	return before + " → " + after
}

var statusChanges = map[string]string{
	"NoClaims":  "no source states it any more",
	"Unanimous": "all sources now agree",
	"Agreed":    "most sources now agree",
	"Contested": "the sources now disagree",
}

// unseenChange says what has changed if an answer has the same text and verdict as before.
func unseenChange(d *v1.QuestionDiff) string {
	before, after := orEmpty(d.Before.Answer), orEmpty(d.After.Answer)
	switch {
	case d.Successor != "":
		return "merged into " + d.Successor
	case before.Text != after.Text || before.Verdict != after.Verdict:
		return ""
	case d.TableOnly:
		return "only its cell in the table changed"
	case d.After.Winner != nil && d.Changed && !d.Before.SameWinner(&d.After):
		return "the sources now favour " + shell.Value(d.After.Winner)
	case d.Before.Status != d.After.Status:
		return statusChanges[d.After.Status]
	case d.Before.Settled != nil && d.After.Settled != nil && !slices.Equal(d.Before.Settled.Values(), d.After.Settled.Values()):
		return "it was decided again"
	}
	return "only its claims changed"
}

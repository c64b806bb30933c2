package query

import (
	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

// A view tells the Reader's Meter what it decodes. These sizes are for what a read holds beyond that.

// Bytes is the size of the claims and values that the input holds.
func (q *QuestionInput) Bytes() int {
	bytes := 0
	for _, claim := range q.Stated {
		bytes += claim.Size()
	}
	return max(bytes, valueBytes(q.Tally))
}

func valueBytes(tally *assertion.Tally) int {
	bytes := 0
	for i := range tally.Values {
		text, _ := tally.Values[i].Object.Text()
		bytes += len(text)
	}
	return bytes
}

// answerBytes is about the size of an answer's values, which it repeats as text and for each source, and of who signed them.
func answerBytes(a *v1.Answer) int {
	bytes := len(a.Text)
	for _, values := range [...][]v1.AnswerValue{a.Shown, a.Against, a.Compatible, a.Previously} {
		for i := range values {
			bytes += len(values[i].Text) * (2 + len(values[i].Sources))
			for j := range values[i].Sources {
				bytes += len(values[i].Sources[j].Cited) + len(values[i].Sources[j].Signers)
			}
		}
	}
	return bytes
}

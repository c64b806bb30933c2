package webhook

import (
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
)

func TestTheTextOfAChangeIsThatOfItsAnswers(t *testing.T) {
	got := summary(&v1.QuestionDiff{Subject: "Coat", Predicate: "made_of",
		Before: v1.Outcome{Answer: &v1.Answer{Verdict: v1.VerdictNone}},
		After:  v1.Outcome{Answer: &v1.Answer{Text: "not <wool>", Verdict: v1.VerdictSingleSource}}})
	if want := "Coat / made_of: no answer → not &lt;wool&gt; (single_source)"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

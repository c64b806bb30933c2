package read

import (
	"strings"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

func TestAnAnswerCannotControlTheTerminal(t *testing.T) {
	const bad = "a\x1b[2J\nverdict\u202e"
	values := []v1.AnswerValue{{Text: bad, Voices: 7, Sources: []v1.AnswerSource{{Name: bad, Wrote: assertion.Text(bad)}}}}
	a := &v1.Answer{Text: bad, Verdict: v1.VerdictSettled, Reason: bad, Settled: &v1.Settled{Value: assertion.Text(bad), Reason: bad, By: bad},
		Shown: values, Previously: values, Unlisted: 2}
	var out strings.Builder
	PrintVerdict(&out, a)
	printSources(&out, a, nil)
	got := out.String()
	if strings.ContainsAny(got, "\x1b\u202e") || strings.Count(got, "\nverdict") != 1 {
		t.Errorf("control characters came through: %q", got)
	}
	for _, want := range []string{"\npreviously\t", "and 6 more", "and 2 other values"} {
		if !strings.Contains(got, want) {
			t.Errorf("%q is missing from\n%s", want, got)
		}
	}
}

func TestTheFigureOfTheTruthLensIsCalledAScore(t *testing.T) {
	for lens, want := range map[string]string{"truth": "score", "epoch,truth": "score", "trust": "confidence"} {
		var out strings.Builder
		PrintConfidence(&out, lens, 0.99)
		if out.String() != want+"\t0.9900\n" {
			t.Errorf("%s: %q", lens, out.String())
		}
	}
}

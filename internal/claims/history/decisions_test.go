package history

import (
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

func TestWhichDecisionsRepeatAPastOne(t *testing.T) {
	past := &v1.PastDecision{Subject: "pan", Predicate: "p", Value: new(assertion.Number(1)), ValidUntil: 9, Reason: "weighed", By: "ann"}
	for name, c := range map[string]struct {
		change func(*assertion.Settlement)
		want   bool
	}{
		"the same":        {func(*assertion.Settlement) {}, true},
		"under an alias":  {func(s *assertion.Settlement) { s.Subject = "skillet" }, true},
		"another value":   {func(s *assertion.Settlement) { s.Value = new(assertion.Number(2)) }, false},
		"a further value": {func(s *assertion.Settlement) { s.Also = []assertion.DecidedValue{{Value: assertion.Number(2)}} }, false},
		"a denial":        {func(s *assertion.Settlement) { s.Denied = true }, false},
		"a reopening":     {func(s *assertion.Settlement) { s.Value = nil }, false},
		"another end":     {func(s *assertion.Settlement) { s.ValidUntil = 0 }, false},
		"another reason":  {func(s *assertion.Settlement) { s.Reason = "guessed" }, false},
		"another author":  {func(s *assertion.Settlement) { s.By = "bo" }, false},
	} {
		s := &assertion.Settlement{Subject: "pan", Predicate: "p", Value: new(assertion.Number(1)), ValidUntil: 9, Reason: "weighed", By: "ann"}
		c.change(s)
		if got := Repeats(s, past); got != c.want || Repeats(s, nil) {
			t.Errorf("%s: got %t", name, got)
		}
	}
}

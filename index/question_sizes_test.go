package index

import (
	"slices"
	"testing"

	"github.com/stemedb/stemedb/assertion"
)

func TestQuestionSizesAreKnownWithoutReadingClaims(t *testing.T) {
	s := newLedger(t)
	raiseTo(t, s.db, inlineFormat)
	for i, subject := range []string{"b", "a", "b", "ab", "c"} {
		a := onSource(i, i)
		a.Subject = subject
		if subject == "c" {
			a.DerivedFrom = []assertion.Hash{{1}}
		}
		s.put(a, "")
	}
	about := func(subject string) assertion.Question {
		return assertion.Question{Subject: subject, Predicate: onSource(0, 0).Predicate}
	}
	s.view(func(v *View) {
		first, err := v.QuestionSizes(assertion.Question{}, 1)
		succeed(t, err)
		rest, err := v.QuestionSizes(first[0].Question, 10)
		succeed(t, err)
		want := []QuestionSize{{about("a"), 1, true}, {about("ab"), 1, true}, {about("b"), 2, true}, {about("c"), 1, false}}
		if got := slices.Concat(first, rest); !slices.Equal(got, want) {
			t.Errorf("got %v, want %v", got, want)
		}
		for _, r := range append(want, QuestionSize{about("unknown"), 0, true}) {
			if claims, plain, err := v.PlainClaims(r.Subject, r.Predicate); claims != r.Claims || plain != r.Plain || err != nil {
				t.Errorf("%s has %d claims, plain: %t (%v)", r.Subject, claims, plain, err)
			}
		}
	})
}

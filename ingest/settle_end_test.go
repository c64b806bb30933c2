package ingest_test

import (
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/ingest"
	"github.com/stemedb/stemedb/query"
)

func settlesUntil(subject, colour string, end uint64) *assertion.Settlement {
	s := settles(subject, colour)
	s.ValidUntil = end
	return s
}

func (f *fixture) lastDecision(subject string) *v1.PastDecision {
	f.t.Helper()
	read := func(r query.Reader, subject string) (*v1.PastDecision, error) {
		return r.LastDecision(subject, "colour")
	}

	got, err := query.Run(f.t.Context(), query.New(f.openForQuery, nil, nil), query.Options{}, read, subject)
	f.must(err)
	return got.Response
}

func TestWhichDecisionsMayEnd(t *testing.T) {
	const refused = "invalid_field valid_until"
	also := func(denied bool) func(*assertion.Settlement) {
		return func(s *assertion.Settlement) {
			s.Also = []assertion.DecidedValue{{Value: assertion.Text("blue"), Denied: denied}}
		}
	}

	for name, c := range map[string]struct {
		edit func(*assertion.Settlement)
		want string
	}{
		"one value":            {func(*assertion.Settlement) {}, ""},
		"a value and a denial": {also(true), ""},
		"two values":           {also(false), refused},
		"many values":          {func(s *assertion.Settlement) { s.Predicate = "tints" }, refused},
		"a pair of records":    {func(s *assertion.Settlement) { s.Predicate = assertion.PairPredicate }, refused},
		"an end that has come": {func(s *assertion.Settlement) { s.ValidUntil = now }, refused},
		"a reopening":          {func(s *assertion.Settlement) { s.Value = nil }, refused},
	} {
		s := settlesUntil("sky", "red", now+1)
		c.edit(s)

		f := newFixture(t).holds(&assertion.Schema{Name: "shades", Aliases: []string{"tints"}, Values: assertion.ValuesMany})
		_, plain := f.Put(t.Context(), ingest.Request{}, s)
		_, batch := f.SettleAll(t.Context(), ingest.Request{}, s.If(0))
		if refusal(plain) != c.want || (batch == nil) != (c.want == "") {
			t.Errorf("%s: %v, and in a batch %v, want %q", name, plain, batch, c.want)
		}
	}
}

func TestAnotherEndMakesAnotherDecision(t *testing.T) {
	f := newFixture(t)
	for _, c := range []struct {
		end  uint64
		want v1.Status
	}{{now + 100, v1.StatusCreated}, {now + 100, v1.StatusExists}, {now + 200, v1.StatusCreated}, {0, v1.StatusCreated}} {
		stored, err := f.Put(t.Context(), ingest.Request{}, settlesUntil("sky", "red", c.end))
		if err != nil || stored.Status != c.want || f.lastDecision("sky").ValidUntil != c.end {
			t.Errorf("until %d: %+v and %v, want %s", c.end, stored, err, c.want)
		}
	}

	outdated, err := f.SettleAll(t.Context(), ingest.Request{}, settlesUntil("sky", "red", now+300).If(0))
	if err != nil || outdated.Results[0].Status != v1.StatusRefused {
		t.Errorf("an outdated decision with another end: %+v, %v", outdated, err)
	}
}

func TestAnUndoRestoresADecisionWithItsEnd(t *testing.T) {
	for _, end := range []uint64{now + 100, now - 100} {
		f := newFixture(t).holds(settlesUntil("sky", "red", end))
		stored, err := f.Put(t.Context(), ingest.Request{}, settles("sky", "blue"))
		f.must(err)

		_, err = f.UndoDecision(t.Context(), ingest.Request{}, &v1.UndoDecisionRequest{Subject: "sky", Predicate: "colour", LogIndex: stored.Index, Reason: "a slip"})
		f.must(err)
		if got := f.lastDecision("sky"); got.ValidUntil != end || *got.Value != assertion.Text("red") {
			t.Errorf("the decision until %d has come back as %+v", end, got)
		}
	}
}

package query_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

func TestTheReaderIsToldWhetherTheTruthModelIsCurrent(t *testing.T) {
	for _, tc := range []struct {
		name     string
		learnt   bool
		later    int    // claims after the model, which has 230
		wait     uint64 // seconds since the last one
		learning bool
		note     string
	}{
		{"no model yet", false, 0, 0, true, "ask again"},
		{"no model for long", false, 0, 600, false, "is missing"},
		{"current", true, 0, 0, false, ""},
		{"a few claims later", true, 4, 0, false, ""},
		{"many claims later", true, 5, 0, true, "ask again"},
		{"many claims long ago", true, 5, 600, false, "within an hour"},
	} {
		t.Run(tc.name, func(t *testing.T) {
			f := querytest.Empty(t)
			f.Gates()
			if tc.learnt {
				f.LearnTruth()
			}
			for i := range tc.later {
				f.Write(querytest.ClaimOf(fmt.Sprintf("good1: later:%d gate right", i)))
			}
			f.Options.At = f.Store.Clock + tc.wait
			got := querytest.Run(f, func(r query.Reader, _ struct{}) (query.TruthState, error) { return r.TruthState() }, struct{}{})
			note := strings.Join(got.Notes, " ")
			if (got.Model != nil) != tc.learnt || got.Learning != tc.learning || !strings.Contains(note, tc.note) || (note == "") != (tc.note == "") {
				t.Errorf("model: %v, learning: %v, note: %q", got.Model != nil, got.Learning, note)
			}
		})
	}
}

func TestAnAnswerWithoutATruthModelSaysSoAndCountsAsWaiting(t *testing.T) {
	f := querytest.Empty(t)
	f.Gates()
	check := func(name string, want bool) {
		t.Helper()
		before := f.Engine.TruthMisses()
		got := querytest.Run(f, query.Reader.Answer, query.AnswerRequest{Ask: querytest.Ask("flight:00", "gate"), Lens: f.Lens(name)})
		if waits := f.Engine.TruthMisses() > before; waits != want || strings.Contains(got.Reason, "answers like consensus") != want {
			t.Errorf("%s: waits: %v, reason: %s", name, waits, got.Reason)
		}
	}
	check("consensus", false)
	check("truth", true)
	f.LearnTruth()
	check("truth", false)
}

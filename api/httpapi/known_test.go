package httpapi_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/tests/testkit/historytest"
	"github.com/stemedb/stemedb/tests/testkit/kindtest"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
	"github.com/stemedb/stemedb/tests/testkit/suite"
)

// knownAnswers are the answers to one question as known at a time, by every lens
// and way of asking.
func knownAnswers(f *fixture, at uint64) map[string]any {
	answers := map[string]any{}
	ask := func(target string) {
		target = fmt.Sprintf("%s&%s&known_at=%d", target, question, at)
		raw := f.get(target)
		if raw.Code != http.StatusOK {
			f.t.Fatalf("%s: %d %s", target, raw.Code, raw.Body)
		}
		var answer any
		if err := json.Unmarshal(raw.Body.Bytes(), &answer); err != nil {
			f.t.Fatal(err)
		}
		answers[target] = withoutIndex(answer)
	}
	for _, lens := range []string{"recency", "consensus", "confidence", "authority", "votes", "trust", "truth", "epoch,consensus"} {
		ask("/v1/query?explain=true&lens=" + lens)
	}
	ask("/v1/query?include=superseded,retracted")
	ask(fmt.Sprintf("/v1/query?lens=consensus&as_of=%d", now-500))
	ask("/v1/skeptic?tolerance=1")
	ask("/v1/layered?aliases=false")
	return answers
}

// winners are the answers alone, by the lens.
func winners(answers map[string]any) map[string]any {
	out := map[string]any{}
	for _, answer := range answers {
		if resolution, ok := answer.(map[string]any)["resolution"].(map[string]any); ok {
			out[resolution["lens"].(string)] = resolution["winner"]
		}
	}
	return out
}

// withoutIndex leaves out of a JSON value what tells of the read and not of the
// answer: the log index of the state, and how many claims were looked at.
func withoutIndex(v any) any {
	switch v := v.(type) {
	case map[string]any:
		delete(v, "index")
		delete(v, "scanned")
		for name := range v {
			v[name] = withoutIndex(v[name])
		}
	case []any:
		for i := range v {
			v[i] = withoutIndex(v[i])
		}
	}
	return v
}

// Whatever is written later, an answer with known_at stays the same, by every lens.
func TestKnownAnswersNeverChange(t *testing.T) {
	suite.NoRace(t, suite.ManyInputs)
	profile := kindtest.Profile{
		Subjects: []string{"Semaglutide", "Semaglutide", "Ozempic"}, Predicates: []string{"nausea_rate", "nausea_rate", "nausea"},
		Values:      []assertion.ObjectValue{assertion.Number(0), assertion.Number(1), assertion.Number(2), assertion.Number(3)},
		Confidences: []float64{0.2, 0.5, 0.9}, Classes: assertion.SourceClasses(), Signers: []string{"ann", "ben", "cy"}, Ages: []uint64{0, 100, 900},
		Weights: map[string]int{"vote": 10, "epoch": 10, "trust": 10, "truth": 10},
	}.Excluding("it is meant to change the past", "erasure", "erasure of a name", "expiry")

	kindtest.EachSeed(t, 8, func(t *testing.T, seed uint64) {
		f := newFixture(t)
		h := historytest.New(querytest.Fixture{TB: t, Store: f.store.Log}.Restarted(), seed, profile)
		asked := map[uint64]map[string]any{}
		for range 40 {
			h.Step()
			if h.Random.OneIn(4) {
				asked[f.store.Clock-1] = knownAnswers(f, f.store.Clock-1)
			}
		}

		changed := 0
		for at, before := range asked {
			if diff := cmp.Diff(before, knownAnswers(f, at)); diff != "" {
				t.Fatalf("what was known at %d has changed (-then +now):\n%s", at, diff)
			}
			if last := knownAnswers(f, f.store.Clock-1); !cmp.Equal(winners(before), winners(last)) {
				changed++
			}
		}
		if changed == 0 {
			t.Error("the history changed no answer, so that the test shows nothing")
		}
	})
}

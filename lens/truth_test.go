package lens_test

import (
	"fmt"
	"slices"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/lens"
)

// listening notes the voices that a model was last asked about.
type listening struct {
	believed
	heard []lens.TruthVoice
}

func (m *listening) Weigh(predicate string, values int, voices []lens.TruthVoice) lens.TruthVerdict {
	m.heard = voices
	return m.believed.Weigh(predicate, values, voices)
}

func TestWhatEachVersionTellsTheModel(t *testing.T) {
	number := lens.TruthVoice{Agent: agentNamed("a"), Confidence: 0.8, Value: 1}
	text := lens.TruthVoice{Agent: agentNamed("b"), Confidence: 0.5}
	for version := lens.RulesV1; version <= lens.RulesV3; version++ {
		if version == lens.RulesV2 {
			number.Number, number.Numeric = 15, true
		}
		if version == lens.RulesV3 {
			number.Source, text.Source = assertion.Hash(number.Agent), assertion.Hash(text.Agent)
		}
		in, model := byVersion(version, story(t, "a: 15|b sure=0.5: x"), lens.Grouping{}, lens.Rules{}), &listening{believed: believed{"a"}}
		in.Truth = model
		r := resolve(t, "truth", in)
		if want := []lens.TruthVoice{text, number}; !slices.Equal(model.heard, want) || r.Explanation.Decision != `"15" has the score 0.75 by test` {
			t.Errorf("version %d: %s, from %+v; want %+v", version, r.Explanation.Decision, model.heard, want)
		}
	}
}

func TestRepeatingASourceDoesNotReplaceItsRecord(t *testing.T) {
	for _, c := range []struct {
		claims, speaker string
		belief          float64
	}{
		{"a 1d by=ann sure=0.4: x|a by=eve sure=1: x|b: y|c: not z", "ann", 0.75},
		{"a 1d by=eve sure=1: x|a by=ann sure=0.4: x|b: y|c: not z", "ann", 0.75},
		{"a 1d by=eve sure=1: x|a by=ann sure=0.3: x|b sure=0.1: y", "eve", 0.5},
	} {
		in := weigh(story(t, c.claims), lens.Rules{})
		in.Truth = believed{"ann"}
		r := resolve(t, "truth", in)
		lens.Explain(in, &r.Explanation)
		weights := r.Explanation.Weights
		voice := weights[slices.IndexFunc(weights, func(w lens.VoiceWeight) bool { return w.Object == valueOf("x") })]
		if r.Winner.Object != valueOf("x") || r.Confidence != c.belief || len(weights) != 2 || voice.Agent != agentNamed(c.speaker) || (voice.Truth.Reliability == 0.75) != (c.speaker == "ann") {
			t.Errorf("%s: %s with %g, by %+v", c.claims, r.Winner.Object, r.Confidence, weights)
		}
	}
}

func TestExplainListsTheHeaviestVoices(t *testing.T) {
	var lines []string
	for i := range lens.MaxWeights + 2 {
		lines = append(lines, fmt.Sprintf("s%d %dd: x", i, i))
	}
	claims := told(t, append(lines, "label Regulatory 2000d: x")...)
	label := claims[len(claims)-1]
	in := weigh(claims, lens.Rules{})
	in.Trust, in.Votes[label.Hash] = trusted{"label": 0.9}, []assertion.Vote{cast("ann", 0.5, 1), cast("ben", 0.25, 1)}
	var e lens.Explanation
	lens.Explain(in, &e)
	if w := e.Weights[0]; len(e.Weights) != lens.MaxWeights || e.Unlisted != 3 || w.Claim != label.Hash || *w.Votes != (lens.VoteSum{Weight: 0.75, Voters: 2}) || w.Trust.Value != 0.9 || w.Truth != nil {
		t.Errorf("%d voices and %d more, the first %+v", len(e.Weights), e.Unlisted, w)
	}
	want := `1 source says "x"; 1 source says "y". "x" wins because the claims for it weigh more, given the trust in their agents.`
	in = weigh(story(t, "a: x|b: y"), lens.Rules{})
	in.Trust = trusted{"a": 0.9}
	if resolve(t, "trust", in).Judgement.Reason != want {
		t.Error(resolve(t, "trust", in).Judgement.Reason)
	}
}

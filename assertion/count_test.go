package assertion

import (
	"math"
	"testing"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"
)

// claimBy is a claim of agents on a source, stated at a time and committed in the order
// of index.
func claimBy(index uint64, source byte, value float64, confidence float64, class SourceClass, at uint64, agents ...byte) *Claim {
	a := Assertion{Subject: "s", Predicate: "p", Object: Number(value), Confidence: confidence, SourceClass: class, SourceHash: Hash{source}, Timestamp: at}
	for _, agent := range agents {
		a.Signatures = append(a.Signatures, Signature{AgentID: AgentID{agent, 1}, Version: SignatureV2})
	}
	return &Claim{Assertion: a, Hash: a.ContentHash(), Commit: Commit{Position: Position{Index: index}, At: at}}
}

// summary is what a test looks at of a value: voices, keys, stated support.
type summary struct {
	Voices, Keys uint64
	Stated       float64
}

func summaries(t *Tally) map[string]summary {
	out := map[string]summary{}
	for i := range t.Values {
		v := &t.Values[i]
		out[v.Object.String()] = summary{v.Voices(), v.Keys, math.Round(v.Stated()*1e6) / 1e6}
	}
	return out
}

func TestCount(t *testing.T) {
	const now = 1_700_000_000
	derived := claimBy(9, 2, 1, 1, Regulatory, now, 2)
	first := claimBy(1, 1, 1, 0.9, Regulatory, now, 1)
	derived.DerivedFrom = []Hash{first.Hash}
	joined := func(values []ValueTally) []int { return make([]int, len(values)) }
	for name, tc := range map[string]struct {
		claims []*Claim
		how    Counting
		want   map[string]summary
	}{
		"three agents who read one source are one voice, as strong as the strongest of them": {
			claims: []*Claim{first, claimBy(2, 1, 1, 0.5, Regulatory, now, 2), claimBy(3, 1, 1, 0.7, Clinical, now, 3)},
			want:   map[string]summary{"1": {1, 3, 0.9}}},
		"or three, if agents are counted": {
			claims: []*Claim{first, claimBy(2, 1, 1, 0.5, Regulatory, now, 2), claimBy(3, 1, 1, 0.7, Regulatory, now, 3)},
			how:    Counting{Agents: true}, want: map[string]summary{"1": {3, 3, 2.1}}},
		"a source that is read differently counts for each value": {
			claims: []*Claim{first, claimBy(2, 1, 2, 0.5, Regulatory, now, 2)},
			want:   map[string]summary{"1": {1, 1, 0.9}, "2": {1, 1, 0.5}}},
		"what an agent says later on a source replaces what it said": {
			claims: []*Claim{first, claimBy(2, 1, 2, 0.5, Regulatory, now+1, 1)},
			want:   map[string]summary{"2": {1, 1, 0.5}}},
		"but not where several values are allowed": {
			claims: []*Claim{first, claimBy(2, 1, 2, 0.5, Regulatory, now+1, 1)},
			how:    Counting{Many: true}, want: map[string]summary{"1": {1, 1, 0.9}, "2": {1, 1, 0.5}}},
		"what is derived from another claim adds no voice": {
			claims: []*Claim{derived, first}, want: map[string]summary{"1": {1, 1, 0.9}}},
		"but an agent that cites it for another value than it gave has changed its mind": {
			claims: []*Claim{first, claimBy(8, 2, 2, 1, Regulatory, now-1, 2), derived}, want: map[string]summary{"1": {1, 1, 0.9}}},
		"and agents are counted all the same": {
			claims: []*Claim{derived, first}, how: Counting{Agents: true}, want: map[string]summary{"1": {2, 2, 1.9}}},
		"nor does it if that one is not among the claims": {
			claims: []*Claim{derived}, want: map[string]summary{"1": {1, 1, 1}}},
		"values that count as one share their sources": {
			claims: []*Claim{first, claimBy(2, 1, 2, 0.5, Regulatory, now, 2), claimBy(3, 3, 2, 0.5, Regulatory, now, 2)},
			how:    Counting{Join: joined}, want: map[string]summary{"1": {2, 2, 1.4}}},
		"one agent on many sources is one key": {
			claims: []*Claim{first, claimBy(2, 2, 1, 0.9, Regulatory, now, 1)}, want: map[string]summary{"1": {2, 1, 1.8}}},
	} {
		if diff := cmp.Diff(tc.want, summaries(Count("s", "p", tc.claims, now, tc.how))); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
	}
}

func TestCountAges(t *testing.T) {
	const day = 86_400
	c := claimBy(1, 1, 1, 0.8, Anecdotal, 1000*day, 1)
	c.Timestamp += 100 // by a clock that is ahead: it ages from its commit on
	for name, tc := range map[string]struct {
		decay Decay
		want  float64
	}{"by class": {Decay{}, 0.4}, "not at all": {NoDecay(), 0.8}, "by another half-life": {Decay{15 * day}, 0.2}} {
		v := Count("s", "p", []*Claim{c}, 1030*day, Counting{Decay: tc.decay}).Values[0]
		if got := v.Tiers[Anecdotal]; math.Abs(got.Confidence-tc.want) > 1e-12 || got.Stated != 0.8 {
			t.Errorf("%s: %+v, want %v of 0.8", name, got, tc.want)
		}
	}
}

// The order of the claims changes nothing, to the last bit.
func TestCountDoesNotDependOnTheOrder(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var claims []*Claim
		for i := range rapid.IntRange(0, 12).Draw(t, "claims") {
			claims = append(claims, claimBy(uint64(i), rapid.Byte().Draw(t, "source")%3, float64(rapid.IntRange(0, 2).Draw(t, "value")),
				rapid.Float64Range(0, 1).Draw(t, "confidence"), SourceClass(rapid.IntRange(0, 5).Draw(t, "class")),
				rapid.Uint64Range(1, 1e9).Draw(t, "time"), rapid.Byte().Draw(t, "agent")%3))
		}
		how := Counting{Many: rapid.Bool().Draw(t, "many"), Agents: rapid.Bool().Draw(t, "agents")}
		if diff := cmp.Diff(Count("s", "p", claims, 2e9, how), Count("s", "p", rapid.Permutation(claims).Draw(t, "order"), 2e9, how), cmp.Comparer(ObjectValue.Equal)); diff != "" {
			t.Error(diff)
		}
	})
}

func TestParseDecay(t *testing.T) {
	for s, want := range map[string]string{"class": "class", "none": "none", "180d": "180d", "36h": "1.5d", "1y": "365d"} {
		if d, err := ParseDecay(s); err != nil || d.String() != want {
			t.Errorf("%s: %v, %v, want %s", s, d, err, want)
		}
	}
	for _, s := range []string{"", "d", "0d", "-1d", "1e9d", "NaNd", "never", "3w"} {
		if _, err := ParseDecay(s); err == nil {
			t.Errorf("%q is taken", s)
		}
	}
}

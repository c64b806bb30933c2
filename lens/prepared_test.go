package lens_test

import (
	"fmt"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	"pgregory.net/rapid"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/lens"
)

// drawCrowd draws claims of which many are alike, and some are not.
func drawCrowd(t *rapid.T) []*assertion.Claim {
	value := rapid.SampledFrom(rapid.SliceOfN(rapid.SampledFrom(someValues), 1, 4).Draw(t, "values"))
	sources, oddity := rapid.IntRange(1, 30).Draw(t, "sources"), rapid.SampledFrom([]int{6, 20, 100}).Draw(t, "oddity")
	var lines []string
	for i := range rapid.IntRange(0, 40).Draw(t, "claims") {
		who := fmt.Sprintf("s%d %s %dd sure=%v", rapid.IntRange(1, sources).Draw(t, "source"),
			rapid.SampledFrom([]string{"Expert", "Expert", "Expert", "Clinical"}).Draw(t, "class"),
			rapid.SampledFrom([]int{0, 0, 1, 3, 40, 400}).Draw(t, "age"), rapid.SampledFrom([]float64{0, 0.13, 0.8, 0.8, 0.97}).Draw(t, "confidence"))
		what := value.Draw(t, "value")
		switch rapid.Uint64().Draw(t, "kind") * 2654435761 % uint64(oddity+5) {
		case 1:
			what = "not " + what
		case 2:
			what += " + " + value.Draw(t, "second value")
		case 3:
			if i > 0 {
				who += fmt.Sprintf(" copies=%d", rapid.IntRange(0, i-1).Draw(t, "original"))
			}
		case 4, 5:
			who += " until=" + rapid.SampledFrom([]string{"2001", "2999"}).Draw(t, "until")
		case 6, 7:
			who += " by=" + rapid.SampledFrom([]string{"ann", "bob"}).Draw(t, "agent")
		}
		lines = append(lines, who+": "+what)
	}
	claims := told(t, lines...)
	for i, c := range claims {
		c.Hash[0], c.Hash[1] = byte(i), 0 // the same claim may have been drawn twice
		switch rapid.IntRange(0, oddity).Draw(t, "signers") {
		case 3:
			c.Signatures = append(slices.Clone(c.Signatures), assertion.Signature{AgentID: assertion.AgentID{9, 9, 9}})
		case 4:
			c.Signatures = []assertion.Signature{{}} // nobody owns this key
		}
	}
	for _, c := range claims {
		for j, from := range c.DerivedFrom {
			original := slices.IndexFunc(claims, func(o *assertion.Claim) bool { return [30]byte(o.Hash[2:]) == [30]byte(from[2:]) })
			c.DerivedFrom[j] = claims[original].Hash
		}
	}
	return claims
}

func TestPreparedClaimsGiveTheSameAnswers(t *testing.T) {
	type editions = map[assertion.Hash]*assertion.Recorded[*assertion.ImportStep]
	rapid.Check(t, func(t *rapid.T) {
		all, rules := drawCrowd(t), described(t, rapid.SampledFrom(append(someDescriptions, `"decay":"30d"`)).Draw(t, "description"))
		rules.Agents, rules.Editions = rapid.IntRange(0, 4).Draw(t, "voices") == 4, editions{}
		if rapid.Bool().Draw(t, "settled") {
			rules.Decision = &lens.Decision{Value: valueOf(rapid.SampledFrom(someValues).Draw(t, "decided")), Index: 20}
		}
		var claims []*assertion.Claim
		var withdrawn []assertion.Position
		for _, c := range all {
			switch rapid.IntRange(0, 15).Draw(t, "fate") {
			case 7:
				withdrawn = append(withdrawn, c.Commit.Position)
				continue
			case 8:
				step := &assertion.ImportStep{Source: c.SourceHash, AgentID: c.Signatures[0].AgentID, Timestamp: at - 2*aDay}
				rules.Editions[c.SourceHash] = &assertion.Recorded[*assertion.ImportStep]{Entry: step, Commit: assertion.Commit{Position: assertion.Position{Index: 30}, At: at}}
			}
			claims = append(claims, c)
		}
		half := rapid.IntRange(0, len(all)).Draw(t, "first")
		prepared := new(lens.Prepared).With(nil, all[:half], rules.Editions).With(nil, all[half:], rules.Editions).With(withdrawn, nil, nil)

		l, err := lens.Parse(rapid.SampledFrom([]string{"skeptic", "authority", "confidence", "consensus", "layered", "recency"}).Draw(t, "lens"))
		if err != nil {
			t.Fatal(err)
		}
		answer := func(in lens.Input) any {
			r, err := l.Resolve(in)
			if err != nil {
				t.Fatal(err)
			}
			behind, stances := map[string][]assertion.Hash{}, map[assertion.Hash]int{}
			for _, v := range slices.Concat(r.Judgement.Shown, r.Judgement.Rivals, r.Judgement.Compatible, r.Judgement.Previous) {
				for _, c := range in.Behind(v, 3) {
					behind[rules.Words(v)] = append(behind[rules.Words(v)], c.Hash)
				}
			}
			for _, s := range in.Stances() {
				stances[s.Source] = len(s.Claims)
			}
			return []any{r, behind, stances, in.Elsewhen, len(slices.Collect(in.Current()))}
		}
		want := answer(lens.Weigh("Semaglutide", "nausea_rate", claims, at, lens.Grouping{}, rules))
		got := answer(prepared.Weigh("Semaglutide", "nausea_rate", at, lens.Grouping{}, rules))
		if diff := cmp.Diff(want, got, cmpopts.EquateApprox(1e-9, 1e-12)); diff != "" {
			t.Fatal(diff)
		}
	})
}

package lens_test

import (
	"fmt"
	"math/rand/v2"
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
			rapid.SampledFrom([]string{"Community", "Community", "Community", "Clinical"}).Draw(t, "class"),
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
			who += " by=" + rapid.SampledFrom([]string{"ann", "bob", "ann too", "ann apart"}).Draw(t, "agent")
		}
		if rapid.IntRange(0, 5).Draw(t, "complete") == 5 {
			who += " complete"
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
	rapid.Check(t, func(t *rapid.T) {
		all, rules := drawCrowd(t), described(t, rapid.SampledFrom(append(someDescriptions, `"decay":"30d"`)).Draw(t, "description"))
		rules.Agents, rules.Editions = rapid.IntRange(0, 4).Draw(t, "voices") == 4, editions{}
		if rapid.Bool().Draw(t, "settled") {
			rules.Decision = &lens.Decision{Value: valueOf(rapid.SampledFrom(someValues).Draw(t, "decided")), Index: 20}
		}
		var claims []*assertion.Claim
		var withdrawn []assertion.Position
		imported := rapid.Byte().Draw(t, "imported sources")
		for _, c := range all {
			c.Imported = imported>>(c.SourceHash[0]%8)&1 == 1
			switch rapid.IntRange(0, 15).Draw(t, "fate") {
			case 7:
				withdrawn = append(withdrawn, c.Commit.Position)
				continue
			case 8:
				step := &assertion.ImportStep{Source: c.SourceHash, AgentID: c.Signatures[0].AgentID, Timestamp: at - 2*aDay, Position: uint64(c.SourceHash[0] % 3)}
				rules.Editions[c.SourceHash] = &assertion.Recorded[*assertion.ImportStep]{Entry: step, Commit: assertion.Commit{Position: assertion.Position{Index: 30}, At: at}}
			}
			claims = append(claims, c)
		}
		half := rapid.IntRange(0, len(all)).Draw(t, "first")
		prepared := new(lens.Prepared).With(nil, all[:half], rules.Editions).With(nil, all[half:], rules.Editions).With(withdrawn, nil, nil)

		name := rapid.SampledFrom([]string{"skeptic", "authority", "confidence", "consensus", "layered", "recency"}).Draw(t, "lens")
		if diff := preparedDiffers(t, name, claims, prepared, rules); diff != "" {
			t.Fatal(diff)
		}
	})
}

// preparedDiffers says how the answer from prepared claims differs from that of the claims themselves.
func preparedDiffers(t rapid.TB, name string, claims []*assertion.Claim, prepared *lens.Prepared, rules lens.Rules) string {
	l, err := lens.Parse(name)
	if err != nil {
		t.Fatal(err)
	}
	answer := func(in lens.Input) any {
		r, err := l.Resolve(in)
		if err != nil {
			t.Fatal(err)
		}
		behind, stances := map[string][]string{}, map[string]string{}
		for _, v := range slices.Concat(r.Judgement.Shown, r.Judgement.Rivals, r.Judgement.Compatible, r.Judgement.Previous) {
			for _, c := range in.Behind(v, 3) {
				behind[rules.Words(v)] = append(behind[rules.Words(v)], c.Hash.String())
			}
		}
		for _, s := range in.Stances() {
			stances[s.Source.String()] = fmt.Sprint(len(s.Claims), s.With, s.Against)
		}
		return []any{r, behind, stances, in.Elsewhen, ages(in), len(in.Stated)}
	}
	want := answer(lens.Weigh("Semaglutide", "nausea_rate", claims, at, lens.Grouping{}, rules))
	got := answer(prepared.Weigh("Semaglutide", "nausea_rate", at, lens.Grouping{}, rules))
	return cmp.Diff(want, got, cmpopts.EquateApprox(1e-9, 1e-12), withoutWording)
}

// Few sources that report again and again reach the rules for facts that change, which a crowd seldom does.
func TestPreparedReadingsGiveTheSameAnswers(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 1))
	pick := func(among ...string) string { return among[random.IntN(len(among))] }
	for range 300 {
		var lines []string
		for range 2 + random.IntN(14) {
			source := random.IntN(6)
			agent := fmt.Sprint("reader", source)
			if source == 0 || random.IntN(20) == 0 {
				agent = pick("ann", "ben")
			}
			lines = append(lines, fmt.Sprintf("s%d by=%s %s %s sure=%s: %s", source, agent, pick("Expert", "Regulatory", "Regulatory", "Regulatory"),
				pick("0d", "0.5d", "1d", "2d", "3d", "5d"), pick("0", "0.3", "0.8", "0.8", "0.8"), pick("10 mg", "10 mg", "0.01 g", "15 mg", "15 mg", "19 mg")))
		}
		claims, rules := told(t, lines...), described(t, pick(changes, changes, changes, many, ""))
		for i, c := range claims {
			c.Hash[0] = byte(i) // the same claim may have been drawn twice
		}
		name := pick("skeptic", "confidence", "recency")
		if diff := preparedDiffers(t, name, claims, new(lens.Prepared).With(nil, claims, nil), rules); diff != "" {
			t.Fatalf("%s, %+v, %q:\n%s", name, rules.Description, lines, diff)
		}
	}
}

func TestPreparedClaimsKeepTrackOfCopies(t *testing.T) {
	claims := story(t, "a: x|b copies=0: x|c copies=1: x|d: y")
	all := new(lens.Prepared).With(nil, claims, nil)
	without := func(i int) *lens.Prepared { return all.With([]assertion.Position{claims[i].Commit.Position}, nil, nil) }
	for _, c := range []struct {
		prepared *lens.Prepared
		claims   int
		copies   []int
	}{{without(2), 3, []int{0, 1}}, {without(1), 3, []int{2}}, {all, 4, []int{0, 1, 2}}, {new(lens.Prepared).With(nil, claims[3:], nil), 1, nil}} {
		var copies []int
		for _, claim := range c.prepared.Copies() {
			copies = append(copies, slices.Index(claims, claim))
		}
		slices.Sort(copies)
		if !slices.Equal(copies, c.copies) || c.prepared.Len() != c.claims {
			t.Errorf("%d claims with the copies %v, want %d with %v", c.prepared.Len(), copies, c.claims, c.copies)
		}
	}
}

func TestPreparedCopiesOfClaimsThatDoNotCountStayOneVoice(t *testing.T) {
	claims := story(t, "gone: x|lost: x|a until=2020: x|b copies=0: x|c copies=0: x|d copies=1: x|e copies=2: x|f copies=2: x|g: x")
	rules := lens.Rules{Originals: map[assertion.Hash]lens.Original{claims[0].Hash: lens.OriginalOf(claims[0]), claims[1].Hash: lens.OriginalOf(claims[1])}}
	for way, in := range inBothWays(claims[2:], rules) {
		if got := resolve(t, "skeptic", in).Winner.Voices; got != 4 {
			t.Errorf("%s: %d voices, want 4", way, got)
		}
	}
}

func TestPreparedClaimsKnowTheNewest200PreviousValues(t *testing.T) {
	var lines []string
	for i := range 203 {
		lines = append(lines, fmt.Sprintf("a %dd: %d", i, i))
	}
	previous := resolve(t, "skeptic", inBothWays(told(t, lines...), lens.Rules{})["prepared"]).Judgement.Previous
	if len(previous) != 200 || previous[0].Object != valueOf("1") || previous[199].Object != valueOf("200") {
		t.Errorf("%d previous values, from %+v", len(previous), previous[0])
	}
}

package jobs

import (
	"encoding/json"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/lens"
	"github.com/stemedb/stemedb/lens/truth"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/indextest"
)

const now = uint64(1_800_000_000)

type history struct {
	*testing.T
	log *indextest.Log
}

func newHistory(t *testing.T) history { return history{t, indextest.New(t, now)} }

func (h history) write(entries ...assertion.Entry) {
	h.Helper()
	for _, e := range entries {
		if _, err := h.log.Write(h.Context(), cluster.Caller{}, e); err != nil {
			h.Fatal(err)
		}
		h.log.Clock += 10
	}
}

func (h history) view() *index.View {
	view, err := h.log.Read(h.Context(), cluster.Consistency{})
	if err != nil {
		h.Fatal(err)
	}
	h.Cleanup(func() { view.Close() })
	return view
}

// saying is a value with its metadata.
type saying [2]string

const (
	denies = `{"denies":true}`
	listed = `{"` + assertion.MetaList + `":"1"}`
)

func (h history) says(agent, subject, predicate string, s saying) {
	a := &assertion.Assertion{Subject: subject, Predicate: predicate, Object: assertion.Text(s[0]), Confidence: 0.9,
		SourceHash: assertion.Hash(claimtest.Agent(agent)), Timestamp: h.log.Clock}
	if s[0] == lens.UnknownValue {
		a.Object = assertion.Reference(s[0])
	}
	if s[1] != "" {
		a.SourceMetadata = json.RawMessage(s[1])
	}
	a.Sign(claimtest.Key(agent), now)
	h.write(a)
}

func TestAGoldLabelJudgesWhatAnAgentMeans(t *testing.T) {
	cases := map[string]struct {
		said         []saying
		right, wrong uint32
	}{
		"the same":                   {[]saying{{"300 m"}}, 1, 0},
		"another unit":               {[]saying{{"0.3 km"}}, 1, 0},
		"within the tolerance":       {[]saying{{"300.4 m"}}, 1, 0},
		"beyond it":                  {[]saying{{"302 m"}}, 0, 1},
		"a range around it":          {[]saying{{"250-350 m"}}, 0, 0},
		"a range beside it":          {[]saying{{"100-200 m"}}, 0, 1},
		"unknown":                    {[]saying{{"90 m"}, {lens.UnknownValue}}, 0, 0},
		"denies another":             {[]saying{{"90 m", denies}}, 0, 0},
		"denies its own mistake":     {[]saying{{"90 m"}, {"90 m", denies}}, 0, 0},
		"right, then denies another": {[]saying{{"300 m"}, {"90 m", denies}}, 1, 0},
		"denies it":                  {[]saying{{"0.3 km", denies}}, 0, 1},
		"denies a range around it":   {[]saying{{"250-350 m", denies}}, 0, 1},
		"lists it":                   {[]saying{{"300 m", listed}, {"90 m", listed}}, 1, 0},
		"lists others":               {[]saying{{"80 m", listed}, {"90 m", listed}}, 0, 1},
		"changes its mind":           {[]saying{{"300 m"}, {"90 m"}}, 0, 1},
		"speaks of the past":         {[]saying{{"90 m", `{"valid_until":1888}`}}, 0, 0},
	}
	h := newHistory(t)
	for agent, c := range cases {
		for _, s := range c.said {
			h.says(agent, "La Tour", "tallness", s)
		}
	}
	h.write(&assertion.Label{Subject: "La Tour", Predicate: "height", Object: assertion.Text("90 m")},
		&assertion.Label{Subject: "Tower", Predicate: "height", Object: assertion.Text("300 m")})
	h.says("beyond it", "Tower", "height", saying{"300 m"}) // too late
	before, err := computeTrust(h.view(), 0)
	if err != nil || len(before.Records) != 0 {
		t.Fatalf("before the names are joined: %+v, %v", before, err)
	}
	data, err := before.Encode()
	if err != nil {
		t.Fatal(err)
	}
	h.write(&assertion.Computed{Of: assertion.KindTrust, Index: before.Index, Data: data})
	if again, err := computeTrust(h.view(), 0); again != nil || err != nil {
		t.Errorf("a new leader computes %+v (%v), although nothing has changed", again, err)
	}
	h.write(&assertion.Alias{Name: "La Tour", Canonical: "Tower"},
		&assertion.Schema{Name: "height", Aliases: []string{"tallness"}, Values: assertion.ValuesOne, Type: assertion.TypeNumber, Unit: "m", Tolerance: "0.5"})
	scores, err := computeTrust(h.view(), before.Index)
	if err != nil {
		t.Fatal(err)
	}
	for agent, c := range cases {
		if got, _ := scores.Of(claimtest.Agent(agent), "height"); got.Right != c.right || got.Wrong != c.wrong {
			t.Errorf("%s: %d right and %d wrong, want %d and %d", agent, got.Right, got.Wrong, c.right, c.wrong)
		}
	}

	// The lens finds that record for a claim under the other name.
	claims, _, _, err := h.view().Claims(assertion.Filter{Predicate: "tallness", Agent: new(claimtest.Agent("the same"))}, 1, 100)
	rules, unread := rulesOf(h.view(), "tallness")
	if err != nil || unread != nil {
		t.Fatal(err, unread)
	}
	in, explanation := lens.Weigh("La Tour", "tallness", claims, h.log.Clock, lens.Grouping{}, rules), lens.Explanation{}
	in.Trust = scores
	lens.Explain(in, &explanation)
	if got, want := *explanation.Weights[0].Trust, scores.Trust(claimtest.Agent("the same"), "height"); got != want {
		t.Errorf("the lens weighs by %+v, want %+v", got, want)
	}
}

func TestAGoldLabelOnNamesAndOnManyValues(t *testing.T) {
	h := newHistory(t)
	h.write(&assertion.Alias{Name: "Bombay", Canonical: "Mumbai"}, &assertion.Schema{Name: "serves", Values: assertion.ValuesMany})
	h.says("ann", "Line 1", "serves", saying{"Bombay"})
	h.says("ann", "Line 1", "serves", saying{"Pune"})
	h.says("ben", "Line 1", "serves", saying{"Pune"})
	h.write(&assertion.Label{Subject: "Line 1", Predicate: "serves", Object: assertion.Text("Mumbai")})
	got, err := goldVerdicts(h.view())
	if err != nil || len(got) != 1 || got[0].Agent != claimtest.Agent("ann") || !got[0].Right {
		t.Errorf("got %+v (%v), want only that ann is right", got, err)
	}
}

func TestAGoldLabelFollowsOnlyTheAliasesOfItsPredicate(t *testing.T) {
	h := newHistory(t)
	h.write(&assertion.Alias{Name: "CA", Canonical: "Canada", Predicate: "country"})
	for agent, predicate := range map[string]string{"ann": "country", "ben": "state"} {
		h.says(agent, "Shop", predicate, saying{"CA"})
		h.write(&assertion.Label{Subject: "Shop", Predicate: predicate, Object: assertion.Text("Canada")})
	}
	got, err := goldVerdicts(h.view())
	if err != nil || len(got) != 2 {
		t.Fatalf("got %+v (%v), want a verdict on each agent", got, err)
	}
	for _, verdict := range got {
		if verdict.Right != (verdict.Agent == claimtest.Agent("ann")) {
			t.Errorf("got %+v, want that only ann is right", got)
		}
	}
}

// However the claims are written, the same is learnt as from their plain form.
func TestLearningReadsClaimsAsAnswersDo(t *testing.T) {
	plain, untidy := newHistory(t), newHistory(t)
	untidy.write(&assertion.Schema{Name: "term", Aliases: []string{"duration"}, Values: assertion.ValuesOne})
	for _, loan := range []string{"a", "b", "c", "d"} {
		untidy.write(&assertion.Alias{Name: "loan " + loan, Canonical: loan})
		untidy.says("dan", loan, "term", saying{"1 day"})
		untidy.says("dan", loan, "term", saying{"1 day", denies})
		untidy.says("eve", loan, "term", saying{"2 days", listed})
		untidy.says("eve", loan, "term", saying{"3 days", listed})
		untidy.says("fay", loan, "term", saying{lens.UnknownValue})
		untidy.says("gus", loan, "term", saying{"40-50 days"})
		for _, h := range []history{plain, untidy} {
			h.says("ann", loan, "term", saying{"42 days"})
			h.says("cat", loan, "term", saying{"9 days"})
		}
		plain.says("ben", loan, "term", saying{"42 days"})
		untidy.says("ben", "loan "+loan, "duration", saying{"6 weeks"})
	}
	var beliefs [2][]float64
	for i, h := range []history{plain, untidy} {
		model, err := learnFrom(h.view(), truth.MaxClaims, func() error { return nil })
		if err != nil {
			t.Fatal(err)
		}
		var voices []lens.TruthVoice
		for n, agent := range []string{"ann", "ben", "cat", "dan", "eve", "fay", "gus"} {
			voices = append(voices, lens.TruthVoice{Agent: claimtest.Agent(agent), Value: n, Confidence: 1})
		}
		beliefs[i] = model.Weigh("term", len(voices), voices).Beliefs
	}
	for i, want := range beliefs[0] {
		if got := beliefs[1][i]; got < want-1e-6 || got > want+1e-6 || beliefs[1][1] <= beliefs[1][2] {
			t.Fatalf("beliefs %v, want %v", beliefs[1], beliefs[0])
		}
	}
}

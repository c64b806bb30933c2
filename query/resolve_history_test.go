package query_test

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/api/receipt"
	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/internal/load/paging"
	"github.com/stemedb/stemedb/lens"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/find"
	"github.com/stemedb/stemedb/tests/testkit/historytest"
	"github.com/stemedb/stemedb/tests/testkit/kindtest"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

// randomHistory updates one question for a long time.
type randomHistory struct {
	*kindtest.History
	f *querytest.Fixture
	// fast says that most updates come within one second.
	fast bool
}

// longHistory is a profile of updates. Each history has only some of the other things, so that they also occur alone.
func longHistory(random kindtest.Random) kindtest.Profile {
	p := kindtest.Profile{Subjects: []string{"loft"}, Predicates: []string{"rent"},
		Sources: []string{"shop 0", "shop 1", "shop 2", "shop 3"}[:1+random(4)], Signers: kindtest.Pick(random, []string{"ann"}, []string{"ann"}, []string{"ann", "ben"}),
		Confidences: []float64{0.9, 0.8}, Classes: []assertion.SourceClass{kindtest.Pick(random, assertion.Expert, assertion.Anecdotal)},
		Ages: []uint64{0}, Span: 60_000, Habit: kindtest.Pick(random, 1000, 1000, 1000, 10), Repeats: kindtest.Pick(random, 1, 1, 8),
		Sparse: kindtest.Pick(random, 8, 40, 40), Weights: map[string]int{"claim": 200, "slice": 20}}
	if random.OneIn(2) {
		p.Weights["set"] = kindtest.Pick(random, 100, 100, 80)
	}
	if random(5) < 2 {
		p.Weights["list"] = 70
	}
	if random.OneIn(3) {
		p.Weights["period"], p.Weights["denial"] = kindtest.Pick(random, 1, 7), kindtest.Pick(random, 1, 5)
	}

	values, spelled := kindtest.Pick(random, 2, 5, 16, 40, 1000), random.OneIn(6)
	for n := range values {
		p.Values = append(p.Values, assertion.Number(float64(n)))
		if spelled && values <= 5 {
			p.Values = append(p.Values, assertion.Text(fmt.Sprint(n, ".0")))
		}
	}
	return p
}

func newRandomHistory(t *testing.T, random kindtest.Random, profile kindtest.Profile) *randomHistory {
	h := &randomHistory{f: querytest.Empty(t), fast: random(5) < 2}
	d := &assertion.Schema{Name: "rent", Values: assertion.ValuesOne, Type: assertion.TypeNumber, Changes: random(5) < 2}
	if random.OneIn(6) && !d.Changes {
		d.Values = assertion.ValuesMany
	}
	if random.OneIn(6) {
		d.Prefer = []string{"shop 1"}
	}
	if random.OneIn(6) && len(profile.Values) < 200 {
		d.Tolerance = "1"
	}
	h.f.Write(d)

	driver := historytest.Of(h.f)
	driver.Tick = 0
	h.History = kindtest.NewHistory(h.f, driver, random, profile)
	h.Note("the schema %+v", *d)
	return h
}

func (h *randomHistory) update(times int) {
	for range times {
		if !h.fast || h.Random.OneIn(30) {
			h.f.Store.Clock += kindtest.Pick[uint64](h.Random, 0, 1, 3600, 100_000)
		}
		h.Step()
	}
	h.f.Options.At = h.f.Store.Clock + 1000
}

// answer also reports whether it was given from the latest claims.
func (h *randomHistory) answer(a query.Ask, l lens.Lens) (answer *v1.Answer, selected bool) {
	a.WithSources = true
	answer = querytest.Run(h.f, func(r query.Reader, a query.Ask) (*v1.Answer, error) {
		q, resolution, err := r.ResolveOneOfMany(a, l)
		if err != nil {
			return nil, err
		}
		selected = q.Source == lens.FromScan && resolution.Explanation.Source == lens.FromAggregates
		return r.AnswerFrom(a, &q, resolution)
	}, a.About("loft", "rent"))
	return answer, selected
}

// compareRoutes checks that describe and find give an answer too.
func (h *randomHistory) compareRoutes(a query.Ask, l lens.Lens, want *v1.Answer) {
	if want.Verdict == v1.VerdictNone {
		return
	}
	page := paging.Window{Limit: 10}
	described := querytest.Run(h.f, find.Describe, find.DescribeRequest{Ask: a.About("loft", ""), Lens: l, Window: page}).Answers
	if querytest.AsJSON(described) != querytest.AsJSON([]*v1.Answer{want}) {
		h.f.Fatalf("describe gives %s\nwant %s", querytest.AsJSON(described), querytest.AsJSON(want))
	}

	number, isNumber := want.Value.Number()
	if !isNumber || want.Denied {
		return
	}
	found := querytest.Run(h.f, find.Find, find.FindRequest{Ask: a, Lens: l, Where: []string{fmt.Sprint("rent=", number)}, Window: page})
	if found.Total != 1 {
		h.f.Fatalf("find gives %s\nwant %s", querytest.AsJSON(found), querytest.AsJSON(want))
	}

	renamed := *want
	if a.Aliases { // find lists an entity under its main name
		renamed.Subject = querytest.Run(h.f, query.SubjectField.Joined, "loft")[0]
	}
	if querytest.AsJSON(found.Matches[0].Answers) != querytest.AsJSON([]*v1.Answer{&renamed}) {
		h.f.Fatalf("find gives %s\nwant %s", querytest.AsJSON(found), querytest.AsJSON(renamed))
	}
}

// dropSourcesOfEarlierNone allows for a limit of the latest claims. Among many values, they find who else has given an
// earlier value only in the spellings that they have met. Of such a profile's values, only "none" has two.
func dropSourcesOfEarlierNone(answers ...*v1.Answer) {
	for _, a := range answers {
		for i := range a.Previously {
			if v := &a.Previously[i]; v.Text == "none" {
				v.Value, v.Sources = assertion.Reference(lens.NoValue), nil
			}
		}
	}
}

func TestTheLatestClaimsGiveTheAnswerOfAllClaims(t *testing.T) {
	halfLife, err := assertion.ParseDecay("2d")
	if err != nil {
		t.Fatal(err)
	}

	asked, compared := 0, 0
	kindtest.EachSeed(t, 64, func(t *testing.T, seed uint64) {
		random := kindtest.Seeded(seed)
		profile := longHistory(random)
		h := newRandomHistory(t, random, profile)
		for _, updates := range []int{80, 1, 2, 10, 30, 3, 250 * (random(5) / 4)} {
			h.update(updates)

			l := h.f.Lens(kindtest.Pick(random, assertion.DefaultLens, assertion.DefaultLens, "recency", "layered"))
			a := query.Ask{AgentVoices: len(profile.Signers) > 1 && random.OneIn(2), Aliases: random.OneIn(2)}
			if random.OneIn(6) {
				a.Decay = &halfLife
			}
			if random.OneIn(6) {
				a.Filter.Source = new(kindtest.Source(kindtest.Pick(random, profile.Sources...)))
			}
			h.Note("ask %s by the lens %s", querytest.AsJSON(a), l.Name())

			explained, omitting := a, a
			explained.Explain, omitting.OmitPrevious = true, true

			got, selected := h.answer(a, l)
			want, _ := h.answer(explained, l) // which takes a scan
			short, _ := h.answer(omitting, l)
			if diff := shortDiff(*want, *short); diff != "" {
				t.Fatalf("the short answer differs (-scan +short):\n%s", diff)
			}

			h.compareRoutes(a, l, got)

			asked++
			if !selected {
				continue
			}
			compared++

			a.Terse = true
			terse, _ := h.answer(a, l)
			if got.UnlistedAtLeast && got.Unlisted > 0 && got.Unlisted <= want.Unlisted {
				got.Unlisted = want.Unlisted
				got.UnlistedAtLeast = false
			}
			if len(profile.Values) > 10 {
				dropSourcesOfEarlierNone(got, want)
			}
			if querytest.AsJSON(got) != querytest.AsJSON(want) {
				t.Fatalf("from the latest claims:\n got %s\nwant %s", querytest.AsJSON(got), querytest.AsJSON(want))
			}
			if terse.Verdict != want.Verdict || querytest.AsJSON(terse.Shown) != querytest.AsJSON(want.Shown) {
				t.Fatalf("in a table:\n got %s\nwant %s", querytest.AsJSON(terse), querytest.AsJSON(want))
			}
		}
	})

	t.Logf("%d of %d answers were given from the latest claims", compared, asked)
	if compared < asked/2 {
		t.Error("the histories try too little")
	}
}

func TestAReceiptOfTheLatestClaimsStatesTheAnswerOfAllClaims(t *testing.T) {
	issued := 0
	kindtest.EachSeed(t, 5, func(t *testing.T, seed uint64) {
		random := kindtest.Seeded(seed)
		h := newRandomHistory(t, random, longHistory(random))
		h.update(2 * receipt.MaxClaims / 3)
		h.Exclude("a receipt must hold all such claims, so too many would have it refused", "period", "denial", "list mark")
		h.update(2 * receipt.MaxClaims / 3)

		want, _ := h.answer(query.Ask{Explain: true}, query.ParsedDefaultLens)
		request := query.AnswerRequest{Ask: query.Ask{Receipt: true}.About("loft", "rent"), Lens: query.ParsedDefaultLens}
		got, err := querytest.Try(h.f, query.Reader.Answer, request)
		if err != nil && fault.Of(err).Field == "receipt" {
			return
		}
		if err != nil {
			t.Fatal(err)
		}

		issued++
		stated := got.Receipt.Statement.Answer
		if got.Text != want.Text || stated.Verdict != want.Verdict || stated.Voices != want.Voices || math.Abs(stated.Dissent-want.Dissent) > 1e-9 {
			t.Errorf("the receipt states %+v, want %s", stated, querytest.AsJSON(want))
		}
	})
	if issued == 0 {
		t.Error("every receipt was refused")
	}
}

func TestAReceiptWithTooManyEarlierValuesSaysHowToLeaveThemOut(t *testing.T) {
	f := querytest.Empty(t)
	f.Write(&assertion.Schema{Name: "rent", Type: assertion.TypeNumber, Values: assertion.ValuesOne, Tolerance: "0.1%"})
	for shop := range 6 {
		var claims []assertion.Entry
		for n := range 250 {
			claims = append(claims, querytest.Rent("loft", float64(10*n), fmt.Sprint("shop", shop), now-250+uint64(n)))
		}
		f.Write(claims...)
	}

	request := query.AnswerRequest{Ask: query.Ask{Receipt: true}.About("loft", "rent"), Lens: query.ParsedDefaultLens}
	if _, err := querytest.Try(f, query.Reader.Answer, request); err == nil || !strings.Contains(fault.Of(err).Fix, "previously=false") {
		t.Errorf("the error is %v", err)
	}

	request.OmitPrevious = true
	if got := querytest.Run(f, query.Reader.Answer, request); len(got.Receipt.Evidence.Claims) != 6 {
		t.Errorf("the receipt has %d claims", len(got.Receipt.Evidence.Claims))
	}
}

func TestValuesOfOneSecondAreListedNewestFirst(t *testing.T) {
	for _, updates := range []int{20, 300} {
		f := querytest.Empty(t)
		for n := range updates {
			f.Write(querytest.Rent("loft", float64(n), "meter", now))
		}

		got := querytest.Run(f, query.Reader.Answer, query.AnswerRequest{Ask: querytest.Ask("loft", "rent"), Lens: query.ParsedDefaultLens})
		var listed, want []string
		for i, v := range got.Previously {
			listed = append(listed, v.Text)
			want = append(want, fmt.Sprint(updates-2-i))
		}
		if len(listed) != 10 || !slices.Equal(listed, want) || got.Unlisted == 0 || got.UnlistedAtLeast != (updates > 20) {
			t.Errorf("after %d updates: previously %v, and %d more (at least: %t)", updates, listed, got.Unlisted, got.UnlistedAtLeast)
		}
	}
}

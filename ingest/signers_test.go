package ingest_test

import (
	"encoding/json"
	"slices"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/ingest"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/lens"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/tests/testkit/historytest"
	"github.com/stemedb/stemedb/tests/testkit/kindtest"
)

func forShop(a *assertion.Assertion) { a.SourceHash = assertion.Hash{9} }

func unsetting(a *assertion.Assertion) { a.Object, a.Timestamp = assertion.Unknown(), a.Timestamp+1 }

// waysToSet write a claim, and return the code of its refusal or "".
var waysToSet = map[string]func(*fixture, *assertion.Assertion) string{
	"alone": func(f *fixture, claim *assertion.Assertion) string {
		body, err := json.Marshal(claim)
		f.must(err)
		if _, err := f.Assert(f.t.Context(), ingest.Request{}, body); err != nil {
			return fault.Of(err).Code
		}
		return ""
	},
	"in a batch": func(f *fixture, claim *assertion.Assertion) string {
		answer, err := f.AssertBatch(f.t.Context(), ingest.Request{}, lines(f.t, claim))
		f.must(err)
		return answer.Results[0].Code
	},
	"with a condition": func(f *fixture, claim *assertion.Assertion) string {
		if _, err := f.setIf(0, claim); err != nil {
			return fault.Of(err).Code
		}
		return ""
	},
}

func TestOnlyOneOfTwoKeysSetsAValue(t *testing.T) {
	for way, set := range waysToSet {
		for _, races := range []bool{false, true} {
			f, bobs, anns := newFixture(t), sets("bob", "sky", "grey", forShop), sets("ann", "sky", "grey", forShop)
			if races {
				f.answer = func() (cluster.WriteResult, error) {
					f.answer = nil
					return f.holds(bobs).Log.Write(t.Context(), cluster.Caller{}, asSent(f.sent[0]))
				}
			} else {
				f.holds(bobs)
			}

			if code := set(f, anns); code != v1.CodeOtherSigner || f.has(anns) {
				t.Errorf("%s, race %t: got %q", way, races, code)
			}
		}
	}
}

func asSent(sent assertion.Admitted) assertion.Entry {
	if sent.Admission.Plain() {
		return sent.Entry
	}
	return &sent
}

func TestTwoKeysInOneBatchRace(t *testing.T) {
	f := newFixture(t)
	answer, err := f.AssertBatch(t.Context(), ingest.Request{},
		lines(t, sets("bob", "sky", "grey", forShop), sets("ann", "sky", "blue", forShop), sets("bob", "sky", "red", forShop), sets("ann", "sea", "blue", forShop)))
	f.must(err)

	var codes []string
	for _, r := range answer.Results {
		codes = append(codes, r.Code)
	}
	if !slices.Equal(codes, []string{"", v1.CodeOtherSigner, "", ""}) {
		t.Errorf("got %q", codes)
	}
}

func TestTheClaimsOfAnExportAreNotRefusedForTheirSigner(t *testing.T) {
	f, anns := newFixture(t).holds(sets("bob", "sky", "grey", forShop)), sets("ann", "sky", "blue", forShop)
	_, err := f.AssertBatch(t.Context(), ingest.Request{NoHints: true}, lines(t, anns))
	if err != nil || !f.has(anns) {
		t.Errorf("it is not stored: %v", err)
	}
}

func TestAnImportedCellIsRefusedWhereASetIs(t *testing.T) {
	id := assertion.NewStageID().String()
	for name, c := range map[string]struct {
		request ingest.Request
		stored  *assertion.Assertion
		want    string
	}{
		"a plain import":         {ingest.Request{Import: id, Cells: true}, sets("bob", "sky", "grey", forShop), v1.CodeOtherSigner},
		"an edition":             {ingest.Request{Import: id, Staged: true, Cells: true}, sets("bob", "sky", "grey", forShop), v1.CodeOtherSigner},
		"a take-over":            {ingest.Request{Import: id, Staged: true}, sets("bob", "sky", "grey", forShop), ""},
		"no import":              {ingest.Request{}, sets("bob", "sky", "grey", forShop), ""},
		"the own value":          {ingest.Request{Import: id, Cells: true}, sets("ann", "sky", "grey", forShop), ""},
		"a plain claim":          {ingest.Request{Import: id, Cells: true}, says("bob", "sky", "grey", forShop), ""},
		"a new source's edition": {ingest.Request{Import: id, Staged: true, Cells: true}, sets("bob", "sky", "grey"), ""},
	} {
		f := newFixture(t).holds(c.stored)
		answer, err := f.AssertBatch(t.Context(), c.request, lines(t, says("ann", "sky", "blue", forShop), says("ann", "sea", "blue", forShop)))
		f.must(err)

		if got := answer.Results; got[0].Code != c.want || got[1].Status != v1.StatusCreated {
			t.Errorf("%s: got %+v", name, got)
		}
	}
}

func TestCountKeptCountsTheCellsThatTheNodeRefuses(t *testing.T) {
	f := newFixture(t).holds(sets("bob", "sky", "grey", forShop), sets("ann", "sea", "grey", forShop), says("bob", "sand", "grey", forShop))
	var cells []*assertion.Assertion
	for _, subject := range []string{"sky", "sea", "sand", "grass"} {
		cells = append(cells, says("ann", subject, "blue", forShop))
	}

	var kept int
	f.must(query.New(f.openForQuery, nil, nil).With(t.Context(), query.Options{At: now}, func(r query.Reader) (err error) {
		kept, err = ingest.CountKept(r, cells)
		return err
	}))

	answer, err := f.AssertBatch(t.Context(), ingest.Request{Import: assertion.NewStageID().String(), Cells: true}, lines(t, cells...))
	f.must(err)

	refused := slices.DeleteFunc(answer.Results, func(r v1.BatchResult) bool { return r.Code != v1.CodeOtherSigner })
	if kept != 1 || len(refused) != 1 {
		t.Errorf("it counts %d, and %d are refused; want 1", kept, len(refused))
	}
}

func TestAnImportedCellIsRefusedUnderEveryName(t *testing.T) {
	named := func(a *assertion.Assertion) { a.Predicate = "hue" }
	f := newFixture(t).holds(sets("bob", "sky", "grey", forShop), &assertion.Alias{Name: "heaven", Canonical: "sky"},
		&assertion.Schema{Name: "hue", Aliases: []string{"colour"}, Values: assertion.ValuesOne})

	cells := lines(t, says("ann", "sea", "blue", forShop, named), says("ann", "sky", "blue", forShop, named), says("ann", "heaven", "blue", forShop))
	answer, err := f.AssertBatch(t.Context(), ingest.Request{Import: assertion.NewStageID().String(), Cells: true}, cells)
	f.must(err)

	if got := answer.Results; got[0].Status != v1.StatusCreated || got[1].Code != v1.CodeOtherSigner || got[2].Code != v1.CodeOtherSigner {
		t.Errorf("got %+v", got)
	}
}

func TestAnUnsetOfAnotherSignerBreaksACondition(t *testing.T) {
	f := newFixture(t).holds(sets("bob", "sky", "grey", forShop))
	seen := f.Entries
	f.holds(sets("bob", "sky", "", forShop, unsetting))

	if _, err := f.setIf(seen, sets("ann", "sky", "blue", forShop)); refusal(err) != v1.CodeChangedSince+" unchanged_since" {
		t.Errorf("with the index of the old value: %v", err)
	}
	if _, err := f.setIf(f.Entries, sets("ann", "sky", "blue", forShop)); err != nil {
		t.Errorf("after reading again: %v", err)
	}
}

// setting is a driver that sends each set of a history through the Writer, and checks its result against the lens.
type setting struct {
	*historytest.Index
	f *fixture
	// outcomes counts the sets by what became of them.
	outcomes map[string]int
}

func (d setting) Write(entries ...assertion.Entry) bool {
	claim, isClaim := kindtest.Unwrapped(entries[0]).(*assertion.Assertion)
	if !isClaim || len(entries) > 1 || !claim.Complete() || claim.Qualified() || claim.ParentHash != nil {
		return d.Index.Write(entries...)
	}

	known := d.f.has(claim)
	answer, err := d.f.AssertBatch(d.f.t.Context(), ingest.Request{}, lines(d.f.t, claim))
	d.f.must(err)
	defer func() { d.Log.Clock += d.Tick }()

	result := answer.Results[0]
	switch {
	case result.Status == v1.StatusRefused:
		d.outcomes[result.Code]++
		if !known && d.f.has(claim) {
			d.T.Errorf("%s is refused, but stored", claim.ContentHash().Short())
		}
	case result.WhyNot != nil:
		d.outcomes["has a reason"]++
	case claim.List() == "":
		d.outcomes["counts"]++
		d.checkSourceSays(claim)
	}
	return result.Status == v1.StatusCreated
}

// checkSourceSays gives the lens all claims of the source, and not only those that the node has read.
func (d setting) checkSourceSays(set *assertion.Assertion) {
	d.f.must(query.New(d.f.openForQuery, nil, nil).With(d.T.Context(), query.Options{At: d.Log.Clock}, func(r query.Reader) error {
		rules, names, err := r.EveryName(assertion.Question{Subject: set.Subject, Predicate: set.Predicate})
		d.f.must(err)

		var claims []*assertion.Claim
		for _, name := range names {
			_, err := r.Walk(name, v1.MaxScannedClaims, func(c *assertion.Claim) bool {
				if c.SourceHash == set.SourceHash {
					claims = append(claims, c)
				}
				return true
			})
			d.f.must(err)
		}
		slices.SortFunc(claims, assertion.NewestFirst)
		rules, err = r.WithEditions(rules, claims, query.Forever)
		d.f.must(err)

		meaning, isSaid := rules.Meanings(), false
		for _, said := range lens.Said(set.Predicate, claims, r.At, rules) {
			same := meaning(said.Claim.Object) == meaning(set.Object)
			denies := said.Claim.Qualifiers().Denies
			isSaid = isSaid || same && !denies
			if same == denies && !rules.IsUnknown(said.Claim.Object) {
				d.T.Errorf("after the set %s, the source says %s", set.ContentHash().Short(), said.Claim.Hash.Short())
			}
		}
		if !isSaid {
			d.T.Errorf("the source does not say the set %s", set.ContentHash().Short())
		}
		return nil
	}))
}

func TestAfterASetTheSourceSaysJustThatOrTheResultSaysWhyNot(t *testing.T) {
	profile := kindtest.Profile{Signers: []string{"ann", "ben"}, Sources: []string{"one", "two"}, Weights: map[string]int{"two signers on a source": 30}}
	outcomes := map[string]int{}
	kindtest.EachSeed(t, 20, func(t *testing.T, seed uint64) {
		var f *fixture
		f = newFixture(t, func(c *ingest.Config) { c.Now = func() uint64 { return f.Clock } })
		f.Clock = kindtest.Start

		driver := setting{&historytest.Index{T: t, Log: f.Log, Tick: kindtest.Tick}, f, outcomes}
		kindtest.NewHistory(t, driver, kindtest.Seeded(seed), profile).Steps(80)
	})

	for _, outcome := range []string{"counts", "has a reason", v1.CodeOtherSigner} {
		if outcomes[outcome] == 0 {
			t.Errorf("no set %s: %v", outcome, outcomes)
		}
	}
}

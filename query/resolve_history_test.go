package query_test

import (
	"encoding/json"
	"flag"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/zeebo/blake3"

	"github.com/stemedb/stemedb/api/receipt"
	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/internal/paging"
	"github.com/stemedb/stemedb/lens"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/find"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

var histories = flag.Int("histories", 80, "how many seeded histories are compared with the lens over all claims")

// randomHistory updates one question. Each history has only some of the traits, so that they also occur alone.
type randomHistory struct {
	*rand.Rand
	f               *querytest.Fixture
	traits          map[string]bool
	sources, values int
	clock           uint64
	last            map[int][]int
	agents          [2]assertion.AgentID
	claims          []*assertion.Assertion
}

func newRandomHistory(t *testing.T, seed uint64) *randomHistory {
	h := &randomHistory{Rand: rand.New(rand.NewPCG(seed, 0)), f: querytest.Empty(t), traits: map[string]bool{}, clock: now,
		last: map[int][]int{}, agents: [2]assertion.AgentID{claimtest.Agent("owner"), claimtest.Agent("other")}}
	h.sources = 1 + h.IntN(4)
	h.values = []int{2, 5, 16, 40, 1000}[h.IntN(5)]
	for _, trait := range []string{"changes", "steady", "fast", "lists", "complete", "hearsay"} {
		h.traits[trait] = h.IntN(5) < 2
	}
	for _, trait := range []string{"many", "late", "ahead", "uneven", "marks", "mixed", "signers", "hidden", "silent", "noisy", "spellings", "prefer", "tolerance", "findings",
		"rotation", "imports", "restored", "half-life"} {
		h.traits[trait] = h.IntN(6) == 0
	}
	for _, trait := range []string{"periods", "denials", "one source"} {
		h.traits[trait] = h.IntN(3) == 0
	}

	d := &assertion.Predicate{Name: "rent", Values: assertion.ValuesOne, Type: assertion.TypeNumber, Changes: h.traits["changes"]}
	if h.traits["many"] && !d.Changes {
		d.Values = assertion.ValuesMany
	}
	if h.traits["prefer"] {
		d.Prefer = []string{"shop 1"}
	}
	if h.traits["tolerance"] && h.values < 200 {
		d.Tolerance = "1"
	}
	h.f.Write(d)
	return h
}

// sometimes is true once in n times if the history has a trait.
func (h *randomHistory) sometimes(trait string, n int) bool { return h.traits[trait] && h.IntN(n) == 0 }

func (h *randomHistory) nextValues(source int) []int {
	if h.last[source] == nil || !h.traits["steady"] || h.IntN(8) == 0 {
		h.last[source] = []int{h.IntN(h.values)}
		for range 3 {
			if h.sometimes("lists", 2) {
				h.last[source] = append(h.last[source], h.IntN(h.values))
			}
		}
	}
	return h.last[source]
}

func (h *randomHistory) claim(source, value int, at uint64) *assertion.Assertion {
	a := &assertion.Assertion{Subject: "loft", Predicate: "rent", Object: assertion.Number(float64(value)), Timestamp: at,
		SourceHash: blake3.Sum256(fmt.Append(nil, "shop ", source)), SourceClass: assertion.Expert, Confidence: 0.9 - 0.1*float64(source/2)}
	if h.traits["hearsay"] != h.sometimes("uneven", 20) {
		a.SourceClass = assertion.Anecdotal
	}
	if h.sometimes("uneven", 4) {
		a.Confidence = float64(h.IntN(5)) / 4
	}
	if h.sometimes("spellings", 3) && h.values <= 5 {
		a.Object = assertion.Text(fmt.Sprint(value, ".0"))
	}
	if h.sometimes("complete", 15) {
		a.Object = assertion.Reference(lens.UnknownValue)
	}
	return a
}

func (h *randomHistory) mark(list []*assertion.Assertion) (err error) {
	switch {
	case h.traits["complete"] != h.sometimes("mixed", 5):
		return assertion.MarkComplete([]string{"", fmt.Sprint(h.Uint64())}[h.IntN(2)], list...)
	case h.sometimes("marks", 500):
		return list[0].JoinList(assertion.ApartList)
	case h.sometimes("marks", 2):
		return list[0].JoinList(fmt.Sprint(h.IntN(3)))
	}
	return assertion.MarkLists(list...)
}

// qualify may give some claims a period, which may have ended or be yet to come, and may make them denials.
func (h *randomHistory) qualify(list []*assertion.Assertion, at uint64) {
	fields := map[string]any{}
	bound := func(name string, offsets ...int64) {
		if h.IntN(3) > 0 {
			fields[name] = time.Unix(int64(at)+offsets[h.IntN(len(offsets))], 0).UTC().Format(time.RFC3339)
		}
	}
	if h.sometimes("periods", 15) {
		bound("valid_from", -500_000, 0, 500, 50_000)
		bound("valid_until", 60_000, 200_000, 1e8)
	}
	if h.sometimes("denials", 20) {
		fields["denies"] = true
	}

	for _, a := range list {
		if len(fields) > 0 {
			a.SourceMetadata, _ = json.Marshal(fields)
		}
		if fields["denies"] != nil && len(h.claims) > 0 && h.IntN(2) == 0 { // a value that somebody has given
			a.Object = h.claims[len(h.claims)-1-h.IntN(min(len(h.claims), 5))].Object
		}
	}
}

// update writes the next value or list of a source.
func (h *randomHistory) update() {
	if !h.traits["fast"] || h.IntN(30) == 0 {
		h.clock += []uint64{0, 1, 3600, 100_000}[h.IntN(4)]
	}
	at, source, signers := h.clock, h.IntN(h.sources), h.agents[:1]
	switch {
	case h.sometimes("late", 5):
		at -= h.Uint64N(1_000_000)
	case h.sometimes("ahead", 2):
		at += h.Uint64N(200)
	}
	if len(h.claims) > 30 && h.traits["silent"] {
		source = max(source, 1)
	}
	if len(h.claims) > 30 && h.traits["noisy"] {
		source = 3
	}
	if h.sometimes("signers", 3) {
		signers = h.agents[h.IntN(2):]
	}

	var list []*assertion.Assertion
	for _, value := range h.nextValues(source) {
		list = append(list, h.claim(source, value, at))
	}
	h.qualify(list, at)
	if err := h.mark(list); err != nil {
		h.f.Fatal(err)
	}
	h.claims = append(h.claims, list...)

	var entries []assertion.Entry
	for _, a := range list {
		for _, agent := range signers { // the index verifies no signature
			a.Signatures = append(a.Signatures, assertion.Signature{AgentID: agent, Timestamp: at, Version: 2})
		}
		admitted := &assertion.Admitted{Entry: a}
		if h.sometimes("findings", 20) {
			admitted.Admission.Findings = []assertion.Finding{{Code: "prompt_injection"}}
		}
		entries = append(entries, admitted)
	}
	h.f.Store.Clock = h.clock
	h.f.Options.At = h.clock + 1000
	h.f.Write(append(entries, h.withdrawals()...)...)
	h.revisit()
}

// revisit may change who speaks through earlier claims, whether they count, or how they age.
func (h *randomHistory) revisit() {
	earlier := h.claims[h.IntN(len(h.claims))]
	switch {
	case h.sometimes("imports", 5):
		h.f.Write(querytest.Importing(earlier))
	case h.sometimes("restored", 5):
		h.f.Write(querytest.Supersede(earlier, assertion.Retracts, h.clock))
		h.update()
		h.f.Write(querytest.Supersede(earlier, assertion.Restores, h.clock))
	case h.sometimes("rotation", 30):
		h.traits["rotation"] = false
		signature := assertion.SignatureBytes{1}
		h.f.Write(&assertion.Succession{AgentID: h.agents[0], Successor: h.agents[1], Timestamp: h.clock, Signature: signature, SuccessorSignature: signature})
		if _, err := h.f.Store.Slice(1_000_000); err != nil {
			h.f.Fatal(err)
		}
		slices.Reverse(h.agents[:])
	}
}

func (h *randomHistory) withdrawals() []assertion.Entry {
	recent := h.claims[max(len(h.claims)-1-h.IntN(10), 0)]
	switch {
	case h.sometimes("hidden", 8):
		return []assertion.Entry{querytest.Supersede(recent, assertion.Retracts, h.clock)}
	case h.sometimes("hidden", 30):
		return []assertion.Entry{&assertion.Erasure{Claims: []assertion.Hash{recent.ContentHash()}}}
	case h.sometimes("hidden", 30):
		return []assertion.Entry{&assertion.SourceStatus{Source: recent.SourceHash, Retracted: h.IntN(2) == 0, Reason: fmt.Sprint(h.clock)}}
	}
	return nil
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
	if found.Total != 1 || querytest.AsJSON(found.Matches[0].Answers) != querytest.AsJSON(described) {
		h.f.Fatalf("find gives %s\nwant %s", querytest.AsJSON(found), querytest.AsJSON(want))
	}
}

func TestTheLatestClaimsGiveTheAnswerOfAllClaims(t *testing.T) {
	halfLife, err := assertion.ParseDecay("2d")
	if err != nil {
		t.Fatal(err)
	}

	asked, compared := 0, 0
	for seed := range uint64(*histories) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			h := newRandomHistory(t, seed)
			for _, updates := range []int{45, 1, 2, 10, 30, 3, 250 * (h.IntN(5) / 4)} {
				for range updates {
					h.update()
				}

				l := h.f.Lens([]string{assertion.DefaultLens, assertion.DefaultLens, "recency", "layered"}[h.IntN(4)])
				a := query.Ask{AgentVoices: h.sometimes("signers", 2)}
				if h.traits["half-life"] {
					a.Decay = &halfLife
				}
				if h.sometimes("one source", 2) {
					a.Filter.Source = &h.claims[h.IntN(len(h.claims))].SourceHash
				}
				explained, omitting := a, a
				explained.Explain, omitting.OmitPrevious = true, true

				got, selected := h.answer(a, l)
				want, _ := h.answer(explained, l) // which takes a scan
				short, _ := h.answer(omitting, l)
				if diff := shortDiff(*want, *short); diff != "" {
					t.Fatalf("after %d claims with %v (-scan +short):\n%s", len(h.claims), h.traits, diff)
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
				if querytest.AsJSON(got) != querytest.AsJSON(want) {
					t.Fatalf("after %d claims with %v:\n got %s\nwant %s", len(h.claims), h.traits, querytest.AsJSON(got), querytest.AsJSON(want))
				}
				if terse.Verdict != want.Verdict || querytest.AsJSON(terse.Shown) != querytest.AsJSON(want.Shown) {
					t.Fatalf("after %d claims with %v, in a table:\n got %s\nwant %s", len(h.claims), h.traits, querytest.AsJSON(terse), querytest.AsJSON(want))
				}
			}
		})
	}

	if compared < asked/2 {
		t.Errorf("only %d of %d answers were given from the latest claims", compared, asked)
	}
}

func TestAReceiptOfTheLatestClaimsStatesTheAnswerOfAllClaims(t *testing.T) {
	issued := 0
	for seed := range uint64(*histories / 16) {
		h := newRandomHistory(t, seed)
		for len(h.claims) < 2*receipt.MaxClaims/3 {
			h.update()
		}
		h.traits["periods"], h.traits["denials"], h.traits["marks"] = false, false, false
		for len(h.claims) < 5*receipt.MaxClaims/4 {
			h.update()
		}

		want, _ := h.answer(query.Ask{Explain: true}, query.ParsedDefaultLens)
		request := query.AnswerRequest{Ask: query.Ask{Receipt: true}.About("loft", "rent"), Lens: query.ParsedDefaultLens}
		got, err := querytest.Try(h.f, query.Reader.Answer, request)
		if err != nil && fault.Of(err).Field == "receipt" {
			continue
		}
		if err != nil {
			t.Fatal(err)
		}

		issued++
		stated := got.Receipt.Statement.Answer
		if got.Text != want.Text || stated.Verdict != want.Verdict || stated.Voices != want.Voices || math.Abs(stated.Dissent-want.Dissent) > 1e-9 {
			t.Errorf("seed %d: the receipt states %+v, want %s", seed, stated, querytest.AsJSON(want))
		}
	}
	if issued == 0 {
		t.Error("every receipt was refused")
	}
}

func TestAReceiptWithTooManyEarlierValuesSaysHowToLeaveThemOut(t *testing.T) {
	f := querytest.Empty(t)
	f.Write(&assertion.Predicate{Name: "rent", Type: assertion.TypeNumber, Values: assertion.ValuesOne, Tolerance: "0.1%"})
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

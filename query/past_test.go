package query_test

import (
	"encoding/json"
	"fmt"
	"slices"
	"testing"

	"github.com/stemedb/stemedb/api/receipt"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/load/paging"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/changes"
	"github.com/stemedb/stemedb/query/find"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

func deprecate(a *assertion.Assertion, at uint64) *assertion.Assertion {
	value, _ := a.Object.Number()
	return querytest.Rent(a.Subject, value, "advert", at, func(child *assertion.Assertion) {
		child.ParentHash, child.Lifecycle = new(a.ContentHash()), assertion.Deprecated
	})
}

// asOf asks about the rent of a flat at a time.
func asOf(f *querytest.Fixture, flat string, at uint64) query.Ask {
	a := querytest.Ask(flat, "rent")
	f.Options.At, a.Filter.AsOf = at, &at
	return a
}

func TestAsOfCountsWhatWasHiddenOnlyLater(t *testing.T) {
	f := querytest.New(t)
	const made, hidden, restored = now - 900, now - 600, now - 300
	claims := map[string]*assertion.Assertion{}
	for _, flat := range []string{"deprecated", "restored", "retracted"} {
		claims[flat] = querytest.Rent(flat, 700, "advert", made)
		f.Write(claims[flat])
	}
	forged := querytest.Rent("forged", 700, "forgery", made)
	f.Write(forged, deprecate(claims["deprecated"], hidden), querytest.Supersede(claims["retracted"], assertion.Retracts, hidden),
		querytest.Supersede(claims["restored"], assertion.Retracts, hidden), querytest.Supersede(claims["restored"], assertion.Restores, restored))
	f.Write(&assertion.SourceStatus{Source: forged.SourceHash, Retracted: true, Reason: "forged"})
	skeptic, page := f.Lens("skeptic"), paging.Window{Limit: 10}
	for at, want := range map[uint64][]string{made - 1: nil, hidden - 1: {"deprecated", "restored", "retracted"}, hidden: nil, restored: {"restored"}} {
		var found []string
		everything := asOf(f, "", at)
		everything.Filter.Predicate = ""
		for _, m := range querytest.Run(f, find.Find, find.FindRequest{Ask: everything, Lens: skeptic, Where: []string{"rent=700"}, Window: page}).Matches {
			found = append(found, m.Subject)
		}
		if !slices.Equal(found, want) {
			t.Errorf("%d seconds ago find has %v, want %v", now-at, found, want)
		}
		for _, flat := range []string{"deprecated", "forged", "restored", "retracted"} {
			a := asOf(f, flat, at)
			listed := querytest.Run(f, query.Reader.Query, query.Request{Ask: a, Limit: 10})
			a.Receipt = true
			resolved := querytest.Run(f, query.Reader.Query, query.Request{Ask: a, Lens: skeptic, Limit: 10})
			if _, err := receipt.Verify(overTheWire(t, resolved.Receipt)); err != nil {
				t.Errorf("%s, %d seconds ago: %v", flat, now-at, err)
			}
			a.Receipt, a.Filter.Predicate = false, ""
			described := querytest.Run(f, find.Describe, find.DescribeRequest{Ask: a, Lens: skeptic, Window: page})
			for way, got := range map[string]bool{"list": len(listed.Assertions) > 0, "lens": resolved.Resolution.Winner != nil, "describe": len(described.Answers) > 0} {
				if got != slices.Contains(want, flat) {
					t.Errorf("%s, %d seconds ago: answered by %s: %v", flat, now-at, way, got)
				}
			}
		}
	}
	diff, err := changes.Diff(t.Context(), f.Engine, f.Options, changes.DiffRequest{Lens: skeptic, Axis: changes.AxisAsOf, From: hidden - 1, To: hidden, Limit: 10})
	if err != nil || len(diff.Response.Questions) != len(claims) {
		t.Fatalf("the diff is %+v, %v; want %d questions", diff.Response, err, len(claims))
	}
	for _, q := range diff.Response.Questions {
		if len(q.Removed) != 1 || !q.Changed {
			t.Errorf("the diff of %s is %+v, want its claim removed", q.Subject, q)
		}
	}
}

func TestAsOfListsANarrowerSubjectThatWasRetractedLater(t *testing.T) {
	f := querytest.New(t)
	room := querytest.Rent("loft:attic", 300, "advert", now-900)
	f.Write(room, querytest.Supersede(room, assertion.Retracts, now-600))
	for at, want := range map[uint64]int{now - 601: 1, now - 600: 0} {
		if got := querytest.Run(f, query.Reader.Skeptic, query.SkepticRequest{Ask: asOf(f, "loft", at), Limit: 10}).Narrower; len(got) != want {
			t.Errorf("%d seconds ago the narrower subjects are %+v, want %d", now-at, got, want)
		}
	}
}

func overTheWire[T any](t *testing.T, sent *T) (received *T) {
	raw, err := json.Marshal(sent)
	if err == nil {
		err = json.Unmarshal(raw, &received)
	}
	if err != nil {
		t.Fatal(err)
	}
	return received
}

func TestALaterCorrectionOfAPeriodHoldsForThatPeriod(t *testing.T) {
	f := querytest.New(t)
	period := func(a *assertion.Assertion) { a.SourceMetadata = []byte(`{"valid_from":"2020","valid_until":"2021"}`) }
	wrong := querytest.Rent("loft", 70, "typo", now-900, period)
	f.Write(wrong, querytest.Rent("loft", 700, "ledger", now-800, period), querytest.Supersede(wrong, assertion.Retracts, now-800))
	const june2020 = 1_591_000_000
	got := querytest.Run(f, query.Reader.Skeptic, query.SkepticRequest{Ask: asOf(f, "loft", june2020), Limit: 10})
	if len(got.Claims) != 1 || got.Claims[0].Object != assertion.Number(700) {
		t.Errorf("the values are %+v, want only 700", got.Claims)
	}
}

func TestAsOfCountsAnEpochUntilItIsReplaced(t *testing.T) {
	f := querytest.New(t)
	old := &assertion.Epoch{Name: "old lease", Timestamp: now - 900}
	old.Sign(claimtest.Key("owner"))
	next := &assertion.Epoch{Name: "new lease", Supersedes: new(old.Hash()), SupersessionType: assertion.Replaces, Timestamp: now - 600}
	next.Sign(claimtest.Key("owner"))
	f.Write(old, querytest.Rent("loft", 700, "lease", now-900, func(a *assertion.Assertion) { a.Epoch = next.Supersedes }), next)
	for at, want := range map[uint64]bool{now - 601: true, now - 600: false} {
		got := querytest.Run(f, query.Reader.Query, query.Request{Ask: asOf(f, "loft", at), Lens: f.Lens("epoch,skeptic"), Limit: 10})
		if (got.Resolution.Winner != nil) != want {
			t.Errorf("%d seconds ago the winner is %+v", now-at, got.Resolution.Winner)
		}
	}
}

func TestAsOfShowsTheDecisionThatWasInForce(t *testing.T) {
	f := querytest.New(t)
	decide := func(value *assertion.ObjectValue) (at uint64) {
		at = f.Store.Clock
		f.Write(&assertion.Settlement{Subject: "loft", Predicate: "rent", Value: value, Reason: "a test"})
		return at
	}
	f.Write(querytest.Rent("loft", 700, "advert", now-900))
	first, claimed := decide(new(assertion.Number(710))), f.Store.Clock
	f.Write(querytest.Rent("loft", 750, "lease", claimed))
	second, reopened := decide(new(assertion.Number(720))), decide(nil)
	for at, want := range map[uint64]string{first - 1: "", first: "710 and 0 since", claimed: "710 and 1 since", second: "720 and 0 since", reopened: ""} {
		got := ""
		if s := querytest.Run(f, query.Reader.Skeptic, query.SkepticRequest{Ask: asOf(f, "loft", at), Limit: 10}).Settled; s != nil {
			got = fmt.Sprintf("%s and %d since", s.Value, s.Since)
		}
		if got != want {
			t.Errorf("at %d the decision is %q, want %q", at, got, want)
		}
	}
	request := find.FindRequest{Ask: asOf(f, "", first), Lens: f.Lens("skeptic"), Where: []string{"rent=710"}, Window: paging.Window{Limit: 10}}
	if got := querytest.Run(f, find.Find, request); got.Total != 1 {
		t.Errorf("find has %d matches for the value that was settled then, want 1", got.Total)
	}
}

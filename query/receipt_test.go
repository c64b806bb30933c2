package query_test

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/api/receipt"
	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

func TestEachReadSignsAReceiptOnlyIfAsked(t *testing.T) {
	f := querytest.New(t)
	ballot := &assertion.Vote{AssertionHash: f.Label.ContentHash(), Weight: 1, Timestamp: now}
	ballot.Sign(claimtest.Key("voter"))
	f.Write(ballot, &assertion.Settlement{Subject: "Ozempic", Predicate: "dose", Value: new(assertion.Number(20)), Reason: "as labelled"})
	for _, wanted := range []bool{false, true} {
		a := querytest.Ask("Ozempic", "dose")
		a.Receipt = wanted
		for name, got := range map[string]*v1.Receipt{
			"skeptic": querytest.Run(f, query.Reader.Skeptic, query.SkepticRequest{Ask: a, Limit: 1}).Receipt,
			"layered": querytest.Run(f, query.Reader.Layered, a).Receipt,
			"recency": querytest.Run(f, query.Reader.Query, query.Request{Ask: a, Lens: f.Lens("recency"), Limit: 1}).Receipt,
			"votes":   querytest.Run(f, query.Reader.Answer, query.AnswerRequest{Ask: a, Lens: f.Lens("votes")}).Receipt,
		} {
			if (got != nil) != wanted {
				t.Fatalf("%s: the receipt is %+v, and wanted is %t", name, got, wanted)
			}
			if !wanted {
				continue
			}
			if _, err := receipt.Verify(got); err != nil {
				t.Errorf("%s: %v", name, err)
			}
			s := got.Statement
			if s.Lens != name || s.Index != 2 || s.CommittedAt != now+10 || s.Digest.IsZero() || s.Settled == nil || len(s.Claims) != 2 || got.NodeKey != claimtest.Agent("node") {
				t.Errorf("%s: the statement is %+v", name, s)
			}
			if slices.Equal(got.Evidence.Votes, []assertion.Vote{*ballot}) != (name == "votes") {
				t.Errorf("%s: the votes are %+v", name, got.Evidence.Votes)
			}
		}
	}
}

func TestAReceiptHasNoNamesOfOtherScopes(t *testing.T) {
	for name, c := range map[string]struct {
		scope, stated, settled, want string
	}{
		"without a scope":         {"", "Rome", "", "b/Lugdunum b/Lugdunum b/Lutetia"},
		"within a scope":          {"a/", "Rome", "", "stemedb:alias:1 stemedb:alias:1 stemedb:alias:2"},
		"a name that is stated":   {"a/", "b/Lutetia", "", "b/Lutetia b/Lutetia stemedb:alias:1 stemedb:alias:1"},
		"a name that was decided": {"a/", "Rome", "b/Lutetia", "b/Lutetia b/Lutetia stemedb:alias:1 stemedb:alias:1"},
	} {
		t.Run(name, func(t *testing.T) {
			f := querytest.Empty(t)
			f.Write(&assertion.Alias{Name: "lyon", Canonical: "b/Lugdunum"}, &assertion.Alias{Name: "lyons", Canonical: "b/Lugdunum"}, &assertion.Alias{Name: "paris", Canonical: "b/Lutetia"})
			for _, city := range []string{c.stated, "paris", "lyons", "lyon"} {
				f.Write(querytest.Says("a/loft", "city", city, "in "+city))
			}
			if c.settled != "" {
				f.Write(&assertion.Settlement{Subject: "a/loft", Predicate: "city", Value: new(assertion.Text(c.settled)), Reason: "a test"})
			}
			a := querytest.Ask("a/loft", "city")
			a.Receipt, f.Options.Scope = true, c.scope
			signed := querytest.Run(f, query.Reader.Layered, a).Receipt
			if _, err := receipt.Verify(signed); err != nil {
				t.Error(err)
			}
			if got := strings.Join(slices.Sorted(maps.Values(signed.Evidence.Aliases)), " "); got != c.want {
				t.Errorf("the common names are %v, want %s", signed.Evidence.Aliases, c.want)
			}
		})
	}
}

func TestAReceiptOfALongHistoryHoldsTheLatestClaims(t *testing.T) {
	f := querytest.Empty(t)
	var claims []assertion.Entry
	for n := range uint64(receipt.MaxClaims - 1) {
		claims = append(claims, querytest.Rent("loft", float64(n), "meter", now-2000+n))
	}
	f.Write(append(claims, querytest.Rent("loft", 5, "tenant", now))...)

	a := querytest.Ask("loft", "rent")
	a.Receipt = true
	check := func(a query.Ask, claims int, selection any) {
		t.Helper()
		got := querytest.Run(f, query.Reader.Answer, query.AnswerRequest{Ask: a, Lens: query.ParsedDefaultLens})
		if _, err := receipt.Verify(got.Receipt); err != nil {
			t.Error(err)
		}
		s := got.Receipt.Statement
		if len(s.Claims) != claims || s.Parameters["claims"] != selection || s.Answer.Text != got.Text {
			t.Errorf("%d claims for %q, with the parameters %v; want %d", len(s.Claims), s.Answer.Text, s.Parameters, claims)
		}
	}
	check(a, receipt.MaxClaims, nil)

	f.Write(querytest.Rent("loft", 7000, "meter", now))
	check(a, 13, "latest")
	short, meter := a, a
	short.OmitPrevious = true
	check(short, 2, "latest")
	meter.Filter.Source = new(query.SourceHash("meter"))
	check(meter, receipt.MaxClaims, nil)

	_, err := querytest.Try(f, query.Reader.Answer, query.AnswerRequest{Ask: a, Lens: f.Lens("votes")})
	if err == nil || fault.Of(err).Field != "receipt" {
		t.Errorf("with a lens that reads every claim: %v", err)
	}
}

package writecheck_test

import (
	"fmt"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/writecheck"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/costs"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

func accessOf(r query.Reader, a *assertion.Assertion) (writecheck.Access, error) {
	return (&writecheck.SignerCheck{Reader: r}).Access(a)
}

// access is "update", "first", or "refused" with the values in the way.
func (f *fixture) access(statement string) string {
	got := querytest.Run(f.Fixture, accessOf, f.withUnsets(statement)[0])
	switch {
	case got.Refusal != nil:
		return strings.Replace(resultInShort(writecheck.Result{WhyNot: got.Refusal}), "other_signer", "refused", 1)
	case got.First:
		return "first"
	}
	return "update"
}

// withUnsets is claims for the predicate one, where the value - unsets.
func (f *fixture) withUnsets(statements string) []*assertion.Assertion {
	claims := f.claims("one", statements)
	for _, a := range claims {
		if a.Object == assertion.Text("-") {
			a.Object = assertion.Unknown()
		}
	}
	return claims
}

func TestWhoMaySetAValue(t *testing.T) {
	for _, c := range []struct{ stored, set, want string }{
		{"x complete by=ben source=2", "y complete", "first"},
		{"x complete by=ben", "y complete", "refused x"},
		{"x complete by=ben", "x complete", "refused x"},
		{"x complete by=ben", "- complete", "refused x"},
		{"x complete by=ben from=900", "y complete", "refused x"},
		{"w complete by=ben at=-9; x complete by=ben", "y complete", "refused x w"},
		{"w complete by=ben at=-9; x by=ben", "y complete", "refused w"},
		{"x by=ben", "y complete", "first"},
		{"x complete denied by=ben", "y complete", "first"},
		{"x complete deprecated by=ben", "y complete", "first"},
		{"x complete by=ben at=-9; - complete by=ben", "y complete", "first"},
		{"x complete by=ben; - complete by=ben at=-9", "y complete", "refused x"},
		{"x complete by=ben at=-9 from=900; - complete by=ben", "y complete", "refused x"},
		{"x complete by=ben at=-9 from=900; - complete by=ben from=900", "y complete", "first"},
		{"x complete by=ben; z", "y complete", "update"},
		{"x complete by=ben; z complete from=900", "y complete", "update"},
		{"x complete by=ben; z complete at=-9; - complete", "y complete", "refused x"},
		{"x complete by=ben; - complete at=-9; z complete", "y complete", "update"},
		{"x complete by=ben; z complete at=-9; - complete", "z complete at=-9", "update"}, // a retry
		{"x complete event=1 by=ben", "x complete event=1", "update"},                     // a co-signature
	} {
		for _, layout := range []string{"inline", "sums", "publication"} {
			f := newFixture(t)
			if layout == "sums" {
				f.startSums("one")
			}
			f.store(f.withUnsets(c.stored))
			if layout == "publication" {
				f.Wrap = func(v query.View) query.View { return withoutSums{v} }
			}

			if got := f.access(c.set); got != c.want {
				t.Errorf("%s after %s, %s: got %q, want %q", c.set, c.stored, layout, got, c.want)
			}
		}
	}
}

func TestRecordsDecideWhoMaySetAValue(t *testing.T) {
	succession := func(from, to string) assertion.Entry {
		s := &assertion.Succession{Timestamp: now}
		s.Sign(claimtest.Key(from), claimtest.Key(to))
		return s
	}
	revocation := &assertion.Revocation{Timestamp: now}
	revocation.Sign(claimtest.Key("ben"))
	edition := &assertion.ImportStep{Import: assertion.Hash{7}, Source: assertion.Hash{1}, Action: assertion.ImportEdition, Timestamp: now}
	edition.Sign(claimtest.Key("ben"))
	alias := &assertion.Alias{Name: "server", Canonical: "host"}

	for name, c := range map[string]struct {
		stored  string
		records []assertion.Entry
		want    string
	}{
		"an edition":              {"x by=ben", []assertion.Entry{edition}, "refused x"},
		"a revoked key":           {"x complete by=ben", []assertion.Entry{revocation}, "first"},
		"a rotated key":           {"x complete by=ben", []assertion.Entry{succession("ben", "heir"), revocation}, "refused x"},
		"a predecessor":           {"x complete by=ben", []assertion.Entry{succession("ben", "owner")}, "update"},
		"an alias":                {"x complete by=ben on=server", []assertion.Entry{alias}, "refused x"},
		"an own value by alias":   {"x complete by=ben; z on=server", []assertion.Entry{alias}, "update"},
		"an edition of no values": {"x by=ben on=server", []assertion.Entry{edition}, "first"},
	} {
		f := newFixture(t)
		f.store(f.claims("one", c.stored))
		for _, record := range c.records {
			f.Write(record)
		}

		if got := f.access("y complete"); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestARefusalOffersASuccessionOnlyForALostKey(t *testing.T) {
	f := newFixture(t)
	stored := f.claims("one", "x complete by=ben; x complete by=ben on=a; x complete by=ben on=b; x complete by=ben on=c source=2")
	f.store(stored)

	fix := querytest.Run(f.Fixture, accessOf, f.claims("one", "y complete")[0]).Refusal.Fix
	usual, lost, _ := strings.Cut(fix, "; only if that key is lost")
	if !strings.HasSuffix(usual, "stemectl retract "+stored[0].ContentHash().Short()) || !strings.HasSuffix(lost, "3 values") {
		t.Errorf("the advice is %q", fix)
	}
}

func TestCostOfTheCheckOfSigners(t *testing.T) {
	for operation, c := range map[string]struct {
		statement string
		histories []int
	}{
		"check of signers, an early update": {"v%d complete", []int{1, 10}},
		"check of signers, a later update":  {"v%d complete", []int{40, 400}},
		"check of signers, a new question":  {"x complete on=s%d", []int{40, 400}},
	} {
		for _, updates := range c.histories {
			f := newFixture(t)
			f.store(f.claims("one", repeated(updates, c.statement)))
			claim := f.claims("one", fmt.Sprintf(c.statement, updates))[0]

			var keys atomic.Int64
			f.Wrap = func(v query.View) query.View {
				v.(*index.View).CountKeys(&keys)
				return v
			}
			f.must(f.Engine.With(f.Context(), f.Options, func(r query.Reader) error {
				_, err := accessOf(r, claim)
				costs.Check(t, operation, costs.KeysRead, float64(keys.Load()))
				if claim.Subject == f.subject {
					costs.Check(t, operation, costs.Allocations, testing.AllocsPerRun(20, func() { _, _ = accessOf(r, claim) }))
				}
				return err
			}))
		}
	}
}

package index

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"github.com/stemedb/stemedb/assertion"
)

// checkOtherClaims holds Newest against a scan, and WalkOwnOtherValues and WalkOwnClaims for each signer of a claim.
func checkOtherClaims(t rapid.TB, v *View, a *assertion.Assertion) {
	const enough = 12
	all, _, _, err := v.Claims(assertion.Filter{Subject: a.Subject, Predicate: a.Predicate}, 10_000, 10_000)
	if err != nil {
		t.Fatal(err)
	}
	compare := func(name string, wanted func(*assertion.Claim) bool, walk func(visit func(*assertion.Claim) bool) error) {
		var want, got []assertion.Hash
		for _, c := range all {
			if wanted(c) && len(want) < enough {
				want = append(want, c.Hash)
			}
		}
		err := walk(func(c *assertion.Claim) bool {
			got = append(got, c.Hash)
			return len(got) < enough
		})
		if diff := cmp.Diff(want, got); diff != "" || err != nil {
			t.Fatalf("%s: %v\n%s", name, err, diff)
		}
	}
	newest, truncated, err := v.Newest(a.Subject, a.Predicate, enough, 10_000)
	same := slices.EqualFunc(newest, all[:min(len(all), enough)], func(x, y *assertion.Claim) bool { return x.Hash == y.Hash })
	if !same || truncated != (len(all) > enough) || err != nil {
		t.Fatalf("the newest of %d claims: %d, truncated %v, %v", len(all), len(newest), truncated, err)
	}
	_, stored, _, err := v.Claims(assertion.Filter{Subject: a.Subject, Predicate: a.Predicate}, 10_000, 10_000)
	if more, unread := v.HasMoreThan(a.Subject, a.Predicate, stored); more || err != nil || unread != nil {
		t.Fatalf("it is said to have more than its %d claims: %v, %v, %v", stored, more, err, unread)
	}
	for _, signature := range a.Signatures {
		agent := signature.AgentID
		compare("other claims", func(c *assertion.Claim) bool {
			return c.HasVoice(agent) && c.Object != a.Object && (c.SourceHash != a.SourceHash || c.Timestamp > a.Timestamp)
		}, func(visit func(*assertion.Claim) bool) error { return v.WalkOwnOtherValues(a, agent, 1000, visit) })
		for _, qualified := range []bool{false, true} {
			compare("claims on the source", func(c *assertion.Claim) bool {
				return c.HasVoice(agent) && c.SourceHash == a.SourceHash && (qualified || !c.Qualified())
			}, func(visit func(*assertion.Claim) bool) error {
				return v.WalkOwnClaims(a, agent, qualified, 1000, visit)
			})
		}
	}
}

func TestOwnClaimsAreFoundAmongMany(t *testing.T) {
	for name, kind := range map[string]struct{ agents, sources, values, rarely int }{
		"one source":           {2, 1, 5, 1},
		"few sources":          {3, 4, 1000, 1},
		"many sources":         {3, 1000, 7, 1},
		"rare dissent":         {2, 1000, 7, 60},
		"dissent of the other": {2, 200, 1000, 0},
	} {
		t.Run(name, func(t *testing.T) {
			s, random := newLedger(t), rand.New(rand.NewPCG(1, 2))
			for i := range 250 {
				agent, value := random.IntN(kind.agents), 0
				if kind.rarely == 0 && (agent == 0 || i < 10) || kind.rarely > 0 && i%kind.rarely == 0 {
					value = random.IntN(kind.values)
				}
				a, source := claimOf(agent, float64(value)), random.IntN(kind.sources)
				a.SourceHash, a.Timestamp = assertion.Hash{1, byte(source), byte(source >> 8)}, shelfTime-1000+uint64(i+random.IntN(20))
				if i%50 == 49 {
					a.SourceMetadata = []byte(`{"valid_from":"2020-01-01"}`)
				}
				s.put(a, "")
				if i%9 == 8 {
					s.put(supersede(agent, a, assertion.Retracts, shelfTime), "")
				}
				if i%5 == 0 {
					s.view(func(v *View) { checkOtherClaims(t, v, a) })
				}
			}
		})
	}
}

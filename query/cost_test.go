package query_test

import (
	"errors"
	"fmt"
	"math"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/load/paging"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/tests/testkit/costs"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

// The warnings of a write allocate no more on a question with ten times as many claims, whether or not
// the node has applied the write.
func TestCostOfWarnings(t *testing.T) {
	if costs.Race {
		t.Skip("the race detector allocates too")
	}
	listed := func(i int) func(*assertion.Assertion) {
		return withMetadata(fmt.Sprintf(`{%q:"%d"}`, assertion.MetaList, i/2))
	}
	for name, claim := range map[string]func(i int, at uint64) *assertion.Assertion{
		"new sources": func(i int, at uint64) *assertion.Assertion {
			return querytest.Rent("loft", float64(i%7), fmt.Sprint(i), at)
		},
		"new values": func(i int, at uint64) *assertion.Assertion { return querytest.Rent("loft", float64(i), "a", at) },
		"new lists": func(i int, at uint64) *assertion.Assertion {
			return querytest.Rent("loft", float64(i), "a", at, listed(i))
		},
	} {
		t.Run(name, func(t *testing.T) {
			f := querytest.Empty(t)
			var claims []*assertion.Assertion
			costAt := func(n int) float64 {
				var entries []assertion.Entry
				for i := len(claims); i < n; i++ {
					claims = append(claims, claim(i, now-10_000+uint64(i)))
					entries = append(entries, claims[i])
				}
				f.Write(entries...)
				return querytest.Run(f, func(r query.Reader, written []*assertion.Assertion) (allocations float64, err error) {
					return testing.AllocsPerRun(5, func() {
						for _, index := range []uint64{r.Index(), math.MaxUint64} {
							_, replacedErr := r.Replaced(index, written...)
							_, ownErr := r.OwnClaims(written[1], index, nil)
							_, _, existingErr := r.Existing(claims[0], claims[0].ContentHash())
							err = errors.Join(err, replacedErr, ownErr, existingErr)
						}
					}), err
				}, claims[n-2:])
			}
			few, many := costAt(70), costAt(700)
			t.Logf("cost: warnings, %s: %v allocations with 70 claims, %v with 700", name, few, many)
			if many > 1.2*few {
				t.Errorf("%v allocations with 700 claims, and %v with 70", many, few)
			}
		})
	}
}

// The list of disputes resolves a question in this way after each write on it.
func TestCostOfATerseAnswer(t *testing.T) {
	f := querytest.Empty(t)
	var entries []assertion.Entry
	for i := range query.SampledForSources + 1 {
		entries = append(entries, querytest.Rent("loft", float64(i%7), fmt.Sprint(i), now))
	}
	f.Write(entries...)
	scanned := 0
	f.Wrap = func(v query.View) query.View { return claimCounter{v, &scanned} }
	ask := query.Ask{WithSources: true, Terse: true}.About("loft", "rent")
	voices := querytest.Run(f, func(r query.Reader, a query.Ask) (uint64, error) {
		_, resolution, err := r.ResolveOneOfMany(a, query.ParsedDefaultLens)
		if err != nil {
			return 0, err
		}
		return resolution.Explanation.Voices, nil
	}, ask)
	if scanned > 0 || voices != uint64(len(entries)) {
		t.Errorf("%d claims were scanned for %d voices", scanned, voices)
	}
}

type claimCounter struct {
	query.View
	scanned *int
}

func (v claimCounter) Claims(f assertion.Filter, most, scan int) ([]*assertion.Claim, int, bool, error) {
	claims, scanned, truncated, err := v.View.Claims(f, most, scan)
	*v.scanned += scanned
	return claims, scanned, truncated, err
}

// Signers come from the claims that an answer has read anyway, so they cost only memory and room in the response.
func TestCostOfSigners(t *testing.T) {
	if costs.Race {
		t.Skip("the race detector allocates too")
	}
	f := querytest.Empty(t)
	f.Write(titled("lease", "lease"))
	costWith := func(signers int) (allocations, sent float64) {
		claim := &assertion.Claim{Assertion: *querytest.Rent("loft", 700, "lease", now)}
		claim.Signatures = make([]assertion.Signature, signers)
		querytest.Run(f, func(r query.Reader, claims []*assertion.Claim) (_ bool, err error) {
			registered := map[assertion.Hash]string{}
			allocations = testing.AllocsPerRun(20, func() {
				var sources []v1.AnswerSource
				sources, err = r.SourcesOf(claims, registered)
				sent = float64(paging.JSONSize(sources))
			})
			return true, err
		}, []*assertion.Claim{claim})
		return allocations, sent
	}

	allocationsWithout, sentWithout := costWith(0)
	for operation, signers := range map[string]int{"one signer, for each source of an answer": 1, "16 signers, for each source of an answer": assertion.MaxSignatures} {
		allocations, sent := costWith(signers)
		costs.Check(t, operation, costs.Allocations, allocations-allocationsWithout)
		costs.Check(t, operation, costs.BytesSent, sent-sentWithout)
	}
}

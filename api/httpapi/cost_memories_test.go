package httpapi_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/frontend/memory/memories"
	"github.com/stemedb/stemedb/importer"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/costs"
)

func importedPrices(prefix string, n int) string {
	var rows strings.Builder
	for i := range n {
		fmt.Fprintf(&rows, "%sm%d,%d\n", prefix, i, i)
	}
	return rows.String()
}

// besideAnImport returns a server with memories on either side of an import, both by date and by subject.
func besideAnImport(t *testing.T, prefix string, imported int) (_ *priceLists, remembered []string) {
	p := newPriceLists(t, prefix)
	p.load("shop", 2, importedPrices(prefix, imported))

	for i, name := range []string{"ann", "m5 and more", "zoe"} {
		// An agent may cite the imported source too.
		metadata := map[string]string{"agent": claimtest.Agent("ada").Short()}
		claim, err := client.NewClaim(prefix+name, "pet", assertion.Text("cat")).Source("shop", assertion.Expert).At(dateOf(i + 1)).Metadata(metadata).Sign(claimtest.Key("ada"))
		p.must(err)
		p.record(claim)
		remembered = append(remembered, claim.Subject)
	}
	return p, remembered
}

func TestCostOfTheMemoryPageDoesNotGrowWithImports(t *testing.T) {
	for _, prefix := range []string{"", "team/"} {
		measure := func(imported int) func() costs.Work {
			p, remembered := besideAnImport(t, prefix, imported)
			return func() costs.Work {
				return costs.Measure(&p.keys, func() {
					list := &memories.List{API: p.node, Query: p.node.Query, Limit: 50, Unmarked: true, Consistency: func() client.Consistency { return client.Consistency{} }}
					scopes, complete, err := list.Scopes(t.Context())
					p.must(err)
					facts, _, err := list.Facts(t.Context(), prefix, dateOf(9))
					p.must(err)

					if got := sortedSubjects(facts); !complete || !slices.Equal(scopes, []string{prefix}) || !slices.Equal(got, remembered) {
						t.Fatalf("the scopes %q (complete: %t) have the facts %q", scopes, complete, got)
					}
				})
			}
		}

		small, large := costs.MeasureAgainIfGrown(measure(200), measure(2000))
		costs.CheckGrowth(t, fmt.Sprintf("the memory page beside an import, with the prefix %q", prefix), small, large)
	}
}

func TestPagesWithoutImportedClaimsMissNoOther(t *testing.T) {
	p, remembered := besideAnImport(t, "", 200)
	p.load("market", 2, importedPrices("", 300))
	made, err := p.node.Imports(t.Context(), nil, "", 1)
	p.must(err)
	_, err = importer.Undo(t.Context(), p.node, made.Imports[0].ID, p.keyring, false)
	p.must(err)

	for _, query := range []client.Query{{Limit: 1}, {Limit: 2, Subject: "*"}, {Limit: 1000}, {Limit: 1, Predicate: "pet"}} {
		query.NoImported = true
		var listed []v1.Assertion
		for claim, err := range p.node.All(t.Context(), query) {
			p.must(err)
			listed = append(listed, *claim)
		}

		if got := sortedSubjects(listed); !slices.Equal(got, remembered) {
			t.Errorf("%+v lists %q", query, got)
		}
	}
}

func sortedSubjects(claims []v1.Assertion) (subjects []string) {
	for i := range claims {
		subjects = append(subjects, claims[i].Subject)
	}
	slices.Sort(subjects)
	return subjects
}

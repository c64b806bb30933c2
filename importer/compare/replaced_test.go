package compare

import (
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/importer/mapping"
)

// A claim that a later complete one has replaced may expire between the comparison and the publication.
func TestAnEditionDoesNotRelyOnAClaimThatMayExpire(t *testing.T) {
	for name, c := range map[string]struct {
		complete, changes bool
		want              string
	}{
		"after a plain claim":                 {false, false, "a=1@100"},
		"after a list":                        {true, false, "a=1@300"},
		"after a list of a fact that changes": {true, true, "a=1@100 a=1@300 a=2@200"},
	} {
		t.Run(name, func(t *testing.T) {
			stored := newCluster(t)
			stored.descriptions["v"] = &assertion.Schema{Name: "v", Values: assertion.ValuesOne, Changes: c.changes}
			stored.edition(rows("a,1", 100))

			later := assertion.Assertion{Subject: "a", Predicate: "v", Object: assertion.Text("2"), SourceHash: atlas, Timestamp: 200}
			if c.complete {
				if err := mapping.MarkCompleteCell(&later); err != nil {
					t.Fatal(err)
				}
			}
			stored.store(later, ownKey)

			for range 2 {
				stored.edition(rows("a,1", 300))
				stored.expect(c.want)
			}
		})
	}
}

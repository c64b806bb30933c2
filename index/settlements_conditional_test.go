package index_test

import (
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/tests/testkit/indextest"
)

// Nodes cut the log into batches differently, so a condition must see what came earlier in its batch.
func TestAConditionSeesItsOwnBatch(t *testing.T) {
	deciding := func(subject, predicate, reason string) *assertion.Settlements {
		return (&assertion.Settlement{Subject: subject, Predicate: predicate, Value: new(assertion.Number(1)), Reason: reason}).If(0)
	}
	result, err := indextest.New(t, 1_700_000_000).Write(t.Context(), cluster.Caller{},
		&assertion.Alias{Name: "Oven", Canonical: "Kiln"}, &assertion.Schema{Name: "glaze", Aliases: []string{"coating"}},
		deciding("Kiln", "glaze", "first"), deciding("Oven", "coating", "second"), deciding("Kiln", "heat", "third"))
	if err != nil {
		t.Fatal(err)
	}
	for i, want := range []cluster.Outcome{cluster.Created, cluster.Outdated, cluster.Created} {
		if got := result.Results[2+i].Outcome; got != want {
			t.Errorf("decision %d: got %s, want %s", i, got, want)
		}
	}
}

package ingest_test

import (
	"context"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/ingest"
	"github.com/stemedb/stemedb/lens/trust"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
)

func TestAClaimIsInspectedForItsLeastTrustedSigner(t *testing.T) {
	w := newWatched(t, func(c *ingest.Config) {
		c.Trust = func(context.Context) (*trust.Scores, error) {
			return trust.Compute(trust.Input{At: now, Verdicts: []trust.Verdict{{Agent: claimtest.Agent("eve"), Predicate: "colour", At: now}}})
		}
	})
	request := with(assertion.RoleWrite, "")
	request.Key.AgentID = new(claimtest.Agent("ann"))
	for _, c := range []struct {
		cosigners []string
		least     string
	}{{[]string{"eve", "ben"}, "eve"}, {[]string{"ben"}, "ann"}} {
		claim := says("ann", "sky", c.least)
		for _, cosigner := range c.cosigners {
			claim.Sign(claimtest.Key(cosigner), now)
		}
		w.inspector.asked = nil
		w.must(errorOf(w.Assert(t.Context(), request, text(t, claim))))
		if by := w.inspector.asked[0]; by.Agent != claimtest.Agent(c.least) || by.Bound != (c.least == "ann") || (by.Trust < trust.Start) != (c.least == "eve") {
			t.Errorf("signed by ann and %q: inspected for %+v, want %s", c.cosigners, by, c.least)
		}
	}
}

func TestTheContentDefenceIsToldWhatAClaimCorrects(t *testing.T) {
	w, old := newWatched(t), says("ann", "sky", "red")
	w.holds(old)
	w.must(errorOf(w.Assert(t.Context(), ingest.Request{}, correction(t, "ann", old, says("ann", "sky", "blue")))))
	if corrects := w.inspector.asked[0].Corrects; len(corrects) != 1 || corrects[0].Superseded != old.ContentHash() {
		t.Errorf("got %+v", corrects)
	}
}

func TestAPredicateHasManyValuesIfItIsDescribedSoOrCannotBeRead(t *testing.T) {
	w := newWatched(t)
	w.holds(manyColours, &assertion.Schema{Name: "height", Values: assertion.ValuesOne})
	w.must(errorOf(w.AssertBatch(t.Context(), ingest.Request{}, lines(t, says("ann", "sky", "blue"), says("ann", "sea", "green")))))
	predicates := w.inspector.asked[0].Predicates
	if !predicates.HasManyValues("colour") || predicates.HasManyValues("height") {
		t.Error("colour has many values, and height has one")
	}
	w.failAt = w.steps + 1
	if !predicates.HasManyValues("width") {
		t.Error("a predicate that cannot be read has one value")
	}
}

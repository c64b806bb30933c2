package index

import (
	"errors"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
)

func TestWhatWasErasedIsNeverStoredAgain(t *testing.T) {
	s := newLedger(t)
	erased, kept, fresh, decision := stating(ann, "x", "p", "1"), stating(ann, "a", "p", "1"), stating(ann, "a", "p", "2"), deciding("x", "p", "1")
	gone := erased.ContentHash()
	s.store(erased, kept, decision)
	expect(t, printed(s.db.ErasedResults([]assertion.Entry{erased})), "map[]")
	expect(t, printed(s.viewAt(0).PurgeIndex()), "0")
	decisionHash, err := assertion.EntryHash(decision)
	succeed(t, err)
	s.store(&assertion.Erasure{ID: "b", Reason: "asked", Claims: []assertion.Hash{gone}},
		&assertion.Erasure{ID: "a", Reason: "asked", Redactions: []assertion.Redaction{{Position: assertion.Position{Index: 3}, Hash: decisionHash}}})
	v := s.viewAt(0)
	expect(t, logIndexes(v.Erasures()), "[4 5]")
	expect(t, printed(v.PurgeIndex()), "5")
	for h, want := range map[assertion.Hash]error{gone: cluster.ErrErased, fresh.ContentHash(): cluster.ErrNotFound} {
		if _, err := v.Get(h); !errors.Is(err, want) {
			t.Errorf("got %v, want %v", err, want)
		}
	}

	replacement := supersede(ann, kept, assertion.Replaces, shelfTime)
	replacement.By = &gone
	correcting := func(old, by *assertion.Assertion) assertion.Entry {
		return &assertion.Correction{Claim: by, Supersessions: []*assertion.Supersession{supersede(ann, old, assertion.Retracts, shelfTime)}}
	}
	settling := func(subjects ...string) *assertion.Settlements {
		all := &assertion.Settlements{Reason: decision.Reason}
		for _, subject := range subjects {
			all.Decisions = append(all.Decisions, assertion.ConditionalSettlement{Subject: subject, Predicate: "p", Value: decision.Value})
		}
		return all
	}
	barred := []assertion.Entry{
		erased, byAdmin(erased), correcting(erased, fresh), correcting(kept, erased), moving(ann, erased, assertion.Deprecated), replacement, decision,
		&assertion.Vote{AssertionHash: gone, AgentID: agentNumber(bob), Weight: 1}, &assertion.QuarantineReview{Claim: gone, Reviewer: "ops"},
	}
	results, err := s.db.ErasedResults(append(barred, settling("a", "x"), settling("a"), fresh, correcting(kept, fresh)))
	expect(t, printed(len(results), results[len(barred)].Outcome, err), printed(len(barred)+1, cluster.Erased))
	expect(t, printed(results[0].Hash, results[2].Hash, results[5].Hash), printed(gone, fresh.ContentHash(), replacement.Hash()))
	for i, e := range barred {
		// The log has carried the content again, so it has to be purged up to here.
		got := printed(results[i].Outcome, s.put(withAuthority(e)), printed(s.viewAt(0).PurgeIndex()))
		expect(t, got, printed(cluster.Erased, cluster.Erased, s.now-shelfTime))
	}
}

func TestATombstoneFromAnExportOnlyAdds(t *testing.T) {
	s, claim := newLedger(t), stating(ann, "a", "p", "1")
	stored, lost := supersede(ann, claim, assertion.Restores, shelfTime), supersede(ann, claim, assertion.Retracts, shelfTime+1)
	s.store(claim, stored)
	expect(t, printed(s.put(assertion.TombstoneOf(stored), "")), printed(cluster.Exists))
	expect(t, printed(s.put(assertion.TombstoneOf(supersede(ann, stating(ann, "z", "p", "1"), assertion.Retracts, shelfTime)), "")), printed(cluster.TargetNotFound))
	expect(t, visibleSubjects(t, s.viewAt(0)), "a")
	s.store(assertion.TombstoneOf(lost))
	expect(t, visibleSubjects(t, s.viewAt(0)), "")
	expect(t, printed(s.put(lost, "")), printed(cluster.Erased))
}

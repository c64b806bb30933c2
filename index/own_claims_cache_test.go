package index

import (
	"fmt"
	"testing"

	"github.com/stemedb/stemedb/assertion"
)

// onSource is a claim of an agent that has a source to itself.
func onSource(agent, source int) *assertion.Assertion {
	a := claimOf(agent, float64(source%4))
	a.SourceHash = assertion.Hash{1, byte(source)}
	return a
}

// The cache is ahead of every open view, and must not change what one finds.
func TestAnOldViewFindsItsOwnClaimsWhateverFollows(t *testing.T) {
	repeated, cosigned, denial := onSource(0, 1), onSource(1, 2), onSource(0, 9)
	repeated.Timestamp++
	cosigned.Signatures = onSource(0, 2).Signatures
	denial.SourceMetadata = []byte(`{"denies":true}`)
	for name, c := range map[string]struct {
		next   assertion.Entry
		cached bool
	}{
		"another source":    {onSource(0, 3), true},
		"a repetition":      {repeated, false},
		"a second signer":   {cosigned, false},
		"a claim erased":    {&assertion.Erasure{ID: "1", Reason: "r", Claims: []assertion.Hash{onSource(0, 1).ContentHash()}}, false},
		"a denial":          {denial, false},
		"a claim retracted": {supersede(0, onSource(0, 1), assertion.Retracts, shelfTime), false},
	} {
		t.Run(name, func(t *testing.T) {
			s, first := newLedgerAt(t, inlineFormat-1), onSource(0, 0) // so that even a small question has sums
			for _, a := range []*assertion.Assertion{first, onSource(0, 1), onSource(1, 2)} {
				s.put(a, "")
			}
			s.view(func(old *View) {
				if outcome := s.put(c.next, ""); !outcome.Stored() {
					t.Fatal(outcome)
				}
				checkOtherClaims(t, old, first)
			})
			s.view(func(v *View) {
				checkOtherClaims(t, v, first)
				q := question(first.Subject, first.Predicate)
				if _, cached := s.db.writer.support.statementsOf(q, first.Signatures[0].AgentID, v.Applied().Index); cached != c.cached {
					t.Errorf("answered from the cache: %v", cached)
				}
			})
		})
	}
}

// A hint takes the newest inline list, which saves a read. It names nothing that the view lacks, and leaves
// out only what no longer counts.
func TestTheHintOfAnOldViewLeavesOutWhatWasRetractedSince(t *testing.T) {
	s, first := newLedgerAt(t, inlineFormat), onSource(0, 0)
	kept, retracted := onSource(0, 1), onSource(0, 2)
	s.store(first, kept, retracted)

	s.view(func(old *View) {
		s.store(supersede(0, retracted, assertion.Retracts, shelfTime), onSource(0, 3))

		var hinted []assertion.Hash
		succeed(t, old.WalkOwnOtherValues(first, first.Signatures[0].AgentID, 100, func(c *assertion.Claim) bool {
			hinted = append(hinted, c.Hash)
			return true
		}))
		if len(hinted) != 1 || hinted[0] != kept.ContentHash() {
			t.Errorf("the hint names %v, want only %v", hinted, kept.ContentHash())
		}
	})
}

func TestOwnClaimsAreFoundAfterTheCacheHasLostThem(t *testing.T) {
	for name, lose := range map[string]func(*testing.T, *ledger){
		"a batch is abandoned": func(t *testing.T, s *ledger) {
			b, err := s.db.NewBatch()
			if err != nil {
				t.Fatal(err)
			}
			defer b.Close()
			// It has the position in the log that the next claim will get.
			a, at := onSource(0, 7), assertion.Position{Index: b.Applied().Index + 1, Offset: 1}
			if _, err := b.Assert(a, a.ContentHash(), assertion.Commit{Position: at}, assertion.Admission{}); err != nil {
				t.Fatal(err)
			}
		},
		"generations pass": func(_ *testing.T, s *ledger) {
			s.db.writer.support.limit = 2 << 10
			for i := range 20 {
				other := onSource(0, i)
				other.Subject = fmt.Sprint("valve ", i)
				s.put(other, "")
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			s := newLedger(t)
			s.put(onSource(0, 0), "")
			s.put(onSource(0, 1), "")
			lose(t, s)
			s.put(onSource(0, 2), "")
			s.view(func(v *View) { checkOtherClaims(t, v, onSource(0, 2)) })
		})
	}
}

func TestOwnClaimsAreFoundWhenKeysCollide(t *testing.T) {
	for bits := range 8 {
		s := newLedger(t)
		s.db.writer.support.hashMask = 1<<bits - 1
		for source := range 10 {
			a := onSource(source%3, source)
			s.put(a, "")
			s.view(func(v *View) { checkOtherClaims(t, v, a) })
		}
	}
}

func TestOwnClaimsAreReadDuringWrites(t *testing.T) {
	s, first := newLedger(t), onSource(0, 0)
	s.db.writer.support.limit = 8 << 10 // so that generations pass
	s.put(first, "")
	written := make(chan struct{})
	defer func() { <-written }()
	go func() {
		defer close(written)
		for source := 1; source < 60; source++ {
			s.put(onSource(source%3, source), "")
		}
	}()
	for done := false; !done; {
		select {
		case <-written:
			done = true
		default:
		}
		s.view(func(v *View) {
			checkOtherClaims(t, v, first)
			if values, err := v.CountAgentValues(first.Subject, first.Predicate, first.Signatures[0].AgentID); values == 0 || err != nil {
				t.Errorf("the agent gives %d values, %v", values, err)
			}
		})
	}
}

func TestOpinionsAreTheSameWithAndWithoutTheCache(t *testing.T) {
	s, a := newLedger(t), onSource(0, 0)
	for source := range 3 {
		s.put(onSource(0, source), "")
	}
	s.view(func(v *View) {
		for _, cached := range []bool{true, false} {
			for agent, want := range []uint64{3, 0} {
				id := claimOf(agent, 0).Signatures[0].AgentID
				_, known := s.db.writer.support.copyOf(questionStateKey(question(a.Subject, a.Predicate)))
				if got, err := v.CountAgentValues(a.Subject, a.Predicate, id); got != want || known != cached || err != nil {
					t.Errorf("agent %d gives %d values, want %d; cached %v, want %v; %v", agent, got, want, known, cached, err)
				}
			}
			s.db.writer.support.discard(v.Applied().Index)
		}
	})
}

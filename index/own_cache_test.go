package index

import (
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
		"a denial":          {denial, false},
		"a claim retracted": {supersede(0, onSource(0, 1), assertion.Retracts, shelfTime), false},
	} {
		t.Run(name, func(t *testing.T) {
			s, first := newLedger(t), onSource(0, 0)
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

func TestOpinionsAreTheSameWithAndWithoutTheCache(t *testing.T) {
	s, a := newLedger(t), onSource(0, 0)
	for source := range 3 {
		s.put(onSource(0, source), "")
	}
	s.view(func(v *View) {
		for _, cached := range []bool{true, false} {
			for agent, want := range []uint64{3, 0} {
				id := claimOf(agent, 0).Signatures[0].AgentID
				_, known := s.db.writer.support.opinions(question(a.Subject, a.Predicate), id)
				if got, err := v.Opinions(a.Subject, a.Predicate, id); got != want || known != cached || err != nil {
					t.Errorf("agent %d gives %d values, want %d; cached %v, want %v; %v", agent, got, want, known, cached, err)
				}
			}
			s.db.writer.support.discard(v.Applied().Index)
		}
	})
}

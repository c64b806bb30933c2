package index

import (
	"errors"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/assertion"
)

func (s *ledger) raise(t *testing.T, format uint16) {
	b, err := s.db.NewBatch()
	succeed(t, err)
	succeed(t, errors.Join(b.RaiseFormat(format), b.Commit(), b.Close()))
}

// hasRoll also checks the question's count and hints against a scan of its claims.
func (s *ledger) hasRoll(t *testing.T, a *assertion.Assertion) (rolled bool) {
	s.view(func(v *View) {
		state, err := v.recentState(question(a.Subject, a.Predicate))
		succeed(t, err)
		summed, err := s.db.any(v.snapshot, supportKey(supportSums, state.id[:]))
		succeed(t, err)
		rolled = state.rolled
		if rolled == summed {
			t.Fatalf("it has a roll: %t, and sums: %t", rolled, summed)
		}
		claims, _, _, err := v.Claims(assertion.Filter{Subject: a.Subject, Predicate: a.Predicate}, 1000, 1000)
		succeed(t, err)
		at := v.Applied().CommittedAt
		got, ok, err := v.Support(a.Subject, a.Predicate, at, assertion.Counting{Many: true})
		if err != nil || !ok {
			t.Fatalf("no support: %v", err)
		}
		want := assertion.Count(a.Subject, a.Predicate, claims, at, assertion.Counting{Many: true})
		if diff := countDiff(got, want); diff != "" || state.values != uint64(len(want.Values)) {
			t.Fatalf("%d values, want %d; %s", state.values, len(want.Values), diff)
		}
		checkOtherClaims(t, v, a)
	})
	return rolled
}

func TestAQuestionGetsSumsWhenItsRollIsFull(t *testing.T) {
	s := newLedger(t)
	s.raise(t, rollFormat)
	for i := range maxRoll + 2 {
		a := onSource(i%3, i)
		s.put(a, "")
		if rolled := s.hasRoll(t, a); rolled != (i < maxRoll) {
			t.Fatalf("with %d claims it has a roll: %t", i+1, rolled)
		}
	}
}

func TestWhatEndsARoll(t *testing.T) {
	cosigned, copied, large := onSource(0, 1), onSource(1, 5), onSource(1, 6)
	large.Object = assertion.Text(strings.Repeat("x", maxEnrolledBytes))
	cosigned.Signatures = onSource(1, 1).Signatures
	copied.DerivedFrom = []assertion.Hash{onSource(0, 1).ContentHash()}
	for name, c := range map[string]struct {
		next   assertion.Entry
		rolled bool
	}{
		"a retraction":    {supersede(0, onSource(0, 1), assertion.Retracts, shelfTime), true},
		"an erasure":      {&assertion.Erasure{ID: "1", Reason: "r", Claims: []assertion.Hash{onSource(0, 1).ContentHash()}}, true},
		"a second signer": {cosigned, false},
		"a large value":   {large, false},
		"a copy":          {copied, false},
	} {
		t.Run(name, func(t *testing.T) {
			s := newLedger(t)
			s.raise(t, rollFormat)
			for source := range 3 {
				s.put(onSource(0, source), "")
			}
			if outcome := s.put(c.next, ""); !outcome.Stored() {
				t.Fatal(outcome)
			}
			if rolled := s.hasRoll(t, onSource(0, 0)); rolled != c.rolled {
				t.Errorf("it has a roll: %t", rolled)
			}
		})
	}
}

// A node may go back to a version without rolls until the format is raised.
func TestOnlyQuestionsFromAfterTheRaiseHaveRolls(t *testing.T) {
	s, later := newLedger(t), onSource(0, 2)
	later.Subject = "another subject"
	s.raise(t, rollFormat-1)
	s.put(onSource(0, 0), "")
	s.raise(t, rollFormat)
	s.put(onSource(0, 1), "")
	s.put(later, "")
	if old, fresh := s.hasRoll(t, onSource(0, 0)), s.hasRoll(t, later); old || !fresh {
		t.Errorf("the old question has a roll: %t, and the new one: %t", old, fresh)
	}
}

package index

import (
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
)

// ledger is an index that takes one entry after the other, one a second.
type ledger struct {
	t   *testing.T
	db  *DB
	now uint64
}

func newLedger(t *testing.T) *ledger { return newLedgerAt(t, newestFormat) }

func newLedgerAt(t *testing.T, format uint16) *ledger {
	t.Helper()
	db, err := Open("db", Options{FS: vfs.NewMem()})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := db.Close(); err != nil {
			t.Error(err)
		}
	})
	raiseTo(t, db, format)
	return &ledger{t, db, shelfTime}
}

func (s *ledger) put(e assertion.Entry, authority string) cluster.Outcome {
	s.t.Helper()
	s.now++
	c := assertion.Commit{Position: assertion.Position{Index: s.now - shelfTime}, At: s.now}
	return put(s.t, s.db, e, c, assertion.Admission{Authority: authority})
}

func (s *ledger) view(look func(*View)) {
	s.t.Helper()
	v, err := s.db.View()
	if err != nil {
		s.t.Fatal(err)
	}
	defer func() { // also after a Fatal: closing the index waits for its views
		if err := v.Close(); err != nil {
			s.t.Error(err)
		}
	}()
	look(v)
}

func claimOf(k int, value float64) *assertion.Assertion {
	a := &assertion.Assertion{Subject: "pump", Predicate: "state", Object: assertion.Number(value), Confidence: 0.9, SourceClass: assertion.Expert, Timestamp: shelfTime}
	a.Sign(testSigningKeys[k], shelfTime)
	return a
}

func supersede(k int, of *assertion.Assertion, kind assertion.SupersessionType, at uint64) *assertion.Supersession {
	s := &assertion.Supersession{Superseded: of.ContentHash(), Type: kind, Timestamp: at}
	s.Sign(testSigningKeys[k])
	return s
}

func TestAClaimComesBack(t *testing.T) {
	s, a := newLedger(t), claimOf(0, 1)
	visible := func(at *uint64) (visible bool) {
		s.view(func(v *View) {
			v.known = at
			c, err := v.Get(a.ContentHash())
			if err != nil {
				t.Fatal(err)
			}
			visible = c.Visible()
		})
		return visible
	}
	s.put(a, "")
	if got := s.put(supersede(0, a, assertion.Restores, 1), ""); got != cluster.Created || !visible(nil) {
		t.Errorf("a claim that was never taken back: %v", got)
	}
	s.put(supersede(0, a, assertion.Retracts, 2), "")
	retracted := s.now
	if got := s.put(supersede(1, a, assertion.Restores, 3), ""); got != cluster.NotOwner {
		t.Errorf("another agent restores it: %v", got)
	}
	if got := s.put(supersede(0, a, assertion.Restores, 4), ""); got != cluster.Created || !visible(nil) {
		t.Errorf("its author restores it: %v, visible %v", got, visible(nil))
	}
	if visible(&retracted) {
		t.Error("it was not visible when it was retracted")
	}
	s.put(supersede(1, a, assertion.Retracts, 5), "admin")
	if got := s.put(supersede(0, a, assertion.Restores, 6), ""); got != cluster.NotOwner || visible(nil) {
		t.Errorf("its author restores what an administrator has taken out: %v", got)
	}
	s.put(supersede(0, a, assertion.Retracts, 8), "")
	if got := s.put(supersede(0, a, assertion.Restores, 9), ""); got != cluster.NotOwner || visible(nil) {
		t.Errorf("its author takes it back too, and restores that: %v", got)
	}
	if got := s.put(supersede(1, a, assertion.Restores, 7), "admin"); got != cluster.Created || !visible(nil) {
		t.Errorf("an administrator restores it: %v", got)
	}
}

// A correction takes effect as a whole, and again with the same result.
func TestCorrections(t *testing.T) {
	s := newLedger(t)
	old, foreign, fresh := claimOf(0, 1), claimOf(1, 1), claimOf(0, 2)
	old.Timestamp--
	old.Signatures = nil
	old.Sign(testSigningKeys[0], shelfTime)
	s.put(old, "")
	s.put(foreign, "")
	count := func() (n int) {
		s.view(func(v *View) {
			it := v.Scan(assertion.Filter{Subject: "pump"})
			for it.Next() {
				n++
			}
			if err := it.Close(); err != nil {
				t.Fatal(err)
			}
		})
		return n
	}
	of := func(targets ...*assertion.Assertion) *assertion.Correction {
		c := &assertion.Correction{Claim: fresh}
		for _, a := range targets {
			c.Supersessions = append(c.Supersessions, supersede(0, a, assertion.Retracts, shelfTime))
		}
		return c
	}
	if got := s.put(of(old, foreign), ""); got != cluster.NotOwner || count() != 2 {
		t.Errorf("with another agent's claim: %v, %d claims", got, count())
	}
	if got := s.put(of(old, claimOf(0, 9)), ""); got != cluster.TargetNotFound || count() != 2 {
		t.Errorf("with a claim that is not there: %v, %d claims", got, count())
	}
	if got := s.put(of(old), ""); got != cluster.Created || count() != 2 {
		t.Errorf("the agent's own: %v, %d claims", got, count())
	}
	if got := s.put(of(old), ""); got != cluster.Exists || count() != 2 {
		t.Errorf("again: %v, %d claims", got, count())
	}
}

// A correction that waits for a review leaves the answer as it is.
func TestAQuarantinedCorrection(t *testing.T) {
	s := newLedger(t)
	old, fresh := claimOf(0, 1), claimOf(0, 2)
	s.put(old, "")
	b, err := s.db.NewBatch()
	if err != nil {
		t.Fatal(err)
	}
	defer b.Close()
	c := &assertion.Correction{Claim: fresh, Supersessions: []*assertion.Supersession{supersede(0, old, assertion.Retracts, shelfTime)}}
	at := assertion.Commit{Position: assertion.Position{Index: 9}, At: shelfTime + 9}
	if got, err := b.Correct(c, fresh.ContentHash(), at, assertion.Admission{Quarantine: true}); err != nil || got != cluster.Quarantined {
		t.Fatal(got, err)
	}
	b.SetApplied(cluster.Applied{Index: at.Index, Term: 1, CommittedAt: at.At})
	if err := b.Commit(); err != nil {
		t.Fatal(err)
	}
	s.view(func(v *View) {
		if claim, err := v.Get(old.ContentHash()); err != nil || claim.Superseded {
			t.Errorf("the old claim: %v, %v", claim, err)
		}
	})
}

// What is derived from a claim is looked at in as many steps as it takes, and counts
// rightly in the end.
func TestManyDerivedClaims(t *testing.T) {
	const derived = 2*maxCopiesPerUpdate + 500
	s := newLedger(t)
	origin := claimOf(0, 1)
	s.put(origin, "")
	for i := range derived {
		a := claimOf(1, 1)
		a.SourceHash, a.DerivedFrom, a.Signatures = assertion.Hash{1, byte(i), byte(i >> 8)}, []assertion.Hash{origin.ContentHash()}, nil
		a.Sign(testSigningKeys[1], shelfTime)
		s.put(a, "")
	}
	voices := func() (n uint64) {
		s.view(func(v *View) {
			tally, ok, err := v.Support("pump", "state", s.now, assertion.Counting{})
			if err != nil {
				t.Fatal(err)
			}
			if ok && len(tally.Values) > 0 {
				n = tally.Values[0].Voices()
			}
		})
		return n
	}
	if got := voices(); got != 1 {
		t.Errorf("%d voices repeat one", got)
	}
	for round, step := range []struct {
		kind assertion.SupersessionType
		want uint64
	}{{assertion.Retracts, derived}, {assertion.Restores, 1}} {
		s.put(supersede(0, origin, step.kind, s.now), "")
		if got := voices(); got != 0 {
			t.Errorf("%s: %d voices before all are looked at", step.kind, got)
		}
		for i := range 2 {
			other := claimOf(2, float64(2*round+i))
			other.Subject, other.Signatures = "another", nil
			other.Sign(testSigningKeys[2], shelfTime)
			s.put(other, "")
		}
		if got := voices(); got != step.want {
			t.Errorf("%s: %d voices, want %d", step.kind, got, step.want)
		}
	}
}

func TestPredicatesAndSettlements(t *testing.T) {
	s := newLedger(t)
	described := func(name string, at *uint64) (found string) {
		s.view(func(v *View) {
			v.known = at
			p, err := v.Predicate(name)
			if err != nil {
				t.Fatal(err)
			}
			if p != nil {
				found = p.Entry.Name
			}
		})
		return found
	}
	s.put(&assertion.Schema{Name: "nausea_rate", Aliases: []string{"nausea incidence"}, Values: assertion.ValuesOne}, "")
	then := s.now
	s.put(&assertion.Schema{Name: "nausea", Aliases: []string{"nausea incidence"}, Values: assertion.ValuesOne}, "")
	for name, want := range map[string]string{"nausea_rate": "nausea_rate", "nausea incidence": "nausea", "rate": ""} {
		if got := described(name, nil); got != want {
			t.Errorf("%s is %q, want %q", name, got, want)
		}
	}
	if got := described("nausea incidence", &then); got != "nausea_rate" {
		t.Errorf("it was %q", got)
	}
	s.put(&assertion.Schema{Name: "nausea", Values: assertion.ValuesOne, Removed: true}, "")
	if got := described("nausea incidence", nil); got != "nausea_rate" {
		t.Errorf("after the other was removed it is %q", got)
	}
	value := assertion.Text("sealed")
	s.put(&assertion.Settlement{Subject: "pump", Predicate: "state", Value: &value, Reason: "seen"}, "admin")
	s.view(func(v *View) {
		held, err := v.Settlement("pump", "state")
		if err != nil || held == nil || *held.Entry.Value != value || held.Authority != "admin" {
			t.Errorf("settled: %+v, %v", held, err)
		}
	})
	s.put(&assertion.Settlement{Subject: "pump", Predicate: "state", Reason: "seen again"}, "admin")
	s.view(func(v *View) {
		if held, err := v.Settlement("pump", "state"); err != nil || held != nil {
			t.Errorf("reopened: %+v, %v", held, err)
		}
	})
}

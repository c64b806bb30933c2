package index

import (
	"fmt"
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
	"pgregory.net/rapid"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/tests/testkit/kindtest"
)

// cutOff is what bounded reads make of some filters, as text: what a scan finds
// before its bound, whether that ended it, and every page with its cursor.
func cutOff(t *rapid.T, v *View, most int) string {
	var out strings.Builder
	agent, source := assertion.AgentOf(testSigningKeys[0]), kindtest.Source("one")
	everything := assertion.Filter{Lifecycles: assertion.Lifecycles(), Superseded: true, Retracted: true}
	ofAgent := everything
	ofAgent.Agent = &agent
	asOf := uint64(testNow)
	for _, f := range []assertion.Filter{
		{}, everything, ofAgent, {Agent: &agent}, {Source: &source}, {Subject: "s"}, {Subject: "s", SubjectPrefix: true},
		{Subject: "s", Predicate: "p"}, {Predicate: "q", AsOf: &asOf}, {MinConfidence: 0.5},
	} {
		it := v.Scan(f)
		it.StopAfter(most)
		for it.Next() {
			fmt.Fprintln(&out, "scan", it.Claim().Hash, it.Claim().Stage)
		}
		fmt.Fprintln(&out, "stopped", it.Stopped(), it.Scanned())
		if err := it.Close(); err != nil {
			t.Fatal(err)
		}
		for cursor, more := "", true; more; more = cursor != "" {
			claims, next, err := v.page(f, cursor, 2, most)
			if err != nil {
				t.Fatal(err)
			}
			for _, c := range claims {
				fmt.Fprintln(&out, "page", c.Hash)
			}
			fmt.Fprintln(&out, "next", next)
			cursor = next
		}
	}
	return out.String()
}

// A bounded read of a past state cuts off at the same place however many claims
// and signatures arrive later.
func TestBoundsCutThePastOffAtTheSamePlace(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		x, past := newReplica(t, newestFormat), map[uint64]string{}
		most := 1 + x.random(4)
		h := x.history(keepingThePast())
		for range 1 + x.random(25) {
			h.Step()
			viewing(t, x.db, func(v *View) {
				v.KnownAt(x.clock)
				past[x.clock] = cutOff(t, v, most)
			})
			x.clock++
		}

		viewing(t, x.db, func(v *View) {
			for at, want := range past {
				v.KnownAt(at)
				if got := cutOff(t, v, most); got != want {
					t.Fatalf("as known at %d:\n%s\nit was\n%s", at, got, want)
				}
			}
		})
	})
}

func TestTheFirstUnknownClaim(t *testing.T) {
	db, err := Open("db", Options{FS: vfs.NewMem()})
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	fill(t, db, 0, 250, 50, plain) // entries 1, 51, 101, 151 and 201, committed at 0, 50, 100, 150 and 200
	v, err := db.View()
	if err != nil {
		t.Fatal(err)
	}
	defer v.Close()
	for at, want := range map[uint64]seq{
		0:   newSeq(assertion.Position{Index: 51}),
		49:  newSeq(assertion.Position{Index: 51}),
		50:  newSeq(assertion.Position{Index: 101}),
		199: newSeq(assertion.Position{Index: 201}),
		200: pastEveryClaim(),
		999: pastEveryClaim(),
	} {
		if got, err := v.firstUnknown(spaceClaim, at); err != nil || got != want {
			t.Errorf("at %d: %x, %v, want %x", at, got, err, want)
		}
	}
}

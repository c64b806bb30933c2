package index

import (
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
)

func TestSignOutsAreStateWithoutHistory(t *testing.T) {
	one, two := newLedger(t), newLedger(t)
	first, second := assertion.SessionRef{ExpiresAt: one.now + 900, ID: [16]byte{1}}, assertion.SessionRef{ExpiresAt: one.now + 900, ID: [16]byte{2}}
	signOut := func(l *ledger, sessions ...assertion.SessionRef) cluster.Outcome {
		return l.put(&assertion.SignOut{Identity: "ada", Sessions: sessions}, "")
	}
	digest := func(l *ledger) (d assertion.Hash) {
		l.view(func(v *View) { d = v.Digest() })
		return d
	}
	if got, again := signOut(one, first), signOut(one, first); got != cluster.Created || again != cluster.Exists {
		t.Errorf("a sign-out is %s, and %s when it is repeated", got, again)
	}
	one.view(func(v *View) {
		for _, tc := range []struct {
			identity string
			session  assertion.SessionRef
			want     bool
		}{{"ada", first, true}, {"ada", second, false}, {"ad", first, false}} {
			if got, err := v.SignedOut(tc.identity, tc.session); got != tc.want || err != nil {
				t.Errorf("%v: signed out %t, %v", tc, got, err)
			}
		}
		if events, _, err := v.Records(assertion.Position{}, 10); len(events) > 0 || err != nil {
			t.Errorf("the history has %v, %v", events, err)
		}
	})
	if digest(one) == digest(two) {
		t.Error("the digest does not cover sign-outs")
	}
	signOut(one, second)
	signOut(two, first, second)
	if digest(one) != digest(two) {
		t.Error("the digest depends on how the sign-outs arrived")
	}
}

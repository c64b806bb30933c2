package ingest_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/ingest"
	"github.com/stemedb/stemedb/internal/fault"
)

func TestAChangeOfAnAPIKeyHoldsOnThisNodeWhenItIsAnswered(t *testing.T) {
	w := newWatched(t)
	created, err := w.CreateAPIKey(t.Context(), ingest.Request{}, v1.KeyRequest{Name: "app", Role: assertion.RoleWrite})
	w.must(err)
	w.called("write api_key", "wait 1")
	w.must(errorOf(w.RevokeAPIKey(t.Context(), ingest.Request{}, created.Key.ID)))
	w.called("read", "write api_key", "wait 2")
}

func TestEachSignOutOfAPersonIsAnActAndReachesFurtherThanTheLast(t *testing.T) {
	const person = "noor@example.com"
	w, lifetime := newWatched(t), uint64(auth.SessionLifetime.Seconds())
	for _, want := range []uint64{now + lifetime, now + lifetime + 1} {
		w.must(errorOf(w.SignOutPerson(t.Context(), ingest.Request{}, v1.SignOutRequest{Person: person})))
		if got := w.lastSent().Entry.(*assertion.SignOut).Through; got != want {
			t.Errorf("sessions end through %d, want %d", got, want)
		}
	}
	w.called("read", "write sign_out sign_out", "wait 1", "read", "write sign_out sign_out", "wait 2")
	if diff := cmp.Diff(&assertion.AuditEvent{Topic: assertion.ActSignIn, Action: assertion.ActionEndAll, Target: person}, w.callers[0].Act); diff != "" {
		t.Error(diff)
	}
}

func TestASignOutTellsOnlyOfASignInWhoseSessionMayStillLast(t *testing.T) {
	const person = "noor@example.com"
	oldest := now - uint64(auth.SessionLifetime.Seconds())
	for at, want := range map[uint64]uint64{oldest: oldest, oldest - 1: 0} {
		w := newWatched(t)
		w.Clock = at
		w.holds(&assertion.AuditEvent{ID: "a", At: at, Topic: assertion.ActSignIn, Action: assertion.ActionSignIn, By: assertion.Actor{Type: assertion.ActorPerson, ID: person}})
		if got, err := w.SignOutPerson(t.Context(), ingest.Request{}, v1.SignOutRequest{Person: person}); err != nil || got.LastSignInAt != want {
			t.Errorf("after a sign-in at %d: %+v, %v", at, got, err)
		}
	}
}

func TestAReviewWithAnInvalidReasonIsNotSent(t *testing.T) {
	w := newWatched(t)
	if _, err := w.Review(t.Context(), ingest.Request{}, assertion.Hash{1}, true, "a\x00"); fault.Of(err).Field != "reason" {
		t.Errorf("got %v", err)
	}
	w.called()
}

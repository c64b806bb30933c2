package ingest_test

import (
	"strings"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/ingest"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/fault"
)

func TestOnlyTheAddressOfAPersonIsSignedOut(t *testing.T) {
	w, log := newWriter(t)
	longest := strings.Repeat("n", assertion.MaxActor-2) + "@x"
	for _, address := range []string{"", "root", "noor\x00@example.com", "noor\u200b@example.com", "n" + longest} {
		_, err := w.SignOutPerson(t.Context(), ingest.Request{}, v1.SignOutRequest{Person: address})
		if err == nil || fault.Of(err).Code != v1.CodeInvalidParameter || log.Entries != 0 {
			t.Errorf("%q: %v after %d log entries", address, err, log.Entries)
		}
	}
	if _, err := w.SignOutPerson(t.Context(), ingest.Request{}, v1.SignOutRequest{Person: longest}); err != nil || log.Entries != 1 {
		t.Errorf("the longest address: %v after %d log entries", err, log.Entries)
	}
}

func TestASignOutTellsOfThePersonsLastSignIn(t *testing.T) {
	w, log := newWriter(t)
	for i, action := range []string{assertion.ActionSignIn, assertion.ActionSignIn, assertion.ActionSignOut} {
		act := &assertion.AuditEvent{ID: strings.Repeat("a", i+1), At: now - 9 + uint64(i), Topic: assertion.ActSignIn, Action: action,
			By: assertion.Actor{Type: assertion.ActorPerson, ID: "Noor@example.com"}}
		if _, err := log.Write(t.Context(), cluster.Caller{}, act); err != nil {
			t.Fatal(err)
		}
	}
	for address, want := range map[string]v1.SignOutResponse{
		" noor@EXAMPLE.com ": {Person: "Noor@example.com", LastSignInAt: now - 8},
		"nor@example.com":    {Person: "nor@example.com"},
	} {
		got, err := w.SignOutPerson(t.Context(), ingest.Request{}, v1.SignOutRequest{Person: address})
		if err != nil || got.Person != want.Person || got.LastSignInAt != want.LastSignInAt || got.Index == 0 {
			t.Errorf("%q: %+v, %v", address, got, err)
		}
	}
}

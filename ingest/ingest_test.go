package ingest_test

import (
	"context"
	"encoding/json"
	"slices"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/ingest"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
)

func text(t *testing.T, claim *assertion.Assertion) []byte {
	t.Helper()
	body, err := json.Marshal(claim)
	if err != nil {
		t.Fatal(err)
	}
	return body
}

func forged() *assertion.Assertion {
	claim := claimtest.Claim(9)
	claim.Object = assertion.Number(-1)
	return claim
}

func TestARefusedClaimReachesNoLog(t *testing.T) {
	future := claimtest.Claim(1)
	future.Timestamp = now + 1_000_000
	for code, c := range map[string]struct {
		request ingest.Request
		body    []byte
	}{
		assertion.CodeInvalidJSON:       {body: []byte("{")},
		assertion.CodeSignatureInvalid:  {body: text(t, forged())},
		assertion.CodeTimestampInFuture: {body: text(t, future)},
		v1.CodeOutOfScope:               {ingest.Request{Key: &assertion.APIKey{ID: "k", Role: assertion.RoleWrite, SubjectPrefix: "team/"}}, text(t, claimtest.Claim(1))},
	} {
		w, log := newWriter(t)
		if _, err := w.Assert(t.Context(), c.request, c.body); fault.Of(err).Code != code || log.Entries != 0 {
			t.Errorf("%v after %d log entries, want %s after none", err, log.Entries, code)
		}
	}
}

func TestTheLinesOfABatchAreIndependent(t *testing.T) {
	w, log := newWriter(t)
	good := text(t, claimtest.Claim(1))
	answer, err := w.AssertBatch(t.Context(), ingest.Request{}, []ingest.Line{{Number: 1, Text: text(t, forged())}, {Number: 2, Text: good}, {Number: 4, Text: good}})
	if err != nil {
		t.Fatal(err)
	}
	var got []v1.Status
	for _, result := range answer.Results {
		got = append(got, result.Status)
	}
	if want := []v1.Status{v1.StatusRefused, v1.StatusCreated, v1.StatusExists}; !slices.Equal(got, want) || answer.Results[2].Line != 4 || log.Entries != 1 {
		t.Errorf("%+v in %d log entries, want %v in one", answer.Results, log.Entries, want)
	}
}

func TestTheLastAdminKeyStays(t *testing.T) {
	w, _ := newWriter(t)
	ctx, nobody := t.Context(), ingest.Request{}
	create := func() string {
		created, err := w.CreateAPIKey(ctx, nobody, v1.KeyRequest{Name: "ops", Role: assertion.RoleAdmin})
		if err != nil || created.Secret == "" {
			t.Fatalf("%+v, %v", created, err)
		}
		return created.Key.ID
	}
	first := create()
	if _, err := w.RevokeAPIKey(ctx, nobody, first); fault.Of(err).Code != v1.CodeKeyConflict {
		t.Errorf("revoking the only admin key gives %v", err)
	}
	if rotated, err := w.RotateAPIKey(ctx, nobody, first, v1.KeyRotation{}); err != nil || rotated.Key.Revision != 2 {
		t.Errorf("rotating it gives %+v, %v", rotated, err)
	}
	create()
	if revoked, err := w.RevokeAPIKey(ctx, nobody, first); err != nil || !revoked.Key.Revoked {
		t.Errorf("revoking one of two gives %+v, %v", revoked, err)
	}
}

// timeLimit notes whether its time was started.
type timeLimit struct{ started bool }

func (l *timeLimit) Start() context.Context {
	l.started = true
	return context.Background()
}

func TestTheTimeLimitStartsAfterVerification(t *testing.T) {
	w, _ := newWriter(t)
	var limit timeLimit
	request := ingest.Request{TimeLimit: &limit}
	if _, err := w.Assert(t.Context(), request, text(t, forged())); err == nil || limit.started {
		t.Errorf("a forged claim: %v, time started: %t", err, limit.started)
	}
	if _, err := w.Assert(t.Context(), request, text(t, claimtest.Claim(1))); err != nil || !limit.started {
		t.Errorf("a valid claim: %v, time started: %t", err, limit.started)
	}
}

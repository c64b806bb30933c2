// Package expirytest lets claims expire in an index that stands in for a cluster, as its leader would.
package expirytest

import (
	"testing"

	"github.com/zeebo/blake3"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index/expiry"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/node/jobs"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/indextest"
)

// Set sets expiry for some prefixes of subjects, or for all subjects.
func Set(t testing.TB, log *indextest.Log, seconds uint64, prefixes ...string) {
	t.Helper()
	setting := &assertion.Expiry{Seconds: seconds, Prefixes: prefixes, Horizon: log.Clock - seconds}
	if _, err := log.Write(t.Context(), cluster.Caller{}, setting); err != nil {
		t.Fatal(err)
	}
}

// Sweep removes all that has expired by the log's clock, and returns the state afterwards.
func Sweep(t testing.TB, log *indextest.Log) expiry.State {
	t.Helper()
	state := State(t, log)
	if err := jobs.NewSweeper(log).Sweep(t.Context(), state, state.Target(log.Clock)); err != nil {
		t.Fatal(err)
	}
	return State(t, log)
}

// State returns the state of expiry.
func State(t testing.TB, log *indextest.Log) expiry.State {
	t.Helper()
	v, err := log.View()
	if err != nil {
		t.Fatal(err)
	}

	state := v.Expiry()
	if err := v.Close(); err != nil {
		t.Fatal(err)
	}
	return state
}

// Update is what `set` writes for a number: a complete claim by the agent "writer" on the source "sensor". The edits
// change it before it is signed.
func Update(subject string, value float64, at uint64, edits ...func(*assertion.Assertion)) *assertion.Assertion {
	a := &assertion.Assertion{Subject: subject, Predicate: "level", Object: assertion.Number(value), Confidence: 1, SourceClass: assertion.Observational,
		SourceHash: blake3.Sum256([]byte("sensor")), Timestamp: at, SourceMetadata: []byte(`{"stemedb:complete":true}`)}
	for _, edit := range edits {
		edit(a)
	}

	a.Sign(claimtest.Key("writer"), at)
	return a
}

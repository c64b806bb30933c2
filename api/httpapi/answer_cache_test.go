package httpapi_test

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/tests/testkit/costs"
	"github.com/stemedb/stemedb/tests/testkit/wait"
)

func TestAKeptAnswerIsAuditedAndGuardedLikeAFreshOne(t *testing.T) {
	const target = "/v1/answer?subject=a/loft&predicate=note"
	f, root := guarded(t), "X-API-Key: "+rootSecret
	stated := note("a/loft", "bright")
	f.record(stated)
	own, other := f.newKey(v1.KeyRequest{Role: assertion.RoleReadOnly, SubjectPrefix: "a/"}), f.newKey(v1.KeyRequest{Role: assertion.RoleReadOnly, SubjectPrefix: "b/"})

	const reads = 4
	for i := range reads {
		f.record(note("a/barn", fmt.Sprint("visit ", i)))
		w := f.do(http.MethodGet, target, "", "X-API-Key: "+own.Secret)
		got := read[v1.AnswerResponse](t, w, http.StatusOK)
		if got.Text != "bright" || got.Index != f.store.Entries || w.Header().Get(v1.HeaderIndex) != fmt.Sprint(got.Index) {
			t.Errorf("read %d at the log index %d: %+v", i, f.store.Entries, got)
		}
	}
	if f.server.KeptAnswerBytes() == 0 {
		t.Fatal("no answer is kept")
	}

	for _, record := range f.audited(reads, root) {
		if !slices.Equal(record.Claims, []assertion.Hash{stated.ContentHash()}) {
			t.Errorf("the audit log has %+v", record)
		}
	}
	refused(t, f.do(http.MethodGet, target, "", "X-API-Key: "+other.Secret), http.StatusForbidden, v1.CodeOutOfScope)

	if got := read[v1.AnswerResponse](t, f.do(http.MethodGet, target+"&receipt=true", "", "X-API-Key: "+own.Secret), http.StatusOK); got.Receipt == nil {
		t.Error("the receipt is missing")
	}
}

func TestAnErasureEmptiesTheCacheOfAnswers(t *testing.T) {
	const target = "/v1/answer?subject=loft&predicate=note"
	f, private := newFixture(t), note("loft", "the key is under the mat")
	f.put(private)
	defer f.server.DropErasedAnswers(t.Context())()

	f.get(target)
	f.get(target)
	if f.server.KeptAnswerBytes() == 0 {
		t.Fatal("no answer is kept")
	}

	f.erase(eraseHash(private.ContentHash()))
	wait.For(t, "an empty cache", func() bool { return f.server.KeptAnswerBytes() == 0 })
	if body := f.get(target).Body.String(); strings.Contains(body, "mat\"") {
		t.Errorf("the answer is %s", body)
	}
}

func TestCostOfKeepingAnswers(t *testing.T) {
	keysRead := func(f *fixture, device int) float64 {
		var keys atomic.Int64
		f.server.Attach("n1", countingStore{f.store, &keys})
		read[v1.AnswerResponse](t, f.get(deviceAnswer(device, true)), http.StatusOK)
		return float64(keys.Load())
	}

	with, without := updatedDevices(t, 2), updatedDevices(t, 2, keepNoAnswers)
	for range 2 {
		keysRead(with, 0)
		keysRead(without, 0)
	}
	costs.Check(t, "a kept answer", costs.KeysRead, keysRead(with, 0))

	with.record(note("barn", "dry"))
	without.record(note("barn", "dry"))
	costs.Check(t, "what the cache adds to the first read of a question", costs.KeysRead, keysRead(with, 1)-keysRead(without, 1))
}

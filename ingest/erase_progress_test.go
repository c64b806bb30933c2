package ingest_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/ingest"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/tests/testkit/indextest"
)

func TestAnErasureWaitsForAPublicationAndErasesWhatItBrings(t *testing.T) {
	w := newWatched(t)
	w.holds(append(indextest.Staged(stageID, says("ann", "Janet", "red")), indextest.Publishing(stageID))...)
	w.stalled = true
	if _, err := w.Erase(t.Context(), ingest.Request{}, erases("Janet")); !errors.Is(err, cluster.ErrMinIndex) {
		t.Errorf("while the publication does not advance: %v", err)
	}
	w.called("read", "wait 2")
	w.stalled = false
	answer, err := w.Erase(t.Context(), ingest.Request{}, erases("Janet"))
	if err != nil || answer.Claims != 1 || answer.Index != 3 {
		t.Errorf("%+v, %v", answer, err)
	}
	w.called("read", "wait 2", "read", "write erasure", "read")
}

func TestAnErasureDiscardsTheStagesThatHoldWhatItErases(t *testing.T) {
	prepare := func() *watched {
		w := newWatched(t)
		for id, subject := range []string{"Janet", "Bob", "Janet"} {
			w.holds(indextest.Staged(assertion.Hash{byte(id + 1)}, says("ann", subject, fmt.Sprint("shade ", id)))...)
		}
		return w
	}
	w := prepare()
	w.must(errorOf(w.Erase(t.Context(), ingest.Request{}, erases("Janet"))))
	discarded := map[assertion.Hash]bool{}
	for _, sent := range w.sent {
		if p, ok := sent.Entry.(*assertion.Publication); ok && p.Action == assertion.Discard {
			discarded[p.Stage] = true
		}
	}
	if len(discarded) != 2 || !discarded[assertion.Hash{1}] || !discarded[assertion.Hash{3}] {
		t.Errorf("the discarded stages are %v, want the first and the third", discarded)
	}

	w = prepare()
	w.answer = func() (cluster.WriteResult, error) { return cluster.WriteResult{}, cluster.ErrNoLeader }
	if _, err := w.Erase(t.Context(), ingest.Request{}, erases("Janet")); !errors.Is(err, cluster.ErrNoLeader) {
		t.Errorf("without a leader: %v", err)
	}
	w.called("read", "write publication")
}

func TestAnErasureGoesOnWhenItsClientGoesAway(t *testing.T) {
	w := newWatched(t)
	w.holds(says("ann", "Janet", "red"))
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	w.answer = func() (cluster.WriteResult, error) {
		cancel()
		w.answer = nil
		return w.Log.Write(t.Context(), cluster.Caller{}, &w.sent[0], says("ben", "Janet", "blue"))
	}
	answer, err := w.Erase(ctx, with(assertion.RoleAdmin, ""), erases("Janet"))
	w.must(err)
	if want := fmt.Sprintf(`msg="content was erased" erasure=%s claims=2 index=3 by=admin`, answer.ID); !strings.Contains(w.logged.String(), want) {
		t.Errorf("the log has %q, want %q", &w.logged, want)
	}
}

func TestANodeThatStopsInterruptsThePlanningOfAnErasure(t *testing.T) {
	stopping, stop := context.WithCancel(t.Context())
	defer stop()
	w := newWatched(t, func(c *ingest.Config) {
		c.Stopping = stopping
		c.Open = func(ctx context.Context, _ cluster.Consistency) (ingest.View, error) {
			stop()
			<-ctx.Done()
			return nil, ctx.Err()
		}
	})
	if _, err := w.Erase(t.Context(), ingest.Request{}, erases("Janet")); !errors.Is(err, cluster.ErrStopping) {
		t.Errorf("got %v", err)
	}
}

func TestAnInterruptedErasureIsLogged(t *testing.T) {
	w := newWatched(t)
	w.holds(says("ann", "Janet", "red"))
	w.answer = func() (cluster.WriteResult, error) { return cluster.WriteResult{}, cluster.ErrOutcomeUnknown }
	_, err := w.Erase(t.Context(), ingest.Request{}, erases("Janet"))
	if fault.Of(err).Fix != "repeat it to erase the rest" || !strings.Contains(w.logged.String(), `level=ERROR msg="an erasure was interrupted; repeat it"`) {
		t.Errorf("%v, and the log has %q", err, &w.logged)
	}
}

func TestWhatAnErasureAccepts(t *testing.T) {
	w := newWatched(t)
	claim := says("ann", "Ren\u00e9e", "red")
	w.holds(claim, &assertion.Source{Hash: claim.SourceHash, Title: "a diary"})
	hashes := make([]assertion.Hash, v1.MaxEraseTargets)
	for i := range hashes {
		hashes[i] = claim.ContentHash()
	}
	for name, c := range map[string]struct {
		request         v1.EraseRequest
		claims, sources int
	}{
		"a name in another Unicode form": {v1.EraseRequest{Subjects: []string{"Rene\u0301e"}}, 1, 0},
		"as many targets as it may have": {v1.EraseRequest{Hashes: hashes}, 1, 0},
		"the description of a source":    {v1.EraseRequest{Sources: []assertion.Hash{claim.SourceHash}}, 0, 1},
	} {
		c.request.DryRun = true
		if answer, err := w.Erase(t.Context(), ingest.Request{}, c.request); err != nil || answer.Claims != c.claims || answer.Entries["source"] != c.sources {
			t.Errorf("%s: %+v, %v", name, answer, err)
		}
	}
	if _, err := w.Erase(t.Context(), ingest.Request{}, v1.EraseRequest{Hashes: hashes[:1], DryRun: true, Reason: "a\x00"}); refusal(err) != assertion.CodeInvalidField+" reason" {
		t.Errorf("a dry run with an invalid reason: %v", err)
	}
	if len(w.sent) != 0 || w.logged.Len() != 0 {
		t.Errorf("dry runs have sent %d entries and logged %q", len(w.sent), &w.logged)
	}
}

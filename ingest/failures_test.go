package ingest_test

import (
	"errors"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/ingest"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

// errorOf drops the response of a write.
func errorOf[T any](_ T, err error) error { return err }

// afterProposal is what a request reports if something fails once its first write has reached the log.
type afterProposal int

const (
	// theFailure is for requests that may simply be repeated.
	theFailure afterProposal = iota
	// success is for those that have only hints or the names of sources left to do.
	success
	unknownOutcome
	// failureOrSuccess is for those with several writes and then hints.
	failureOrSuccess
)

// Each read, look-up, write and wait of a request fails in turn. None of these failures may go unnoticed.
func TestNoFailureOfTheClusterIsSwallowed(t *testing.T) {
	ctx, anybody, team := t.Context(), ingest.Request{}, with(assertion.RoleAdmin, "team/")
	old, other := says("ann", "team/sky", "red"), says("ann", "team/sea", "green")
	newer := says("ann", "team/sky", "blue", func(a *assertion.Assertion) { a.Timestamp++ })
	edition := &assertion.ImportStep{Import: stageID, Source: old.SourceHash, Action: assertion.ImportEdition, Timestamp: now, Team: "team/"}
	edition.Sign(claimtest.Key("ann"))
	prepare := func() *watched {
		w := newWatched(t)
		w.holds(old, other, settles("team/sea", "green"), querytest.Passages("ann/", "chat", "one")[0], &assertion.Source{Hash: assertion.Hash{3}, Title: "an atlas"},
			&assertion.APIKey{ID: "app", Revision: 1, Role: assertion.RoleWrite},
			&assertion.Erasure{ID: "earlier", Reason: "r", Blocks: []assertion.Block{{Of: assertion.BlockValue}}})
		return w
	}
	for name, c := range map[string]struct {
		afterwards afterProposal
		do         func(w *watched) error
	}{
		"a claim":        {success, func(w *watched) error { return errorOf(w.Assert(ctx, anybody, text(t, newer))) }},
		"a stored claim": {success, func(w *watched) error { return errorOf(w.Assert(ctx, anybody, text(t, old))) }},
		"a named source": {success, func(w *watched) error { return errorOf(w.Assert(ctx, anybody, citing(t, "a map"))) }},
		"a batch":        {success, func(w *watched) error { return errorOf(w.AssertBatch(ctx, anybody, lines(t, old, other, newer))) }},
		"a staged batch": {success, func(w *watched) error { return errorOf(w.AssertBatch(ctx, inStage(nil), lines(t, newer))) }},
		"a team's vote":  {success, func(w *watched) error { return errorOf(w.Put(ctx, team, votes("ben", old))) }},
		"a team's source": {success, func(w *watched) error {
			return errorOf(w.Put(ctx, team, &assertion.Source{Hash: old.SourceHash, Title: "a map"}))
		}},
		"aliases": {success, func(w *watched) error {
			return errorOf(w.AliasBatch(ctx, anybody, []ingest.Line{{Text: []byte(`{"alias":"a","canonical":"b"}`)}}))
		}},
		"a retracted source": {failureOrSuccess, func(w *watched) error {
			return errorOf(w.Put(ctx, anybody, &assertion.SourceStatus{Source: query.SourceHash("chat"), Retracted: true, Reason: "made up"}))
		}},
		"a decision":             {success, func(w *watched) error { return errorOf(w.Put(ctx, anybody, settles("team/sky", "red"))) }},
		"a team's decision":      {success, func(w *watched) error { return errorOf(w.Put(ctx, team, settles("team/sea", "grey"))) }},
		"a conditional decision": {success, func(w *watched) error { return errorOf(w.Put(ctx, anybody, settles("team/sky", "red").If(0))) }},
		"decisions in bulk":      {unknownOutcome, func(w *watched) error { return errorOf(w.SettleAll(ctx, anybody, settles("team/sea", "red").If(0))) }},
		"an undo": {unknownOutcome, func(w *watched) error {
			return errorOf(w.UndoDecision(ctx, anybody, &v1.UndoDecisionRequest{Subject: "team/sea", Predicate: "colour", LogIndex: 1, Reason: "a slip"}))
		}},
		"a team's edition": {success, func(w *watched) error {
			return errorOf(w.RecordSteps(ctx, inStage(team.Key), []*assertion.ImportStep{new(*edition)}, false))
		}},
		"an edition that names a team": {success, func(w *watched) error {
			return errorOf(w.RecordSteps(ctx, inStage(with(assertion.RoleWrite, "").Key), []*assertion.ImportStep{edition}, false))
		}},
		"steps without a stage": {success, func(w *watched) error {
			return errorOf(w.RecordSteps(ctx, anybody, []*assertion.ImportStep{step("ann", assertion.ImportAdded, old)}, false))
		}},
		"bases of a stage": {theFailure, func(w *watched) error {
			return errorOf(w.UpdateStage(ctx, anybody, stageID, v1.StageRequest{Action: v1.StageNote, Bases: []assertion.Basis{{Source: old.SourceHash}}}))
		}},
		"an API key": {theFailure, func(w *watched) error { return errorOf(w.RevokeAPIKey(ctx, anybody, "app")) }},
		"a sign-out": {theFailure, func(w *watched) error {
			return errorOf(w.SignOutPerson(ctx, anybody, v1.SignOutRequest{Person: "noor@example.com"}))
		}},
		"an erasure": {unknownOutcome, func(w *watched) error {
			return errorOf(w.Erase(ctx, anybody, v1.EraseRequest{Subjects: []string{"team/sky"}, Sources: []assertion.Hash{{3}}, Reason: "ticket 7"}))
		}},
		"a check of blocks": {theFailure, func(w *watched) error {
			return errorOf(w.CheckBlocks(ctx, anybody, v1.BlockCheckRequest{Claims: []v1.CheckedClaim{{Subject: "a"}}}))
		}},
		"the list of blocks": {theFailure, func(w *watched) error { return errorOf(w.ListBlocks(ctx)) }},
		"lifting blocks": {theFailure, func(w *watched) error {
			return errorOf(w.LiftBlocks(ctx, anybody, v1.LiftRequest{Erasures: []string{"earlier"}, Reason: "r"}))
		}},
	} {
		w := prepare()
		for failAt := 1; ; failAt++ {
			if len(w.sent) > 0 {
				w = prepare()
			}
			w.steps, w.failAt = 0, failAt
			w.logged.Reset()
			err := c.do(w)
			warned := strings.Contains(w.logged.String(), errInjected.Error())
			if w.steps < failAt { // nothing has failed
				if err != nil || failAt == 1 || strings.Contains(w.logged.String(), "error=") {
					t.Errorf("%s, without a failure in %d steps: %v, and the log has %q", name, w.steps, err, &w.logged)
				}
				break
			}
			want := c.afterwards
			if len(w.sent) == 0 {
				want = theFailure
			}
			failed, succeeded := errors.Is(err, errInjected), err == nil && warned
			holds := map[afterProposal]bool{theFailure: failed, success: succeeded, failureOrSuccess: failed || succeeded, unknownOutcome: codeOf(err) == v1.CodeOutcomeUnknown}
			if !holds[want] {
				t.Errorf("%s, with a failure in step %d after %d entries: %v, and the log has %q", name, failAt, len(w.sent), err, &w.logged)
			}
		}
	}
}

package ingest_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/ingest"
	"github.com/stemedb/stemedb/internal/fault"
)

func TestAnOutdatedDecisionTellsWhoDecidedIfThatCanBeRead(t *testing.T) {
	w, earlier := newWatched(t), settles("sky", "red")
	earlier.By = "Kim"
	w.must(errorOf(w.Put(t.Context(), with(assertion.RoleReviewer, ""), earlier)))
	w.calls = nil
	_, err := w.Put(t.Context(), ingest.Request{Verbatim: true}, settles("sky", "blue").If(0))
	want := `the question was settled on "red" by "Kim" with key reviewer at 2027-01-15T08:00:00Z, in the log entry 1: "seen"`
	if f := fault.Of(err); f.Detail != want || f.Decision == nil || f.Decision.LogIndex != 1 {
		t.Errorf("got %+v, want %s", f, want)
	}
	w.called("write settlements", "read local 2")

	w.failAt = w.steps + 2
	_, err = w.Put(t.Context(), ingest.Request{Verbatim: true}, settles("sky", "blue").If(0))
	want = "the last decision on the question is not the one that the request names"
	if f := fault.Of(err); f.Code != v1.CodeDecisionOutdated || f.Detail != want {
		t.Errorf("without a view: got %+v, want %s", f, want)
	}
}

func TestAnOutdatedDecisionCountsAsStoredOnlyIfTheLastOneEqualsIt(t *testing.T) {
	w := newWatched(t)
	w.holds(settles("sky", "red"))
	for name, c := range map[string]struct {
		edit func(*assertion.Settlement)
		want v1.Status
	}{
		"the same":         {func(*assertion.Settlement) {}, v1.StatusExists},
		"another value":    {func(s *assertion.Settlement) { s.Value = new(assertion.Text("blue")) }, v1.StatusRefused},
		"another reason":   {func(s *assertion.Settlement) { s.Reason = "heard" }, v1.StatusRefused},
		"another author":   {func(s *assertion.Settlement) { s.By = "Kim" }, v1.StatusRefused},
		"an open question": {func(s *assertion.Settlement) { s.Subject = "sea" }, v1.StatusRefused},
	} {
		decision := settles("sky", "red")
		c.edit(decision)
		answer, err := w.SettleAll(t.Context(), ingest.Request{}, decision.If(77))
		if err != nil || answer.Results[0].Status != c.want || (answer.Results[0].Decision == nil) != (decision.Subject == "sea") {
			t.Errorf("%s: %+v and %v, want %s", name, answer, err, c.want)
		}
	}
}

func TestOfTwoEqualDecisionsInOneRequestOnlyTheFirstIsCreated(t *testing.T) {
	w, twice := newWatched(t), settles("sky", "blue").If(0)
	twice.Decisions = slices.Repeat(twice.Decisions, 2)
	answer, err := w.SettleAll(t.Context(), ingest.Request{}, twice)
	if err != nil || len(answer.Results) != 2 || answer.Results[0].Status != v1.StatusCreated || answer.Results[1].Status != v1.StatusExists {
		t.Errorf("%+v, %v", answer, err)
	}
}

func TestTheConditionOfADecisionIsCheckedWithinItsScope(t *testing.T) {
	ctx := t.Context()
	for name, decide := range map[string]func(*watched, ingest.Request) error{
		"with a condition": func(w *watched, r ingest.Request) error {
			return errorOf(w.Put(ctx, r, settles("team/sky", "blue").If(0)))
		},
		"in bulk": func(w *watched, r ingest.Request) error {
			return errorOf(w.SettleAll(ctx, r, settles("team/sky", "blue").If(0)))
		},
		"one of several values": func(w *watched, r ingest.Request) error { return errorOf(w.Put(ctx, r, settles("team/sky", "blue"))) },
	} {
		for _, request := range []ingest.Request{with(assertion.RoleReviewer, "team/"), {Scope: "team/"}} {
			w := newWatched(t)
			w.holds(manyColours)
			w.must(decide(w, request))
			if scope := w.lastSent().Entry.(*assertion.Settlements).Scope; scope != "team/" {
				t.Errorf("%s: the scope is %q", name, scope)
			}
		}
	}
}

func TestARetryOfADecisionIsNoNewOneThoughARivalHasCome(t *testing.T) {
	w := newWatched(t)
	w.holds(says("ann", "sky", "blue"))
	for _, want := range []v1.Status{v1.StatusCreated, v1.StatusExists} {
		if answer, err := w.Put(t.Context(), ingest.Request{}, settles("sky", "blue")); err != nil || answer.Status != want {
			t.Errorf("got %+v and %v, want %s", answer, err, want)
		}
		w.holds(says("ben", "sky", "red"))
	}
}

func TestAnUndoKeepsTheEarlierReasonIfBothFit(t *testing.T) {
	room := assertion.MaxReasonBytes - len(assertion.RestoredReason("seen", ""))
	fits, tooLong := strings.Repeat("r", room), strings.Repeat("r", room+1)
	for reason, want := range map[string]string{fits: assertion.RestoredReason("seen", fits), tooLong: tooLong} {
		w := newWatched(t)
		w.holds(settles("sky", "red")).holds(settles("sky", "blue"))
		w.must(errorOf(w.UndoDecision(t.Context(), ingest.Request{}, &v1.UndoDecisionRequest{Subject: "sky", Predicate: "colour", LogIndex: 2, Reason: reason, By: "Kim"})))
		if got := w.lastSent().Entry.(*assertion.Settlements); got.Reason != want || got.By != "Kim" {
			t.Errorf("a reason of %d bytes gives one of %d by %q, want %d", len(reason), len(got.Reason), got.By, len(want))
		}
	}
}

func TestAnUndoIsCheckedLikeADecision(t *testing.T) {
	w := newWatched(t)
	w.holds(settles("sky", "red"))
	undo := &v1.UndoDecisionRequest{Subject: "sky", Predicate: "colour", LogIndex: 1}
	if _, err := w.UndoDecision(t.Context(), ingest.Request{}, undo); fault.Of(err).Field != "reason" {
		t.Errorf("without a reason: %v", err)
	}
	undo.Reason = "a slip"
	if _, err := w.UndoDecision(t.Context(), with(assertion.RoleReviewer, "team/"), undo); codeOf(err) != v1.CodeOutOfScope {
		t.Errorf("by another team: %v", err)
	}
	w.called()
}

func TestAnUndoThatBringsBackLongValuesTakesSeveralLogEntries(t *testing.T) {
	// With their names and evidence, 32 of these decisions fill a log entry exactly.
	const decisions, each = 33, assertion.MaxSettlementsBytes / 32
	w, short := newWatched(t), &assertion.Settlements{Reason: "seen"}
	var long []assertion.Entry
	for i := range decisions {
		subject := fmt.Sprintf("s%02d", i)
		earlier := settles(subject, strings.Repeat("v", each-len(subject)-len("colour")-len(assertion.Hash{})))
		earlier.Evidence = []assertion.Hash{says("ann", "sky", "red").ContentHash()}
		long = append(long, earlier)
		short.Decisions = append(short.Decisions, settles(subject, "red").If(2).Decisions...)
	}
	w.holds(says("ann", "sky", "red")).holds(long...).holds(short)
	answer, err := w.UndoDecision(t.Context(), ingest.Request{}, &v1.UndoDecisionRequest{Subject: "s00", Predicate: "colour", LogIndex: 3, Reason: "a slip"})
	w.must(err)
	var sizes []int
	for _, sent := range w.sent {
		sizes = append(sizes, len(sent.Entry.(*assertion.Settlements).Decisions))
	}
	refused := slices.ContainsFunc(answer.Results, func(r v1.DecisionResult) bool { return r.Status != v1.StatusCreated })
	if !slices.Equal(sizes, []int{32, 1}) || len(answer.Results) != decisions || refused || answer.Index != 5 {
		t.Errorf("log entries with %v decisions give %d results at the log index %d, some refused: %t", sizes, len(answer.Results), answer.Index, refused)
	}
}

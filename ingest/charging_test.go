package ingest_test

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/limits"
	"github.com/stemedb/stemedb/ingest"
	"github.com/stemedb/stemedb/internal/cluster"
)

// senderPays is a node that has seen every signature before, so that the limits charge all to the sender.
type senderPays struct{}

func (senderPays) Now() time.Time  { return time.Unix(int64(now), 0) }
func (senderPays) LogTime() uint64 { return now }

func (senderPays) Trust(context.Context, assertion.AgentID) (float64, error) { return 0.5, nil }

func (senderPays) Signers(e assertion.Entry) ([]assertion.AgentID, error) {
	return assertion.Signers(e), nil
}

func (senderPays) Assertions(context.Context, assertion.AgentID, int) (int, error) { return 0, nil }

// withQuota returns a request by an API key that has some units, and a function that tells how many it has spent.
func withQuota(t *testing.T, units uint64) (request ingest.Request, spent func() uint64) {
	t.Helper()
	request = with(assertion.RoleWriteAndReviewer, "")
	request.Key.QuotaPerHour = units
	meter, sender := limits.NewMeter(), limits.KeyPrincipal("app")
	account, err := limits.New(limits.Config{Meter: meter}, senderPays{}).Admit(t.Context(), sender, request.Key, 0)
	if err != nil {
		t.Fatal(err)
	}
	request.Account = account
	return request, func() uint64 { return units - meter.Quota(sender, units, senderPays{}.Now()).Remaining }
}

func codesOf(results []v1.BatchResult) (codes []string) {
	for _, r := range results {
		codes = append(codes, r.Code)
	}
	return codes
}

func statusesOf(results []v1.BatchResult) (statuses []v1.Status) {
	for _, r := range results {
		statuses = append(statuses, r.Status)
	}
	return statuses
}

func TestEachEntryPaysForItsShareOfTheBody(t *testing.T) {
	ctx, blue := t.Context(), says("ann", "sky", "blue")
	invalid := ingest.Line{Text: []byte("{")}
	for name, c := range map[string]struct {
		do   func(*watched, ingest.Request) error
		want uint64
	}{
		"a claim": {func(w *watched, r ingest.Request) error { return errorOf(w.Assert(ctx, r, text(t, blue))) }, limits.CostAssert + 4},
		"a claim beside an invalid line": {func(w *watched, r ingest.Request) error {
			return errorOf(w.AssertBatch(ctx, r, append(lines(t, blue), invalid)))
		}, limits.CostAssert + 2},
		"a canonical line, which counts like its longer JSON": {func(w *watched, r ingest.Request) error {
			return errorOf(w.AssertBatch(ctx, r, []ingest.Line{{Text: blue.AppendLine(nil, ""), Canonical: true}}))
		}, limits.CostAssert + 5},
		"an alias beside an invalid line": {func(w *watched, r ingest.Request) error {
			return errorOf(w.AliasBatch(ctx, r, []ingest.Line{invalid, {Text: []byte(`{"alias":"a","canonical":"b"}`)}}))
		}, limits.CostAssert + 2},
		"two steps": {func(w *watched, r ingest.Request) error {
			return errorOf(w.RecordSteps(ctx, r, []*assertion.ImportStep{step("ann", assertion.ImportAdded), step("ben", assertion.ImportAdded)}, false))
		}, 2 * (limits.CostVote + 2)},
	} {
		request, spent := withQuota(t, 100)
		request.Bytes = 4 * v1.BytesPerUnit
		if err := c.do(newWatched(t), request); err != nil || spent() != c.want {
			t.Errorf("%s: %d units and %v, want %d", name, spent(), err, c.want)
		}
	}
}

func TestWhatAQuotaRefusesIsNeitherInspectedNorStored(t *testing.T) {
	w := newWatched(t)
	request, spent := withQuota(t, 2*limits.CostAssert+1)
	claims := []*assertion.Assertion{says("ann", "sky", "blue"), says("ann", "sea", "green"), says("ann", "sun", "white"), says("ann", "moon", "grey")}
	answer, err := w.AssertBatch(t.Context(), request, lines(t, claims...))
	w.must(err)
	if want := []string{"", "", v1.CodeQuotaExceeded, v1.CodeQuotaExceeded}; !slices.Equal(codesOf(answer.Results), want) {
		t.Errorf("got %q, want %q", codesOf(answer.Results), want)
	}
	for i, r := range answer.Results {
		if r.Hash == nil || *r.Hash != claims[i].ContentHash() {
			t.Errorf("line %d has the hash %v", r.Line, r.Hash)
		}
	}
	if len(w.sent) != 2 || len(w.inspector.asked) != 2 || spent() != 2*limits.CostAssert {
		t.Errorf("%d claims were sent and %d inspected for %d units", len(w.sent), len(w.inspector.asked), spent())
	}

	w.calls = nil
	if _, err := w.Assert(t.Context(), request, text(t, claims[2])); codeOf(err) != v1.CodeQuotaExceeded {
		t.Errorf("a single claim: %v", err)
	}
	aliases, err := w.AliasBatch(t.Context(), request, []ingest.Line{{Text: []byte(`{"alias":"a","canonical":"b"}`)}})
	if err != nil || aliases.Results[0].Status != v1.StatusRefused || aliases.Results[0].Code != v1.CodeQuotaExceeded {
		t.Errorf("an alias: %+v, %v", aliases, err)
	}
	w.called()
}

func TestAWriteThatFailsIsRefundedUnlessItMayBeStored(t *testing.T) {
	for failure, want := range map[error]uint64{cluster.ErrNoLeader: 0, cluster.ErrOutcomeUnknown: limits.CostAssert} {
		w := newWatched(t)
		w.answer = func() (cluster.WriteResult, error) { return cluster.WriteResult{}, failure }
		request, spent := withQuota(t, 100)
		if _, err := w.Assert(t.Context(), request, text(t, says("ann", "sky", "blue"))); refusal(err) != refusal(failure) || spent() != want {
			t.Errorf("%v: %d units and %v, want %d", failure, spent(), err, want)
		}
	}
}

func TestAStageCanBeDiscardedButNotPublishedWithoutUnits(t *testing.T) {
	w := newWatched(t)
	request, _ := withQuota(t, 1)
	w.stages(request.Key)
	if _, err := w.UpdateStage(t.Context(), request, stageID, v1.StageRequest{Action: v1.StagePublish}); codeOf(err) != v1.CodeQuotaExceeded {
		t.Errorf("publishing: %v", err)
	}
	if answer, err := w.UpdateStage(t.Context(), request, stageID, v1.StageRequest{Action: v1.StageDiscard}); err != nil || answer.State != v1.StageDiscarded {
		t.Errorf("discarding: %+v, %v", answer, err)
	}
}

func TestStepsThatTakeEffectTogetherNeedUnitsOnlyForThemselves(t *testing.T) {
	steps := []*assertion.ImportStep{stepOf(stageID, "owner", assertion.ImportAdded, false), stepOf(stageID, "owner", assertion.ImportEdition, true)}
	for units, want := range map[uint64]struct {
		code   string
		action assertion.StageAction
	}{2 * limits.CostVote: {"", assertion.Publish}, limits.CostVote: {v1.CodeQuotaExceeded, assertion.Discard}} {
		w := newWatched(t)
		request, _ := withQuota(t, units)
		_, err := w.RecordSteps(t.Context(), request, steps, false)
		if last, ok := w.lastSent().Entry.(*assertion.Publication); codeOf(err) != want.code || !ok || last.Action != want.action {
			t.Errorf("with %d units: %v, and the last entry is %+v", units, err, w.lastSent().Entry)
		}
	}
}

func TestADecisionNeedsUnitsForTheReopeningsThatGoWithIt(t *testing.T) {
	for _, word := range []string{"sky=blue", "sky="} {
		for units, want := range map[uint64]struct {
			code  string
			sent  int
			spent uint64
		}{limits.CostAssert: {v1.CodeQuotaExceeded, 0, 0}, 2 * limits.CostAssert: {"", 2, 2 * limits.CostAssert}} {
			f := newFixture(t).holdsWords("sea=red +sea")
			request, spent := withQuota(t, units)
			_, err := f.Put(t.Context(), request, copiedEntry(word))
			if codeOf(err) != want.code || len(f.sent) != want.sent || spent() != want.spent {
				t.Errorf("%s with %d units: %v, after %d entries were sent for %d units", word, units, err, len(f.sent), spent())
			}
		}
	}
}

func TestStepsAndReviewsWithoutUnitsWriteNothing(t *testing.T) {
	w := newWatched(t)
	request, _ := withQuota(t, 1)
	request.Bytes = 1
	_, stepErr := w.RecordSteps(t.Context(), request, []*assertion.ImportStep{stepOf(stageID, "owner", assertion.ImportEdition, true)}, false)
	_, reviewErr := w.Review(t.Context(), request, assertion.Hash{1}, true, "read")
	if codeOf(stepErr) != v1.CodeQuotaExceeded || codeOf(reviewErr) != v1.CodeQuotaExceeded || len(w.sent) > 0 {
		t.Errorf("%v and %v, after %d entries were sent", stepErr, reviewErr, len(w.sent))
	}
}

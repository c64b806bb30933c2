package ingest_test

import (
	"strings"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/ingest"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
)

func TestSignaturesOfVersion1NeedTheirSetting(t *testing.T) {
	claim := says("ann", "sky", "blue")
	claim.Signatures = nil
	claim.SignV1(claimtest.Key("ann"), now)
	for _, accept := range []bool{true, false} {
		w := newWatched(t, func(c *ingest.Config) { c.AcceptV1 = accept })
		if _, err := w.Assert(t.Context(), ingest.Request{}, text(t, claim)); (err == nil) != accept {
			t.Errorf("with AcceptV1 %t: %v", accept, err)
		}
	}
}

func TestAnInvalidClaimIsRefusedOnEveryPath(t *testing.T) {
	w, tooSure := newWatched(t), says("ann", "sky", "blue", func(a *assertion.Assertion) { a.Confidence = 2 })
	early := says("ann", "sky", "blue", func(a *assertion.Assertion) { a.Timestamp = now + 1_000_000 })
	for field, claim := range map[string]*assertion.Assertion{"confidence": tooSure, "timestamp": early} {
		batch := lines(t, claim)
		answer, err := w.AssertBatch(t.Context(), ingest.Request{}, batch)
		w.must(err)
		_, err = w.Assert(t.Context(), ingest.Request{}, batch[0].Text)
		if prepared := w.PrepareLine(batch[0]); answer.Results[0].Field != field || prepared.Field != field || refusal(err) != prepared.Code+" "+field {
			t.Errorf("%s: a batch gives %+v, a single claim %v, and preparing it %+v", field, answer.Results[0], err, prepared)
		}
	}
	w.called()
}

func TestACorrectionMustNameItsOwnClaimAndOneThatIsStored(t *testing.T) {
	w, old, blue := newWatched(t), says("ann", "sky", "red"), says("ann", "sky", "blue")
	if _, err := w.Assert(t.Context(), ingest.Request{}, correction(t, "ann", old, blue)); refusal(err) != v1.CodeTargetNotFound+" superseded" {
		t.Errorf("correcting a claim that is not stored: %v", err)
	}
	w.calls = nil
	other := strings.Replace(string(correction(t, "ann", old, blue)), string(text(t, blue)[1:]), string(text(t, says("ann", "sky", "grey"))[1:]), 1)
	if _, err := w.Assert(t.Context(), ingest.Request{}, []byte(other)); !strings.Contains(refusal(err), " supersessions[0]") {
		t.Errorf("bringing the supersession of another claim: %v", err)
	}
	w.called()
}

func TestAPersonsPrefixMustFitIntoTheLogToDescribeASource(t *testing.T) {
	w, longest := newWatched(t), assertion.MaxActor-len("only:@")
	for length, want := range map[int]string{longest: "", longest + 1: v1.CodeOutOfScope} {
		if _, err := w.Put(t.Context(), member(strings.Repeat("p", length)), &assertion.Source{Hash: assertion.Hash{1}, Title: "an atlas"}); codeOf(err) != want {
			t.Errorf("a prefix of %d bytes: got %v, want %q", length, err, want)
		}
	}
}

func TestAnAliasThatTheClusterRefusesLeavesTheOthers(t *testing.T) {
	w, line := newWatched(t), ingest.Line{Text: []byte(`{"alias":"a","canonical":"b"}`)}
	w.answer = func() (cluster.WriteResult, error) {
		return cluster.WriteResult{Index: 7, Results: []cluster.Result{{Outcome: cluster.Erased}, {Outcome: cluster.Created}}}, nil
	}
	answer, err := w.AliasBatch(t.Context(), ingest.Request{}, []ingest.Line{line, line})
	if err != nil || answer.Results[0].Code != v1.CodeErased || answer.Results[1].Status != v1.StatusCreated || answer.Index != 7 {
		t.Errorf("%+v, %v", answer, err)
	}
}

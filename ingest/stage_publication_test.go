package ingest_test

import (
	"fmt"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/ingest"
	"github.com/stemedb/stemedb/internal/cluster"
)

var stageID = assertion.Hash{5}

// inStage is a request whose entries go into the stage stageID.
func inStage(key *assertion.APIKey) ingest.Request {
	return ingest.Request{Key: key, Staged: true, Import: stageID.String()}
}

// stages opens the stage stageID with one step, and forgets the calls that this took.
func (w *watched) stages(key *assertion.APIKey) {
	w.t.Helper()
	w.must(errorOf(w.RecordSteps(w.t.Context(), inStage(key), []*assertion.ImportStep{stepOf(stageID, "owner", assertion.ImportAdded, false)}, false)))
	w.calls, w.sent = nil, nil
}

// stateOrRefusal is what a decision on the stage stageID comes to.
func (w *watched) stateOrRefusal(request ingest.Request, what v1.StageRequest) string {
	answer, err := w.UpdateStage(w.t.Context(), request, stageID, what)
	if err != nil {
		return refusal(err)
	}
	return answer.State
}

func TestTheLogRecordsWhichImportAnEntryWasSentFor(t *testing.T) {
	key, claim := with(assertion.RoleWrite, "team/").Key, says("ann", "team/sky", "blue")
	alias, holder := &assertion.Alias{Name: "team/a", Canonical: "team/b"}, assertion.HolderOf("write", "team/")
	plain := ingest.Request{Key: key, Import: stageID.String()}
	for name, c := range map[string]struct {
		request ingest.Request
		entry   assertion.Entry
		want    *assertion.Membership
	}{
		"a claim of no import":       {ingest.Request{Key: key}, claim, nil},
		"a claim of a plain import":  {plain, claim, &assertion.Membership{Import: stageID, Holder: holder}},
		"an alias of a plain import": {plain, alias, nil},
		"a staged claim":             {inStage(key), claim, &assertion.Membership{Import: stageID, Staged: true, Holder: holder}},
		"a staged alias":             {inStage(key), alias, &assertion.Membership{Import: stageID, Staged: true, Holder: holder}},
	} {
		w := newWatched(t)
		w.must(errorOf(w.Put(t.Context(), c.request, c.entry)))
		if diff := cmp.Diff(c.want, w.lastSent().Admission.Member); diff != "" {
			t.Errorf("%s: %s", name, diff)
		}
	}
}

func TestARefusalNamesTheHeaderThatIsAtFault(t *testing.T) {
	w, old := newWatched(t), says("ann", "sky", "red")
	for header, request := range map[string]ingest.Request{v1.HeaderImport: {Import: "not hex"}, v1.HeaderStage: {Import: "not hex", Staged: true}} {
		want := assertion.CodeHashInvalid + " " + header
		if _, err := w.Assert(t.Context(), request, text(t, old)); refusal(err) != want {
			t.Errorf("a claim: got %q, want %q", refusal(err), want)
		}
		if _, err := w.RecordSteps(t.Context(), request, []*assertion.ImportStep{step("ann", assertion.ImportAdded)}, false); refusal(err) != want {
			t.Errorf("a step: got %q, want %q", refusal(err), want)
		}
	}
	if _, err := w.Assert(t.Context(), inStage(nil), correction(t, "ann", old, says("ann", "sky", "blue"))); refusal(err) != assertion.CodeInvalidField+" "+v1.HeaderStage {
		t.Errorf("a staged correction: %v", err)
	}
	w.called()
}

func TestOnlyBasesOpenAStageThatHasNoRecords(t *testing.T) {
	bases := []assertion.Basis{{Source: assertion.Hash{9}}}
	const unknown = v1.CodeNotFound + " hash"
	for _, c := range []struct {
		what v1.StageRequest
		want string
	}{
		{v1.StageRequest{Action: v1.StagePublish}, unknown},
		{v1.StageRequest{Action: v1.StageDiscard}, unknown},
		{v1.StageRequest{Action: v1.StageDiscard, Bases: bases}, unknown},
		{v1.StageRequest{Action: v1.StageNote, Bases: bases}, v1.ImportStaged},
		{v1.StageRequest{Action: v1.StageNote}, v1.ImportStaged},
		{v1.StageRequest{Action: v1.StagePublish, Bases: bases}, v1.StagePublished},
	} {
		if got := newWatched(t).stateOrRefusal(ingest.Request{}, c.what); got != c.want {
			t.Errorf("%+v: got %q, want %q", c.what, got, c.want)
		}
	}
}

func TestAPlainImportCannotBePublished(t *testing.T) {
	w := newWatched(t)
	w.must(errorOf(w.Assert(t.Context(), ingest.Request{Import: stageID.String()}, text(t, says("ann", "sky", "blue")))))
	if got := w.stateOrRefusal(ingest.Request{}, v1.StageRequest{Action: v1.StagePublish}); got != v1.CodeStageClosed+" " || len(w.sent) != 1 {
		t.Errorf("got %q after %d entries", got, len(w.sent))
	}
}

func TestPublishingIsRepeatedUntilTheClusterHasFinished(t *testing.T) {
	w, publish := newWatched(t), v1.StageRequest{Action: v1.StagePublish, Job: assertion.Hash{8}}
	key := with(assertion.RoleWrite, "").Key
	w.stages(key)
	w.stalled = true
	// The header of a client that sends it with every request does not stage the publication.
	answer, err := w.UpdateStage(t.Context(), inStage(key), stageID, publish)
	if want := (v1.StageResponse{State: v1.ImportPublishing, Records: 1, Index: 2}); err != nil || *answer != want {
		t.Errorf("got %+v and %v, want %+v", answer, err, want)
	}
	w.called("read", "write publication", "read local 2", "wait 3")
	if job := w.lastSent().Entry.(*assertion.Publication).Job; job != publish.Job {
		t.Errorf("the log names the job %s", job)
	}

	w.stalled = false
	answer, err = w.UpdateStage(t.Context(), inStage(key), stageID, publish)
	if want := (v1.StageResponse{State: v1.StagePublished, Records: 1, Stored: 1, Index: 3}); err != nil || *answer != want {
		t.Errorf("got %+v and %v, want %+v", answer, err, want)
	}
	w.called("read", "read local 2", "wait 3", "read local 2")
}

func TestManyBasesGoInPartsOfWhichOnlyTheLastPublishes(t *testing.T) {
	const most = assertion.MaxBases
	bases := make([]assertion.Basis, 2*most+1)
	for i := range bases {
		bases[i].Source = assertion.Hash{byte(i), byte(i >> 8)}
	}
	for count, want := range map[int][]string{most: {"2500 true"}, 2*most + 1: {"2500 false", "2500 false", "1 true"}} {
		w := newWatched(t)
		w.stalled = true
		w.must(errorOf(w.UpdateStage(t.Context(), with(assertion.RoleWrite, "team/"), stageID, v1.StageRequest{Action: v1.StagePublish, Bases: bases[:count]})))
		var got []string
		var sent []assertion.Basis
		for _, e := range w.sent {
			part := e.Entry.(*assertion.Publication)
			got, sent = append(got, fmt.Sprint(len(part.Bases), part.Action == assertion.Publish)), append(sent, part.Bases...)
			if part.Stage != stageID || part.Team != "team/" || part.Holder != assertion.HolderOf("write", "team/") {
				t.Errorf("a part is for the stage %s of %v in %q", part.Stage, part.Holder, part.Team)
			}
		}
		if !slices.Equal(got, want) || !slices.Equal(sent, bases[:count]) {
			t.Errorf("%d bases went as %q, want %q", count, got, want)
		}
	}
	w := newWatched(t)
	w.answers(cluster.StageClosed)
	if got := w.stateOrRefusal(ingest.Request{}, v1.StageRequest{Action: v1.StagePublish, Bases: bases}); got != v1.CodeStageClosed+" " || len(w.sent) != 1 {
		t.Errorf("got %q, and %d parts were sent although the first was refused", got, len(w.sent))
	}
}

func TestOnlyASignedUndoOfThatVeryStageDiscardsItForAnotherKey(t *testing.T) {
	w := newWatched(t)
	w.stages(nil)
	altered := stepOf(stageID, "owner", assertion.ImportUndo, false, stageID)
	altered.Timestamp++
	for name, proof := range map[string]*assertion.ImportStep{
		"no proof": nil, "the undo of another stage": stepOf(assertion.Hash{6}, "owner", assertion.ImportUndo, false, stageID), "an altered undo": altered,
	} {
		if got := w.stateOrRefusal(with(assertion.RoleWrite, ""), v1.StageRequest{Action: v1.StageDiscard, Proof: proof}); got != v1.CodeStageClosed+" " || len(w.sent) != 0 {
			t.Errorf("%s: got %q after %d entries", name, got, len(w.sent))
		}
	}
}

func TestStepsJoinTheOpenStageOfTheirImportAndTheLastOnePublishesIt(t *testing.T) {
	w := newWatched(t)
	w.stages(nil)
	record := func(step *assertion.ImportStep, want v1.ImportStepsResponse) {
		t.Helper()
		if answer, err := w.RecordSteps(t.Context(), ingest.Request{}, []*assertion.ImportStep{step}, false); err != nil || *answer != want {
			t.Errorf("got %+v and %v, want %+v", answer, err, want)
		}
	}
	record(stepOf(stageID, "owner", assertion.ImportGone, false, assertion.Hash{7}), v1.ImportStepsResponse{Created: 1, Index: 2})
	w.called("read", "write import_step")
	if member := w.lastSent().Admission.Member; member == nil || !member.Staged || member.Import != stageID {
		t.Errorf("the step was sent for %+v", member)
	}

	last := stepOf(stageID, "owner", assertion.ImportAdded, true)
	w.stalled = true
	if _, err := w.RecordSteps(t.Context(), ingest.Request{}, []*assertion.ImportStep{last}, false); codeOf(err) != v1.CodeOutcomeUnknown {
		t.Errorf("while the cluster is still publishing: %v", err)
	}
	w.called("read", "write import_step", "write publication", "read local 4", "wait 5")
	w.stalled = false
	record(last, v1.ImportStepsResponse{Index: 7})
}

func TestWhichStepsGetAStageOfTheirOwn(t *testing.T) {
	plain := func(w *watched) {
		w.must(errorOf(w.Assert(t.Context(), ingest.Request{Import: stageID.String()}, text(t, says("owner", "sky", "blue", fromSource(9))))))
	}
	staged := func(w *watched) { w.stages(nil) }
	published := func(w *watched) {
		w.stages(nil)
		w.must(errorOf(w.UpdateStage(t.Context(), ingest.Request{}, stageID, v1.StageRequest{Action: v1.StagePublish})))
	}
	added := stepOf(stageID, "owner", assertion.ImportAdded, false)
	undo := stepOf(stageID, "owner", assertion.ImportUndo, false, added.Hash())
	for name, c := range map[string]struct {
		begin       func(*watched)
		step        *assertion.ImportStep
		stage, code string
	}{
		"added claims of a plain import":     {plain, added, "none", ""},
		"gone claims of a plain import":      {plain, stepOf(stageID, "owner", assertion.ImportGone, false, assertion.Hash{7}), "none", ""},
		"the edition of a plain import":      {plain, stepOf(stageID, "owner", assertion.ImportEdition, true), "its own", ""},
		"added claims of a staged import":    {staged, added, "the import's", ""},
		"the undo of a staged import":        {staged, undo, "its own", v1.CodeNotOwner},
		"added claims of a published import": {published, added, "none", ""},
		"the undo of a published import":     {published, undo, "its own", ""},
	} {
		w := newWatched(t)
		c.begin(w)
		w.sent = nil
		_, err := w.RecordSteps(t.Context(), ingest.Request{}, []*assertion.ImportStep{c.step}, false)
		stage := "none"
		if member := w.sent[0].Admission.Member; member != nil && member.Import == stageID {
			stage = "the import's"
		} else if member != nil {
			stage = "its own"
		}
		if stage != c.stage || codeOf(err) != c.code {
			t.Errorf("%s: %s and %v, want %s and %q", name, stage, err, c.stage, c.code)
		}
	}
}

func TestStepsReportWhyTheirStageWasNotPublished(t *testing.T) {
	for name, c := range map[string]struct {
		stage cluster.Stage
		want  string
	}{
		"published":            {cluster.Stage{State: cluster.Published}, ""},
		"a step was refused":   {cluster.Stage{State: cluster.Published, Refused: 1, Refusal: cluster.NotOwner}, v1.CodeNotOwner},
		"another edition came": {cluster.Stage{State: cluster.Overtaken}, v1.CodeLaterEdition},
		"its key was revoked":  {cluster.Stage{State: cluster.KeyRevoked}, v1.CodeSigningKeyRevoked},
		"discarded":            {cluster.Stage{State: cluster.Discarded}, v1.CodeStageClosed},
	} {
		w := newWatched(t)
		w.editStage = func(s *cluster.Stage) { *s = c.stage }
		if _, err := w.RecordSteps(t.Context(), ingest.Request{}, []*assertion.ImportStep{stepOf(stageID, "owner", assertion.ImportEdition, true)}, false); codeOf(err) != c.want {
			t.Errorf("%s: got %v, want %q", name, err, c.want)
		}
	}
	w := newWatched(t)
	w.editStage = func(*cluster.Stage) { w.failAt = w.steps + 2 } // the read after the wait
	if _, err := w.RecordSteps(t.Context(), ingest.Request{}, []*assertion.ImportStep{stepOf(stageID, "owner", assertion.ImportEdition, true)}, false); codeOf(err) != v1.CodeOutcomeUnknown {
		t.Errorf("the stage cannot be read after its publication: %v", err)
	}
}

func TestARefusedLastStepLeavesTheStageOfItsImportOpen(t *testing.T) {
	w := newWatched(t)
	w.stages(nil)
	w.answer = func() (cluster.WriteResult, error) {
		return cluster.WriteResult{Results: []cluster.Result{{Outcome: cluster.NotOwner}, {Outcome: cluster.Outdated}, {Outcome: cluster.Created}}}, nil
	}
	added, last := stepOf(stageID, "owner", assertion.ImportAdded, false), stepOf(stageID, "owner", assertion.ImportEdition, true)
	answer, err := w.RecordSteps(t.Context(), ingest.Request{}, []*assertion.ImportStep{added, added, last}, false)
	if refusal(err) != v1.CodeNotOwner+" steps[0]" || answer.Created != 1 {
		t.Errorf("got %+v and %q", answer, refusal(err))
	}
	w.called("read", "write import_step import_step import_step")
}

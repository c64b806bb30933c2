package ingest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/index/effects"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/query"
)

// stagePatience is how long a request waits for a publication before it says how far that has come.
const stagePatience = 2 * time.Second

func (w *write) holder() assertion.Holder {
	return assertion.HolderOf(auth.Actor(w.Key), auth.Scope(w.Key))
}

// parseImportHeader sets w.importRef to the import or stage that the headers of the request name, if any.
func (w *write) parseImportHeader() error {
	if w.Import == "" || w.importRef != nil {
		return nil
	}
	hash, err := assertion.ParseHash(w.Import)
	if err != nil && w.Staged {
		return fault.InField(v1.HeaderStage, err)
	} else if err != nil {
		return fault.InField(v1.HeaderImport, err)
	}
	w.importRef = &assertion.Membership{Import: hash, Staged: w.Staged, Holder: w.holder()}
	return nil
}

func (w *write) staged() bool { return w.importRef != nil && w.importRef.Staged }

// importRefOf is what the log records of the import that an entry is sent for.
func (w *write) importRefOf(e assertion.Entry) (*assertion.Membership, error) {
	switch {
	case w.staged() && (w.corrected != nil || !assertion.Stageable(e)):
		return nil, &fault.Error{Code: assertion.CodeInvalidField, Field: v1.HeaderStage,
			Detail: "only new claims, steps of imports, aliases and descriptions can be staged", Fix: "send this without the header"}
	case w.staged() || e.Kind() == assertion.KindAssertion:
		return w.importRef, nil
	}
	return nil, nil
}

// UpdateStage publishes or discards a stage, or records which editions it was compared with (its bases). It waits
// up to stagePatience for publishing to finish. If the returned state is still publishing, the caller may repeat
// the request.
func (w *Writer) UpdateStage(ctx context.Context, req Request, id assertion.Hash, what v1.StageRequest) (*v1.StageResponse, error) {
	req.Import = ""
	write := w.begin(ctx, req)
	action, known := map[string]assertion.StageAction{v1.StageNote: assertion.NoteBases, v1.StagePublish: assertion.Publish, v1.StageDiscard: assertion.Discard}[what.Action]
	if !known {
		return nil, &fault.Error{Code: assertion.CodeInvalidField, Field: "action", Detail: "it is unknown", Fix: "use note, publish or discard"}
	}
	if action == assertion.Publish {
		if err := write.mayPublish(id); err != nil {
			return nil, err
		}
	}

	stage, index, err := write.readStage(id, 0)
	switch {
	case err != nil:
		return nil, err
	case stage == nil && (action == assertion.Discard || len(what.Bases) == 0 && action == assertion.Publish):
		return nil, &fault.Error{Code: v1.CodeNotFound, Field: "hash", Detail: "there is no stage with this id", Fix: "list the stages with GET /v1/imports"}
	case stage != nil && (stage.State == cluster.Unstaged || !write.mayUpdateStage(stage, action, what.Proof)):
		return nil, refusal(cluster.StageClosed)
	case stage == nil || stage.State == cluster.Open:
		if index, err = write.writePublication(assertion.Publication{Stage: id, Action: action, Job: what.Job, Bases: what.Bases}); err != nil {
			return nil, err
		}
	}
	patient, cancel := context.WithTimeout(ctx, stagePatience)
	defer cancel()
	if stage, index, err = write.awaitStage(patient, id, index); err != nil {
		return nil, err
	}
	return query.StageResponse(stage, index), nil
}

// mayUpdateStage lets the holder of a stage do anything with it. An administrator can discard it too, and
// so can one of its signers, with a signed undo of it.
func (w *write) mayUpdateStage(stage *cluster.Stage, action assertion.StageAction, proof *assertion.ImportStep) bool {
	if stage.Holder == w.holder() || action != assertion.Discard {
		return stage.Holder == w.holder()
	}
	return auth.May(w.Key, auth.Admin) || proof != nil && proof.Import == stage.ID && proof.Action == assertion.ImportUndo &&
		slices.Contains(stage.Sources, cluster.StageSource{Source: proof.Source, Agent: proof.AgentID}) && proof.Verify() == nil
}

// writePublication writes a Publication, split into parts if it has more than MaxBases bases. It is charged like
// any write, unless it discards the stage or accompanies staged records.
func (w *write) writePublication(p assertion.Publication) (index uint64, err error) {
	var parts []assertion.Entry
	for p.Holder, p.Team = w.holder(), w.scope(); len(p.Bases) > assertion.MaxBases; p.Bases = p.Bases[assertion.MaxBases:] {
		parts = append(parts, &assertion.Publication{Stage: p.Stage, Holder: p.Holder, Team: p.Team, Bases: p.Bases[:assertion.MaxBases]})
	}
	parts = append(parts, &p)
	if w.importRef != nil || p.Action == assertion.Discard {
		written, err := w.config.Store.Write(w.waitContext(), w.Caller, parts...)
		return written.Index, err
	}
	for i := 0; i < len(parts) && err == nil; i++ { // one by one, since none may follow one that is refused
		var stored *v1.AssertResponse
		stored, err = w.put(parts[i])
		if stored != nil {
			index = stored.Index
		}
	}
	return index, err
}

// readStage returns a stage, or nil, and the log index at which it was read. If minIndex is 0, the read is
// linearizable. Otherwise it is local, and waits until this node has applied minIndex.
func (w *write) readStage(id assertion.Hash, minIndex uint64) (stage *cluster.Stage, index uint64, err error) {
	want := cluster.Consistency{}
	if minIndex > 0 {
		want = cluster.Consistency{Level: cluster.Local, MinIndex: minIndex}
	}
	err = w.config.Open.With(w.waitContext(), want, func(v View) (err error) {
		index = v.Applied().Index
		stage, err = v.Stage(id)
		return err
	})
	return stage, index, err
}

// awaitStage returns a stage from a log index on, once it is no longer being published or ctx has ended.
func (w *write) awaitStage(ctx context.Context, id assertion.Hash, index uint64) (stage *cluster.Stage, _ uint64, err error) {
	for {
		if stage, index, err = w.readStage(id, index); err != nil || stage == nil {
			return nil, 0, cmp.Or(err, errors.New("a stage has vanished"))
		}
		if goesOn := stage.State == cluster.Publishing && w.config.Store.WaitApplied(ctx, index+1) == nil; !goesOn {
			return stage, index, nil
		}
	}
}

// stageForSteps chooses the stage for steps that come without one, and says whether they end it.
//
// Steps of an import that has an open stage join that, and its last step publishes it. A browser
// relies on this, since it signs the steps of an import that the console has begun. Other steps
// that withdraw or restore claims get a stage of their own, so that a background job does this
// work a little at a time.
func (w *write) stageForSteps(steps []*assertion.ImportStep) (publishes bool, err error) {
	stage, _, err := w.readStage(steps[0].Import, 0)
	if err != nil {
		return false, err
	}
	undoes := slices.ContainsFunc(steps, func(s *assertion.ImportStep) bool { return s.Action == assertion.ImportUndo })
	if stage != nil && stage.State != cluster.Unstaged && stage.State != cluster.Published && !undoes {
		if stage.Holder != w.holder() {
			return false, refusal(cluster.StageClosed)
		}
		w.importRef = &assertion.Membership{Import: stage.ID, Staged: true, Holder: w.holder()}
		return slices.ContainsFunc(steps, func(s *assertion.ImportStep) bool { return s.Last }), nil
	}
	if !slices.ContainsFunc(steps, func(s *assertion.ImportStep) bool { return !effects.OnlyLists(s) }) {
		return false, nil
	}
	w.importRef = &assertion.Membership{Import: assertion.NewStageID(), Staged: true, Holder: w.holder()}
	return true, nil
}

// publishSteps publishes the stage of some steps, and waits for that as long as the request may.
func (w *write) publishSteps() (index uint64, err error) {
	if index, err = w.writePublication(assertion.Publication{Stage: w.importRef.Import, Action: assertion.Publish}); err != nil {
		return 0, err
	}
	stage, index, err := w.awaitStage(w.waitContext(), w.importRef.Import, index)
	switch {
	case err != nil:
		return 0, fmt.Errorf("%w: the steps are being published (%w)", cluster.ErrOutcomeUnknown, err)
	case stage.State == cluster.Publishing:
		return 0, fmt.Errorf("%w: the steps are still being published", cluster.ErrOutcomeUnknown)
	case stage.State == cluster.Overtaken:
		return 0, &fault.Error{Code: v1.CodeLaterEdition, Detail: "another edition of the source has come since the file was compared, so nothing was changed", Fix: "import the file again"}
	case stage.State == cluster.KeyRevoked:
		return 0, refusal(cluster.Revoked)
	case stage.State != cluster.Published:
		return 0, refusal(cluster.StageClosed)
	case stage.Refused > 0:
		return 0, stepRefusal(stage.Refusal)
	}
	return index, nil
}

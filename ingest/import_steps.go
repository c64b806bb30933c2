package ingest

import (
	"context"
	"fmt"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/fault"
)

// RecordSteps stores steps of imports. If one is invalid, none is stored. If the cluster refuses
// one, the error is that of the first, and the others may have been stored. Steps that withdraw or
// restore claims take effect together, and it returns when they have.
func (w *Writer) RecordSteps(ctx context.Context, req Request, steps []*assertion.ImportStep, asAdmin bool) (*v1.ImportStepsResponse, error) {
	if asAdmin && !auth.May(req.Key, auth.Admin) {
		return nil, fault.OutOfScope("as_admin", "only an administrator may take over a source, or undo the import of another signing key", "use an admin key")
	}
	record, entries := w.begin(ctx, req), make([]assertion.Entry, len(steps))
	record.lines, record.asAdmin = len(steps), asAdmin
	for i, step := range steps {
		err := record.mayStore(step)
		if err == nil {
			err = w.validate(step)
		}
		entries[i] = step
		if err != nil {
			return nil, fault.InField(fmt.Sprintf("steps[%d]", i), err)
		}
	}
	publishes, err := false, record.parseImportHeader()
	if err == nil && !record.staged() {
		publishes, err = record.stageForSteps(steps)
	}
	if err == nil {
		err = record.keepStepsInScope(steps)
	}
	if err == nil && publishes {
		err = record.mayPublish(record.importRef.Import)
	}
	if err != nil {
		return nil, err
	}
	written, err := record.store(entries)
	if err != nil {
		return nil, err
	}
	answer := &v1.ImportStepsResponse{Index: written.Index}
	for i, result := range written.Results {
		if result.Outcome.Stored() {
			answer.Created++
		}
		// The stage of steps that are sent again is closed. Publishing it says what has become of them.
		if err != nil || publishes && result.Outcome == cluster.StageClosed {
			continue
		}
		f := entryRefusal(steps[i], result.Outcome)
		if result.Refused != nil {
			err = result.Refused
		} else if f != nil {
			f.Field, err = fmt.Sprintf("steps[%d]", i), f
		}
	}
	switch {
	case publishes && err == nil:
		answer.Index, err = record.publishSteps()
	case publishes && record.importRef.Import != steps[0].Import && written.Index > 0: // without a write there is no stage
		_, _ = record.writePublication(assertion.Publication{Stage: record.importRef.Import, Action: assertion.Discard}) // or else it expires
	}
	return answer, err
}

// stepRefusal is the fault of an outcome that refuses a step of an import; nil if it does not.
func stepRefusal(o cluster.Outcome) *fault.Error {
	switch o {
	case cluster.NotOwner:
		return &fault.Error{Code: v1.CodeNotOwner, Detail: "the claims, the import or the source's latest edition belong to another signing key",
			Fix: "sign with that key, or leave this to an administrator"}
	case cluster.Outdated:
		return &fault.Error{Code: v1.CodeLaterEdition, Detail: "a later edition of the source rests on this import", Fix: "undo the later edition first"}
	case cluster.TargetNotFound:
		return &fault.Error{Code: v1.CodeTargetNotFound, Detail: "hashes names no step of this import and source that the action can apply to", Fix: "store that step first"}
	}
	return refusal(o)
}

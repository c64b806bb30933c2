package ingest

import (
	"cmp"
	"context"
	"errors"
	"time"

	"go.opentelemetry.io/otel/trace"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/process/tracing"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/writecheck"
)

// maxWaitToJudge is how long a node that is behind holds back the response to a stored write.
const maxWaitToJudge = 2 * time.Second

// judge says in the response to a claim, a correction or a supersession whether it counts.
func (w *write) judge(entry assertion.Entry, answer *v1.AssertResponse) {
	if w.NoHints || w.staged() {
		return
	}

	var err error
	switch entry := entry.(type) {
	case *assertion.Assertion:
		answer.WhyNot, err = w.judgeClaim(entry, answer)
	case *assertion.Supersession:
		answer.WhyNot, err = w.judgeSupersessions(answer.Index, entry)
	default:
		return
	}
	if err != nil {
		answer.WhyNot = w.unchecked(err)
	}
	answer.Counts = countsField(answer.Status, answer.WhyNot)
}

func (w *write) judgeClaim(claim *assertion.Assertion, answer *v1.AssertResponse) (*v1.WhyNot, error) {
	written := writecheck.Write{Index: answer.Index, Lines: []writecheck.Line{{Claim: claim, Hash: answer.Hash, Status: answer.Status}}}
	needed := written.Needs()
	if w.corrected != nil {
		needed = answer.Index
	}

	written.MayBePlain = answer.Status == v1.StatusCreated && w.corrected == nil
	results, err := w.judgeClaims(needed, written)
	if err != nil {
		return nil, err
	}

	w.plainUpdate = results[0].Plain
	if results[0].WhyNot != nil || w.corrected == nil {
		return results[0].WhyNot, nil
	}
	return w.judgeSupersessions(answer.Index, w.corrected.Supersessions...)
}

// judgeBatch says in the results of a batch whether its claims count. indexes are those of claims in results.
func (w *write) judgeBatch(index uint64, claims []*assertion.Assertion, indexes []int, results []v1.BatchResult) {
	if w.staged() || index == 0 {
		return
	}

	written := writecheck.Write{Index: index, Lines: make([]writecheck.Line, 0, len(claims)), Standing: w.Standing}
	stored := make([]*v1.BatchResult, 0, len(claims))
	for i, claim := range claims {
		if result := &results[indexes[i]]; result.Status != v1.StatusRefused {
			written.Lines = append(written.Lines, writecheck.Line{Claim: claim, Hash: *result.Hash, Status: result.Status})
			stored = append(stored, result)
		}
	}

	var failure *v1.WhyNot
	judged, err := w.judgeClaims(written.Needs(), written)
	if err != nil {
		failure = w.unchecked(err)
	}
	for i, result := range stored {
		result.WhyNot = cmp.Or(judged[i].WhyNot, failure)
		result.Counts = countsField(result.Status, result.WhyNot)
		result.Standing = judged[i].Standing
	}
}

func (w *write) judgeClaims(needed uint64, written writecheck.Write) (_ map[int]writecheck.Result, err error) {
	r, err := w.readerToJudge(needed)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, r.View.Close()) }()

	return writecheck.Judge(r, written)
}

// judgeSupersessions returns why the first of some supersessions that does not count does not, or nil.
func (w *write) judgeSupersessions(index uint64, supersessions ...*assertion.Supersession) (_ *v1.WhyNot, err error) {
	r, err := w.readerToJudge(index)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, r.View.Close()) }()

	for _, s := range supersessions {
		if ofUnshownSource(r, s.Superseded) {
			continue
		}

		why, err := writecheck.JudgeSupersession(r, index, s)
		if err != nil {
			return nil, err
		}
		if why != nil {
			return why, nil
		}
	}
	return nil, nil
}

// ofUnshownSource reports whether the reason why a claim's retraction does not count could tell a write-only API key
// what another source says. Such a key may retract whatever its signer has signed.
func ofUnshownSource(r query.Reader, h assertion.Hash) bool {
	if r.Own == nil {
		return false
	}
	claim, err := r.View.Get(h)
	return err != nil || !r.ShowsClaim(&claim.Assertion)
}

// readerToJudge opens this node's state once it has reached a log index. The caller closes its view.
func (w *write) readerToJudge(index uint64) (query.Reader, error) {
	ctx := trace.ContextWithSpan(w.waitContext(), tracing.None()) // a local view is no step of a write
	options := query.Options{Consistency: cluster.Consistency{Level: cluster.Local}, At: w.config.Now(), Scope: cmp.Or(w.Scope, auth.Scope(w.Key)), Own: w.ownSources()}
	r, err := w.config.Engine.Reader(ctx, options)
	if err != nil {
		return r, err
	}
	if r.Index() >= index { // as on every leader, which thus needs no timer
		return r, nil
	}
	if err := r.View.Close(); err != nil {
		return r, err
	}

	wait, cancel := context.WithTimeout(ctx, maxWaitToJudge)
	defer cancel()
	if err := w.config.Store.WaitApplied(wait, index); err != nil {
		return r, err
	}
	return w.config.Engine.Reader(ctx, options)
}

// unchecked is the reason for a write that has succeeded, but could not be judged.
func (w *write) unchecked(err error) *v1.WhyNot {
	w.config.Logger.Warn("a write succeeded, but whether it counts could not be read", "error", err)
	return &v1.WhyNot{Reason: v1.ReasonUnchecked, Detail: "the write is stored, but this node is behind or cannot read, so it could not check whether it counts",
		Fix: "send it again to another node, which is harmless"}
}

// countsField is the field counts of a result. A client cannot tell from exists that a claim counts, so only
// that status gets a true.
func countsField(status v1.Status, why *v1.WhyNot) *bool {
	if why == nil && status != v1.StatusExists {
		return nil
	}
	return new(why == nil)
}

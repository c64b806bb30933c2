package query

import (
	"fmt"
	"sync/atomic"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/load/demand"
	"github.com/stemedb/stemedb/lens/trust"
	"github.com/stemedb/stemedb/lens/truth"
)

// TrustScores is the newest trust in agents; that of nobody if none was computed yet.
func (r Reader) TrustScores() (*trust.Scores, error) {
	scores, err := newest(r.View, r.KnownAt, assertion.KindTrust, &r.Engine.scores, trust.Decode)
	return scores.WithKeys(r.View.Keys()), err
}

// TruthModel is the newest model of the truth lens; nil if none was learnt yet. An embedded node may
// have to learn it first. That model is of the Reader's state, but only a later state has it.
func (r Reader) TruthModel() (*truth.Model, error) {
	if r.KnownAt == nil || *r.KnownAt == Forever { // the preview of a key change supposes another present
		model, waited, err := demand.Result(r.Ctx, demand.Truth, r.Index(), func() (model *truth.Model, err error) {
			err = r.Engine.Open.With(r.Ctx, cluster.Consistency{}, func(later View) (err error) {
				model, err = newest(later, nil, assertion.KindTruth, &r.Engine.model, truth.Decode)
				return err
			})
			return model, err
		})
		if waited {
			return model, err
		}
	}
	return newest(r.View, r.KnownAt, assertion.KindTruth, &r.Engine.model, truth.Decode)
}

// cachedComputation is a result of a background computation, kept because decoding it
// costs more than reading it.
type cachedComputation[T any] struct {
	commit assertion.Commit
	result *T
}

// newest is the newest result of a kind that the view, of a time if known is not
// nil, knows; nil if there is none.
func newest[T any](view ComputedView, known *uint64, kind assertion.Kind, last *atomic.Pointer[cachedComputation[T]], decode func([]byte) (*T, error)) (*T, error) {
	cached := last.Load()
	if cached != nil && known == nil { // the result itself may be megabytes
		at, ok, err := view.ComputedAt(kind)
		if err != nil {
			return nil, err
		}
		if ok && at == cached.commit.Position {
			return cached.result, nil
		}
	}
	found, ok, err := view.Computed(kind)
	if err != nil || !ok {
		return nil, err
	}
	if cached != nil && cached.commit == found.Commit {
		return cached.result, nil
	}
	result, err := decode(found.Entry.Data)
	if err != nil {
		return nil, fmt.Errorf("the %v of log index %d: %w", kind, found.Commit.Index, err)
	}
	last.Store(&cachedComputation[T]{found.Commit, result})
	return result, nil
}

// Scores returns the newest trust in agents that a view has, or nil if none was computed yet.
func (e *Engine) Scores(view ComputedView) (*trust.Scores, error) {
	return newest(view, nil, assertion.KindTrust, &e.scores, trust.Decode)
}

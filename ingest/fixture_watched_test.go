package ingest_test

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index"
	"github.com/stemedb/stemedb/ingest"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/lens/trust"
	"github.com/stemedb/stemedb/query"
)

var errInjected = errors.New("an injected failure")

// watched is a fixture that notes what the Writer asks of the cluster, and that can fail any of it.
// Whenever the Writer waits for the log to grow, it does a slice of the work that is left.
type watched struct {
	*fixture
	inspector inspector
	// calls are the reads, writes and waits, such as "read local 3", "write claim" and "wait 3".
	calls   []string
	callers []cluster.Caller
	logged  strings.Builder
	// steps counts the calls, and the look-ups in views. The step with the number failAt fails.
	steps, failAt int
	openViews     int
	// stalled keeps slices from being done, so that a wait for them ends without them.
	stalled bool
	// editStage, unless it is nil, changes the stages that the Writer reads.
	editStage func(*cluster.Stage)
}

func newWatched(t *testing.T, options ...func(*ingest.Config)) *watched {
	t.Helper()
	w := new(watched)
	w.fixture = newFixture(t, func(c *ingest.Config) {
		c.Store, c.Inspector, c.Trust = w, &w.inspector, w.trust
		c.Open = func(_ context.Context, want cluster.Consistency) (ingest.View, error) { return w.open(want) }
		c.Engine = query.New(func(_ context.Context, want cluster.Consistency) (query.View, error) { return w.open(want) }, nil, nil)
		c.Logger = slog.New(slog.NewTextHandler(&w.logged, nil))
		for _, option := range options {
			option(c)
		}
	})
	t.Cleanup(func() {
		if w.openViews != 0 {
			t.Errorf("%d views were not closed", w.openViews)
		}
	})
	return w
}

func (w *watched) step() error {
	w.steps++
	if w.steps == w.failAt {
		return errInjected
	}
	return nil
}

func (w *watched) trust(context.Context) (*trust.Scores, error) {
	if err := w.step(); err != nil {
		return nil, err
	}
	return trust.Compute(trust.Input{})
}

func (w *watched) Write(ctx context.Context, caller cluster.Caller, entries ...assertion.Entry) (cluster.WriteResult, error) {
	call := "write"
	for _, e := range entries {
		if admitted, ok := e.(*assertion.Admitted); ok {
			e = admitted.Entry
		}
		call += " " + e.Kind().String()
	}
	w.calls, w.callers = append(w.calls, call), append(w.callers, caller)
	if err := errors.Join(w.step(), ctx.Err()); err != nil {
		return cluster.WriteResult{}, err
	}
	return w.fixture.Write(ctx, caller, entries...)
}

func (w *watched) WaitApplied(_ context.Context, logIndex uint64) error {
	w.calls = append(w.calls, fmt.Sprint("wait ", logIndex))
	if err := w.step(); err != nil || logIndex <= w.Entries {
		return err
	}
	if w.stalled {
		return cluster.ErrMinIndex
	}
	_, err := w.Slice(index.SliceSteps)
	return err
}

func (w *watched) open(want cluster.Consistency) (*watchedView, error) {
	call := "read"
	if want.Level == cluster.Local {
		call += " local"
	}
	if want.MinIndex > 0 {
		call += fmt.Sprint(" ", want.MinIndex)
	}
	w.calls = append(w.calls, call)
	if err := w.step(); err != nil {
		return nil, err
	}
	view, err := w.DB.View()
	w.must(err)
	w.openViews++
	return &watchedView{view, w}, nil
}

// called checks the calls since it was last used.
func (w *watched) called(want ...string) {
	w.t.Helper()
	if diff := cmp.Diff(want, w.calls); diff != "" {
		w.t.Errorf("the calls of the cluster (-want +got):\n%s", diff)
	}
	w.calls = nil
}

func (f *fixture) lastSent() assertion.Admitted { return f.sent[len(f.sent)-1] }

// watchedView makes a step of each look-up that the Writer relies on.
type watchedView struct {
	*index.View
	w *watched
}

// lookUp does a step, and then the look-up unless that step fails.
func lookUp[T any](v *watchedView, read func() (T, error)) (none T, _ error) {
	if err := v.w.step(); err != nil {
		return none, err
	}
	return read()
}

func (v *watchedView) Close() error {
	v.w.openViews--
	return v.View.Close()
}

func (v *watchedView) APIKeys() ([]*assertion.APIKey, error) { return lookUp(v, v.View.APIKeys) }

func (v *watchedView) ErasureParts() (int, error) { return lookUp(v, v.View.ErasureParts) }

func (v *watchedView) Erasures() ([]assertion.Recorded[*assertion.Erasure], error) {
	return lookUp(v, v.View.Erasures)
}

func (v *watchedView) Get(h assertion.Hash) (*assertion.Claim, error) {
	return lookUp(v, func() (*assertion.Claim, error) { return v.View.Get(h) })
}

func (v *watchedView) Source(h assertion.Hash) (assertion.SourceRecord, error) {
	return lookUp(v, func() (assertion.SourceRecord, error) { return v.View.Source(h) })
}

func (v *watchedView) Editions(source assertion.Hash, until uint64) (assertion.Editions, error) {
	return lookUp(v, func() (assertion.Editions, error) { return v.View.Editions(source, until) })
}

func (v *watchedView) Predicate(name string) (*assertion.Recorded[*assertion.Schema], error) {
	return lookUp(v, func() (*assertion.Recorded[*assertion.Schema], error) { return v.View.Predicate(name) })
}

func (v *watchedView) Settlement(subject, predicate string) (*assertion.Recorded[*assertion.Settlement], error) {
	return lookUp(v, func() (*assertion.Recorded[*assertion.Settlement], error) {
		return v.View.Settlement(subject, predicate)
	})
}

func (v *watchedView) SignedOutThrough(identity string) (uint64, error) {
	return lookUp(v, func() (uint64, error) { return v.View.SignedOutThrough(identity) })
}

func (v *watchedView) Walk(f assertion.Filter, scan int, visit func(*assertion.Claim) bool) (bool, error) {
	return lookUp(v, func() (bool, error) { return v.View.Walk(f, scan, visit) })
}

func (v *watchedView) Stage(id assertion.Hash) (*cluster.Stage, error) {
	stage, err := lookUp(v, func() (*cluster.Stage, error) { return v.View.Stage(id) })
	if stage != nil && v.w.editStage != nil {
		v.w.editStage(stage)
	}
	return stage, err
}

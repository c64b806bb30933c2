package jobs

import (
	"context"
	"errors"
	"log/slog"
	"testing"
	"time"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/load/pace"
	"github.com/stemedb/stemedb/lens/truth"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/indextest"
)

// leader is a Node on a history, and its Foreground.
type leader struct {
	history
	models int
	budget *pace.Budget
	misses uint64
	full   bool
	// claims is what it says that it has.
	claims uint64
}

func (l *leader) Leads() bool                { return true }
func (l *leader) HasSpace() bool             { return !l.full }
func (l *leader) Claims() uint64             { return l.claims }
func (l *leader) View() (*index.View, error) { return l.log.DB.View() }
func (l *leader) Budget() *pace.Budget       { return l.budget }
func (l *leader) TruthMisses() uint64        { return l.misses }

func (l *leader) WriteComputed(_ context.Context, result *assertion.Computed) error {
	l.models++
	l.write(result)
	return nil
}

func (l *leader) newTruth() *Truth {
	t := NewTruth(l, l, slog.New(slog.DiscardHandler))
	t.level = time.Now()
	return t
}

func disputedHills(t *testing.T) *leader {
	l := &leader{history: newHistory(t), budget: pace.NewBudget(func() pace.Load { return pace.Load{Heavy: true} }), claims: truthLarge}
	l.lists("first", "hill ", 3)
	l.lists("second", "hill ", 3)
	l.says("third", "hill 0", "height", saying{"9 m"})
	return l
}

func TestAModelOnDemandIsThatOfThePresentEvidence(t *testing.T) {
	l := disputedHills(t)
	learning := l.newTruth()
	for i, c := range []struct {
		change func()
		learns bool
		models int
	}{
		{func() {}, true, 1},
		{func() {}, false, 1},
		{func() {
			l.write(&assertion.Settlement{Subject: "hill 0", Predicate: "height", Value: new(assertion.Text("9 m")), Reason: "a test"})
		}, false, 1},
		{func() { learning = l.newTruth() }, true, 1},
		{func() { l.says("third", "hill 1", "height", saying{"9 m"}) }, true, 2},
		{func() {
			l.write(&assertion.SourceStatus{Source: assertion.Hash(claimtest.Agent("third")), Retracted: true, Reason: "a test"})
		}, true, 3},
	} {
		c.change()
		learning.steps.Store(0)
		if err := learning.Complete(t.Context()); err != nil || (learning.steps.Load() > 0) != c.learns || l.models != c.models {
			t.Fatalf("step %d: %s, and %d models: %v", i, learning.Progress(), l.models, err)
		}
		if !learning.model.Same(l.learn(truth.MaxClaims)) {
			t.Errorf("step %d: the model is not that of the state", i)
		}
	}
}

func TestLearningBeginsAfterOtherWorkUnlessSomebodyWaits(t *testing.T) {
	for name, release := range map[string]func(*leader, *Truth){
		"the other work ends":   func(l *leader, _ *Truth) { l.budget = pace.NewBudget(func() pace.Load { return pace.Load{} }) },
		"a reader was put off":  func(l *leader, _ *Truth) { l.misses++ },
		"the database is small": func(l *leader, _ *Truth) { l.claims-- },
		"patience ends":         func(_ *leader, t *Truth) { t.level = time.Now().Add(-pace.Patience) },
	} {
		l := disputedHills(t)
		learning := l.newTruth()
		for want := range 2 {
			if err := learning.refresh(t.Context()); err != nil || l.models != want {
				t.Errorf("%s: %d models, want %d: %v", name, l.models, want, err)
			}
			release(l, learning)
		}
	}
}

func TestNoModelIsLearntWithoutDiskSpace(t *testing.T) {
	l := disputedHills(t)
	l.full = true
	learning := l.newTruth()
	if err := learning.Complete(t.Context()); !errors.Is(err, cluster.ErrDiskSpace) || learning.steps.Load() > 0 {
		t.Errorf("%s: %v", learning.Progress(), err)
	}
}

func TestNobodyWaitsForAPublicationThatHasNoDiskSpace(t *testing.T) {
	l, stage := disputedHills(t), assertion.Hash{1}
	l.write(indextest.Staged(stage, &assertion.Alias{Name: "knoll", Canonical: "hill"})...)
	l.write(indextest.Publishing(stage))
	l.full = true
	if l.view().Work().Jobs == 0 {
		t.Fatal("the publication has ended")
	}
	if err := l.newTruth().Complete(t.Context()); !errors.Is(err, cluster.ErrDiskSpace) {
		t.Errorf("got %v", err)
	}
}

func TestAModelFromDuringAPublicationIsOutdatedByItsEnd(t *testing.T) {
	h, stage := newHistory(t), assertion.Hash{1}
	h.write(indextest.Staged(stage, &assertion.Alias{Name: "knoll", Canonical: "hill"},
		&assertion.Settlement{Subject: "hill", Predicate: "height", Value: new(assertion.Text("9 m")), Reason: "a test"},
		&assertion.Settlement{Subject: "dune", Predicate: "height", Value: new(assertion.Text("2 m")), Reason: "a test"})...)
	h.write(indextest.Publishing(stage))
	l := learner{at: time.Now()}
	for range 10 { // slices that store one record each
		if h.view().PublishedThrough() < h.log.Entries {
			l.index = h.log.Entries
		}
		if _, err := h.log.Slice(12); err != nil {
			t.Fatal(err)
		}
	}
	if outdated, err := l.outdated(h.view()); l.index == 0 || !outdated || err != nil {
		t.Errorf("learnt at log index %d of %d: outdated %t, %v", l.index, h.log.Entries, outdated, err)
	}
}

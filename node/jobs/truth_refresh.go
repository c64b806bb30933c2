package jobs

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index"
	"github.com/stemedb/stemedb/index/effects"
	"github.com/stemedb/stemedb/index/tail"
	"github.com/stemedb/stemedb/internal/load/pace"
	"github.com/stemedb/stemedb/lens/truth"
)

const (
	// truthGrowth is by what part of the claims their number must have grown for a
	// new model; up to truthSmall claims one more is enough.
	truthGrowth = 0.2
	truthSmall  = 1000
	// truthSettled is the growth that is enough once claims have stopped arriving, as after an import.
	truthSettled = 0.02
	// truthAge is after which time any change leads to a new model: retractions
	// and supersessions do not make more claims.
	truthAge = time.Hour
	// truthRest is for how many times as long as a model took to be learnt none is
	// learnt after it: where claims grow fast, learning takes at most a twentieth of a
	// processor.
	truthRest = 19
	// truthLarge is from how many claims on learning is work that others would notice.
	truthLarge = 10_000
)

// learner remembers what the last model was learnt from.
type learner struct {
	index, claims uint64
	expired       uint64        // how many claims had expired by then
	at            time.Time     // when it was learnt
	took          time.Duration // how long that took
	model         *truth.Model
	// midway says that claims were still arriving.
	midway bool
}

// resting reports whether it is too soon to learn again.
func (l *learner) resting(now time.Time) bool { return now.Sub(l.at) < truthRest*l.took }

// learn learns from a view, and writes the model if it says something new or if that is asked for.
// It closes the view. quiet says that no claim has arrived since the last look.
func (t *Truth) learn(ctx context.Context, view *index.View, quiet, always bool) error {
	t.steps.Store(0)
	began, worker := time.Now(), t.foreground.Budget().Worker(pace.Truth, t.awaited)
	model, err := learnFrom(view, truth.MaxClaims, func() error { return t.step(ctx, worker) })
	learnt := learner{index: view.Applied().Index, claims: view.Count(), expired: view.Expiry().Expired, at: time.Now(), took: time.Since(began) - worker.Paused, model: model, midway: !quiet}
	if err := errors.Join(err, view.Close()); err != nil {
		return err
	}
	if model.Same(t.model) && !always || t.model == nil && model.Questions == 0 {
		learnt.model = t.model
		t.learner = learnt
		return nil
	}
	size, err := writeComputed(ctx, t.node, assertion.KindTruth, model.Index, model.Encode)
	if err != nil {
		return err
	}
	t.learner = learnt // only now: what was not written is learnt again
	t.log.Info("learnt the model of the truth lens", "hash", model.Hash(), "claims", model.Claims, "questions", model.Questions,
		"sampled", model.Truncated, "bytes", size, "took", learnt.took.Round(time.Millisecond).String())
	return nil
}

// taught are the kinds of records that may change a model.
var taught = append((effects.Answers&^effects.Decisions | effects.Erasures).Kinds(), assertion.KindLabel)

// outdated reports whether a model of a view may differ at all from the last one.
func (l *learner) outdated(view *index.View) (bool, error) {
	since := l.index
	if l.at.IsZero() {
		// A small model is learnt once more, as by every new leader, since the last one may have had older rules.
		due, err := l.due(view, true)
		if err != nil || l.model == nil || view.Count() < truthLarge {
			return due || l.model != nil, err
		}
		if !l.model.BySource() { // an older version has learnt it
			return true, nil
		}
		since = l.model.Index
	}
	if published, err := tail.PublishedBehind(view, since); published || err != nil {
		return published, err
	}
	events, _, err := view.Records(assertion.EndOf(since), 1, taught...)
	return len(events) > 0, err
}

// due reports whether a new model may say something new.
func (l *learner) due(view *index.View, quiet bool) (bool, error) {
	if view.Work().Jobs > 0 { // reads are slow meanwhile, and the slices need the processors
		return false, nil
	}
	renamed, err := changedSince(view, l.index, ruleAspects)
	if err != nil {
		return false, err
	}
	if l.at.IsZero() { // this node has just become the leader
		computed, found, err := view.Computed(assertion.KindTruth)
		if err != nil {
			return false, err
		}
		if found {
			if l.model, err = truth.Decode(computed.Entry.Data); err != nil {
				return false, err
			}
		}
		several, err := view.HasSeveralValues()
		return several || renamed, err
	}
	labels, err := view.Labels()
	if err != nil {
		return false, err
	}
	labelled := slices.ContainsFunc(labels, func(r assertion.Recorded[*assertion.Label]) bool { return r.Commit.Index > l.index })
	applied := view.Applied().Index
	if view.CountWithExpired() < l.claims+l.expired { // claims have been erased
		return true, nil
	}
	more := view.CountWithExpired() - (l.claims + l.expired)
	grown := float64(more) > truthGrowth*float64(l.claims) || more > 0 && view.Count() <= truthSmall
	enough := uint64(truthSettled*float64(l.claims)) + 1
	if view.Count() <= truthSmall {
		enough = 1
	}
	settled := quiet && (more >= enough || more > 0 && l.midway)
	if quiet && !settled {
		if settled, err = visibilityChangedSince(view, l.index, enough-more); err != nil {
			return false, err
		}
	}
	return labelled || renamed || grown || settled || applied > l.index && time.Since(l.at) > truthAge, nil
}

// visibilityChangedSince reports whether at least so many claims may have been withdrawn or brought back after a log
// index. An edition, an undo or the retraction of a source can do that and add none.
func visibilityChangedSince(view *index.View, since, enough uint64) (bool, error) {
	const page = 64
	c := effects.Changes{Wanted: effects.Sources}
	for at := assertion.EndOf(since); ; {
		events, more, err := view.Records(at, page, c.Wanted.Kinds()...)
		for i := 0; i < len(events) && err == nil; i++ {
			err, at = c.Add(view, &events[i]), events[i].Commit.Position
			if c.Everything || len(c.Sources) > 0 || uint64(len(c.Questions)) >= enough {
				return true, err
			}
		}
		if err != nil || !more {
			return false, err
		}
	}
}

// learnFrom learns from the claims that a view shows, or from a sample if there are more than most.
// It calls pause between small pieces of the work.
func learnFrom(view *index.View, most int, pause func() error) (model *truth.Model, err error) {
	s := &sampler{view: view, pause: pause}
	defer func() { err = errors.Join(err, s.close()) }()
	if err := s.collect(most); err != nil {
		return nil, err
	}
	var stopped error
	s.builder.Pause = func() {
		if stopped == nil {
			stopped = s.step()
		}
	}
	model, err = s.builder.Learn(view.Applied().Index, view.Applied().CommittedAt)
	return model, cmp.Or(err, stopped)
}

package jobs

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"slices"
	"time"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index"
	"github.com/stemedb/stemedb/index/effects"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/pace"
	"github.com/stemedb/stemedb/lens"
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
	// While the machine is busy and truthFlood claims arrive in each interval, learning waits
	// for up to truthPatience: requests need the processors, and the model would soon be stale.
	truthFlood    = 1000
	truthPatience = time.Minute
)

// learner remembers what the last model was learnt from.
type learner struct {
	index, claims uint64
	at            time.Time     // when it was learnt
	took          time.Duration // how long that took
	model         *truth.Model
	// midway says that claims were still arriving, and bySource that the cluster took such models.
	midway, bySource bool
}

// resting reports whether it is too soon to learn again.
func (l *learner) resting(now time.Time) bool { return now.Sub(l.at) < truthRest*l.took }

// writeLoad determines whether learning gives way to writes.
type writeLoad struct {
	claims   uint64    // at the last look
	released time.Time // when learning was last let through
}

func (w *writeLoad) postpones(claims uint64, busy bool, now time.Time) bool {
	flood := claims >= w.claims+truthFlood
	if w.claims = claims; flood && busy && now.Sub(w.released) < truthPatience {
		return true
	}
	w.released = now
	return false
}

// KeepTruth learns the model of the truth lens while the node leads, until ctx ends. Each model
// stays in the log for answers about the past, so a new one is learnt only when much has changed.
func KeepTruth(ctx context.Context, n Node, interval time.Duration, log *slog.Logger) {
	var l learner
	forget := func() { l = learner{} } // another leader may learn meanwhile
	load, gauge := writeLoad{released: time.Now()}, pace.NewGauge()
	whileLeading(ctx, n, interval, forget, func() {
		claims := n.Claims()
		quiet := claims == load.claims
		if load.postpones(claims, gauge.Busy(), time.Now()) {
			return
		}
		if err := l.refresh(ctx, n, quiet, log); err != nil && ctx.Err() == nil && !transient(err) {
			log.Warn("the model of the truth lens was not learnt anew", "error", err)
		}
	})
}

// refresh learns a new model if it is due, and writes it if it says
// something new. quiet says that no claim has arrived since the last look.
func (l *learner) refresh(ctx context.Context, n Node, quiet bool, log *slog.Logger) error {
	if l.resting(time.Now()) {
		return nil
	}
	learnt, err := l.learn(ctx, n, quiet)
	if err != nil || learnt == nil {
		return err
	}
	model := learnt.model
	if model.Same(l.model) || l.model == nil && model.Questions == 0 {
		learnt.model = l.model
		*l = *learnt
		return nil
	}
	size, err := writeComputed(ctx, n, assertion.KindTruth, model.Index, model.Encode)
	if err != nil {
		return err
	}
	*l = *learnt // only now: what was not written is learnt again
	log.Info("learnt the model of the truth lens", "hash", model.Hash(), "claims", model.Claims, "questions", model.Questions,
		"sampled", model.Truncated, "bytes", size, "took", learnt.took.Round(time.Millisecond).String())
	return nil
}

// learn learns from the current state. It returns nil if no model is due.
func (l *learner) learn(ctx context.Context, n Node, quiet bool) (*learner, error) {
	began := time.Now()
	view, err := n.View()
	if err != nil {
		return nil, err
	}
	defer view.Close()
	if due, err := l.due(view, quiet); err != nil || !due {
		return nil, err
	}
	var pacer pace.Pacer
	model, err := learnFrom(view, truth.MaxClaims, func() error {
		// Learning stops when the node loses leadership, because the view would hold up a snapshot
		// from the next leader. It also stops when the leader is stopping or has disk trouble.
		if !n.Leads() {
			return cluster.ErrNoLeader
		}
		return pacer.Step(ctx)
	})
	if err != nil {
		return nil, err
	}
	return &learner{index: view.Applied().Index, claims: view.Count(), at: time.Now(), took: time.Since(began) - pacer.Paused, model: model,
		midway: !quiet, bySource: model.BySource()}, nil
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
	more := view.Count() - l.claims
	grown := float64(more) > truthGrowth*float64(l.claims) || more > 0 && view.Count() <= truthSmall
	enough := uint64(truthSettled*float64(l.claims)) + 1
	if view.Count() <= truthSmall {
		enough = 1
	}
	settled := quiet && (more >= enough || more > 0 && l.midway)
	if quiet && !settled {
		if settled, err = turnedSince(view, l.index, enough-more); err != nil {
			return false, err
		}
	}
	upgraded := !l.bySource && view.Format() >= truth.SourcesFormat
	return labelled || renamed || grown || settled || upgraded || applied > l.index && time.Since(l.at) > truthAge, nil
}

// turnedSince reports whether at least so many claims may have been withdrawn or brought back after a log
// index. An edition, an undo or the retraction of a source can do that and add none.
func turnedSince(view *index.View, since, enough uint64) (bool, error) {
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
// It calls step after each.
func learnFrom(view *index.View, most int, step func() error) (model *truth.Model, err error) {
	labels, err := view.Labels()
	if err != nil {
		return nil, err
	}
	builder := truth.NewBuilder(labels)
	builder.BySource = view.Format() >= truth.SourcesFormat
	var unread error
	builder.Rules = func(predicate string) lens.Rules {
		rules, err := rulesOf(view, predicate)
		unread = cmp.Or(unread, err)
		return rules
	}
	if view.Count() > uint64(most) {
		var complete bool
		complete, err = (&sampler{view: view, builder: builder, step: step}).sample(most)
		builder.Sampled = !complete
	} else {
		it := view.Scan(assertion.Filter{})
		for err == nil && it.Next() && builder.Add(it.Claim()) {
			err = step()
		}
		err = errors.Join(err, it.Close())
	}
	if err := cmp.Or(err, unread); err != nil {
		return nil, err
	}
	return builder.Learn(view.Applied().Index, view.Applied().CommittedAt)
}

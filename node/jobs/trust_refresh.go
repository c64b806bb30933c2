package jobs

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"time"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index"
	"github.com/stemedb/stemedb/lens/trust"
)

// KeepTrust computes the trust in agents while the node leads, until ctx ends. It looks for changes
// once in each interval, so that a burst of them is computed once.
func KeepTrust(ctx context.Context, n Node, interval time.Duration, log *slog.Logger) {
	var checked uint64 // the log index up to which the stored trust is known to be current
	whileLeading(ctx, n, interval, func() { checked = 0 }, func() {
		if index, err := refreshTrust(ctx, n, checked, log); err == nil {
			checked = index
		} else if ctx.Err() == nil && !transient(err) {
			log.Warn("the trust in agents was not computed anew", "error", err)
		}
	})
}

// refreshTrust writes the trust anew if it has changed, and returns the log index that it looked at.
func refreshTrust(ctx context.Context, n Node, checked uint64, log *slog.Logger) (uint64, error) {
	began := time.Now()
	view, err := n.View()
	if err != nil {
		return 0, err
	}
	index := view.Applied().Index
	scores, err := computeTrust(view, checked)
	err = errors.Join(err, view.Close())
	if err != nil || scores == nil {
		return index, err
	}
	if _, err := writeComputed(ctx, n, assertion.KindTrust, scores.Index, scores.Encode); err != nil {
		return 0, err
	}
	log.Info("computed the trust in agents", "hash", scores.Hash(), "agents", len(scores.Agents), "took", time.Since(began).Round(time.Millisecond).String())
	return index, nil
}

// computeTrust returns nil if the stored trust is still current. It runs at every tick, so it first
// looks at what has changed. A new leader checks once, since the last one may have had older rules.
func computeTrust(view *index.View, checked uint64) (*trust.Scores, error) {
	newest, err := view.NewestTrustChange()
	if err != nil || newest.Index == 0 {
		return nil, err
	}
	stored, found, err := view.Computed(assertion.KindTrust)
	if err != nil {
		return nil, err
	}
	sameLabels := found && newest.Index <= stored.Entry.Index
	if sameLabels && checked > 0 {
		if changed, err := changedSince(view, checked, ruleAspects); err != nil || !changed {
			return nil, err
		}
	}
	in, err := trustInput(view)
	if err != nil {
		return nil, err
	}
	scores, err := trust.Compute(in)
	if err != nil || !sameLabels {
		return scores, err
	}
	if old, err := trust.Decode(stored.Entry.Data); err == nil && old.SameGrades(scores) {
		return nil, nil
	}
	return scores, nil
}

// trustInput reads what trust rests on.
func trustInput(view *index.View) (trust.Input, error) {
	in := trust.Input{Index: view.Applied().Index, At: view.Applied().CommittedAt}
	endorsements, err := view.Endorsements(nil)
	if err != nil {
		return in, err
	}
	keys := view.Keys()
	for _, e := range endorsements {
		if from, to := keys.Voice(e.Entry.AgentID), keys.Voice(e.Entry.Endorsed); from != to {
			in.Endorsements = append(in.Endorsements, trust.Endorsement{From: from, To: to, Weight: e.Entry.Weight})
		}
	}
	seeds, set, err := view.Seeds()
	if err != nil {
		return in, err
	}
	if set {
		for _, seed := range seeds.Agents {
			if voice := keys.Voice(seed); !slices.Contains(in.Seeds, voice) {
				in.Seeds = append(in.Seeds, voice)
			}
		}
	}
	in.Verdicts, err = goldVerdicts(view)
	return in, err
}

package jobs

import (
	"context"
	"errors"
	"log/slog"
	"time"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index"
	"github.com/stemedb/stemedb/lens/trust"
)

// KeepTrust computes the trust in agents while the node leads, until ctx ends. It looks for changes
// once in each interval, so that a burst of them is computed once.
func KeepTrust(ctx context.Context, n Node, interval time.Duration, log *slog.Logger) {
	whileLeading(ctx, n, interval, func() {}, func() {
		if err := refreshTrust(ctx, n, log); err != nil && ctx.Err() == nil && !transient(err) {
			log.Warn("the trust in agents was not computed anew", "error", err)
		}
	})
}

// refreshTrust computes the trust anew if something that it rests on was
// committed after the state that the newest one was computed from.
func refreshTrust(ctx context.Context, n Node, log *slog.Logger) error {
	began := time.Now()
	scores, err := computeTrust(n)
	if err != nil || scores == nil {
		return err
	}
	if _, err := writeComputed(ctx, n, assertion.KindTrust, scores.Index, scores.Encode); err != nil {
		return err
	}
	log.Info("computed the trust in agents", "hash", scores.Hash(), "agents", len(scores.Agents), "took", time.Since(began).Round(time.Millisecond).String())
	return nil
}

// computeTrust returns nil if the newest trust is still current. It runs at every tick, so it
// first looks at the position of the last change.
func computeTrust(n Node) (*trust.Scores, error) {
	view, err := n.View()
	if err != nil {
		return nil, err
	}
	defer view.Close()
	newest, err := view.NewestTrustChange()
	if err != nil || newest.Index == 0 {
		return nil, err
	}
	computed, found, err := view.Computed(assertion.KindTrust)
	if err != nil || found && newest.Index <= computed.Entry.Index {
		return nil, err
	}
	in, err := trustInput(view)
	if err != nil {
		return nil, err
	}
	return trust.Compute(in)
}

// trustInput reads what trust rests on.
func trustInput(view *index.View) (trust.Input, error) {
	in := trust.Input{Index: view.Applied().Index, At: view.Applied().CommittedAt}
	endorsements, err := view.Endorsements(nil)
	if err != nil {
		return in, err
	}
	for _, e := range endorsements {
		in.Endorsements = append(in.Endorsements, trust.Endorsement{From: e.Entry.AgentID, To: e.Entry.Endorsed, Weight: e.Entry.Weight})
	}
	seeds, set, err := view.Seeds()
	if err != nil {
		return in, err
	}
	if set {
		in.Seeds = seeds.Agents
	}
	labels, err := view.Labels()
	if err != nil {
		return in, err
	}
	for _, l := range labels {
		verdicts, err := verdictsOf(view, l)
		if err != nil {
			return in, err
		}
		in.Verdicts = append(in.Verdicts, verdicts...)
	}
	return in, nil
}

// maxJudged bounds the claims on one question that are compared with a
// gold label, newest first.
const maxJudged = 100_000

// verdictsOf judges each agent by the newest claim on the question that it had
// signed before the label was committed, as it was known then. A claim that was retracted
// after it turned out wrong still counts. The view stays set to that time afterwards.
func verdictsOf(view *index.View, l assertion.Recorded[*assertion.Label]) (verdicts []trust.Verdict, err error) {
	view.KnownAt(l.Commit.At)
	it := view.Scan(assertion.Filter{Subject: l.Entry.Subject, Predicate: l.Entry.Predicate})
	it.StopAfter(maxJudged)
	defer func() { err = errors.Join(err, it.Close()) }()
	judged := map[assertion.AgentID]bool{}
	for it.Next() {
		c := it.Claim()
		for i, s := range c.Signatures {
			if judged[s.AgentID] || c.SignatureCommits[i].Compare(l.Commit.Position) >= 0 {
				continue
			}
			judged[s.AgentID] = true
			verdicts = append(verdicts, trust.Verdict{Agent: s.AgentID, Predicate: l.Entry.Predicate, Right: c.Object == l.Entry.Object, At: l.Commit.At})
		}
	}
	return verdicts, it.Err()
}

package api

import (
	"context"
	"math"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/defense"
	"github.com/stemedb/stemedb/guard/limits"
	"github.com/stemedb/stemedb/lens/trust"
)

// Inspector judges what a claim says before it is proposed: a defense.Defense. It is
// called once for each claim, by many requests at once.
type Inspector interface {
	// Inspect judges a claim that is valid and verified; now is in unix seconds.
	Inspect(claim *assertion.Assertion, by defense.Subject, now uint64) defense.Verdict
}

// inspect decides on the entries that were let in what the log must say beside
// each: every node applies the same, whatever it knows then.
func (s *Server) inspect(ctx context.Context, c *call, entries []assertion.Entry, admitted []limits.Entry) error {
	key := c.key
	for i, e := range entries {
		a := &admitted[i].Admission
		var err error
		if a.Authority, err = s.authority(ctx, c, e); err != nil {
			return err
		}
		claim, ok := e.(*assertion.Assertion)
		if !ok || s.config.Inspector == nil || admitted[i].Refused != nil {
			continue
		}
		standing, err := s.standing(ctx)
		if err != nil {
			return err
		}
		signer := leastTrusted(claim, standing.scores)
		signer.Bound = key != nil && key.AgentID != nil && *key.AgentID == signer.Agent
		verdict := s.config.Inspector.Inspect(claim, signer, s.now())
		a.Findings, a.Quarantine = verdict.Findings(), verdict.Action == defense.Quarantine
	}
	return nil
}

// leastTrusted is the signer of a claim whom the cluster trusts least: each of
// them adds a voice.
func leastTrusted(claim *assertion.Assertion, scores *trust.Scores) defense.Subject {
	least := defense.Subject{Trust: math.Inf(1)}
	for i := range claim.Signatures {
		agent := claim.Signatures[i].AgentID
		if t := scores.Value(agent, claim.Predicate); t < least.Trust {
			least = defense.Subject{Agent: agent, Trust: t}
		}
	}
	return least
}

package records

import (
	"time"

	"github.com/zeebo/blake3"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/limits"
	"github.com/stemedb/stemedb/query"
)

// AdmissionRequest asks what the quotas of this node let an agent do.
type AdmissionRequest struct {
	Agent  assertion.AgentID
	Limits limits.Config
	// Authenticated says that requests need an API key, which then pays instead of a proof of work.
	Authenticated bool
	// Sender is who pays for the request, zero if nobody does. Key is its API key, or nil.
	Sender limits.Principal
	Key    *assertion.APIKey
	Clock  interface {
		Now() time.Time
		LogTime() uint64
	}
}

// Admission returns the trust and tier of an agent, the proof of work that its next claim needs,
// its quota and its circuit breaker.
func Admission(r query.Reader, req AdmissionRequest) (*v1.AdmissionStatus, error) {
	scores, err := r.TrustScores()
	if err != nil {
		return nil, err
	}
	agent, now := req.Agent, req.Clock.Now()
	shown := agent
	if key := req.Key; key != nil && key.SubjectPrefix != "" && (key.AgentID == nil || *key.AgentID != agent) {
		if own, err := r.Inside.HasAgent(agent); err != nil {
			return nil, err
		} else if !own { // it gets the figures of an agent that nobody knows
			shown = blake3.Sum256(agent[:])
		}
	}
	trust := scores.Value(shown, "")
	tier := limits.TierOf(trust)
	out := &v1.AdmissionStatus{AgentID: agent, Trust: trust, Tier: tier.String(), Multiplier: tier.Multiplier(), Index: r.Index()}
	if out.Assertions, err = CountSigned(r.View, shown, limits.FreeAfter); err != nil {
		return nil, err
	}
	if req.Limits.Work && !req.Authenticated {
		var demand limits.Demand
		demand.Add(agent, out.Assertions, trust)
		if bits := demand.Difficulty(); bits > 0 {
			out.Work = &v1.WorkDemand{AgentID: agent, Bits: bits, WindowSeconds: assertion.WorkWindowSeconds, Time: req.Clock.LogTime()}
		}
	}
	p := limits.AgentPrincipal(shown)
	if req.Key != nil && req.Key.AgentID != nil && *req.Key.AgentID == agent { // the key may have a quota of its own
		p = req.Sender
	}
	quotaOf := func(p limits.Principal, trust float64) v1.Quota {
		return v1.Quota(req.Limits.Meter.Quota(p, limits.Limit(p, trust, req.Key), now))
	}
	if req.Limits.Meter != nil {
		out.Quota = new(quotaOf(p, trust))
	}
	if req.Limits.Meter != nil && !req.Sender.IsZero() {
		holder, _ := req.Sender.Agent()
		out.Sender = &v1.SenderQuota{Quota: quotaOf(req.Sender, scores.Value(holder, "")), PaysExcess: limits.HasOwnQuota(req.Key),
			PaysAll: limits.PaysAll(req.Key), Bound: req.Sender == p}
		if req.Key != nil {
			out.Sender.KeyID = req.Key.ID
		}
		if req.Key != nil && req.Limits.Work && limits.Need(out.Assertions, trust) > 0 {
			out.Sender.FirstClaims = limits.FreeAfter - out.Assertions
		}
	}
	if req.Limits.Breakers != nil {
		state, _ := req.Limits.Breakers.Of(p, now)
		out.Breaker = state.String()
	}
	return out, nil
}

// CountSigned counts the claims that an agent has signed, in whatever state, up to most.
func CountSigned(v query.ClaimView, agent assertion.AgentID, most int) (int, error) {
	everything := assertion.Filter{Agent: &agent, Lifecycles: assertion.Lifecycles(), Superseded: true, Retracted: true, Quarantined: true}
	count := 0
	_, err := v.Walk(everything, most, func(*assertion.Claim) bool { count++; return true })
	return count, err
}

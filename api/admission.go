package api

import (
	"net/http"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/guard/limits"
)

func admissionRoute() route {
	return read(planAdmission, route{
		path: "/v1/admission/status", access: auth.Read, scope: noSubject, endpoint: "admission",
		id: "admissionStatus", tag: tagKeys, summary: "What an agent may do",
		description: "Its trust and tier, the proof of work that its next assertion takes (none with authentication on), what is left of its quota as this node knows, and its circuit breaker.",
		params: []paramDoc{{in: inQuery, name: "agent_id", schema: hashSchema, example: exampleHash(v1.HashOfAgent).String(),
			description: "The agent; by default the one that the API key is bound to, or that X-Agent-Id names."}},
		answers: []answerDoc{{http.StatusOK, "What the agent may do.", v1.MediaJSON, "AdmissionStatus"}},
	})
}

func planAdmission(c *call) readPlan {
	agent := c.agent
	if c.key != nil && c.key.AgentID != nil {
		agent = c.key.AgentID
	}
	if named := c.query.agent("give the agent's public key in lower-case hexadecimal"); named != nil {
		agent = named
	}
	if agent == nil {
		c.query.refuse(missing("agent_id", "name the agent, or use an API key that is bound to it"))
	}
	return func(r reader) (any, error) { return r.admissionOf(*agent) }
}

func (r reader) admissionOf(agent assertion.AgentID) (*v1.AdmissionStatus, error) {
	scores, err := r.trust()
	if err != nil {
		return nil, err
	}
	held, now := r.server.config.Limits, r.server.config.Now()
	trust := scores.Value(agent, "")
	tier := limits.TierOf(trust)
	out := &v1.AdmissionStatus{AgentID: agent, Trust: trust, Tier: tier.String(), Multiplier: tier.Multiplier(), Index: r.index()}
	if out.Assertions, err = assertionsOf(r.view, agent, limits.FreeAfter); err != nil {
		return nil, err
	}
	if held.Work && !r.server.config.Auth.Enabled { // with authentication, the API key pays instead
		var demand limits.Demand
		demand.Add(agent, out.Assertions, trust)
		if bits := demand.Difficulty(); bits > 0 {
			store, err := r.server.store()
			if err != nil {
				return nil, err
			}
			out.Work = &v1.WorkDemand{AgentID: agent, Bits: bits, WindowSeconds: assertion.WorkWindowSeconds, Time: store.LogTime()}
		}
	}
	p := limits.AgentPrincipal(agent)
	if held.Meter != nil {
		quota := held.Meter.Quota(p, tier.Quota(), now)
		out.Quota = &v1.Quota{Limit: quota.Limit, Remaining: quota.Remaining, Reset: quota.Reset}
	}
	if held.Breakers != nil {
		state, _ := held.Breakers.Of(p, now)
		out.Breaker = state.String()
	}
	return out, nil
}

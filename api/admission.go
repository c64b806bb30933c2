package api

import (
	"net/http"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/query"
)

func admissionRoute() route {
	return read(parseAdmission, query.Reader.Admission, route{
		path: "/v1/admission/status", access: auth.Read, scope: noSubject, endpoint: "admission",
		id: "admissionStatus", tag: tagKeys, summary: "What an agent may do",
		description: "Its trust and tier, the proof of work that its next assertion takes (none with authentication on), what is left of its quota as this node knows, and its circuit breaker.",
		params: []paramDoc{{in: inQuery, name: "agent_id", schema: hashSchema, example: exampleHash(v1.HashOfAgent).String(),
			description: "The agent; by default the one that the API key is bound to, or that X-Agent-Id names."}},
		answers: []answerDoc{{http.StatusOK, "What the agent may do.", v1.MediaJSON, "AdmissionStatus"}},
	})
}

func parseAdmission(c *call) query.AdmissionRequest {
	agent := c.agent
	if c.key != nil && c.key.AgentID != nil {
		agent = c.key.AgentID
	}
	if named := c.query.agent("give the agent's public key in lower-case hexadecimal"); named != nil {
		agent = named
	}
	if agent == nil {
		c.query.refuse(missing("agent_id", "name the agent, or use an API key that is bound to it"))
		return query.AdmissionRequest{}
	}
	config := &c.server.config
	return query.AdmissionRequest{Agent: *agent, Limits: config.Limits, Authenticated: config.Auth.Enabled, Clock: attachedStore{c.server}}
}

package httpapi

import (
	"net/http"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/guard/limits"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/query/records"
)

func admissionRoute() route {
	return readRoute(parseAdmission, records.Admission, route{
		path: "/v1/admission/status", access: auth.Read, writeOnly: noValues, scope: noSubject, endpoint: "admission", forClients: true,
		weight: smallWeight, citesAll: always,
		id: "admissionStatus", tag: tagKeys, summary: "What an agent may do",
		description: "Its trust and tier, the proof of work that its next assertion takes (none with authentication on), what is left of its quota and of the sender's as this node knows, and its circuit breaker.",
		params: []paramDoc{{in: inQuery, name: "agent_id", schema: hashSchema, example: exampleHash(v1.HashOfAgent).String(),
			description: "The agent; by default the one that the API key is bound to, or that X-Agent-Id names."}},
		answers: []answerDoc{{http.StatusOK, "What the agent may do.", v1.MediaJSON, "AdmissionStatus"}},
	})
}

func parseAdmission(c *call) records.AdmissionRequest {
	agent := c.agent
	if c.key != nil && c.key.AgentID != nil {
		agent = c.key.AgentID
	}
	if named := c.query.agent("give the agent's public key in lower-case hexadecimal"); named != nil {
		agent = named
	}
	if agent == nil {
		c.query.refuse(missing("agent_id", "name the agent, or use an API key that is bound to it"))
		return records.AdmissionRequest{}
	}
	config := &c.server.config
	req := records.AdmissionRequest{Agent: *agent, Limits: config.Limits, Authenticated: config.Auth.Enabled, Key: c.key, Clock: attachedStore{c.server}}
	if c.key == nil || !auth.May(c.key, auth.Admin) {
		req.Sender = c.server.sender(c)
	}
	return req
}

func listBreakersRoute() route {
	return route{
		method: http.MethodGet, path: "/v1/admin/circuit_breakers", access: auth.Admin, handler: (*Server).listBreakers,
		id: "circuitBreakers", tag: tagKeys, summary: "The circuit breakers",
		description: "Those that are open or half-open, and those with failures in the last minute, as this node knows.",
		answers:     []answerDoc{{http.StatusOK, "The breakers.", v1.MediaJSON, "CircuitBreakersResponse"}},
		codes:       []string{v1.CodeNotFound},
	}
}

func (s *Server) listBreakers(c *call) error {
	breakers, err := s.breakers()
	if err != nil {
		return err
	}
	out := v1.CircuitBreakersResponse{Breakers: []v1.CircuitBreaker{}}
	for _, b := range breakers.List(s.config.Now()) {
		one := v1.CircuitBreaker{Principal: b.Principal.String(), State: b.State.String(), Failures: map[string]int{}}
		for reason, n := range b.Failures {
			one.Failures[reason.String()] = n
		}
		if b.State != limits.Closed {
			one.OpenedAt, one.Until = uint64(max(b.OpenedAt.Unix(), 0)), uint64(max(b.Until.Unix(), 0))
		}
		if b.State == limits.Open {
			out.Open++
		}
		out.Breakers = append(out.Breakers, one)
	}
	return s.ok(c, out)
}

func resetBreakerRoute() route {
	return route{
		method: http.MethodPost, path: "/v1/admin/circuit_breakers/:agent/reset", access: auth.Admin, handler: (*Server).resetBreaker,
		id: "resetCircuitBreaker", tag: tagKeys, summary: "Close a circuit breaker", description: "On every node, a moment later.",
		params: []paramDoc{{in: inPath, name: "agent", schema: `{"type":"string"}`, required: true, example: "key:ingest",
			description: "An agent id, or a principal as the list has it: agent:HEX, key:ID, address:IP."}},
		answers: []answerDoc{{http.StatusOK, "Whether there was anything to clear.", v1.MediaJSON, "CircuitBreakerReset"}},
		codes:   []string{v1.CodeInvalidParameter, v1.CodeNotFound, v1.CodeRecovering},
	}
}

func (s *Server) resetBreaker(c *call) error {
	breakers, err := s.breakers()
	if err != nil {
		return err
	}
	who := c.Param("agent")
	p, err := limits.ParsePrincipal(who)
	if agent, bare := assertion.ParseAgentID(who); bare == nil {
		p, err = limits.AgentPrincipal(agent), nil
	}
	if err != nil {
		return fault.Invalid("agent", err.Error(), "give an agent id, agent:HEX, key:ID or address:IP, as the list has them")
	}
	if err := c.ready(); err != nil {
		return err
	}
	reset := breakers.Reset(p, s.config.Now())
	if reset {
		s.recordAct(c, assertion.AuditEvent{Topic: assertion.ActBreaker, Action: "reset", Target: p.String()})
	}
	return s.ok(c, v1.CircuitBreakerReset{Principal: p.String(), Reset: reset})
}

// breakers are the circuit breakers, or the fault that there are none.
func (s *Server) breakers() (*limits.Breakers, error) {
	if b := s.config.Limits.Breakers; b != nil {
		return b, nil
	}
	return nil, &fault.Error{Code: v1.CodeNotFound, Detail: "there are no circuit breakers on this node", Fix: "switch them on with STEMEDB_BREAKERS_ENABLED=true"}
}

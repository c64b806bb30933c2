package api

import (
	"context"
	"net/http"
	"strconv"
	"strings"
	"sync/atomic"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/guard/limits"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/query"
)

// admit applies the quotas and breakers to a request, unless an administrator sends it, and charges
// a read. What a write costs depends on what it stores.
func (s *Server) admit(c *call, demand auth.Access) (err error) {
	if c.prepaid || demand != auth.Read && demand != auth.Write || c.key != nil && c.key.Role == assertion.RoleAdmin {
		return nil
	}
	var units uint64
	if demand == auth.Read {
		body := c.Request().ContentLength
		if body < 0 { // of a length that is not known yet
			body = v1.MaxAssertBytes
		}
		units = limits.QueryCost(1+strings.Count(c.query.Get("lens"), ",")) + limits.BodyCost(body)
	}
	c.account, err = s.limits.Admit(c.Request().Context(), s.sender(c), c.key, units)
	c.showQuota()
	return err
}

// sender is who pays for a request: the agent that its API key is bound to, else the
// key, else the address.
func (s *Server) sender(c *call) limits.Principal {
	if c.key == nil {
		addr, _ := s.clientAddr(c.Request())
		return limits.AddressPrincipal(addr)
	}
	return holderOf(c.key)
}

func holderOf(key *assertion.APIKey) limits.Principal {
	if key.AgentID != nil {
		return limits.AgentPrincipal(*key.AgentID)
	}
	return limits.KeyPrincipal(key.ID)
}

// admitSignIn applies the rate of its API key to a sign-in, and charges it as a read.
func (s *Server) admitSignIn(ctx context.Context, key *assertion.APIKey) error {
	if err := s.limits.AdmitSignIn(key, s.liveMembers(ctx, key)); err != nil || key.Role == assertion.RoleAdmin {
		return err
	}
	account, err := s.limits.Admit(ctx, holderOf(key), key, limits.QueryCost(1))
	account.FinishCharge(0, false)
	return err
}

// showQuota tells in the answer's headers what is left to whoever was charged.
func (c *call) showQuota() {
	if c.account == nil || c.account.Left == (limits.Quota{}) {
		return
	}
	header, quota := c.Response().Header(), c.account.Left
	header[v1.HeaderQuotaLimit] = []string{strconv.FormatUint(quota.Limit, 10)}
	header[v1.HeaderQuotaRemaining] = []string{strconv.FormatUint(quota.Remaining, 10)}
	header[v1.HeaderQuotaReset] = []string{strconv.FormatUint(quota.Reset, 10)}
}

// finishCharge tells the limits how a request went.
func (s *Server) finishCharge(c *call, demand auth.Access, err error) {
	failure, status := c.failure, http.StatusOK
	if err != nil {
		code := fault.Of(err).Code
		status = s.kinds[code].status
		if demand == auth.Write && failure == 0 {
			failure = failureOf(code, status)
		}
	}
	c.account.FinishCharge(failure, status < http.StatusInternalServerError && status != http.StatusTooManyRequests)
}

// failureOf is the reason for which the refusal of a write counts as a failure
// of its sender, 0 if it does not: that depends on the state, or on what others
// did.
func failureOf(code string, status int) limits.Reason {
	switch code {
	case assertion.CodeUnsigned, assertion.CodeSignatureInvalid, assertion.CodeDuplicateSigner, assertion.CodeSignatureVersionUnsupported,
		assertion.CodeSignatureV1Disabled, assertion.CodeSignatureVersionsMixed:
		return limits.InvalidSignature
	case v1.CodeWorkInvalid, v1.CodeWorkReused, v1.CodeWorkStale:
		return limits.BadWork
	}
	switch status {
	case http.StatusBadRequest, http.StatusRequestEntityTooLarge, http.StatusUnsupportedMediaType:
		return limits.InvalidInput
	}
	return 0
}

type chargedKey struct{}

// ChargeOnce returns a context in which in-process reads count as a single request
// against rate and quota. A page of the console takes dozens of small reads; the caller
// must bound them. Roles, scopes and the audit still apply to each.
func (s *Server) ChargeOnce(ctx context.Context) context.Context {
	return context.WithValue(ctx, chargedKey{}, new(atomic.Bool))
}

// prepaid reports whether an earlier request under ChargeOnce has paid for this one.
func prepaid(r *http.Request) bool {
	charged, ok := r.Context().Value(chargedKey{}).(*atomic.Bool)
	return ok && r.Method == http.MethodGet && charged.Load()
}

// noteCharged records that a request has passed rate and quota.
func noteCharged(r *http.Request, access auth.Access) {
	if charged, ok := r.Context().Value(chargedKey{}).(*atomic.Bool); ok && access == auth.Read {
		charged.Store(true)
	}
}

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
		codes:   []string{v1.CodeInvalidParameter, v1.CodeNotFound},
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
	return s.ok(c, v1.CircuitBreakerReset{Principal: p.String(), Reset: breakers.Reset(p, s.config.Now())})
}

// breakers are the circuit breakers, or the fault that there are none.
func (s *Server) breakers() (*limits.Breakers, error) {
	if b := s.config.Limits.Breakers; b != nil {
		return b, nil
	}
	return nil, &fault.Error{Code: v1.CodeNotFound, Detail: "there are no circuit breakers on this node", Fix: "switch them on with STEMEDB_BREAKERS_ENABLED=true"}
}

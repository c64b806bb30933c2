package httpapi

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
)

// admit applies the quotas and breakers to a request, unless an administrator sends it, and charges
// a read. What a write costs depends on what it stores.
func (s *Server) admit(c *call, demand auth.Access) (err error) {
	if c.prepaid || !isCharged(c.key, demand) {
		return nil
	}
	var units uint64
	if demand.Reads() || c.Request().Method == http.MethodGet {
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

// isCharged reports whether the quotas apply to a request. key is nil if it has none.
func isCharged(key *assertion.APIKey, demand auth.Access) bool {
	switch {
	case key != nil && auth.May(key, auth.Admin):
		return false
	case demand == auth.Review, demand == auth.Describe, demand == auth.Audit:
		return limits.PaysAll(key)
	}
	return demand.Reads() || demand.Writes()
}

// sender is who pays for a request: its API key, or else the address. A key that is bound to an agent
// shares the agent's quota, unless it has its own.
func (s *Server) sender(c *call) limits.Principal {
	if c.key == nil {
		addr, _ := s.clientAddr(c.Request())
		return limits.AddressPrincipal(addr)
	}
	return holderOf(c.key)
}

func holderOf(key *assertion.APIKey) limits.Principal {
	if key.AgentID != nil && !limits.HasOwnQuota(key) {
		return limits.AgentPrincipal(*key.AgentID)
	}
	if assertion.IsPerson(key.ID) { // nodes report only what has the form of a key's id
		return limits.KeyPrincipal("person-" + auth.HashSecret(key.ID).String()[:24])
	}
	return limits.KeyPrincipal(key.ID)
}

// admitSignIn applies the rate of its API key to a sign-in, and charges it as a read.
func (s *Server) admitSignIn(ctx context.Context, key *assertion.APIKey) error {
	if err := s.limits.AdmitSignIn(key, s.liveMembers(ctx, key)); err != nil || auth.May(key, auth.Admin) {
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
		if demand.Writes() && failure == 0 {
			failure = s.failureOf(c, code)
		}
	}
	c.account.FinishCharge(failure, status < http.StatusInternalServerError && status != http.StatusTooManyRequests)
}

// failureOf is the reason for which the refusal of a write counts as a failure
// of its sender, 0 if it does not: that depends on the state, or on what others
// did. Where the limits are lenient, only bad signatures and proofs of work count.
func (s *Server) failureOf(c *call, code string) limits.Reason {
	switch code {
	case assertion.CodeSignatureInvalid, assertion.CodeDuplicateSigner, assertion.CodeSignatureVersionUnsupported,
		assertion.CodeSignatureV1Disabled, assertion.CodeSignatureVersionsMixed:
		return limits.InvalidSignature
	case v1.CodeWorkInvalid, v1.CodeWorkReused, v1.CodeWorkStale:
		return limits.BadWork
	}

	if s.limits.Lenient(c.key) {
		return 0
	}
	if code == assertion.CodeUnsigned {
		return limits.InvalidSignature
	}
	switch s.kinds[code].status {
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
	if charged, ok := r.Context().Value(chargedKey{}).(*atomic.Bool); ok && access.Reads() {
		charged.Store(true)
	}
}

// noteRefunded undoes noteCharged, so that the next request pays.
func noteRefunded(r *http.Request) {
	if charged, ok := r.Context().Value(chargedKey{}).(*atomic.Bool); ok {
		charged.Store(false)
	}
}

package httpapi

import (
	"context"
	"errors"
	"net/http"
	"time"

	"github.com/labstack/echo/v4"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/guard/limits"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/internal/load/bodies"
	"github.com/stemedb/stemedb/internal/load/heavyread"
)

// call is one request while it is answered: what the server knows of it, for the
// handler of its route.
type call struct {
	echo.Context
	server *Server
	// route is nil until the router has found it.
	route *route
	// id names the request in logs and answers.
	id      string
	arrived time.Time
	// store is nil while the node recovers; see ready.
	store Store
	query queryString
	// key is the API key that the request was let through with, nil without one.
	key *assertion.APIKey
	// scope is what the subjects begin with that the request may read; "" allows all.
	scope string
	// agent is the one that X-Agent-Id names, nil if it names none.
	agent *assertion.AgentID
	// account is who is charged, nil if no quota applies to the request.
	account *limits.Account
	// prepaid says that an earlier request has paid for this one; see ChargeOnce.
	prepaid bool
	// probe says that the request only asks whether the node is alive or ready.
	probe bool
	// needsTurn says that the request has yet to wait in line; see AwaitTurn.
	needsTurn bool
	// followedReferences and citesAll are for the audit record of a read; see v1.AuditRecord.
	followedReferences, citesAll bool
	// failure is why the request counts as one of its sender although it is
	// answered, 0 if it does not.
	failure limits.Reason
	// after is the log index that a read continues from, 0 if it does not.
	after uint64
	// unchangedSince is the condition of a route that is made by ifUnchanged, or nil.
	unchangedSince *uint64
	// written is what the request has stored.
	written written
	// read is how much of the body was read, -1 before that.
	read int64
	// memory is what the body holds of the budget for bodies.
	memory bodies.Hold
	// share is the request's share of the processors, if it is a read.
	share heavyread.Read

	timeout time.Duration // of waits
	waitCtx context.Context
	end     context.CancelFunc
}

// ready refuses a request that the store has to answer while there is none yet.
func (c *call) ready() error {
	if c.store == nil {
		return recovering()
	}
	return nil
}

// waitContext is the context of everything that a request waits for in the cluster. Its time begins with the first
// wait, so the time that the client takes to send its body does not count.
func (c *call) waitContext() context.Context {
	if c.waitCtx == nil {
		c.waitCtx, c.end = context.WithTimeout(c.Request().Context(), c.timeout)
	}
	return c.waitCtx
}

// liftWriteDeadline is for a request that has a time limit for each of its steps, but none as a whole.
func liftWriteDeadline(c *call) error {
	err := http.NewResponseController(c.Response().Writer).SetWriteDeadline(time.Time{})
	if errors.Is(err, http.ErrNotSupported) {
		return nil
	}
	return err
}

// finish gives back what the request has held.
func (c *call) finish() {
	if c.end != nil {
		c.end()
	}
	c.memory.Release()
}

// workLimit is how long a read that can stop early may work, so that it still answers in time.
func (c *call) workLimit() time.Duration { return c.timeout * 2 / 3 }

// caller is on whose behalf a request is answered.
func (s *Server) caller(c *call) cluster.Caller {
	_, remote := s.clientAddr(c.Request())
	out := cluster.Caller{RequestID: c.id, RemoteAddr: remote, By: auth.ActorOf(c.key)}
	if s.config.AccessLogSkip < 1 {
		out.Observer = &c.written
	}
	if c.agent != nil {
		out.AgentID = c.agent.String()
	}
	return out
}

// readAgent reads the agent that the request names in X-Agent-Id. One that is
// ill-formed is refused: the audit would miss the request.
func (c *call) readAgent() error {
	named := c.Request().Header.Get(v1.HeaderAgentID)
	if named == "" {
		return nil
	}
	agent, err := assertion.ParseAgentID(named)
	if err != nil {
		return fault.InField(v1.HeaderAgentID, err)
	}
	c.agent = &agent
	return nil
}

package client

import (
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"

	v1 "github.com/stemedb/stemedb/api/v1"
)

// ownDatabase is the database that a client stays with: the first one that has answered it.
type ownDatabase struct{ name atomic.Pointer[string] }

// addTo names the database in a request, so that any other one refuses it.
func (d *ownDatabase) addTo(request *http.Request) {
	if name := d.name.Load(); name != nil {
		request.Header.Set(v1.HeaderDatabase, *name)
	}
}

// note learns the name from the first answer that has one. A node that cannot serve, or that has not accepted the
// API key, may be a stray one, and must not keep a new client from the others.
func (d *ownDatabase) note(path string, answer *http.Response) {
	if needsKey(path) && answer.StatusCode < http.StatusInternalServerError && answer.StatusCode != http.StatusUnauthorized {
		d.adopt(answer)
	}
}

// needsKey reports whether a node that has API keys always demands one for a route.
func needsKey(path string) bool { return strings.HasPrefix(path, "/v1/") && path != "/v1/health" }

// adopt takes the name in an answer, unless the client has one.
func (d *ownDatabase) adopt(answer *http.Response) {
	if d.name.Load() != nil {
		return
	}
	if name := answer.Header.Get(v1.HeaderDatabase); name != "" {
		d.name.CompareAndSwap(nil, &name)
	}
}

// otherDatabases chooses the error of a call that has met nodes of other databases.
type otherDatabases struct {
	refusal   *Error   // the last of theirs
	refusedBy []string // the endpoints that have sent one
	elsewhere error    // the last failure of any other kind
}

// report takes the failure of an attempt, and returns the error with which the call would end now.
// A refusal by the client's own database says most, and silence says least.
func (o *otherDatabases) report(failure error, hasPosition bool, endpoints []string) error {
	if refusal, ok := errors.AsType[*Error](failure); ok && refusal.Code == v1.CodeOtherDatabase {
		o.refusal = refusal
		o.refusedBy = append(o.refusedBy, refusal.Endpoint)
	} else {
		o.elsewhere = failure
	}

	switch {
	case o.refusal == nil:
		return failure
	case errors.Is(o.elsewhere, ErrUnreachable):
		return fmt.Errorf("%w; and %w", o.refusal, o.elsewhere)
	case o.elsewhere != nil:
		return o.elsewhere
	case hasPosition && o.allRefused(endpoints):
		return lostPosition(o.refusal)
	}
	return o.refusal
}

// allRefused is false while an endpoint has not been asked, as when the client passes over one that hung.
func (o *otherDatabases) allRefused(endpoints []string) bool {
	for _, endpoint := range endpoints {
		if !slices.Contains(o.refusedBy, endpoint) {
			return false
		}
	}
	return true
}

// lostPosition is the error for a position when only other databases answer.
func lostPosition(refusal *Error) *Error {
	lost := *refusal
	lost.Problem = v1.Problem{Status: http.StatusConflict, Code: v1.CodeHistoryMismatch, Detail: refusal.Detail, Fix: refusal.Fix, RequestID: refusal.RequestID}
	return &lost
}

// hasPosition reports whether the caller has named a place in the log of one cluster.
func (k call) hasPosition() bool {
	return k.query.Has("cluster_id") || k.path == feedPath && k.query.Has("after")
}

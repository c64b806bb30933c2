package client

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

// ErrNodeTooOld means that a node did not understand a request, and is of an older version than this
// client. The error names that version, and also wraps the node's refusal.
var ErrNodeTooOld = errors.New("the node is too old for this request")

// ownMinor is the second number of this client's version.
const ownMinor = 11

// versionPatience limits the wait for a node's version, which only improves an error.
const versionPatience = 2 * time.Second

// explainRefusal adds ErrNodeTooOld to a refusal if the node's version accounts for it.
func (c *Client) explainRefusal(ctx context.Context, refusal *Error, answer http.Header) error {
	if !notUnderstood(refusal) {
		return refusal
	}
	version := c.versionOf(ctx, refusal.Endpoint, answer.Get(v1.HeaderNode))
	if !tooOld(version) {
		return refusal
	}
	return fmt.Errorf("%w: %s has version %s; upgrade it: %w", ErrNodeTooOld, refusal.Endpoint, version, refusal)
}

// notUnderstood reports whether a refusal may be about something that a later version has added.
func notUnderstood(refusal *Error) bool {
	switch refusal.Code {
	case v1.CodeRouteNotFound, v1.CodeMethodNotAllowed, v1.CodeUnknownParameter, v1.CodeUnsupportedMediaType, assertion.CodeUnknownField:
		return true
	default:
		return false
	}
}

// versionOf returns the version of a node, or "" if the endpoint does not tell, as for an API key with a scope.
// The node is looked up by its name, since a load balancer may pass this request to another one.
func (c *Client) versionOf(ctx context.Context, endpoint, node string) string {
	if node == "" {
		return ""
	}
	var status v1.Cluster
	if err := c.try(InScope(ctx, ""), endpoint, versionPatience, call{method: http.MethodGet, path: "/v1/cluster", forVersion: true}, &status); err != nil {
		return ""
	}
	for _, member := range status.Members {
		if member.Node == node {
			return member.Version
		}
	}
	return ""
}

// tooOld reports whether a version is lower than this client's. It is false for one that does not begin with two numbers.
func tooOld(version string) bool {
	var major, minor int
	if _, err := fmt.Sscanf(version, "%d.%d", &major, &minor); err != nil {
		return false
	}
	return major == 0 && minor < ownMinor
}

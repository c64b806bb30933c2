package client

import (
	"cmp"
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

// Nodes of version 0.5 understand every request of this client but those in laterParameters, and those of 0.4 know every lens.
const minorForRequests, minorForLenses = 5, 4

// laterParameters are the query parameters that came after version 0.5, by their path and name, each with the last
// version that refuses it.
var laterParameters = map[[2]string]string{
	{batchPath, standingParameter}:  "0.6",
	{batchPath, conditionParameter}: "0.7",
	{batchPath, clusterParameter}:   "0.7",
	{"/v1/answer", "previously"}:    "0.7",
}

// versionPatience limits the wait for a node's version, which only improves an error.
const versionPatience = 2 * time.Second

// explainRefusal adds ErrNodeTooOld to a refusal if the node's version accounts for it.
func (c *Client) explainRefusal(ctx context.Context, path string, refusal *Error, answer http.Header) error {
	if !notUnderstood(refusal, answer) {
		return refusal
	}
	version := c.versionOf(ctx, refusal.Endpoint, answer.Get(v1.HeaderNode))
	if version == "" && cannotPlanForgetting(path, refusal) {
		version = "0.4 or older"
	}
	last := laterParameters[[2]string{path, refusal.Field}]
	if last != "" && refusal.Code == v1.CodeUnknownParameter {
		version = cmp.Or(version, last+" or older")
	} else if !tooOld(version, refusal.Code) {
		return refusal
	}
	return fmt.Errorf("%w: %s has version %s; upgrade it: %w", ErrNodeTooOld, refusal.Endpoint, version, refusal)
}

// notUnderstood reports whether a refusal may be about something that a later version has added.
func notUnderstood(refusal *Error, answer http.Header) bool {
	switch refusal.Code {
	case v1.CodeRouteNotFound, v1.CodeMethodNotAllowed, v1.CodeUnknownParameter, v1.CodeUnknownLens, v1.CodeUnsupportedMediaType, assertion.CodeUnknownField:
		return true
	case v1.CodeNotFound: // before version 0.3, this was the code for an unknown route, and no answer named its cluster
		return answer.Get(v1.HeaderNode) != "" && answer.Get(v1.HeaderCluster) == ""
	default:
		return false
	}
}

// cannotPlanForgetting reports whether a refusal is one that only nodes before version 0.5 give.
func cannotPlanForgetting(path string, refusal *Error) bool {
	return path == "/v1/forget/prepare" && refusal.Code == assertion.CodeUnknownField && refusal.Field == "records"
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

// tooOld reports whether a version accounts for a refusal. It is false for one that does not begin with two numbers.
func tooOld(version, code string) bool {
	var major, minor int
	if _, err := fmt.Sscanf(version, "%d.%d", &major, &minor); err != nil {
		return false
	}
	if code == v1.CodeUnknownLens {
		return major == 0 && minor < minorForLenses
	}
	return major == 0 && minor < minorForRequests
}

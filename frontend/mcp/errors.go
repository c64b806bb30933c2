package mcp

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/guard/auth"
)

// maxErrorBytes bounds an error, which may quote what the caller sent.
const maxErrorBytes = 1000

// explain says what went wrong and which call to make next.
func (t tool) explain(err error) string { return errorText(err) + "\nNext: " + t.nextStep(err) }

// errorText leaves out the request id and endpoint unless the node is at fault.
func errorText(err error) string {
	text := err.Error()
	if refusal, ok := errors.AsType[*client.Error](err); ok && refusal.Status < http.StatusInternalServerError {
		text = strings.Replace(text, refusal.Error(), refusal.Problem.Error(), 1)
	}
	return oneLine(shorten(text, maxErrorBytes))
}

func (t tool) nextStep(err error) string {
	refusal, refused := errors.AsType[*client.Error](err)
	switch {
	case errors.Is(err, errNoNode), errors.Is(err, client.ErrUnreachable), errors.Is(err, context.DeadlineExceeded):
		return "ask the user to start a node (stemedb serve) or to check --url, then call " + t.name + " again"
	case errors.Is(err, client.ErrNodeTooOld):
		return "ask the user to upgrade the node, then call " + t.name + " again"
	case errors.Is(err, errNotOwner), errors.Is(err, client.Code(v1.CodeNotOwner)):
		return "to disagree, call state with your own value and source"
	case !refused:
	case refusal.Code == v1.CodeSearchDisabled, refusal.Code == v1.CodeSearchUnavailable:
		return "describe {} lists the predicates; find and ask work without the search index"
	case refusal.Code == v1.CodeHistoryExpired:
		return "call " + t.name + " again with a later " + refusal.Field + " or none; tell the user that the earlier answer is no longer known"
	case refusal.Code == v1.CodeErased:
		return "do not store it again in any form; tell the user that an administrator has erased it"
	case refusal.Code == v1.CodeOutOfScope && refusal.Field == auth.FieldClass:
		return "call " + t.name + " again with a source_class that this API key allows"
	case refusal.Code == v1.CodeOutOfScope && refusal.Field == auth.FieldSource:
		return "do not cite a source that has not said this; tell the user that this API key may not speak for the source"
	case refusal.Code == v1.CodeOutOfScope:
		return "describe {} shows what this API key can see"
	case refusal.Code == v1.CodeBadCursor:
		return "call " + t.name + " again without cursor"
	case refusal.Status == http.StatusUnauthorized, refusal.Status == http.StatusForbidden:
		return "ask the user for an API key that may do this (STEMEDB_API_KEY), then call " + t.name + " again"
	case refusal.Status == http.StatusNotFound:
		return "take the hash from the answer to a call like ask " + askExample
	case refusal.Status == http.StatusTooManyRequests, refusal.Status >= http.StatusInternalServerError:
		return fmt.Sprintf("call %s again in %.0f s", t.name, max(refusal.RetryAfter.Seconds(), 1))
	}
	return "a call like " + t.name + " " + t.example
}

// outOfScope reports whether a route has refused a key that is restricted to some subjects.
func outOfScope(err error) bool { return errors.Is(err, client.Code(v1.CodeOutOfScope)) }

package client

import (
	"context"
	"errors"
	"net/http"
	"net/url"

	v1 "github.com/stemedb/stemedb/api/v1"
)

// ErrScopeIgnored is met while a cluster is being upgraded. A write may have been stored all the same.
var ErrScopeIgnored = errors.New("the node is older than version 0.3 and cannot keep to a scope; upgrade it")

type scopeKey struct{}

// InScope returns a context in which reads, and the warnings on writes, keep to the subjects with a
// prefix, as they do for an API key with that prefix. An empty prefix is no restriction.
func InScope(ctx context.Context, prefix string) context.Context {
	return context.WithValue(ctx, scopeKey{}, prefix)
}

func passScope(req *http.Request) {
	if prefix, _ := req.Context().Value(scopeKey{}).(string); prefix != "" {
		req.Header.Set(v1.HeaderScope, url.PathEscape(prefix))
	}
}

// scopeIgnored reports whether an answer may tell of subjects outside the scope of its request.
func scopeIgnored(req *http.Request, resp *http.Response) bool {
	return resp.StatusCode/100 == 2 && resp.Header.Get(v1.HeaderScope) != req.Header.Get(v1.HeaderScope)
}

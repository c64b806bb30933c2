package client

import (
	"context"
	"net/http"
	"net/url"

	v1 "github.com/stemedb/stemedb/api/v1"
)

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

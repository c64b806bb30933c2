package api

import (
	"context"

	"github.com/stemedb/stemedb/api/v1"
)

type handOverKey struct{}

// HandOver returns a context in which an in-process GET /v1/query stores its answer in
// into, and sends an empty object. For a thousand claims, encoding and decoding the JSON
// costs more than finding the answer. Everything else about the request is unchanged.
func (s *Server) HandOver(ctx context.Context, into *v1.QueryResponse) context.Context {
	return context.WithValue(ctx, handOverKey{}, into)
}

// handOver returns what is left to send of a body.
func handOver(ctx context.Context, body any) any {
	into, wanted := ctx.Value(handOverKey{}).(*v1.QueryResponse)
	if answer, ok := body.(*v1.QueryResponse); ok && wanted {
		*into = *answer
		return struct{}{}
	}
	return body
}

package basis

import (
	"context"
	"reflect"
	"slices"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
)

// Reading a file, keeping its source's settings and comparing it all ask for the source's imports and
// claims. A ClusterLookup reads the first page of each once, which for a small source is everything.

// sourceCache has what was read of one source. Each page is nil until it is needed.
type sourceCache struct {
	source  assertion.Hash
	imports *v1.ImportsResponse
	claims  *v1.QueryResponse
}

// CacheReadsOf makes Imports and Query keep their answers about one source, until Forget is called.
// Calling it again for the same source changes nothing.
func (b *ClusterLookup) CacheReadsOf(source assertion.Hash) {
	if !b.caches(&source) {
		b.cache = &sourceCache{source: source}
	}
}

// Forget drops the cached imports and claims, so that the next reads see the cluster as it is then.
func (b *ClusterLookup) Forget() {
	if b.cache != nil {
		b.cache = &sourceCache{source: b.cache.source}
	}
}

func (b *ClusterLookup) caches(source *assertion.Hash) bool {
	return b.cache != nil && source != nil && *source == b.cache.source
}

// Imports is that of the Node. The caller must not change the answer.
func (b *ClusterLookup) Imports(ctx context.Context, source *assertion.Hash, cursor string, limit int) (_ *v1.ImportsResponse, err error) {
	if !b.caches(source) || cursor != "" || limit != ImportsPerPage {
		return b.Node.Imports(ctx, source, cursor, limit)
	}
	if b.cache.imports == nil {
		b.cache.imports, err = b.Node.Imports(ctx, source, cursor, limit)
	}
	return b.cache.imports, err
}

// Query is that of the Node, except that it may return all claims of a small source, whatever the limit.
func (b *ClusterLookup) Query(ctx context.Context, q client.Query) (*v1.QueryResponse, error) {
	wholeSource := client.Query{Source: q.Source, Agent: q.Agent, IncludeRetracted: true, Limit: q.Limit}
	if reflect.DeepEqual(q, wholeSource) {
		claims, cached, err := b.cachedClaims(ctx, q.Source, q.Agent)
		if cached || err != nil {
			return &v1.QueryResponse{Assertions: claims}, err
		}
	}
	return b.Node.Query(ctx, q)
}

// cachedClaims returns a copy of all claims that an agent, or anybody if it is nil, has made on a source.
// It reports false if the source is too large for that, or has claims of other keys. Only the node knows
// whether those keys are predecessors of the agent.
func (b *ClusterLookup) cachedClaims(ctx context.Context, source *assertion.Hash, agent *assertion.AgentID) (_ []v1.Assertion, cached bool, _ error) {
	if !b.caches(source) {
		return nil, false, nil
	}
	// The imports are read first, so that their log index and their edition are not newer than the claims.
	imports, err := b.Imports(ctx, source, "", ImportsPerPage)
	if err != nil {
		return nil, false, err
	}
	if slices.ContainsFunc(imports.Imports, func(made v1.Import) bool { return made.Added > v1.MaxLimit }) {
		return nil, false, nil
	}
	if b.cache.claims == nil {
		b.cache.claims, err = b.Node.Query(ctx, client.Query{Source: source, IncludeRetracted: true, Limit: v1.MaxLimit})
	}
	if err != nil || b.cache.claims.NextCursor != "" {
		return nil, false, err
	}
	all := b.cache.claims.Assertions
	if agent != nil && slices.ContainsFunc(all, func(a v1.Assertion) bool { return !a.Signed().HasSigner(*agent) }) {
		return nil, false, nil
	}
	return slices.Clone(all), true, nil
}

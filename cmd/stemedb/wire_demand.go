package main

import (
	"context"
	"net/http"
	"strings"
	"sync"

	"github.com/stemedb/stemedb/api/httpapi"
	"github.com/stemedb/stemedb/frontend/mcp"
	"github.com/stemedb/stemedb/internal/load/demand"
	"github.com/stemedb/stemedb/internal/process/localnode"
	"github.com/stemedb/stemedb/node"
	"github.com/stemedb/stemedb/query/find"
)

// keepDerived keeps the search index and the list of disputes current: on a server at once, and on an
// embedded node from when a lasting user asks for it. Until then, requests have them built. It must be
// called before an embedded node announces itself. stop waits for the work to end.
func (p *process) keepDerived(server *httpapi.Server, n *node.Node) (stop func()) {
	if p.demand == nil {
		return server.FollowDisputes(nil)
	}
	p.demand.Offer(demand.Truth, n.TruthWork())
	p.demand.Offer(demand.Disputes, server.DisputesWork())
	if p.search != nil {
		p.demand.Offer(demand.Search, find.SearchWork(p.search))
	}
	ctx, cancel := context.WithCancel(context.Background())
	var waiting sync.WaitGroup
	waiting.Go(func() {
		if p.private.WaitLasting(ctx) == nil {
			p.demand.Keep()
		}
	})
	waiting.Go(func() {
		select {
		case <-p.demand.Kept():
			p.search.Need()
		case <-ctx.Done():
		}
	})
	stopDisputes := server.FollowDisputes(p.demand.Kept())
	return func() {
		cancel()
		waiting.Wait()
		p.demand.Stop()
		stopDisputes()
	}
}

// onDemand lets the requests to an embedded node wait for what they need. The console, MCP and watches
// are lasting users, whichever program has started the node.
func (p *process) onDemand(next http.Handler) http.Handler {
	if p.demand == nil {
		return next
	}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var waived []demand.Part
		switch path := r.URL.Path; {
		case strings.HasPrefix(path, "/console"), strings.HasPrefix(path, mcp.Path), path == "/v1/watch":
			p.demand.Keep()
		case (path == "/v1/query" || strings.HasPrefix(path, "/v1/concepts/")) && r.Header.Get(localnode.HeaderNoSuggestions) != "":
			waived = append(waived, demand.Search)
		}
		next.ServeHTTP(w, r.WithContext(p.demand.Serve(r.Context(), waived...)))
	})
}

package main

import (
	"context"
	"net/http"
	"sync"

	"github.com/stemedb/stemedb/api/httpapi"
	"github.com/stemedb/stemedb/internal/load/demand"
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

// onDemand lets the requests to an embedded node wait for what they need.
func (p *process) onDemand(next http.Handler) http.Handler {
	if p.demand == nil {
		return next
	}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		next.ServeHTTP(w, r.WithContext(p.demand.Serve(r.Context())))
	})
}

// lasting marks a front end as a lasting user of an embedded node, whichever program has started that.
func lasting(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		demand.Keep(r.Context())
		next.ServeHTTP(w, r)
	})
}

package main

import (
	"context"
	"errors"
	"path/filepath"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/stemedb/stemedb/api/httpapi"
	"github.com/stemedb/stemedb/index/search"
	"github.com/stemedb/stemedb/node"
	"github.com/stemedb/stemedb/node/datadir"
	"github.com/stemedb/stemedb/node/disk"
)

// searchStopTimeout is short because the search index loses nothing if it is abandoned.
const searchStopTimeout = time.Second

// startSearch lets a search index follow the node, unless search is switched off.
func (p *process) startSearch(n *node.Node, server *httpapi.Server, registry prometheus.Registerer) {
	s := p.settings.Search
	if !s.Enabled {
		return
	}
	if p.private != nil {
		s.Embedding.Locate = p.private.ModelURL
	}
	p.search = search.Start(n, search.Config{
		Dir: filepath.Join(p.settings.Node.DataDir, datadir.SearchFolder), Logger: p.log, PurgeIndex: n.PurgeIndex, Erasing: n.Erasing,
		Tail: server.Tail(), Budget: server.Budget(),
		OnDemand: p.demand != nil, Embedder: s.Embedding, Lost: func() bool { return errors.Is(n.Files().Check(), disk.ErrLost) },
	})
	registry.MustRegister(p.search)
}

// searches is node.Config.Searches.
func (d *derived) searches(logIndex uint64) bool {
	select {
	case <-d.opened:
		return d.search.Reached(logIndex)
	default:
		return false
	}
}

func (p *process) stopSearch() {
	ctx, cancel := context.WithTimeout(context.Background(), searchStopTimeout)
	defer cancel()
	p.search.Stop(ctx)
}

package main

import (
	"context"
	"path/filepath"
	"sync"
	"time"

	"github.com/stemedb/stemedb/api/httpapi"
	"github.com/stemedb/stemedb/internal/files/cachefile"
	"github.com/stemedb/stemedb/internal/version"
	"github.com/stemedb/stemedb/node"
	"github.com/stemedb/stemedb/node/datadir"
)

// A node that stops waits for its caches for up to cacheStopTimeout, and not at all once its disk is in
// trouble. It loses no data by giving up on them.
const (
	cacheStopTimeout = 10 * time.Second
	cacheStopPoll    = 100 * time.Millisecond
)

// keepCaches lets the disputes and the proofs continue where they were before a restart. It must be
// called before the server is attached. stop saves them a last time.
func (p *process) keepCaches(server *httpapi.Server, n *node.Node) (stop func()) {
	disputes := filepath.Join(p.settings.Node.DataDir, datadir.DisputesFile)
	proofs := filepath.Join(p.settings.Node.DataDir, datadir.ProofsFile)
	caches := map[string]cachefile.Cache{
		disputes: server.CacheDisputes(disputes, version.Number()+" "+version.Commit()),
		proofs:   server.CacheProofs(proofs),
	}
	writable := func() bool { return n.DiskTrouble() == nil && n.Files().Check() == nil }
	running, end := context.WithCancel(context.Background())
	saving, giveUp := context.WithCancel(context.Background())
	var keepers sync.WaitGroup
	for path, cache := range caches {
		keepers.Go(func() {
			keeper := cachefile.Keeper{Cache: cache, Path: path, Writable: writable, Logger: p.log}
			keeper.Run(running)
			keeper.Save(saving)
		})
	}
	return func() {
		defer giveUp()
		end()
		awaitCaches(&keepers, n)
	}
}

func awaitCaches(keepers *sync.WaitGroup, n *node.Node) {
	saved := make(chan struct{})
	go func() {
		keepers.Wait()
		close(saved)
	}()
	for deadline := time.Now().Add(cacheStopTimeout); time.Now().Before(deadline); {
		select {
		case <-saved:
			return
		case <-time.After(cacheStopPoll):
		}
		if n.DiskTrouble() != nil {
			return
		}
	}
}

package main

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"github.com/stemedb/stemedb/api/httpapi"
	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/index"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/load/timing"
	"github.com/stemedb/stemedb/node"
)

// rootKeyRetry is the pause before the root key is tried again, for example
// while there is no leader.
const rootKeyRetry = 50 * time.Millisecond

// awaitingRootKey is a store that is not ready before the cluster has its root key: whoever
// waits for a new cluster uses that key next.
type awaitingRootKey struct {
	store
	there *atomic.Bool
}

// Ready implements httpapi.Store.
func (s awaitingRootKey) Ready(ctx context.Context) v1.Readiness {
	r, check := s.store.Ready(ctx), v1.Check{Name: "root key", OK: s.there.Load()}
	if !check.OK {
		check.Detail = "the node has not seen the root API key in the log yet: that takes a leader"
	}
	return v1.Readiness{Ready: r.Ready && check.OK, Checks: append(r.Checks, check)}
}

// ensureRootKey makes the cluster's first admin key in the background, if the
// settings give its secret and the cluster has no key named root. Of nodes that
// try at once, one makes it: the log takes one first revision of an id. It returns
// the node as the API is to see it, and a function that ends the attempt.
func (p *process) ensureRootKey(ctx context.Context, n *node.Node) (_ httpapi.Store, stop func()) {
	if p.settings.RootAPIKey == "" {
		return store{n}, func() {}
	}
	var there atomic.Bool
	ctx, cancel := context.WithCancel(ctx)
	var done sync.WaitGroup
	done.Go(func() {
		for {
			made, err := makeRootKey(ctx, n, p.settings.RootAPIKey)
			if err == nil {
				there.Store(true)
				p.log.Info("the root API key is there", "key", auth.RootID, "made_here", made)
				return
			}
			p.log.Debug("the root API key cannot be made yet", "error", err)
			if timing.Sleep(ctx, rootKeyRetry) != nil {
				return
			}
		}
	})
	return awaitingRootKey{store{n}, &there}, func() { cancel(); done.Wait() }
}

// makeRootKey returns once this node's state has the root key.
func makeRootKey(ctx context.Context, n *node.Node, secret string) (made bool, err error) {
	// The local state first: after a restart it has the key, and no leader is needed.
	if found, err := hasRootKey(n.ReadAccess(ctx)); found || err != nil {
		return false, err
	}
	if found, err := hasRootKey(n.Read(ctx, cluster.Consistency{Level: cluster.Linearizable})); found || err != nil {
		return false, err
	}
	result, err := n.Write(ctx, cluster.Caller{}, &assertion.APIKey{
		ID: auth.RootID, Revision: 1, Name: "made from STEMEDB_ROOT_API_KEY", Role: assertion.RoleAdmin,
		Secret: auth.HashSecret(secret), CreatedAt: uint64(max(time.Now().Unix(), 0)),
	})
	if err != nil {
		return false, err
	}
	return result.Results[0].Outcome == cluster.Created, n.WaitApplied(ctx, result.Index)
}

// hasRootKey takes the result of a read, and closes its view.
func hasRootKey(view *index.View, err error) (bool, error) {
	if err != nil {
		return false, err
	}
	_, err = view.APIKey(auth.RootID)
	if errors.Is(err, cluster.ErrNotFound) {
		return false, view.Close()
	}
	return err == nil, errors.Join(err, view.Close())
}

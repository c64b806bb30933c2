package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/stemedb/stemedb/api/httpapi"
	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/internal/load/timing"
	"github.com/stemedb/stemedb/internal/process/exitcode"
)

// keyWatchPause is the least time between two looks for API keys.
const keyWatchPause = 50 * time.Millisecond

// errHasAPIKeys ends a node that is open by default.
var errHasAPIKeys = errors.New("this database has API keys, but auth-enabled is not set: " +
	"start the node with --auth-enabled (STEMEDB_AUTH_ENABLED=true) or a root key to require them, or with --auth-enabled=false to serve without them")

// openByDefault is the store of a node whose settings neither require API keys nor waive them. Such a node is for
// a database without keys. It stores none, and stops serving once the database has one, whether that was there at
// the start or arrives from another node.
type openByDefault struct {
	httpapi.Store
	// known is set once the node has seen a state of its database, and hasKeys once such a state had API keys.
	known, hasKeys atomic.Bool
	// ended gets the error with which the process must end.
	ended chan error
}

func newOpenByDefault() *openByDefault { return &openByDefault{ended: make(chan error, 1)} }

// guard returns the store as the API is to see it, and watches it for API keys until stop is called.
func (o *openByDefault) guard(ctx context.Context, s httpapi.Store) (_ httpapi.Store, stop func()) {
	o.Store = s
	ctx, cancel := context.WithCancel(ctx)
	var done sync.WaitGroup
	done.Go(func() { o.watch(ctx) })
	return o, func() { cancel(); done.Wait() }
}

func (o *openByDefault) watch(ctx context.Context) {
	for !o.hasKeys.Load() {
		applied, err := o.look(o.ReadAccess(ctx))
		if err == nil {
			_ = o.WaitApplied(ctx, applied+1) // an idle node is not woken; after an error it looks again
		}
		if timing.Sleep(ctx, keyWatchPause) != nil {
			return
		}
	}
}

// look takes the result of a read, checks its view and closes it. It returns the view's log index.
func (o *openByDefault) look(view httpapi.View, err error) (applied uint64, _ error) {
	if err != nil {
		return 0, err
	}
	applied = view.Applied().Index
	err = o.check(view)
	return applied, errors.Join(err, view.Close())
}

// check refuses a state that has API keys, and has the process end.
func (o *openByDefault) check(view httpapi.View) error {
	keys, err := view.APIKeys()
	if err != nil {
		return err
	}

	if slices.ContainsFunc(keys, locksDatabase) && !o.hasKeys.Swap(true) {
		o.ended <- &exitcode.Error{Code: exitUsage, Err: errHasAPIKeys}
	}
	if view.Applied().Index > 0 {
		o.known.Store(true)
	}
	return o.refusal()
}

// refusal sends clients to another node once this one has seen API keys.
func (o *openByDefault) refusal() error {
	if o.hasKeys.Load() {
		return fmt.Errorf("%w: %w", cluster.ErrStopping, errHasAPIKeys)
	}
	return nil
}

// locksDatabase is false only for the keys that embedded mode makes for itself.
func locksDatabase(key *assertion.APIKey) bool {
	return key.Name != privateKeyName || key.Role != assertion.RoleAdmin
}

// mayServe returns nil if the node knows that its database has no API keys.
func (o *openByDefault) mayServe(ctx context.Context) error {
	if o.known.Load() {
		return o.refusal()
	}

	applied, err := o.look(o.ReadAccess(ctx)) // which a node refuses until it has caught up after joining
	if err == nil && applied == 0 {
		_, err = o.look(o.Store.Read(ctx, cluster.Consistency{Level: cluster.Linearizable}))
	}
	return err
}

// Read implements httpapi.Store. It checks the very state that answers, which the watch may not have seen yet.
func (o *openByDefault) Read(ctx context.Context, c cluster.Consistency) (httpapi.View, error) {
	view, err := o.Store.Read(ctx, c)
	if err != nil {
		return nil, err
	}
	if err := o.check(view); err != nil {
		return nil, errors.Join(err, view.Close())
	}
	return view, nil
}

// Ready implements httpapi.Store.
func (o *openByDefault) Ready(ctx context.Context) v1.Readiness {
	r := o.Store.Ready(ctx)
	if !r.Ready {
		return r
	}

	if _, err := o.look(o.ReadAccess(ctx)); err != nil {
		r.Ready, r.Checks = false, append(r.Checks, v1.Check{Name: "authentication", Detail: err.Error()})
	}
	return r
}

// Write implements httpapi.Store. It refuses API keys, be they new or restored, because they would protect nothing.
func (o *openByDefault) Write(ctx context.Context, caller cluster.Caller, entries ...assertion.Entry) (cluster.WriteResult, error) {
	for _, entry := range entries {
		if admitted, ok := entry.(*assertion.Admitted); ok {
			entry = admitted.Entry
		}
		if key, ok := entry.(*assertion.APIKey); ok && locksDatabase(key) {
			return cluster.WriteResult{}, &fault.Error{Code: v1.CodeForbidden, Detail: "this node checks no API keys, so a key would protect nothing",
				Fix: "to lock it, restart it with a secret from `openssl rand -hex 32` in STEMEDB_ROOT_API_KEY, and use that as your API key; " +
					"to store keys without checking them, restart it with --auth-enabled=false"}
		}
	}
	return o.Store.Write(ctx, caller, entries...)
}

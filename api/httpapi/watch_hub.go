package httpapi

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"runtime/debug"
	"sync"
	"time"

	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/load/timing"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/changes"
)

// watchHub waits for the log on behalf of all watches that have caught up. It wakes one only if that has an
// event, a heartbeat to send, or a reason to end. Its goroutine runs from when the first watch joins until the
// last one leaves.
type watchHub struct {
	server     *Server
	store      Store
	dispatcher *changes.Dispatcher
	cancel     context.CancelFunc
	running    sync.WaitGroup

	// checkedKeys and checkedAt are the keyring and the second of the last check of API keys.
	checkedKeys *auth.Keyring
	checkedAt   uint64

	mu sync.Mutex
	// due says until when each sleeping watch sleeps at most. None of those times is before firstDue.
	due      map[*watch]time.Time
	firstDue time.Time
	// withKey has the requests of the watches that have an API key or a session.
	withKey map[*watch]*http.Request
}

// currentHub holds a server's watchHub while watches use it.
type currentHub struct {
	mu      sync.Mutex
	hub     *watchHub
	watches int
}

// join returns the hub for a watch that has read the log, and starts it if there is none.
func (c *currentHub) join(w *watch) *watchHub {
	c.mu.Lock()
	defer c.mu.Unlock()

	if c.hub == nil {
		c.hub = startHub(w)
	}
	c.watches++
	c.hub.add(w)
	return c.hub
}

// leave is the end of a watch that has joined. The last one stops the hub and waits for it.
func (c *currentHub) leave(w *watch) {
	w.hub.remove(w)

	c.mu.Lock()
	c.watches--
	last := c.watches == 0
	if last {
		c.hub = nil
	}
	c.mu.Unlock()

	if last {
		w.hub.cancel()
		w.hub.running.Wait()
	}
}

func startHub(first *watch) *watchHub {
	ctx, cancel := context.WithCancel(context.Background())
	h := &watchHub{
		server: first.server, store: first.call.store, dispatcher: changes.NewDispatcher(&first.Watch), cancel: cancel,
		due: map[*watch]time.Time{}, withKey: map[*watch]*http.Request{},
	}
	h.running.Go(func() { h.run(ctx) })
	return h
}

func (h *watchHub) add(w *watch) {
	h.mu.Lock()
	defer h.mu.Unlock()

	if w.call.key != nil {
		h.withKey[w] = w.call.Request()
	}
}

func (h *watchHub) remove(w *watch) {
	h.dispatcher.Unsubscribe(&w.Watch)

	h.mu.Lock()
	defer h.mu.Unlock()

	delete(h.due, w)
	delete(h.withKey, w)
}

// wakeAt has a watch woken at the first commit or check from a time on. It replaces the watch's previous time.
func (h *watchHub) wakeAt(w *watch, due time.Time) {
	h.mu.Lock()
	defer h.mu.Unlock()

	if len(h.due) == 0 || due.Before(h.firstDue) {
		h.firstDue = due
	}
	h.due[w] = due
}

func (h *watchHub) run(ctx context.Context) {
	for more := false; ctx.Err() == nil; {
		var err error
		more, err = h.step(ctx, more)
		if err != nil && ctx.Err() == nil { // each watch looks for itself, and ends if it finds the same
			h.server.config.Logger.Debug("watches read the feed by themselves", "error", err)
			h.dispatcher.EndSubscriptions()
			_ = timing.Sleep(ctx, leaderPause) // the loop notices its end
		}
		h.wakeDue()
	}
}

// step dispatches a page of the feed. Unless the last step has left more, it first waits for the log to grow, for
// freshnessCheck at most. It turns a panic into an error, as a request would.
func (h *watchHub) step(ctx context.Context, leftMore bool) (more bool, err error) {
	defer func() {
		if cause := recover(); cause != nil {
			err = fmt.Errorf("panic: %v", cause)
			h.server.config.Logger.Error("the feed could not be read for watches", "error", err, "stack", string(debug.Stack()))
		}
	}()

	unread := leftMore
	if !unread {
		unread, err = h.awaitCommit(ctx)
		if err != nil {
			return false, err
		}
	}
	if err := h.store.Behind(); err != nil {
		return false, err
	}
	if err := h.wakeRefused(ctx); err != nil {
		return false, err
	}
	if !unread {
		return false, nil
	}

	options := query.Options{Consistency: cluster.Consistency{Level: cluster.Local}, At: h.server.now()}
	err = h.server.engine.With(ctx, options, func(r query.Reader) (err error) {
		more, err = h.dispatcher.Advance(r)
		return err
	})
	return more, err
}

func (h *watchHub) awaitCommit(ctx context.Context) (committed bool, err error) {
	ctx, cancel := context.WithTimeout(ctx, freshnessCheck)
	defer cancel()

	err = h.store.WaitApplied(ctx, h.dispatcher.Index()+1)
	if errors.Is(err, cluster.ErrMinIndex) {
		return false, nil
	}
	return err == nil, err
}

// wakeRefused wakes the watches whose API key or session no longer holds, so that they end. It looks when the node
// has read its keys again, and once a second for those that expire or are signed out.
func (h *watchHub) wakeRefused(ctx context.Context) error {
	h.mu.Lock()
	none := len(h.withKey) == 0
	h.mu.Unlock()
	if none {
		return nil
	}

	state, err := h.server.accessState(ctx)
	if err != nil {
		return err
	}
	now := h.server.now()
	if state.ring == h.checkedKeys && now == h.checkedAt {
		return nil
	}
	h.checkedKeys, h.checkedAt = state.ring, now

	h.mu.Lock()
	requests := maps.Clone(h.withKey)
	h.mu.Unlock()
	for w, request := range requests {
		if err := h.checkKey(request, state.ring, now); err != nil {
			w.wake()
		}
	}
	return nil
}

// checkKey is Server.identify without asking the leader about an unknown secret, for which all watches would wait.
func (h *watchHub) checkKey(r *http.Request, ring *auth.Keyring, now uint64) error {
	if session, ok := r.Context().Value(sessionKey{}).(*auth.Session); ok {
		_, err := h.server.resume(r.Context(), session)
		return err
	}

	_, err := ring.Identify(presentedSecret(r), now)
	return err
}

// wakeDue wakes the watches whose time has come.
func (h *watchHub) wakeDue() {
	h.mu.Lock()
	defer h.mu.Unlock()

	now := time.Now()
	if now.Before(h.firstDue) {
		return
	}

	h.firstDue = now.Add(heartbeat)
	for w, due := range h.due {
		switch {
		case !now.Before(due):
			delete(h.due, w)
			w.wake()
		case due.Before(h.firstDue):
			h.firstDue = due
		}
	}
}

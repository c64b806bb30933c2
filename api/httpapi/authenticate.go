package httpapi

import (
	"context"
	"errors"
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/lens/trust"
)

// catchUpTimeout bounds how long the refusal of an unknown secret waits for a leader.
const catchUpTimeout = time.Second

// Identify returns the API key of a secret. Its errors are those of auth.Keyring.Identify,
// or say that the node cannot tell yet.
func (s *Server) Identify(ctx context.Context, secret string) (key *assertion.APIKey, err error) {
	err = s.lookUpSecret(ctx, auth.IDOf(secret), func(ring *auth.Keyring) (err error) {
		key, err = ring.Identify(secret, s.now())
		return err
	})
	return key, err
}

// identify returns the API key that a request acts as: that of its console session, or of the
// secret that it brings.
func (s *Server) identify(r *http.Request) (key *assertion.APIKey, err error) {
	if session, ok := r.Context().Value(sessionKey{}).(*auth.Session); ok {
		key, err = s.resume(r.Context(), session)
	} else if secret := presentedSecret(r); secret != "" {
		key, err = s.Identify(r.Context(), secret)
	} else {
		fix := "send one in " + v1.HeaderAPIKey + ", or as Authorization: Bearer"
		if r.URL.Path == "/docs" {
			fix += "; in a browser, sign in at /console first"
		}
		return nil, &fault.Error{Code: v1.CodeAPIKeyMissing, Field: v1.HeaderAPIKey, Detail: "the request has no API key", Fix: fix}
	}
	if err != nil {
		return nil, keyFault(err)
	}
	return key, nil
}

// lookUpSecret asks the keyring about a secret of the key id. Clients use a secret as soon as they have
// it, which may be before this node has heard of it, so an unknown one gets a second chance.
func (s *Server) lookUpSecret(ctx context.Context, id string, ask func(*auth.Keyring) error) error {
	state, err := s.accessState(ctx)
	if err != nil {
		return err
	}
	err = ask(state.ring)
	if !errors.Is(err, auth.ErrUnknownKey) || !auth.PossibleID(id) {
		return err
	}
	if _, err := s.refreshKeys(ctx, id, state.ring.Revision(id)); err != nil {
		return err
	}
	if state, err = s.accessState(ctx); err != nil {
		return err
	}
	return ask(state.ring)
}

// refreshKeys drops the keys that this node holds if a linearizable read finds a later revision of one
// of them. Anybody can cause that read, so it does not read all keys. It reports whether the read
// succeeded.
func (s *Server) refreshKeys(ctx context.Context, id string, revision uint64) (caughtUp bool, err error) {
	store, err := s.store()
	if err != nil {
		return false, err
	}
	ctx, cancel := context.WithTimeout(ctx, catchUpTimeout)
	defer cancel()
	view, err := store.Read(ctx, cluster.Consistency{Level: cluster.Linearizable})
	if err != nil {
		return false, nil // a node that is cut off goes by the keys that it has
	}
	key, err := view.APIKey(id)
	if err := view.Close(); err != nil {
		return false, err
	}
	switch {
	case errors.Is(err, cluster.ErrNotFound):
		return true, nil
	case err == nil && key.Revision > revision:
		s.forgetAccessState()
	}
	return err == nil, err
}

// accessStateAge is how long a node relies on the keys and the trust that it has
// read. A change takes effect on a node this long after the node has applied it, at
// most.
const accessStateAge = 250 * time.Millisecond

// accessCache caches the accessState. It also counts the watches of each sender, and holds the settings for
// company accounts.
type accessCache struct {
	company  auth.Company // set before the Store is attached
	cached   atomic.Pointer[accessState]
	watching watchers

	reading sync.Mutex // one request at a time reads the keys; guards the next two
	// ring was made from keys.
	keys []*assertion.APIKey
	ring *auth.Keyring
}

// ringOf returns the ring of some states of keys. It is made anew only if they have changed, which a View
// shows by returning other pointers.
func (a *accessCache) ringOf(keys []*assertion.APIKey) *auth.Keyring {
	if a.ring == nil || !slices.Equal(keys, a.keys) {
		a.keys, a.ring = keys, auth.NewKeyring(keys)
	}
	return a.ring
}

// accessState is the cluster's keys and the trust in agents as this node knows them.
type accessState struct {
	ring   *auth.Keyring
	scores *trust.Scores
	at     time.Time
}

// accessState is at most accessStateAge old.
func (s *Server) accessState(ctx context.Context) (*accessState, error) {
	fresh := func() *accessState {
		if cached := s.access.cached.Load(); cached != nil && time.Since(cached.at) < accessStateAge {
			return cached
		}
		return nil
	}
	if cached := fresh(); cached != nil {
		return cached, nil
	}
	s.access.reading.Lock()
	defer s.access.reading.Unlock()
	if cached := fresh(); cached != nil {
		return cached, nil
	}
	now := &accessState{at: time.Now()} // before the view, which may be older than the time after it
	err := s.viewingAccess(ctx, func(v View) error {
		keys, err := v.APIKeyStates()
		if err != nil {
			return err
		}
		now.ring = s.access.ringOf(keys)
		scores, err := s.engine.Scores(v)
		now.scores = scores.WithKeys(v.Keys())
		return err
	})
	if err != nil {
		return nil, err
	}
	s.access.cached.Store(now)
	return now, nil
}

// viewingAccess calls look with the view of Store.ReadAccess.
func (s *Server) viewingAccess(ctx context.Context, look func(View) error) error {
	store, err := s.store()
	if err != nil {
		return err
	}
	view, err := store.ReadAccess(ctx)
	if err != nil {
		return err
	}
	err = look(view)
	return errors.Join(err, view.Close())
}

// forgetAccessState makes the next request read the keys anew.
func (s *Server) forgetAccessState() {
	s.access.reading.Lock() // a reading that is under way may have an older view
	defer s.access.reading.Unlock()
	s.access.cached.Store(nil)
}

// trust is the trust in agents that this node had at most accessStateAge ago.
func (s *Server) trust(ctx context.Context) (*trust.Scores, error) {
	state, err := s.accessState(ctx)
	if err != nil {
		return nil, err
	}
	return state.scores, nil
}

// presentedSecret is the secret that a request brings, "" if none.
func presentedSecret(r *http.Request) string {
	if secret := r.Header.Get(v1.HeaderAPIKey); secret != "" {
		return secret
	}
	scheme, secret, _ := strings.Cut(r.Header.Get("Authorization"), " ")
	if strings.EqualFold(scheme, "Bearer") {
		return strings.TrimSpace(secret)
	}
	return ""
}

// keyFault is the refusal of a secret. An error that says nothing about the secret stays as it is.
func keyFault(err error) error {
	f := &fault.Error{Code: v1.CodeAPIKeyUnknown, Field: v1.HeaderAPIKey, Detail: err.Error(), Fix: "check the key; `stemectl keys list` shows those of the cluster"}
	switch {
	case errors.Is(err, auth.ErrRevokedKey):
		f.Code, f.Fix = v1.CodeAPIKeyRevoked, "ask an administrator for a new key"
	case errors.Is(err, auth.ErrExpiredKey):
		f.Code, f.Fix = v1.CodeAPIKeyExpired, "use the newer secret, or ask an administrator for a new key"
	case errors.Is(err, auth.ErrNoSession):
		f.Code, f.Field, f.Fix = v1.CodeAPIKeyMissing, "", "sign in again"
	case !errors.Is(err, auth.ErrUnknownKey):
		return err
	}
	return f
}

package api

import (
	"context"
	"errors"
	"net/http"
	"time"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/fault"
)

// catchUpTimeout bounds how long the refusal of an unknown secret waits for a leader.
const catchUpTimeout = time.Second

// Identify returns the API key of a secret. Its errors are those of auth.Keyring.Identify,
// or say that the node cannot tell yet.
func (s *Server) Identify(ctx context.Context, secret string) (key *assertion.APIKey, err error) {
	err = s.askKeys(ctx, auth.IDOf(secret), func(ring *auth.Keyring) (err error) {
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
	} else if secret := presented(r); secret != "" {
		key, err = s.Identify(r.Context(), secret)
	} else {
		return nil, &fault.Error{Code: v1.CodeAPIKeyMissing, Field: v1.HeaderAPIKey, Detail: "the request has no API key", Fix: "send one in " + v1.HeaderAPIKey + ", or as Authorization: Bearer"}
	}
	if err != nil {
		return nil, keyFault(err)
	}
	return key, nil
}

// askKeys asks the keyring about a secret of the key id. Clients use a secret as soon as they have
// it, which may be before this node has heard of it, so an unknown one gets a second chance.
func (s *Server) askKeys(ctx context.Context, id string, ask func(*auth.Keyring) error) error {
	state, err := s.accessState(ctx)
	if err != nil {
		return err
	}
	err = ask(state.ring)
	if !errors.Is(err, auth.ErrUnknownKey) || !auth.PossibleID(id) {
		return err
	}
	if _, err := s.catchUp(ctx, id, state.ring.Revision(id)); err != nil {
		return err
	}
	if state, err = s.accessState(ctx); err != nil {
		return err
	}
	return ask(state.ring)
}

// catchUp drops the keys that this node holds if a linearizable read finds a later revision of one
// of them. Anybody can cause that read, so it does not read all keys. It reports whether the read
// succeeded.
func (s *Server) catchUp(ctx context.Context, id string, revision uint64) (caughtUp bool, err error) {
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

package api

import (
	"context"
	"errors"
	"time"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/auth"
	"github.com/stemedb/stemedb/cluster"
)

// latestKeyTimeout bounds how long the refusal of an unknown secret waits for a leader.
const latestKeyTimeout = time.Second

// Identify returns the API key of a secret. Its errors are those of auth.Keyring.Identify,
// or say that the node cannot tell yet.
func (s *Server) Identify(ctx context.Context, secret string) (*assertion.APIKey, error) {
	standing, err := s.standing(ctx)
	if err != nil {
		return nil, err
	}
	key, err := standing.ring.Identify(secret, s.now())
	if errors.Is(err, auth.ErrUnknownKey) {
		return s.latestKey(ctx, auth.IDOf(secret)).Identify(secret, s.now())
	}
	return key, err
}

// OpenSession returns the secret in a token of auth.SealSession. No route of the API
// accepts such a token.
func (s *Server) OpenSession(ctx context.Context, token string) (string, error) {
	standing, err := s.standing(ctx)
	if err != nil {
		return "", err
	}
	secret, err := standing.ring.OpenSession(token, s.now())
	if id := auth.IDOfSession(token); errors.Is(err, auth.ErrNoSession) && id != "" {
		return s.latestKey(ctx, id).OpenSession(token, s.now())
	}
	return secret, err
}

// latestKey returns a keyring of one key, from a linearizable read: clients use a secret as soon as
// they have it, and this node may not have heard of it yet. Anybody can cause this read, so it does
// not read all keys. The ring is empty if there is no such key, or no answer in time.
func (s *Server) latestKey(ctx context.Context, id string) *auth.Keyring {
	ctx, cancel := context.WithTimeout(ctx, latestKeyTimeout)
	defer cancel()
	var key *assertion.APIKey
	err := s.viewing(ctx, cluster.Consistency{Level: cluster.Linearizable}, func(v View) (err error) {
		key, err = v.APIKey(id)
		return err
	})
	if err != nil {
		return auth.NewKeyring(nil)
	}
	return auth.NewKeyring([]*assertion.APIKey{key})
}

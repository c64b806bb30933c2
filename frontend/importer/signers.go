package importer

import (
	"context"
	"crypto/ed25519"
	"strings"

	"golang.org/x/sync/errgroup"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
)

const (
	// A new key costs two syncs. File systems merge syncs that wait at the same time.
	concurrentKeys = 64
	maxCachedKeys  = 10_000
)

// signers caches the keys of sources. It is not safe for concurrent use.
type signers struct {
	keyring *client.Keyring
	cache   map[string]ed25519.PrivateKey
}

func newSigners(keyring *client.Keyring) *signers {
	return &signers{keyring: keyring, cache: map[string]ed25519.PrivateKey{}}
}

// existing returns a function that finds the agent that signs for a source, or nil if it has no
// key yet. It creates none, and leaves it to keysFor to report a key that cannot be read.
func (s *signers) existing() func(source string) *assertion.AgentID {
	agents := map[string]*assertion.AgentID{}
	return func(source string) *assertion.AgentID {
		agent, seen := agents[source]
		if seen {
			return agent
		}
		if key, err := client.LoadKey(s.keyring.Path(source)); err == nil {
			agent = new(assertion.AgentOf(key))
		}
		if len(agents) > maxCachedKeys {
			clear(agents)
		}
		agents[strings.Clone(source)] = agent
		return agent
	}
}

// keysFor loads or creates the key of every source in some rows.
func (s *signers) keysFor(ctx context.Context, rows []MappedRow) (map[string]ed25519.PrivateKey, error) {
	keys := map[string]ed25519.PrivateKey{}
	for _, row := range rows {
		for _, u := range row.Claims {
			keys[u.Source] = s.cache[u.Source]
		}
	}
	var missing []string
	for source, key := range keys {
		if key == nil {
			missing = append(missing, source)
		}
	}
	loaded := make([]ed25519.PrivateKey, len(missing))
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(concurrentKeys)
	for i, source := range missing {
		group.Go(func() (err error) {
			if err = ctx.Err(); err == nil {
				loaded[i], err = s.keyring.Key(source)
			}
			return err
		})
	}
	if err := group.Wait(); err != nil {
		return nil, err
	}
	if len(s.cache) > maxCachedKeys {
		clear(s.cache)
	}
	for i, source := range missing {
		keys[source] = loaded[i]
		s.cache[strings.Clone(source)] = loaded[i] // not to keep the whole line in memory
	}
	return keys, nil
}

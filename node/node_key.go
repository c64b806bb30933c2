package node

import (
	"context"
	"crypto/ed25519"
	"crypto/rand"
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"strings"
	"sync/atomic"
	"time"

	"github.com/stemedb/stemedb/index"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/load/timing"
	"github.com/stemedb/stemedb/node/datadir"
	"github.com/stemedb/stemedb/node/floor"
	"github.com/stemedb/stemedb/node/identity"
)

// A node signs receipts and console sessions with a key of its own. The seed lies in the
// data directory and never leaves it; the public key is written to the log when the
// node has joined, so that whoever holds the cluster's list of keys can check a
// receipt without any node.

// signingKey reads the node's key, or makes it on the first start.
func signingKey(cfg *Config) (ed25519.PrivateKey, error) {
	path := cfg.keyPath()
	raw, err := os.ReadFile(path)
	switch {
	case err == nil:
		seed, err := hex.DecodeString(strings.TrimSpace(string(raw)))
		if err == nil && len(seed) == ed25519.SeedSize {
			return ed25519.NewKeyFromSeed(seed), nil
		}
		if err := os.Rename(path, path+identity.DamagedSuffix); err != nil {
			return nil, fmt.Errorf("replace the damaged signing key: %w", err)
		}
		if cfg.Logger != nil {
			cfg.Logger.Error("the disk has damaged the node's signing key: it makes a new one, and what it signed stays valid", "kept", path+identity.DamagedSuffix)
		}
	case !errors.Is(err, fs.ErrNotExist):
		return nil, fmt.Errorf("read the signing key: %w", err)
	}
	seed := make([]byte, ed25519.SeedSize)
	if _, err := rand.Read(seed); err != nil {
		return nil, fmt.Errorf("make a signing key: %w", err)
	}
	return ed25519.NewKeyFromSeed(seed), datadir.WriteFile(path, append(hex.AppendEncode(nil, seed), '\n'))
}

// keyRegistrar sees to it that the log has the node's public key.
type keyRegistrar struct {
	*nodeInfo
	floor       *floor.Gate
	leaderWatch *broadcast

	identity interface{ ClusterID() string }
	replayer interface{ hasCaughtUp() bool }
	reader   interface {
		viewWithOwnKey(ctx context.Context, want uint64) (*index.View, error)
	}

	// Its own state.
	keyRegistered atomic.Bool
}

// registerKey writes the node's public key to the log, unless it is there. The node is
// not ready until then, so that the list of a ready cluster is complete.
func (k *keyRegistrar) registerKey() {
	for !k.replayer.hasCaughtUp() || k.identity.ClusterID() == "" {
		if !awaitLeaderChange(k.ctx, k.leaderWatch.changed()) {
			return
		}
	}
	for pause := routeRetry; ; pause = min(2*pause, time.Second) {
		view, err := k.reader.viewWithOwnKey(k.ctx, 0)
		if err == nil {
			err = view.Close()
		}
		if err == nil {
			k.keyRegistered.Store(true)
			return
		}
		if !errors.Is(err, cluster.ErrNoLeader) && k.floor.Reached() && k.ctx.Err() == nil {
			k.log.Warn("the key for receipts is not registered yet", "error", err)
		}
		if timing.Sleep(k.ctx, pause) != nil {
			return
		}
	}
}

func (k *keyRegistrar) isRegistered() bool { return k.keyRegistered.Load() }

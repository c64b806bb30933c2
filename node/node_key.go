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
	"slices"
	"strings"
	"time"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/timing"
	"github.com/stemedb/stemedb/node/datadir"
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

// Sign signs a message with the node's key and names the key.
func (n *Node) Sign(message []byte) (key assertion.AgentID, signature assertion.SignatureBytes) {
	return assertion.AgentOf(n.key), assertion.SignatureBytes(ed25519.Sign(n.key, message))
}

// registerKey writes the node's public key to the log, unless it is there. The node is
// not ready until then, so that the list of a ready cluster is complete.
func (n *Node) registerKey() {
	for !n.recovered.Load() || n.ClusterID() == "" {
		if !awaitLeaderChange(n.ctx, n.leaderWatch.changed()) {
			return
		}
	}
	for pause := routeRetry; ; pause = min(2*pause, time.Second) {
		view, err := n.viewWithOwnKey(n.ctx, 0)
		if err == nil {
			err = view.Close()
		}
		if err == nil {
			n.keyRegistered.Store(true)
			return
		}
		if !errors.Is(err, cluster.ErrNoLeader) && n.floor.Reached() && n.ctx.Err() == nil {
			n.log.Warn("the key for receipts is not registered yet", "error", err)
		}
		if timing.Sleep(n.ctx, pause) != nil {
			return
		}
	}
}

// viewWithOwnKey is viewAt for a state that lists the node's key. It writes the key if it
// has to: a node answers reads before it is ready, and a receipt by a key that the
// cluster does not list looks forged.
func (n *Node) viewWithOwnKey(ctx context.Context, want uint64) (*index.View, error) {
	view, err := n.viewAt(ctx, want)
	if err != nil {
		return nil, err
	}
	own := assertion.NodeKey{NodeID: n.id, Key: assertion.AgentOf(n.key)}
	keys, err := view.NodeKeys()
	if slices.ContainsFunc(keys, func(k assertion.Recorded[*assertion.NodeKey]) bool { return *k.Entry == own }) {
		return view, nil
	}
	if err := errors.Join(err, view.Close()); err != nil {
		return nil, err
	}
	result, err := n.Write(ctx, cluster.Caller{}, &own)
	if err != nil {
		return nil, fmt.Errorf("register this node's key for receipts: %w", err)
	}
	n.log.Info("registered the key for receipts", "key", own.Key)
	return n.viewAt(ctx, result.Index)
}

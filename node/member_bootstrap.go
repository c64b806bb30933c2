package node

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"github.com/stemedb/stemedb/node/identity"
	"github.com/stemedb/stemedb/node/raftlog"
	"github.com/stemedb/stemedb/node/recovery"
	"github.com/stemedb/stemedb/transport"
)

// promiseTTL is how long a node keeps its promise to a proposer at least. A proposer
// bootstraps only in the first half of it.
const promiseTTL = 30 * time.Second

// bootstrapPromise keeps a node from founding two clusters at once. A node without state promises itself to one
// proposer at a time, and a proposer needs the promise of every member of the configuration that it writes. The
// promise is stored before it is given, so that a restart does not break it. It ends only when the proposer says,
// after promiseTTL, that it has founded nothing. It is given to a member id and not to a name, because a proposer
// that returns without its data does not know what it has founded. In that case nothing was committed if none of
// the others has any data.
type bootstrapPromise struct {
	mu       sync.Mutex
	logs     raft.StableStore
	proposer string
	others   []string // who else is to be a member
	until    time.Time
}

// load reads the promise of an earlier process, which counts as given now: the proposer and
// the other members, with spaces between.
func (p *bootstrapPromise) load(logs raft.StableStore, now time.Time) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.logs = logs
	stored, err := logs.Get([]byte(raftlog.KeyPromise))
	if err != nil {
		return fmt.Errorf("read the promise: %w", err)
	}
	if ids := strings.Fields(string(stored)); len(ids) > 0 {
		p.proposer, p.others = ids[0], ids[1:]
	}
	p.until = now.Add(promiseTTL)
	return nil
}

// promisedTo is the proposer to whom this node is promised, "" if to none.
func (p *bootstrapPromise) promisedTo() string {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.proposer
}

func (p *bootstrapPromise) keep(proposer string, others ...string) error {
	if p.logs != nil && (p.proposer != proposer || !slices.Equal(p.others, others)) {
		ids := append([]string{proposer}, others...)
		if err := p.logs.Set([]byte(raftlog.KeyPromise), []byte(strings.Join(ids, " "))); err != nil {
			return fmt.Errorf("keep the promise to %q: %w", proposer, err)
		}
	}
	p.proposer, p.others = proposer, others
	return nil
}

// give promises this node to a proposer, unless it is promised to another one.
func (p *bootstrapPromise) give(proposer string, now time.Time, others ...string) (holder string, ok bool, err error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.proposer != "" && p.proposer != proposer {
		return p.proposer, false, nil
	}
	if err := p.keep(proposer, others...); err != nil {
		return "", false, err
	}
	p.until = now.Add(promiseTTL)
	return proposer, true, nil
}

// release ends the promise if proposer holds it.
func (p *bootstrapPromise) release(proposer string) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.proposer != proposer {
		return nil
	}
	return p.keep("")
}

// expire ends a promise whose proposer has founded nothing in its time, or has lost
// its data before anybody else had any.
func (p *bootstrapPromise) expire(peers []peer, now time.Time) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	empty := map[string]bool{}
	for _, peer := range peers {
		empty[peer.Of()] = !peer.HasState
	}
	back := slices.ContainsFunc(peers, func(peer peer) bool { return peer.NodeID == identity.NameOf(p.proposer) && !peer.HasState })
	had := slices.ContainsFunc(p.others, func(id string) bool { return !empty[id] })
	if now.After(p.until) && (empty[p.proposer] || back && !had) {
		return p.keep("")
	}
	return nil
}

// bootstrap forms a new cluster if this node is the one to do it: enough nodes
// see each other, none has state, this one has the smallest name among those of them
// that can ask all others, and every one of them promises itself.
func (n *Node) bootstrap(peers []peer) error {
	if err := n.checkHasClusterData(); err != nil { // an empty cluster would take the place of that one
		return err
	}
	if err := n.leftToRestore(); err != nil {
		return fmt.Errorf("no cluster was found at %v: waiting for one (%w)", n.cfg.Join, err)
	}
	if n.cfg.BootstrapExpect == 0 {
		return fmt.Errorf("no cluster was found at %v: waiting for one (bootstrap-expect is 0)", n.cfg.Join)
	}
	if n.nonVoter() {
		return fmt.Errorf("no cluster was found at %v: waiting for one (a non-voter forms none)", n.cfg.Join)
	}
	members := []raft.Server{{Suffrage: raft.Voter, ID: raft.ServerID(n.member), Address: raft.ServerAddress(n.address)}}
	for _, p := range peers {
		if p.NonVoter {
			continue
		}
		members = append(members, raft.Server{Suffrage: raft.Voter, ID: raft.ServerID(p.Of()), Address: raft.ServerAddress(p.ClusterAddr)})
	}
	if len(members) < n.cfg.BootstrapExpect {
		return fmt.Errorf("%d of the %d nodes that are to form the cluster see each other: waiting for the others", len(members), n.cfg.BootstrapExpect)
	}
	slices.SortFunc(members, func(a, b raft.Server) int { return strings.Compare(identity.NameOf(a.ID), identity.NameOf(b.ID)) })
	members = members[:n.cfg.BootstrapExpect]
	if string(members[0].ID) != n.member {
		return nil // another node's turn
	}
	return n.formCluster(members, peers)
}

// leftToRestore says why this node has no part in forming an empty cluster: a node is
// to found it with a backup. nil if none is.
func (n *Node) leftToRestore() error {
	if n.cfg.RestoreFrom == "" {
		return nil
	}
	return fmt.Errorf("restore-from is set: only the first start of node %s, with an empty data directory, forms one, by restoring %s", cmp.Or(n.cfg.RestoreNode, n.id), n.cfg.RestoreFrom)
}

func (n *Node) formCluster(members []raft.Server, peers []peer) error {
	began := n.cfg.Now()
	n.founding.Store(true)
	defer n.founding.Store(false)
	if holder, ok, err := n.promised.give(n.member, began); err != nil {
		return err
	} else if !ok {
		return fmt.Errorf("this node is promised to %s, which is forming the cluster: start that node", identity.NameOf(holder))
	}
	ctx, cancel := context.WithTimeout(n.ctx, promiseTTL/3)
	defer cancel()
	for _, member := range members[1:] {
		at := slices.IndexFunc(peers, func(p peer) bool { return p.Of() == string(member.ID) })
		var others []string
		for _, other := range members[1:] {
			if other.ID != member.ID {
				others = append(others, string(other.ID))
			}
		}
		_, err := n.client.Grant(ctx, peers[at].address, transport.GrantRequest{Proposer: n.id, Member: string(member.ID), ProposerID: n.memberID(), Others: others})
		if err != nil {
			return errors.Join(fmt.Errorf("node %s does not promise itself: %w", identity.NameOf(member.ID), err), n.promised.release(n.member))
		}
	}
	if n.cfg.Now().Sub(began) > promiseTTL/2 {
		return errors.Join(fmt.Errorf("the other nodes took longer than %v to promise themselves", promiseTTL/2), n.promised.release(n.member))
	}
	if err := n.raft.BootstrapCluster(raft.Configuration{Servers: members}).Error(); err != nil {
		return fmt.Errorf("bootstrap the cluster: %w", err)
	}
	n.gate.admit()
	n.log.Info("bootstrapped a new cluster", "members", members)
	n.timeouts.lookForLeader() // there is none, so this node stands for election at once
	return nil
}

// restoreFirst restores a backup on the first start of a node, if the settings
// say so. It does nothing where another node is to restore, where the data directory
// holds a node, or where a node that is to be joined belongs to a cluster.
func restoreFirst(ctx context.Context, cfg *Config) error {
	if cfg.RestoreFrom == "" || cfg.RestoreNode != "" && cfg.RestoreNode != cfg.NodeID {
		return nil
	}
	if _, err := os.Stat(filepath.Join(cfg.DataDir, identity.FileName)); !errors.Is(err, fs.ErrNotExist) && !recovery.Interrupted(cfg.DataDir) {
		return err
	}
	there, err := findExistingCluster(ctx, cfg)
	if err != nil {
		return err
	}
	if there != "" {
		cfg.Logger.Warn("not restoring the backup: a node to join belongs to a cluster", "member", there, "restore_from", cfg.RestoreFrom)
		return nil
	}
	r, err := recovery.Restore(ctx, cfg.Offline(), recovery.RestoreRequest{Path: cfg.RestoreFrom, Keys: cfg.RestoreKeys, Progress: func(what string) { cfg.Logger.Info(what) }})
	if err != nil {
		return fmt.Errorf("restore %s on the first start: %w", cfg.RestoreFrom, err)
	}
	cfg.Logger.Info("restored a backup as a new cluster", "from", r.From, "cluster", r.ClusterID, "node", r.NodeID, "index", r.Index, "assertions", r.Assertions, "digest", r.Digest, "later_erasures", r.Erasures)
	for _, change := range r.KeyChanges {
		cfg.Logger.Info("applied a later change of a signing key", "change", change.String())
	}
	for _, k := range r.Keys {
		cfg.Logger.Warn("an API key of the backup is good, also if it was revoked since: revoke it anew then", "key", k.ID, "name", k.Name, "role", k.Role.String())
	}
	return nil
}

// restorePatience is how long a node that is to restore waits for the answer of another. It asks only
// once, and taking a distant node for absent would make a second cluster.
const restorePatience = 10 * time.Second

// findExistingCluster asks every address to join, once, and returns one that belongs to
// a cluster; "" if none that answers does.
func findExistingCluster(ctx context.Context, cfg *Config) (string, error) {
	if len(cfg.Join) == 0 {
		return "", nil
	}
	t, err := transport.Listen(transport.Config{Addr: cfg.ClusterAddr, Advertise: cfg.AdvertiseHost, TLS: cfg.TLS, Network: cfg.Network, Logger: cfg.Logger})
	if err != nil {
		return "", fmt.Errorf("listen for the other nodes: %w", err)
	}
	there := ""
	for _, join := range cfg.Join {
		for _, address := range resolve(ctx, cfg.Network, join) {
			if address == t.Addr() || there != "" {
				continue
			}
			asking, asked := context.WithTimeout(ctx, restorePatience)
			hello, err := t.Client().Hello(asking, address, transport.HelloRequest{})
			asked()
			if err == nil && (hello.ClusterID != "" || hello.HasState) {
				there = address
			}
		}
	}
	return there, t.Close()
}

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
	"sync/atomic"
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

// silentJoinWait is how long enough founders wait for the join addresses that do not answer. Such an address may
// be a spare one, or that of a node which has the data and is still starting.
const silentJoinWait = 30 * time.Second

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
		p.proposer = ids[0]
		p.others = ids[1:]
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
	p.proposer = proposer
	p.others = others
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

// founder founds a new cluster, or promises this node to another one that does.
//
// A cluster is founded only if BootstrapExpect nodes see each other, none of them has state, and each has
// recorded that it will found a cluster only with this node. A node writes that promise to disk before it tells
// any other node. Only a restore makes a cluster in another way, before the node opens (restoreFirst).
//
// Unless one node suffices, the founders first wait silentJoinWait for every join address to answer.
// A node that waits for a restore, or has heard of a cluster, neither founds a cluster nor promises itself.
type founder struct {
	*nodeInfo
	client *transport.Client
	raft   *raft.Raft

	consensus *consensusState
	timeouts  interface{ checkLeaderContactNow() }
	gate      interface{ letRaftHear() }
	promised  interface {
		give(proposer string, now time.Time, others ...string) (holder string, ok bool, err error)
		release(proposer string) error
	}
	identity interface {
		checkHasClusterData() error
		nonVoter() bool
	}

	// Its own state.
	founding  atomic.Bool // this node is writing the configuration of a new cluster
	sightings clusterSightings
	// enoughSince is when this node first saw enough founders, or zero. Only bootstrap uses it.
	enoughSince time.Time
}

func (f *founder) notePeers(peers []peer) { f.sightings.note(peers) }

// bootstrap forms a new cluster if this node is the one to do it, and every other founder promises itself.
// None of the peers has state.
func (f *founder) bootstrap(peers []peer, unanswered []string) error {
	if err := f.identity.checkHasClusterData(); err != nil { // an empty cluster would take the place of that one
		return err
	}
	if err := f.sightings.checkNone(f.id); err != nil {
		return err
	}

	self := raft.Server{Suffrage: raft.Voter, ID: raft.ServerID(f.member), Address: raft.ServerAddress(f.address)}
	if f.identity.nonVoter() {
		self.Suffrage = raft.Nonvoter
	}
	members, err := chooseFounders(&f.cfg, self, peers)
	if err != nil {
		return err
	}

	if f.enoughSince.IsZero() {
		f.enoughSince = f.cfg.Now()
	}
	if len(unanswered) > 0 && f.cfg.BootstrapExpect > 1 && f.cfg.Now().Sub(f.enoughSince) < silentJoinWait {
		return fmt.Errorf("waiting for %s for up to %v before bootstrapping a cluster, in case one exists there", strings.Join(unanswered, ", "), silentJoinWait)
	}

	if members == nil {
		return nil
	}
	return f.formCluster(members, peers)
}

// chooseFounders returns the members of the cluster that self is to found: the BootstrapExpect voters with the
// smallest names, of which it must be the first. It returns none if that is another node's turn. An error says
// what the node waits for.
func chooseFounders(cfg *Config, self raft.Server, peers []peer) ([]raft.Server, error) {
	if err := leftToRestore(cfg, identity.NameOf(self.ID)); err != nil {
		return nil, fmt.Errorf("no cluster was found at %v: waiting for one (%w)", cfg.Join, err)
	}
	if cfg.BootstrapExpect == 0 {
		return nil, fmt.Errorf("no cluster was found at %v: waiting for one (bootstrap-expect is 0)", cfg.Join)
	}
	if self.Suffrage != raft.Voter {
		return nil, fmt.Errorf("no cluster was found at %v: waiting for one (a non-voter forms none)", cfg.Join)
	}
	members := []raft.Server{self}
	for _, p := range peers {
		if p.NonVoter {
			continue
		}
		members = append(members, raft.Server{Suffrage: raft.Voter, ID: raft.ServerID(p.Of()), Address: raft.ServerAddress(p.ClusterAddr)})
	}
	if len(members) < cfg.BootstrapExpect {
		return nil, fmt.Errorf("%d of the %d nodes that are to form the cluster see each other: waiting for the others", len(members), cfg.BootstrapExpect)
	}
	slices.SortFunc(members, func(a, b raft.Server) int { return strings.Compare(identity.NameOf(a.ID), identity.NameOf(b.ID)) })
	if members[0].ID != self.ID {
		return nil, nil
	}
	return members[:cfg.BootstrapExpect], nil
}

// leftToRestore says why this node has no part in forming an empty cluster: a node is
// to found it with a backup. nil if none is.
func leftToRestore(cfg *Config, name string) error {
	if err := recovery.CheckMayFound(cfg.DataDir); err != nil || cfg.RestoreFrom == "" {
		return err
	}
	return fmt.Errorf("restore-from is set: only the first start of node %s, with an empty data directory, forms one, by restoring %s", cmp.Or(cfg.RestoreNode, name), cfg.RestoreFrom)
}

func (f *founder) formCluster(members []raft.Server, peers []peer) error {
	began := f.cfg.Now()
	f.founding.Store(true)
	defer f.founding.Store(false)
	if holder, ok, err := f.promised.give(f.member, began); err != nil {
		return err
	} else if !ok {
		return fmt.Errorf("this node is promised to %s, which is forming the cluster: start that node", identity.NameOf(holder))
	}
	ctx, cancel := context.WithTimeout(f.ctx, promiseTTL/3)
	defer cancel()
	for _, member := range members[1:] {
		at := slices.IndexFunc(peers, func(p peer) bool { return p.Of() == string(member.ID) })
		var others []string
		for _, other := range members[1:] {
			if other.ID != member.ID {
				others = append(others, string(other.ID))
			}
		}
		_, err := f.client.Grant(ctx, peers[at].address, transport.GrantRequest{Proposer: f.id, Member: string(member.ID), ProposerID: f.memberID(), Others: others})
		if err != nil {
			return errors.Join(fmt.Errorf("node %s does not promise itself: %w", identity.NameOf(member.ID), err), f.promised.release(f.member))
		}
	}
	if f.cfg.Now().Sub(began) > promiseTTL/2 {
		return errors.Join(fmt.Errorf("the other nodes took longer than %v to promise themselves", promiseTTL/2), f.promised.release(f.member))
	}
	if err := f.raft.BootstrapCluster(raft.Configuration{Servers: members}).Error(); err != nil {
		return fmt.Errorf("bootstrap the cluster: %w", err)
	}
	f.gate.letRaftHear()
	f.log.Info("bootstrapped a new cluster", "members", members)
	f.timeouts.checkLeaderContactNow() // there is none, so this node stands for election at once
	return nil
}

// restoreFirst restores a backup on the first start of a node, if the settings
// say so. It does nothing where another node is to restore, where the data directory
// holds a node, or where a node that is to be joined belongs to a cluster.
func restoreFirst(ctx context.Context, cfg *Config) error {
	setAside := recovery.CheckMayFound(cfg.DataDir) != nil // the setting may be left over from an earlier restore
	if setAside || cfg.RestoreFrom == "" || cfg.RestoreNode != "" && cfg.RestoreNode != cfg.NodeID {
		return nil //nolint:nilerr // the node starts, and its founder says what it waits for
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
	r, err := recovery.Restore(ctx, cfg.Offline(), recovery.RestoreRequest{
		Path: cfg.RestoreFrom, Keys: cfg.RestoreKeys, ApplyAPIKeyChanges: cfg.ApplyAPIKeyChanges, AcceptErasures: cfg.AcceptErasures, SkipErasures: cfg.SkipErasures,
		Progress: func(what string) { cfg.Logger.Info(what) },
	})
	if err != nil {
		return fmt.Errorf("restore %s on the first start: %w", cfg.RestoreFrom, err)
	}
	cfg.Logger.Info("restored a backup as a new cluster", "from", r.From, "cluster", r.ClusterID, "node", r.NodeID, "index", r.Point, "continues", r.Continues, "assertions", r.Assertions, "digest", r.Digest, "later_erasures", r.Erasures)
	if r.ExpiryPaused {
		cfg.Logger.Warn(recovery.PausedExpiry)
	}
	for _, change := range r.KeyChanges {
		cfg.Logger.Info("applied a later change of a signing key", "change", change.String())
	}
	for _, change := range r.APIKeys {
		cfg.Logger.Warn("an API key was changed after the backup", "key", change.Key.ID, "applied", change.Applied, "change", change.String())
	}
	for _, k := range r.Keys {
		cfg.Logger.Warn("an API key of the backup gives access; if it was revoked or rotated after the newest backup, do that again", "key", k.ID, "name", k.Name, "role", k.Role.String())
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
	t, err := transport.Listen(transport.Config{Addr: cfg.ClusterAddr, Advertise: cfg.AdvertiseHost, TLS: cfg.TLS, Admit: cfg.AdmitPeer, Network: cfg.Network, Logger: cfg.Logger})
	if err != nil {
		return "", fmt.Errorf("listen for the other nodes: %w", err)
	}
	there := ""
	for _, join := range cfg.Join {
		for _, address := range resolve(ctx, t.Client(), join) {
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

// grant promises this node to a proposer (see bootstrapPromise).
func (f *founder) grant(req transport.GrantRequest) (transport.GrantResponse, error) {
	switch {
	case req.Member != f.member:
		return transport.GrantResponse{}, fmt.Errorf("%w: this is node %s, not %s", transport.ErrRefused, f.member, req.Member)
	case f.consensus.hasState():
		return transport.GrantResponse{}, fmt.Errorf("%w: node %s belongs to a cluster already", transport.ErrRefused, f.id)
	}
	if err := leftToRestore(&f.cfg, f.id); err != nil {
		return transport.GrantResponse{}, fmt.Errorf("%w: node %s: %w", transport.ErrRefused, f.id, err)
	}
	if err := f.sightings.checkNone(req.Proposer); err != nil {
		return transport.GrantResponse{}, fmt.Errorf("%w: node %s: %w", transport.ErrRefused, f.id, err)
	}

	holder, ok, err := f.promised.give(req.Of(), f.cfg.Now(), req.Others...)
	if err != nil || !ok {
		return transport.GrantResponse{}, fmt.Errorf("%w: node %s is promised to %s (%w)", transport.ErrRefused, f.id, identity.NameOf(holder), err)
	}
	f.gate.letRaftHear()
	return transport.GrantResponse{}, nil
}

func (f *founder) isFounding() bool { return f.founding.Load() }

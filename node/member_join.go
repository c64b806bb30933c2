package node

import (
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"sort"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/stemedb/stemedb/fsm"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/sync/gossip"
	"github.com/stemedb/stemedb/transport"
)

const (
	// DefaultClusterPort is the port of a join address that names none.
	DefaultClusterPort = 18182

	helloTimeout = 2 * time.Second
	// seekInterval is the pause between attempts of a node that is not part of a cluster yet, or has not
	// found all of its members. joinedInterval is that of any other node.
	seekInterval   = 250 * time.Millisecond
	joinedInterval = 5 * time.Second
)

// peer is what another node said of itself at an address.
type peer struct {
	address string
	transport.HelloResponse
}

func (p peer) belongsToCluster() bool { return p.ClusterID != "" || p.HasState }

// discovery keeps greeting the other nodes, and acts on their answers. One command line therefore serves the
// first start, a restart and scaling up: a node with state resumes, and one without joins or founds a cluster.
// It also finds out that this node was removed, or runs twice.
type discovery struct {
	*nodeInfo
	client      *transport.Client
	gossip      *gossip.Gossip
	leaderWatch *broadcast

	consensus *consensusState
	peers     *peerDirectory
	life      interface{ fail(err error) }
	promised  interface {
		expire(peers []peer, now time.Time) error
	}
	progress   interface{ compareRememberedProgress(p peer) error }
	replayer   interface{ noteRemoteErasure(p peer) }
	membership interface{ correctOwnAddress() error }
	founder    interface {
		bootstrap(peers []peer, unanswered []string) error
		notePeers(peers []peer)
	}
	removal interface {
		clear() bool
		err() error
		set(reason string) bool
	}
	identity interface {
		ClusterID() string
		isNewcomer() bool
	}
	gate interface {
		letRaftHear()
		calledByUnknown() <-chan struct{}
		markAskedPeers()
		meet(member string)
	}

	// Its own state.
	joined    atomic.Bool            // the leader has added this node since it started
	obstacles atomic.Pointer[string] // what kept this node from the others when it last tried
}

// discover runs as long as the node does: it finds the other nodes, keeps the
// gossip connected, and brings this node into the raft configuration, by
// joining or, once, by bootstrapping.
func (d *discovery) discover() {
	d.awaitResolver()
	complaints := map[string]string{}
	for {
		var unheard error
		join := d.joinAddresses()
		candidates := d.candidates(slices.Concat(join...))
		peers := d.greet(d.ctx, candidates, complaints, func(p peer) {
			d.replayer.noteRemoteErasure(p)
			if err := d.progress.compareRememberedProgress(p); err != nil {
				unheard = errors.Join(unheard, err)
			} else {
				d.gate.meet(p.Of())
			}
		})
		d.peers.noteAddresses(peers)
		if unheard != nil {
			d.logOnce(complaints, "recall", unheard)
		} else {
			d.gate.markAskedPeers()
		}
		d.noteMembership(peers)
		if err := d.promised.expire(peers, d.cfg.Now()); err != nil {
			d.logOnce(complaints, "promise", err)
		}
		silent := d.connectGossip(peers)
		done, err := d.ensureMembership(peers, unanswered(join, complaints))
		d.noteObstacles(candidates, complaints, silent, err)
		if err != nil {
			d.logOnce(complaints, "enter", err)
		}
		pause := seekInterval
		if done && d.gossipKnowsMembers() {
			pause = joinedInterval
		}
		select {
		case <-time.After(pause):
		case <-d.gate.calledByUnknown():
		case <-d.ctx.Done():
			return
		}
	}
}

// awaitResolver looks up the names of the other nodes, however long that takes. With a slow resolver, the
// first round of greetings would otherwise take them all to be down.
func (d *discovery) awaitResolver() {
	var wg sync.WaitGroup
	for _, address := range d.candidates(d.cfg.Join) {
		wg.Go(func() { resolve(d.ctx, d.client, address) })
	}
	wg.Wait()
}

// logOnce logs a trouble once, until it changes.
func (d *discovery) logOnce(seen map[string]string, key string, err error) {
	if text := err.Error(); seen != nil && seen[key] != text {
		seen[key] = text
		d.log.Warn("not yet part of a healthy cluster", "error", err)
	}
}

// candidates are the addresses at which other nodes may be: the configured
// ones, the members of the raft configuration, and what gossip knows.
func (d *discovery) candidates(join []string) []string {
	if d.cfg.Alone {
		return nil
	}
	found := map[string]bool{}
	for _, address := range join {
		found[address] = true
	}
	for _, server := range d.consensus.servers() {
		found[string(server.Address)] = true
		found[d.peers.addressOf(server)] = true
	}
	for _, member := range d.gossip.Members() {
		if member.State == gossip.Alive {
			found[member.ClusterAddr] = true
		}
	}
	delete(found, d.address)
	delete(found, "")
	list := make([]string, 0, len(found))
	for address := range found {
		list = append(list, address)
	}
	sort.Strings(list)
	return list
}

// joinAddresses returns, for each entry of the setting, the addresses that it stands for.
func (d *discovery) joinAddresses() (entries [][]string) {
	if d.cfg.Alone {
		return nil
	}
	for _, join := range d.cfg.Join {
		ctx, cancel := context.WithTimeout(d.ctx, helloTimeout) // a slower answer counts in the next round
		entries = append(entries, resolve(ctx, d.client, join))
		cancel()
	}
	return entries
}

// unanswered returns the join addresses that a founder has to wait for: those whose greeting has left a
// complaint. Nodes often listen on only one version of IP, so it is enough if all of a name's addresses of one
// version have answered.
func unanswered(entries [][]string, complaints map[string]string) (missing []string) {
	failed := func(address string) bool { return complaints[address] != "" }
	allAnswered := func(addresses []string) bool { return len(addresses) > 0 && !slices.ContainsFunc(addresses, failed) }
	for _, addresses := range entries {
		var v4, v6, silent []string
		for _, address := range addresses {
			if strings.HasPrefix(address, "[") {
				v6 = append(v6, address)
			} else {
				v4 = append(v4, address)
			}
			if failed(address) {
				silent = append(silent, address)
			}
		}
		if !allAnswered(v4) && !allAnswered(v6) {
			missing = append(missing, silent...)
		}
	}
	slices.Sort(missing)
	return missing
}

// resolve turns a join entry into addresses: a name stands for every address
// that it resolves to, so that one DNS name can stand for the whole cluster.
func resolve(ctx context.Context, client *transport.Client, join string) []string {
	host, port, err := net.SplitHostPort(join)
	if err != nil {
		host = strings.Trim(join, "[]")
		port = strconv.Itoa(DefaultClusterPort)
	}
	if net.ParseIP(host) != nil {
		return []string{net.JoinHostPort(host, port)}
	}
	ips, err := client.LookUp(ctx, host)
	if err != nil || len(ips) < 2 {
		// One address or none: keep the name, so that later dials resolve anew.
		return []string{net.JoinHostPort(host, port)}
	}
	addresses := make([]string, len(ips))
	for i, ip := range ips {
		addresses[i] = net.JoinHostPort(ip, port)
	}
	return addresses
}

// greet asks every address who is there, and calls met, if it is not nil, as soon as one
// has answered, one after the other. Nodes of another cluster, and this node itself under
// another name, are left out.
func (d *discovery) greet(ctx context.Context, addresses []string, complaints map[string]string, met func(peer)) []peer {
	ctx, cancel := context.WithTimeout(ctx, helloTimeout)
	defer cancel()
	var mu sync.Mutex
	var wg sync.WaitGroup
	byID := map[string]peer{}
	var twins []string
	for _, address := range addresses {
		wg.Go(func() {
			hello, err := d.peers.hello(ctx, address)
			if err == nil && hello.ClusterAddr != address {
				// The name may have led to another node when it was dialled, and a connection that
				// is in use would stay with that node for ever.
				d.client.ResolveAgain(address)
			}
			mu.Lock()
			defer mu.Unlock()
			switch {
			case err != nil:
				if dial, ok := errors.AsType[*net.OpError](err); ok && dial.Op == "dial" {
					err = dial.Err // the rest only repeats the address
				}
				if ctx.Err() == nil || !errors.Is(err, context.Canceled) {
					d.logOnce(complaints, address, fmt.Errorf("cannot reach the node at %s: %w", address, err))
				}
			case hello.Of() == d.member && hello.Process != d.process && hello.Process != 0:
				twins = append(twins, address)
			case hello.NodeID == d.id && hello.ClusterAddr != d.address:
				d.logOnce(complaints, address, fmt.Errorf("the node at %s calls itself %q too: give every node a name of its own", address, d.id))
			case hello.NodeID == d.id:
				delete(complaints, address)
			case d.identity.ClusterID() != "" && hello.ClusterID != "" && hello.ClusterID != d.identity.ClusterID():
				d.logOnce(complaints, address, fmt.Errorf("%w: %s at %s belongs to cluster %s, this node to %s: each keeps its data; docs/runbooks/quorum-lost.md says how to make one cluster of two", transport.ErrWrongCluster, hello.NodeID, address, hello.ClusterID, d.identity.ClusterID()))
			default:
				delete(complaints, address)
				p := peer{address: address, HelloResponse: hello}
				byID[hello.NodeID] = p
				if met != nil {
					met(p)
				}
				if hello.Twin != "" {
					twins = append(twins, hello.Twin)
				}
			}
		})
	}
	wg.Wait()
	for _, at := range twins {
		d.stopIfDuplicate(ctx, at)
	}
	peers := make([]peer, 0, len(byID))
	for _, p := range byID {
		peers = append(peers, p)
	}
	slices.SortFunc(peers, func(a, b peer) int { return strings.Compare(a.NodeID, b.NodeID) })
	return peers
}

// connectGossip joins the gossip of every greeted node that gossip does not
// know as alive.
func (d *discovery) connectGossip(peers []peer) error {
	alive := map[string]bool{}
	for _, member := range d.gossip.Members() {
		alive[member.NodeID] = member.State == gossip.Alive
	}
	var missing []string
	for _, p := range peers {
		if !alive[p.NodeID] && p.GossipAddr != "" {
			missing = append(missing, p.GossipAddr)
		}
	}
	if len(missing) == 0 {
		return nil
	}
	ctx, cancel := context.WithTimeout(d.ctx, joinedInterval) // a longer exchange goes on by itself
	defer cancel()
	if _, err := d.gossip.Join(ctx, missing); err != nil && d.ctx.Err() == nil {
		d.log.Debug("gossip join", "addresses", missing, "error", err)
		return fmt.Errorf("gossip with %s fails, which a closed port or another gossip key can cause: %w", strings.Join(missing, ", "), err)
	}
	return nil
}

// gossipKnowsMembers tells whether gossip has heard of every member since this node started. Until then it has no
// address to which it could send that member this node's reports.
func (d *discovery) gossipKnowsMembers() bool {
	unknown := d.consensus.configured()
	for _, member := range d.gossip.Members() {
		delete(unknown, member.NodeID)
	}
	return len(unknown) == 0
}

// ensureMembership makes this node a member at its present address. Whether it becomes a
// voter is for the leader's autopilot. It reports whether nothing is left to do.
func (d *discovery) ensureMembership(peers []peer, unanswered []string) (done bool, err error) {
	if err := d.removal.err(); err != nil {
		return false, err
	}
	self, member := d.consensus.server(d.member)
	switch {
	case member && (string(self.Address) == d.address || d.cfg.Alone):
		return true, nil
	case member && d.consensus.leads():
		return false, d.membership.correctOwnAddress()
	case member:
		return false, d.askToJoin(peers)
	case d.consensus.hasState() && len(d.consensus.servers()) > 0 && !d.identity.isNewcomer():
		if _, leader := d.consensus.LeaderWithID(); leader != "" {
			return false, nil // the log that it is catching up with leads to its own entry
		}
		return false, fmt.Errorf("the cluster's configuration, as far as this node has it, does not hold node %q: it was removed, or has not caught up", d.id)
	}

	d.founder.notePeers(peers)
	if slices.ContainsFunc(peers, peer.belongsToCluster) {
		return false, d.askToJoin(peers)
	}
	return false, d.founder.bootstrap(peers, unanswered)
}

// askToJoin asks the leader to add this node, or to correct its address.
func (d *discovery) askToJoin(peers []peer) error {
	ctx, cancel := context.WithTimeout(d.ctx, d.cfg.WriteTimeout)
	defer cancel()
	request := transport.JoinRequest{
		NodeID: d.id, MemberID: d.memberID(), ClusterAddr: d.address, ClusterID: d.identity.ClusterID(), CommandFormat: fsm.FormatVersion, Empty: !d.consensus.hasState(),
	}
	if d.identity.isNewcomer() {
		request.ClusterID = "" // it was never a member: what it has is a beginning
	}
	errs := []error{cluster.ErrNoLeader}
	for _, p := range peers {
		address := p.LeaderAddr
		if address == "" || address == d.address {
			address = p.address
		}
		response, err := d.client.Join(ctx, address, request)
		if err == nil {
			d.gate.letRaftHear()
			if !d.joined.Swap(true) {
				d.log.Info("the cluster knows this node", "cluster", response.ClusterID, "index", response.Index)
			}
			return nil
		}
		errs = append(errs, fmt.Errorf("join through %s: %w", address, err))
	}
	return errors.Join(errs...)
}

// stopIfDuplicate ends this process if another one runs as the same member and has done so for longer. Each would
// otherwise cast votes and acknowledge entries that the other does not know of.
func (d *discovery) stopIfDuplicate(ctx context.Context, at string) {
	hello, err := d.peers.hello(ctx, at)
	if err != nil || hello.Of() != d.member || hello.Process == d.process || hello.Process == 0 {
		return // it is gone, or another member is there now
	}
	own := uint64(time.Since(d.started).Milliseconds())
	if own < hello.Uptime || own == hello.Uptime && d.process < hello.Process {
		d.life.fail(fmt.Errorf("%w: %s at %s, started before this one at %s, from the same data: stop one of the two; to have both, give this one a name and a data directory of its own", ErrTwin, d.id, at, d.address))
	}
}

// noteObstacles keeps what went wrong in a round of discover: with the greeting of each address, and afterwards.
func (d *discovery) noteObstacles(addresses []string, complaints map[string]string, errs ...error) {
	var found []string
	for _, address := range addresses {
		if complaint := complaints[address]; complaint != "" {
			found = append(found, complaint)
		}
	}
	for _, err := range errs {
		if err != nil {
			found = append(found, err.Error())
		}
	}
	text := strings.Join(strings.Fields(strings.Join(found, "; ")), " ")
	d.obstacles.Store(&text)
}

// lastObstacles says what kept this node from the others when it last tried, or "" if nothing did.
func (d *discovery) lastObstacles() string {
	if obstacles := d.obstacles.Load(); obstacles != nil {
		return *obstacles
	}
	return ""
}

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
	"time"

	"github.com/hashicorp/raft"

	"github.com/stemedb/stemedb/fsm"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/network"
	"github.com/stemedb/stemedb/sync/gossip"
	"github.com/stemedb/stemedb/transport"
)

const (
	// DefaultClusterPort is the port of a join address that names none.
	DefaultClusterPort = 18182

	helloTimeout = 2 * time.Second
	// seekInterval is the pause between attempts of a node that is not part of
	// a cluster yet, joinedInterval that of one which is.
	seekInterval   = 250 * time.Millisecond
	joinedInterval = 5 * time.Second
)

// peer is what another node said of itself at an address.
type peer struct {
	address string
	transport.HelloResponse
}

// discover runs as long as the node does: it finds the other nodes, keeps the
// gossip connected, and brings this node into the raft configuration, by
// joining or, once, by bootstrapping.
func (n *Node) discover() {
	complaints := map[string]string{}
	for {
		var unheard error
		candidates := n.candidates()
		peers := n.greet(n.ctx, candidates, complaints, func(p peer) {
			n.noteRemoteErasure(p)
			if err := n.compareRememberedProgress(p); err != nil {
				unheard = errors.Join(unheard, err)
			} else {
				n.gate.meet(p.Of())
			}
		})
		n.addresses.note(peers)
		if unheard != nil {
			n.logOnce(complaints, "recall", unheard)
		} else {
			n.gate.markAskedPeers()
		}
		n.noteMembership(peers)
		if err := n.promised.expire(peers, n.cfg.Now()); err != nil {
			n.logOnce(complaints, "promise", err)
		}
		silent := n.connectGossip(peers)
		done, err := n.ensureMembership(peers)
		n.noteObstacles(candidates, complaints, silent, err)
		if err != nil {
			n.logOnce(complaints, "enter", err)
		}
		pause := seekInterval
		if done {
			pause = joinedInterval
		}
		select {
		case <-time.After(pause):
		case <-n.gate.unknownCaller:
		case <-n.ctx.Done():
			return
		}
	}
}

// logOnce logs a trouble once, until it changes.
func (n *Node) logOnce(seen map[string]string, key string, err error) {
	if text := err.Error(); seen != nil && seen[key] != text {
		seen[key] = text
		n.log.Warn("not yet part of a healthy cluster", "error", err)
	}
}

// candidates are the addresses at which other nodes may be: the configured
// ones, the members of the raft configuration, and what gossip knows.
func (n *Node) candidates() []string {
	if n.cfg.Alone {
		return nil
	}
	found := map[string]bool{}
	for _, address := range n.joinAddresses(n.ctx) {
		found[address] = true
	}
	for _, server := range n.servers() {
		found[string(server.Address)], found[n.addressOf(server)] = true, true
	}
	for _, member := range n.gossip.Members() {
		if member.State == gossip.Alive {
			found[member.ClusterAddr] = true
		}
	}
	delete(found, n.address)
	delete(found, "")
	list := make([]string, 0, len(found))
	for address := range found {
		list = append(list, address)
	}
	sort.Strings(list)
	return list
}

// joinAddresses are the configured ones, this node's own left out.
func (n *Node) joinAddresses(ctx context.Context) (addresses []string) {
	for _, join := range n.cfg.Join {
		for _, address := range resolve(ctx, n.cfg.Network, join) {
			if address != n.address {
				addresses = append(addresses, address)
			}
		}
	}
	return addresses
}

// resolve turns a join entry into addresses: a name stands for every address
// that it resolves to, so that one DNS name can stand for the whole cluster.
func resolve(ctx context.Context, on network.Network, join string) []string {
	host, port, err := net.SplitHostPort(join)
	if err != nil {
		host, port = strings.Trim(join, "[]"), strconv.Itoa(DefaultClusterPort)
	}
	if net.ParseIP(host) != nil {
		return []string{net.JoinHostPort(host, port)}
	}
	ctx, cancel := context.WithTimeout(ctx, helloTimeout)
	defer cancel()
	ips, err := on.LookUp(ctx, host)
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
func (n *Node) greet(ctx context.Context, addresses []string, complaints map[string]string, met func(peer)) []peer {
	ctx, cancel := context.WithTimeout(ctx, helloTimeout)
	defer cancel()
	var mu sync.Mutex
	var wg sync.WaitGroup
	byID := map[string]peer{}
	var twins []string
	for _, address := range addresses {
		wg.Go(func() {
			hello, err := n.client.Hello(ctx, address, n.greeting())
			if err == nil && hello.ClusterAddr != address {
				// The name may have led to another node when it was dialled, and a connection that
				// is in use would stay with that node for ever.
				n.client.ResolveAgain(address)
			}
			mu.Lock()
			defer mu.Unlock()
			switch {
			case err != nil:
				if dial, ok := errors.AsType[*net.OpError](err); ok && dial.Op == "dial" {
					err = dial.Err // the rest only repeats the address
				}
				if ctx.Err() == nil || !errors.Is(err, context.Canceled) {
					n.logOnce(complaints, address, fmt.Errorf("cannot reach the node at %s: %w", address, err))
				}
			case hello.Of() == n.member && hello.Process != n.process && hello.Process != 0:
				twins = append(twins, address)
			case hello.NodeID == n.id && hello.ClusterAddr != n.address:
				n.logOnce(complaints, address, fmt.Errorf("the node at %s calls itself %q too: give every node a name of its own", address, n.id))
			case hello.NodeID == n.id:
				delete(complaints, address)
			case n.ClusterID() != "" && hello.ClusterID != "" && hello.ClusterID != n.ClusterID():
				n.logOnce(complaints, address, fmt.Errorf("%w: %s at %s belongs to cluster %s, this node to %s: each keeps its data; docs/runbooks/quorum-lost.md says how to make one cluster of two", transport.ErrWrongCluster, hello.NodeID, address, hello.ClusterID, n.ClusterID()))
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
		n.stopIfDuplicate(ctx, at)
	}
	peers := make([]peer, 0, len(byID))
	for _, p := range byID {
		peers = append(peers, p)
	}
	slices.SortFunc(peers, func(a, b peer) int { return strings.Compare(a.NodeID, b.NodeID) })
	return peers
}

// greeting is how this node introduces itself.
func (n *Node) greeting() transport.HelloRequest {
	return transport.HelloRequest{NodeID: n.id, ClusterID: n.ClusterID(), MemberID: n.memberID(), Process: n.process, ClusterAddr: n.address}
}

// connectGossip joins the gossip of every greeted node that gossip does not
// know as alive.
func (n *Node) connectGossip(peers []peer) error {
	alive := map[string]bool{}
	for _, member := range n.gossip.Members() {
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
	ctx, cancel := context.WithTimeout(n.ctx, joinedInterval) // a longer exchange goes on by itself
	defer cancel()
	if _, err := n.gossip.Join(ctx, missing); err != nil && n.ctx.Err() == nil {
		n.log.Debug("gossip join", "addresses", missing, "error", err)
		return fmt.Errorf("gossip with %s fails, which a closed port or another gossip key can cause: %w", strings.Join(missing, ", "), err)
	}
	return nil
}

// ensureMembership makes this node a member at its present address. Whether it becomes a
// voter is for the leader's autopilot. It reports whether nothing is left to do.
func (n *Node) ensureMembership(peers []peer) (done bool, err error) {
	if err := n.removal.err(); err != nil {
		return false, err
	}
	self, member := n.server(n.member)
	switch {
	case member && (string(self.Address) == n.address || n.cfg.Alone):
		return true, nil
	case member && n.leads():
		return false, n.correctOwnAddress()
	case member:
		return false, n.askToJoin(peers)
	case n.hasState() && len(n.servers()) > 0 && !n.isNewcomer():
		if _, leader := n.raft.LeaderWithID(); leader != "" {
			return false, nil // the log that it is catching up with leads to its own entry
		}
		return false, fmt.Errorf("the cluster's configuration, as far as this node has it, does not hold node %q: it was removed, or has not caught up", n.id)
	}
	if slices.ContainsFunc(peers, func(p peer) bool { return p.ClusterID != "" || p.HasState }) {
		return false, n.askToJoin(peers)
	}
	return false, n.bootstrap(peers)
}

// correctOwnAddress puts the leader's present address into the configuration, which it cannot ask
// another node to do.
func (n *Node) correctOwnAddress() error {
	ctx, cancel := context.WithTimeout(n.ctx, n.cfg.WriteTimeout)
	defer cancel()
	unlock, err := n.lockMembers(ctx)
	if err != nil {
		return err
	}
	defer unlock()
	_, _, err = n.addServer(ctx, MemberRequest{}, n.member, n.address)
	return err
}

// checkAlone refuses data with which a node that talks to no other one could never lead.
func (n *Node) checkAlone() error {
	if !n.cfg.Alone {
		return nil
	}
	if slices.ContainsFunc(n.servers(), func(s raft.Server) bool { return string(s.ID) != n.member }) {
		return errHasPeers
	}
	return n.checkHasClusterData()
}

// askToJoin asks the leader to add this node, or to correct its address.
func (n *Node) askToJoin(peers []peer) error {
	if err := n.mayAskToJoin(peers); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(n.ctx, n.cfg.WriteTimeout)
	defer cancel()
	request := transport.JoinRequest{
		NodeID: n.id, MemberID: n.memberID(), ClusterAddr: n.address, ClusterID: n.ClusterID(), CommandFormat: fsm.FormatVersion, Empty: !n.hasState(),
	}
	if n.isNewcomer() {
		request.ClusterID = "" // it was never a member: what it has is a beginning
	}
	errs := []error{cluster.ErrNoLeader}
	for _, p := range peers {
		address := p.LeaderAddr
		if address == "" || address == n.address {
			address = p.address
		}
		response, err := n.client.Join(ctx, address, request)
		if err == nil {
			n.gate.admit()
			if !n.joined.Swap(true) {
				n.log.Info("the cluster knows this node", "cluster", response.ClusterID, "index", response.Index)
			}
			return nil
		}
		errs = append(errs, fmt.Errorf("join through %s: %w", address, err))
	}
	return errors.Join(errs...)
}

// mayAskToJoin says why an empty node does not ask to join yet, if so. A leader of version 0.1 knows
// members by name, and would take it for the member whose data it has lost.
func (n *Node) mayAskToJoin(peers []peer) error {
	if n.hasState() || n.joined.Load() {
		return nil
	}
	for _, p := range peers {
		if p.HasState && !p.MemberIDs {
			return fmt.Errorf("%s still has an old command format: this node joins when the cluster has been upgraded", p.NodeID)
		}
	}
	return nil
}

// servers is the newest raft configuration that this node has.
func (n *Node) servers() []raft.Server {
	future := n.raft.GetConfiguration()
	if future.Error() != nil {
		return nil
	}
	return future.Configuration().Servers
}

func (n *Node) server(id string) (raft.Server, bool) {
	for _, server := range n.servers() {
		if string(server.ID) == id {
			return server, true
		}
	}
	return raft.Server{}, false
}

// hasState tells whether the raft log or a snapshot holds anything.
func (n *Node) hasState() bool { return n.raft.LastIndex() > 0 }

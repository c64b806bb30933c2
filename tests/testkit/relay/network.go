package relay

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"strconv"
	"sync"
	"time"
)

// Host is the address that the nodes must advertise at first, and nodeHost the one that they listen on.
const (
	Host     = "127.0.0.2"
	nodeHost = "127.0.0.1"
)

// Node says where a node listens on 127.0.0.1.
type Node struct {
	ClusterPort, GossipPort int
	// PID returns the id of the node's process, or 0 if it has none. Many goroutines call it.
	PID func() int
}

// Addr is the address at which the other nodes reach this one until it moves.
func (n Node) Addr() string { return address(Host, n.ClusterPort) }

func address(host string, port int) string { return net.JoinHostPort(host, strconv.Itoa(port)) }

// Network carries the messages between nodes. It is safe for concurrent use.
type Network struct {
	nodes  []Node
	ctx    context.Context
	cancel context.CancelFunc
	all    sync.WaitGroup

	mu        sync.Mutex
	sites     []site // by node
	rules     []imposed
	links     []shaped
	lanes     map[route]*lane
	disturbed map[Kind]int
	leaders   map[uint64]string // member ids, by term
	led       map[int]uint64    // the newest term that each node has led
	err       error
}

// site is where the relay listens in place of a node.
type site struct {
	host    string
	moves   int
	packets net.PacketConn // the gossip port
	close   context.CancelFunc
}

// Available returns why this machine cannot run a relay, or nil if it can.
func Available() error {
	trial, err := net.Listen("tcp", address(Host, 0))
	if err != nil {
		return fmt.Errorf("the relay needs the loopback address %s: %w", Host, err)
	}
	defer trial.Close()
	conn, err := net.Dial("tcp", trial.Addr().String())
	if err == nil {
		defer conn.Close()
		_, err = socketInode(conn.LocalAddr().(*net.TCPAddr), conn.RemoteAddr().(*net.TCPAddr))
	}
	if err != nil {
		return fmt.Errorf("the relay needs Linux to find the process that has opened a connection: %w", err)
	}
	return nil
}

// Start listens in place of the nodes, which get the numbers from 1 in the given order. They
// need not run yet.
func Start(nodes []Node) (*Network, error) {
	n := &Network{
		nodes: nodes, sites: make([]site, len(nodes)), lanes: map[route]*lane{},
		disturbed: map[Kind]int{}, leaders: map[uint64]string{}, led: map[int]uint64{},
	}
	n.ctx, n.cancel = context.WithCancel(context.Background())
	for i := range nodes {
		if err := n.open(i+1, site{host: Host}); err != nil {
			n.Close()
			return nil, err
		}
	}
	return n, nil
}

// open listens in place of a node on the host of a site.
func (n *Network) open(to int, s site) (err error) {
	node := n.nodes[to-1]
	ctx, cancel := context.WithCancel(n.ctx)
	s.close = cancel
	s.packets, err = net.ListenPacket("udp", address(s.host, node.GossipPort))
	if err == nil {
		n.closeWith(ctx, s.packets)
		err = errors.Join(n.listen(ctx, to, s.host, node.ClusterPort, splitCluster), n.listen(ctx, to, s.host, node.GossipPort, splitGossip))
	}
	if err != nil {
		cancel()
		return fmt.Errorf("listen in place of node %d: %w", to, err)
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	n.sites[to-1] = s
	n.all.Go(func() { n.carryPackets(to, s.packets) })
	return nil
}

func (n *Network) siteOf(node int) site {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.sites[node-1]
}

// Addr returns the address at which the other nodes reach a node now.
func (n *Network) Addr(node int) string {
	return address(n.siteOf(node).host, n.nodes[node-1].ClusterPort)
}

// Move gives a node another loopback address, which it must advertise from now on. The connections
// to its old address break, and nothing listens there any more.
func (n *Network) Move(node int) (host string, err error) {
	const hosts = 200 // after so many moves, a node is back on Host
	old := n.siteOf(node)
	moves := old.moves + 1
	host = fmt.Sprintf("127.0.0.%d", 2+moves%hosts)
	if err := n.open(node, site{host: host, moves: moves}); err != nil {
		return "", err
	}
	old.close()
	return host, nil
}

// Close breaks all connections and frees the ports.
func (n *Network) Close() {
	n.cancel()
	n.all.Wait()
}

// closeWith closes a socket when ctx ends, which wakes whoever waits for it.
func (n *Network) closeWith(ctx context.Context, socket interface{ Close() error }) {
	n.all.Go(func() {
		<-ctx.Done()
		_ = socket.Close()
	})
}

// listen carries the connections to one port of a node.
func (n *Network) listen(ctx context.Context, to int, host string, port int, split splitter) error {
	listener, err := net.Listen("tcp", address(host, port))
	if err != nil {
		return err
	}
	n.closeWith(ctx, listener)
	n.all.Go(func() {
		for {
			caller, err := listener.Accept()
			if err != nil {
				return
			}
			n.all.Go(func() { n.carry(ctx, caller, to, port, split) })
		}
	})
	return nil
}

// carryPackets carries the gossip packets for a node. Each leaves the relay by its sender's
// port, so that the reply comes back through the relay.
func (n *Network) carryPackets(to int, packets net.PacketConn) {
	target := &net.UDPAddr{IP: net.ParseIP(nodeHost), Port: n.nodes[to-1].GossipPort}
	buffer := make([]byte, 1<<16)
	for {
		size, source, err := packets.ReadFrom(buffer)
		if err != nil {
			return
		}
		from := n.number(func(node Node) bool { return source.String() == address(nodeHost, node.GossipPort) })
		if from == 0 {
			continue // there is no port by which a reply could find its way back
		}
		now, sender := time.Now(), n.siteOf(from).packets
		v := n.judge(Message{From: from, To: to, Kind: Gossip})
		c := n.cross(route{from, to}, Gossip, size, now)
		if v.lost || c.down != nil || sender == nil {
			continue
		}
		p := piece{bytes: bytes.Clone(buffer[:size]), due: c.arrives.Add(v.delay), until: v.until}
		deliver := func() {
			if p.wait(n.ctx) {
				_, _ = sender.WriteTo(p.bytes, target) // packets may be lost
			}
		}
		if p.until == nil && !p.due.After(now) {
			deliver()
		} else {
			n.all.Go(deliver)
		}
	}
}

// number returns the number of the first node that matches, or 0 if none does.
func (n *Network) number(matches func(Node) bool) int { return slices.IndexFunc(n.nodes, matches) + 1 }

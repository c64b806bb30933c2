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
)

// Host is the address that the nodes must advertise, and nodeHost the one that they listen on.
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

// Addr is the address at which the other nodes reach this one.
func (n Node) Addr() string { return address(Host, n.ClusterPort) }

func address(host string, port int) string { return net.JoinHostPort(host, strconv.Itoa(port)) }

// Network carries the messages between nodes. It is safe for concurrent use.
type Network struct {
	nodes   []Node
	packets []net.PacketConn // the gossip port of each node on Host
	ctx     context.Context
	cancel  context.CancelFunc
	all     sync.WaitGroup

	mu        sync.Mutex
	rules     []imposed
	disturbed map[Kind]int
	leaders   map[uint64]string // member ids, by term
	err       error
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
	n := &Network{nodes: nodes, disturbed: map[Kind]int{}, leaders: map[uint64]string{}}
	n.ctx, n.cancel = context.WithCancel(context.Background())
	for i, node := range nodes {
		packets, err := net.ListenPacket("udp", address(Host, node.GossipPort))
		if err == nil {
			n.packets = append(n.packets, packets)
			n.closeWith(n.ctx, packets)
			err = errors.Join(n.listen(i+1, node.ClusterPort, n.splitCluster), n.listen(i+1, node.GossipPort, n.splitGossip))
		}
		if err != nil {
			n.Close()
			return nil, fmt.Errorf("listen in place of node %d: %w", i+1, err)
		}
	}
	for i := range nodes {
		n.all.Go(func() { n.carryPackets(i + 1) })
	}
	return n, nil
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
func (n *Network) listen(to, port int, split splitter) error {
	listener, err := net.Listen("tcp", address(Host, port))
	if err != nil {
		return err
	}
	n.closeWith(n.ctx, listener)
	n.all.Go(func() {
		for {
			caller, err := listener.Accept()
			if err != nil {
				return
			}
			n.all.Go(func() { n.carry(caller, to, port, split) })
		}
	})
	return nil
}

// carryPackets carries the gossip packets for a node. Each leaves the relay by its sender's
// port, so that the reply comes back through the relay.
func (n *Network) carryPackets(to int) {
	target := &net.UDPAddr{IP: net.ParseIP(nodeHost), Port: n.nodes[to-1].GossipPort}
	buffer := make([]byte, 1<<16)
	for {
		size, source, err := n.packets[to-1].ReadFrom(buffer)
		if err != nil {
			return
		}
		from := n.number(func(node Node) bool { return source.String() == address(nodeHost, node.GossipPort) })
		if from == 0 {
			continue // there is no port by which a reply could find its way back
		}
		packet, v := bytes.Clone(buffer[:size]), n.judge(Message{From: from, To: to, Kind: Gossip})
		deliver := func() {
			if !v.lost && v.wait(n.ctx) {
				_, _ = n.packets[from-1].WriteTo(packet, target) // packets may be lost
			}
		}
		if v.immediate() {
			deliver()
		} else {
			n.all.Go(deliver)
		}
	}
}

// number returns the number of the first node that matches, or 0 if none does.
func (n *Network) number(matches func(Node) bool) int { return slices.IndexFunc(n.nodes, matches) + 1 }

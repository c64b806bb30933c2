// Package network is all that a node asks of its machine in order to talk to other nodes: names,
// addresses, ports and connections. System is the real network, and tests put a simulated one in its
// place. So code that talks to other nodes neither listens, dials nor looks a name up by any other means.
//
// The package is part of the server and not an API for other programs.
package network

import (
	"context"
	"log"
	"net"
	"net/netip"
	"time"

	"github.com/hashicorp/memberlist"
)

// Network is the network as one machine sees it.
type Network interface {
	// LookUp returns the addresses of a name.
	LookUp(ctx context.Context, host string) ([]string, error)
	// Has reports whether this machine has an address.
	Has(address netip.Addr) bool
	// Listen opens a TCP port (host:port).
	Listen(addr string) (net.Listener, error)
	// Dial opens a TCP connection. The timeout includes looking the host up.
	Dial(ctx context.Context, addr string, timeout time.Duration) (net.Conn, error)
	// ListenForGossip opens a port for both TCP and UDP at an IP address.
	ListenForGossip(ip string, port int, logger *log.Logger) (GossipPort, error)
}

// GossipPort is an open port in the form that memberlist needs.
type GossipPort interface {
	memberlist.NodeAwareTransport
	// GetAutoBindPort returns the number of the port, which the system chooses if it was given as 0.
	GetAutoBindPort() int
}

// OrSystem returns n, or the real network if n is nil.
func OrSystem(n Network) Network {
	if n == nil {
		return System{}
	}
	return n
}

// System is the real network.
type System struct{}

// LookUp implements Network.
func (System) LookUp(ctx context.Context, host string) ([]string, error) {
	return net.DefaultResolver.LookupHost(ctx, host)
}

// Has implements Network. It also knows addresses that no interface lists, such as all of 127.0.0.0/8.
func (System) Has(address netip.Addr) bool {
	socket, err := net.ListenUDP("udp", net.UDPAddrFromAddrPort(netip.AddrPortFrom(address, 0)))
	if err != nil {
		return false
	}
	_ = socket.Close()
	return true
}

// Listen implements Network.
func (System) Listen(addr string) (net.Listener, error) { return net.Listen("tcp", addr) }

// Dial implements Network.
func (System) Dial(ctx context.Context, addr string, timeout time.Duration) (net.Conn, error) {
	dialer := net.Dialer{Timeout: timeout}
	return dialer.DialContext(ctx, "tcp", addr)
}

// ListenForGossip implements Network.
func (System) ListenForGossip(ip string, port int, logger *log.Logger) (GossipPort, error) {
	return memberlist.NewNetTransport(&memberlist.NetTransportConfig{BindAddrs: []string{ip}, BindPort: port, Logger: logger})
}

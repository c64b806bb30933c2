package sim

import (
	"bytes"
	"context"
	"log"
	"net"
	"net/netip"
	"strconv"
	"time"

	"github.com/hashicorp/memberlist"

	"github.com/stemedb/stemedb/internal/net/network"
)

const (
	// packetBuffer is how many packets may wait to be read. Further ones are lost.
	packetBuffer = 256
	// longestPacketQueue is the backlog of a slow link at which it loses packets.
	longestPacketQueue = time.Second
)

// packetQueue holds the packets that have arrived at a port.
type packetQueue chan *memberlist.Packet

// ListenForGossip implements network.Network.
func (h *Host) ListenForGossip(ip string, port int, _ *log.Logger) (network.GossipPort, error) {
	l, err := h.listen(net.JoinHostPort(ip, strconv.Itoa(port)), make(packetQueue, packetBuffer))
	if err != nil {
		return nil, err
	}
	return gossipPort{l}, nil
}

// gossipPort is a port for connections and packets.
type gossipPort struct{ *listener }

// GetAutoBindPort implements network.GossipPort.
func (g gossipPort) GetAutoBindPort() int { return int(g.at.Port()) }

// FinalAdvertiseAddr implements memberlist.Transport.
func (g gossipPort) FinalAdvertiseAddr(ip string, port int) (net.IP, int, error) {
	if ip == "" {
		return g.host.address.AsSlice(), g.GetAutoBindPort(), nil
	}
	address, err := netip.ParseAddr(ip)
	return address.AsSlice(), port, err
}

// WriteTo implements memberlist.Transport. As with UDP, the sender does not learn of a loss.
func (g gossipPort) WriteTo(packet []byte, addr string) (time.Time, error) {
	to, err := g.host.resolveWithPort(context.Background(), addr)
	if err != nil {
		return time.Time{}, err
	}
	n := g.host.network
	n.mu.Lock()
	defer n.mu.Unlock()
	other := n.byAddress[to.Addr()]
	if other == nil {
		return time.Now(), nil
	}
	w := n.wire(g.host, other)
	receiver := other.listeners[to.Port()]
	if receiver == nil || w.LosePackets || time.Until(w.busyUntil) > longestPacketQueue {
		return time.Now(), nil
	}
	sent := &memberlist.Packet{
		Buf:       bytes.Clone(packet),
		From:      net.UDPAddrFromAddrPort(netip.AddrPortFrom(g.host.address, g.at.Port())),
		Timestamp: w.send(len(packet)).Add(w.latency()),
	}
	time.AfterFunc(time.Until(sent.Timestamp), func() {
		select {
		case receiver.packets <- sent:
		default:
		}
	})
	return time.Now(), nil
}

// WriteToAddress implements memberlist.NodeAwareTransport.
func (g gossipPort) WriteToAddress(packet []byte, to memberlist.Address) (time.Time, error) {
	return g.WriteTo(packet, to.Addr)
}

// DialTimeout implements memberlist.Transport.
func (g gossipPort) DialTimeout(addr string, timeout time.Duration) (net.Conn, error) {
	return g.host.Dial(context.Background(), addr, timeout)
}

// DialAddressTimeout implements memberlist.NodeAwareTransport.
func (g gossipPort) DialAddressTimeout(to memberlist.Address, timeout time.Duration) (net.Conn, error) {
	return g.DialTimeout(to.Addr, timeout)
}

// PacketCh implements memberlist.Transport.
func (g gossipPort) PacketCh() <-chan *memberlist.Packet { return g.packets }

// StreamCh implements memberlist.Transport.
func (g gossipPort) StreamCh() <-chan net.Conn { return g.waiting }

// Shutdown implements memberlist.Transport.
func (g gossipPort) Shutdown() error { return g.Close() }

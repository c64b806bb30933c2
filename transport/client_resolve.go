package transport

import (
	"errors"
	"net"
	"net/netip"
)

var errResolveAgain = errors.New("its name may lead to another node by now")

// ResolveAgain ends the connection to addr if that is a name, so that the next call looks the name
// up again. Calls that are under way on it end with an unknown outcome.
func (c *Client) ResolveAgain(addr string) {
	if _, err := netip.ParseAddrPort(addr); err == nil {
		return
	}
	var stream net.Conn
	c.mu.Lock()
	if peer := c.peers[addr]; peer != nil && peer.conn != nil {
		peer.conn.refuseCalls(errResolveAgain)
		stream = peer.conn.conn
	}
	c.mu.Unlock()
	if stream != nil {
		_ = stream.Close()
	}
}

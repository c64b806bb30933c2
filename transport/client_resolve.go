package transport

import (
	"errors"
	"net/netip"
)

var errResolveAgain = errors.New("its name may lead to another node by now")

// ResolveAgain ends the connections to addr if that is a name, so that the next call looks the name
// up again. Calls that are under way on them end with an unknown outcome.
func (c *Client) ResolveAgain(addr string) {
	if _, err := netip.ParseAddrPort(addr); err == nil {
		return
	}
	c.t.lastAddresses.forget(addr)
	for _, bulk := range []bool{false, true} {
		if conn := c.established(route{addr: addr, bulk: bulk}); conn != nil {
			conn.refuseCalls(errResolveAgain)
			_ = conn.conn.Close()
		}
	}
}

// established returns the connection of a route, or nil if none is open.
func (c *Client) established(to route) *clientConn {
	c.mu.Lock()
	defer c.mu.Unlock()
	if peer := c.peers[to]; peer != nil {
		return peer.conn
	}
	return nil
}

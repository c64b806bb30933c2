package transport

import (
	"context"
	"errors"
	"net/netip"
)

var errResolveAgain = errors.New("its name may lead to another node by now")

// LookUp returns the addresses of a name. If the resolver is slow or fails, they are those that it found last.
func (c *Client) LookUp(ctx context.Context, host string) ([]string, error) {
	answer, err := c.t.lookUp(ctx, host)
	return answer.found, err
}

// ResolveAgain ends the connections to addr if that is a name, so that the next call looks the name
// up again. Calls that are under way on them end with an unknown outcome.
func (c *Client) ResolveAgain(addr string) {
	if _, err := netip.ParseAddrPort(addr); err == nil {
		return
	}
	c.t.lastAddresses.reached.Delete(addr)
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

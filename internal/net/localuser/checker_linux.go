package localuser

import (
	"fmt"
	"net"
	"net/netip"
	"os"
)

// Supported says whether a Checker refuses anybody on this system.
const Supported = true

// Checker checks connections. Its zero value is ready, and it is safe for concurrent use.
type Checker struct{ table socketTable }

// socket names one end of a connection.
type socket struct{ local, remote netip.AddrPort }

// owner is who has a socket.
type owner struct {
	uid uint32
	// open is false if no process holds the socket. The uid then means nothing.
	open bool
}

// Check returns nil if an accepted connection comes from the user of this process or from root.
//
// Errors: ErrOtherUser, ErrClosed, or why the owner cannot be found.
func (c *Checker) Check(conn net.Conn) error {
	sender := senderOf(conn)
	found, err := askNetlink(sender)
	if err != nil {
		found, err = c.table.find(sender)
	}
	if err != nil {
		return fmt.Errorf("the user behind the connection is unknown: %w", err)
	}

	return found.check(uint32(os.Geteuid()), ownUnmappedID())
}

func (o owner) check(self, unmapped uint32) error {
	switch {
	case !o.open:
		return ErrClosed
	case o.uid != self && o.uid != 0:
		return ErrOtherUser // without the uid, which is wrong in a user namespace
	case o.uid == unmapped:
		return fmt.Errorf("%w, for all that the node can tell: its user namespace shows every unmapped user as its own user %d, "+
			"so give it another user there", ErrOtherUser, unmapped)
	}
	return nil
}

// senderOf returns the other end of a connection.
func senderOf(conn net.Conn) socket {
	return socket{local: plainAddress(conn.RemoteAddr()), remote: plainAddress(conn.LocalAddr())}
}

// plainAddress gives an IPv4 address the same form whether or not its socket is a dual-stack one.
func plainAddress(address net.Addr) netip.AddrPort {
	tcp, _ := address.(*net.TCPAddr) // nil has the zero address, which no socket has
	at := tcp.AddrPort()
	return netip.AddrPortFrom(at.Addr().Unmap().WithZone(""), at.Port())
}

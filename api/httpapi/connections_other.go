//go:build !linux

package httpapi

import "net"

// isUnwanted cannot tell on this system, so net/http and the line find out.
func (*limitedListener) isUnwanted(net.Conn) bool { return false }

func (*limitedListener) skipUnwanted() net.Conn { return nil }

func (*limitedListener) noteBacklog() {}

//go:build !linux

package httpapi

import (
	"net"
	"time"
)

// wasGivenUp cannot tell on this system, so net/http finds out.
func wasGivenUp(net.Conn, time.Duration) bool { return false }

//go:build !linux

package localuser

import "net"

// Supported says whether a Checker refuses anybody on this system.
const Supported = false

// Checker admits everybody, because this system does not tell who owns a connection.
type Checker struct{}

// Check returns nil.
func (*Checker) Check(net.Conn) error { return nil }

// IsUnmapped is false, because this system has no user namespaces.
func IsUnmapped(uint32) bool { return false }

// Package localuser tells whether a TCP connection over loopback comes from the user of this process or from root.
// Every user of a machine can reach loopback, so a port that checks neither keys nor certificates needs this check.
//
// The sender is the owner of the socket at the other end, which Linux tells in two ways. Netlink looks one socket
// up (netlink_linux.go). Where netlink is forbidden, as by the supplied systemd unit, the package reads the table of
// all sockets in /proc, and connections that arrive together share one reading (table_linux.go). Other systems
// admit everybody.
//
// # Invariants
//
//   - On Linux, a connection whose owner cannot be found is refused.
//   - A socket that its process has closed has no owner. The kernel may list it as root's, which must never count.
//   - A user namespace shows all users that it does not map as one, usually nobody. That id is never admitted there,
//     even if the process has it too.
//
// The package is part of the server and not an API for other programs.
package localuser

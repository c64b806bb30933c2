package httpapi

import (
	"net"
	"os"
	"syscall"
	"time"

	"golang.org/x/crypto/cryptobyte"
	"golang.org/x/sys/unix"
)

// shortestPatience is how long a client must have waited for its closing to mean that it has left.
const shortestPatience = 500 * time.Millisecond

// isUnwanted reports whether a new connection is to be closed unread.
func (l *limitedListener) isUnwanted(conn net.Conn) (unwanted bool) {
	withDescriptor(conn, func(fd int) { unwanted = l.isUnwantedSocket(fd) })
	return unwanted
}

func (l *limitedListener) isUnwantedSocket(fd int) bool {
	if wasGivenUp(fd, shortestPatience) {
		return true
	}
	if l.secure == nil {
		return false
	}

	var hello [2 << 10]byte // post-quantum keys make one nearly that long
	n, _, err := unix.Recvfrom(fd, hello[:], unix.MSG_PEEK|unix.MSG_DONTWAIT)
	return err == nil && l.server.turnsHandshakeAway(hello[:n])
}

// turnsHandshakeAway reports whether a connection that begins with some bytes is the surplus of a flood. Probes name
// no host, and always get into the line.
func (s *Server) turnsHandshakeAway(hello []byte) bool {
	return s.config.Line != nil && namesHost(hello) && s.turnAway(handshakeRequest(true), s.connections.describe()) != nil
}

// namesHost reports whether the beginning of a TLS connection has the extension server_name (RFC 8446, section 4.1.2).
// crypto/tls would tell only once the connection has been set up and read.
func namesHost(hello cryptobyte.String) bool {
	const headersAndRandom, serverName = 5 + 4 + 2 + 32, 0

	var skipped cryptobyte.String
	atExtensions := hello.Skip(headersAndRandom) &&
		hello.ReadUint8LengthPrefixed(&skipped) && // the session
		hello.ReadUint16LengthPrefixed(&skipped) && // cipher suites
		hello.ReadUint8LengthPrefixed(&skipped) && // compression methods
		hello.Skip(2)

	var extension uint16
	for atExtensions && hello.ReadUint16(&extension) && hello.ReadUint16LengthPrefixed(&skipped) {
		if extension == serverName {
			return true
		}
	}
	return false
}

// skipUnwanted closes the unwanted connections at the head of the kernel's backlog, without the system calls with
// which package net sets each one up. It returns the first other one, or nil if there is none yet.
func (l *limitedListener) skipUnwanted() (conn net.Conn) {
	withDescriptor(l.Listener, func(listening int) {
		for {
			fd, _, err := unix.Accept4(listening, unix.SOCK_CLOEXEC)
			if err != nil {
				return // Accept meets any error again
			}
			if l.isUnwantedSocket(fd) {
				_ = unix.Close(fd)
				continue
			}

			file := os.NewFile(uintptr(fd), "connection")
			conn, _ = net.FileConn(file) // without a spare descriptor, the client has to connect again
			_ = file.Close()
			return
		}
	})
	return conn
}

// withDescriptor does nothing for a socket that is simulated or closed.
func withDescriptor(socket any, use func(fd int)) {
	if system, ok := socket.(syscall.Conn); ok {
		if raw, err := system.SyscallConn(); err == nil {
			_ = raw.Control(func(fd uintptr) { use(int(fd)) })
		}
	}
}

// wasGivenUp reports whether the client of a new connection has closed it after waiting in the kernel's backlog. A
// client that closes its side at once may still read an answer.
func wasGivenUp(fd int, minWait time.Duration) bool {
	info, err := unix.GetsockoptTCPInfo(fd, unix.IPPROTO_TCP, unix.TCP_INFO)
	if err != nil {
		return false // net/http finds out
	}

	age := time.Duration(info.Last_data_sent) * time.Millisecond // nothing has been sent since it was established
	return info.State != unix.BPF_TCP_ESTABLISHED && age >= minWait
}

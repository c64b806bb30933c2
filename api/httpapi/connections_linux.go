package httpapi

import (
	"net"
	"net/netip"
	"os"
	"syscall"
	"time"

	"golang.org/x/crypto/cryptobyte"
	"golang.org/x/sys/unix"
)

// shortestPatience is how long a client must have waited for its closing to mean that it has left. One that closes
// its side at once may still read an answer.
const shortestPatience = 500 * time.Millisecond

// longestBacklog is how long the connections of a flood may have waited to be accepted, and still be kept. Setting
// one up costs several refusals, so the probes behind them would wait for seconds.
const longestBacklog = 250 * time.Millisecond

// isUnwanted reports whether a new connection is to be closed at once. It has then got its answer, if any.
func (l *limitedListener) isUnwanted(conn net.Conn) (unwanted bool) {
	withDescriptor(conn, func(fd int) { unwanted = l.isUnwantedSocket(fd) })
	return unwanted
}

func (l *limitedListener) isUnwantedSocket(fd int) bool {
	age, closed := ageOf(fd)
	switch {
	case closed && age >= shortestPatience:
		return true
	case l.secure != nil:
		return l.server.turnsHandshakeAway(l.peek(fd))
	default:
		return age >= longestBacklog && l.server.isScreening() && l.refuses(fd)
	}
}

// refuses answers the request on a plain connection if it is turned away.
func (l *limitedListener) refuses(fd int) bool {
	// A client's bytes must not end the process. net/http then reads them, and logs a panic that comes again.
	defer func() { _ = recover() }()

	peer := peerOf(fd)
	if peer != l.lastPeer { // which may be the sender
		l.lastPeer, l.refuser = peer, refuser{closes: true}
	}
	if !peer.IsValid() {
		return false
	}

	request := l.peek(fd)
	response := l.refuser.responseTo(l.server, request, net.TCPAddrFromAddrPort(netip.AddrPortFrom(peer, 0)))
	if response == nil {
		return false
	}

	_, _, _ = unix.Recvfrom(fd, request, unix.MSG_DONTWAIT)                        // or closing would reset the connection
	_ = unix.Send(fd, response, unix.MSG_DONTWAIT|unix.MSG_NOSIGNAL|unix.MSG_MORE) // it leaves in one packet with the closing
	return true
}

// peerOf returns the zero address if the peer has left.
func peerOf(fd int) netip.Addr {
	switch peer, _ := unix.Getpeername(fd); peer := peer.(type) {
	case *unix.SockaddrInet4:
		return netip.AddrFrom4(peer.Addr)
	case *unix.SockaddrInet6:
		return netip.AddrFrom16(peer.Addr).Unmap()
	default:
		return netip.Addr{}
	}
}

// peek returns the first bytes that have arrived, and leaves them to be read.
func (l *limitedListener) peek(fd int) []byte {
	n, _, _ := unix.Recvfrom(fd, l.peeked[:], unix.MSG_PEEK|unix.MSG_DONTWAIT)
	return l.peeked[:max(n, 0)]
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

// noteBacklog counts the connections that wait to be accepted, which Linux reports as a listener's unacknowledged segments.
func (l *limitedListener) noteBacklog() {
	withDescriptor(l.Listener, func(fd int) {
		if info, err := unix.GetsockoptTCPInfo(fd, unix.IPPROTO_TCP, unix.TCP_INFO); err == nil {
			l.server.connections.unaccepted.Store(int64(info.Unacked))
		}
	})
}

// withDescriptor does nothing for a socket that is simulated or closed.
func withDescriptor(socket any, use func(fd int)) {
	if system, ok := socket.(syscall.Conn); ok {
		if raw, err := system.SyscallConn(); err == nil {
			_ = raw.Control(func(fd uintptr) { use(int(fd)) })
		}
	}
}

// ageOf says how long ago a new connection was established, and whether its client has closed it.
func ageOf(fd int) (age time.Duration, closed bool) {
	info, err := unix.GetsockoptTCPInfo(fd, unix.IPPROTO_TCP, unix.TCP_INFO)
	if err != nil {
		return 0, false // net/http finds out
	}

	age = time.Duration(info.Last_data_sent) * time.Millisecond // nothing has been sent since
	return age, info.State != unix.BPF_TCP_ESTABLISHED
}

package httpapi

import (
	"net"
	"time"

	"golang.org/x/sys/unix"
)

// wasGivenUp reports whether the client of a new connection has closed it after waiting in the kernel's backlog. A
// client that closes its side at once may still read an answer.
func wasGivenUp(conn net.Conn, minWait time.Duration) (givenUp bool) {
	tcp, ok := conn.(*net.TCPConn)
	if !ok {
		return false
	}
	raw, err := tcp.SyscallConn()
	if err != nil {
		return false
	}

	_ = raw.Control(func(fd uintptr) { // after an error, net/http finds out
		info, err := unix.GetsockoptTCPInfo(int(fd), unix.IPPROTO_TCP, unix.TCP_INFO)
		if err != nil {
			return
		}

		age := time.Duration(info.Last_data_sent) * time.Millisecond // nothing has been sent since it was established
		givenUp = info.State != unix.BPF_TCP_ESTABLISHED && age >= minWait
	})
	return givenUp
}

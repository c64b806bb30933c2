package localuser

import (
	"encoding/binary"
	"errors"
	"syscall"

	"golang.org/x/sys/unix"
)

// socketID is inet_diag_sockid of sock_diag(7). Its ports are big-endian.
type socketID struct {
	LocalPort, RemotePort [2]byte
	Local, Remote         [16]byte
	Interface             uint32
	Cookie                [2]uint32
}

// diagRequest is a netlink message with an inet_diag_req_v2.
type diagRequest struct {
	Header           unix.NlMsghdr
	Family, Protocol uint8
	_                [2]byte
	States           uint32
	ID               socketID
}

// diagReply is a netlink message with an inet_diag_msg.
type diagReply struct {
	Header     unix.NlMsghdr
	_          [4]byte
	ID         socketID
	_          [3]uint32
	UID, Inode uint32
}

// all stands for every state, and for no cookie.
const all = ^uint32(0)

var errNoSocket = errors.New("the kernel lists no socket for it")

// askNetlink asks the kernel for the owner of one socket. Its cost does not depend on the number of sockets.
func askNetlink(s socket) (owner, error) {
	request := requestFor(s)
	message, err := binary.Append(nil, binary.NativeEndian, request)
	if err != nil {
		return owner{}, err
	}

	fd, err := syscall.Socket(unix.AF_NETLINK, unix.SOCK_DGRAM|unix.SOCK_CLOEXEC, unix.NETLINK_SOCK_DIAG)
	if err != nil {
		return owner{}, err
	}
	defer syscall.Close(fd)

	if err := syscall.Sendto(fd, message, 0, &syscall.SockaddrNetlink{Family: unix.AF_NETLINK}); err != nil {
		return owner{}, err
	}

	var buffer [512]byte
	n, _, err := syscall.Recvfrom(fd, buffer[:], unix.MSG_DONTWAIT) // the kernel has answered during the send
	if err != nil {
		return owner{}, err
	}

	// If the connection is gone, the kernel answers with an error, or with a socket that listens on its port.
	var reply diagReply
	_, err = binary.Decode(buffer[:n], binary.NativeEndian, &reply)
	if err != nil || reply.Header.Type != unix.SOCK_DIAG_BY_FAMILY || reply.ID.RemotePort != request.ID.RemotePort {
		return owner{}, errNoSocket
	}
	return owner{uid: reply.UID, open: reply.Inode != 0}, nil
}

func requestFor(s socket) diagRequest {
	r := diagRequest{Family: unix.AF_INET6, Protocol: unix.IPPROTO_TCP, States: all}
	r.Header = unix.NlMsghdr{Len: uint32(binary.Size(r)), Type: unix.SOCK_DIAG_BY_FAMILY, Flags: unix.NLM_F_REQUEST}
	if s.local.Addr().Is4() {
		r.Family = unix.AF_INET // which also finds dual-stack sockets
	}

	r.ID.Cookie = [2]uint32{all, all}
	binary.BigEndian.PutUint16(r.ID.LocalPort[:], s.local.Port())
	binary.BigEndian.PutUint16(r.ID.RemotePort[:], s.remote.Port())
	copy(r.ID.Local[:], s.local.Addr().AsSlice())
	copy(r.ID.Remote[:], s.remote.Addr().AsSlice())
	return r
}

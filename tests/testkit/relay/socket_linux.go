package relay

import (
	"encoding/binary"
	"fmt"
	"net"
	"syscall"
)

// socketInode asks the kernel for the inode of the TCP socket with the given ends (see
// sock_diag(7)). /proc/net/tcp would tell too, but reading it is far too slow on a busy machine.
func socketInode(local, remote *net.TCPAddr) (uint32, error) {
	const (
		sockDiagByFamily = 20
		requestSize      = syscall.NLMSG_HDRLEN + 56 // with an inet_diag_req_v2
		inodeAt          = syscall.NLMSG_HDRLEN + 68 // in an inet_diag_msg
		anyValue         = ^uint32(0)
	)
	native := binary.NativeEndian
	request := make([]byte, requestSize)
	native.PutUint32(request, requestSize)
	native.PutUint16(request[4:], sockDiagByFamily)
	native.PutUint16(request[6:], syscall.NLM_F_REQUEST)
	query := request[syscall.NLMSG_HDRLEN:]
	query[0], query[1] = syscall.AF_INET, syscall.IPPROTO_TCP
	native.PutUint32(query[4:], anyValue) // the state
	binary.BigEndian.PutUint16(query[8:], uint16(local.Port))
	binary.BigEndian.PutUint16(query[10:], uint16(remote.Port))
	copy(query[12:], local.IP.To4())
	copy(query[28:], remote.IP.To4())
	native.PutUint32(query[48:], anyValue) // the two halves of the cookie
	native.PutUint32(query[52:], anyValue)

	kernel, err := syscall.Socket(syscall.AF_NETLINK, syscall.SOCK_DGRAM|syscall.SOCK_CLOEXEC, syscall.NETLINK_INET_DIAG)
	if err != nil {
		return 0, err
	}
	defer syscall.Close(kernel)
	if _, err := syscall.Write(kernel, request); err != nil {
		return 0, err
	}
	answer := make([]byte, 1024)
	size, err := syscall.Read(kernel, answer)
	if err != nil {
		return 0, err
	}
	if native.Uint16(answer[4:]) != sockDiagByFamily || size < inodeAt+4 {
		return 0, fmt.Errorf("the kernel reports no socket from %v to %v", local, remote)
	}
	return native.Uint32(answer[inodeAt:]), nil
}

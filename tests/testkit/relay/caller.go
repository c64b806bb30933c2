package relay

import (
	"fmt"
	"net"
	"os"
	"path/filepath"
	"slices"
)

// callerOf returns the number of the node that has opened a connection to the relay, or 0 if
// none of them holds it. All connections come from 127.0.0.1, so the address does not tell.
func (n *Network) callerOf(conn net.Conn) int {
	inode, err := socketInode(conn.RemoteAddr().(*net.TCPAddr), conn.LocalAddr().(*net.TCPAddr))
	if err != nil {
		return 0 // the caller has gone
	}
	socket := fmt.Sprintf("socket:[%d]", inode)
	return n.number(func(node Node) bool { return holds(node.PID(), socket) })
}

// holds reports whether a process has a socket open. A process that has ended holds none.
func holds(pid int, socket string) bool {
	dir := fmt.Sprintf("/proc/%d/fd", pid)
	files, _ := os.ReadDir(dir)
	return slices.ContainsFunc(files, func(file os.DirEntry) bool {
		target, _ := os.Readlink(filepath.Join(dir, file.Name()))
		return target == socket
	})
}

package relay

import (
	"fmt"
	"net"
	"os"
	"path/filepath"
	"slices"
)

// callerOf returns the number of the node that has opened a connection to the relay, or 0 if none
// of the candidates holds it. All connections come from 127.0.0.1, so the address does not tell.
//
// Each candidate costs a system call for each of its open files. On a busy machine that can delay
// connections until the nodes give up and dial again, so there should be few.
func (n *Network) callerOf(conn net.Conn, candidates []int) int {
	if len(candidates) == 0 {
		return 0
	}
	inode, err := socketInode(conn.RemoteAddr().(*net.TCPAddr), conn.LocalAddr().(*net.TCPAddr))
	if err != nil || inode == 0 {
		return 0 // the caller has gone
	}
	socket := fmt.Sprintf("socket:[%d]", inode)
	for _, number := range candidates {
		if holds(n.nodes[number-1].PID(), socket) {
			return number
		}
	}
	return 0
}

// othersThan returns the numbers of all nodes but one.
func (n *Network) othersThan(node int) (others []int) {
	for i := range n.nodes {
		if i+1 != node {
			others = append(others, i+1)
		}
	}
	return others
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

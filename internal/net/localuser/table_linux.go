package localuser

import (
	"bufio"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/netip"
	"os"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
)

// tableAttempts is how often the table is read for one socket. The kernel may skip lines while sockets come and go.
const tableAttempts = 5

// socketTable finds owners in /proc. A reading costs as much as the machine has sockets, so all who wait for one
// share the next. Nobody uses a reading that began before it asked, because a port may have changed hands since.
type socketTable struct {
	// begun counts the readings that have begun.
	begun atomic.Uint64

	mu     sync.Mutex // held during a reading
	owners map[socket]owner
	err    error
}

func (t *socketTable) find(s socket) (owner, error) {
	for range tableAttempts {
		owners, err := t.readAfter(t.begun.Load())
		if err != nil {
			return owner{}, err
		}
		if found, listed := owners[s]; listed {
			return found, nil
		}
	}
	return owner{}, errNoSocket
}

// readAfter returns the result of a reading that began after the given number of them.
func (t *socketTable) readAfter(begun uint64) (map[socket]owner, error) {
	t.mu.Lock()
	defer t.mu.Unlock()

	if t.begun.CompareAndSwap(begun, begun+1) {
		t.owners, t.err = readOwners()
	}
	return t.owners, t.err
}

func readOwners() (map[socket]owner, error) {
	owners := map[socket]owner{}
	if err := readFile("/proc/self/net/tcp", owners); err != nil {
		return nil, err
	}

	err := readFile("/proc/self/net/tcp6", owners)
	if err != nil && !errors.Is(err, fs.ErrNotExist) { // a kernel without IPv6 has no such file
		return nil, err
	}
	return owners, nil
}

func readFile(path string, owners map[socket]owner) error {
	file, err := os.Open(path)
	if err != nil {
		return err
	}
	defer file.Close()

	if err := parseTable(file, owners); err != nil {
		return fmt.Errorf("read %s: %w", path, err)
	}
	return nil
}

// parseTable adds the sockets of a table in the format of /proc/net/tcp.
func parseTable(table io.Reader, owners map[socket]owner) error {
	const localColumn, remoteColumn, uidColumn, inodeColumn = 1, 2, 7, 9

	lines := bufio.NewScanner(table)
	lines.Scan() // the headings
	for lines.Scan() {
		columns := strings.Fields(lines.Text())
		if len(columns) <= inodeColumn {
			return fmt.Errorf("the line %q has too few columns", lines.Text())
		}

		local, localErr := parseAddress(columns[localColumn])
		remote, remoteErr := parseAddress(columns[remoteColumn])
		uid, uidErr := strconv.ParseUint(columns[uidColumn], 10, 32)
		if err := errors.Join(localErr, remoteErr, uidErr); err != nil {
			return err
		}

		s := socket{local, remote}
		if !owners[s].open { // an earlier connection between the same ports may still be listed as closed
			owners[s] = owner{uid: uint32(uid), open: columns[inodeColumn] != "0"}
		}
	}
	return lines.Err()
}

// parseAddress reads an address such as 0100007F:4704, which has words of 32 bits in the machine's byte order.
func parseAddress(text string) (netip.AddrPort, error) {
	hostText, portText, _ := strings.Cut(text, ":")
	host, hostErr := hex.DecodeString(hostText)
	port, portErr := strconv.ParseUint(portText, 16, 16)
	if hostErr != nil || portErr != nil || len(host) != 4 && len(host) != 16 {
		return netip.AddrPort{}, fmt.Errorf("%q is not an address", text)
	}

	for i := 0; i < len(host); i += 4 {
		binary.NativeEndian.PutUint32(host[i:], binary.BigEndian.Uint32(host[i:]))
	}
	address, _ := netip.AddrFromSlice(host)
	return netip.AddrPortFrom(address.Unmap(), uint16(port)), nil
}

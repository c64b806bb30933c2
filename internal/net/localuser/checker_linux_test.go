package localuser

import (
	"errors"
	"fmt"
	"net"
	"net/netip"
	"os"
	"strings"
	"testing"
	"testing/fstest"

	"golang.org/x/sys/unix"

	"github.com/stemedb/stemedb/tests/testkit/suite"
)

// connect returns the accepted end of a new connection, and the socket of its sender. dualStack makes that an
// IPv6 socket also for an IPv4 address, as Java does.
func connect(t testing.TB, listener net.Listener, dualStack bool) (net.Conn, *os.File) {
	t.Helper()
	to := plainAddress(listener.Addr())
	family, address := unix.AF_INET6, unix.Sockaddr(&unix.SockaddrInet6{Addr: to.Addr().As16(), Port: int(to.Port())})
	if to.Addr().Is4() && !dualStack {
		family, address = unix.AF_INET, &unix.SockaddrInet4{Addr: to.Addr().As4(), Port: int(to.Port())}
	}

	fd, err := unix.Socket(family, unix.SOCK_STREAM|unix.SOCK_CLOEXEC, 0)
	if err != nil {
		suite.Missing(t, err)
	}
	sender := os.NewFile(uintptr(fd), "sender")
	t.Cleanup(func() { sender.Close() })
	if err := unix.Connect(fd, address); err != nil {
		t.Fatal(err)
	}

	accepted, err := listener.Accept()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { accepted.Close() })
	return accepted, sender
}

func listen(t testing.TB, address string) net.Listener {
	t.Helper()
	listener, err := net.Listen("tcp", address)
	if err != nil {
		suite.Missing(t, err)
	}
	t.Cleanup(func() { listener.Close() })
	return listener
}

func ways() map[string]func(socket) (owner, error) {
	return map[string]func(socket) (owner, error){"netlink": askNetlink, "proc": new(socketTable).find}
}

func TestBothWaysFindTheOwnerUntilItCloses(t *testing.T) {
	for name, find := range ways() {
		for _, tc := range []struct {
			address   string
			dualStack bool
		}{{"127.0.0.1:0", false}, {"127.0.0.2:0", false}, {"127.0.0.1:0", true}, {"[::1]:0", false}} {
			t.Run(fmt.Sprint(name, tc), func(t *testing.T) {
				accepted, sender := connect(t, listen(t, tc.address), tc.dualStack)
				got, err := find(senderOf(accepted))
				if want := (owner{uid: uint32(os.Geteuid()), open: true}); got != want || err != nil {
					t.Errorf("got %+v and %v, want %+v", got, err, want)
				}
				if err := new(Checker).Check(accepted); err != nil {
					t.Errorf("the own user is refused: %v", err)
				}

				sender.Close()
				got, err = find(senderOf(accepted))
				if got.open || err != nil {
					t.Errorf("a closed socket has the owner %+v, or the error %v", got, err)
				}
			})
		}
	}
}

func TestAListenerOnTheSendersPortIsNotTheSender(t *testing.T) {
	gone := socket{local: plainAddress(listen(t, "127.0.0.1:0").Addr()), remote: plainAddress(listen(t, "127.0.0.1:0").Addr())}
	for name, find := range ways() {
		if got, err := find(gone); !errors.Is(err, errNoSocket) {
			t.Errorf("%s: got %+v and %v", name, got, err)
		}
	}
}

func TestOnlyTheOwnUserAndRootAreAdmitted(t *testing.T) {
	for found, want := range map[owner]error{
		{uid: 1000, open: true}: nil, {uid: 0, open: true}: nil, {uid: 1001, open: true}: ErrOtherUser,
		{uid: 0}: ErrClosed, {uid: 1000}: ErrClosed,
	} {
		if got := found.check(1000, noUser); !errors.Is(got, want) {
			t.Errorf("%+v: got %v, want %v", found, got, want)
		}
	}
}

func TestAnUnmappedUserIsNeverTheOwn(t *testing.T) {
	const whole, container = "         0          0 4294967295\n", "0 1000 1\n1 100000 65536\n"
	for name, tc := range map[string]struct {
		proc     map[string]string
		self     uint32
		admitted bool
	}{
		"nobody on the machine":       {map[string]string{"self/uid_map": whole}, 65534, true},
		"nobody in a namespace":       {map[string]string{"self/uid_map": "65534 1000 1\n"}, 65534, false},
		"nobody in a container":       {map[string]string{"self/uid_map": container}, 65534, false},
		"another user there":          {map[string]string{"self/uid_map": container}, 1000, true},
		"a namespace without a map":   {map[string]string{"self/uid_map": ""}, 65534, false},
		"another id for the unmapped": {map[string]string{"self/uid_map": container, "sys/kernel/overflowuid": "99\n"}, 99, false},
		"nobody beside that id":       {map[string]string{"self/uid_map": container, "sys/kernel/overflowuid": "99\n"}, 65534, true},
		"a kernel without namespaces": {map[string]string{"self/status": ""}, 65534, true},
		"no /proc":                    {nil, 65534, false},
	} {
		proc := fstest.MapFS{}
		for path, text := range tc.proc {
			proc[path] = &fstest.MapFile{Data: []byte(text)}
		}

		err := owner{uid: tc.self, open: true}.check(tc.self, unmappedID(proc))
		if tc.admitted && err != nil || !tc.admitted && !errors.Is(err, ErrOtherUser) {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestThoseWhoWaitShareAReadingAndLaterOnesDoNot(t *testing.T) {
	var table socketTable
	for _, tc := range []struct{ seen, readings uint64 }{{0, 1}, {0, 1}, {1, 2}} {
		if _, err := table.readAfter(tc.seen); err != nil || table.begun.Load() != tc.readings {
			t.Errorf("%+v: %d readings, %v", tc, table.begun.Load(), err)
		}
	}
}

func TestAnOpenSocketCountsBeforeAClosedOneAndDamageIsAnError(t *testing.T) {
	const line = "0: 7F00007F:0001 7F00007F:0002 01 0:0 0:0 0 %d 0 %d\n"
	open, closed := fmt.Sprintf(line, 7, 99), fmt.Sprintf(line, 0, 0)
	s := socket{netip.MustParseAddrPort("127.0.0.127:1"), netip.MustParseAddrPort("127.0.0.127:2")}
	for _, table := range []string{open + closed, closed + open} {
		owners := map[socket]owner{}
		if err := parseTable(strings.NewReader("headings\n"+table), owners); err != nil || owners[s] != (owner{uid: 7, open: true}) {
			t.Errorf("%q: %v, %v", table, owners, err)
		}
	}

	for _, table := range []string{"0: 1\n", strings.Replace(open, "7F00007F", "7F", 1), strings.Replace(open, " 7 ", " x ", 1)} {
		if parseTable(strings.NewReader("headings\n"+table), map[socket]owner{}) == nil {
			t.Errorf("%q is accepted", table)
		}
	}
}

func BenchmarkBeside4000Connections(b *testing.B) {
	listener := listen(b, "127.0.0.1:0")
	var accepted net.Conn
	for range 4000 {
		accepted, _ = connect(b, listener, false)
	}

	for name, find := range ways() {
		b.Run(name, func(b *testing.B) {
			for b.Loop() {
				if _, err := find(senderOf(accepted)); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}

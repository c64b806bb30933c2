package clustertest

import (
	"errors"
	"net"
	"net/http"
	"os"
	"syscall"
	"testing"

	"github.com/stemedb/stemedb/tests/testkit/suite"
)

// asNobody opens sockets that belong to the user nobody.
func asNobody() *net.Dialer {
	return &net.Dialer{Control: func(_, _ string, socket syscall.RawConn) error {
		var chown error
		err := socket.Control(func(fd uintptr) { chown = syscall.Fchown(int(fd), 65534, 65534) })
		return errors.Join(err, chown)
	}}
}

func TestPortsWithoutProtectionServeOnlyTheNodesUser(t *testing.T) {
	t.Parallel()
	if os.Geteuid() != 0 {
		suite.Missing(t, "only root can act as another user")
	}
	stranger := &http.Client{Transport: &http.Transport{DialContext: asNobody().DialContext, DisableKeepAlives: true}}
	c := Start(t, Options{Nodes: 1})
	n := c.Nodes[0]

	for _, tc := range []struct {
		settings map[string]string
		data     int
		peer     bool
	}{
		{nil, http.StatusForbidden, false},
		{map[string]string{"allow-insecure": "true"}, http.StatusOK, true},
		{map[string]string{"root-api-key": rootSecret, "auth-open-metrics": "true"}, http.StatusUnauthorized, false},
	} {
		c.Stop(n)
		n.Settings = tc.settings
		c.Restart(n)

		want := map[string]int{"/v1/subjects": tc.data, "/livez": 200, "/readyz": 200, "/v1/health": 200, "/metrics": 200}
		if tc.data == http.StatusForbidden {
			want["/console"], want["/mcp"] = tc.data, tc.data
		}
		for path, status := range want {
			if got := statusOf(t, stranger, n.URL+path); got != status {
				t.Errorf("%v: %s answers another user with %d, want %d", tc.settings, path, got, status)
			}
		}

		const greeting, accepted = "\x02ST\x01\r\n\r\n", 0x80
		if answer, _ := firstByte(t, n.ClusterAddr, greeting); (answer == accepted) != tc.peer {
			t.Errorf("%v: the node-to-node port answers another user with %#x", tc.settings, answer)
		}

		const ping = "\x00\x81\xa5SeqNo\x01"
		if _, answered := firstByte(t, n.GossipAddr, ping); answered != tc.peer {
			t.Errorf("%v: the gossip port answers another user: %t", tc.settings, answered)
		}
	}
}

// firstByte sends a message as the user nobody, and returns the beginning of the answer.
func firstByte(t *testing.T, address, message string) (_ byte, answered bool) {
	t.Helper()
	conn, err := asNobody().DialContext(t.Context(), "tcp", address)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()

	var answer [1]byte
	_, _ = conn.Write([]byte(message)) // the node may have closed already
	_, err = conn.Read(answer[:])
	return answer[0], err == nil
}

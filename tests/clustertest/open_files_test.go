package clustertest

import (
	"fmt"
	"net"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/tests/testkit/suite"
)

func TestIdleConnectionsLeaveFilesForTheLogAndTheIndex(t *testing.T) {
	suite.System(t, suite.Slow)
	t.Parallel()
	const limit = 1024
	c := Start(t, Options{Nodes: 1, Settings: map[string]string{"memtable-bytes": "1048576"}, Wrap: func(string, *Node) []string {
		return []string{"sh", "-c", fmt.Sprintf(`ulimit -n %d && exec "$@"`, limit), "sh"}
	}})
	n := c.Nodes[0]
	if warning := c.WaitLog(n, 0, "limit on open files"); !strings.Contains(warning, `"needed_limit":8192`) {
		t.Errorf("the node does not say which limit it needs: %s", warning)
	}
	for _, address := range []string{n.HTTPAddr, n.ClusterAddr, n.GossipAddr} {
		for range limit + 100 {
			conn, err := net.Dial("tcp", address)
			c.do(err)
			defer conn.Close()
		}
	}
	c.Write(0, 50)
	_, err := c.Client().ChangeCluster(t.Context(), "snapshot", v1.ClusterChange{}) // it writes tables, and links them
	c.do(err)
	c.WaitReady(n)
	if log := c.Log(n); strings.Contains(log, "too many open files") {
		t.Error("the node has run out of files")
	}
}

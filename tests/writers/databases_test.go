package writers

import (
	"fmt"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/tests/clustertest"
	"github.com/stemedb/stemedb/tests/testkit/debian"
	"github.com/stemedb/stemedb/tests/testkit/suite"
	"github.com/stemedb/stemedb/tests/testkit/wait"
)

func TestRunningClientsStayWithTheirDatabase(t *testing.T) {
	suite.System(t, suite.OtherPrograms)
	for _, way := range []string{"directly", "through HAProxy"} {
		t.Run(way, func(t *testing.T) {
			t.Parallel()
			own := clustertest.Start(t, clustertest.Options{Nodes: 1})
			foreign := clustertest.New(t, clustertest.Options{Nodes: 1, Name: "foreign"})
			node, stray := own.Nodes[0], foreign.Nodes[0]

			clients := runningClients{t: t, drivers: startDrivers(t), url: node.URL + "," + stray.URL}
			awaitRoute := func(*clustertest.Node) {}
			if way != "directly" {
				clients.url = startHAProxy(t, node, stray)
				awaitRoute = func(n *clustertest.Node) { awaitAnswerOf(t, n, clients.url) }
			}

			awaitRoute(node)
			clients.mustStore(own, oneRow("before the backup"))
			backup := backUp(t, node)
			keepWatching(t, strings.Split(clients.url, ",")[0])

			foreign.Restart(stray)
			awaitRoute(stray)
			for i := range 3 {
				clients.mustStore(own, oneRow(fmt.Sprint("beside the foreign node ", i)))
			}
			clients.mustStore(own, largeBatch())

			own.Kill(node)
			for driver, got := range clients.write(oneRow("while only the foreign node runs")) {
				if got.Code != v1.CodeOtherDatabase || !strings.Contains(got.Message, "restart the program") {
					t.Errorf("%s got %+v", driver, got)
				}
			}

			for i := range 2 {
				must(t, os.RemoveAll(node.DataDir))
				node.Settings["restore-from"] = backup
				own.Restart(node)
				awaitRoute(node)
				clients.mustStore(own, oneRow(fmt.Sprint("after restore ", i)))
				own.Kill(node)
			}

			if stored := foreign.MustStatus(stray).AssertionsCount; stored != 0 {
				t.Errorf("the foreign node has stored %d claims", stored)
			}
		})
	}
}

// runningClients are one client of each driver, which all have the same addresses.
type runningClients struct {
	t       *testing.T
	drivers []driver
	url     string
}

func oneRow(subject string) []row {
	return []row{{Subject: subject, Predicate: "state", Value: "open"}}
}

// largeBatch is so large that HAProxy sends it through the backend that also has the watches.
func largeBatch() []row {
	rows := make([]row, 20)
	for i := range rows {
		rows[i] = row{Subject: fmt.Sprint("large ", i), Predicate: "note", Value: fmt.Sprint(strings.Repeat("a long note ", 80), i)}
	}
	return rows
}

// keepWatching holds a watch open until its node stops.
func keepWatching(t *testing.T, url string) {
	answer, err := http.Get(url + "/v1/watch")
	must(t, err)
	t.Cleanup(func() { _ = answer.Body.Close() })

	if answer.StatusCode != http.StatusOK {
		t.Fatalf("the watch is answered with %s", answer.Status)
	}
}

// write lets all clients set the rows at once, and returns their replies by driver.
func (c runningClients) write(rows []row) map[string]reply {
	replies := make([]reply, len(c.drivers))
	var all sync.WaitGroup
	for i, d := range c.drivers {
		all.Go(func() {
			var err error
			replies[i], err = d.call(call{Do: "set_many", URL: c.url, Seed: assertion.Hash{byte(i + 1)}, Source: d.name, Rows: rows})
			if err != nil {
				c.t.Errorf("%s, %s: %v", d.name, rows[0].Subject, err)
			}
		})
	}
	all.Wait()

	byDriver := map[string]reply{}
	for i, d := range c.drivers {
		byDriver[d.name] = replies[i]
	}
	return byDriver
}

// mustStore checks that a write of each client is acknowledged, and that the cluster has it.
func (c runningClients) mustStore(in *clustertest.Cluster, rows []row) {
	c.t.Helper()
	for driver, got := range c.write(rows) {
		if len(got.Results) != len(rows) {
			c.t.Fatalf("%s, %s: got %+v", driver, rows[0].Subject, got)
		}
		in.MustHold(in.Nodes[0], client.Consistency{}, []assertion.Hash{got.Results[0].Hash})
	}
}

// backUp returns the path of a new backup.
func backUp(t *testing.T, node *clustertest.Node) string {
	dir := t.TempDir()
	command := exec.CommandContext(t.Context(), clustertest.Binary(t, "stemectl"), "backup", "create", "--url", node.URL, "--dir", dir)
	if output, err := command.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, output)
	}

	made, err := filepath.Glob(filepath.Join(dir, "stemedb-backup-*"))
	must(t, err)
	return made[0]
}

// startHAProxy runs the file of docker-compose.yml in front of two nodes, without TLS, and returns its URL.
func startHAProxy(t *testing.T, first, second *clustertest.Node) string {
	path := filepath.Join(t.TempDir(), "haproxy.cfg")
	process, err := debian.Command(t.Context(), "../..", "haproxy", "-db", "-f", path)
	if err != nil {
		suite.Missing(t, err)
	}

	config, err := os.ReadFile("../../deploy/haproxy/haproxy.cfg")
	must(t, err)
	for pattern, replacement := range map[string]string{
		`bind :18443.*`:                 "bind fd@3",
		`node1:18180`:                   first.HTTPAddr,
		`node2:18180`:                   second.HTTPAddr,
		`maxconn 8192`:                  "maxconn 512\nnbthread 1", // which is cheaper to start
		`(timeout (check|connect)) \w+`: "$1 60s",                  // a busy machine must not make a node look dead
		`(?m)^ +server node3.*\n|^(resolvers names|frontend statistics)\n( .*\n)+| resolvers names`: "",
	} {
		config = regexp.MustCompile(pattern).ReplaceAll(config, []byte(replacement))
	}
	must(t, os.WriteFile(path, config, 0o600))

	listener, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
	must(t, err)
	defer listener.Close()
	socket, err := listener.File()
	must(t, err)
	defer socket.Close()

	var log strings.Builder
	process.ExtraFiles, process.Stderr = []*os.File{socket}, &log
	must(t, process.Start())
	t.Cleanup(func() {
		_ = process.Wait()
		if t.Failed() {
			t.Log(&log)
		}
	})
	return "http://" + listener.Addr().String()
}

// awaitAnswerOf waits until a load balancer sends requests to a node.
func awaitAnswerOf(t *testing.T, node *clustertest.Node, url string) {
	wait.For(t, node.Name+" answers through the load balancer", func() bool {
		answer, err := http.Get(url + "/readyz")
		must(t, err)
		defer answer.Body.Close()
		return answer.StatusCode == http.StatusOK && answer.Header.Get(v1.HeaderNode) == node.Name
	})
}

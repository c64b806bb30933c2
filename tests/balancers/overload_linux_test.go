package balancers

import (
	"bufio"
	"net/http"
	"strconv"
	"strings"
	"sync"
	"testing"

	"github.com/stemedb/stemedb/api/httpapi"
	"github.com/stemedb/stemedb/tests/testkit/suite"
	"github.com/stemedb/stemedb/tests/testkit/wait"
)

// slots is how many requests of one kind HAProxy lets the three nodes work on at once, after the change fewSlots.
const slots = 6

var fewSlots = change{`maxconn 256\b`, "maxconn 2"}

// sendMany sends a request several times at once. Each must succeed by the time that all is done.
func (b *balancer) sendMany(all *sync.WaitGroup, count int, request, body string) {
	for range count {
		all.Go(func() {
			got, err := b.try(request, body)
			if err != nil || got.status != http.StatusOK {
				b.t.Errorf("%s is answered with %d %.100s, %v", request, got.status, got.body, err)
			}
		})
	}
}

// waitForRequests waits until the nodes have received exactly so many further requests.
func (b *balancer) waitForRequests(count int) {
	b.t.Helper()
	received := 0
	wait.For(b.t, "the nodes have received the requests", func() bool {
		received += b.takeRequests()
		return received == count
	})
}

// fillSlots sends as many requests of a kind as HAProxy lets through, and waits until the nodes have them.
func (b *balancer) fillSlots(all *sync.WaitGroup, request string) {
	b.t.Helper()
	b.sendMany(all, slots, request, "")
	b.waitForRequests(slots)
}

// watch opens a watch until the test ends, and returns its status and its first line.
func (b *balancer) watch() (status int, line string) {
	b.t.Helper()
	r, err := http.NewRequestWithContext(b.t.Context(), http.MethodGet, "https://"+frontHost+"/v1/watch?subject=Pump", nil)
	must(b.t, err)
	r.Header.Set("Accept", eventStream)
	response, err := b.client.Do(r)
	must(b.t, err)
	b.t.Cleanup(func() { response.Body.Close() })

	lines := bufio.NewScanner(response.Body)
	if !lines.Scan() {
		b.t.Fatalf("a watch is answered with %d and no line: %v", response.StatusCode, lines.Err())
	}
	return response.StatusCode, lines.Text()
}

func TestRequestsWaitForBusyNodes(t *testing.T) {
	suite.System(t, suite.OtherPrograms)
	forEachBalancer(t, func(t *testing.T, b *balancer) {
		const each = 10
		var all sync.WaitGroup
		b.set(busy, busy, busy)
		b.sendMany(&all, each, defaultRead, "")
		b.sendMany(&all, each, write, "{}")
		if b.checks {
			wait.For(t, "the excess is in the queue", func() bool {
				queues, excess := b.statistics("qcur"), strconv.Itoa(each-slots)
				return queues["nodes/BACKEND"] == excess && queues["writes/BACKEND"] == excess
			})
			b.waitForRequests(2 * slots)
		} else {
			b.waitForRequests(2 * each)
		}
		b.set(ready, ready, ready)
		all.Wait()
	}, fewSlots, change{`timeout queue \w+`, "timeout queue 60s"})
}

// expectOverloaded checks that HAProxy refuses a request in the words of an overloaded node.
func (b *balancer) expectOverloaded(request string) {
	b.t.Helper()
	got, err := b.try(request, "")
	if err != nil || got.status != http.StatusServiceUnavailable || got.retryAfter != "1" || !strings.Contains(got.body, `"code":"overloaded"`) {
		b.t.Errorf("%s is answered with %+v, %v", request, got, err)
	}
}

func TestHAProxyRefusesAsANodeDoesWhenItsQueueStands(t *testing.T) {
	suite.System(t, suite.OtherPrograms)
	forEachBalancer(t, func(_ *testing.T, b *balancer) {
		if !b.checks {
			return // nginx has no queue
		}

		for _, request := range []string{write, defaultRead, localRead, "GET /v1/search"} {
			var all sync.WaitGroup
			b.set(busy, busy, busy)
			b.fillSlots(&all, request)
			b.expectOverloaded(request)

			b.set(ready, ready, ready)
			all.Wait()
		}
	}, fewSlots)
}

func TestHAProxyRefusesAsANodeDoesWhenAllNodesAreDead(t *testing.T) {
	suite.System(t, suite.OtherPrograms)
	forEachBalancer(t, func(_ *testing.T, b *balancer) {
		if !b.checks {
			return
		}

		b.set(dead, dead, dead)
		b.expectOverloaded(write)
		b.expectOverloaded("GET /v1/export")
	})
}

func TestHAProxyRepeatsNoReadWhileManyAreUnderWay(t *testing.T) {
	suite.System(t, suite.OtherPrograms)
	forEachBalancer(t, func(t *testing.T, b *balancer) {
		if !b.checks {
			return
		}

		for _, requests := range [][2]string{
			{"POST /v1/spellings", defaultRead},
			{"POST /v1/search", "GET /v1/search"},
			{"POST /v1/spellings?consistency=local", localRead},
		} {
			var all sync.WaitGroup
			b.set(busy, busy, busy)
			b.sendMany(&all, 3, requests[0], "{}")
			b.waitForRequests(3)
			all.Go(func() {
				got, err := b.try(requests[1], "")
				if err != nil || got != refused {
					t.Errorf("%s is answered with %+v, %v", requests[1], got, err)
				}
			})
			b.waitForRequests(1)

			b.set(refusingReads, refusingReads, refusingReads)
			all.Wait()
			if repeated := b.takeRequests(); repeated != 0 {
				t.Errorf("%s was repeated %d times", requests[1], repeated)
			}
		}
	}, change{`(be_conn ge) \d+`, "$1 3"})
}

// A node closes new connections when all that it allows are in use, and those may be a probe's or an operator's.
func TestHAProxyLeavesANodeSomeConnections(t *testing.T) {
	suite.System(t, suite.OtherPrograms)
	forEachBalancer(t, func(t *testing.T, b *balancer) {
		if !b.checks {
			return
		}

		total := 0
		for server, limit := range b.statistics("slim") {
			// A backup server stands in for the first one, and the backend alive gets no requests.
			if !strings.HasSuffix(server, "1") || strings.HasPrefix(server, "alive/") {
				continue
			}

			count, err := strconv.Atoi(limit)
			if err != nil {
				t.Fatalf("%s has no limit: %v", server, err)
			}
			total += count
		}

		if total == 0 || total >= httpapi.DefaultMaxConnections/8*7 {
			t.Errorf("a node may get %d requests at once, and gives clients seven eighths of %d connections", total, httpapi.DefaultMaxConnections)
		}
	})
}

func TestNoRequestFailsWhenAllNodesMissTheirChecks(t *testing.T) {
	suite.System(t, suite.OtherPrograms)
	forEachBalancer(t, func(_ *testing.T, b *balancer) {
		var all sync.WaitGroup
		b.set(busy, busy, busy)
		b.sendMany(&all, 3, write, "{}")
		b.waitForRequests(3)
		b.set(hung, hung, hung)
		for _, request := range []string{defaultRead, write, "GET /v1/search", "GET /v1/export"} {
			b.sendMany(&all, 3, request, "")
			b.waitForRequests(3)
		}
		b.set(ready, ready, ready)
		all.Wait()
	}, change{`timeout check \w+`, "timeout check 300ms"})
}

// nginx has no checks, and leaves out a node on which a request has failed.
func TestNodesThatHaveAllFailedAreTriedAgainAtOnce(t *testing.T) {
	suite.System(t, suite.OtherPrograms)
	forEachBalancer(t, func(t *testing.T, b *balancer) {
		b.set(hangingUp, hangingUp, hangingUp)
		got, _ := b.try(defaultRead, "")
		if got.status == http.StatusOK {
			t.Fatalf("the read is answered with %+v", got)
		}
		b.set(ready, ready, ready)
		b.expectAnswers(write, "{}", "node1", "node2", "node3")
	})
}

func TestAFrozenNodeIsAvoidedWhileOthersAnswer(t *testing.T) {
	suite.System(t, suite.OtherPrograms)
	forEachBalancer(t, func(t *testing.T, b *balancer) {
		first := b.nodes[0]
		first.server.CloseClientConnections() // as nginx does after keepalive_timeout
		b.set(frozen, ready, ready)
		b.expectAnswers(write, "{}", "node2", "node3")
		b.expectAnswers("GET /v1/export", "", "node2", "node3")
		first.mu.Lock()
		defer first.mu.Unlock()
		if !b.checks && first.greetings != 1 {
			t.Errorf("nginx has tried the node %d times, want once", first.greetings)
		}
	}, change{`proxy_connect_timeout \w+`, "proxy_connect_timeout 5s"}, change{`timeout check \w+`, "timeout check 2s"})
}

func TestWatchesLeaveRoomForOtherRequests(t *testing.T) {
	suite.System(t, suite.OtherPrograms)
	const limit = 3 * slots
	forEachBalancer(t, func(t *testing.T, b *balancer) {
		for i := range limit + 1 {
			want := http.StatusOK
			if i == limit {
				want = http.StatusServiceUnavailable
			}
			status, line := b.watch()
			if status != want {
				t.Fatalf("watch %d is answered with %d %s, want %d", i+1, status, line, want)
			}
		}
		b.expectAnswers(defaultRead, "", "node1", "node2", "node3")
		b.expectAnswers(write, "{}", "node1", "node2", "node3")
		b.expectAnswers("GET /v1/cluster/backup", "", "node1", "node2", "node3")
	}, fewSlots, change{`(unchecked\) ge|limit_conn stemedb_watches) \d+`, "$1 " + strconv.Itoa(limit)})
}

func TestDownloadsAndUploadsTakeNoSlots(t *testing.T) {
	suite.System(t, suite.OtherPrograms)
	streams := map[string]string{
		"GET /v1/export": "", "GET /v1/cluster/backup": "", "GET /v1/table?format=csv": "", "GET /v1/log/records": "",
		"POST /console/import/run": "", "POST /v1/assert/batch": strings.Repeat("x", 100_000),
	}
	forEachBalancer(t, func(_ *testing.T, b *balancer) {
		var all sync.WaitGroup
		b.set(busy, busy, busy)
		for request, body := range streams {
			b.sendMany(&all, 1, request, body)
		}
		b.waitForRequests(len(streams))
		b.fillSlots(&all, defaultRead)
		b.fillSlots(&all, write)
		b.set(ready, ready, ready)
		all.Wait()
	}, fewSlots)
}

// A node that refuses watches has the fewest connections, and would get every further attempt if only those counted.
func TestAWatchThatIsRefusedReachesAnotherNodeNextTime(t *testing.T) {
	suite.System(t, suite.OtherPrograms)
	forEachBalancer(t, func(t *testing.T, b *balancer) {
		b.set(cutOff, ready, ready)
		previous := ""
		for range rounds {
			_, line := b.watch()
			if line == refusal && previous == refusal {
				t.Fatal("two watches in a row went to the node that refuses them")
			}
			previous = line
		}
	})
}

func TestWatchesAvoidAFrozenNode(t *testing.T) {
	suite.System(t, suite.OtherPrograms)
	forEachBalancer(t, func(t *testing.T, b *balancer) {
		first := b.nodes[0]
		first.server.CloseClientConnections()
		b.set(frozen, ready, ready)
		for range 6 {
			if status, line := b.watch(); status != http.StatusOK || line == refusal {
				t.Fatalf("a watch is answered with %d %s", status, line)
			}
		}
		first.mu.Lock()
		defer first.mu.Unlock()
		if !b.checks && first.greetings != 1 {
			t.Errorf("nginx has tried the node %d times, want once", first.greetings)
		}
	}, change{`proxy_connect_timeout \w+`, "proxy_connect_timeout 5s"}, change{`timeout check \w+`, "timeout check 2s"})
}

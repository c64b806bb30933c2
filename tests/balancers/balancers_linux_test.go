package balancers

import (
	"maps"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/tests/testkit/access"
	"github.com/stemedb/stemedb/tests/testkit/suite"
	"github.com/stemedb/stemedb/tests/testkit/wait"
)

const (
	defaultRead = "GET /v1/query"
	localRead   = "GET /v1/query?consistency=local"
	write       = "POST /v1/assert"

	// rounds is how often a request is sent, so that every node is the first to get it.
	rounds = 12
)

var refused = answer{http.StatusServiceUnavailable, refusal, "1"}

// expectAnswers checks that a request always succeeds, and which nodes answer it.
func (b *balancer) expectAnswers(request, body string, nodes ...string) {
	b.t.Helper()
	answered := map[string]bool{}
	for range rounds {
		got := b.send(request, body)
		node, rest, _ := strings.Cut(got.body, " ")
		// The host must arrive with its port, because a node recognises its own origin by it.
		if got.status != http.StatusOK || rest != frontHost+":8443 "+body {
			b.t.Fatalf("%.100s is answered with %d %.200s", request, got.status, got.body)
		}
		answered[node] = true
	}
	if got := slices.Sorted(maps.Keys(answered)); !slices.Equal(got, nodes) {
		b.t.Errorf("%.100s is answered by %v, want %v", request, got, nodes)
	}
}

// expectRefusals checks that a node's own error always reaches the client.
func (b *balancer) expectRefusals(requests ...string) {
	b.t.Helper()
	for _, request := range requests {
		for range rounds {
			if got := b.send(request, ""); got != refused {
				b.t.Fatalf("%s is answered with %+v, want %+v", request, got, refused)
			}
		}
	}
}

func TestARefusedReadIsRepeatedOnAnotherNode(t *testing.T) {
	suite.System(t, suite.OtherPrograms)
	forEachBalancer(t, func(_ *testing.T, b *balancer) {
		b.set(refusing, refusing, ready)
		b.expectAnswers(defaultRead, "", "node3")
		b.expectAnswers("POST /v1/search", strings.Repeat("x", 12_000), "node3")
		b.expectAnswers(localRead, "", "node1", "node2", "node3") // no node was left out for refusing
	})
}

func TestOnlyReadsAreRepeated(t *testing.T) {
	suite.System(t, suite.OtherPrograms)
	repeated := map[string]bool{
		"HEAD /v1/query": true, "GET /v1/search?q=x": true, "POST /v1/search?limit=1": true,
		"POST /mcp": false, "POST /console/sign-in": false, "GET /console/sign-in/callback?code=1": false,
		"POST /v1/search/more": false, "POST /v1/assert?next=/v1/search": false, "PUT /v1/query": false,
	}
	for route, right := range access.Expected() {
		request := strings.NewReplacer("{", "", "}", "").Replace(route)
		repeated[request] = right == auth.Read || strings.HasPrefix(route, "GET ")
	}
	repeated["POST /v1/texts/extract"] = false // each attempt may cost a call to a language model
	for _, request := range []string{"GET /livez", "GET /readyz", "GET /metrics"} {
		delete(repeated, request)
	}
	forEachBalancer(t, func(t *testing.T, b *balancer) {
		b.set(refusing, refusing, refusing)
		for request, want := range repeated {
			got := b.send(request, "")
			attempts := b.takeRequests()
			if got.status != refused.status || got.retryAfter != refused.retryAfter || (attempts > 1) != want {
				t.Errorf("%s was sent %d times and answered with %+v; it should be repeated: %t", request, attempts, got, want)
			}
		}
	})
}

func TestAWriteThatMayHaveArrivedIsNotRepeated(t *testing.T) {
	suite.System(t, suite.OtherPrograms)
	forEachBalancer(t, func(t *testing.T, b *balancer) {
		b.set(hangingUp, hangingUp, hangingUp)
		// On a new connection, because Go's client would repeat the request if an old one is closed.
		b.client.CloseIdleConnections()
		response, err := b.client.Post("https://"+frontHost+"/v1/keys", "application/json", strings.NewReader("{}"))
		if err == nil {
			defer response.Body.Close()
		}
		if attempts := b.takeRequests(); attempts != 1 {
			t.Errorf("the write was sent %d times", attempts)
		}
	})
}

func TestRequestsGetThroughWhenNoNodeIsReady(t *testing.T) {
	suite.System(t, suite.OtherPrograms)
	forEachBalancer(t, func(_ *testing.T, b *balancer) {
		b.set(cutOff, cutOff, recovering)
		b.expectRefusals(defaultRead, write, "GET /v1/search", "GET /readyz")
		b.expectAnswers(localRead, "", "node1", "node2")
		b.expectAnswers("GET /v1/search?consistency=local", "", "node1", "node2")

		b.set(dead, cutOff, dead)
		b.expectRefusals(defaultRead, write, "POST /v1/search")
		b.expectAnswers(localRead, "", "node2")

		b.set(dead, ready, dead)
		b.expectAnswers(defaultRead, "", "node2")
		b.expectAnswers(write, "{}", "node2")
	})
}

func TestANodeThatIsNotReadyIsAvoidedWhileAnotherIs(t *testing.T) {
	suite.System(t, suite.OtherPrograms)
	forEachBalancer(t, func(_ *testing.T, b *balancer) {
		b.set(cutOff, ready, dead)
		b.expectAnswers(defaultRead, "", "node2")
		if b.checks {
			b.expectAnswers(localRead, "", "node2")
			b.expectAnswers(write, "{}", "node2")
		}
	})
}

// A read may wait for a leader until its node is no longer ready. HAProxy then has no ready node to repeat it on.
func TestTheRefusalGetsThroughIfTheLastNodeBecomesUnreadyMeanwhile(t *testing.T) {
	suite.System(t, suite.OtherPrograms)
	forEachBalancer(t, func(t *testing.T, b *balancer) {
		for _, request := range []string{defaultRead, "GET /v1/search"} {
			b.set(dead, refusing, dead)
			last := b.nodes[1]
			last.mu.Lock()
			last.hook = func() {
				last.become(cutOff)
				wait.For(t, "the check has failed", func() bool { return b.hasSeen(dead, cutOff, dead) })
			}
			last.mu.Unlock()
			if got := b.send(request, ""); got != refused {
				t.Errorf("%s is answered with %+v, want %+v", request, got, refused)
			}
		}
	})
}

// A node accepts 32 KiB of URL and headers, and net/http allows it 4 KiB more.
func TestTheLongestURLsGetThrough(t *testing.T) {
	suite.System(t, suite.OtherPrograms)
	long := strings.Repeat("%D0%AF", (36<<10)/6)
	requests := []string{
		"GET /v1/table?entity=" + long, "GET /v1/query?subject=" + long, "GET /v1/subjects/" + long,
		"GET " + redirecting + "?entity=" + long, write + "?" + long,
	}

	forEachBalancer(t, func(_ *testing.T, b *balancer) {
		for _, request := range requests {
			b.expectAnswers(request, "", "node1", "node2", "node3")
		}

		b.useHTTP2()
		for _, request := range requests {
			b.expectAnswers(request, "", "node1", "node2", "node3")
		}

		b.set(refusing, refusing, ready)
		b.expectAnswers(requests[1], "", "node3")
	})
}

// useHTTP2 makes the client offer HTTP/2 from now on, which HAProxy accepts.
func (b *balancer) useHTTP2() {
	old := b.client.Transport.(*http.Transport)
	transport := &http.Transport{TLSClientConfig: old.TLSClientConfig.Clone(), DialContext: old.DialContext, ForceAttemptHTTP2: true}
	b.t.Cleanup(transport.CloseIdleConnections)
	old.CloseIdleConnections()
	b.client.Transport = transport
}

// A node logs neither paths nor query strings, because no erasure reaches a log.
func TestTheLogsHaveNoNames(t *testing.T) {
	suite.System(t, suite.OtherPrograms)
	forEachBalancer(t, func(t *testing.T, b *balancer) {
		sent := 0
		for _, state := range []nodeState{ready, cutOff, hangingUp, dead} {
			b.set(state, state, state)
			for _, target := range []string{"/v1/answer?subject=Jane+Doe", "/v1/subjects/Jane%20Doe", "/console/link?Jane", "/metrics?Jane"} {
				_, err := b.try("PATCH "+target, "Jane Doe")
				if err != nil && state == hangingUp {
					continue // HAProxy may hang up too, and then logs nothing
				}

				must(t, err)
				sent++
			}
		}

		wait.For(t, "every request is logged", func() bool { return strings.Count(b.logged(), " PATCH ") >= sent })
		if logged := b.logged(); strings.Contains(logged, "Jane") || !strings.Contains(logged, " id-of-node") {
			t.Error("the log has a name, or lacks the request ids")
		}
	})
}

func TestNodesOfAnotherCAGetNoRequests(t *testing.T) {
	suite.System(t, suite.OtherPrograms)
	t.Parallel()

	for _, file := range files[1:] {
		b := newBalancer(t, file)
		b.certificate = newBalancer(t, file).certificate
		b.start(b.startNodes(), nil)

		if got := b.send(defaultRead, ""); got.status < http.StatusInternalServerError || b.takeRequests() != 0 {
			t.Errorf("with %s, the answer is %+v", file, got)
		}
	}
}

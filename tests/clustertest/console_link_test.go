package clustertest

import (
	"net/http"
	"net/url"
	"slices"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/stemedb/stemedb/tests/testkit/suite"
)

func TestAConsoleLinkWorksOnceThroughAnyNode(t *testing.T) {
	suite.System(t, suite.Slow)
	t.Parallel()
	c := Start(t, Options{Settings: map[string]string{"auth-enabled": "true", "root-api-key": "5e0f1c7a9b3d4e6f8a2c1b0d9e7f6a5b4c3d2e1f0a9b8c7d6e5f4a3b2c1d0e9f"}})
	newLink := func(n *Node) (path string) {
		c.WaitFor("the node gives a link", func() bool {
			link, err := c.Client(n).ConsoleLink(t.Context())
			parsed, _ := url.Parse(link)
			path = parsed.RequestURI()
			return err == nil
		})
		return path
	}
	signsIn := func(n *Node, path string) bool {
		request, _ := http.NewRequestWithContext(t.Context(), http.MethodGet, n.URL+path, nil)
		response, err := http.DefaultTransport.RoundTrip(request)
		if err != nil {
			t.Error(err)
			return false
		}
		response.Body.Close()
		return slices.ContainsFunc(response.Cookies(), func(cookie *http.Cookie) bool { return cookie.Name == "stemedb_session" })
	}

	for _, maker := range c.Nodes {
		path := newLink(maker)
		var sessions atomic.Int32
		var browsers sync.WaitGroup
		for _, n := range slices.Repeat(c.Nodes, 3) {
			browsers.Go(func() {
				if signsIn(n, path) {
					sessions.Add(1)
				}
			})
		}
		browsers.Wait()
		if sessions.Load() != 1 {
			t.Errorf("a link of %s signed %d browsers in", maker.Name, sessions.Load())
		}
	}

	leader, followers := c.Leader(), c.Followers()
	path := newLink(followers[0])
	c.Kill(followers[0])
	if !signsIn(followers[1], path) || signsIn(leader, path) {
		t.Error("a link does not work exactly once after its node has died")
	}

	c.Kill(followers[1])
	c.WaitFor("the last node has no leader", func() bool { return c.MustStatus(leader).Leader == "" })
	path = newLink(leader)
	if !signsIn(leader, path) || signsIn(leader, path) {
		t.Error("without a leader, a link does not work exactly once on its own node")
	}
	c.Restart(followers[0])
	if signsIn(followers[0], path) {
		t.Error("that link works again on another node")
	}
}

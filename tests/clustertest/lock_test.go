package clustertest

import (
	"errors"
	"net/http"
	"strings"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
)

// statusOf returns the status of a GET without an API key, or 0 if the node does not answer.
func statusOf(t *testing.T, web *http.Client, url string) int {
	t.Helper()
	request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, url, nil)
	if err != nil {
		t.Fatal(err)
	}

	response, err := web.Do(request)
	if err != nil {
		return 0
	}
	response.Body.Close()
	return response.StatusCode
}

// mustRefuseToServe starts a node, which must end with 78 and name both choices without having served.
func (c *Cluster) mustRefuseToServe(t *testing.T, n *Node) {
	t.Helper()
	c.do(n.Start())
	c.WaitFor("the node ends", func() bool {
		for _, path := range []string{"/v1/subjects?consistency=local", "/v1/keys", "/readyz"} {
			if statusOf(t, http.DefaultClient, n.URL+path) == http.StatusOK {
				t.Errorf("the node has served %s", path)
			}
		}
		return !n.Running()
	})

	log := c.Log(n)
	if n.ExitCode() != 78 || !strings.Contains(log, "STEMEDB_AUTH_ENABLED=true") || !strings.Contains(log, "--auth-enabled=false") {
		t.Errorf("the node ended with %d:\n%s", n.ExitCode(), log)
	}
}

func TestADatabaseWithAPIKeysStaysLocked(t *testing.T) {
	t.Parallel()
	c := Start(t, Options{Nodes: 1})
	n := c.Nodes[0]
	c.Write(0, 1, n)
	restart := func(settings map[string]string, want int) {
		t.Helper()
		n.Settings = settings
		c.Restart(n)
		if got := statusOf(t, http.DefaultClient, n.URL+"/v1/subjects"); got != want {
			t.Errorf("with %v, a read without a key gets %d, want %d", settings, got, want)
		}
		c.Stop(n)
	}

	_, err := c.Client().CreateAPIKey(t.Context(), v1.KeyRequest{Role: assertion.RoleAdmin})
	if !errors.Is(err, client.Code(v1.CodeForbidden)) || !strings.Contains(err.Error(), "STEMEDB_ROOT_API_KEY") {
		t.Errorf("a node that is open by default answers a new key with %v", err)
	}
	c.Stop(n)

	restart(map[string]string{"root-api-key": rootSecret}, http.StatusUnauthorized)
	n.Settings = nil
	c.mustRefuseToServe(t, n)
	restart(map[string]string{"auth-enabled": "true"}, http.StatusUnauthorized)
	restart(map[string]string{"auth-enabled": "false", "root-api-key": rootSecret}, http.StatusOK)
}

func TestANodeThatIsOpenByDefaultLeavesALockedClusterAlone(t *testing.T) {
	t.Parallel()
	c := Start(t, Options{Nodes: 1})
	first := c.Nodes[0]
	c.Write(0, 1, first)
	c.Stop(first)
	first.Settings["auth-enabled"] = "false"
	c.Restart(first)
	join := func() *Node {
		n := c.Cluster.Add(c.reservePort())
		n.Settings = map[string]string{"join": first.ClusterAddr, "bootstrap-expect": "0", "non-voter": "true"}
		return n
	}

	running := join()
	c.Restart(running)
	c.newKey(c.Client(first), v1.KeyRequest{Role: assertion.RoleAdmin})
	c.WaitFor("the node that was running ends", func() bool { return !running.Running() })
	if running.ExitCode() != 78 {
		t.Errorf("it ended with %d", running.ExitCode())
	}

	c.mustRefuseToServe(t, join())
}

package operate

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"regexp"
	"strings"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
	"github.com/stemedb/stemedb/node/floor"
)

func TestWhatClusterWaitWaitsFor(t *testing.T) {
	type (
		member = v1.Member
		server = v1.AutopilotServer
	)
	const nothing = "<nil>"
	for name, tc := range map[string]struct {
		change func(*member, *server)
		want   string
	}{
		"healthy":                      {func(*member, *server) {}, nothing},
		"read replica":                 {func(m *member, s *server) { m.Suffrage, s.ReadReplica = "nonvoter", true }, nothing},
		"removed":                      {func(m *member, _ *server) { *m = member{Node: "old", Suffrage: "none", State: "left"} }, nothing},
		"dead":                         {func(m *member, _ *server) { m.State = "dead" }, `db2 is "dead"`},
		"recovering":                   {func(m *member, _ *server) { m.Recovering = true }, "db2 has not caught up"},
		"lagging":                      {func(_ *member, s *server) { s.Healthy = false }, "db2 has not caught up"},
		"behind under a leader of 0.4": {func(m *member, _ *server) { m.LagSeconds = 20 }, "db2 has not caught up"},
		"with a problem":               {func(m *member, _ *server) { m.Problem = "is low on disk space" }, "db2 is low on disk space"},
		"without gossip":               {func(m *member, _ *server) { m.State, m.Reachable = "dead", new(true) }, "gossip does not reach it"},
		"just joined":                  {func(m *member, _ *server) { m.Node = "db4" }, "db4 has not caught up"},
		"replaced":                     {func(m *member, _ *server) { m.Suffrage = "nonvoter" }, "db2 is not a voter"},
	} {
		m, s := member{Node: "db2", State: "alive", Suffrage: "voter"}, server{Node: "db2", Healthy: true, Suffrage: "voter"}
		tc.change(&m, &s)
		err := checkMembers(&v1.Cluster{Leader: "db1", Members: []member{m}}, &v1.Autopilot{Leader: "db1", Servers: []server{s}})
		if !strings.Contains(fmt.Sprint(err), tc.want) {
			t.Errorf("%s: %v, want %s", name, err, tc.want)
		}
	}
	if checkMembers(&v1.Cluster{}, &v1.Autopilot{Leader: "db1"}) == nil {
		t.Error("a node without a leader counts as healthy")
	}
}

func TestClusterWaitNamesThePeerThatCannotBeReached(t *testing.T) {
	const (
		obstacle = "db3:18182: connection refused"
		ready    = `{"ready": true, "checks": [{"name": "peers", "ok": true, "detail": "` + obstacle + `"}]}`
		stuck    = `{"status": 503, "code": "not_ready", "checks": [{"name": "peers", "detail": "` + obstacle + `"}, {"name": "member"}]}`
		waiting  = `{"status": 503, "code": "not_ready", "checks": [{"name": "member", "detail": "not part of a cluster"}]}`
	)
	for name, tc := range map[string]struct {
		nodes        []string
		leader, want string
	}{
		"the node itself is stuck":   {[]string{stuck}, "", "is not ready: " + obstacle},
		"only a later node knows":    {[]string{waiting, stuck}, "", "not part of a cluster; .* says: " + obstacle},
		"a ready node has no leader": {[]string{ready}, "", "knows no leader.* says: " + obstacle},
		"the address is not needed":  {[]string{ready}, "db1", "^<nil>$"},
	} {
		var urls []string
		for _, readiness := range tc.nodes {
			node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				switch {
				case r.URL.Path != "/readyz":
					fmt.Fprintf(w, `{"leader": %q}`, tc.leader)
					return
				case readiness != ready:
					w.Header().Set("Content-Type", v1.MediaProblem)
					w.WriteHeader(http.StatusServiceUnavailable)
				}
				fmt.Fprint(w, readiness)
			}))
			defer node.Close()
			urls = append(urls, node.URL)
		}
		c, err := client.New(urls)
		if err != nil {
			t.Fatal(err)
		}
		_, err = checkHealth(t.Context(), c)
		if said := fmt.Sprint(err); !regexp.MustCompile(tc.want).MatchString(said) || strings.Count(said, obstacle) > 1 {
			t.Errorf("%s: %v, want %s", name, err, tc.want)
		}
	}
}

func TestClusterWaitNamesTheDeadMember(t *testing.T) {
	c, err := client.New(afterALoss(t, "db2", "dead", "alive", "alive"))
	if err != nil {
		t.Fatal(err)
	}
	_, err = checkHealth(t.Context(), c)
	said := fmt.Sprint(shell.WithAdvice(err))
	if !strings.HasPrefix(said, `the state of db1 is "dead"`) || !strings.Contains(said, "no answer from "+c.Endpoints()[0]) ||
		strings.Contains(said, "stemedb serve") || shell.ExitCode(err) != shell.ExitUnavailable {
		t.Errorf("exit code %d: %s", shell.ExitCode(err), said)
	}
}

func TestClusterWaitAdvisesToRaiseTheFormatOnlyWhereThatCanWork(t *testing.T) {
	for possible, want := range map[int]string{
		int(floor.Format):     "`stemectl cluster raise-format`",
		int(floor.Format) - 1: "stop all nodes",
	} {
		view := &v1.Cluster{
			CommandFormat: &v1.CommandFormat{Current: int(floor.Format) - 1, Possible: possible},
			Members:       []v1.Member{{Node: "db2", State: "alive", Suffrage: "voter", Recovering: true}},
		}
		if err := checkMembers(view, &v1.Autopilot{}); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("where format %d is possible: %v, want it to say %q", possible, err, want)
		}
	}
}

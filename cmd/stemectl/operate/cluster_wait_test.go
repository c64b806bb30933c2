package operate

import (
	"fmt"
	"strings"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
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
		"healthy":      {func(*member, *server) {}, nothing},
		"read replica": {func(m *member, s *server) { m.Suffrage, s.ReadReplica = "nonvoter", true }, nothing},
		"removed":      {func(m *member, _ *server) { *m = member{Node: "old", Suffrage: "none", State: "left"} }, nothing},
		"dead":         {func(m *member, _ *server) { m.State = "dead" }, `db2 is "dead"`},
		"recovering":   {func(m *member, _ *server) { m.Recovering = true }, "db2 has not caught up"},
		"lagging":      {func(_ *member, s *server) { s.Healthy = false }, "db2 has not caught up"},
		"just joined":  {func(m *member, _ *server) { m.Node = "db4" }, "db4 has not caught up"},
		"replaced":     {func(m *member, _ *server) { m.Suffrage = "nonvoter" }, "db2 is not a voter"},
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

package doctor

import (
	"fmt"
	"strings"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
)

func TestVotersThatWereScaledAway(t *testing.T) {
	const full, short, machines = ".stemedb.db.svc.cluster.local:18182", ".stemedb:18182", ".example.com:18182"
	yes, no := new(true), new(false)
	kinds := map[string]v1.Member{
		"up":       {Suffrage: "voter", State: "alive", Reachable: yes},
		"left":     {Suffrage: "voter", State: "left", Reachable: no},
		"unknown":  {Suffrage: "voter", State: "unknown", Reachable: no}, // to a leader that has restarted since
		"cut-off":  {Suffrage: "voter", State: "alive", Reachable: no},
		"unheard":  {Suffrage: "voter", State: "dead", Reachable: yes},
		"left-0.4": {Suffrage: "voter", State: "left"},
		"demoted":  {Suffrage: "nonvoter", State: "left", Reachable: no},
		"removed":  {Suffrage: "none", State: "left"},
	}
	for _, c := range []struct{ pods, domain, leader, want string }{
		{"up up up up up", full, "stemedb-0", ""},
		{"up up up left left", full, "stemedb-0", "stemedb-3 stemedb-4"},
		{"up up up up unknown", full, "stemedb-0", "stemedb-4"},
		{"up up up left-0.4 left-0.4", short, "stemedb-0", "stemedb-3 stemedb-4"},
		{"up up up left removed", full, "stemedb-0", "stemedb-3"},
		{"up up up up up up up up up up left", full, "stemedb-0", "stemedb-10"},
		{"up left up up left", full, "stemedb-0", "stemedb-4"},
		{"up up up left up", full, "stemedb-0", ""},
		{"up up left", full, "stemedb-0", ""},
		{"up up up cut-off", full, "stemedb-0", ""},
		{"up up up unheard", full, "stemedb-0", ""},
		{"up up up demoted demoted", full, "stemedb-0", ""},
		{"up left left", full, "", ""},
		{"up up up left left", machines, "stemedb-0", ""},
	} {
		view := &v1.Cluster{Node: "stemedb-0", Leader: c.leader}
		for i, kind := range strings.Fields(c.pods) {
			m := kinds[kind]
			m.Node = fmt.Sprint("stemedb-", i)
			m.ClusterAddr = m.Node + c.domain
			view.Members = append(view.Members, m)
		}
		var d Diagnosis
		d.members([]*v1.Cluster{view}, nil)
		var named []string
		for _, f := range d {
			if f.Check == "scaling" && f.Verdict == Fail && strings.Contains(f.Fix, "stemectl cluster remove "+f.About) {
				named = append(named, f.About)
			}
		}
		if got := strings.Join(named, " "); got != c.want {
			t.Errorf("%s at %s: doctor names %q, want %q", c.pods, c.domain, got, c.want)
		}
	}
}

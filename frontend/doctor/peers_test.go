package doctor

import (
	"slices"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
)

func TestAPeerThatCannotBeReachedIsNamedOnceAndOnlyAsACause(t *testing.T) {
	const detail = "n3:18182: connection refused"
	for name, c := range map[string]struct {
		ok    bool
		state string
		want  []string
	}{
		"all members are well":  {true, "alive", nil},
		"a member is dead":      {true, "dead", []string{Warn}},
		"the node is not ready": {false, "dead", []string{Fail}},
	} {
		seen := healthy()
		seen[0].Cluster.Members[2].State = c.state
		seen[1].Ready.Checks = []v1.Check{{Name: "peers", OK: c.ok, Detail: detail}}
		var got []string
		for _, f := range diagnose(seen, nil, diagnosed) {
			if f.Detail == detail && f.About == "n2" && f.Runbook() == "node-down" {
				got = append(got, f.Verdict)
			}
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: %v, want %v", name, got, c.want)
		}
	}
}

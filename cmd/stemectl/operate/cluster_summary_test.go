package operate

import (
	"strings"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/cmd/stemectl/shell"
)

func TestASentenceCountsTheNodes(t *testing.T) {
	alive, dead, removed := v1.Member{State: "alive", Suffrage: "voter"}, v1.Member{State: "dead", Suffrage: "voter"}, v1.Member{State: "left", Suffrage: "none"}
	for want, cluster := range map[string]v1.Cluster{
		"This is a single node, with no failover.":             {Leader: "n1", Members: []v1.Member{alive, removed}},
		"All 3 nodes are alive, and n1 leads.":                 {Leader: "n1", Members: []v1.Member{alive, alive, alive}},
		"Only 2 of 3 nodes can be reached, and n1 leads.":      {Leader: "n1", Members: []v1.Member{alive, alive, dead}},
		"There is no leader, and 1 of 3 nodes can be reached.": {Members: []v1.Member{alive, dead, dead}},
	} {
		if got := nodesSentence(&cluster); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestEveryChangeOfTheClusterHasItsSentences(t *testing.T) {
	for _, cmd := range changeCommands(&shell.App{}) {
		if cmd.Name() == "raise-format" { // which is about no node
			continue
		}
		for _, status := range []string{v1.ChangeDone, v1.ChangeUnchanged} {
			var out strings.Builder
			sayChange(&out, cmd.Name(), &v1.ClusterChanged{Node: "node4", Status: status})
			said := out.String()
			if !strings.Contains(said, "node4") || strings.Contains(said, "%!") || strings.HasPrefix(said, "Nothing changed") != (status == v1.ChangeUnchanged) {
				t.Errorf("%s, %s: %q", cmd.Name(), status, said)
			}
		}
	}
}

package clustertest

import (
	"strings"
	"testing"
)

// Decisions and descriptions record their key once the format is raised. Until then they are
// written as the released version writes them, so a node can go back to it.
func TestDecisionsRecordTheirKeyAfterAnUpgrade(t *testing.T) {
	t.Parallel()
	released := ReleasedBinary(t, "stemedb")
	c := New(t, Options{Nodes: 1, Settings: map[string]string{"auth-enabled": "true", "root-api-key": rootSecret}})
	n := c.Nodes[0]
	today := n.Binary
	n.Binary = released
	c.do(c.Cluster.Start())
	c.WaitReady()
	run := func(want string, args ...string) {
		t.Helper()
		if output, exit := stemectl(c, args...); exit != 0 || !strings.Contains(strings.Join(strings.Fields(output), " "), want) {
			t.Errorf("%v: exit code %d, want %q in:\n%s", args, exit, want, output)
		}
	}
	question := []string{"--subject", "Weir", "--predicate", "height"}
	decide := func(unit string) {
		t.Helper()
		run("created", append([]string{"settle", "--object", `{"Number":2}`, "--reason", "in " + unit, "--by", "Noor"}, question...)...)
		run("created", "predicate", "set", "height", "--type", "number", "--unit", unit)
	}

	c.become(n, today)
	decide("m")
	run(`by "Noor";`, append([]string{"skeptic"}, question...)...)
	c.become(n, released)
	run("Weir height 2 Noor - ", "decisions")

	c.become(n, today)
	c.waitFormat(n, 4, newestFormat)
	run("", "cluster", "raise-format")
	decide("cm")
	run(`by "Noor" with key root;`, append([]string{"skeptic"}, question...)...)
	run("Weir height 2 Noor root ", "decisions")
	run(`settled by "Noor" with key root: 2`, "feed")
	run("height by key root", "feed")
	run("number cm 0 root", "predicate", "list")
}

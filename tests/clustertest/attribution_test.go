package clustertest

import (
	"strings"
	"testing"

	"github.com/stemedb/stemedb/tests/testkit/suite"
	"github.com/stemedb/stemedb/tests/testkit/versions"
)

// Decisions and descriptions record their API key. Those that version 0.2 wrote name none.
func TestDecisionsRecordTheirKeyAfterAnUpgrade(t *testing.T) {
	suite.System(t, suite.OldReleases)
	t.Parallel()
	c := New(t, Options{Nodes: 1, Settings: withKeys()})
	n := c.Nodes[0]
	current := n.Binary
	c.startReleased(versions.V02)
	run := func(want string, args ...string) {
		t.Helper()
		if output, exit := stemectl(c, args...); exit != 0 || !strings.Contains(strings.Join(strings.Fields(output), " "), want) {
			t.Errorf("%v: exit code %d, want %q in:\n%s", args, exit, want, output)
		}
	}
	question := []string{"--subject", "Weir", "--predicate", "height"}
	old := c.ctlOf(BinaryOf(t, versions.V02, "stemectl"), n)
	old(append([]string{"settle", "--value", "2", "--reason", "in m", "--by", "Noor"}, question...)...)
	c.become(n, current)
	run(`by "Noor";`, append([]string{"skeptic"}, question...)...)
	run("Weir height 2 Noor - ", "decisions")

	run("created", append([]string{"settle", "--force", "--value", "2", "--reason", "in cm", "--by", "Noor"}, question...)...)
	run("created", "predicate", "set", "height", "--type", "number", "--unit", "cm")
	run(`by "Noor" with key root;`, append([]string{"skeptic"}, question...)...)
	run("Weir height 2 Noor root ", "decisions")
	run(`settled by "Noor" with key root: 2`, "feed")
	run("height by key root", "feed")
	run("number cm 0 root", "predicate", "list")
}

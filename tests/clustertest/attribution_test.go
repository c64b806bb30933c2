package clustertest

import (
	"strings"
	"testing"

	"github.com/stemedb/stemedb/tests/testkit/versions"
)

// Decisions and descriptions record their API key. Those that version 0.2 wrote name none.
func TestDecisionsRecordTheirKeyAfterAnUpgrade(t *testing.T) {
	t.Parallel()
	c, _ := openRecording(t, versions.V02, killedWAL)
	c.startRecorded()
	run := func(want string, args ...string) {
		t.Helper()
		if output, exit := stemectl(c, args...); exit != 0 || !strings.Contains(strings.Join(strings.Fields(output), " "), want) {
			t.Errorf("%v: exit code %d, want %q in:\n%s", args, exit, want, output)
		}
	}
	question := []string{"--subject", "in-log-weir", "--predicate", "height"}
	run(`by "Noor";`, append([]string{"skeptic"}, question...)...)
	run("in-log-weir height 2 Noor - ", "decisions")

	run("created", append([]string{"settle", "--force", "--value", "2", "--reason", "in cm", "--by", "Noor"}, question...)...)
	run("created", "predicate", "set", "height", "--type", "number", "--unit", "cm")
	run(`by "Noor" with key root;`, append([]string{"skeptic"}, question...)...)
	run("in-log-weir height 2 Noor root ", "decisions")
	run(`settled by "Noor" with key root: 2`, "feed", "--limit", "1000")
	run("height by key root", "feed", "--limit", "1000")
	run("number cm 4 Number root", "predicate", "list")
}

package clustertest

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/node/datadir"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
	"github.com/stemedb/stemedb/tests/testkit/suite"
	"github.com/stemedb/stemedb/tests/testkit/versions"
)

func TestDisputesAndProofsContinueAfterARestart(t *testing.T) {
	suite.System(t, suite.OldReleases)
	t.Parallel()
	c := New(t, Options{Nodes: 1, Settings: map[string]string{"meter-enabled": "false", "admission-enabled": "false"}})
	n, ctx := c.Nodes[0], t.Context()
	current, disputes := n.Binary, filepath.Join(n.DataDir, datadir.DisputesFile)
	n.Binary = BinaryOf(t, versions.Previous, "stemedb") // so that the cluster begins with a format that lets it go back
	c.do(c.Cluster.Start())
	c.WaitReady()
	c.become(n, current)
	dispute := func(subjects ...string) {
		t.Helper()
		var claims []*assertion.Assertion
		for _, subject := range subjects {
			claims = append(claims, querytest.Rent(subject, 700, "one", 1_700_000_000), querytest.Rent(subject, 900, "two", 1_700_000_000))
		}
		_, err := c.Client().AssertBatch(ctx, claims)
		c.do(err)
	}
	check := func(when string, from, want int, logged string) {
		t.Helper()
		conflicts, err := c.Client().Conflicts(ctx, client.Query{})
		c.do(err)
		verdicts, err := c.Client().Verdicts(ctx, client.Query{})
		c.do(err)
		if conflicts.Total != want || verdicts.Counts.Total != want || verdicts.Entities != want {
			t.Errorf("%s: %d disputes, %d answers and %d entities, want %d", when, conflicts.Total, verdicts.Counts.Total, verdicts.Entities, want)
		}
		_, err = c.Client().Checkpoint(ctx, client.Consistency{})
		c.do(err)
		c.WaitLog(n, from, logged)
		log := c.Log(n)[from:]
		if strings.Contains(log, "did not make") || strings.Contains(log, "computed again") {
			t.Errorf("%s, the log has:\n%s", when, log)
		}
	}
	const continues = "continuing the saved list of conflicts"
	const rebuilds = "it was made by another version"

	flats := []string{person}
	for i := range 149 {
		flats = append(flats, fmt.Sprint("flat ", i))
	}
	dispute(flats...)
	c.WaitFor("both caches are saved, although nobody has asked for them", func() bool {
		_, noDisputes := os.Stat(disputes)
		_, noProofs := os.Stat(filepath.Join(n.DataDir, datadir.ProofsFile))
		return noDisputes == nil && noProofs == nil
	})
	dispute("loft")
	c.Kill(n)
	from := len(c.Log(n))
	c.Restart(n)
	check("after a crash", from, 151, continues)

	c.Stop(n)
	from, n.Binary = len(c.Log(n)), BinaryOf(t, versions.Previous, "stemedb")
	c.Restart(n)
	check("after going back", from, 151, rebuilds)
	dispute("attic", "cellar")
	_, err := c.Client().Erase(ctx, v1.EraseRequest{Subjects: []string{person}, Reason: "a test"})
	c.do(err)
	c.Stop(n)
	saved, err := os.ReadFile(disputes)
	if err != nil || bytes.Contains(saved, []byte(person)) {
		t.Errorf("the file cannot be read (%v), or has the erased name", err)
	}
	from, n.Binary = len(c.Log(n)), current
	c.Restart(n)
	check("after the previous version has written and erased", from, 152, rebuilds)

	c.Stop(n)
	if again, _ := os.ReadFile(disputes); bytes.Equal(again, saved) {
		t.Error("a stop has not saved the list")
	}
	from = len(c.Log(n))
	c.Restart(n)
	check("after a stop", from, 152, continues)

	c.Stop(n)
	c.do(os.Truncate(disputes, 100))
	from = len(c.Log(n))
	c.Restart(n)
	check("with a damaged file", from, 152, "the file is damaged")
}

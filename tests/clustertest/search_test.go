package clustertest

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/node/datadir"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
	"github.com/stemedb/stemedb/tests/testkit/suite"
)

// searched is what a node finds once its search index has caught up. Totals and scores
// expose documents that should be gone, which hits alone would not.
func (c *Cluster) searched(n *Node) (found []string) {
	c.t.Helper()
	db := c.Client(n)
	for _, text := range []string{"", "amber", "indigo item 7", "crimsen"} {
		var got *v1.SearchResponse
		c.WaitFor(n.Name+" has a current search index", func() bool {
			var err error
			got, err = db.Search(c.t.Context(), client.Search{Text: text, Limit: v1.MaxLimit})
			return err == nil && got.SearchIndex >= got.Index
		})
		found = append(found, fmt.Sprintf("%q finds %d", text, got.Total))
		for _, hit := range got.Hits {
			found = append(found, fmt.Sprint(hit.Subject, hit.Score, hit.Values, hit.Matched))
		}
	}
	return found
}

func TestSearchIndexRecovers(t *testing.T) {
	suite.System(t, suite.Slow)
	t.Parallel()
	c := Start(t, Options{Settings: map[string]string{"snapshot-threshold": "4", "snapshot-interval": "100ms", "trailing-logs": "2"}})
	victim, witness, key, written := c.Nodes[1], c.Nodes[2], claimtest.Key(0), 0
	// write adds twenty questions, and another value to the twenty before them.
	write := func(colour string) {
		claims := claimtest.Claims(2*written, 40)
		for i, claim := range claims {
			claim.Subject, claim.Object, claim.Signatures = fmt.Sprint("item-", written+i), assertion.Text(colour), nil
			claim.Sign(key, claim.Timestamp)
		}
		_, err := c.Client().AssertBatch(t.Context(), claims)
		c.do(err)
		written += 20
	}
	mustEqualFresh := func(after string) {
		t.Helper()
		c.waitVoters(c.Nodes[0], len(c.Nodes))
		got := c.searched(victim)
		c.Stop(witness)
		c.do(os.RemoveAll(filepath.Join(witness.DataDir, datadir.SearchFolder)))
		c.Restart(witness)
		if diff := cmp.Diff(c.searched(witness), got); diff != "" {
			t.Fatalf("after %s (-built from nothing +got):\n%s", after, diff)
		}
		questions := ScrapeMetrics(t, victim).Values["stemedb_search_questions"]
		builds := ScrapeMetrics(t, witness).Values["stemedb_search_builds_total"]
		if int(questions) != written+20 || builds != 1 {
			t.Fatalf("after %s: %v questions of %d, and %v builds of the fresh index", after, questions, written+20, builds)
		}
	}
	replace := func(dir, by string) {
		c.do(os.RemoveAll(dir))
		c.do(os.CopyFS(dir, os.DirFS(by)))
	}

	write("amber")
	backup, _ := createBackup(c, filepath.Join(c.Dir, "backups"))
	backedUp, olderDisk, newerIndex := written, filepath.Join(c.Dir, "older"), filepath.Join(c.Dir, "newer")
	for round := range 3 {
		for range 1 + 2*round {
			write("indigo")
		}
		c.Kill(victim)
		if round == 1 {
			replace(olderDisk, victim.DataDir)
		}
		write("crimson")
		c.Restart(victim)
	}
	mustEqualFresh("kills")

	c.Kill(victim)
	replace(victim.DataDir, olderDisk)
	c.Restart(victim)
	mustEqualFresh("a return to an older disk")

	c.Kill(victim)
	c.do(os.RemoveAll(victim.DataDir))
	write("amber")
	c.Restart(victim)
	c.WaitFor("the others hear that its search is ready", func() bool {
		return slices.ContainsFunc(c.MustStatus(witness).Members, func(m v1.Member) bool { return m.Node == victim.Name && m.Search == "ready" })
	})
	if got, err := as(t, "", victim, client.WithAttempts(1)).Search(t.Context(), client.Search{Text: "amber", Consistency: client.Consistency{Level: "local"}}); err != nil || got.Total == 0 {
		t.Errorf("a node whose search is ready finds %+v, %v", got, err)
	}
	mustEqualFresh("joining anew")

	c.KillAll()
	replace(newerIndex, filepath.Join(c.Nodes[0].DataDir, datadir.SearchFolder))
	c.wipe()
	replace(filepath.Join(victim.DataDir, datadir.SearchFolder), newerIndex)
	c.restored(backup)
	written = backedUp
	write("crimson")
	mustEqualFresh("a restore that finds the search index of the old cluster")

	var passages []*assertion.Assertion
	for _, passage := range querytest.Passages("support/", "tickets", slices.Repeat([]string{"The printer on the second floor is jammed."}, 2*assertion.MaxErased+1)...) {
		passage.Timestamp, passage.Signatures = claimtest.Claim(0).Timestamp, nil
		passage.Sign(key, passage.Timestamp)
		passages = append(passages, passage)
	}
	for batch := range slices.Chunk(passages, assertion.MaxErased) {
		_, err := c.Client().AssertBatch(t.Context(), batch)
		c.do(err)
	}
	c.searched(victim)
	builds, mark := ScrapeMetrics(t, victim).Values["stemedb_search_builds_total"], len(c.Log(victim))
	retention := []string{"--texts", "--older-than", "1s", "--prefix", "support/"}
	all := regexp.MustCompile(fmt.Sprintf(`passages +%d\n`, len(passages)))
	c.WaitFor("the passages are old enough", func() bool { return all.MatchString(c.eraseCommand(0, append(retention, "--dry-run")...)) })
	c.eraseCommand(0, append(retention, "--yes", "--wait")...)
	c.WaitLog(victim, mark, "erased content is gone")
	builds = ScrapeMetrics(t, victim).Values["stemedb_search_builds_total"] - builds
	if purges := strings.Count(c.Log(victim)[mark:], "erased content is gone"); builds != 1 || purges != 1 {
		t.Errorf("an erasure of three parts caused %v builds of search and %d purges", builds, purges)
	}
}

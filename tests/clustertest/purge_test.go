package clustertest

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/node/backup"
	"github.com/stemedb/stemedb/node/raftlog"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/remnants"
	"github.com/stemedb/stemedb/tests/testkit/suite"
)

// The surname is in everything that is written about the person, and nowhere else.
const (
	surname = "Zyxwquorv"
	person  = "Ilse " + surname
)

func (c *Cluster) writeAboutPerson(number int) assertion.Hash {
	c.t.Helper()
	claim := claimtest.Claim(number)
	claim.Subject, claim.Object, claim.Signatures = person, assertion.Text(fmt.Sprint(surname, " Street ", number)), nil
	claim.Sign(claimtest.Key(0), claim.Timestamp)
	_, err := c.Client(c.Running()...).Assert(c.t.Context(), claim)
	c.do(err)
	return claim.ContentHash()
}

func (c *Cluster) erasePerson(flags ...string) {
	c.t.Helper()
	c.eraseCommand(0, append(flags, "--subject", person, "--reason", "ticket 17", "--yes")...)
}

func (c *Cluster) eraseCommand(wantExit int, flags ...string) string {
	c.t.Helper()
	output, exit := stemectlAt(c, c.Running(), append([]string{"erase"}, flags...)...)
	if exit != wantExit {
		c.t.Fatalf("erase %v: exit code %d, %s", flags, exit, output)
	}
	return output
}

// waitPurged waits until every running node is done, and every other one unknown.
func (c *Cluster) waitPurged() (status *v1.PurgeStatus) {
	c.t.Helper()
	db := c.Client(c.Running()...)
	defer func() {
		if c.t.Failed() {
			c.t.Logf("purge status: %+v", status)
		}
	}()
	c.WaitFor("the running nodes have purged", func() bool {
		var err error
		status, err = db.PurgeStatus(c.t.Context())
		return err == nil && !slices.ContainsFunc(status.Nodes, func(s v1.PurgeNode) bool {
			if slices.ContainsFunc(c.Running(), func(n *Node) bool { return n.Name == s.Node }) {
				return s.State != v1.PurgeDone
			}
			return s.State != v1.PurgeUnknown
		})
	})
	return status
}

// mustBeRidOfPerson stops the nodes and searches all their files, including what they logged.
func (c *Cluster) mustBeRidOfPerson() {
	c.t.Helper()
	for _, n := range c.Running() {
		c.Stop(n)
	}
	if files := remnants.Find(c.t, c.Dir, surname); files != nil {
		c.t.Fatalf("the person is still in %v", files)
	}
}

func TestErasureLeavesNothingInAnyFile(t *testing.T) {
	suite.System(t, suite.Slow)
	eachLogStore(t, erasureLeavesNothing)
}

func erasureLeavesNothing(t *testing.T, settings map[string]string) {
	settings["auth-enabled"], settings["root-api-key"] = "true", rootSecret
	c := Start(t, Options{Settings: settings})
	ctx, away := t.Context(), c.Followers()[0]
	kept, claim := c.Write(0, 200), c.writeAboutPerson(1)
	_, sourceErr := c.Client().RegisterSource(ctx, &assertion.Source{Hash: claimtest.Claim(1).SourceHash, Title: "Interview with " + person})
	_, aliasErr := c.Client().SetAlias(ctx, &assertion.Alias{Name: "Dr " + surname, Canonical: person})
	_, labelErr := c.Client().SetGold(ctx, &assertion.Label{Subject: person, Predicate: "born", Object: assertion.Number(1970)})
	c.do(errors.Join(sourceErr, aliasErr, labelErr))
	c.WaitEqual()

	// A node that has lost its log sets its state aside.
	c.Stop(away)
	for _, name := range raftlog.Files() {
		c.do(os.RemoveAll(filepath.Join(away.DataDir, name)))
	}
	c.Restart(away)
	c.waitVoters(away, 3)
	c.WaitNodeKeys()
	for _, n := range c.Nodes {
		db := c.Client(n)
		_, queryErr := db.Query(ctx, client.Query{Subject: person})
		_, err := db.ChangeCluster(ctx, "snapshot", v1.ClusterChange{})
		c.do(errors.Join(queryErr, err))
		c.searched(n)
	}
	c.WaitFor("the search index is saved", func() bool {
		segments, _ := filepath.Glob(filepath.Join(away.DataDir, "search", "*.zap"))
		return slices.ContainsFunc(segments, func(path string) bool {
			content, _ := os.ReadFile(path)
			return strings.Contains(string(content), surname)
		})
	})
	c.Stop(away)
	logs, err := raftlog.Open(away.DataDir, raftlog.Options{})
	c.do(err)
	c.do(errors.Join(logs.CopyTo(filepath.Join(away.DataDir, "damaged-log-1")), logs.Close()))
	c.do(os.CopyFS(filepath.Join(away.DataDir, "audit-damaged-1"), os.DirFS(filepath.Join(away.DataDir, "audit"))))
	before := remnants.Find(t, away.DataDir, surname)
	for _, kind := range []string{
		`^raft`, `^state/db-.*sst`, `^state/snapshots/.*sst`, `^search/.*zap`, `^audit/`, `^audit-damaged-`, `^aside-.*sst`, `^damaged-log-`,
	} {
		if !slices.ContainsFunc(before, regexp.MustCompile(kind).MatchString) {
			t.Errorf("before the erasure the person is in no file like %s, only in %v", kind, before)
		}
	}

	c.eraseCommand(0, "--status") // builds stemectl before the load begins
	load := startWriters(c, 1, 1000)
	defer load.end()
	load.more(c, 5)
	c.erasePerson()
	if found, err := c.Client().Search(ctx, client.Search{Text: person}); err != nil || found.Total > 0 {
		t.Errorf("during the erasure, a search gives %+v, %v", found, err)
	}
	if c.waitPurged().Done {
		t.Error("the status is done while a node is down")
	}
	load.more(c, 5)
	kept = append(kept, load.end()...)

	// The node returns while there is no leader, and is asked all the time.
	leader, follower := c.Leader(), c.Followers()[0]
	c.Kill(leader)
	c.do(away.Start())
	local := as(t, rootSecret, away, client.WithAttempts(1))
	c.WaitFor("the node that was away is ready", func() bool {
		ready := away.Ready(ctx)
		if _, err := local.Get(ctx, claim, client.Consistency{Level: "local"}); err == nil {
			t.Fatal("the node that was away serves the erased claim")
		}
		return ready
	})
	c.Restart(leader)
	c.waitPurged()
	_, err = c.Client(follower).Query(ctx, client.Query{Subject: person}) // must not bring the name back into the audit
	c.do(err)
	if state := c.WaitEqual(); state.Count < uint64(len(kept)) {
		t.Errorf("%d claims are left of %d", state.Count, len(kept))
	}
	c.MustHold(away, client.Consistency{}, kept[190:])
	c.mustBeRidOfPerson()
}

// Without a committed entry, a follower could not compare its log with the leader's.
func TestPurgingAnIdleClusterLeavesAnEntryInTheLog(t *testing.T) {
	suite.System(t, suite.Slow)
	t.Parallel()
	c := Start(t, Options{})
	c.writeAboutPerson(1)
	c.WaitEqual()
	erased, err := c.Client().Erase(t.Context(), v1.EraseRequest{Subjects: []string{person}, Reason: "ticket 17"})
	c.do(err)
	c.waitPurged()
	leader := c.Leader()
	for _, n := range append(c.Followers(), leader) { // no election adds an entry
		c.Kill(n)
	}
	logs, err := raftlog.Open(leader.DataDir, raftlog.Options{})
	c.do(err)
	first, _, err := logs.Bounds()
	c.do(errors.Join(err, logs.Close()))
	if first == 0 {
		t.Errorf("the log is empty after the erasure at %d", erased.Index)
	}
	c.mustBeRidOfPerson()
}

func TestRestoresApplyLaterErasures(t *testing.T) {
	suite.System(t, suite.Slow)
	t.Parallel()
	scheduled, own, apart := t.TempDir(), t.TempDir(), t.TempDir()
	c := Start(t, Options{Nodes: 1, Settings: map[string]string{"backup-url": scheduled, "backup-keep": "3"}})
	n := c.Nodes[0]
	kept, erased := c.Write(0, 5), []assertion.Hash{c.writeAboutPerson(1)}
	full, _ := createBackup(c, own)
	alone, _ := createBackup(c, apart)
	erased = append(erased, c.writeAboutPerson(2))
	log, _ := createBackup(c, own, "--log-only")
	c.WaitLog(n, 0, "took the scheduled backup")

	mark := len(c.Log(n))
	c.erasePerson("--wait")
	c.WaitLog(n, mark, "took the scheduled backup")
	if held := c.waitPurged().Backups; len(held) != 1 || time.Until(time.Unix(int64(held[0].GoneAt), 0)).Round(time.Hour) != 96*time.Hour {
		t.Errorf("scheduled backups with erased content: %+v, want one for three more days and one to spare", held)
	}
	fresh, manifest := createBackup(c, own, "--log-only")
	c.Write(10, 1)
	if _, next := createBackup(c, own, "--log-only"); manifest.Kind != backup.Full || next.Kind != backup.Log {
		t.Errorf("the log backups after the erasure are of the kinds %s and %s", manifest.Kind, next.Kind)
	}
	if listed := c.eraseCommand(0, "--status", "--backup-dir", own); !strings.Contains(listed, full) || !strings.Contains(listed, log) || strings.Contains(listed, fresh) {
		t.Errorf("the status lists:\n%s", listed)
	}
	check := func() {
		t.Helper()
		c.MustHold(n, client.Consistency{}, kept)
		for _, h := range erased {
			if _, err := c.Client().Get(t.Context(), h, client.Consistency{}); err == nil {
				t.Fatalf("the erased claim %s is back", h)
			}
		}
		if got, err := c.Client().Blocks(t.Context()); err != nil || len(got.Blocks) != 1 || got.Blocks[0].Subjects == 0 {
			t.Fatalf("the blocks are %+v, %v", got, err)
		}
		c.waitPurged()
		c.mustBeRidOfPerson()
	}
	putBack(c, alone)
	check()

	c.restored(alone, "--force")
	check()
	for _, restore := range [][]string{{log}, {alone, "--erasures-from", scheduled}} {
		c.wipe()
		c.restored(restore[0], restore[1:]...)
		check()
	}

	c.wipe()
	c.Restart(n)
	putBack(c, full) // into a cluster that has never heard of the erasure
	check()

	c.wipe()
	n.Settings["restore-from"] = full
	c.Restart(n)
	check()
}

func TestErasureWithinReplacedData(t *testing.T) {
	suite.System(t, suite.Slow)
	t.Parallel()
	c := Start(t, Options{Nodes: 1})
	n, backups := c.Nodes[0], t.TempDir()
	c.writeAboutPerson(1)
	old, _ := createBackup(c, backups)
	// Only the log of the replaced directory will have these.
	c.writeAboutPerson(2)
	lastCopy := c.Write(0, 5)
	c.Kill(n)
	moved := filepath.Join(c.Dir, "moved")
	c.do(os.CopyFS(moved, os.DirFS(n.DataDir)))
	c.restored(old, "--force")
	replaced, _ := filepath.Glob(filepath.Join(n.DataDir, "before-restore-*"))
	damaged := filepath.Join(replaced[0], "damaged-log-1")
	c.do(os.Mkdir(damaged, 0o700))

	c.erasePerson("--backup-dir", backups)
	if status := c.eraseCommand(1, "--status", "--wait"); !strings.Contains(status, v1.PurgeBlocked) || !strings.Contains(status, damaged) {
		t.Errorf("the status does not name what cannot be rewritten:\n%s", status)
	}
	blocked := ScrapeMetrics(t, n).Values["stemedb_purge_pending"]
	c.do(os.Remove(damaged))
	c.eraseCommand(0, "--rewrite", "--wait")
	if done := ScrapeMetrics(t, n).Values["stemedb_purge_pending"]; blocked != 1 || done != 0 {
		t.Errorf("stemedb_purge_pending went from %v to %v", blocked, done)
	}
	if output, state := runOffline(c, Binary(t, "stemedb"), "purge", moved, "--erasures-from", backups); !state.Success() {
		t.Fatal(output)
	}
	c.mustBeRidOfPerson()

	c.KillAll()
	n.DataDir = replaced[0]
	if output, exit := recoverNode(c, n, "--yes"); exit != 0 {
		t.Fatal(output)
	}
	c.Restart(n)
	c.MustHold(n, client.Consistency{}, append(lastCopy, c.Write(10, 1)...))
}

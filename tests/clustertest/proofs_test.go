package clustertest

import (
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/api/export"
	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/suite"
)

// expect runs stemectl against one node, and checks its exit code and a part of its output.
func (c *Cluster) expect(n *Node, exit int, text string, args ...string) string {
	c.t.Helper()
	output, got := stemectlAt(c, []*Node{n}, args...)
	if got != exit || !strings.Contains(output, text) {
		c.t.Errorf("%v at %s: exit code %d, want %d and %q in:\n%s", args, n.Name, got, exit, text, output)
	}
	return output
}

func (c *Cluster) verifyLog(n *Node, exit int, text string, args ...string) {
	c.t.Helper()
	c.expect(n, exit, text, append([]string{"verify-log"}, args...)...)
}

func TestVerifyLogAgainstEveryNode(t *testing.T) {
	suite.System(t, suite.Slow)
	t.Parallel()
	c := Start(t, Options{Settings: map[string]string{"snapshot-threshold": "4", "snapshot-interval": "50ms", "trailing-logs": "1"}})
	c.WaitNodeKeys()
	saved, leader, lagging := filepath.Join(c.Dir, "checkpoint.json"), c.Leader(), c.Followers()[0]
	hashes := c.Write(0, 300)
	c.verifyLog(lagging, 0, "first checkpoint", saved)

	c.Stop(lagging)
	for i := range 10 {
		c.Write(300+i, 1, leader)
	}
	c.verifyLog(leader, 0, "extends", saved)
	c.Restart(lagging)
	c.verifyLog(lagging, 0, "extends", saved, "--consistency", "local", "--full")

	added := c.Add() // it gets the leaves in a snapshot
	c.WaitNodeKeys()
	c.verifyLog(added, 1, "node key that is not in", saved)
	c.verifyLog(leader, 0, "now trusts  "+added.Name, saved)
	c.verifyLog(added, 0, "includes", saved, "--full", "--claim", hashes[7].Short())

	for _, n := range c.Nodes { // from here on, no snapshot may replace the data that is altered
		c.Stop(n)
		n.Settings["snapshot-threshold"], n.Settings["trailing-logs"] = "1000", "1000"
		c.Restart(n)
	}
	c.WaitEqual()
	c.Stop(lagging)
	alterSignature(t, c.database(lagging), claimtest.Claim(7))
	c.Restart(lagging)
	c.verifyLog(lagging, 0, "extends", saved)
	c.verifyLog(lagging, 1, "it was changed", saved, "--full")
	c.verifyLog(leader, 0, "match their leaves", saved, "--full")
}

func TestVerifyLogAfterARollbackAndARestore(t *testing.T) {
	suite.System(t, suite.Slow)
	t.Parallel()
	c := Start(t, Options{Nodes: 1})
	n, saved, older := c.Nodes[0], filepath.Join(c.Dir, "checkpoint.json"), filepath.Join(c.Dir, "older")
	c.Write(0, 10)
	full, _ := createBackup(c, filepath.Join(c.Dir, "backups"))
	c.Stop(n)
	c.do(os.CopyFS(older, os.DirFS(n.DataDir)))
	c.Restart(n)
	c.Write(10, 10)
	c.verifyLog(n, 0, "first checkpoint", saved)

	c.Stop(n)
	c.do(errors.Join(os.RemoveAll(n.DataDir), os.Rename(older, n.DataDir)))
	c.Restart(n)
	c.verifyLog(n, 1, "leaves, and had", saved)
	c.Write(100, 20)
	c.verifyLog(n, 1, "are not the ones that it had", saved, "--full")

	c.KillAll()
	c.wipe()
	c.restored(full)
	id := c.MustStatus(n).ClusterID
	c.verifyLog(n, 1, "the cluster id is now "+id, saved)
	c.verifyLog(n, 0, "does not extend the old cluster's", saved, "--accept-cluster", id, "--full")
	c.verifyLog(n, 0, "extends", saved)

	c.do(os.WriteFile(saved, []byte("{}"), 0o600))
	c.verifyLog(n, 1, "is damaged", saved)
}

func TestProofsForNarrowKeys(t *testing.T) {
	suite.System(t, suite.Slow)
	t.Parallel()
	c := Start(t, Options{Nodes: 1, Settings: map[string]string{"auth-enabled": "true", "root-api-key": rootSecret}})
	n, saved := c.Nodes[0], filepath.Join(c.Dir, "checkpoint.json")
	root := as(t, rootSecret, n)
	auditor := c.newKey(root, v1.KeyRequest{Role: assertion.RoleAuditor}).Secret
	team := c.newKey(root, v1.KeyRequest{Role: assertion.RoleWrite, SubjectPrefix: "subject-1"}).Secret
	hashes := c.Write(0, 3)
	c.verifyLog(n, 0, "match their leaves", saved, "--full", "--api-key", auditor)
	c.verifyLog(n, 0, "includes", saved, "--claim", hashes[1].String(), "--api-key", team)
	c.verifyLog(n, 4, v1.CodeForbidden, saved, "--full", "--api-key", team)
	for _, hash := range []assertion.Hash{hashes[2], {1}} { // another team's claim looks like none
		c.verifyLog(n, 3, "within the scope of the key", saved, "--claim", hash.String(), "--api-key", team)
	}
	if _, err := root.ProveConsistency(t.Context(), 1, 1000, client.Consistency{}); code(t, err) != v1.CodeNotFound {
		t.Errorf("a proof for a tree that does not exist: %v", err)
	}
}

func TestASignedExportWithALineRemovedFails(t *testing.T) {
	suite.System(t, suite.Slow)
	t.Parallel()
	c := Start(t, Options{Nodes: 1})
	n, file, keys := c.Nodes[0], filepath.Join(c.Dir, "all.ndjson"), filepath.Join(c.Dir, "keys.json")
	c.Write(0, 3)
	c.expect(n, 0, "signed by the node in", "export", file)
	c.do(os.WriteFile(keys, []byte(c.expect(n, 0, "", "cluster", "keys", "-o", "json")), 0o600))
	c.expect(n, 0, "give --keys", "verify", file)
	c.expect(n, 0, "signed by "+n.Name, "verify", file, "--require-signature", "--keys", keys)
	c.expect(n, 1, "not by the key given", "verify", file, "--require-signature", "--node-key", claimtest.Agent(1).String())
	c.expect(n, 2, "which node keys to trust", "verify", file, "--require-signature")

	whole, err := os.ReadFile(file)
	c.do(err)
	lines, less := slices.Collect(strings.Lines(string(whole))), filepath.Join(c.Dir, "less.ndjson")
	for i := range lines {
		text := strings.Join(slices.Delete(slices.Clone(lines), i, i+1), "")
		record := i > 0 && i < len(lines)-1
		if record {
			text = withFittingTrailer(c, text)
		}
		c.do(os.WriteFile(less, []byte(text), 0o600))
		c.expect(n, 1, "does not hold", "verify", less, "--signature", file+".sig")
		if record {
			c.expect(n, 0, "not signed", "verify", less)
			c.expect(n, 1, "not signed", "verify", less, "--require-signature", "--keys", keys)
		}
	}
}

// withFittingTrailer replaces the trailer of an export with the one that follows from its lines.
func withFittingTrailer(c *Cluster, text string) string {
	report, err := export.Read(strings.NewReader(text), export.Options{})
	c.do(err)
	trailer, err := json.Marshal(report.Trailer)
	c.do(err)
	return text[:strings.LastIndex(text, `{"end"`)] + string(trailer) + "\n"
}

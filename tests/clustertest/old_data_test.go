package clustertest

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/node/backup"
	"github.com/stemedb/stemedb/tests/testkit/suite"
	"github.com/stemedb/stemedb/tests/testkit/versions"
)

func TestDataOfTheNewestRelease(t *testing.T) {
	suite.Essential(t, suite.OldReleases)
	eachLogStore(t, func(t *testing.T, settings map[string]string) { openDataOf(t, versions.Previous, settings) })
}

func TestDataOfOlderReleases(t *testing.T) {
	suite.System(t, suite.OldReleases)
	t.Parallel()
	for _, release := range versions.Older {
		t.Run(release.Name, func(t *testing.T) {
			eachLogStore(t, func(t *testing.T, settings map[string]string) { openDataOf(t, release, settings) })
		})
	}
}

// oldData is what a released version has stored with its own stemectl.
type oldData interface {
	// mustHold fails the test unless a node shows all of it as it was written.
	mustHold(where string, u ctlUser)
	// mustGoOn fails the test unless a user can continue the work.
	mustGoOn(where string, u ctlUser)
}

// addWhatLaterVersionsAdded stores the kinds of data that came after version 0.3, as far as a release has them.
func addWhatLaterVersionsAdded(release versions.Release, u ctlUser, name string) (added []oldData) {
	u.c.t.Helper()
	if release.Since(versions.V04) {
		added = append(added, addWhat04Added(u, name))
	}
	if release.Since(versions.V05) {
		added = append(added, addWhat05Added(u, name))
	}
	if release.Since(versions.V06) {
		added = append(added, addWhat06Added(u, name))
	}
	if release.Since(versions.V07) {
		added = append(added, addWhat07Added(u, name))
	}
	return added
}

// openDataOf lets the server and the stemectl of a release write a data directory, an export, a
// receipt, a full backup, a log backup and keys, and from 0.3 on a checkpoint of the history. From
// 0.4 on, the data includes a matched job and a chat, and from 0.5 on remembered mappings, aliases
// for one predicate and an audit of reads. Version 0.6 adds records that a shared code joins, and 0.7
// complete values and a backup with its erasures beside the manifest. The current programs open all of them directly.
func openDataOf(t *testing.T, release versions.Release, settings map[string]string) {
	t.Helper()
	oldServer, oldCtl, ctl := BinaryOf(t, release, "stemedb"), BinaryOf(t, release, "stemectl"), Binary(t, "stemectl")
	unlimited := map[string]string{"auth-enabled": "true", "root-api-key": rootSecret, "meter-enabled": "false", "admission-enabled": "false"}
	maps.Copy(settings, unlimited)
	settings["trailing-logs"] = "1"
	c := New(t, Options{Nodes: 1, Settings: settings})
	n := c.Nodes[0]
	current := n.Binary
	n.Binary = oldServer
	start := func(c *Cluster) {
		t.Helper()
		c.do(c.Cluster.Start())
		c.WaitReady()
		c.WaitFor("the root key is there", func() bool { _, err := c.Client().APIKeys(t.Context()); return err == nil })
	}
	run := func(c *Cluster, program string, args ...string) string {
		t.Helper()
		return c.ctlOf(program, c.Nodes...)(args...)
	}
	file := func(name string) string { return filepath.Join(c.Dir, name) }
	export := func(c *Cluster, program, name string) content {
		t.Helper()
		run(c, program, "export", file(name))
		return records(t, file(name))
	}
	since03, since05, since07 := release.Since(versions.V03), release.Since(versions.V05), release.Since(versions.V07)
	var added []addedBy03
	var later []oldData
	add := func(name string) {
		t.Helper()
		if since03 {
			added = append(added, c.addWhat03Added(c.ctlOf(oldCtl, n), c.Client(), name))
		}
		later = append(later, addWhatLaterVersionsAdded(release, ctlUser{c, oldCtl, n}, name)...)
	}

	start(c)
	var erased []assertion.Hash
	if since07 { // first of all, because an erasure blanks the earlier reads in the audit log
		erased = c.Write(1000, 1)
		_, err := c.Client().Erase(t.Context(), v1.EraseRequest{Hashes: erased, Reason: "asked for"})
		c.do(err)
	}
	story(t, c.Client())
	hashes := c.Write(0, 100)
	add("in-snapshot")
	var reads auditedReads
	if since05 {
		reads = auditARead(ctlUser{c, oldCtl, n})
		c.become(n, oldServer) // a node that is killed may lose the newest records of its audit
	}
	reader := c.newKey(c.Client(), v1.KeyRequest{Role: assertion.RoleReadOnly})
	run(c, oldCtl, "keys", "generate", file("old.pem"))
	must(c, n, "snapshot", n.Name)
	c.WaitNodeKeys()
	run(c, oldCtl, "backup", "create", "--dir", file("backups"))
	hashes = append(hashes, c.Write(100, 20)...) // of the backups, only the log backup has these
	add("in-log")
	var acts []v1.Act
	if since03 {
		run(c, oldCtl, "verify-log", file("checkpoint.json"))
		acts = c.allActs()
		if len(acts) == 0 {
			t.Fatalf("version %s has recorded no acts", release.Name)
		}
	}
	run(c, oldCtl, "backup", "create", "--dir", file("backups"), "--log-only")
	backups, err := filepath.Glob(file("backups/*"))
	if err != nil || len(backups) != 2 {
		t.Fatalf("the backups are %v (%v), want two", backups, err)
	}
	if since07 {
		full, err := backup.Verify(os.DirFS(backups[0]))
		c.do(err)
		if full.ErasureList == nil {
			t.Fatalf("version %s has not put the erasures beside the manifest", release.Name)
		}
	}
	want := export(c, oldCtl, "old.ndjson")
	answer := run(c, oldCtl, "query", "--subject", "Aspirin", "--predicate", "dose", "--lens", "consensus", "--receipt", "-o", "json")
	c.do(os.WriteFile(file("answer.json"), []byte(answer), 0o600))
	mustHaveAll := func(c *Cluster, what string) {
		t.Helper()
		got := export(c, ctl, what+".ndjson")
		if diff := cmp.Diff(want.records, got.records); diff != "" || len(got.claims) < len(hashes) {
			t.Errorf("%s: %d claims; records (-%s +current):\n%s", what, len(got.claims), release.Name, diff)
		}
		for _, a := range added {
			a.mustHold(what, c.Client())
		}
		for _, a := range later {
			a.mustHold(what, ctlUser{c, ctl, c.Nodes[0]})
		}
	}
	mustGoOn := func(c *Cluster, what string) {
		t.Helper()
		for _, a := range later {
			a.mustGoOn(what, ctlUser{c, ctl, c.Nodes[0]})
		}
	}
	// An export has neither API keys, acts nor the tree, so this is for the other ways.
	mustHaveHistory := func(c *Cluster, what string) {
		t.Helper()
		if _, err := as(t, reader.Secret, c.Nodes[0]).Get(t.Context(), hashes[0], client.Consistency{}); err != nil {
			t.Errorf("%s: the old API key reads: %v", what, err)
		}
		for _, hash := range erased {
			if _, err := c.Client().Get(t.Context(), hash, client.Consistency{}); !errors.Is(err, client.Code(v1.CodeErased)) {
				t.Errorf("%s: the erased claim: %v", what, err)
			}
		}
		if !since03 {
			return
		}
		kept := c.allActs()
		if diff := cmp.Diff(acts, kept[:min(len(kept), len(acts))]); diff != "" {
			t.Errorf("%s: acts (-%s +current):\n%s", what, release.Name, diff)
		}
		saved, err := os.ReadFile(file("checkpoint.json"))
		c.do(errors.Join(err, os.WriteFile(file(what+".json"), saved, 0o600)))
		c.WaitNodeKeys()
		for _, n := range c.Nodes {
			c.verifyLog(n, 0, "extends the checkpoint", file(what+".json"), "--full", "--accept-cluster", c.Status(n).ClusterID)
		}
	}

	// The killed node leaves a snapshot, a log that begins after it, and an index that lacks
	// the end of the log. A new node receives the old snapshot.
	c.Kill(n)
	n.Binary, n.Settings["log-store"] = current, "" // it keeps the log that it finds
	c.Restart(n)
	mustHaveAll(c, "data-directory")
	if since05 {
		reads.mustGoOn("data-directory", ctlUser{c, ctl, n})
	}
	c.do(os.WriteFile(file("keys.json"), []byte(run(c, ctl, "cluster", "keys", "-o", "json")), 0o600))
	run(c, ctl, "verify-receipt", file("answer.json"), "--keys", file("keys.json"))
	newcomer := c.Add()
	c.WaitLog(newcomer, 0, "Installed remote snapshot")
	c.MustHold(newcomer, client.Consistency{}, hashes)
	c.WaitEqual()
	mustHaveHistory(c, "data-directory")
	for _, a := range added {
		a.mustHold("the new node", c.Client(newcomer))
	}
	for _, a := range later {
		a.mustHold("the new node", ctlUser{c, ctl, newcomer})
	}
	mustGoOn(c, "data-directory")
	run(c, ctl, "assert", "--key", file("old.pem"), "--subject", "well", "--predicate", "depth", "--number", "41", "--source", "survey", "--class", "Expert")

	imported := New(t, Options{Nodes: 1, Settings: maps.Clone(unlimited)})
	start(imported)
	run(imported, ctl, "verify", file("old.ndjson"))
	run(imported, ctl, "import", file("old.ndjson"))
	mustHaveAll(imported, "imported-export")
	mustGoOn(imported, "imported-export")

	// Restoring the log backup, whose name sorts last, also restores the full one that it builds on.
	unlimited["restore-from"] = backups[1]
	restored := New(t, Options{Nodes: 1, Settings: unlimited})
	start(restored)
	run(restored, ctl, "backup", "verify", "--dir", file("backups"))
	mustHaveAll(restored, "restored-backups")
	mustHaveHistory(restored, "restored-backups")
	mustGoOn(restored, "restored-backups")
}

// ctlOf returns a function that runs some version of stemectl, and ends the test if that fails.
func (c *Cluster) ctlOf(program string, nodes ...*Node) func(args ...string) string {
	return func(args ...string) string {
		c.t.Helper()
		output, exit := runCtl(c, program, nodes, args...)
		if exit != 0 {
			c.t.Fatalf("%s %v: exit code %d, %s", program, args, exit, output)
		}
		return output
	}
}

// allActs returns the administrative acts, oldest first.
func (c *Cluster) allActs() []v1.Act {
	c.t.Helper()
	page, err := c.Client().Acts(c.t.Context(), client.ActsQuery{Limit: v1.MaxLimit})
	c.do(err)
	slices.Reverse(page.Acts)
	return page.Acts
}

// addedBy03 is data of the kinds that came with version 0.3.
type addedBy03 struct {
	c    *Cluster
	name string
	keys *keyChanges
}

// addWhat03Added stores two editions of a table, a decision that was reopened and made again, a
// revocation and a rotation. The names of their subjects begin with name.
func (c *Cluster) addWhat03Added(ctl func(args ...string) string, db *client.Client, name string) addedBy03 {
	c.t.Helper()
	for i, rows := range []string{"N-same,1\nN-changed,2\nN-gone,3\n", "N-same,1\nN-changed,4\nN-new,5\n"} {
		table := filepath.Join(c.Dir, fmt.Sprintf("%s-%d.csv", name, i))
		c.do(os.WriteFile(table, []byte("tarn,fish\n"+strings.ReplaceAll(rows, "N", name)), 0o600))
		ctl("import", table, "--snapshot", "--keyring", filepath.Join(c.Dir, "keyring"), "--source", name+"-census",
			"--subject-column", "tarn", "--value-columns", "fish", "--timestamp", fmt.Sprint(1_700_000_000+i))
	}
	question := []string{"--subject", name + "-same", "--predicate", "fish", "--reason", "counted again"}
	ctl(append([]string{"settle", "--object", `{"Number":6}`, "--last-decision", "none"}, question...)...)
	ctl(append([]string{"reopen"}, question...)...)
	ctl(append([]string{"settle", "--object", `{"Number":7}`}, question...)...)
	return addedBy03{c, name, c.changeKeys(ctl, db, name, 3)}
}

// mustHold fails the test unless a node's answers follow from that data.
func (a addedBy03) mustHold(where string, db *client.Client) {
	c := a.c
	c.t.Helper()
	c.mustHaveValues(where, db, "fish", map[string][]string{a.name + "-changed": {"4"}, a.name + "-gone": nil, a.name + "-new": {"5"}})
	settled, err := db.Answer(c.t.Context(), client.Query{Subject: a.name + "-same", Predicate: "fish"})
	c.do(err)
	if settled.Answer.Text != "7" {
		c.t.Errorf("%s answers the settled question with %q, want 7", where, settled.Answer.Text)
	}
	c.mustReflect(where, db, a.keys)
}

package clustertest

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/node/backup"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/versions"
)

// oldKind is a kind of data that a release stores with its own programs. The names of its subjects, sources and
// files begin with its name, and all that it has to remember is in the user's files.
type oldKind interface {
	store(u ctlUser)
	// mustHold fails the test unless a node shows all of it as it was written.
	mustHold(where string, u ctlUser)
	// mustGoOn fails the test unless a user can continue the work.
	mustGoOn(where string, u ctlUser)
}

// kindsOf returns the kinds of data that a release has, once for each name. A new kind of stored data belongs here.
func kindsOf(release versions.Release, names ...string) (kinds []oldKind) {
	for _, name := range names {
		for _, row := range []struct {
			since versions.Release
			kind  oldKind
		}{
			{versions.V01, plainImport{name}},
			{versions.V02, oldDecisions{name}},
			{versions.V03, addedBy03{name}},
			{versions.V04, matchedJob{name}},
			{versions.V04, namedChat{name}},
			{versions.V05, addedBy05{name}},
			{versions.V06, addedBy06{name}},
			{versions.V07, addedBy07{name}},
			{versions.V010, addedBy010{addedBy07{name}}},
			{versions.V011, addedBy011{addedBy07{name}}},
		} {
			if release.Since(row.since) {
				kinds = append(kinds, row.kind)
			}
		}

		if release == versions.V03 {
			kinds = append(kinds, mixedColumn{name})
		}
		if release.Since(versions.V03) && name != inLog { // a second one would only repeat the conversation
			kinds = append(kinds, oldTexts{name})
		}
	}
	return kinds
}

func storeKinds(u ctlUser, name string) {
	u.c.t.Helper()
	for _, kind := range kindsOf(u.release, name) {
		kind.store(u)
	}
}

// A node stores each kind twice. The first is in its snapshot and its full backup. The second is in the log and the
// log backup, where the current version has to apply it by the old rules.
const inSnapshot, inLog = "in-snapshot", "in-log"

// oldHistory is what a data directory and its backups have, and an export lacks.
type oldHistory struct {
	// Reader is the secret of an API key.
	Reader string
	Erased []assertion.Hash
	Acts   []v1.Act
}

// recordNode fills a single node with every kind of data, and saves what its user would have: backups, an export,
// a checkpoint, keys and a receipt.
func recordNode(c *Cluster, u ctlUser) {
	beforeSnapshot := func() {
		storeLargeQuestions(u)
		storeKinds(u, inSnapshot)
		if u.release.Since(versions.V02) {
			recordWebhook(u)
		}
		if u.release.Since(versions.V05) {
			u.save(oldReads, auditARead(u))
			c.become(c.Nodes[0], c.Nodes[0].Binary) // a node that is killed may lose the newest records of its audit
		}
	}
	afterSnapshot := func() {
		storeKinds(u, inLog)
		if u.release.Since(versions.V03) {
			storeWhatFormatsDecide(u)
		}
	}
	recordHistory(c, u, beforeSnapshot, afterSnapshot)
}

// recordSmallNode is recordNode without the kinds of data, which a log store cannot tell apart.
func recordSmallNode(c *Cluster, u ctlUser) { recordHistory(c, u, func() {}, func() {}) }

func recordHistory(c *Cluster, u ctlUser, beforeSnapshot, afterSnapshot func()) {
	t, n, release := c.t.(*testing.T), c.Nodes[0], u.release
	var history oldHistory
	if release.Since(versions.V02) { // first of all, because an erasure blanks the earlier reads in the audit log
		history.Erased = c.Write(1000, 1)
		_, err := c.Client().Erase(t.Context(), v1.EraseRequest{Hashes: history.Erased, Reason: "asked for"})
		c.do(err)
		c.waitPurged()
	}

	story(t, c.Client())
	c.Write(0, 10)
	beforeSnapshot()
	history.Reader = c.newKey(c.Client(), v1.KeyRequest{Role: assertion.RoleReadOnly}).Secret
	u.run("keys", "generate", "old.pem")
	must(c, n, "snapshot", n.Name)
	u.run("backup", "create", "--dir", oldBackups)

	c.Write(10, 10)
	afterSnapshot()
	if release.Since(versions.V03) {
		u.run("verify-log", oldCheckpoint)
		history.Acts = c.allActs()
		if len(history.Acts) == 0 {
			t.Fatalf("version %s has recorded no acts", release.Name)
		}
	}
	u.run("backup", "create", "--dir", oldBackups, "--log-only")

	u.save("history.json", history)
	u.write("answer.json", u.run("query", "--subject", "Aspirin", "--predicate", "dose", "--lens", "consensus", "--receipt", "-o", "json"))
	recordState(u)
}

// allActs returns the administrative acts, oldest first.
func (c *Cluster) allActs() []v1.Act {
	c.t.Helper()
	page, err := c.Client().Acts(c.t.Context(), client.ActsQuery{Limit: v1.MaxLimit})
	c.do(err)
	slices.Reverse(page.Acts)
	return page.Acts
}

func kindsMustHold(where string, u ctlUser) {
	u.c.t.Helper()
	for _, kind := range kindsOf(u.release, inSnapshot, inLog) {
		kind.mustHold(where, u)
	}
}

func kindsMustGoOn(where string, u ctlUser) {
	u.c.t.Helper()
	for _, kind := range kindsOf(u.release, inSnapshot, inLog) {
		kind.mustGoOn(where, u)
	}
}

// mustHaveOldHistory fails the test unless a node has the API keys, erasures and acts of a recording, and a
// history that extends its checkpoint. The history of a version before 0.3 begins with the upgrade.
func mustHaveOldHistory(where string, u ctlUser) {
	c, t, n := u.c, u.c.t.(*testing.T), u.nodes[0]
	t.Helper()
	old, first := saved[oldHistory](u, "history.json"), claimtest.Claim(0).ContentHash()
	if _, err := as(t, old.Reader, n).Get(t.Context(), first, client.Consistency{}); err != nil {
		t.Errorf("%s: the old API key reads: %v", where, err)
	}
	for _, hash := range old.Erased {
		if _, err := u.client().Get(t.Context(), hash, client.Consistency{}); !errors.Is(err, client.Code(v1.CodeErased)) {
			t.Errorf("%s: the erased claim: %v", where, err)
		}
	}

	kept := c.allActs()
	if diff := cmp.Diff(old.Acts, kept[:min(len(kept), len(old.Acts))], cmpopts.EquateEmpty()); diff != "" {
		t.Errorf("%s: acts (-%s +current):\n%s", where, u.release.Name, diff)
	}

	for _, n := range c.Nodes { // the old node vouches for the key of a new one
		if u.release.Since(versions.V03) {
			c.verifyLog(n, 0, "extends the checkpoint", u.path(oldCheckpoint), "--full", "--accept-cluster", c.MustStatus(n).ClusterID)
		} else {
			c.verifyLog(n, 0, "includes", u.path(oldCheckpoint), "--full", "--claim", first.String())
		}
	}
}

// The killed node has left a snapshot, a log that begins after it, and an index that may lack the end of the log.
// A new node receives the old snapshot, and applies the old log.
func TestOldDataDirectories(t *testing.T) {
	eachRelease(t, killedWAL, func(t *testing.T, release versions.Release) {
		const where = "the data directory"
		c, u := openRecording(t, release, killedWAL, "trailing-logs", "1")
		c.startRecorded()
		mustHaveOldState(where, u)
		kindsMustHold(where, u)
		if release.Since(versions.V05) {
			saved[auditedReads](u, oldReads).mustGoOn(where, u)
		}

		u.write("keys.json", u.run("cluster", "keys", "-o", "json"))
		u.run("verify-receipt", "answer.json", "--keys", "keys.json")

		newcomer := c.Add()
		c.WaitLog(newcomer, 0, "Installed remote snapshot")
		c.WaitEqual()
		mustHaveOldAnswers("the new node", u.at(newcomer))
		mustHaveOldHistory(where, u)

		kindsMustGoOn(where, u)
		if release.Since(versions.V02) {
			webhookMustGoOn(u)
		}
		u.run("assert", "well", "depth", "41", "--key", "old.pem", "--source", "survey", "--class", "Expert")
		c.WaitEqual()
	})
}

func TestOldDataDirectoriesWithBoltDB(t *testing.T) {
	eachRelease(t, killedBoltDB, func(t *testing.T, release versions.Release) {
		const where = "the data directory"
		c, u := openRecording(t, release, killedBoltDB)
		c.startRecorded()
		mustHaveOldState(where, u)
		mustHaveOldHistory(where, u)
		c.Write(100, 5)
	})
}

func TestOldExports(t *testing.T) {
	eachRelease(t, killedWAL, func(t *testing.T, release versions.Release) {
		const where = "the imported export"
		c := Start(t, Options{Nodes: 1, Settings: withoutQuotas()})
		u := userOfRecording(c, release)

		u.run("verify", oldExport)
		u.run("import", oldExport)
		mustHaveOldAnswers(where, u)
		kindsMustHold(where, u)
		kindsMustGoOn(where, u)
	})
}

func TestOldBackups(t *testing.T) {
	eachRelease(t, killedWAL, func(t *testing.T, release versions.Release) {
		const where = "the restored backups"
		u := userOfRecording(&Cluster{t: t, Dir: t.TempDir()}, release)
		mustHaveOldManifests(u)

		u = u.of(restoreNewest(t, u.path(oldBackups)))
		u.run("backup", "verify", "--dir", oldBackups)
		mustHaveOldAnswers(where, u)
		kindsMustHold(where, u)
		mustHaveOldHistory(where, u)
		kindsMustGoOn(where, u)
	})
}

// mustHaveOldManifests checks the digest that a restore has to reach, and the erasures that a restore of an older
// backup would apply. Those are in the manifest up to version 0.6, and beside it since.
func mustHaveOldManifests(u ctlUser) {
	t := u.c.t
	t.Helper()
	store, err := backup.OpenStore(u.path(oldBackups), backup.Keys{})
	u.c.do(err)
	backups, err := backup.List(t.Context(), store)
	if err != nil || len(backups) != 2 {
		t.Fatalf("the backups are %v (%v), want a full one and one of the log", backups, err)
	}

	full, log := backups[0], backups[1]
	if want := saved[oldState](u, oldAnswers).Digest; log.Metadata.Digest != want {
		t.Errorf("the log backup has the digest %s, want %s", log.Metadata.Digest, want)
	}
	if beside := full.Metadata.ErasureList != nil; beside != u.release.Since(versions.V07) {
		t.Errorf("the erasures are beside the manifest: %t", beside)
	}

	erasures, err := full.Erasures()
	u.c.do(err)
	if want := len(saved[oldHistory](u, "history.json").Erased); len(erasures) != want {
		t.Errorf("the full backup lists %d erasures, want %d", len(erasures), want)
	}
}

// userOfRecording returns a user of a cluster who has the files of recordNode, without the node's data.
func userOfRecording(c *Cluster, release versions.Release) ctlUser {
	t := c.t.(*testing.T)
	t.Helper()
	u := c.user(Binary(t, "stemectl"))
	if c.Cluster != nil {
		u.nodes = c.Nodes
	}

	u.release = release
	unpackRecording(t, release, killedWAL.name+"/user", u.dir)
	return u
}

// restoreNewest starts a node from the newest backup in a folder. A log backup brings along the full one that it builds on.
func restoreNewest(t *testing.T, dir string, settings ...string) *Cluster {
	t.Helper()
	taken, err := filepath.Glob(filepath.Join(dir, "*"))
	if err != nil || len(taken) == 0 {
		t.Fatalf("no backups in %s: %v", dir, err)
	}

	settings = append(settings, "restore-from", taken[len(taken)-1])
	return Start(t, Options{Nodes: 1, Name: "restored", Settings: withoutQuotas(settings...)})
}

// Version 0.1 had neither erasures nor proofs of the history. Both cover what it wrote.
func TestErasingWhatVersion01Wrote(t *testing.T) {
	t.Parallel()
	c, u := openRecording(t, versions.V01, killedBoltDB)
	c.startRecorded()
	n, db := c.Nodes[0], c.Client()
	erased, checkpoint := claimtest.Claim(0).ContentHash(), u.path(oldCheckpoint)
	kept := append(c.Write(100, 10), claimtest.Claim(1).ContentHash())
	c.verifyLog(n, 0, "includes", checkpoint, "--full", "--claim", erased.String())

	_, err := db.Erase(t.Context(), v1.EraseRequest{Hashes: []assertion.Hash{erased}, Reason: "ticket 1"})
	c.do(err)
	c.become(n, n.Binary)

	c.MustHold(n, client.Consistency{}, kept)
	if _, err := db.Get(t.Context(), erased, client.Consistency{}); !errors.Is(err, client.Code(v1.CodeErased)) {
		t.Errorf("the erased claim: %v", err)
	}
	c.verifyLog(n, 0, "logged erasures account for 1", checkpoint, "--full")
}

// setAsideWord is the value of a claim in the data that a restore has set aside.
const setAsideWord = "quixotic-zephyr-4711"

func setAsideClaim() *assertion.Assertion {
	return signedBy(1, plainClaim("diary", "motto", setAsideWord, 1, oldTime))
}

// recordRestore restores a backup over the node's own data.
func recordRestore(c *Cluster, u ctlUser) {
	n := c.Nodes[0]
	u.assert(setAsideClaim())
	u.run("backup", "create", "--dir", oldBackups)
	c.Stop(n)

	restore := ctlUser{c: c, program: n.Binary, dir: c.Dir}
	taken, err := os.ReadDir(u.path(oldBackups))
	c.do(err)
	restore.run("restore", filepath.Join("user", oldBackups, taken[len(taken)-1].Name()), "--force", "--data-dir", n.Name, "--node-id", n.Name,
		"--http-addr", n.HTTPAddr, "--cluster-addr", n.ClusterAddr, "--gossip-addr", n.GossipAddr)
	c.startRecorded()
}

// Up to version 0.5, a restore left the old data beside the data directory.
func TestAnErasurePurgesWhatAnOldRestoreSetAside(t *testing.T) {
	t.Parallel()
	c, _ := openRecording(t, versions.V05, restoredBeside)
	aside, err := filepath.Glob(c.Nodes[0].DataDir + ".before-restore-*")
	if err != nil || len(aside) != 1 {
		t.Fatalf("the folders beside the data directory are %v (%v), want one", aside, err)
	}
	holdsWord := func() (found bool) {
		c.do(filepath.WalkDir(aside[0], func(path string, _ os.DirEntry, err error) error {
			data, _ := os.ReadFile(path) // a folder has none
			found = found || strings.Contains(string(data), setAsideWord)
			return err
		}))
		return found
	}
	if !holdsWord() {
		t.Fatal("the old data lacks the word: the test shows nothing")
	}

	c.startRecorded()
	_, err = c.Client().Erase(t.Context(), v1.EraseRequest{Hashes: []assertion.Hash{setAsideClaim().ContentHash()}, Reason: "asked for"})
	c.do(err)
	c.waitPurged()
	if holdsWord() {
		t.Errorf("%s still has the erased word", aside[0])
	}
}

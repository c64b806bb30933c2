package clustertest

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stemedb/stemedb/api/proof"
	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/tests/testkit/expirytest"
	"github.com/stemedb/stemedb/tests/testkit/suite"
)

// writeReplaced sets a value twenty times, and returns the second claim, which has a text and can expire.
func (c *Cluster) writeReplaced(subject, text string) (second *assertion.Assertion) {
	c.t.Helper()
	db, start := c.Client(), uint64(time.Now().Unix())-100
	for i := range uint64(20) {
		claim := expirytest.Update(subject, float64(i), start+i, func(a *assertion.Assertion) {
			if i == 1 {
				a.Object, second = assertion.Text(text), a
			}
		})
		_, err := db.Assert(c.t.Context(), claim)
		c.do(err)
	}
	return second
}

// expireUntilGone sets expiry, and waits until some claims have expired.
func (c *Cluster) expireUntilGone(prefixes []string, claims ...*assertion.Assertion) {
	c.t.Helper()
	db := c.Client()
	_, err := db.SetExpiry(c.t.Context(), v1.ExpiryRequest{Seconds: new(uint64(10)), Subjects: prefixes})
	c.do(err)

	for _, claim := range claims {
		c.WaitFor("a claim has expired", func() bool {
			_, err := db.Get(c.t.Context(), claim.ContentHash(), client.Consistency{})
			return errors.Is(err, client.Code(v1.CodeAssertionNotFound))
		})
	}
}

func (c *Cluster) expiryIsPaused() bool {
	c.t.Helper()
	got, err := c.Client().Expiry(c.t.Context(), v1.ExpiryRequest{}, "")
	c.do(err)
	return got.State == v1.ExpiryPaused
}

func TestAnErasedPersonStaysErasedAfterExpiry(t *testing.T) {
	suite.System(t, suite.Slow)
	t.Parallel()
	c := Start(t, Options{Nodes: 1})
	n, db, backups := c.Nodes[0], c.Client(), t.TempDir()
	mention, secret, other := c.writeReplaced("car/1", "lent to "+person), c.writeReplaced("car/2", "hunter2"), c.writeReplaced("car/3", "red")
	old, _ := createBackup(c, backups)
	export := filepath.Join(t.TempDir(), "old.ndjson")
	c.expect(n, 0, "", "export", export)
	c.expireUntilGone([]string{"car/*", person + "/*"}, mention, secret, other)

	c.expect(n, 0, "whose claims may have expired", "erase", secret.ContentHash().String(), "--reason", "a password", "--yes")
	c.expect(n, 0, "expiry entries", "erase", "--subject", person, "--reason", "ticket 17", "--yes")
	c.expect(n, 0, filepath.Base(old), "erase", "--status", "--backup-dir", backups)
	c.expect(n, 0, `"expired_until"`, "feed", "--limit", "1000", "-o", "json")
	mustStayErased := func(claims ...*assertion.Assertion) {
		t.Helper()
		for _, claim := range claims {
			if _, err := db.Assert(t.Context(), claim); !errors.Is(err, client.Code(v1.CodeErased)) {
				t.Errorf("%v was sent again: %v", claim.Object, err)
			}
		}
	}
	c.waitPurged()
	createBackup(c, backups)
	c.mustBeRidOfPerson()
	c.Restart(n)
	mustStayErased(secret) // no erasure lists the mention until a restore has found it

	c.KillAll()
	c.wipe()
	if output := c.restored(old); !strings.Contains(output, "claims that had expired before them: 1") {
		t.Errorf("the restore says: %s", output)
	}
	db = c.Client()
	c.MustHold(n, client.Consistency{}, []assertion.Hash{other.ContentHash()})
	mustStayErased(mention, secret)
	c.verifyLog(n, 0, "logged erasures account for 2", filepath.Join(c.Dir, "checkpoint.json"), "--full")

	// Neither of these knows of the erasures.
	putBack(c, old)
	stemectl(c, "import", export)
	c.waitPurged()
	c.mustBeRidOfPerson()
}

func TestAThinnedClusterIsProvedCopiedAndRestored(t *testing.T) {
	suite.System(t, suite.Slow)
	t.Parallel()
	c := Start(t, Options{Nodes: 1})
	c.WaitNodeKeys()
	n, db := c.Nodes[0], c.Client()
	file := func(name string) string { return filepath.Join(c.Dir, name) }

	expired := c.writeReplaced("car/1", "red")
	hash := expired.ContentHash()
	answer := c.expect(n, 0, "red", "query", "--subject", "car/1", "--predicate", "level", "--lens", "consensus", "--receipt", "-o", "json")
	c.do(os.WriteFile(file("answer.json"), []byte(answer), 0o600))
	head, err := db.Checkpoint(t.Context(), client.Consistency{})
	c.do(err)
	included, err := db.ProveInclusion(t.Context(), hash, head.Checkpoint.Size, client.Consistency{})
	c.do(err)
	c.verifyLog(n, 0, "first checkpoint", file("new.json"))
	c.expireUntilGone(nil, expired)

	c.verifyLog(n, 0, "not proved", file("new.json"), "--full")
	c.verifyLog(n, 3, "it may have expired", file("new.json"), "--claim", hash.String())
	c.expect(n, 0, "valid", "verify-receipt", file("answer.json"), "--any-key")
	_, err = proof.CheckClaim(&head.Checkpoint, hash, included)
	c.do(err)

	c.expect(n, 0, "", "cluster", "expiry", "set", "1h", "--yes") // so that nothing else expires
	want := c.WaitEqual()
	c.expect(n, 0, "", "export", file("all.ndjson"))
	c.expect(n, 0, "", "verify", file("all.ndjson"))
	full, _ := createBackup(c, file("backups"))

	imported, merged := Start(t, Options{Nodes: 1, Name: "imported"}), Start(t, Options{Nodes: 1, Name: "merged"})
	imported.expect(imported.Nodes[0], 0, "", "import", file("all.ndjson"))
	putBack(merged, full)
	for _, to := range []*Cluster{imported, merged} {
		if got := to.MustStatus(to.Nodes[0]).AssertionsCount; got != want.Count {
			t.Errorf("%s has %d of %d claims", to.Nodes[0].Name, got, want.Count)
		}
		to.verifyLog(to.Nodes[0], 0, "", filepath.Join(to.Dir, "checkpoint.json"), "--full")
	}
	imported.expect(imported.Nodes[0], 0, "off", "cluster", "expiry", "show")
	merged.expect(merged.Nodes[0], 0, "off", "cluster", "expiry", "show")

	c.KillAll()
	c.wipe()
	if output := c.restored(full); !strings.Contains(output, "expiry is paused") || !c.expiryIsPaused() {
		t.Errorf("after a restore, expiry is not paused: %s", output)
	}
	c.verifyLog(n, 0, "not proved", file("restored.json"), "--full")
	c.expect(n, 0, "", "cluster", "expiry", "set", "1h", "--yes")
	if c.expiryIsPaused() {
		t.Error("setting expiry has not resumed it")
	}

	c.Stop(n)
	output, exit := offline(c, n, "recover", "--yes")
	c.Restart(n)
	if exit != 0 || !strings.Contains(output, "expiry is paused") || !c.expiryIsPaused() {
		t.Errorf("after a recovery, expiry is not paused: exit code %d, %s", exit, output)
	}
}

func TestBackupsShrinkWithExpiry(t *testing.T) {
	suite.System(t, suite.Slow)
	t.Parallel()
	c := Start(t, Options{Nodes: 1, Settings: map[string]string{"defense": "off"}})
	db := c.Client()
	backupBytes := func() (size int64) {
		path, _ := createBackup(c, t.TempDir())
		files, err := os.ReadDir(path)
		c.do(err)
		for _, file := range files {
			info, err := file.Info()
			c.do(err)
			size += info.Size()
		}
		return size
	}

	const updates, perBatch = 6000, 500
	start := uint64(time.Now().Unix()) - updates
	var batch []*assertion.Assertion
	for i := range uint64(updates) {
		batch = append(batch, expirytest.Update(fmt.Sprint("device/", i%10), float64(i), start+i))
		if len(batch)%perBatch == 0 {
			_, err := db.AssertBatch(t.Context(), batch[len(batch)-perBatch:])
			c.do(err)
		}
	}
	before := backupBytes()

	c.expireUntilGone(nil)
	c.WaitFor("the claims have expired", func() bool { return c.MustStatus(c.Nodes[0]).AssertionsCount < updates/20 })
	c.WaitFor("a full backup has half of its size", func() bool {
		after := backupBytes()
		t.Logf("a full backup had %d bytes, and has %d", before, after)
		return after <= before/2
	})
}

package clustertest

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/expirytest"
	"github.com/stemedb/stemedb/tests/testkit/versions"
)

// thinnedData is what recordThinned has to tell the test.
type thinnedData struct {
	// Expired are the hashes of claims that have expired, by their subject.
	Expired map[string]assertion.Hash
	// LimitedKey may cite only one source.
	LimitedKey string
	// FirstWrite is the log index of a write that another has followed.
	FirstWrite uint64
}

// recordThinned stores what version 0.8 added: expiry, conditional writes and limited API keys. They have a recording
// of their own, because the history of a thinned cluster cannot be verified in full.
func recordThinned(c *Cluster, u ctlUser) {
	n, ctx := c.Nodes[0], c.t.Context()
	inSnapshot := c.writeReplaced("car/1", "red")
	c.expireUntilGone([]string{"car/*"}, inSnapshot)
	must(c, n, "snapshot", n.Name)
	u.run("backup", "create", "--dir", oldBackups)

	// The log has all that follows.
	inLog := c.writeReplaced("car/2", "blue")
	c.expireUntilGone([]string{"car/*"}, inLog)
	limited := c.newKey(c.Client(), v1.KeyRequest{Role: assertion.RoleWrite, Sources: &[]string{"inventory"}})
	first, err := c.inventory().UnchangedSince(0).Set(ctx, "phone", "holder", "Ann")
	c.do(err)
	_, err = c.inventory().UnchangedSince(first.Index).Set(ctx, "phone", "holder", "Bob")
	c.do(err)
	u.run("backup", "create", "--dir", oldBackups, "--log-only")

	expired := map[string]assertion.Hash{inSnapshot.Subject: inSnapshot.ContentHash(), inLog.Subject: inLog.ContentHash()}
	u.save("thinned.json", thinnedData{expired, limited.Secret, first.Index})
}

func TestOldThinnedData(t *testing.T) { eachRelease(t, thinnedNode, openThinnedData) }

func openThinnedData(t *testing.T, release versions.Release) {
	c, u := openRecording(t, release, thinnedNode)
	ctx, old := t.Context(), saved[thinnedData](u, "thinned.json")
	mustHold := func(c *Cluster, where string, n *Node) {
		t.Helper()
		db := c.Client(n)
		for subject, hash := range old.Expired {
			if _, err := db.Get(ctx, hash, client.Consistency{}); !errors.Is(err, client.Code(v1.CodeAssertionNotFound)) {
				t.Errorf("%s: the expired claim on %s: %v", where, subject, err)
			}

			answer, err := db.Answer(ctx, client.Query{Subject: subject, Predicate: "level"})
			c.do(err)
			if answer.Answer.Text != "19" {
				t.Errorf("%s answers %q for %s, want 19", where, answer.Answer.Text, subject)
			}
		}

		expiry, err := db.Expiry(ctx, v1.ExpiryRequest{}, "")
		c.do(err)
		if expiry.Seconds != 10 || len(expiry.Subjects) != 1 || expiry.ThinnedUntil == 0 {
			t.Errorf("%s has the expiry %+v", where, expiry.Expiry)
		}

		c.mustHaveHolder("phone", "Bob")
		stranger, err := as(t, old.LimitedKey, n).Writer("stranger", assertion.Expert, claimtest.Key("stranger"))
		c.do(err)
		if _, err := stranger.Set(ctx, "phone", "holder", "Eve"); !errors.Is(err, client.Code(v1.CodeOutOfScope)) {
			t.Errorf("%s: the limited key cites another source: %v", where, err)
		}
	}

	c.startRecorded()
	mustHold(c, "the data directory", c.Nodes[0])

	newcomer := c.Add()
	c.WaitEqual()
	mustHold(c, "the new node", newcomer)

	if _, err := c.inventory().UnchangedSince(old.FirstWrite).Set(ctx, "phone", "holder", "Cy"); !errors.Is(err, client.Code(v1.CodeChangedSince)) {
		t.Errorf("a condition from before the old version's last write: %v", err)
	}
	c.expireUntilGone([]string{"car/*"}, c.writeReplaced("car/3", "green"))
	c.WaitEqual()

	restored := restoreNewest(t, u.path(oldBackups))
	mustHold(restored, "the restored backups", restored.Nodes[0])
}

// recordWideHolds sets an expiry beside an import and an alias. Each question has 20 updates, of which five would expire.
func recordWideHolds(c *Cluster, u ctlUser) {
	ctx := c.t.Context()
	step := &assertion.ImportStep{Source: client.SourceHash("crm"), Action: assertion.ImportAdded, Last: true, Timestamp: uint64(time.Now().Unix())}
	step.Sign(claimtest.Key("writer"))
	_, err := c.Client().RecordImport(ctx, []assertion.ImportStep{*step}, false)
	c.do(err)
	for i := range uint64(20) {
		_, err := c.Client().Assert(ctx, expirytest.Update("customer", float64(i), step.Timestamp-100+i, func(a *assertion.Assertion) { a.SourceHash = step.Source }))
		c.do(err)
	}
	u.run("alias", "auto/1", "car/1")
	u.save("aliased.json", c.writeReplaced("car/1", "red"))
	c.expireUntilGone(nil, c.writeReplaced("car/2", "blue"))

	if got := c.setExpiryAgain(); got != wideHolds {
		c.t.Fatalf("the release has %s, want %s", got, wideHolds)
	}
}

const wideHolds = "20 imported, 20 aliased, 5 expired"

// setExpiryAgain waits until a new setting has looked at all claims, and returns what it holds for imports and aliases.
func (c *Cluster) setExpiryAgain() string {
	c.t.Helper()
	var report *v1.ExpiryResponse
	c.expireUntilGone(nil)
	c.WaitFor("expiry has looked at all claims", func() bool {
		var err error
		report, err = c.Client().Expiry(c.t.Context(), v1.ExpiryRequest{}, "")
		return err == nil && report.LagSeconds == 0 && report.Old.Expiring == 0
	})

	held := map[string]uint64{}
	for _, some := range report.Old.Held {
		held[some.Reason] = some.Claims
	}
	return fmt.Sprintf("%d imported, %d aliased, %d expired", held["imported"], held["aliased"], report.Expired)
}

func TestAnExpiryOfVersion08KeepsItsHoldsUntilItIsTurnedOff(t *testing.T) {
	t.Parallel()
	c, u := openRecording(t, versions.V08, withWideHolds)
	ctx, program := t.Context(), u.program
	mustHoldAll := func(c *Cluster, when string) {
		t.Helper()
		if got := c.setExpiryAgain(); got != wideHolds {
			t.Errorf("%s: %s", when, got)
		}
	}
	mustSay := func(c *Cluster, text string, command ...string) {
		t.Helper()
		if out := c.ctlOf(program, c.Nodes...)(command...); !strings.Contains(out, text) {
			t.Errorf("%v does not say %q:\n%s", command, text, out)
		}
	}

	c.startRecorded()
	mustHoldAll(c, "after the upgrade")
	c.WaitFor("the format is raised", func() bool { _, err := c.Client().RaiseFormat(ctx); return err == nil })
	mustHoldAll(c, "at the newest cluster version")
	mustSay(c, "old holds", "cluster", "expiry", "show")
	mustSay(c, "40 of the last 60 claims that have passed the horizon are held", "cluster", "doctor")
	u.run("backup", "create", "--dir", "backups")

	restored := restoreNewest(t, u.path("backups"))
	mustSay(restored, "paused", "status")
	mustSay(restored, "expiry is paused", "cluster", "doctor")
	mustHoldAll(restored, "after a restore")

	u.run("cluster", "expiry", "off")
	c.expireUntilGone(nil, saved[*assertion.Assertion](u, "aliased.json"))
	if got := c.setExpiryAgain(); got != "0 imported, 0 aliased, 15 expired" {
		t.Errorf("after off and set: %s", got)
	}
	mustSay(c, "expiry runs", "cluster", "doctor")
}

package clustertest

import (
	"errors"
	"fmt"
	"path/filepath"
	"strings"
	"testing"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/expirytest"
	"github.com/stemedb/stemedb/tests/testkit/suite"
	"github.com/stemedb/stemedb/tests/testkit/versions"
)

// Version 0.8 added expiry, conditional writes and limited API keys. They are kept apart from openDataOf,
// because the history of a thinned cluster cannot be verified in full.
func TestThinnedDataOfVersion08(t *testing.T) {
	suite.Essential(t, suite.OldReleases)
	t.Parallel()
	c := New(t, Options{Nodes: 1, Settings: withKeys("trailing-logs", "1", "meter-enabled", "false", "admission-enabled", "false")})
	n, ctx := c.Nodes[0], t.Context()
	current, oldCtl := n.Binary, c.ctlOf(BinaryOf(t, versions.V08, "stemectl"), n)
	backups := filepath.Join(c.Dir, "backups")
	c.startReleased(versions.V08)

	inSnapshot := c.writeReplaced("car/1", "red")
	c.expireUntilGone([]string{"car/*"}, inSnapshot)
	must(c, n, "snapshot", n.Name)
	oldCtl("backup", "create", "--dir", backups)

	// The log has all that follows.
	inLog := c.writeReplaced("car/2", "blue")
	c.expireUntilGone([]string{"car/*"}, inLog)
	limited := c.newKey(c.Client(), v1.KeyRequest{Role: assertion.RoleWrite, Sources: &[]string{"inventory"}})
	first, err := c.inventory().UnchangedSince(0).Set(ctx, "phone", "holder", "Ann")
	c.do(err)
	_, err = c.inventory().UnchangedSince(first.Index).Set(ctx, "phone", "holder", "Bob")
	c.do(err)
	oldCtl("backup", "create", "--dir", backups, "--log-only")

	mustHold := func(c *Cluster, where string, n *Node) {
		t.Helper()
		db := c.Client(n)
		for _, claim := range []*assertion.Assertion{inSnapshot, inLog} {
			if _, err := db.Get(ctx, claim.ContentHash(), client.Consistency{}); !errors.Is(err, client.Code(v1.CodeAssertionNotFound)) {
				t.Errorf("%s: the expired claim on %s: %v", where, claim.Subject, err)
			}

			answer, err := db.Answer(ctx, client.Query{Subject: claim.Subject, Predicate: claim.Predicate})
			c.do(err)
			if answer.Answer.Text != "19" {
				t.Errorf("%s answers %q for %s, want 19", where, answer.Answer.Text, claim.Subject)
			}
		}

		expiry, err := db.Expiry(ctx, v1.ExpiryRequest{}, "")
		c.do(err)
		if expiry.Seconds != 10 || len(expiry.Subjects) != 1 || expiry.ThinnedUntil == 0 {
			t.Errorf("%s has the expiry %+v", where, expiry.Expiry)
		}

		c.mustHaveHolder("phone", "Bob")
		stranger, err := as(t, limited.Secret, n).Writer("stranger", assertion.Expert, claimtest.Key("stranger"))
		c.do(err)
		if _, err := stranger.Set(ctx, "phone", "holder", "Eve"); !errors.Is(err, client.Code(v1.CodeOutOfScope)) {
			t.Errorf("%s: the limited key cites another source: %v", where, err)
		}
	}

	c.Kill(n)
	n.Binary = current
	c.Restart(n)
	mustHold(c, "the data directory", n)

	newcomer := c.Add()
	c.WaitEqual()
	mustHold(c, "the new node", newcomer)

	if _, err := c.inventory().UnchangedSince(first.Index).Set(ctx, "phone", "holder", "Cy"); !errors.Is(err, client.Code(v1.CodeChangedSince)) {
		t.Errorf("a condition from before the old version's last write: %v", err)
	}
	c.expireUntilGone([]string{"car/*"}, c.writeReplaced("car/3", "green"))
	c.WaitEqual()

	taken, err := filepath.Glob(filepath.Join(backups, "*"))
	c.do(err)
	restored := Start(t, Options{Nodes: 1, Name: "restored", Settings: withKeys("restore-from", taken[len(taken)-1], "admission-enabled", "false")})
	mustHold(restored, "the restored backups", restored.Nodes[0])
}

func TestAnExpiryOfVersion08KeepsItsHoldsUntilItIsTurnedOff(t *testing.T) {
	suite.Essential(t, suite.OldReleases)
	t.Parallel()
	c := New(t, Options{Nodes: 1, Settings: withKeys("meter-enabled", "false", "admission-enabled", "false")})
	n, ctx := c.Nodes[0], t.Context()
	current, program, backups := n.Binary, Binary(t, "stemectl"), filepath.Join(c.Dir, "backups")
	c.startReleased(versions.V08)

	// Each of the first two questions has 20 updates, of which five would expire.
	step := &assertion.ImportStep{Source: client.SourceHash("crm"), Action: assertion.ImportAdded, Last: true, Timestamp: uint64(time.Now().Unix())}
	step.Sign(claimtest.Key("writer"))
	_, err := c.Client().RecordImport(ctx, []assertion.ImportStep{*step}, false)
	c.do(err)
	for i := range uint64(20) {
		_, err := c.Client().Assert(ctx, expirytest.Update("customer", float64(i), step.Timestamp-100+i, func(a *assertion.Assertion) { a.SourceHash = step.Source }))
		c.do(err)
	}
	c.ctlOf(BinaryOf(t, versions.V08, "stemectl"), n)("alias", "auto/1", "car/1")
	aliased := c.writeReplaced("car/1", "red")
	c.expireUntilGone(nil, c.writeReplaced("car/2", "blue"))

	// setAgain waits until a new setting has looked at all claims, and returns what it holds for imports and aliases.
	setAgain := func(c *Cluster) string {
		t.Helper()
		var report *v1.ExpiryResponse
		c.expireUntilGone(nil)
		c.WaitFor("expiry has looked at all claims", func() bool {
			report, err = c.Client().Expiry(ctx, v1.ExpiryRequest{}, "")
			return err == nil && report.LagSeconds == 0 && report.Old.Expiring == 0
		})

		held := map[string]uint64{}
		for _, some := range report.Old.Held {
			held[some.Reason] = some.Claims
		}
		return fmt.Sprintf("%d imported, %d aliased, %d expired", held["imported"], held["aliased"], report.Expired)
	}
	mustHoldAll := func(c *Cluster, when string) {
		t.Helper()
		if got := setAgain(c); got != "20 imported, 20 aliased, 5 expired" {
			t.Errorf("%s: %s", when, got)
		}
	}
	mustSay := func(c *Cluster, text string, command ...string) {
		t.Helper()
		if out := c.ctlOf(program, c.Nodes...)(command...); !strings.Contains(out, text) {
			t.Errorf("%v does not say %q:\n%s", command, text, out)
		}
	}
	mustHoldAll(c, "in version 0.8")

	c.Kill(n)
	n.Binary = current
	c.Restart(n)
	mustHoldAll(c, "after the upgrade")
	c.WaitFor("the format is raised", func() bool { _, err := c.Client().RaiseFormat(ctx); return err == nil })
	mustHoldAll(c, "at cluster version 10")
	mustSay(c, "old holds", "cluster", "expiry", "show")
	mustSay(c, "40 of the last 60 claims that have passed the horizon are held", "cluster", "doctor")
	c.ctlOf(program, n)("backup", "create", "--dir", backups)

	taken, err := filepath.Glob(filepath.Join(backups, "*"))
	c.do(err)
	restored := Start(t, Options{Nodes: 1, Name: "restored", Settings: withKeys("restore-from", taken[len(taken)-1], "admission-enabled", "false")})
	mustSay(restored, "paused", "status")
	mustSay(restored, "expiry is paused", "cluster", "doctor")
	mustHoldAll(restored, "after a restore")

	c.ctlOf(program, n)("cluster", "expiry", "off")
	c.expireUntilGone(nil, aliased)
	if got := setAgain(c); got != "0 imported, 0 aliased, 15 expired" {
		t.Errorf("after off and set: %s", got)
	}
	mustSay(c, "expiry runs", "cluster", "doctor")
}

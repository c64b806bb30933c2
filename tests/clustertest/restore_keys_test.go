package clustertest

import (
	"path/filepath"
	"strconv"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/suite"
)

// The point of a revocation means nothing in another log, and yet the same records must be void there.
func TestRestoreKeepsWhatIsVoid(t *testing.T) {
	suite.System(t, suite.Slow)
	t.Parallel()
	start := func() (*Cluster, *client.Client) {
		c := Start(t, Options{Nodes: 1})
		c.WaitNodeKeys()
		db := c.Client()
		c.WaitFor("the newest command format", func() bool { _, err := db.RaiseFormat(t.Context()); return err == nil })
		return c, db
	}
	c, db := start()
	state := func(who, value string) *v1.AssertResponse {
		claim, err := client.NewClaim("Bridge", "state", assertion.Text(value)).Source(value, assertion.Observational).Confidence(0.8).Sign(claimtest.Key(who))
		c.do(err)
		stored, err := db.Assert(t.Context(), claim)
		c.do(err)
		return stored
	}
	truth := state("owner", "open")
	succession, retraction := new(assertion.Succession), &assertion.Supersession{Superseded: truth.Hash, Type: assertion.Retracts, Timestamp: 1}
	succession.Sign(claimtest.Key("owner"), claimtest.Key("thief"))
	retraction.Sign(claimtest.Key("thief"))
	_, err := db.Succeed(t.Context(), succession)
	c.do(err)
	_, err = db.Supersede(t.Context(), retraction)
	c.do(err)
	lie := state("thief", "closed")
	for _, point := range []uint64{lie.Index, truth.Index} {
		_, err = db.RevokeSigningKey(t.Context(), v1.RevokeRequest{AgentID: claimtest.Agent("owner"), After: strconv.FormatUint(point, 10)})
		c.do(err)
	}
	full, _ := createBackup(c, filepath.Join(c.Dir, "backups"))

	other, _ := start()
	for _, into := range []*Cluster{c, other, other} {
		if did := putBack(into, full); did["refused"] != 0 {
			t.Errorf("the restore did %v", did)
		}
		got, err := into.Client().Answer(t.Context(), client.Query{Subject: "Bridge", Predicate: "state"})
		into.do(err)
		if got.Answer.Text != "open" || got.Answer.Values != 1 {
			t.Errorf("after the restore the answer is %q, of %d values", got.Answer.Text, got.Answer.Values)
		}
		if output, exit := stemectl(into, "verify-log", "--full", filepath.Join(into.Dir, "checkpoint")); exit != 0 {
			t.Errorf("verify-log: exit code %d, %s", exit, output)
		}
	}
}

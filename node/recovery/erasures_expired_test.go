package recovery

import (
	"bytes"
	"cmp"
	"crypto/rand"
	"errors"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/hashicorp/raft"
	"golang.org/x/mod/sumdb/tlog"

	"github.com/stemedb/stemedb/api/proof"
	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/fsm"
	"github.com/stemedb/stemedb/index"
	"github.com/stemedb/stemedb/index/erasure"
	"github.com/stemedb/stemedb/index/expiry"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/node/backup"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/remnants"
)

// expiring is a cluster that keeps its whole log, so that a test can take any backup of it.
type expiring struct {
	t     *testing.T
	cfg   Config
	state *fsm.FSM
	logs  []*raft.Log
	clock uint64
	// heads has what the state was after each entry.
	heads []backup.Metadata
}

func newExpiring(t *testing.T, clock uint64) *expiring { return newCluster(t, "c1", clock) }

func newCluster(t *testing.T, id string, clock uint64) *expiring {
	c := &expiring{t: t, cfg: testConfig(filepath.Join(t.TempDir(), "data")), clock: clock}
	var err error
	c.state, err = c.cfg.openState()
	succeed(t, err)

	c.apply(fsm.EncodeClusterInit(clock, id))
	c.apply(fsm.EncodeFormat(clock, fsm.FormatVersion))
	return c
}

func (c *expiring) apply(command []byte) {
	entry := &raft.Log{Index: c.state.AppliedIndex() + 1, Term: 1, Type: raft.LogCommand, Data: command}
	succeed(c.t, c.state.Apply(entry).(*fsm.Response).Err)

	at, err := headOf(c.state)
	succeed(c.t, err)
	c.logs, c.heads = append(c.logs, entry), append(c.heads, at)
}

func (c *expiring) write(e assertion.Entry) {
	record, err := assertion.AppendEntry(nil, e)
	succeed(c.t, err)
	c.apply(fsm.EncodeWrite(fsm.FormatVersion, c.clock, [][]byte{record}))
}

// update sets a value twenty times. It returns the second claim, which has a text and will expire.
func (c *expiring) update(subject, text string) (second *assertion.Assertion) {
	for i := range 20 {
		c.clock++
		a := claimtest.Claim(0)
		a.Subject, a.Object, a.Timestamp, a.Signatures = subject, assertion.Number(float64(i)), c.clock, nil
		if i == 1 {
			a.Object, second = assertion.Text(text), a
		}

		succeed(c.t, assertion.MarkComplete("", a))
		a.Sign(claimtest.Key(0), a.Timestamp)
		c.write(a)
	}
	return second
}

func (c *expiring) read(use func(*index.View)) {
	v, err := c.state.View()
	succeed(c.t, err)
	use(v)
	succeed(c.t, v.Close())
}

// expire thins the questions of some claims, in steps of a few claims.
func (c *expiring) expire(claims ...*assertion.Assertion) {
	c.clock += 100
	var queue expiry.Queue
	var step expiry.Step
	c.read(func(v *index.View) {
		var err error
		step.Setting = v.Expiry().Setting
		step.Horizon, err = v.HorizonOf(c.clock - 10)
		succeed(c.t, err)

		for _, a := range claims {
			plan, err := v.PlanExpiry(assertion.Question{Subject: a.Subject, Predicate: a.Predicate}, step.Horizon, nil, c.t.Context().Err)
			succeed(c.t, err)
			queue.Add(plan)
		}
	})

	for queue.Len() > 0 {
		step.Groups = queue.Take(4)
		c.apply(fsm.EncodeExpiry(c.clock, &step))
	}
}

func (c *expiring) erase(r erasure.Request) (parts Erasures) {
	var plan *erasure.Plan
	c.read(func(v *index.View) {
		p, err := erasure.NewPlanner(c.t.Context(), v, r)
		succeed(c.t, err)
		plan, err = p.Next(c.t.Context(), v)
		succeed(c.t, err)
	})

	for _, e := range plan.Setting {
		c.write(e)
	}
	parts = plan.Parts(rand.Text(), "reason", 0)
	for _, part := range parts {
		c.write(part)
	}
	return parts
}

// restoredNode restores a backup, and returns the node with its open state.
func restoredNode(t *testing.T, r RestoreRequest) (*expiring, Restored) {
	c := &expiring{t: t, cfg: testConfig(filepath.Join(t.TempDir(), "data"))}
	out, err := Restore(t.Context(), c.cfg, r)
	succeed(t, err)

	c.state, err = c.cfg.openState()
	succeed(t, err)
	return c, out
}

// audit checks the records against the tree, as verify-log does.
func (c *expiring) audit() (report *proof.Report) {
	c.read(func(v *index.View) {
		leaves, err := v.LeafHashes(0, v.TreeSize())
		succeed(c.t, err)
		head := &v1.CheckpointResponse{Checkpoint: v1.Checkpoint{Size: v.TreeSize(), Root: assertion.Hash(rootOf(leaves))}}

		var lines bytes.Buffer
		succeed(c.t, proof.WriteRecords(&lines, head, v.WalkTree))
		_, report, err = proof.CheckRecords(&lines, func(uint64) {})
		succeed(c.t, err)
	})
	succeed(c.t, report.Err())
	return report
}

func rootOf(leaves []assertion.Hash) tlog.Hash {
	if len(leaves) == 1 {
		return tlog.Hash(leaves[0])
	}

	half := 1
	for 2*half < len(leaves) {
		half *= 2
	}
	return tlog.NodeHash(rootOf(leaves[:half]), rootOf(leaves[half:]))
}

func TestRestoresAroundAnExpiryAreExactAndPaused(t *testing.T) {
	c := newExpiring(t, 1000)
	dir := t.TempDir()
	base := taken(t, dir, c.logs, 0, nil)
	first := uint64(len(c.logs) + 1)

	claims := []*assertion.Assertion{c.update("a", "x"), c.update("b", "y")}
	unset, leaves := len(c.logs), uint64(40)
	c.write(&assertion.Expiry{Seconds: 10})
	c.expire(claims...)
	taken(t, dir, c.logs, first, nil)
	succeed(t, c.state.Close())

	for _, want := range c.heads[unset-1:] {
		target := backup.Target{Index: want.Index}
		if want.Index == uint64(len(c.logs)) {
			target = backup.Target{Time: want.CommittedAt}
		}
		node, out := restoredNode(t, RestoreRequest{Path: base, Target: target})
		if out.Digest != want.Digest || out.Assertions != want.AssertionCount || out.Point != want.Index || out.ExpiryPaused != (want.Index > uint64(unset)) {
			t.Errorf("restored %+v, want %+v", out, want)
		}

		report := node.audit()
		if report.Expired != leaves-want.AssertionCount || report.Expired > 0 && report.Horizon.Leaves != leaves {
			t.Errorf("at index %d with %d claims: %+v", want.Index, want.AssertionCount, report)
		}
		node.read(func(v *index.View) {
			if state := v.Expiry(); state.Runs() {
				t.Errorf("at index %d expiry runs: %+v", want.Index, state)
			}
		})
		succeed(t, node.state.Close())
	}
	if left := c.heads[len(c.heads)-1].AssertionCount; left > leaves-8 {
		t.Errorf("%d claims are left, so expiry took fewer than two steps", left)
	}
}

func TestARestoreErasesWhatHadExpired(t *testing.T) {
	for name, tc := range map[string]struct {
		subject, text string
		// request is by the hash of the expired claim if it is empty.
		request erasure.Request
	}{
		"a subject":              {subject: erasedName + "/car", request: erasure.Request{Subjects: []string{erasedName}}},
		"only an expired value":  {text: "met " + erasedName, request: erasure.Request{Subjects: []string{erasedName}}},
		"a name within one team": {text: erasedName, request: erasure.Request{Subjects: []string{erasedName}, Team: "legal/"}},
		"a prefix":               {subject: erasedName + "/car", request: erasure.Request{Prefixes: []string{erasedName + "/"}}},
		"a hash":                 {text: erasedName},
	} {
		t.Run(name, func(t *testing.T) {
			c := newExpiring(t, 1000)
			subject := cmp.Or(tc.subject, "legal/case")
			c.write(&assertion.Expiry{Seconds: 10, Prefixes: []string{"other", subject}})
			expired, other := c.update(subject, tc.text), c.update("other", "stays")
			old := slices.Clone(c.logs)

			c.expire(expired, other)
			if len(tc.request.Subjects)+len(tc.request.Prefixes) == 0 {
				tc.request.Claims = []assertion.Hash{expired.ContentHash()}
			}
			erasures := c.erase(tc.request)
			c.audit()
			succeed(t, c.state.Rewrite(t.Context()), c.state.Close())
			if files := remnants.Find(t, c.cfg.DataDir, erasedName); len(files) > 0 {
				t.Errorf("after the purge, the name is in %v", files)
			}

			dir := t.TempDir()
			path := taken(t, dir, old, 0, nil)
			taken(t, dir, c.logs, 0, nil)
			node, out := restoredNode(t, RestoreRequest{Path: path})
			node.audit()
			node.read(func(v *index.View) {
				if _, err := v.Get(other.ContentHash()); err != nil || out.Erasures != 1 {
					t.Errorf("somebody else's expired claim: %v, after %+v", err, out)
				}
			})

			// This one was never stored, but it is as old as those that had expired. Only its subject can bar it.
			similar := *expired
			similar.Confidence = 0.25
			if refused := node.state.ErasedResults([]assertion.Entry{expired, &similar}); refused[0].Outcome != cluster.Erased ||
				(refused[1].Outcome == cluster.Erased) != (tc.subject != "") {
				t.Errorf("sent again to the restored node: %v", refused)
			}
			succeed(t, node.state.Close())

			aside := testConfig(filepath.Join(t.TempDir(), "aside"))
			state, err := aside.openState()
			succeed(t, err)
			succeed(t, state.Replay(old), state.Close(), Purge(t.Context(), aside, PurgeRequest{Erasures: erasures}))
			for _, dir := range []string{node.cfg.DataDir, aside.DataDir} {
				if files := remnants.Find(t, dir, erasedName); len(files) > 0 {
					t.Errorf("in %s, the name is in %v", dir, files)
				}
			}
		})
	}
}

func TestAnUnrelatedClustersErasureTakesNothingByName(t *testing.T) {
	ours, theirs := newExpiring(t, 1000), newCluster(t, "c2", 5000)
	ours.update("device/1", "x")
	theirs.write(&assertion.Expiry{Seconds: 10})
	theirs.expire(theirs.update("device/1", "y"))
	theirs.erase(erasure.Request{Prefixes: []string{"device/"}})
	succeed(t, ours.state.Close(), theirs.state.Close())

	dir := t.TempDir()
	path := taken(t, dir, ours.logs, 0, nil)
	taken(t, dir, theirs.logs, 0, nil)

	_, err := Restore(t.Context(), testConfig(t.TempDir()), RestoreRequest{Path: path})
	if !errors.Is(err, ErrDoubtfulErasures) || !strings.Contains(err.Error(), "erased 20 of") {
		t.Errorf("without a decision: %v", err)
	}

	node, out := restoredNode(t, RestoreRequest{Path: path, AcceptErasures: []string{"c2"}})
	succeed(t, node.state.Close())
	if out.Assertions != 0 || out.Expired != 20 {
		t.Errorf("on request: %+v", out)
	}
}

func TestAnIdleStepOfExpiryIsNoReasonForALogBackup(t *testing.T) {
	idle, removing := &expiry.Step{}, &expiry.Step{Groups: []expiry.Group{{}}}
	if !fsm.OnlyRecordsBackups(fsm.EncodeExpiry(1, idle)) || fsm.OnlyRecordsBackups(fsm.EncodeExpiry(1, removing)) {
		t.Error("only a step that removes claims is a change")
	}
}

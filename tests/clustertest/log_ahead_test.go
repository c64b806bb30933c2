package clustertest

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/fsm"
	"github.com/stemedb/stemedb/node/raftlog"
	"github.com/stemedb/stemedb/tests/testkit/suite"
)

// dateAhead leaves in the log of a single node what a clock that was ahead for a moment would.
func (c *Cluster) dateAhead(by time.Duration) (logTime uint64) {
	c.t.Helper()
	n := c.Nodes[0]
	c.Stop(n)
	logs, err := raftlog.Open(n.DataDir, raftlog.Options{})
	c.do(err)

	index, err := logs.LastIndex()
	c.do(err)
	var last raft.Log
	c.do(logs.GetLog(index, &last))

	logTime = uint64(time.Now().Add(by).Unix())
	c.do(logs.StoreLog(&raft.Log{Index: index + 1, Term: last.Term, Type: raft.LogCommand, Data: fsm.EncodeTermStart(logTime, n.Name)}))
	c.do(logs.Close())
	c.Restart(n)
	c.WaitReady()
	return logTime
}

func TestAClockThatWasAheadHidesNoWrite(t *testing.T) {
	t.Parallel()
	w := newWebhookCopy(t)
	dir := filepath.Join(w.Dir, "backups")
	first, err := w.db.Get(t.Context(), w.state("shop/mug", "price", 3, ""), client.Consistency{})
	w.do(err)
	full, _ := createBackup(w.Cluster, dir)
	stop := w.relay("0", true)
	w.await(map[string]string{"shop/mug": "3"})
	w.dateAhead(30 * 24 * time.Hour)

	// A webhook posts writes, periods and erasures, and resumes.
	later := w.state("shop/pan", "price", 5, "")
	w.state("shop/lid", "price", 1, fmt.Sprintf(`{"valid_from":%q}`, time.Now().Add(3*time.Second).UTC().Format(time.RFC3339)))
	w.await(map[string]string{"shop/mug": "3", "shop/pan": "5", "shop/lid": "1"})
	stop()

	w.state("shop/mug", "price", 4, "")
	w.Write(0, 5)
	stop = w.relay("", true)
	w.await(map[string]string{"shop/mug": "4", "shop/pan": "5", "shop/lid": "1"})

	// Reads name the last sound commit, whose time they answer.
	now := uint64(time.Now().Unix()) - 1
	mug := client.Query{Subject: "shop/mug", Predicate: "price"}
	_, knownErr := w.db.Query(t.Context(), client.Query{Subject: "shop/mug", KnownAt: &now})
	_, toErr := w.db.Diff(t.Context(), mug, first.CommittedAt, now+1, false)
	_, fromErr := w.db.Changes(t.Context(), mug, now+1)
	_, stepsErr := w.db.TimelineSince(t.Context(), mug, now+1)
	for i, err := range []error{knownErr, toErr, fromErr, stepsErr} {
		if !errors.Is(err, client.Code(v1.CodeLogAhead)) || !strings.Contains(err.Error(), "the last commit with a sound time is that of") {
			t.Errorf("read %d: %v", i, err)
		}
	}
	diff, err := w.db.Changes(t.Context(), mug, first.CommittedAt)
	if err != nil || len(diff.Questions) != 1 {
		t.Errorf("the changes since a sound commit: %+v, %v", diff, err)
	}
	if output, _ := stemectl(w.Cluster, "doctor"); !strings.Contains(output, "the log's time is") {
		t.Errorf("doctor says: %s", output)
	}

	// The index that a refused restore names has the later writes.
	createBackup(w.Cluster, dir, "--log-only")
	output, exit := stemectl(w.Cluster, "backup", "restore", full, "--to-time", fmt.Sprint(now), "--yes")
	named := regexp.MustCompile(`--to-index (\d+)`).FindStringSubmatch(output)
	if exit == 0 || named == nil {
		t.Fatalf("a restore to a time exits with %d: %s", exit, output)
	}

	w.eraseCommand(0, "--subject", "shop/lid", "--reason", "on request", "--yes")
	w.await(map[string]string{"shop/mug": "4", "shop/pan": "5"})

	stop()
	w.KillAll()
	w.wipe()
	w.restored(full, "--to-index", named[1])
	w.MustHold(w.Nodes[0], client.Consistency{}, []assertion.Hash{later})
}

func TestAWebhookGoesOnWhenRealTimeHasCaughtUp(t *testing.T) {
	suite.System(t, suite.Slow)
	t.Parallel()
	w := newWebhookCopy(t)
	w.relay("0", false)
	logTime := w.dateAhead(20 * time.Second)

	want := map[string]string{}
	for _, at := range []uint64{0, logTime - 5, logTime, logTime + 1} {
		w.WaitFor("the time of the next write", func() bool { return uint64(time.Now().Unix()) >= at })
		subject := fmt.Sprint("shop/", at)
		w.state(subject, "price", 1, "")
		want[subject] = "1"
		w.await(want)
	}

	w.WaitFor("the relay to go by seconds again", func() bool {
		state, err := os.ReadFile(w.stateFile)
		return err == nil && !strings.Contains(string(state), "index")
	})
}

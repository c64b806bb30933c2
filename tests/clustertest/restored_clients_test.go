package clustertest

import (
	"context"
	"errors"
	"io"
	"net/http/httptest"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/stemectl/webhook"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/suite"
)

// firstOf returns the error that a watch begins with, nil if it begins with a change.
func firstOf(ctx context.Context, db *client.Client, after string, q client.Query) error {
	for _, err := range db.Watch(ctx, after, q) {
		return err
	}
	return ctx.Err()
}

func TestClientsNoticeARestore(t *testing.T) {
	suite.System(t, suite.Slow)
	t.Parallel()
	c := Start(t, Options{Nodes: 1, Settings: map[string]string{"read-timeout": "1s"}})
	ctx, mismatch := t.Context(), client.Code(v1.CodeHistoryMismatch)
	write := func(db *client.Client, from, count int) {
		t.Helper()
		for i := range count { // one entry of the log each
			_, err := db.Assert(ctx, claimtest.Claim(from+i))
			c.do(err)
		}
	}
	kept := c.Write(0, 1)
	saved, _ := createBackup(c, filepath.Join(c.Dir, "backups"))
	running := c.newClient(c.Nodes, client.ReadYourWrites())
	write(running, 100, 20)
	page, err := running.Feed(ctx, "", 0, client.Consistency{})
	c.do(err)
	old, oldIndex := client.Consistency{ClusterID: page.ClusterID}, running.SeenIndex()

	hook := httptest.NewServer(&receiver{})
	defer hook.Close()
	states := t.TempDir()
	relay := func(ctx context.Context, after string) error {
		r := webhook.Relay{Cluster: c.Client(), URL: hook.URL, StateDir: states, Out: io.Discard, Log: io.Discard}
		return r.Run(ctx, after)
	}
	relayed := make(chan error, 1)
	go func() { relayed <- relay(ctx, page.Next) }()
	c.WaitFor("the relay has begun", func() bool {
		files, _ := filepath.Glob(filepath.Join(states, "*.json"))
		return len(files) == 1
	})

	c.KillAll()
	c.wipe()
	c.restored(saved)

	// Without a cluster's id, the gap in the log gives the restore away.
	if err := firstOf(ctx, c.Client(), page.Next, client.Query{}); !errors.Is(err, mismatch) {
		t.Errorf("a watch in the gap: %v", err)
	}
	if _, err := c.Client().Feed(ctx, page.Next, 0, client.Consistency{Level: "local"}); !errors.Is(err, mismatch) {
		t.Errorf("a feed in the gap: %v", err)
	}
	if _, err := c.Client().Export(ctx, client.ExportQuery{Since: oldIndex}); !errors.Is(err, mismatch) {
		t.Errorf("an export in the gap: %v", err)
	}
	_, err = c.Client().Get(ctx, kept[0], client.Consistency{MinIndex: oldIndex})
	if !errors.Is(err, mismatch) || strings.Contains(err.Error(), "gave up") {
		t.Errorf("a min_index in the gap: %v", err)
	}

	if _, err := running.Get(ctx, kept[0], client.Consistency{Level: "local"}); err != nil || running.SeenIndex() <= oldIndex {
		t.Errorf("a running client: %v, at index %d after %d", err, running.SeenIndex(), oldIndex)
	}
	if err := <-relayed; !errors.Is(err, mismatch) {
		t.Errorf("a running webhook: %v", err)
	}

	write(running, 200, 25) // more than were lost
	if _, err := c.inventory().UnchangedSince(oldIndex).Set(ctx, "phone", "holder", "Cy"); !errors.Is(err, mismatch) {
		t.Errorf("a condition: %v", err)
	}
	decision := &assertion.Settlement{Subject: "phone", Predicate: "holder", Value: new(assertion.Text("Cy")), Reason: "seen"}
	if _, err := c.Client().SettleIf(ctx, decision, oldIndex); !errors.Is(err, mismatch) {
		t.Errorf("a decision: %v", err)
	}
	keys, err := c.Client().NodeKeys(ctx, client.Consistency{})
	c.do(err)
	if _, err := keys.NodeOf(old.ClusterID, keys.Keys[0].Key); err != nil {
		t.Errorf("what was signed before: %v", err)
	}
	if _, err := running.Feed(ctx, page.Next, 0, client.Consistency{}); !errors.Is(err, mismatch) {
		t.Errorf("a running feed: %v", err)
	}
	if err := firstOf(ctx, c.Client(), page.Next, client.Query{Consistency: old}); !errors.Is(err, mismatch) {
		t.Errorf("a watch from a saved position: %v", err)
	}
	for _, args := range [][]string{
		{"watch", "--after", page.Next}, {"feed", "--after", page.Next}, {"export", "-", "--since", strconv.FormatUint(oldIndex, 10)},
	} {
		if output, exit := stemectl(c, args...); exit != 4 || !strings.Contains(output, "restored") {
			t.Errorf("%v: exit code %d, %s", args, exit, output)
		}
	}
	if err := relay(ctx, ""); err == nil || !strings.Contains(err.Error(), "restored") {
		t.Errorf("a webhook that is started again: %v", err)
	}
}

// A position that a node has yet to apply is not one of another history, and neither is
// the cluster's id wrong only because a node without a quorum has another one.
func TestOnlyAQuorumRefusesAPosition(t *testing.T) {
	suite.System(t, suite.Slow)
	t.Parallel()
	c := Start(t, Options{Nodes: 3, Settings: map[string]string{"read-timeout": "1s"}})
	c.Write(0, 1)
	leader, followers := c.Leader(), c.Followers()
	c.Kill(leader)
	c.Kill(followers[0])
	alone := c.newClient(followers[1:], client.WithAttempts(1))
	for after, cluster := range map[string]string{"1000000": "", "1": "another"} {
		_, err := alone.Feed(t.Context(), after, 0, client.Consistency{Level: "local", ClusterID: cluster})
		if !errors.Is(err, client.Code(v1.CodeNoLeader)) {
			t.Errorf("after %s in the cluster %q: %v", after, cluster, err)
		}
	}
}

package node

import (
	"errors"
	"path/filepath"
	"slices"
	"testing"

	"github.com/hashicorp/raft"

	"github.com/stemedb/stemedb/index"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/node/backup"
	"github.com/stemedb/stemedb/node/identity"
	"github.com/stemedb/stemedb/node/recovery"
	"github.com/stemedb/stemedb/tests/testkit/sim"
	"github.com/stemedb/stemedb/transport"
)

// A recovery keeps the member and what it promised. What its log lacks, and only the lost ones
// had, does not keep it from leading once an operator has given them up.
func TestARecoveredNodeWaitsForNobody(t *testing.T) {
	sim.Run(t, func(t *testing.T) {
		c := startCluster(t, 3, nil)
		hashes := write(t, c.leader(), 0, 5)
		left := c.nodes[0]
		gone := c.nodes[1]
		if gone.consensus.leads() {
			gone = c.nodes[2]
		}
		if _, err := c.leader().ChangeMembers(t.Context(), MemberRequest{Action: transport.ActionDemote, NodeID: gone.id}); err != nil {
			t.Fatal(err)
		}
		c.waitEqual()
		owed := left.consensus.lastLogPosition()
		owed.Index += 10
		if err := left.gate.recordLogDeficit(logDeficit{Position: owed, Leader: true, Why: "the test says so"}); err != nil {
			t.Fatal(err)
		}
		for i := range c.nodes {
			c.halt(i)
		}
		if _, err := recovery.Recover(c.configs[0].Offline(), true); err != nil {
			t.Fatal(err)
		}
		c.start(0)
		c.waitReady()
		mustHold(t, c.leader(), cluster.Consistency{}, hashes)
		write(t, c.leader(), 5, 5)
		is := c.nodes[0]
		if _, err := is.Read(t.Context(), cluster.Consistency{MinIndex: owed.Index}); !errors.Is(err, cluster.ErrNotInLog) {
			t.Errorf("a read after an entry that only the lost nodes had: %v", err)
		}
		if is.member != left.member {
			t.Errorf("the recovered member is %s, it was %s", is.member, left.member)
		}
		if _, members := is.storage.fsm.Configuration(); len(members.Servers) != 1 {
			t.Errorf("its state says that the members are %v", members.Servers)
		}
	})
}

// Without being told to go ahead, a recovery says how far the logs of the others reached.
func TestARecoverySaysWhatTheOthersHold(t *testing.T) {
	sim.Run(t, func(t *testing.T) {
		c := startCluster(t, 3, nil)
		write(t, c.leader(), 0, 5)
		c.waitEqual()
		ids, own := []string{c.nodes[0].member, c.nodes[1].member, c.nodes[2].member}, c.nodes[0].consensus.lastLogPosition()
		for i := range c.nodes {
			c.halt(i)
		}
		var heard progressStore
		if err := heard.load(c.configs[0].DataDir); err != nil {
			t.Fatal(err)
		}
		more := memberProgress{Starts: 1, Process: 1, Term: own.Term, TipTerm: own.Term, TipIndex: own.Index + 7}
		heard.members = map[string]memberProgress{ids[1]: more}
		heard.changed, heard.urgent = true, true
		if err := heard.save(nil, nil); err != nil {
			t.Fatal(err)
		}
		r, err := recovery.Recover(c.configs[0].Offline(), false)
		if err != nil {
			t.Fatal(err)
		}
		want := []recovery.OtherLog{{NodeID: "n1", LastTerm: own.Term, LastIndex: own.Index + 7, HasMore: true}, {NodeID: "n2"}}
		if !slices.Equal(r.Others, want) || r.LastIndex != own.Index {
			t.Errorf("%+v; the others should be %+v", r, want)
		}
	})
}

// A restore that was killed right after its last step is repeated like any other: it is
// found done, until the node was started. The node is another member than those that the
// backup or an earlier restore knew by its name.
func TestARestoreIsRepeated(t *testing.T) {
	sim.Run(t, func(t *testing.T) {
		c := startCluster(t, 1, nil)
		write(t, c.leader(), 0, 5)
		c.halt(0)
		store, err := backup.OpenStore(t.TempDir(), backup.Keys{})
		if err != nil {
			t.Fatal(err)
		}
		whole, err := recovery.Backup(t.Context(), c.configs[0].Offline(), store, false)
		if err != nil {
			t.Fatal(err)
		}
		c.configs[0].DataDir = t.TempDir()
		cfg := c.configs[0]
		restore := func(r recovery.RestoreRequest) recovery.Restored {
			t.Helper()
			r.Path = whole.Path
			out, err := recovery.Restore(t.Context(), cfg.Offline(), r)
			if err != nil {
				t.Fatal(err)
			}
			return out
		}
		first, again := restore(recovery.RestoreRequest{}), restore(recovery.RestoreRequest{})
		if again.ClusterID != first.ClusterID || again.Digest != first.Digest || again.From != first.From || len(again.Backups) != 1 {
			t.Errorf("repeated, it tells %+v, at first %+v", again, first)
		}
		if _, err := recovery.Restore(t.Context(), cfg.Offline(), recovery.RestoreRequest{Path: whole.Path, Target: backup.Target{Index: whole.Index}}); !errors.Is(err, recovery.ErrNotEmpty) {
			t.Errorf("another restore into the same directory: %v, want ErrNotEmpty", err)
		}
		c.start(0)
		c.waitReady()
		member := c.nodes[0].member
		c.halt(0)
		if _, err := recovery.Restore(t.Context(), cfg.Offline(), recovery.RestoreRequest{Path: whole.Path}); !errors.Is(err, recovery.ErrNotEmpty) {
			t.Errorf("the same restore after a start: %v, want ErrNotEmpty", err)
		}
		if out := restore(recovery.RestoreRequest{Replace: true}); out.ClusterID == first.ClusterID || filepath.Dir(out.Replaced) != cfg.DataDir {
			t.Errorf("in place of data: %+v", out)
		}
		c.start(0)
		c.waitReady()
		if is := c.nodes[0].member; is == member || identity.NameOf(is) != cfg.NodeID {
			t.Errorf("the node is the member %s, before the second restore it was %s", is, member)
		}
	})
}

// A state and a log that went on otherwise are not mixed: the state is read alone, and no
// backup claims to be one history.
func TestAStateIsNotContinuedByAnotherHistory(t *testing.T) {
	sim.Run(t, func(t *testing.T) {
		c := startCluster(t, 1, nil)
		hashes := write(t, c.leader(), 0, 5)
		c.halt(0)
		cfg := c.configs[0]
		state, logs, closeBoth := c.openData(0)
		at := state.AppliedIndex()
		var entry raft.Log
		last, err := logs.LastIndex()
		if err == nil {
			err = logs.GetLog(at, &entry)
		}
		if err != nil {
			t.Fatal(err)
		}
		entry.Term++
		if err := errors.Join(logs.DeleteRange(at, last), logs.StoreLogs([]*raft.Log{&entry})); err != nil {
			t.Fatal(err)
		}
		closeBoth()
		read := func(v *index.View) error {
			for _, h := range hashes {
				if _, err := v.Get(h); err != nil {
					return err
				}
			}
			return nil
		}
		if err := recovery.Read(cfg.Offline(), read); err != nil {
			t.Error(err)
		}
		store, err := backup.OpenStore(t.TempDir(), backup.Keys{})
		if err != nil {
			t.Fatal(err)
		}
		if taken, err := recovery.Backup(t.Context(), cfg.Offline(), store, false); !errors.Is(err, cluster.ErrLogGap) {
			t.Errorf("a backup of two histories at %q: %v", taken.Path, err)
		}
	})
}

package node

import (
	"errors"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/node/disk"
	"github.com/stemedb/stemedb/node/raftlog"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/sim"
)

// filesBelow has the size and the time of the last change of everything in a directory.
func filesBelow(dir string) map[string][2]int64 {
	files := map[string][2]int64{}
	_ = filepath.Walk(dir, func(path string, info fs.FileInfo, err error) error { // there may be no directory
		if err == nil {
			files[path] = [2]int64{info.Size(), info.ModTime().UnixNano()}
		}
		return err
	})
	return files
}

// stopLost stops a node that has lost its files, which must close them all.
func (c *testCluster) stopLost(n *Node) {
	c.t.Helper()
	c.nodes[c.number(n)] = nil
	if err := n.Stop(c.t.Context()); !errors.Is(err, disk.ErrLost) {
		c.t.Errorf("the stop says %v", err)
	}
}

func TestANodeThatLosesItsFilesTakesNoMoreWrites(t *testing.T) {
	remove := func(pattern string) func(string) error {
		return func(dir string) error {
			paths, err := filepath.Glob(filepath.Join(dir, pattern))
			for _, path := range paths {
				err = errors.Join(err, os.RemoveAll(path))
			}
			return err
		}
	}
	swap := func(dir string) error {
		return errors.Join(os.Rename(dir, dir+".own"), os.CopyFS(dir, os.DirFS(dir+".own")))
	}
	for name, tc := range map[string]struct {
		store string
		lose  func(dir string) error
		whole bool // the directory has another name now
	}{
		"renamed":            {raftlog.WAL, func(dir string) error { return os.Rename(dir, dir+".own") }, true},
		"a copy":             {raftlog.WAL, swap, true},
		"a copy, with bbolt": {raftlog.Bolt, swap, true},
		"no segment":         {raftlog.WAL, remove("raft-wal/*.wal"), false},
		"no log, with bbolt": {raftlog.Bolt, remove("raft.db"), false},
		"no state":           {raftlog.WAL, remove("state"), false},
	} {
		t.Run(name, func(t *testing.T) {
			sim.Run(t, func(t *testing.T) {
				c := startCluster(t, 1, func(_ int, cfg *Config) { cfg.LogStore = tc.store })
				n, dir := c.nodes[0], c.configs[0].DataDir
				hashes := write(t, n, 0, 3)
				if err := tc.lose(dir); err != nil {
					t.Fatal(err)
				}
				before := filesBelow(dir)
				if _, err := n.Write(t.Context(), cluster.Caller{}, claimtest.Claim(100)); !errors.Is(err, disk.ErrLost) {
					t.Errorf("the very next write: %v", err)
				}
				if r := n.Ready(t.Context()); r.Ready || !strings.Contains(n.DiskTrouble().Error(), "emptied, moved or replaced") {
					t.Errorf("readiness: %+v", r)
				}
				n.life.requestRestart(errors.New("a table is missing"))
				if n.Err() != nil {
					t.Errorf("it would start again in the replacement: %v", n.Err())
				}
				c.stopLost(n)
				if !tc.whole {
					return
				}
				if after := filesBelow(dir); !maps.Equal(before, after) {
					t.Errorf("the replacement has changed from %v to %v", before, after)
				}
				if err := errors.Join(os.RemoveAll(dir), os.Rename(dir+".own", dir)); err != nil {
					t.Fatal(err)
				}
				c.start(0)
				c.waitReady()
				mustHold(t, c.nodes[0], cluster.Consistency{}, hashes)
			})
		})
	}
}

func TestALeaderThatLosesItsFilesIsSucceeded(t *testing.T) {
	sim.Run(t, func(t *testing.T) {
		c := startCluster(t, 3, nil)
		lost, other := c.leader(), c.follower()
		hashes, dir := write(t, lost, 0, 3), lost.cfg.DataDir
		if err := os.Rename(dir, dir+".own"); err != nil {
			t.Fatal(err)
		}
		waitFor(t, func() bool {
			return !lost.Ready(t.Context()).Ready && c.leaderOrNil() != nil && c.leaderOrNil() != lost
		})
		mustHold(t, other, cluster.Consistency{}, append(hashes, write(t, other, 10, 3)...))
		c.stopLost(lost)
	})
}

// cp keeps the identity of the files that it writes into.
func TestANodeNoticesAnOlderCopyInItsOpenLog(t *testing.T) {
	sim.Run(t, func(t *testing.T) {
		for store, pattern := range map[string]string{raftlog.WAL: "raft-wal/*.wal", raftlog.Bolt: "raft.db"} {
			c := startCluster(t, 1, func(_ int, cfg *Config) { cfg.LogStore = store })
			n := c.nodes[0]
			write(t, n, 0, 1)
			paths, err := filepath.Glob(filepath.Join(c.configs[0].DataDir, pattern))
			if err != nil || len(paths) != 1 {
				t.Fatal(paths, err)
			}
			older, err := os.ReadFile(paths[0])
			write(t, n, 1, 1)
			file, failed := os.OpenFile(paths[0], os.O_WRONLY, 0)
			err = errors.Join(err, failed)
			if err != nil {
				t.Fatal(err)
			}
			if _, err := file.Write(older); errors.Join(err, file.Close()) != nil {
				t.Fatal(err)
			}
			if _, err := n.Write(t.Context(), cluster.Caller{}, claimtest.Claim(100)); !errors.Is(err, disk.ErrLost) {
				t.Errorf("%s: the next write: %v", store, err)
			}
			c.stopLost(n)
		}
	})
}

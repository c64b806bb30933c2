package node

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/files/ownfiles"
	"github.com/stemedb/stemedb/node/identity"
	"github.com/stemedb/stemedb/node/raftlog"
	"github.com/stemedb/stemedb/node/recovery"
	"github.com/stemedb/stemedb/tests/testkit/logtest"
	"github.com/stemedb/stemedb/tests/testkit/sim"
	"github.com/stemedb/stemedb/tests/testkit/strays"
	"github.com/stemedb/stemedb/tests/testkit/suite"
)

func TestANodeWithoutPeersRecoversInPlace(t *testing.T) {
	suite.SlowRace(t)
	putBack := func(cfg *Config, older, name string) error {
		path := filepath.Join(cfg.DataDir, name)
		return errors.Join(os.RemoveAll(path), os.CopyFS(path, os.DirFS(filepath.Join(older, name))))
	}
	for name, tc := range map[string]struct {
		kind   string
		damage func(t *testing.T, cfg *Config, older string) error
		keeps  int // of four writes
	}{
		"missing": {raftlog.WAL, func(_ *testing.T, cfg *Config, _ string) error { return os.RemoveAll(cfg.DataDir + "/raft-wal") }, 4},
		"older":   {raftlog.WAL, func(_ *testing.T, cfg *Config, older string) error { return putBack(cfg, older, "raft-wal") }, 4},
		"garbled": {raftlog.Bolt, func(t *testing.T, cfg *Config, _ string) error {
			return os.WriteFile(logtest.Files(t, cfg.DataDir)[0], []byte(strings.Repeat("noise", 9000)), 0o600)
		}, 4},
		"without its list of segments": {raftlog.WAL, func(_ *testing.T, cfg *Config, _ string) error {
			return os.Remove(cfg.DataDir + "/raft-wal/wal-meta.db")
		}, 4},
		"cut after the state, with bbolt": {raftlog.Bolt, func(t *testing.T, cfg *Config, older string) error {
			damageEntry(t, cfg, "subject-3")
			return putBack(cfg, older, "state")
		}, 3},
		"cut after the state": {raftlog.WAL, func(t *testing.T, cfg *Config, older string) error {
			damageEntry(t, cfg, "subject-3")
			return putBack(cfg, older, "state")
		}, 3},
	} {
		for _, private := range []bool{true, false} {
			t.Run(fmt.Sprintf("%s, private %v", name, private), func(t *testing.T) {
				sim.Run(t, func(t *testing.T) {
					c := startCluster(t, 1, func(_ int, cfg *Config) { // each start waits for an election, which a single node cannot lose
						cfg.HeartbeatTimeout, cfg.ElectionTimeout, cfg.LeaderLease = 200*time.Millisecond, 200*time.Millisecond, 200*time.Millisecond
						cfg.Alone, cfg.Join, cfg.LogStore, cfg.LogSegmentBytes = private, nil, tc.kind, 64<<10
					})
					cfg, was, older := &c.configs[0], c.leader().ClusterID(), t.TempDir()
					hashes := write(t, c.leader(), 0, 1)
					c.halt(0)
					if err := os.CopyFS(older, os.DirFS(cfg.DataDir)); err != nil {
						t.Fatal(err)
					}
					c.start(0)
					for i := 1; i < 4; i++ {
						hashes = append(hashes, write(t, c.leader(), i, 1)...)
					}
					c.halt(0)
					if err := tc.damage(t, cfg, older); err != nil {
						t.Fatal(err)
					}
					if foreign := ownfiles.Foreign(cfg.DataDir); foreign != nil {
						t.Errorf("the node's own files count as foreign: %v", foreign)
					}
					foreign := strays.Plant(t, cfg.DataDir)

					var warnings []string
					cfg.OnRecovery = func(string) error { return errors.New("killed") }
					_, err := Start(t.Context(), *cfg)
					if want := map[bool]string{true: "killed", false: "`stemedb recover --data-dir " + cfg.DataDir + " --yes`"}[private]; err == nil || !strings.Contains(err.Error(), want) {
						t.Fatalf("the first start: %v, want %s", err, want)
					}
					cfg.OnRecovery = func(warning string) error { warnings = append(warnings, warning); return nil }
					if !private {
						offline := cfg.Offline()
						offline.Log.Kind = "" // the command is given without the settings of the service
						r, err := recovery.Recover(offline, true)
						warnings = append(warnings, r.Warning)
						if err != nil || !r.LogLost {
							t.Fatalf("%+v, %v", r, err)
						}
					}
					hashes = hashes[:tc.keeps]
					for round := range 2 {
						c.start(0)
						c.waitReady()
						mustHold(t, c.leader(), cluster.Consistency{}, hashes)
						if is := c.leader().ClusterID(); is == was {
							t.Errorf("the cluster is still %s", is)
						}
						hashes = append(hashes, write(t, c.leader(), 10+round, 1)...)
						c.halt(0)
					}
					kept, _ := recovery.DamagedLogs(cfg.DataDir)
					asides, _ := identity.Asides(cfg.DataDir)
					if len(kept) != 1 || asides != nil || len(warnings) != 1 || !strings.Contains(warnings[0], filepath.Base(kept[0])) {
						t.Fatalf("kept are %v, set aside %v, and the warnings are %q", kept, asides, warnings)
					}
					if kind := raftlog.KindOfRemains(kept[0]); kind != tc.kind {
						t.Errorf("the kept log is of the kind %q", kind)
					}
					foreign.MustRemain(t)
				})
			})
		}
	}
}

// A node that was killed before its first flush has an empty state, so only its identity shows that it had data.
func TestALoneNodeWithoutItsLogRefusesToStart(t *testing.T) {
	for _, lost := range [][]string{{"raft-wal"}, raftlog.Files()} {
		sim.Run(t, func(t *testing.T) {
			c := startCluster(t, 1, func(_ int, cfg *Config) { cfg.Join, cfg.LogStore = nil, raftlog.WAL })
			cfg := &c.configs[0]
			write(t, c.leader(), 0, 1)
			c.halt(0)
			for _, name := range append(lost, "state") {
				if err := os.RemoveAll(filepath.Join(cfg.DataDir, name)); err != nil {
					t.Fatal(err)
				}
			}

			for range 2 {
				if _, err := Start(t.Context(), *cfg); err == nil || !strings.Contains(err.Error(), "stemedb recover") {
					t.Fatalf("without %v: %v", lost, err)
				}
			}
			if r, err := recovery.Recover(cfg.Offline(), true); err != nil || !r.LogLost {
				t.Fatalf("without %v: %+v, %v", lost, r, err)
			}
			c.start(0)
			c.waitReady()
		})
	}
}

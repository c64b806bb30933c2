package node

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/stemedb/stemedb/node/backup"
	"github.com/stemedb/stemedb/node/raftlog"
	"github.com/stemedb/stemedb/node/recovery"
	"github.com/stemedb/stemedb/tests/testkit/sim"
	"github.com/stemedb/stemedb/tests/testkit/suite"
)

// nodeUser is a user that the tests' nodes run as.
const nodeUser = 10001

// giveAway makes nodeUser the owner of a tree.
func giveAway(t *testing.T, tree string) {
	t.Helper()
	err := filepath.WalkDir(tree, func(path string, _ fs.DirEntry, err error) error {
		return errors.Join(err, os.Lchown(path, nodeUser, nodeUser))
	})
	if err != nil {
		t.Fatal(err)
	}
}

// What root does with the data of a stopped node leaves files that the node's own user
// can open.
func TestTheDataStaysItsOwners(t *testing.T) {
	sim.Run(t, func(t *testing.T) {
		if os.Geteuid() != 0 {
			suite.Missing(t, "only root can make files for others")
		}
		c := startCluster(t, 1, func(_ int, cfg *Config) { cfg.LogStore = raftlog.Bolt })
		write(t, c.leader(), 0, 5)
		c.halt(0)
		cfg := c.configs[0]
		cfg.LogStore = ""
		giveAway(t, cfg.DataDir)
		backups := t.TempDir()
		store, err := backup.OpenStore(backups, backup.Keys{})
		if err != nil {
			t.Fatal(err)
		}
		taken, err := recovery.Backup(t.Context(), cfg.Offline(), store, false)
		if err != nil {
			t.Fatal(err)
		}
		restore := func(cfg Config) error {
			_, err := recovery.Restore(t.Context(), cfg.Offline(), recovery.RestoreRequest{Path: taken.Path, Replace: true})
			return err
		}
		empty := cfg
		empty.DataDir = t.TempDir()
		giveAway(t, empty.DataDir)
		for _, tc := range []struct {
			name string
			do   func() error
			in   string
		}{
			{"backup", func() error { return nil }, cfg.DataDir},
			{"compact", func() error { _, _, err := raftlog.Compact(cfg.DataDir); return err }, cfg.DataDir},
			{"recover", func() error { _, err := recovery.Recover(cfg.Offline(), true); return err }, cfg.DataDir},
			{"convert-log", func() error { _, err := raftlog.Convert(cfg.DataDir, raftlog.Options{Kind: raftlog.WAL}); return err }, cfg.DataDir},
			{"restore in place of data", func() error { return restore(cfg) }, cfg.DataDir},
			{"restore", func() error { return restore(empty) }, empty.DataDir},
		} {
			if err := tc.do(); err != nil {
				t.Fatalf("%s: %v", tc.name, err)
			}
			err := filepath.WalkDir(tc.in, func(path string, _ fs.DirEntry, err error) error {
				var s unix.Stat_t
				if err := errors.Join(err, unix.Lstat(path, &s)); err != nil {
					return err
				}
				if s.Uid != nodeUser || s.Gid != nodeUser {
					t.Errorf("%s: %s belongs to %d:%d", tc.name, path, s.Uid, s.Gid)
				}
				return nil
			})
			if err != nil {
				t.Fatal(err)
			}
		}
	})
}

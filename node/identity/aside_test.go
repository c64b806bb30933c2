package identity

import (
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// oldData makes a data directory that holds some of everything.
func oldData(t *testing.T, who Identity) (dir string) {
	t.Helper()
	dir = t.TempDir()
	for _, name := range []string{"raft.db", "raft-wal/wal-meta.db", "state/CURRENT", "node.key", "audit/CURRENT"} {
		path := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(name), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	if _, err := Create(dir, who); err != nil {
		t.Fatal(err)
	}
	return dir
}

// held is the identity of a node that was demoted.
var held = Identity{NodeID: "n1", ClusterID: "c1", Held: true}

var quiet = slog.New(slog.DiscardHandler)

func mustOpen(t *testing.T, dir string) *File {
	t.Helper()
	who, err := Open(dir, "", quiet)
	if err != nil {
		t.Fatal(err)
	}
	return who
}

func mustHoldFiles(t *testing.T, dir string, names ...string) {
	t.Helper()
	for _, name := range names {
		if _, err := os.Stat(filepath.Join(dir, name)); err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestDataIsSetAsideWithItsReason(t *testing.T) {
	dir := oldData(t, held)
	who := mustOpen(t, dir)
	folder, err := who.SetAside("it differs", quiet)
	if err != nil {
		t.Fatal(err)
	}
	mustHoldFiles(t, folder, "raft.db", "raft-wal/wal-meta.db", "state/CURRENT", "node.json")
	mustHoldFiles(t, dir, "node.json", "node.key", "audit/CURRENT")
	if left, err := memberData(dir); err != nil || len(left) > 0 {
		t.Errorf("the node still has %v, %v", left, err)
	}
	if reason, err := os.ReadFile(filepath.Join(folder, asideReason)); err != nil || string(reason) != "it differs\n" {
		t.Errorf("the reason is %q, %v", reason, err)
	}
	if who.Get() != held || mustOpen(t, dir).Get() != held {
		t.Errorf("the node is %+v", who.Get())
	}
	if again, err := who.SetAside("once more", quiet); err != nil || again != "" {
		t.Errorf("a node without data set %q aside, %v", again, err)
	}
	if err := os.WriteFile(filepath.Join(dir, "raft.db"), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	if again, err := who.SetAside("once more", quiet); err != nil || again == folder {
		t.Errorf("the second time data went to %q, the first time to %q, %v", again, folder, err)
	}
}

// A move that was interrupted anywhere is finished by the next start.
func TestAnInterruptedMoveIsFinished(t *testing.T) {
	for done := range 4 { // parts that had been moved, and then the identity
		moving := held
		moving.Aside = Move{Folder: "aside-1", Reason: "it differs"}
		dir := oldData(t, moving)
		folder := filepath.Join(dir, "aside-1")
		parts, err := memberData(dir)
		if err != nil || len(parts) != 3 {
			t.Fatalf("the node has %v, %v", parts, err)
		}
		for _, part := range parts[:done] {
			if err := os.MkdirAll(folder, 0o700); err != nil {
				t.Fatal(err)
			}
			if err := os.Rename(filepath.Join(dir, part), filepath.Join(folder, part)); err != nil {
				t.Fatal(err)
			}
		}
		if now := mustOpen(t, dir).Get(); now != held {
			t.Errorf("%d parts moved: the node is %+v", done, now)
		}
		mustHoldFiles(t, folder, "raft.db", "raft-wal/wal-meta.db", "state/CURRENT", "node.json", asideReason)
		if left, err := memberData(dir); err != nil || len(left) > 0 {
			t.Errorf("%d parts moved: the node still has %v, %v", done, left, err)
		}
	}
}

// What cannot be moved stops the start, and the next one tries again.
func TestAMoveThatFailsIsNotForgotten(t *testing.T) {
	dir := oldData(t, Identity{NodeID: "n1", ClusterID: "c1", Aside: Move{Folder: "aside-1", Reason: "it differs"}})
	folder := filepath.Join(dir, "aside-1")
	if err := os.MkdirAll(filepath.Join(folder, "state", "CURRENT", "in the way"), 0o700); err != nil {
		t.Fatal(err)
	}
	if _, err := Open(dir, "", quiet); err == nil || !strings.Contains(err.Error(), folder) {
		t.Errorf("it went on with %v", err)
	}
	if err := os.RemoveAll(filepath.Join(folder, "state")); err != nil {
		t.Fatal(err)
	}
	mustOpen(t, dir)
	mustHoldFiles(t, folder, "raft.db", "state/CURRENT")
}

package fsm

import (
	"errors"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/cockroachdb/pebble/v2/vfs/errorfs"
	"github.com/hashicorp/raft"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/tests/testkit/remnants"
)

// erasedSubject sorts last, so that it is also a bound of tables in the manifest.
const erasedSubject = "zyxwquorv"

func succeed(t *testing.T, errs ...error) {
	t.Helper()
	if err := errors.Join(errs...); err != nil {
		t.Fatal(err)
	}
}

// withErasure opens a state whose tables and snapshot hold a claim that entry 3 has erased.
func withErasure(t *testing.T, dir string, fs vfs.FS) *FSM {
	secret := claim(0)
	secret.Subject = erasedSubject
	erasure, err := assertion.AppendEntry(nil, &assertion.Erasure{ID: "e", Reason: "r", Claims: []assertion.Hash{secret.ContentHash()}})
	f := mustOpen(t, dir, small(fs))
	feed(t, f, []*raft.Log{entry(1, EncodeFormat(testTime, FormatVersion)), assertEntry(t, 2, secret, claim(1))}, 1)
	mustSnapshot(t, f)
	feed(t, f, []*raft.Log{entry(3, EncodeWrite(FormatVersion, testTime, [][]byte{erasure}))}, 1)
	succeed(t, err, f.FlushAhead(0))
	return f
}

// withoutLinks refuses hard links as exFAT does on Linux.
type withoutLinks struct{ vfs.FS }

func (withoutLinks) Link(_, _ string) error { return syscall.EPERM }

func TestSnapshotsAndAPurgeNeedNoHardLinks(t *testing.T) {
	dir := t.TempDir()
	f := withErasure(t, dir, withoutLinks{vfs.Default})
	succeed(t, f.Rewrite(t.Context()))
	mustSnapshot(t, f)
	f.closing.Wait()
	succeed(t, f.RenewSnapshot(), f.RemoveSuperseded(f.Generation()))
	mustClose(t, f)
	if files := remnants.Find(t, dir, erasedSubject); files != nil {
		t.Errorf("the subject is still in %v", files)
	}
}

func TestPurgeWhileEntriesAreAppliedAndRead(t *testing.T) {
	dir := t.TempDir()
	f := withErasure(t, dir, vfs.Default)
	// Only the snapshot is searched, because compactions remove files of the open database.
	if len(remnants.Find(t, f.snapshots.dir, erasedSubject)) == 0 {
		t.Fatal("the subject is not found before the purge")
	}
	backup, err := f.Copy(0)
	succeed(t, err)
	rewritten, next := make(chan error, 1), 4
	go func() { rewritten <- f.Rewrite(t.Context()) }()
	for ; len(rewritten) == 0 && next < 2000; next++ {
		feed(t, f, []*raft.Log{assertEntry(t, uint64(next), claim(next))}, 1)
	}
	succeed(t, <-rewritten)
	mustSnapshot(t, f)
	f.closing.Wait()
	if err := f.RemoveSuperseded(f.Generation()); !errors.Is(err, ErrInUse) || f.Purged() {
		t.Fatalf("during a backup of the old files: %v", err)
	}
	succeed(t, backup.Close(), f.RenewSnapshot(), f.RemoveSuperseded(f.Generation()))
	want := outlineOf(f)
	mustClose(t, f)
	if files := remnants.Find(t, dir, erasedSubject); files != nil {
		t.Errorf("the subject is still in %v", files)
	}

	f = mustOpen(t, dir, small(vfs.Default))
	defer mustClose(t, f)
	if got := outlineOf(f); got != want || !f.Purged() {
		t.Errorf("after a restart: %v, want %v; purged %v", got, want, f.Purged())
	}
	for n := 4; n < next; n++ {
		if signers, err := f.Signers(claim(n)); err != nil || len(signers) != 1 {
			t.Fatalf("claim %d, written during the rewrite, is lost: %v", n, err)
		}
	}
}

func TestPowerFailureDuringARewrite(t *testing.T) {
	disk, random := vfs.NewCrashableMem(), rand.New(rand.NewPCG(1, 2))
	var armed atomic.Bool
	var mu sync.Mutex
	var crashes []vfs.FS
	f := withErasure(t, "state", errorfs.Wrap(linkGuard{disk, &mu}, errorfs.InjectorFunc(func(op errorfs.Op) error {
		if armed.Load() && (op.Kind == errorfs.OpRename || op.Kind == errorfs.OpFileSync || op.Kind == errorfs.OpRemove) {
			mu.Lock()
			defer mu.Unlock()
			crashes = append(crashes, disk.CrashClone(vfs.CrashCloneCfg{UnsyncedDataPercent: 50 * random.IntN(3), RNG: random}))
		}
		return nil
	})))
	want := outlineOf(f)
	armed.Store(true)
	succeed(t, f.Rewrite(t.Context()), f.Close())
	if len(crashes) < 10 {
		t.Fatalf("only %d points of failure", len(crashes))
	}
	for i, crashed := range crashes {
		f := mustOpen(t, "state", small(crashed))
		succeed(t, f.Rewrite(t.Context()))
		if _, purged, err := f.PurgeIndexes(); err != nil || purged != 3 || outlineOf(f) != want {
			t.Errorf("failure %d: %v, want %v; purged up to %d: %v", i, outlineOf(f), want, purged, err)
		}
		mustClose(t, f)
	}
}

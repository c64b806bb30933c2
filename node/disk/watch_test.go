package disk

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/tests/testkit/wait"
)

// fakeDisk is a watch over a disk and a clock that the test moves.
type fakeDisk struct {
	*Watch
	clock struct {
		sync.Mutex
		now time.Time
	}
	probe    func(bytes int) error
	probeErr error
	probed   []int // bytes
	left     uint64
	unknown  error // of the space that is left
	told     []error
	toldLow  []string
}

func newFakeDisk(timeout time.Duration, minFree uint64) *fakeDisk {
	f := &fakeDisk{left: 1 << 40}
	f.clock.now = time.Unix(1000, 0)
	f.probe = func(bytes int) error { f.probed = append(f.probed, bytes); return f.probeErr }
	f.Watch = New(Config{
		Disk: f, Timeout: timeout, MinFree: minFree,
		ByProgram:  func(err error) bool { return errors.Is(err, fs.ErrClosed) },
		OnTrouble:  func(trouble error) { f.told = append(f.told, trouble) },
		OnLowSpace: func(low bool, free uint64) { f.toldLow = append(f.toldLow, fmt.Sprint(low, free)) },
		Now: func() time.Time {
			f.clock.Lock()
			defer f.clock.Unlock()
			return f.clock.now
		},
	})
	f.started.Store(true) // the test is who looks
	return f
}

// Probe implements Disk.
func (f *fakeDisk) Probe(bytes int) error { return f.probe(bytes) }

// Space implements Disk.
func (f *fakeDisk) Space() (free, size uint64, err error) { return f.left, 1 << 41, f.unknown }

func (f *fakeDisk) pass(d time.Duration) {
	f.clock.Lock()
	f.clock.now = f.clock.now.Add(d)
	f.clock.Unlock()
}

// must fails the test unless the disk is in trouble for a reason, or in none if it
// is "", and has said so the given number of times.
func (f *fakeDisk) must(t *testing.T, reason string, times int) {
	t.Helper()
	err := f.Err()
	if reason == "" && err != nil || reason != "" && (!errors.Is(err, cluster.ErrDisk) || !strings.Contains(err.Error(), reason)) {
		t.Errorf("the disk is in trouble: %v, want %q", err, reason)
	}
	if len(f.told) != times || times > 0 && !errors.Is(f.told[times-1], err) {
		t.Errorf("it has told %v, want %d times, the last %v", f.told, times, err)
	}
}

func TestAWriteThatDoesNotCompleteIsTrouble(t *testing.T) {
	f := newFakeDisk(5*time.Second, 0)
	guarded, unguard := f.Guard(t.Context())
	defer unguard()
	write := f.begin("a write to the raft log")
	f.pass(5*time.Second - 1)
	f.check()
	f.must(t, "", 0)
	if waiting := f.View().Waiting; waiting != 5*time.Second-1 {
		t.Errorf("the write waits for %v", waiting)
	}
	f.pass(1)
	f.check()
	f.must(t, "a write to the raft log has not completed within 5s", 1)
	<-guarded.Done()
	if cause := context.Cause(guarded); !errors.Is(cause, cluster.ErrDisk) {
		t.Errorf("what was under way ends with %v", cause)
	}
	late, unguardLate := f.Guard(t.Context())
	defer unguardLate()
	<-late.Done() // what begins now ends at once

	f.probeOnce() // a probe that goes well does not clear a write that hangs
	f.must(t, "has not completed", 1)
	f.pass(time.Second)
	f.end(write)
	f.check() // nothing hangs, but nothing has shown yet that the disk works
	f.must(t, "has not completed", 1)
	f.pass(time.Second)
	f.probeOnce()
	f.must(t, "", 2)
	if want := []int{ProvingBytes, ProvingBytes}; f.probed[0] != want[0] || f.probed[1] != want[1] {
		t.Errorf("probes of %v bytes while the disk was in trouble, want %v", f.probed, want)
	}
	f.probeOnce()
	if f.probed[2] != probeBytes {
		t.Errorf("a probe of %d bytes of a disk that is well", f.probed[2])
	}
	again, unguardAgain := f.Guard(t.Context())
	defer unguardAgain()
	if again.Err() != nil {
		t.Error("what begins on a disk that is well again ends at once")
	}
}

func TestAProbeThatFailsOrHangsIsTrouble(t *testing.T) {
	f := newFakeDisk(5*time.Second, 0)
	f.probeErr = syscall.ENOSPC
	f.probeOnce()
	f.must(t, syscall.ENOSPC.Error(), 1)
	f.probeErr = nil
	f.pass(time.Second)
	f.probeOnce()
	f.must(t, "", 2)

	hung := make(chan struct{})
	entered := make(chan struct{})
	f.probe = func(int) error { close(entered); <-hung; return nil }
	var probe sync.WaitGroup
	probe.Go(f.probeOnce)
	<-entered
	f.pass(time.Minute)
	f.check()
	f.must(t, "a probe of the disk has not completed", 3)
	close(hung)
	probe.Wait() // it began before the trouble was seen, and proves nothing
	f.must(t, "a probe", 3)
	f.probe = func(int) error { return nil }
	f.pass(time.Second)
	f.probeOnce()
	f.must(t, "", 4)
}

func TestWithoutATimeoutNothingHangs(t *testing.T) {
	f := newFakeDisk(0, 0)
	f.begin("a write to the raft log")
	f.pass(time.Hour)
	f.check()
	f.must(t, "", 0)
}

func TestARefusedWriteIsRepeatedUntilThereIsSpace(t *testing.T) {
	f := newFakeDisk(5*time.Second, 0)
	attempts, result := make(chan error), make(chan error, 1)
	go func() { result <- f.Run("a write", func() error { return <-attempts }) }()
	attempts <- &fs.PathError{Op: "write", Path: "/secret/raft.db", Err: syscall.ENOSPC}
	wait.For(t, "trouble", func() bool { return f.Err() != nil }) // run tells it on its own goroutine
	if text := f.Err().Error(); strings.Contains(text, "secret") || !strings.Contains(text, "write: no space left") {
		t.Errorf("clients read %q", text)
	}
	f.pass(time.Second)
	f.probeOnce()
	attempts <- syscall.ENOSPC // still too little for this one: it stays in trouble
	if f.Err() == nil {
		t.Error("a small probe went well, and the disk counts as well while a write is refused")
	}
	f.pass(time.Second)
	f.probeOnce()
	attempts <- nil
	if err := <-result; err != nil {
		t.Errorf("the write ends with %v", err)
	}
	f.pass(time.Second)
	f.probeOnce()
	f.must(t, "", 2)

	if err := f.Run("a write", func() error { return fmt.Errorf("a write: %w", fs.ErrClosed) }); !errors.Is(err, fs.ErrClosed) {
		t.Errorf("an error that is not the disk's: %v", err)
	}
	go func() { result <- f.Run("a write", func() error { return syscall.EIO }) }()
	f.Stop()
	if err := <-result; !errors.Is(err, syscall.EIO) {
		t.Errorf("a write that is refused until the stop: %v", err)
	}
}

func TestLittleSpaceEndsWithAQuarterMore(t *testing.T) {
	f := newFakeDisk(time.Second, 1000)
	for _, tc := range []struct {
		left uint64
		low  bool
	}{{1000, false}, {999, true}, {1000, true}, {1249, true}, {1250, false}, {1000, false}, {0, true}} {
		f.left = tc.left
		f.probeOnce()
		v := f.View()
		if v.Low != tc.low || v.Free != tc.left {
			t.Errorf("%d bytes are left: low is %v", v.Free, v.Low)
		}
	}
	if want := []string{"true 999", "false 1250", "true 0"}; !slices.Equal(f.toldLow, want) {
		t.Errorf("told %v, want %v", f.toldLow, want)
	}
	f = newFakeDisk(time.Second, 1000)
	f.left, f.unknown = 0, errors.ErrUnsupported
	f.probeOnce()
	if f.View().Low {
		t.Error("a disk of which nothing is known is low")
	}
}

// bboltTexts are what bbolt says where it enlarges, syncs and maps its file: it
// hides the number of the error.
var bboltTexts = map[string]string{
	"file resize error: truncate /secret/raft.db: file too large":       "a write fails: file resize error: file too large",
	"file sync error: sync /secret/raft.db: input/output error":         "a write fails: file sync error: input/output error",
	"mmap allocate error: mlock/munlock error: cannot allocate memory":  "a write fails: mmap allocate error: cannot allocate memory",
	"mmap allocate error: file resize error: no space left on device":   "a write fails: mmap allocate error: no space left on device",
	"an error that a later version of the store may have and we do not": "a write fails: an error that a later version of the store may have and we do not",
}

func TestAnErrorWhoseNumberBboltHidesIsRepeated(t *testing.T) {
	for text, want := range bboltTexts {
		f := newFakeDisk(5*time.Second, 0)
		attempts, result := make(chan error), make(chan error, 1)
		go func() { result <- f.Run("a write", func() error { return <-attempts }) }()
		attempts <- errors.New(text)
		wait.For(t, "trouble or the end of the write", func() bool { return f.Err() != nil || len(result) > 0 })
		if err := f.Err(); err == nil || !strings.HasSuffix(err.Error(), want) {
			t.Fatalf("clients read %v, want %s", err, want)
		}
		f.pass(time.Second)
		f.probeOnce()
		attempts <- nil
		if err := <-result; err != nil {
			t.Errorf("%s: the write ends with %v", text, err)
		}
	}
}

// What the probe says names no path either.
func TestTheFailureOfAProbeNamesNoPath(t *testing.T) {
	for _, err := range []error{
		&os.LinkError{Op: "rename", Old: "/secret/disk-probe.new", New: "/secret/disk-probe", Err: syscall.EROFS},
		errors.Join(&fs.PathError{Op: "sync", Path: "/secret/disk-probe.new", Err: syscall.EROFS}, errors.New("remove /secret/disk-probe.new: busy")),
	} {
		f := newFakeDisk(5*time.Second, 0)
		f.probeErr = err
		f.probeOnce()
		f.must(t, syscall.EROFS.Error(), 1)
		if strings.Contains(f.Err().Error(), "secret") {
			t.Errorf("clients read %q", f.Err())
		}
	}
}

func TestTooManyOpenFilesAreNotBlamedOnTheDisk(t *testing.T) {
	f := newFakeDisk(5*time.Second, 0)
	f.probeErr = &fs.PathError{Op: "open", Path: "disk-probe.new", Err: syscall.EMFILE}
	f.probeOnce()
	f.must(t, "the limit on open files and not the disk", 1)
}

func TestTheProbeOfAFolderLeavesOneFile(t *testing.T) {
	dir := t.TempDir()
	for _, bytes := range []int{ProvingBytes, probeBytes} {
		if err := Below(dir).Probe(bytes); err != nil {
			t.Fatal(err)
		}
	}
	files, err := os.ReadDir(dir)
	if err != nil || len(files) != 1 {
		t.Fatalf("the folder holds %v, %v", files, err)
	}
	if info, err := files[0].Info(); err != nil || info.Size() != probeBytes {
		t.Errorf("the last probe has left %v, %v", info, err)
	}
	if err := Below(filepath.Join(dir, "gone")).Probe(1); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("a probe of a folder that is gone: %v", err)
	}
}

func TestAQuietWatchWritesOnlyDuringTrouble(t *testing.T) {
	f := newFakeDisk(0, 100)
	f.cfg.Quiet, f.left = true, 99
	f.probeOnce()
	if len(f.probed) > 0 || !f.View().Low {
		t.Errorf("a well disk got the probes %v, and is seen as %+v", f.probed, f.View())
	}
	write := f.begin("a write to the raft log")
	f.refused(write, syscall.ENOSPC)
	f.end(write)
	f.probeErr = syscall.ENOSPC
	f.pass(time.Second)
	f.probeOnce()
	f.must(t, "no space left", 1)
	f.probeErr = nil
	for range 3 {
		f.pass(time.Second)
		f.probeOnce()
	}
	f.must(t, "", 2)
	if !slices.Equal(f.probed, []int{ProvingBytes, ProvingBytes}) {
		t.Errorf("the probes were %v, want one that failed and one that ended the trouble", f.probed)
	}
}

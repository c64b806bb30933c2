package flushretry

import (
	"errors"
	"slices"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"
)

// full refuses so many tables.
type full struct {
	vfs.FS
	refusals atomic.Int32
}

func (f *full) Create(name string, category vfs.DiskWriteCategory) (vfs.File, error) {
	if strings.HasSuffix(name, ".sst") && f.refusals.Add(-1) >= 0 {
		return nil, syscall.ENOSPC
	}
	return f.FS.Create(name, category)
}

func TestAFailedFlushIsRepeatedWithGrowingPauses(t *testing.T) {
	var clock, told atomic.Int64
	var pauses []time.Duration
	disk := &full{FS: vfs.NewMem()}
	o := &pebble.Options{FS: disk, DisableAutomaticCompactions: true, EventListener: &pebble.EventListener{BackgroundError: func(error) { told.Add(1) }}}
	install(o, func() time.Time { return time.Unix(0, clock.Load()) }, func(d time.Duration) {
		pauses = append(pauses, d/time.Millisecond)
		clock.Add(int64(d))
	})
	db, err := pebble.Open("db", o)
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	for _, failures := range []int32{9, 0, 2} {
		disk.refusals.Store(failures)
		if err := errors.Join(db.Set([]byte("key"), nil, nil), db.Flush()); err != nil {
			t.Fatal(err)
		}
		clock.Add(int64(forgetAfter))
	}
	if want := []time.Duration{10, 20, 40, 80, 160, 320, 640, 1000, 1000, 10, 20}; !slices.Equal(pauses, want) || told.Load() != 11 {
		t.Errorf("pauses of %d ms, want %d; the listener heard of %d failures", pauses, want, told.Load())
	}
}

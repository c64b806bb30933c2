package index

import (
	"math"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
)

func TestBackgroundWorkGivesWayOnlyWhileItCanKeepUp(t *testing.T) {
	for name, c := range map[string]struct {
		written                  uint64 // bytes in a second
		idle, behind, awaitedNow bool
		kind                     vfs.DiskWriteCategory
		full, paced              bool
	}{
		"light writes on a busy machine": {written: lightWrites, paced: true},
		"and on a full one":              {written: lightWrites / 2, full: true, paced: true},
		"heavy writes":                   {written: lightWrites + 1},
		"a compaction in heavy writes":   {written: lightWrites + 1, kind: compaction, paced: true},
		"a compaction that is behind":    {written: lightWrites + 1, kind: compaction, behind: true},
		"no writes":                      {},
		"processors to spare":            {written: 1, idle: true},
		"a backlog":                      {written: 1, behind: true},
		"somebody waits for a flush":     {written: 1, awaitedNow: true},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				fs := &pacedFS{FS: vfs.NewMem()}
				p := &fs.background
				p.busy, p.behind = func() bool { return !c.idle }, func() bool { return c.behind }
				p.full = func() bool { return c.full }
				start := time.Now()
				p.written = func() uint64 { return uint64(math.Ceil(float64(c.written) * time.Since(start).Seconds())) }
				p.yields(c.kind, time.Now())
				time.Sleep(time.Second)
				if c.awaitedNow {
					defer p.hurry()()
				}
				// Each table alone is too short a job to be paused.
				const tables, work = 10, 10 * time.Millisecond
				began := time.Now()
				for range tables {
					writeTable(t, fs, c.kind, work)
				}
				if paused := time.Since(began) - tables*work; (paused > 0) != c.paced || (paused > 7*tables*work) != c.full {
					t.Errorf("paused for %v", paused)
				}
			})
		})
	}
}

// writeTable writes a table that takes so long to compute.
func writeTable(t *testing.T, fs vfs.FS, kind vfs.DiskWriteCategory, work time.Duration) {
	t.Helper()
	f, err := fs.Create("000001.sst", kind)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	for range work / time.Millisecond {
		if _, err := f.Write([]byte{0}); err != nil {
			t.Fatal(err)
		}
		time.Sleep(time.Millisecond)
	}
}

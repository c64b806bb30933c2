package auditlog

import (
	"encoding/json"
	"fmt"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/stemedb/stemedb/api/v1"
)

// gapsOf lists the entries of an agent, newest first: a read by its data, and a gap by its cause and its count.
func gapsOf(t *testing.T, l *Log, agent string) (out string) {
	t.Helper()
	entries, err := l.Page(agent, 0, 100)
	check(t, err)

	for _, e := range entries {
		var record v1.AuditRecord
		switch {
		case json.Unmarshal(e.Data, &record) != nil:
			out += string(e.Data) + " "
		case record.Gap.Reads > 0:
			out += fmt.Sprintf("%s:%d ", record.Gap.Cause, record.Gap.Reads)
		default:
			out += record.Gap.Cause + " "
		}
	}
	return out
}

func TestACrashLosesAtMostASecondAndLeavesAGap(t *testing.T) {
	for _, redacted := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			fs := vfs.NewCrashableMem()
			l, err := Open("node/audit", Options{FS: fs})
			check(t, err)
			defer l.Close()
			if redacted {
				check(t, l.Redact(t.Context(), "1", keepAll))
			}

			l.Record("ann", []byte("early"))
			for range 10 { // further reads must not put the sync off
				time.Sleep(syncWithin / 10)
				l.Record("bob", []byte("later"))
			}
			synctest.Wait()
			l.Record("ann", []byte("last"))

			crashed := fs.CrashClone(vfs.CrashCloneCfg{})
			for range 2 { // a clean stop adds no gap
				next, err := Open("node/audit", Options{FS: crashed})
				check(t, err)
				if got := gapsOf(t, next, "ann"); got != "interrupted early " {
					t.Errorf("redacted %t: %s", redacted, got)
				}
				check(t, next.Close())
			}
		})
	}
}

func TestDroppedEntriesBecomeOneGap(t *testing.T) {
	var full atomic.Bool
	l, err := Open("node/audit", Options{FS: vfs.NewMem(), Paused: full.Load})
	check(t, err)
	defer l.Close()

	full.Store(true)
	for range 3 {
		l.Record("ann", []byte("lost"))
		l.flush()
	}
	full.Store(false)
	l.Record("ann", []byte("kept"))
	l.flush()

	check(t, l.Redact(t.Context(), "1", func([]byte) []byte { return []byte("redacted") }))
	if got := gapsOf(t, l, ""); got != "dropped:3 redacted " || l.Dropped() != 3 {
		t.Errorf("%s, and %d dropped", got, l.Dropped())
	}
}

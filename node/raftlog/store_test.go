package raftlog

import (
	"errors"
	"os"
	"testing"

	"github.com/hashicorp/raft"
	"go.etcd.io/bbolt"

	"github.com/stemedb/stemedb/tests/testkit/logtest"
)

func TestWithoutAKindTheLogThatIsThereIsKept(t *testing.T) {
	for made, want := range map[string]string{"": Bolt, WAL: WAL, Bolt: Bolt} {
		dir, model := t.TempDir(), logtest.Entries(1, 10, 1)
		if err := os.Mkdir(walPath(dir), 0o700); err != nil { // as an interrupted first start leaves it
			t.Fatal(err)
		}
		writeLog(t, dir, made, model)
		logs, err := Open(dir, Options{})
		if err != nil {
			t.Fatal(err)
		}
		defer logs.Close()
		logtest.MustBe(t, logs, model)
		if kind, err := KindOf(dir); kind != want || err != nil {
			t.Errorf("a log made as %q is of the kind %q, %v; want %s", made, kind, err, want)
		}
		if used, err := logs.used(); used > 1<<20 || err != nil {
			t.Errorf("ten entries of a %s log count as %d bytes, %v", want, used, err)
		}
	}
}

func TestSegmentsWithoutTheirListAreDamage(t *testing.T) {
	dir := t.TempDir()
	writeLog(t, dir, WAL, logtest.Entries(1, 10, 1))
	if err := os.Remove(walMetaPath(walPath(dir))); err != nil {
		t.Fatal(err)
	}
	if _, err := Open(dir, Options{}); !errors.Is(err, ErrDamaged) || !hasSegments(dir) {
		t.Errorf("open: %v; segments are left: %v", err, hasSegments(dir))
	}
}

func writeLog(t *testing.T, dir, kind string, entries []*raft.Log) {
	t.Helper()
	logs, err := Open(dir, Options{Kind: kind, NoSync: true})
	if err == nil {
		err = errors.Join(logs.StoreLogs(entries), logs.Close())
	}
	if err != nil {
		t.Fatal(err)
	}
}

func TestOldEntriesGoInStepsAndNewOnesAtOnce(t *testing.T) {
	const last, begin = 3*largestStepEntries + 10, 2*largestStepEntries + 6
	for _, r := range []struct {
		what             string
		minimum, maximum uint64
		first, last      uint64 // that are left
		transactions     int
	}{
		{"old ones", 1, begin - 1, begin, last, 3},
		{"old ones from index 0", 0, begin - 1, begin, last, 3},
		{"new ones", last - largestStepEntries - 1, last, 1, last - largestStepEntries - 2, 1},
		{"all of them", 1, last, 1, 0, 1},
	} {
		t.Run(r.what, func(t *testing.T) {
			logtest.EachKind(t, func(t *testing.T, kind string) {
				dir := t.TempDir()
				open := func() *Store {
					logs, err := Open(dir, Options{Kind: kind, NoSync: true})
					if err != nil {
						t.Fatal(err)
					}
					return logs
				}
				logs, model := open(), logtest.Entries(1, last, 1)
				if err := errors.Join(logs.StoreLogs(model), logs.Close()); err != nil {
					t.Fatal(err)
				}
				before := transactions(t, dir, kind)
				logs = open() // is one transaction
				if err := logs.DeleteRange(r.minimum, r.maximum); err != nil {
					t.Fatal(err)
				}
				logtest.MustBe(t, logs, model[r.first-1:r.last])
				if err := logs.Close(); err != nil {
					t.Fatal(err)
				}
				if made := transactions(t, dir, kind) - before - 1; kind == Bolt && made != r.transactions {
					t.Errorf("%d transactions, want %d", made, r.transactions)
				}
			})
		})
	}
}

// transactions is how many have been committed to the boltdb log in dir, plus a
// constant.
func transactions(t *testing.T, dir, kind string) (n int) {
	if kind != Bolt {
		return 0
	}
	db, err := bbolt.Open(boltPath(dir), 0o600, &bbolt.Options{ReadOnly: true})
	if err == nil {
		err = errors.Join(db.View(func(tx *bbolt.Tx) error { n = tx.ID(); return nil }), db.Close())
	}
	if err != nil {
		t.Fatal(err)
	}
	return n
}

package raftlog

import (
	"bytes"
	"encoding/binary"
	"errors"
	"math/rand/v2"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"github.com/stemedb/stemedb/tests/testkit/logtest"
	"github.com/stemedb/stemedb/tests/testkit/suite"
)

// The field for a checksum is the store's business: who appends an entry and who reads
// it sees none, and an entry of a version that wrote none is read as it is. Such a
// version reads the entry with a checksum as one with a field that it has no use for.
func TestAnEntryIsStoredWithAChecksum(t *testing.T) {
	logtest.EachKind(t, func(t *testing.T, kind string) {
		logs, err := Open(t.TempDir(), Options{Kind: kind, NoSync: true})
		if err != nil {
			t.Fatal(err)
		}
		defer logs.Close()
		given := logtest.Entry(1, 1)
		given.Type, given.AppendedAt = raft.LogConfiguration, time.Unix(1700000000, 5)
		if err := errors.Join(logs.StoreLog(given), logs.engine.inner.StoreLog(logtest.Entry(2, 1))); err != nil {
			t.Fatal(err)
		}
		if given.Extensions != nil {
			t.Errorf("the entry that was given has %x now", given.Extensions)
		}
		var before raft.Log // as the version before reads it
		if err := logs.engine.GetLog(1, &before); err != nil || len(before.Extensions) != sumBytes {
			t.Fatalf("stored with %x, %v", before.Extensions, err)
		}
		for _, want := range []*raft.Log{given, logtest.Entry(2, 1)} {
			var got raft.Log
			if err := logs.GetLog(want.Index, &got); err != nil || !logtest.Same(&got, want) || got.Extensions != nil || !got.AppendedAt.Equal(want.AppendedAt) {
				t.Errorf("%+v, %v; want %+v", got, err, want)
			}
		}
		// That version sends the field along.
		sent := before
		sent.Index = 3
		if err := logs.StoreLog(&sent); !errors.Is(err, ErrDamaged) {
			t.Errorf("an entry that was damaged on the disk of its sender: %v", err)
		}
		binary.BigEndian.PutUint32(sent.Extensions[1:], sumOf(&sent))
		if err := logs.StoreLog(&sent); err != nil {
			t.Error(err)
		}
	})
}

// Whatever the disk does to the files of a log that is open, an entry is read as it
// was written, or not at all, and none is taken for one that was never there.
func TestAnOpenLogReturnsNoDamage(t *testing.T) {
	suite.NoRace(t, suite.ManyInputs)
	const last = 300
	logtest.EachKind(t, func(t *testing.T, kind string) {
		dir := t.TempDir()
		logs, err := Open(dir, Options{Kind: kind, NoSync: true, SegmentBytes: 64 << 10})
		if err != nil {
			t.Fatal(err)
		}
		defer func() { _ = logs.Close() }()
		r := rand.New(rand.NewPCG(1, 2))
		model := logtest.MixedEntries(r, last)
		for _, e := range model {
			if err := logs.StoreLog(e); err != nil {
				t.Fatal(err)
			}
		}
		noticed := 0
		for _, path := range logtest.Files(t, dir) {
			intact, err := os.ReadFile(path)
			if err != nil {
				t.Fatal(err)
			}
			file, err := os.OpenFile(path, os.O_RDWR, 0)
			if err != nil {
				t.Fatal(err)
			}
			for _, damage := range logtest.Damages {
				for range 40 {
					content, at := bytes.Clone(intact), r.IntN(len(intact))
					damage.Do(r, content, at)
					if _, err := file.WriteAt(content, 0); err != nil {
						t.Fatal(err)
					}
					for _, want := range model {
						var got raft.Log
						err := logs.GetLog(want.Index, &got)
						if err != nil {
							noticed++
						}
						if err != nil && !errors.Is(err, ErrDamaged) || err == nil && !logtest.Same(&got, want) {
							t.Fatalf("%s at %d of %s: entry %d is %+v, %v", damage.Name, at, filepath.Base(path), want.Index, got, err)
						}
					}
				}
			}
			if _, err := file.WriteAt(intact, 0); err != nil {
				t.Fatal(err)
			}
			if err := file.Close(); err != nil {
				t.Fatal(err)
			}
		}
		logtest.MustBe(t, logs, model)
		if noticed < 100 {
			t.Errorf("only %d reads met damage: the test shows little", noticed)
		}
	})
}

package raftlog

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"sync/atomic"
	"syscall"
	"testing"

	"github.com/hashicorp/raft-wal/types"

	"github.com/stemedb/stemedb/tests/testkit/logtest"
)

func TestWhatIsFilledAfterAnAppend(t *testing.T) {
	const size = 1 << 20
	for _, c := range []struct {
		name     string
		filler   filler
		at       int64
		length   int
		from, to int64
	}{
		{"the first one", filler{size: size}, 0, 100, 100, fillBytes},
		{"within the zeros", filler{size, fillBytes}, 100, 100, 200, 200},
		{"beyond them", filler{size, fillBytes}, fillBytes - 8, 16, fillBytes + 8, 2 * fillBytes},
		{"a large one", filler{size: size}, 0, largeAppend, largeAppend, largeAppend},
		{"near the end of the file", filler{size: size}, size - 500, 100, size - 400, size},
		{"beyond the end of the file", filler{size, size}, size - 8, 100, size + 92, size + 92},
		{"without preallocation", filler{}, 0, 100, 100, 100},
	} {
		if from, to := c.filler.after(c.at, c.length); from != c.from || to != c.to {
			t.Errorf("%s: from %d to %d, want from %d to %d", c.name, from, to, c.from, c.to)
		}
	}
}

// zeroCounter is a file system that counts the zeros that are written, and may refuse them.
type zeroCounter struct {
	types.VFS
	refuse bool
	zeros  atomic.Int64
}

func (z *zeroCounter) Create(dir, name string, size uint64) (types.WritableFile, error) {
	file, err := z.VFS.Create(dir, name, size)
	return zeroCountingFile{file, z}, err
}

type zeroCountingFile struct {
	types.WritableFile
	of *zeroCounter
}

func (f zeroCountingFile) WriteAt(p []byte, at int64) (int, error) {
	if bytes.Count(p, []byte{0}) == len(p) {
		f.of.zeros.Add(int64(len(p)))
		if f.of.refuse {
			return 0, syscall.ENOSPC
		}
	}
	return f.WritableFile.WriteAt(p, at)
}

func TestZerosCostLittleAndAFullDiskMayRefuseThem(t *testing.T) {
	for refuse, most := range map[bool]int64{false: fillBytes, true: pageBytes} {
		dir, files := t.TempDir(), &zeroCounter{VFS: diskFiles(), refuse: refuse}
		logs, err := Open(dir, Options{Kind: WAL, files: files})
		succeed(t, err)
		if zeros := files.zeros.Load(); zeros != 0 {
			t.Errorf("opening a log wrote %d zeros", zeros)
		}
		for i := uint64(1); i <= 50; i++ {
			succeed(t, logs.StoreLog(logtest.Entry(i, 1)))
		}
		if zeros := files.zeros.Load(); zeros == 0 || zeros > most {
			t.Errorf("refused %t: %d zeros were written, want up to %d", refuse, zeros, most)
		}
		succeed(t, logs.Close())
		logs, err = Open(dir, Options{Kind: WAL})
		succeed(t, err)
		logtest.MustBe(t, logs, logtest.Entries(1, 50, 1))
		if past, err := logs.Past(); past.Torn || past.Last != 50 || err != nil {
			t.Errorf("refused %t: the past is %+v: %v", refuse, past, err)
		}
		succeed(t, logs.Close())
	}
}

// Blocks that were filled before are overwritten in place, so a power cut can leave any of the
// sectors of an append. The log must keep what it had, and must not take the rest for entries later.
func TestAnySectorsOfAnAppendMayReachTheZeros(t *testing.T) {
	const sector, acknowledged, unacknowledged = 512, 5, 12
	open := func(dir string) *Store {
		t.Helper()
		logs, err := Open(dir, Options{Kind: WAL, SegmentBytes: 32 << 10})
		succeed(t, err)
		return logs
	}
	dir, before := t.TempDir(), t.TempDir()
	logs := open(dir)
	succeed(t, logs.StoreLogs(logtest.Entries(1, acknowledged, 1)))
	copyFiles(t, walPath(dir), walPath(before))
	succeed(t, logs.StoreLogs(logtest.Entries(acknowledged+1, acknowledged+unacknowledged, 1)), logs.Close())
	segments, err := filepath.Glob(filepath.Join(walPath(dir), "*.wal"))
	succeed(t, err)
	name := filepath.Base(segments[0])
	was, err := os.ReadFile(filepath.Join(walPath(before), name))
	succeed(t, err)
	is, err := os.ReadFile(segments[0])
	succeed(t, err)
	var changed []int
	for at := 0; at < len(is); at += sector {
		if !bytes.Equal(was[at:at+sector], is[at:at+sector]) {
			changed = append(changed, at)
		}
	}
	if len(changed) < 3 || len(changed) > 6 {
		t.Fatalf("the append has changed %d sectors, want a few", len(changed))
	}
	random := rand.New(rand.NewPCG(5, 6))
	for written := range 1<<len(changed) - 1 {
		t.Run(fmt.Sprintf("sectors %b", written), func(t *testing.T) {
			torn := bytes.Clone(was)
			for i, at := range changed {
				if written>>i&1 == 1 {
					copy(torn[at:at+sector], is[at:])
				}
			}
			crashed := t.TempDir()
			copyFiles(t, walPath(before), walPath(crashed))
			succeed(t, os.WriteFile(filepath.Join(walPath(crashed), name), torn, 0o600))
			model := logtest.Entries(1, acknowledged, 1)
			for start := range 3 {
				logs := open(crashed)
				logtest.MustBe(t, logs, model)
				past, err := logs.Past()
				if past.Last != uint64(len(model)) || past.Torn != (start == 0 && written != 0) || err != nil {
					t.Errorf("start %d: the past is %+v: %v", start, past, err)
				}
				next := uint64(len(model) + 1)
				more := logtest.Entries(next, next+random.Uint64N(3), 2)
				succeed(t, logs.StoreLogs(more), logs.Close())
				model = append(model, more...)
			}
		})
	}
}

package raftlog

import (
	"bytes"
	"errors"
	"io/fs"
	"math"
	"math/rand/v2"
	"testing"

	"github.com/hashicorp/raft"
	"github.com/hashicorp/raft-wal/types"

	"github.com/stemedb/stemedb/tests/testkit/disk"
	"github.com/stemedb/stemedb/tests/testkit/logtest"
	"github.com/stemedb/stemedb/tests/testkit/suite"
)

func TestSegmentsAreSyncedWithFdatasync(t *testing.T) {
	dir := t.TempDir()
	created, err := diskFiles().Create(dir, "segment", pageBytes)
	succeed(t, err)
	opened, err := diskFiles().OpenWriter(dir, "segment")
	succeed(t, err)
	for _, file := range []types.WritableFile{created, opened} {
		if _, ok := file.(*dataSyncFile); !ok {
			t.Errorf("a segment is a %T", file)
		}
		succeed(t, file.Sync(), file.Close())
		if err := file.Sync(); !errors.Is(err, fs.ErrClosed) {
			t.Errorf("the sync of a closed segment: %v", err)
		}
	}
}

func mountDisk(t *testing.T) *disk.Disk {
	t.Helper()
	d, err := disk.Mount(t.TempDir(), "disk", 32)
	if errors.Is(err, disk.ErrUnable) {
		suite.Missing(t, err)
	}
	succeed(t, err)
	t.Cleanup(func() { succeed(t, d.Unmount()) })
	return d
}

// cutAtZeros is a file system whose power is cut in the middle of the zeros that follow an append.
type cutAtZeros struct {
	types.VFS
	disk *disk.Disk
}

func (c cutAtZeros) OpenWriter(dir, name string) (types.WritableFile, error) {
	file, err := c.VFS.OpenWriter(dir, name)
	return &cutAtZerosFile{WritableFile: file, disk: c.disk}, err
}

type cutAtZerosFile struct {
	types.WritableFile
	disk   *disk.Disk
	writes int
}

func (f *cutAtZerosFile) WriteAt(p []byte, at int64) (int, error) {
	f.writes++
	if f.writes == 4 { // the append and some of its zeros have reached the disk
		if err := errors.Join(f.Sync(), f.disk.CutPower()); err != nil {
			return 0, err
		}
	}
	return f.WritableFile.WriteAt(p, at)
}

func TestAPowerCutKeepsEveryAcknowledgedAppend(t *testing.T) {
	t.Parallel()
	logtest.EachKind(t, func(t *testing.T, kind string) {
		d := mountDisk(t)
		random := rand.New(rand.NewPCG(7, 8))
		var model []*raft.Log
		next := uint64(1)
		for round := range 8 {
			logs, err := Open(d.Dir, Options{Kind: kind, SegmentBytes: 2 * fillBytes})
			succeed(t, err)
			logtest.MustBe(t, logs, model)

			if round == 6 { // the later appends go to a copy
				succeed(t, logs.DeleteRange(1, next-3), logs.Shrink(t.Context(), 0, math.MaxUint64))
				model = model[len(model)-2:]
			}
			for _, entry := range appendsOfAllSizes(random, next, 1+15*round) {
				succeed(t, logs.StoreLog(entry))
				model = append(model, entry)
				next++
			}

			succeed(t, d.CutPower())
			_ = logs.Close()
			succeed(t, d.Repower())
		}

		logs, err := Open(d.Dir, Options{Kind: kind})
		succeed(t, err)
		defer logs.Close()
		logtest.MustBe(t, logs, model)
	})
}

func TestAPowerCutWhileASegmentIsFilledLosesNothing(t *testing.T) {
	t.Parallel()
	d := mountDisk(t)
	logs, err := Open(d.Dir, Options{Kind: WAL, SegmentBytes: 4 * fillBytes})
	succeed(t, err)
	succeed(t, logs.StoreLogs(logtest.Entries(1, 10, 1)), logs.Close())

	logs, err = Open(d.Dir, Options{Kind: WAL, files: cutAtZeros{diskFiles(), d}})
	succeed(t, err)
	if err := logs.StoreLog(logtest.Entry(11, 1)); err == nil {
		t.Error("an append was acknowledged although the disk has failed before its sync")
	}
	_ = logs.Close()
	succeed(t, d.Repower())

	logs, err = Open(d.Dir, Options{Kind: WAL})
	succeed(t, err)
	defer logs.Close()
	succeed(t, logs.StoreLog(logtest.Entry(12, 1)))
	logtest.MustBe(t, logs, logtest.Entries(1, 12, 1))
}

// The zeros take no space beyond what the segment has set aside.
func TestASegmentTakesAppendsOnAFullDisk(t *testing.T) {
	t.Parallel()
	d := mountDisk(t)
	logs, err := Open(d.Dir, Options{Kind: WAL, SegmentBytes: 8 * fillBytes})
	succeed(t, err)
	model := appendsOfAllSizes(rand.New(rand.NewPCG(9, 10)), 1, 120)
	succeed(t, logs.StoreLog(model[0]), d.Fill("ballast", 0))
	for _, entry := range model[1:] {
		succeed(t, logs.StoreLog(entry))
	}
	succeed(t, d.CutPower())
	_ = logs.Close()
	succeed(t, d.Repower())
	logs, err = Open(d.Dir, Options{Kind: WAL})
	succeed(t, err)
	defer logs.Close()
	logtest.MustBe(t, logs, model)
}

// appendsOfAllSizes returns appends of one entry each, most of them small.
func appendsOfAllSizes(random *rand.Rand, first uint64, count int) []*raft.Log {
	entries := logtest.Entries(first, first+uint64(count)-1, 1)
	for _, entry := range entries {
		size := 100 + random.IntN(8<<10)
		if random.IntN(20) == 0 {
			size = 2 * largeAppend
		}
		entry.Data = bytes.Repeat([]byte{byte(entry.Index) | 1}, size)
	}
	return entries
}

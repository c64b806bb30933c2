package cachefile

import (
	"context"
	"errors"
	"log/slog"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"
)

func TestWhatWasSavedIsLoaded(t *testing.T) {
	file := File{Path: filepath.Join(t.TempDir(), "cache"), Key: "one"}
	if found, err := file.Load(func(*Decoder) { t.Error("a missing file is decoded") }); found || err != nil {
		t.Errorf("a missing file: %v, %v", found, err)
	}
	const many = syncedAfter / 4
	err := file.Save(func(e *Encoder) {
		e.Int(math.MinInt64)
		e.Float(-0.1)
		e.Bool(true)
		e.Bool(false)
		e.Bytes([]byte("text"))
		for i := range uint64(many) {
			e.Uint(i << 20)
		}
	})
	if err != nil {
		t.Fatal(err)
	}
	found, err := file.Load(func(d *Decoder) {
		if d.Int() != math.MinInt64 || d.Float() != -0.1 || !d.Bool() || d.Bool() || string(d.Bytes()) != "text" {
			t.Error("the first values differ")
		}
		for i := range uint64(many) {
			if got := d.Uint(); got != i<<20 {
				t.Fatalf("number %d is %d", i, got)
			}
		}
	})
	if !found || err != nil {
		t.Errorf("the file: %v, %v", found, err)
	}
}

func TestAFileThatDoesNotFitIsRefused(t *testing.T) {
	file := File{Path: filepath.Join(t.TempDir(), "cache"), Key: "one"}
	if err := file.Save(func(e *Encoder) { e.Uint(300) }); err != nil {
		t.Fatal(err)
	}
	one := func(d *Decoder) { d.Uint() }
	if _, err := (File{Path: file.Path, Key: "two"}).Load(one); !errors.Is(err, ErrOtherKey) {
		t.Errorf("another key: %v", err)
	}
	for name, decode := range map[string]func(*Decoder){
		"bytes are left":       func(*Decoder) {},
		"bytes are missing":    func(d *Decoder) { d.Uint(); d.Uint() },
		"a count is too large": func(d *Decoder) { d.Bytes() },
		"it makes no sense":    func(d *Decoder) { d.Uint(); d.Fail() },
	} {
		if found, err := file.Load(decode); found || !errors.Is(err, ErrDamaged) {
			t.Errorf("%s: %v, %v", name, found, err)
		}
	}
	whole, _ := os.ReadFile(file.Path)
	for i := range whole {
		flipped := slices.Clone(whole)
		flipped[i] ^= 1
		for _, damaged := range [][]byte{flipped, whole[:i]} {
			os.WriteFile(file.Path, damaged, 0o600)
			if found, err := file.Load(one); found || !errors.Is(err, ErrDamaged) {
				t.Fatalf("%x: %v, %v", damaged, found, err)
			}
		}
	}
}

func TestASaveThatFailsLeavesTheOldFile(t *testing.T) {
	dir := t.TempDir()
	file := File{Path: filepath.Join(dir, "cache")}
	file.Save(func(e *Encoder) { e.Uint(1) })
	full := errors.New("no space left")
	if err := file.Save(func(e *Encoder) { e.Uint(2); e.err = full }); !errors.Is(err, full) {
		t.Errorf("the save gave %v", err)
	}
	var got uint64
	_, err := file.Load(func(d *Decoder) { got = d.Uint() })
	if files, _ := os.ReadDir(dir); err != nil || got != 1 || len(files) != 1 {
		t.Errorf("the file has %d (%v), and the folder %v", got, err, files)
	}
}

func TestASaveIsDueWhenItIsWorthItsCost(t *testing.T) {
	for name, c := range map[string]struct {
		changed, total uint64
		since, took    time.Duration
		want           bool
	}{
		"nothing has changed":            {0, 10, time.Hour, 0, false},
		"nothing has changed of nothing": {0, 0, time.Minute, 0, false},
		"a small cache has changed":      {1, 10, time.Second, time.Millisecond, true},
		"little of a large one":          {50_000, 10_000_000, time.Minute, time.Second, false},
		"enough of a large one":          {50_001, 10_000_000, time.Minute, time.Second, true},
		"the last save was just now":     {1_000_000, 10_000_000, 19 * time.Second, time.Second, false},
		"little, but long ago":           {1, 10_000_000, longestUnsaved, time.Second, true},
		"the last save had to wait long": {1, 10, longestRest, time.Hour, true},
	} {
		if got := due(c.changed, c.total, c.since, c.took); got != c.want {
			t.Errorf("%s: %v, want %v", name, got, c.want)
		}
	}
}

type countingCache struct {
	changed uint64
	saves   int
	err     error
}

func (c *countingCache) Unsaved() (changed, total uint64) { return c.changed, 1 }

func (c *countingCache) Save(context.Context) error {
	c.saves++
	return c.err
}

func TestAKeeperSavesChangesWhileTheDiskAllowsIt(t *testing.T) {
	var log strings.Builder
	cache, writable, full := new(countingCache), true, errors.New("no space left")
	k := Keeper{Cache: cache, Writable: func() bool { return writable }, Logger: slog.New(slog.NewTextHandler(&log, nil))}
	for i, step := range []struct {
		changed       uint64
		writable      bool
		err           error
		saves, logged int
	}{
		{0, true, nil, 0, 0},
		{1, false, nil, 0, 0},
		{1, true, full, 1, 1},
		{1, true, full, 2, 1},
		{1, true, nil, 3, 1},
		{1, true, full, 4, 2},
	} {
		cache.changed, writable, cache.err = step.changed, step.writable, step.err
		k.Save(t.Context())
		if logged := strings.Count(log.String(), "\n"); cache.saves != step.saves || logged != step.logged {
			t.Errorf("step %d: %d saves and %d warnings, want %d and %d", i, cache.saves, logged, step.saves, step.logged)
		}
	}
}

func TestAKeeperRemovesOnlyItsOwnPartialFiles(t *testing.T) {
	dir := t.TempDir()
	stay := []string{"cache", "cache.partial-1 copy", "other.partial-1"}
	for _, name := range append([]string{"cache.partial-123"}, stay...) {
		os.WriteFile(filepath.Join(dir, name), nil, 0o600)
	}
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	(&Keeper{Path: filepath.Join(dir, "cache")}).Run(ctx)
	var left []string
	entries, _ := os.ReadDir(dir)
	for _, e := range entries {
		left = append(left, e.Name())
	}
	if !slices.Equal(left, stay) {
		t.Errorf("the folder has %q, want %q", left, stay)
	}
}

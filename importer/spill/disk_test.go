package spill

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// store is what a Log and a Sorter have in common.
type store struct {
	add   func(key, value []byte) error
	each  func(ctx context.Context, visit func(value string) error) error
	close func() error
	// full is the length of a value that is written to the disk at once, if its key is empty.
	full int
}

func stores(dir string) map[string]store {
	log, sorter := New(dir), NewSorter(dir)
	sorter.limit = 100
	return map[string]store{
		"log": {log.Add, func(ctx context.Context, visit func(string) error) error {
			return log.Partitions(ctx, func(replay Replay) error { return replay(func(_, value string) error { return visit(value) }) })
		}, log.Close, blockBytes - 3},
		"sorter": {sorter.Add, func(ctx context.Context, visit func(string) error) error {
			return sorter.Each(ctx, func(_, value []byte) error { return visit(string(value)) })
		}, sorter.Close, sorter.limit},
	}
}

func ignore(string) error { return nil }

func TestOnlyAFullBufferNeedsTheDisk(t *testing.T) {
	missing := filepath.Join(t.TempDir(), "missing")
	for name, s := range stores(missing) {
		if err := errors.Join(s.add(nil, make([]byte, s.full-1)), s.each(t.Context(), ignore), s.close()); err != nil {
			t.Errorf("a small %s gives %v", name, err)
		}
	}
	for name, s := range stores(missing) {
		if err := s.add(nil, make([]byte, s.full)); !errors.Is(err, os.ErrNotExist) || !strings.HasPrefix(err.Error(), "create a temporary file: ") {
			t.Errorf("a full %s gives %v", name, err)
		}
	}
}

func TestRecordsWithOneKeyKeepTheirOrderAcrossBlocks(t *testing.T) {
	for name, s := range stores(t.TempDir()) {
		want := []string{"a", strings.Repeat("b", s.full), "", strings.Repeat("c", 2*s.full), strings.Repeat("d", s.full), "e"}
		for _, value := range want {
			if err := s.add(nil, []byte(value)); err != nil {
				t.Fatal(err)
			}
		}
		var got []string
		err := s.each(t.Context(), func(value string) error {
			got = append(got, value)
			return nil
		})
		err = errors.Join(err, s.close())
		if err != nil || !slices.Equal(got, want) {
			t.Errorf("the %s gives %.5q and %v", name, got, err)
		}
	}
}

func TestReadingStopsAtAnErrorOfTheCallerOrOfTheContext(t *testing.T) {
	stop := errors.New("stop")
	cancelled, cancel := context.WithCancel(t.Context())
	cancel()
	for _, onDisk := range []int{0, 1} {
		for name, s := range stores(t.TempDir()) {
			if err := errors.Join(s.add(nil, nil), s.add(nil, make([]byte, onDisk*s.full)), s.add(nil, nil)); err != nil {
				t.Fatal(err)
			}
			visits := 0
			err := s.each(t.Context(), func(string) error {
				visits++
				return stop
			})
			if !errors.Is(err, stop) || visits != 1 {
				t.Errorf("the %s gives %v after %d visits", name, err, visits)
			}
			if err := errors.Join(s.each(cancelled, ignore), s.close()); !errors.Is(err, context.Canceled) {
				t.Errorf("the %s gives %v once its context has ended", name, err)
			}
		}
	}
}

func TestAFileThatCannotBeUsedIsAnError(t *testing.T) {
	for name, s := range stores(t.TempDir()) {
		if err := errors.Join(s.add(nil, make([]byte, s.full)), s.close()); err != nil {
			t.Fatal(err)
		}
		for verb, err := range map[string]error{"read": s.each(t.Context(), ignore), "write": s.add(nil, make([]byte, s.full))} {
			if !errors.Is(err, os.ErrClosed) || !strings.HasPrefix(err.Error(), verb+" a temporary file: ") {
				t.Errorf("to %s a closed %s gives %v", verb, name, err)
			}
		}
	}
}

func TestASorterNoticesARunThatIsCutShort(t *testing.T) {
	s := NewSorter(t.TempDir())
	defer s.Close()
	s.limit = 10
	if err := errors.Join(s.Add([]byte("a"), nil), s.Add([]byte("b"), make([]byte, 10)), s.file.Truncate(s.size-1)); err != nil {
		t.Fatal(err)
	}
	if err := s.Each(t.Context(), func(_, _ []byte) error { return nil }); err == nil {
		t.Error("it is read without an error")
	}
	s.Close()
	if err := s.Add([]byte("c"), nil); err != nil {
		t.Fatal(err)
	}
	if err := s.Each(t.Context(), func(_, _ []byte) error { return nil }); err == nil || !strings.HasPrefix(err.Error(), "write a temporary file: ") {
		t.Errorf("a last run that cannot be written gives %v", err)
	}
}

func TestATemporaryFileLeavesNothingBehind(t *testing.T) {
	dir := t.TempDir()
	unlinked, err := CreateTemp(dir)
	if left, _ := os.ReadDir(dir); err != nil || len(left) > 0 {
		t.Fatalf("while it is open, the folder has %v (%v)", left, err)
	}
	named, err := os.CreateTemp(dir, "") // as on a system that cannot unlink an open file
	if err != nil {
		t.Fatal(err)
	}
	err = errors.Join(unlinked.Close(), (&TempFile{File: named}).Close())
	if left, _ := os.ReadDir(dir); err != nil || len(left) > 0 {
		t.Errorf("once it is closed, the folder has %v (%v)", left, err)
	}
}

package search

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"sync"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/tests/testkit/historytest"
	"github.com/stemedb/stemedb/tests/testkit/indextest"
	"github.com/stemedb/stemedb/tests/testkit/kindtest"
	"github.com/stemedb/stemedb/tests/testkit/wait"
)

// history is a random one in a store, about few enough names that its entries meet.
type history struct {
	*kindtest.History
	store  *store
	driver *historytest.Index
}

func (s *store) history(seed uint64) history {
	profile := kindtest.Profile{Subjects: []string{"s0", "s1", "s2", "s3", "t/4", "t/5"}, Predicates: []string{"p0", "p1", "p2", "p3"},
		Sources: []string{"one", "two", "three", "four", "five", "six", "seven"}, Weights: map[string]int{"vector": 50, "source": 5}}.
		Excluding("a document keeps the terms of expired claims until it is read again", "expiry")
	driver := &historytest.Index{T: s.t, Log: &indextest.Log{DB: s.db, Entries: s.applied.Load(), Clock: epoch + s.applied.Load() + 1}, Tick: 1}
	return history{kindtest.NewHistory(s.t, driver, kindtest.Seeded(seed), profile), s, driver}
}

func (h history) step() {
	h.Step()
	h.store.applied.Store(h.driver.Log.Entries)
}

// finishWork is needed before a comparison, since documents differ while claims are counted again.
func (h history) finishWork() {
	h.driver.Slice(kindtest.AllSteps)
	h.store.applied.Store(h.driver.Log.Entries)
}

// tell adds the beginning of a history to the store.
func (s *store) tell(seed uint64, steps int) *store {
	if steps == 0 {
		return s
	}

	h := s.history(seed)
	h.Exclude("a saved index is not resumed after it", "erasure", "erasure of a name")
	for step := range steps {
		h.step()
		if step%50 == 49 || step == steps-1 {
			h.finishWork()
		}
	}
	return s
}

func TestFollowingEqualsBuilding(t *testing.T) {
	kindtest.EachSeed(t, 3, func(t *testing.T, seed uint64) {
		r := newStore(t, claim("kept", "p", "kept")).start(Config{})
		h := r.history(seed)
		for step := range 240 {
			h.step()
			if step%(int(seed%3)+1) == 0 {
				r.current()
			}
			if step%12 == 11 {
				h.finishWork()
				r.await(t.Context(), r.applied.Load(), true) // after an erasure, the old index stands in for a while
				r.mustEqualFresh()
			}
		}
		if n := r.failures.Load(); n > 0 {
			t.Errorf("the index started over %d times", n)
		}
	})
}

func TestChangesLargerThanABatch(t *testing.T) {
	r := newStore(t, claim("kept", "p", "kept")).start(Config{smallBatch: 16})
	r.current()
	var entries []assertion.Entry
	for i := range 500 {
		entries = append(entries, claim(fmt.Sprint("s", i), "p", "shared"))
	}
	r.write(entries...)
	r.current()
	r.write(&assertion.Schema{Name: "p", Description: "described", Values: assertion.ValuesOne})
	r.mustEqualFresh()
	r.write(&assertion.SourceStatus{Source: sourceOf("shared"), Retracted: true, Reason: "forged"})
	r.mustEqualFresh()
}

// A load has several sources for a question, and describes its predicates at the end.
func TestABacklogReadsEachQuestionOnce(t *testing.T) {
	const questions, sources = 300, 3
	r := newStore(t).start(Config{smallBatch: 4})
	r.saveAndStop()
	for source := range sources {
		var entries []assertion.Entry
		for i := range questions {
			entries = append(entries, claim(fmt.Sprint("s", i), "p", fmt.Sprint("value ", source)))
		}
		r.write(entries...)
	}
	r.write(&assertion.Schema{Name: "p", Description: "described", Values: assertion.ValuesOne})
	loaded := r.applied.Load()
	var writing sync.Mutex // both the follower and Complete ask about the disk, and the store takes one batch at a time
	logGoesOn := func() {
		writing.Lock()
		defer writing.Unlock()
		r.write()
	}
	x := Start(interrupting{r.store, logGoesOn}, r.config)
	defer x.Stop(t.Context())
	check(t, x.Complete(t.Context(), loaded))
	if read := x.claimsRead.Load(); read != questions*sources {
		t.Errorf("%d claims were read, of %d", read, questions*sources)
	}
}

// interrupting calls a function before each batch.
type interrupting struct {
	*store
	beforeBatch func()
}

func (s interrupting) DiskTrouble() error {
	s.beforeBatch()
	return nil
}

func TestInterruptedBuildContinues(t *testing.T) {
	var entries []assertion.Entry
	for i := range 200 {
		entries = append(entries, claim(fmt.Sprint("s", i), "p", "v"))
	}
	s, dir := newStore(t, entries...), t.TempDir()
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	f := &follower{Index: &Index{config: Config{Logger: slog.New(slog.DiscardHandler), smallBatch: 8}}, at: checkpoint{Format: formatVersion}}
	f.store = interrupting{s, func() {
		if f.at.Cursor != "" {
			cancel()
		}
	}}
	var err error
	f.open, err = f.openEngine(dir)
	check(t, err)
	if err := f.build(ctx); !errors.Is(err, context.Canceled) {
		t.Fatalf("the build was not interrupted: %v", err)
	}
	check(t, f.open.Close())

	s.write(retraction(claim("s0", "p", "v")), claim("before the cursor", "p", "v"))
	r := s.start(Config{Dir: dir})
	r.mustEqualFresh()
	if r.failures.Load() > 0 {
		t.Error("the unfinished index was discarded")
	}
}

func TestIndexOnDiskIsResumedOrRebuilt(t *testing.T) {
	saved := newStore(t).tell(7, 100).start(Config{})
	saved.saveAndStop()
	flip := func(data []byte) []byte { data[len(data)/2] ^= 1; return data }
	halve := func(data []byte) []byte { return data[:len(data)/2] }
	for name, tc := range map[string]struct {
		// The log has some steps of the saved history, and then some of another one.
		same, other int
		files       string
		damage      func([]byte) []byte
		resumes     bool
	}{
		"the same state":           {same: 100, resumes: true},
		"an older index":           {same: 200, resumes: true},
		"an older store":           {same: 50},
		"another history":          {other: 100},
		"a longer, forked history": {same: 50, other: 100},
		"a flipped bit":            {same: 200, files: "*.zap", damage: flip},
		"a short segment":          {same: 200, files: "*.zap", damage: halve},
		"a garbled manifest":       {same: 200, files: "CURRENT", damage: flip},
		"an empty manifest":        {same: 200, files: "CURRENT", damage: func([]byte) []byte { return nil }},
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			check(t, os.CopyFS(dir, os.DirFS(saved.config.Dir)))
			if tc.damage != nil {
				rewrite(t, filepath.Join(dir, tc.files), tc.damage)
			}
			r := newStore(t).tell(7, tc.same).tell(8, tc.other).start(Config{Dir: dir})
			r.mustEqualFresh()
			if resumed := r.rebuilds.Load() == 0; resumed != tc.resumes {
				t.Errorf("resumed: %t, want %t", resumed, tc.resumes)
			}
		})
	}
}

func rewrite(t *testing.T, pattern string, change func([]byte) []byte) {
	t.Helper()
	paths, err := filepath.Glob(pattern)
	check(t, err)
	for _, path := range paths {
		data, err := os.ReadFile(path)
		check(t, err)
		check(t, os.WriteFile(path, change(data), 0o600))
	}
}

func TestDamageUnderARunningIndex(t *testing.T) {
	for name, damage := range map[string]func(running){
		"truncated": func(r running) {
			s := r.current()
			rewrite(t, filepath.Join(r.config.Dir, "*.zap"), func([]byte) []byte { return nil })
			if _, err := s.Count("p0", ""); !errors.Is(err, ErrUnavailable) {
				t.Errorf("reading a truncated segment: %v", err)
			}
		},
		"deleted": func(r running) {
			check(t, os.RemoveAll(r.config.Dir))
			r.write(claim("one", "more", "claim"))
		},
	} {
		r := newStore(t).tell(1, 50).start(Config{})
		check(t, r.current().engine.Flush(t.Context()))
		damage(r)
		wait.For(t, "the "+name+" index is rebuilt", func() bool { return r.rebuilds.Load() > 1 })
		r.mustEqualFresh()
	}
}

func TestAFullDiskIsLeftAlone(t *testing.T) {
	s := newStore(t, claim("a", "b", "c"))
	s.diskFull.Store(true)
	r := s.start(Config{})
	r.Stop(t.Context())
	if _, err := os.Stat(r.config.Dir); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("the folder was made: %v", err)
	}
	r = s.start(Config{})
	if _, err := r.Snapshot(); !errors.Is(err, ErrUnavailable) {
		t.Errorf("before the build: %v", err)
	}
	s.diskFull.Store(false)
	r.mustEqualFresh()
}

// forgetful hands out views that lack the claims after the first entry, although its feed names them.
type forgetful struct{ *store }

func (s forgetful) Read(ctx context.Context, c cluster.Consistency) (*index.View, error) {
	view, err := s.store.Read(ctx, c)
	if err == nil {
		view.KnownAt(epoch + 1)
	}
	return view, err
}

func TestAnIndexThatFailsOnAnEventIsBuiltAgain(t *testing.T) {
	s := newStore(t, claim("kept", "p", "kept"))
	r := running{Start(forgetful{s}, Config{Dir: filepath.Join(t.TempDir(), "search"), Logger: slog.New(slog.DiscardHandler)}), s}
	defer r.Stop(t.Context())
	r.current()
	wrong := claim("wrong", "p", "wrong")
	r.write(wrong, retraction(wrong))
	wait.For(t, "a second build", func() bool { return r.rebuilds.Load() == 2 })
	r.mustEqualFresh()
}

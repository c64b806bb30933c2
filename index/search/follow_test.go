package search

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"os"
	"path/filepath"
	"sync"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/wait"
)

// history makes every kind of entry that bears on documents, about few enough names that
// the entries meet.
func history(seed uint64, length int) (entries []assertion.Entry) {
	random := rand.New(rand.NewPCG(seed, 0))
	pick := func(kind string, n int) string { return fmt.Sprint(kind, random.IntN(n)) }
	claims := []*assertion.Assertion{claim("first", "p0", "0")}
	entries = append(entries, claims[0])
	for len(entries) < length {
		old, yes := *claims[random.IntN(len(claims))], random.IntN(2) == 0
		var entry assertion.Entry
		switch kind := random.IntN(14); kind {
		case 0:
			entry = retraction(&old)
		case 1:
			entry = &assertion.SourceStatus{Source: old.SourceHash, Retracted: yes, Reason: "r"}
		case 2:
			entry = &assertion.Source{Hash: old.SourceHash, Title: pick("title", 9)}
		case 3:
			entry = &assertion.Alias{Name: pick("s", 4), Canonical: pick("s1", 2), Removed: yes}
		case 4:
			names := random.Perm(5)
			entry = &assertion.Predicate{Name: fmt.Sprint("p", names[0]), Aliases: []string{fmt.Sprint("p", names[1])},
				Description: pick("about", 9), Type: assertion.TypeNumber, Values: assertion.ValuesOne, Removed: random.IntN(4) == 0}
		case 5:
			entry = &assertion.Decision{Claim: old.ContentHash(), Approved: yes, Reviewer: "r", Reason: "r"}
		case 6:
			entry = &assertion.Settlement{Subject: old.Subject, Predicate: old.Predicate, Value: new(assertion.Text(pick("v", 9))), Reason: "r"}
		case 7:
			old.Signatures = []assertion.Signature{{AgentID: claimtest.Agent(pick("cosigner", 3)), Version: assertion.SignatureV2}}
			entry = &old
		case 8:
			old.ParentHash, old.Lifecycle = new(old.ContentHash()), assertion.Rejected
			entry = &old
		default:
			fresh := claim(pick("s", 12), pick("p", 5), pick("", 20), random.Float32(), 1)
			claims, entry = append(claims, fresh), fresh
			if kind == 9 {
				entry = quarantined(fresh)
			}
		}
		entries = append(entries, entry)
	}
	return entries
}

func TestFollowingEqualsBuilding(t *testing.T) {
	for seed := range uint64(3) {
		r := newStore(t, claim("kept", "p", "kept")).start(Config{})
		for i, entry := range history(seed, 240) {
			r.write(entry)
			if i%(int(seed)+1) == 0 {
				r.current()
			}
			if i%12 == 11 {
				r.mustEqualFresh()
			}
		}
		if n := r.failures.Load(); n > 0 {
			t.Errorf("seed %d: the index started over %d times", seed, n)
		}
	}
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
	r.write(&assertion.Predicate{Name: "p", Description: "described", Values: assertion.ValuesOne})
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
	r.write(&assertion.Predicate{Name: "p", Description: "described", Values: assertion.ValuesOne})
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
	entries := history(7, 200)
	storeOf := func(t *testing.T, entries []assertion.Entry) *store {
		s := newStore(t)
		for _, entry := range entries {
			s.write(entry)
		}
		return s
	}
	saved := storeOf(t, entries[:100]).start(Config{})
	saved.saveAndStop()
	flip := func(data []byte) []byte { data[len(data)/2] ^= 1; return data }
	halve := func(data []byte) []byte { return data[:len(data)/2] }
	for name, tc := range map[string]struct {
		log     []assertion.Entry
		files   string
		damage  func([]byte) []byte
		resumes bool
	}{
		"the same state":           {log: entries[:100], resumes: true},
		"an older index":           {log: entries, resumes: true},
		"an older store":           {log: entries[:50]},
		"another history":          {log: history(8, 100)},
		"a longer, forked history": {log: append(entries[:50:50], history(8, 100)...)},
		"a flipped bit":            {log: entries, files: "*.zap", damage: flip},
		"a short segment":          {log: entries, files: "*.zap", damage: halve},
		"a garbled manifest":       {log: entries, files: "CURRENT", damage: flip},
		"an empty manifest":        {log: entries, files: "CURRENT", damage: func([]byte) []byte { return nil }},
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			check(t, os.CopyFS(dir, os.DirFS(saved.config.Dir)))
			if tc.damage != nil {
				rewrite(t, filepath.Join(dir, tc.files), tc.damage)
			}
			r := storeOf(t, tc.log).start(Config{Dir: dir})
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
		r := newStore(t, history(1, 50)...).start(Config{})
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

func TestAnOlderIndexIsKeptUnlessTextIsLoose(t *testing.T) {
	for _, loose := range []bool{false, true} {
		view, err := newStore(t, &assertion.Predicate{Name: "phone", Values: assertion.ValuesOne, LooseText: loose}).db.View()
		check(t, err)
		at := checkpoint{Format: oldestFormat}
		err = at.observe(view)
		view.Close()
		if errors.Is(err, errUnusable) != loose || (at.Format == formatVersion) == loose {
			t.Errorf("loose text %t: format %d, %v", loose, at.Format, err)
		}
	}
}

func TestAnOlderIndexIsKeptUnlessDescriptionsOverlap(t *testing.T) {
	for alias, overlaps := range map[string]bool{"tint": false, "hue": true} {
		view, err := newStore(t, &assertion.Predicate{Name: "hue", LooseText: true}, &assertion.Predicate{Name: "colour", Aliases: []string{alias}}).db.View()
		check(t, err)
		at := checkpoint{Format: looseTextFormat}
		err = at.observe(view)
		view.Close()
		if errors.Is(err, errUnusable) != overlaps {
			t.Errorf("with the alias %s: %v", alias, err)
		}
	}
}

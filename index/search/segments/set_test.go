package segments

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/RoaringBitmap/roaring/v2"
	"github.com/google/go-cmp/cmp"
)

func check(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func open(t *testing.T, dir string) *Set {
	t.Helper()
	s, err := Open(dir, context.Context.Err)
	check(t, err)
	return s
}

// model has for each id its record and then its sorted terms.
type model map[string][]string

func (m model) put(b *Batch, id, record string, terms ...string) {
	for _, term := range terms {
		b.Add(term)
	}
	b.Put(id, []byte(record))
	m[id] = append([]string{record}, slices.Compact(slices.Sorted(slices.Values(terms)))...)
}

// batch puts, drops and deletes documents. Their terms range from unique to common.
func (m model) batch(random *rand.Rand, ids []int) *Batch {
	b := new(Batch)
	for _, n := range ids {
		id := fmt.Sprint("id", n)
		switch random.IntN(8) {
		case 0:
			b.Delete(id)
			delete(m, id)
		case 1:
			b.Add("dropped")
			b.Add("all")
			b.Drop()
		default:
			m.put(b, id, strings.Repeat("r", random.IntN(3)), "all", fmt.Sprint("same beginning ", random.IntN(3)),
				fmt.Sprint(random.IntN(40)), fmt.Sprint(random.IntN(40)), strings.Repeat("\xff\x00", random.IntN(200))+id)
		}
	}
	return b
}

// mustHold reads a snapshot in every way, and closes it.
func (m model) mustHold(t *testing.T, s *Snapshot) {
	t.Helper()
	got := model{}
	for _, p := range s.Parts {
		for doc := range p.Len() {
			id, record := p.Document(doc)
			if doc > 0 && CompareIDs(p.key(int(doc-1)), id) >= 0 {
				t.Fatalf("%q is out of order", id)
			}
			if found, ok := s.Find(id); ok != (m[string(id)] != nil) || ok && string(found) != m[string(id)][0] {
				t.Fatalf("%q is found: %t, with %q", id, ok, found)
			}
			if !p.Deleted.Contains(doc) {
				got[string(id)] = append(got[string(id)], string(record))
			}
		}
		for term := range p.Terms("", "\xff\xff", nil) {
			docs := roaring.New()
			p.Postings(string(term)).AddTo(docs)
			if docs.IsEmpty() || p.Postings(string(term)+"?") != nil {
				t.Fatalf("%q has no documents, or a longer term has some", term)
			}
			for doc := range roaring.AndNot(docs, p.Deleted).Iterate {
				id, _ := p.Document(doc)
				got[string(id)] = append(got[string(id)], string(term))
			}
		}
	}
	if !maps.EqualFunc(m, got, slices.Equal) {
		t.Fatalf("(-want +got):\n%s", cmp.Diff(m, got))
	}
	check(t, errors.Join(s.Verify(t.Context()), s.Close(), s.Close()))
}

func TestASetHoldsWhatWasApplied(t *testing.T) {
	random, dir, want := rand.New(rand.NewPCG(1, 2)), t.TempDir(), model{}
	s := open(t, dir)
	for round := range 60 {
		ids := random.Perm(400)[:random.IntN([]int{4, 40, 400}[round%3])]
		before, old := maps.Clone(want), s.Snapshot()
		check(t, s.Apply(t.Context(), fmt.Append(nil, round), want.batch(random, ids[:len(ids)/2]), want.batch(random, ids[len(ids)/2:])))
		switch random.IntN(8) {
		case 0:
			check(t, s.Close())
			s = open(t, dir)
		case 1, 2:
			check(t, s.Flush(t.Context()))
		case 3, 4:
			signal(s.hurry) // the next round meets the merge
		}
		before.mustHold(t, old)
		now := s.Snapshot()
		want.mustHold(t, now)
		if string(now.Note) != fmt.Sprint(round) {
			t.Fatalf("the note of round %d is %q", round, now.Note)
		}
	}
	check(t, s.Close())
	if files, _ := os.ReadDir(dir); len(files) > 16 {
		t.Errorf("%d files are left", len(files))
	}
}

// The folder is copied in the middle of each merge, as a crash would leave it.
func TestChangesDuringAMergeAndCrashes(t *testing.T) {
	random, dir, want := rand.New(rand.NewPCG(3, 4)), t.TempDir(), model{}
	var s *Set
	var mu sync.Mutex
	var crashes []string
	states := map[string]model{"": {}}
	change := func(n int) error {
		b, note := want.batch(random, random.Perm(600)[:n]), fmt.Sprint(len(states))
		states[note] = maps.Clone(want)
		return s.Apply(t.Context(), []byte(note), b)
	}
	s, err := Open(dir, func(context.Context) error {
		mu.Lock()
		defer mu.Unlock()
		if len(crashes) == 20 {
			return nil
		}
		crashes = append(crashes, t.TempDir())
		return errors.Join(os.CopyFS(crashes[len(crashes)-1], os.DirFS(dir)), change(200))
	})
	check(t, err)
	mu.Lock()
	check(t, change(600))
	mu.Unlock()
	check(t, s.Flush(t.Context()))
	want.mustHold(t, s.Snapshot())
	check(t, s.Close())
	resumed := map[string]bool{}
	for _, crashed := range crashes {
		s := open(t, crashed)
		found := s.Snapshot()
		if files, _ := filepath.Glob(filepath.Join(crashed, "*.zap")); len(files) != len(found.Parts) {
			t.Errorf("%d segments, but the files %v", len(found.Parts), files)
		}
		resumed[string(found.Note)] = true
		states[string(found.Note)].mustHold(t, found)
		check(t, s.Close())
	}
	if len(resumed) < 3 {
		t.Errorf("the crashes left only the states %v", resumed)
	}
}

func TestDeletedDocumentsLeaveNoFile(t *testing.T) {
	dir := t.TempDir()
	s := open(t, dir)
	var put, remove Batch
	model{}.put(&put, "id", "record", "term")
	remove.Delete("id")
	check(t, errors.Join(s.Apply(t.Context(), nil, &put), s.Flush(t.Context()), s.Apply(t.Context(), nil, &remove), s.Flush(t.Context()), s.Close()))
	if files, _ := os.ReadDir(dir); len(files) != 1 {
		t.Errorf("there is more than the manifest: %v", files)
	}
}

func TestEveryDamagedByteIsNoticed(t *testing.T) {
	dir := t.TempDir()
	s := open(t, dir)
	var b Batch
	model{}.put(&b, "id", "record", "term")
	check(t, errors.Join(s.Apply(t.Context(), []byte("note"), &b), s.Close()))
	for _, name := range []string{manifestName, segmentName(1)} {
		path := filepath.Join(dir, name)
		sound, err := os.ReadFile(path)
		check(t, err)
		for i := range sound {
			flipped := slices.Clone(sound)
			flipped[i] ^= 0x10
			for _, damaged := range [][]byte{flipped, sound[:i]} {
				check(t, os.WriteFile(path, damaged, 0o600))
				s, err := Open(dir, context.Context.Err)
				if err == nil {
					found := s.Snapshot()
					err = errors.Join(found.Verify(t.Context()), found.Close(), s.Close())
				}
				if !errors.Is(err, ErrDamaged) {
					t.Fatalf("byte %d of %s: %v", i, name, err)
				}
			}
		}
		check(t, os.WriteFile(path, sound, 0o600))
	}
}

func TestAMergeDoesNotCopyDamage(t *testing.T) {
	dir := t.TempDir()
	s := open(t, dir)
	defer s.Close()
	var put, remove Batch
	for _, id := range []string{"a", "b", "c"} {
		model{}.put(&put, id, "record", "term")
	}
	check(t, errors.Join(s.Apply(t.Context(), nil, &put), s.Flush(t.Context())))
	file, err := os.OpenFile(filepath.Join(dir, segmentName(1)), os.O_WRONLY, 0)
	check(t, err)
	_, err = file.WriteAt([]byte("X"), 3)
	check(t, errors.Join(err, file.Close()))
	remove.Delete("b")
	remove.Delete("c")
	if err := errors.Join(s.Apply(t.Context(), nil, &remove), s.Flush(t.Context())); !errors.Is(err, ErrDamaged) || !errors.Is(s.Err(), ErrDamaged) {
		t.Errorf("got %v", err)
	}
}

func TestFilesOfTheFormerVersionAreRemovedButNotThoseOfOthers(t *testing.T) {
	dir := t.TempDir()
	kept := map[string]bool{"root.bolt": false, segmentName(7): false, "._" + segmentName(7): true, "notes.zap": true}
	for name := range kept {
		check(t, os.WriteFile(filepath.Join(dir, name), []byte(name), 0o600))
	}
	check(t, open(t, dir).Close())
	for name, want := range kept {
		if _, err := os.Stat(filepath.Join(dir, name)); (err == nil) != want {
			t.Errorf("%s: %v", name, err)
		}
	}
}

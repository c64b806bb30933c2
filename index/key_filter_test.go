package index

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/stemedb/stemedb/assertion"
)

// onOwnQuestion makes claims whose questions do not arrive in the order of their keys.
func onOwnQuestion(i int) *assertion.Assertion {
	a := plain(i)
	a.Subject = fmt.Sprintf("subject-%d-%d", i%100, i)
	return a
}

func questionKeyOf(i int) []byte {
	a := onOwnQuestion(i)
	return questionStateKey(question(a.Subject, a.Predicate))
}

// reopenedWithQuestions returns an index with so many questions, of which its filters know nothing yet.
func reopenedWithQuestions(t *testing.T, n int) *DB {
	t.Helper()
	options := Options{FS: vfs.NewMem()}
	db, err := Open("index", options)
	if err != nil {
		t.Fatal(err)
	}
	raiseTo(t, db, supportFormat)
	fill(t, db, 0, n, 500, onOwnQuestion)
	if err := errors.Join(db.Flush(), db.Close()); err != nil {
		t.Fatal(err)
	}
	if db, err = Open("index", options); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = db.Close() })
	return db
}

func countExcluded(f *keyFilter, keyOf func(int) []byte, from, to int) (n int) {
	for i := from; i < to; i++ {
		if f.excludes(keyOf(i)) {
			n++
		}
	}
	return n
}

func TestFiltersNeverExcludeAStoredKeyWhileTheyLoad(t *testing.T) {
	const before, step, steps = 1000, 10, 16
	for _, c := range []struct {
		name   string
		filter func(*DB) *keyFilter
		keyOf  func(int) []byte
	}{
		{"hashes", func(d *DB) *keyFilter { return d.hashes }, func(i int) []byte { return hashKey(onOwnQuestion(i).ContentHash()) }},
		{"questions", func(d *DB) *keyFilter { return d.questions }, questionKeyOf},
	} {
		t.Run(c.name, func(t *testing.T) {
			db := reopenedWithQuestions(t, before)
			var spared []int
			for stored := before; stored < before+steps*step; stored += step {
				fill(t, db, stored, step, step, onOwnQuestion)
				if n := countExcluded(c.filter(db), c.keyOf, 0, stored+step); n > 0 {
					t.Fatalf("with the keys up to %q loaded, %d stored ones are excluded", c.filter(db).next, n)
				}
				spared = append(spared, countExcluded(c.filter(db), c.keyOf, 2*before, 2*before+100))
			}
			if spared[0] == 0 || spared[0] > 50 || spared[steps-1] != 100 {
				t.Errorf("of 100 new keys, %v were excluded after each batch; want a gradual rise to all", spared)
			}
		})
	}
}

// A question that was wrongly taken for new would forget its earlier values.
func TestQuestionsKeepTheirValuesWhileTheFilterLoads(t *testing.T) {
	const before, later, questions = 500, 400, 700
	db := reopenedWithQuestions(t, before)
	want := make([]uint64, questions)
	for i := range before {
		want[i] = 1
	}
	random := rand.New(rand.NewPCG(3, 4))
	fill(t, db, before, later, 5, func(i int) *assertion.Assertion {
		a, q := plain(i), random.IntN(questions)
		a.Subject, a.Object = onOwnQuestion(q).Subject, assertion.Number(float64(i))
		want[q]++
		return a
	})
	v, err := db.View()
	if err != nil {
		t.Fatal(err)
	}
	defer v.Close()
	for q := range questions {
		a := onOwnQuestion(q)
		if values, _, err := v.CountValues(a.Subject, a.Predicate); err != nil || values != want[q] {
			t.Errorf("%s has %d values, want %d: %v", a.Subject, values, want[q], err)
		}
	}
}

func TestAFilterWorksInALargeIndex(t *testing.T) {
	const stored = 100
	db := reopenedWithQuestions(t, stored)
	for _, claims := range []uint64{stored, 20_000_000, 100_000_000} {
		filter := newKeyFilter(questionStateKey(nil), questionsPerClaim, claims)
		if err := filter.load(db.db, claims, claims+stored); err != nil {
			t.Fatal(err)
		}
		wrong, spared := countExcluded(filter, questionKeyOf, 0, stored), countExcluded(filter, questionKeyOf, stored, 2*stored)
		if wrong > 0 || spared != stored {
			t.Errorf("with %d claims, %d stored and %d new questions are excluded; want 0 and %d", claims, wrong, spared, stored)
		}
		if filter.excludes(supportKey(supportSums, []byte("no question"))) {
			t.Errorf("with %d claims, a key with another prefix is excluded", claims)
		}
	}
}

func TestAFilterDropsItsFingerprintsWhenMostAreOfDeletedKeys(t *testing.T) {
	db := reopenedWithQuestions(t, 100)
	fill(t, db, 100, 10, 10, onOwnQuestion)
	random := rand.New(rand.NewPCG(1, 2))
	for range 2 * leastDeadKeys {
		db.hashes.known.add(random.Uint64())
	}

	fill(t, db, 110, 10, 2, onOwnQuestion)
	if n := db.hashes.known.len(); n > 120 {
		t.Errorf("the filter of 120 claims has %d fingerprints", n)
	}
	hashKeyOf := func(i int) []byte { return hashKey(onOwnQuestion(i).ContentHash()) }
	if stored, others := countExcluded(db.hashes, hashKeyOf, 0, 120), countExcluded(db.hashes, hashKeyOf, 120, 220); stored > 0 || others < 90 {
		t.Errorf("it excludes %d stored hashes, and %d of 100 new ones", stored, others)
	}
}

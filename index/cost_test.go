package index

import (
	"errors"
	"fmt"
	"math"
	"sync/atomic"
	"testing"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/zeebo/blake3"

	"github.com/stemedb/stemedb/api/proof"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/lens"
	"github.com/stemedb/stemedb/tests/testkit/costs"
)

// keysRead is how many keys a read takes; opening its view takes none.
func keysRead(t *testing.T, db *DB, read func(v *View) error) float64 {
	t.Helper()
	v, err := db.View()
	if err != nil {
		t.Fatal(err)
	}
	defer v.Close()
	var keys atomic.Int64
	v.CountKeys(&keys)
	if err := read(v); err != nil {
		t.Fatal(err)
	}
	return float64(keys.Load())
}

// stocked is an index in memory that holds n claims on one question, of as many
// voices and of seven values, in tables and compacted.
func stocked(t *testing.T, n int) *DB {
	t.Helper()
	db, err := Open("index", Options{FS: vfs.NewMem()})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := db.Close(); err != nil {
			t.Error(err)
		}
	})
	raiseTo(t, db, supportFormat)
	fill(t, db, 0, n, 500, one)
	if err := errors.Join(db.Flush(), db.db.Compact(t.Context(), []byte{0}, []byte{0xff}, true)); err != nil {
		t.Fatal(err)
	}
	return db
}

// one is plain, but all claims are on one question.
func one(i int) *assertion.Assertion {
	a := plain(i)
	a.Subject = "one"
	return a
}

// resolve answers the question of stocked from its aggregates.
func resolve(name string, voices int) func(v *View) error {
	return func(v *View) error {
		l, err := lens.Parse(name)
		if err != nil {
			return err
		}
		tally, _, err := v.Support("one", "value", testNow, assertion.Counting{})
		if err != nil {
			return err
		}
		r, err := l.Resolve(lens.Input{Subject: "one", Predicate: "value", At: testNow, Tally: tally, Source: lens.FromAggregates})
		if err == nil && r.Explanation.Voices != uint64(voices) {
			err = fmt.Errorf("an answer of %d voices, not %d", r.Explanation.Voices, voices)
		}
		return err
	}
}

// TestCostOfReads holds how many keys the reads of an index take, and what
// answers from aggregates and pages cost: the same, however many claims there are.
func TestCostOfReads(t *testing.T) {
	sizes := []int{1000, 20_000}
	if costs.Race {
		sizes = sizes[:1] // the larger one takes long, and reads the same
	}
	for _, n := range sizes {
		db := stocked(t, n)
		for _, c := range []struct {
			operation string
			read      func(v *View) error
		}{
			{"point read", func(v *View) error { _, err := v.Get(one(n / 2).ContentHash()); return err }},
			{"skeptic, 7 values", resolve("skeptic", n)},
			{"consensus, 7 values", resolve("consensus", n)},
			{"layered, 7 values", resolve("layered", n)},
			{"page of 100", func(v *View) error { return page(v, assertion.Filter{Subject: "one"}, 100) }},
			{"page of 100, by question", func(v *View) error { return page(v, assertion.Filter{Subject: "one", Predicate: "value"}, 100) }},
		} {
			t.Run(fmt.Sprintf("%s of %d claims", c.operation, n), func(t *testing.T) {
				costs.Check(t, c.operation, costs.KeysRead, keysRead(t, db, c.read))
			})
		}
	}
}

func page(v *View, f assertion.Filter, limit int) error {
	claims, next, err := v.Page(f, "", limit)
	if err == nil && (len(claims) != limit || next == "") {
		err = fmt.Errorf("a page of %d claims, next %q", len(claims), next)
	}
	return err
}

// TestCostOfHints holds how many keys are read for the response to the last write on a question: the
// same, however many claims it has.
func TestCostOfHints(t *testing.T) {
	if costs.Race {
		t.Skip("it takes long, and reads the same")
	}
	const rare = 3
	for _, kind := range []struct {
		operation string
		of        func(i int) (agent, source, value int)
	}{
		{"hints, a new source for each of 7 values in turn", func(i int) (int, int, int) { return 0, i, i % 7 }},
		{"hints, a new source for each repetition", func(i int) (int, int, int) { return 0, i, min(i, rare) }},
		{"hints, one source and new values", func(i int) (int, int, int) { return 0, 0, i }},
		{"hints, one source and two values in turn", func(i int) (int, int, int) { return 0, 0, i % 2 }},
		{"hints, 50 signers on one source", func(i int) (int, int, int) { return i % 50, 0, i }},
		{"hints, 8 signers with a new source for each claim", func(i int) (int, int, int) { return i % 8, i, i % 13 }},
		{"hints, 100 signers with a source each", func(i int) (int, int, int) { return i % 100, i % 100, i }},
	} {
		t.Run(kind.operation, func(t *testing.T) {
			claim := func(i int) *assertion.Assertion {
				a := one(i)
				agent, source, value := kind.of(i)
				a.Signatures[0].AgentID, a.SourceHash = assertion.AgentID{1, byte(agent), 7}, assertion.Hash{byte(source), byte(source >> 8), 1}
				a.Object, a.Timestamp = assertion.Number(float64(value)), testNow-10_000+uint64(i)
				return a
			}
			db, err := Open("index", Options{FS: vfs.NewMem()})
			if err != nil {
				t.Fatal(err)
			}
			defer db.Close()
			raiseTo(t, db, supportFormat)
			stored := 0
			for _, n := range []int{700, 1400} {
				fill(t, db, stored, n-stored, 700, claim)
				if err := errors.Join(db.Flush(), db.db.Compact(t.Context(), []byte{0}, []byte{0xff}, true)); err != nil {
					t.Fatal(err)
				}
				stored = n
				costs.Check(t, kind.operation, costs.KeysRead, keysRead(t, db, func(v *View) error { return readHints(v, claim(n-1)) }))
			}
		})
	}
}

// readHints reads up to ten other claims of a's signer, and a with the claim that it replaces.
func readHints(v *View, a *assertion.Assertion) error {
	upTo := func(n int) func(*assertion.Claim) bool {
		return func(*assertion.Claim) bool {
			n--
			return n > 0
		}
	}
	agent := a.Signatures[0].AgentID
	return errors.Join(v.WalkOwnOtherValues(a, agent, 1000, upTo(10)), v.WalkOwnClaims(a, agent, false, 200, upTo(2)))
}

// Later pages start at their cursor, also where one name is the beginning of the next.
func TestPagesOfSettlementsSeek(t *testing.T) {
	s, value := newLedger(t), assertion.Text("sealed")
	names := []string{""}
	for i := range 30 {
		name := names[i] + "a"
		names = append(names, name)
		s.put(&assertion.Settlement{Subject: "pump", Predicate: name, Value: &value, Reason: "seen"}, "admin")
	}
	var first float64
	for i, want := range names[1:] {
		keys := keysRead(t, s.db, func(v *View) error {
			settled, err := v.Settlements("", assertion.Question{Subject: "pump", Predicate: names[i]}, math.MaxUint64, 1)
			if err != nil || len(settled) != 1 || settled[0].Entry.Predicate != want {
				return fmt.Errorf("settled after %q: %+v, %v", names[i], settled, err)
			}
			return nil
		})
		if i == 0 {
			first = keys
		}
		if keys > first {
			t.Fatalf("page %d reads %v keys, the first %v", i+1, keys, first)
		}
	}
}

// TestCostOfWrites holds how many keys a claim takes in the index: stored by a new
// voice, and stored by a voice that has said something before. Both are on a
// question that claims of several values are on.
func TestCostOfWrites(t *testing.T) {
	db := stocked(t, 1000)
	raiseTo(t, db, proof.Format)
	fresh := func(i int) *assertion.Assertion { return one(2000 + i) }
	later := func(i int) *assertion.Assertion {
		a := fresh(i)
		a.Timestamp++
		return a
	}
	for _, c := range []struct {
		operation string
		from, n   int // the claims that one batch stores
		make      func(i int) *assertion.Assertion
	}{
		{"store a claim of a new voice", 0, 1, fresh},
		{"store a claim of a known voice", 0, 1, later},
		{"store a claim of a new voice, of 100 in a batch", 100, 100, fresh},
		{"store a claim of a known voice, of 100 in a batch", 100, 100, later},
	} {
		t.Run(c.operation, func(t *testing.T) {
			batch, err := db.NewBatch()
			if err != nil {
				t.Fatal(err)
			}
			defer batch.Close()
			entry := batch.Applied().Index + 1
			for i := range c.n {
				a := c.make(c.from + i)
				commit := assertion.Commit{Position: assertion.Position{Index: entry, Offset: uint16(i)}, At: entry}
				if o, err := batch.Assert(a, a.ContentHash(), commit, assertion.Admission{}); err != nil || o != cluster.Created {
					t.Fatalf("%v, %v", o, err)
				}
			}
			batch.SetApplied(cluster.Applied{Index: entry, Term: 1, CommittedAt: entry})
			if err := batch.Commit(); err != nil {
				t.Fatal(err)
			}
			costs.Check(t, c.operation, costs.KeysWritten, float64(batch.writeOnly.Count()+batch.readable.Count())/float64(c.n))
		})
	}
}

// Pebble's Get does not ask the filters of the lowest level, in which are most keys;
// a batch, which mostly looks for what is not there, does.
func TestABatchAsksTheFiltersOfTheLowestLevel(t *testing.T) {
	db := stocked(t, 1000)
	batch, err := db.NewBatch()
	if err != nil {
		t.Fatal(err)
	}
	defer batch.Close()
	before := db.Metrics().Filter
	const absent = 200
	for i := range absent {
		if _, err := batch.seekStored(hashKey(blake3.Sum256([]byte{byte(i)}))); !errors.Is(err, pebble.ErrNotFound) {
			t.Fatal(err)
		}
	}
	after := db.Metrics().Filter
	if hits := after.Hits - before.Hits; hits < absent*9/10 {
		t.Errorf("a filter spared %d of %d reads of blocks", hits, absent)
	}
	stored, err := batch.seek(hashKey(one(3).ContentHash()))
	if err != nil || len(stored) != seqLen {
		t.Errorf("a claim that is there: %x, %v", stored, err)
	}
}

func TestCostOfAPIKeys(t *testing.T) {
	s := newLedger(t)
	s.store(&assertion.APIKey{ID: "k", Revision: 1, Role: assertion.RoleReadOnly})
	_, err := s.viewAt(0).APIKeys()
	succeed(t, err)
	s.store(&assertion.Alias{Name: "a", Canonical: "b"})

	var read atomic.Int64
	v := s.viewAt(0)
	v.CountKeys(&read)
	keys, err := v.APIKeys()
	succeed(t, err)
	if len(keys) != 1 {
		t.Errorf("%d keys, want one", len(keys))
	}
	costs.Check(t, "all API keys, after a write that changes none", costs.KeysRead, float64(read.Load()))
}

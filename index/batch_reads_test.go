package index

import (
	"bytes"
	"errors"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
)

// Random writes go through a cache so small that it keeps dropping generations. Batches are
// also abandoned, and delete ranges. With few bits of hash, keys keep taking each other's slots.
func TestSupportCacheAgreesWithPebble(t *testing.T) {
	for _, bits := range []int{32, 8} {
		t.Run(fmt.Sprint(bits, " bits"), func(t *testing.T) { checkSupportCache(t, 1<<bits-1) })
	}
}

func checkSupportCache(t *testing.T, hashMask uint32) {
	t.Helper()
	db := stocked(t, 1)
	db.writer.support = newSupportCache(16<<10, db.writer.head.applied.Index)
	db.writer.support.hashMask = hashMask
	random := rand.New(rand.NewPCG(1, 2))
	answers := map[string]int{}
	for index := uint64(100); index < 600; index++ {
		b, err := db.NewBatch()
		if err != nil {
			t.Fatal(err)
		}
		db.writer.support.noteNewSums(oldQuestion(index))
		for range 10 {
			recent := index - random.Uint64N(1+random.Uint64N(30))
			question := newSeq(assertion.Position{Index: recent})
			if random.IntN(2) == 0 {
				question = oldQuestion(recent)
			}
			if err := writeAtRandom(b, random, question); err != nil {
				t.Fatal(err)
			}
			id := valueID{byte(random.IntN(4))}
			k := supportKey(supportSums, question[:], id[:])
			got, gotErr := b.seek(k)
			if want, wantErr := b.seekStored(k); !bytes.Equal(got, want) || gotErr != wantErr {
				t.Fatalf("entry %d, key %x: %x, %v; Pebble has %x, %v", index, k, got, gotErr, want, wantErr)
			}
			value, known := db.writer.support.get(k)
			answers[fmt.Sprintf("known=%t found=%t", known, len(value) > 0)]++
		}
		b.SetApplied(cluster.Applied{Index: index, Term: 1})
		if random.IntN(60) > 0 {
			err = b.Commit()
		}
		if err := errors.Join(err, b.Close()); err != nil {
			t.Fatal(err)
		}
		if c := db.writer.support; c.young.size() > c.limit {
			t.Fatalf("a generation has %d bytes, the limit is %d", c.young.size(), c.limit)
		}
	}
	if len(answers) != 3 {
		t.Errorf("the cache should have found keys, ruled them out, and not known them: %v", answers)
	}
}

// oldQuestion is one that is older than the cache, and gets its sums at a log index.
func oldQuestion(index uint64) seq { return newSeq(assertion.Position{Offset: uint16(index)}) }

// writeAtRandom sets or deletes values of a question.
func writeAtRandom(b *Batch, random *rand.Rand, question seq) (err error) {
	to := []*pebble.Batch{b.readable, b.writeOnly}[random.IntN(2)]
	set := func(id valueID) error {
		s := valueSums{canonical: assertion.Text(strings.Repeat("x", 1+random.IntN(20))).Canonical(), alike: random.Uint64()}
		s.one.keys, s.one.tiers[0].voices = random.Uint64N(2), 1
		s.one.tiers[0].stated.add(random.Float64())
		if random.IntN(2) == 0 {
			s.separateMany()
			s.many.keys++
		}
		return to.Set(supportKey(supportSums, question[:], id[:]), s.append(nil), nil)
	}
	id := valueID{byte(random.IntN(4))}
	prefix := supportKey(supportSums, question[:])
	switch n := random.IntN(500); {
	case n == 0:
		return to.DeleteRange(prefix, upperBound(prefix), nil)
	case n < 150:
		return to.Delete(append(prefix, id[:]...), nil)
	}
	return set(id)
}

// A key whose slot another one has taken is unknown for as long as its question could be complete:
// never absent, and never with an older value.
func TestKeysWithOneHashAreNotMixedUp(t *testing.T) {
	c := newSupportCache(1<<20, 0)
	question := newSeq(assertion.Position{Index: 1})
	first, second := supportKey(supportCurrent, question[:], []byte{1}), supportKey(supportCurrent, question[:], []byte{2})
	c.hashMask = 0
	age := func(applied uint64) { c.young, c.old = c.old.reuse(applied), c.young }
	c.store(first, []byte("stale"))
	if value, known := c.get(second); known {
		t.Errorf("the second key has the value %q of the first", value)
	}
	age(1)
	c.store(first, []byte("newer"))
	c.store(second, []byte("other"))
	if value, known := c.get(second); !known || string(value) != "other" {
		t.Errorf("the second key has %q, known: %t", value, known)
	}
	for applied := range uint64(3) {
		if value, known := c.get(first); known {
			t.Errorf("after %d generations the first key has %q", applied, value)
		}
		age(2 + applied)
	}
}

package index

import (
	"slices"
	"testing"

	"github.com/cockroachdb/pebble/v2"
	"pgregory.net/rapid"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/claims/lthash"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/tests/testkit/kindtest"
)

// digestOfRecords makes the digest anew from what is stored, and counts the claims
// that wait for a review.
func digestOfRecords(t *rapid.T, v *View) (lthash.State, uint64) {
	var d lthash.State
	pending := uint64(0)
	ce, ee := newDigestExpander(claimContext), newDigestExpander(entryContext)
	for _, space := range []byte{spaceClaim, spaceEntry, spaceProofOfWork, spaceSignOut} {
		it, _ := v.snapshot.NewIter(&pebble.IterOptions{LowerBound: []byte{space}, UpperBound: []byte{space + 1}})
		for ok := it.First(); ok; ok = it.Next() {
			k, raw := it.Key(), it.Value()
			switch space {
			case spaceClaim:
				s, err := decodeStored(seq(k[1:]), raw)
				if err != nil {
					t.Fatal(err)
				}
				if s.claim.Review == assertion.ReviewPending {
					pending++
				}
				d.Add(ce.claim(&s.claim))
			case spaceEntry:
				r, err := decodeEntry(seq(k[1:]), raw)
				if err != nil {
					t.Fatal(err)
				}
				if r.Entry.Kind() == assertion.KindCosignature || !inDigest(r.Entry.Kind()) {
					continue
				}
				rec, _ := r.Entry.MarshalBinary()
				d.Add(ee.entry(r.Entry.Kind(), rec, r.Authority))
			case spaceSignOut:
				d.Add(ee.entry(assertion.KindSignOut, raw, ""))
			case spaceProofOfWork:
				d.Add(ee.entry(assertion.KindAdmitted, k, string(raw)))
			}
		}
		it.Close()
	}
	return d, pending
}

// The totals that the index keeps are those of its records, and a replay of the
// log in other batches, over restarts, leads to the same: tallies, digest, pending
// reviews and everything that answers rest on.
func TestReplaysLeadToTheSame(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		one, two := newReplica(t, newestFormat), newReplica(t, newestFormat)
		two.must(two.db.Flush()) // so that it keeps its format
		one.around = func(o *operation, apply func() cluster.Outcome) {
			if one.random.OneIn(3) {
				o.ad.Tag = uint64(one.random(2))
				o.ad.Work = &assertion.Work{Agent: assertion.AgentOf(testSigningKeys[0]), Nonce: uint64(one.random(4)), Timestamp: o.c.At - uint64(one.random(311))}
			}
			apply()
			one.clock += kindtest.Pick[uint64](one.random, 0, 0, 200)
		}
		one.history(fewQuestions()).Steps(1 + one.random(40))

		for i := 0; i < len(one.log); {
			n := min(1+two.random(10), len(one.log)-i)
			two.apply(one.log[i : i+n]...)
			if got, want := two.outcomes[len(two.outcomes)-n:], one.outcomes[i:i+n]; !slices.Equal(got, want) {
				t.Fatalf("from entry %d on, the outcomes are %v, and were %v", i+1, got, want)
			}

			i += n
			if two.random.OneIn(10) { // it loses what was not flushed
				two.must(two.db.Close())
				two.open()
				viewing(t, two.db, func(v *View) { i = int(v.Applied().Index) })
			}
		}

		var a, b string
		for i, db := range []*DB{one.db, two.db} {
			viewing(t, db, func(v *View) {
				checkTallies(t, v)
				d, pending := digestOfRecords(t, v)
				list, _, err := v.Reviews(assertion.ReviewPending, assertion.Position{}, 1000)
				if err != nil || uint64(len(list)) != pending || v.Pending() != pending {
					t.Fatalf("pending %d list %d counter %d", pending, len(list), v.Pending())
				}
				if d.Sum() != v.Digest() {
					t.Fatal("digest differs from records")
				}
				s := remembered(t, v) + v.Digest().String()
				if i == 0 {
					a = s
				} else {
					b = s
				}
			})
		}
		if a != b {
			t.Fatal("differ:\n" + a + "\n---\n" + b)
		}
	})
}

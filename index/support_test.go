package index

import (
	"encoding/json"
	"fmt"
	"log/slog"
	"maps"
	"math"
	"slices"
	"testing"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/vfs"
	"pgregory.net/rapid"

	"github.com/stemedb/stemedb/assertion"
)

// drawStatement is a claim on one of few questions, by few agents on few sources, so
// that they meet in every way.
func drawStatement(t *rapid.T, earlier []assertion.Hash, now uint64) *assertion.Assertion {
	a := &assertion.Assertion{
		Subject: "s", Predicate: rapid.SampledFrom([]string{"p", "q"}).Draw(t, "predicate"),
		Object:      assertion.Number(float64(rapid.IntRange(0, 3).Draw(t, "value"))),
		Confidence:  rapid.SampledFrom([]float64{0, 0.1, 0.3, 0.7, 1}).Draw(t, "confidence"),
		SourceClass: rapid.SampledFrom(assertion.SourceClasses()[:3]).Draw(t, "class"),
		SourceHash:  assertion.Hash{byte(rapid.IntRange(1, 3).Draw(t, "source"))},
		Timestamp:   now - rapid.SampledFrom([]uint64{0, 1, 1000, 50_000_000}).Draw(t, "age") + rapid.SampledFrom([]uint64{0, 0, 0, 200}).Draw(t, "ahead"),
		Lifecycle:   rapid.SampledFrom([]assertion.Lifecycle{assertion.Proposed, assertion.Proposed, assertion.Proposed, assertion.Rejected}).Draw(t, "stage"),
	}
	if len(earlier) > 0 && rapid.IntRange(0, 3).Draw(t, "derived") == 0 {
		a.DerivedFrom = []assertion.Hash{rapid.SampledFrom(earlier).Draw(t, "from")}
	}
	if rapid.IntRange(0, 40).Draw(t, "qualified") == 0 {
		a.SourceMetadata = json.RawMessage(`{"valid_until":"2024"}`)
	}
	for _, k := range rapid.SliceOfNDistinct(rapid.IntRange(0, 3), 1, 2, rapid.ID).Draw(t, "signers") {
		signBy(a, k)
	}
	return a
}

// The sums equal the plain count, whatever claims come, are co-signed, hidden and
// shown again, whatever sources are retracted, and whichever values count as one.
func TestSupportEqualsThePlainCount(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		options := Options{FS: vfs.NewMem(), MemTableBytes: 1 << 20, Logger: slog.New(slog.DiscardHandler)}
		db, err := Open("db", options)
		if err != nil {
			t.Fatal(err)
		}
		defer func() { db.Close() }()
		var hashes []assertion.Hash
		var claims []*assertion.Assertion
		log, now := uint64(0), uint64(testNow)
		put := func(b *Batch, e assertion.Entry) {
			log++
			now += rapid.SampledFrom([]uint64{0, 1, 1_000_000}).Draw(t, "pause")
			o := operation{e: e, c: assertion.Commit{Position: assertion.Position{Index: log}, At: now}}
			applyOne(t, b, o)
		}
		// Questions that begin after the raise have an inline list, for as long as their claims are few and plain.
		raisedIn, plainFor := rapid.SampledFrom([]int{0, 0, 1, 99}).Draw(t, "raised"), rapid.IntRange(0, 6).Draw(t, "plain batches")
		for batch := range rapid.IntRange(1, 6).Draw(t, "batches") {
			b, err := db.NewBatch()
			if err == nil && batch == raisedIn {
				err = b.RaiseFormat(inlineFormat)
			}
			if err != nil {
				t.Fatal(err)
			}
			for range rapid.IntRange(1, 24).Draw(t, "entries") {
				kind := rapid.IntRange(0, 9).Draw(t, "kind")
				switch {
				case batch < plainFor && kind != 0 && kind != 2:
					a := drawStatement(t, nil, now)
					a.Signatures = a.Signatures[:1]
					put(b, a)
					hashes, claims = append(hashes, a.ContentHash()), append(claims, a)
				case kind == 0 && len(claims) > 0: // another stage
					of := rapid.IntRange(0, len(claims)-1).Draw(t, "of")
					a := *claims[of]
					a.ParentHash, a.DerivedFrom, a.SourceMetadata = &hashes[of], nil, nil
					a.Lifecycle, a.Timestamp = rapid.SampledFrom([]assertion.Lifecycle{assertion.Approved, assertion.Rejected}).Draw(t, "to"), a.Timestamp+log
					put(b, &a)
				case kind == 1 && len(claims) > 0: // another signer
					a := *rapid.SampledFrom(claims).Draw(t, "cosigned")
					a.Signatures = nil
					signBy(&a, rapid.IntRange(0, 4).Draw(t, "cosigner"))
					put(b, &a)
				case kind == 2:
					put(b, &assertion.SourceStatus{Source: assertion.Hash{byte(rapid.IntRange(1, 3).Draw(t, "source"))}, Retracted: rapid.Bool().Draw(t, "retracted"), Reason: fmt.Sprint(log)})
				default:
					a := drawStatement(t, hashes, now)
					if rapid.IntRange(0, 5).Draw(t, "first") == 0 { // what it is derived from comes after it, in one entry
						from := drawStatement(t, nil, now)
						a.DerivedFrom = []assertion.Hash{from.ContentHash()}
						put(b, a)
						at := assertion.Commit{Position: assertion.Position{Index: log, Offset: 1}, At: now}
						if _, err := b.Assert(from, from.ContentHash(), at, assertion.Admission{}); err != nil {
							t.Fatal(err)
						}
						hashes, claims = append(hashes, from.ContentHash()), append(claims, from)
					} else {
						put(b, a)
					}
					hashes, claims = append(hashes, a.ContentHash()), append(claims, a)
				}
			}
			if err := b.Commit(); err != nil {
				t.Fatal(err)
			}
			if err := b.Close(); err != nil {
				t.Fatal(err)
			}
		}
		derived := slices.ContainsFunc(claims, func(a *assertion.Assertion) bool { return len(a.DerivedFrom) > 0 })
		checkSupport(t, db, now, derived)
		if rapid.Bool().Draw(t, "reopened") {
			if rapid.Bool().Draw(t, "forgotten") { // as if an earlier version had written meanwhile
				if err := db.db.Delete(keySupport, pebble.NoSync); err != nil {
					t.Fatal(err)
				}
			}
			if err := db.Flush(); err != nil {
				t.Fatal(err)
			}
			if err := db.Close(); err != nil {
				t.Fatal(err)
			}
			if db, err = Open("db", options); err != nil {
				t.Fatal(err)
			}
			checkSupport(t, db, now, derived)
		}
	})
}

// byFirstKeys returns a claim as if each agent had signed with its first key, since assertion.Count knows no successions.
func byFirstKeys(c *assertion.Claim) *assertion.Claim {
	same := *c
	same.Signatures = slices.Clone(c.Signatures)
	for i := range same.Signatures {
		same.Signatures[i].AgentID, _ = c.Voice(i)
	}
	return &same
}

// needsScan reports whether a claim may keep the sums of its question from answering at a time.
func needsScan(c *assertion.Claim, at uint64) bool {
	return c.Imported || c.Qualified() && c.Qualifiers().HoldsAt(at) || c.ReportsEnd()
}

// checkSupport holds the sums of every question against the plain count. They need not
// answer where claims are derived and sources retracted.
func checkSupport(t *rapid.T, db *DB, now uint64, derived bool) {
	viewing(t, db, func(v *View) {
		for _, predicate := range []string{"p", "q"} {
			var visible []*assertion.Claim
			it := v.Scan(assertion.Filter{Subject: "s", Predicate: predicate, Retracted: true})
			at := now + rapid.Uint64Range(0, 100_000_000).Draw(t, "later")
			special, elsewhen := v.recounting(), 0
			for it.Next() {
				c := it.Claim()
				special = special || derived && c.SourceRetracted || needsScan(c, at)
				if !c.SourceRetracted && !c.Qualified() {
					visible = append(visible, byFirstKeys(c))
				} else if !c.SourceRetracted {
					elsewhen++
				}
			}
			if err := it.Close(); err != nil {
				t.Fatal(err)
			}
			if len(visible) > 0 {
				checkOtherClaims(t, v, &visible[0].Assertion)
			}
			for _, many := range []bool{false, true} {
				for _, decay := range []assertion.Decay{{}, assertion.NoDecay()} {
					for _, join := range []func([]assertion.ValueTally) []int{nil, joinHalves} {
						how := assertion.Counting{Many: many, Decay: decay, Join: join}
						got, ok, err := v.Support("s", predicate, at, how)
						if err != nil {
							t.Fatal(err)
						}
						if !ok {
							if !special {
								t.Fatalf("%s: no sums", predicate)
							}
							continue
						}
						if got.Elsewhen != elsewhen {
							t.Fatalf("%s: %d claims hold at other times, want %d", predicate, got.Elsewhen, elsewhen)
						}
						if diff := countDiff(got, assertion.Count("s", predicate, visible, at, how)); diff != "" {
							t.Fatalf("%s, many %v, decay %v, joined %v: %s", predicate, many, decay, join != nil, diff)
						}
					}
				}
			}
		}
	})
}

// joinHalves lets values below 2 count as one, and those from 2 on.
func joinHalves(values []assertion.ValueTally) []int {
	positions, first := make([]int, len(values)), map[bool]int{}
	for i := range values {
		n, _ := values[i].Object.Number()
		if at, ok := first[n < 2]; ok {
			positions[i] = at
		} else {
			first[n < 2], positions[i] = i, i
		}
	}
	return positions
}

func countDiff(got, want *assertion.Tally) string {
	if diff := tallyDiff(got, want); diff != "" {
		return diff
	}
	for i := range got.Values {
		g, w := &got.Values[i], &want.Values[i]
		if g.Keys != w.Keys {
			return fmt.Sprintf("value %v has %d keys, want %d", g.Object, g.Keys, w.Keys)
		}
		for tier := range g.Tiers {
			if a, b := g.Tiers[tier].Stated, w.Tiers[tier].Stated; math.Abs(a-b) > 1e-9*b {
				return fmt.Sprintf("value %v tier %d: stated %v, want %v", g.Object, tier, a, b)
			}
		}
	}
	if !maps.EqualFunc(got.Others, want.Others, slices.Equal) {
		return fmt.Sprintf("joined %v, want %v", got.Others, want.Others)
	}
	return ""
}

package index

import (
	"errors"
	"math"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/tests/testkit/suite"
	"github.com/stemedb/stemedb/tests/testkit/wait"
)

// oneOfEachKind returns entries that bear on as much as they can of an index in which one key has
// signed every claim, on one source, one predicate and four subjects.
func oneOfEachKind(claim func(i int) *assertion.Assertion) []assertion.Entry {
	key, other, source, value := testSigningKeys[0], testSigningKeys[1], claim(0).SourceHash, assertion.Number(1)
	hash := func(i int) assertion.Hash { return claim(i).ContentHash() }
	cosigned := claim(1)
	cosigned.Signatures = nil
	cosigned.Sign(other, testNow)
	vote, epoch := &assertion.Vote{AssertionHash: hash(0), Weight: 1}, &assertion.Epoch{Name: "e"}
	endorsement := &assertion.Endorsement{Endorsed: assertion.AgentOf(other), Weight: 1}
	step := &assertion.ImportStep{Source: source, Action: assertion.ImportAdded, Hashes: []assertion.Hash{hash(2)}}
	for _, e := range []interface{ Sign(assertion.PrivateKey) }{vote, epoch, endorsement, step} {
		e.Sign(key)
	}
	succession := &assertion.Succession{}
	succession.Sign(other, key)
	return []assertion.Entry{
		claim(-1), cosigned, vote, epoch, endorsement, step, supersede(0, claim(3), assertion.Retracts, testNow),
		&assertion.Correction{Claim: claim(-2), Supersessions: []*assertion.Supersession{supersede(0, claim(4), assertion.Retracts, testNow)}},
		&assertion.Transaction{Claims: []*assertion.Assertion{claim(-3)}, Admissions: make([]assertion.Admission, 1)},
		&assertion.Source{Hash: source, Title: "t"}, &assertion.SourceStatus{Source: source, Retracted: true, Reason: "r"},
		&assertion.Alias{Name: claim(0).Subject, Canonical: claim(1).Subject}, &assertion.Schema{Name: "worth", Aliases: []string{"value"}},
		&assertion.Label{Subject: claim(0).Subject, Predicate: "value", Object: value}, &assertion.Seeds{Agents: []assertion.AgentID{assertion.AgentOf(key)}},
		&assertion.NodeKey{NodeID: "n"}, &assertion.Computed{Of: assertion.KindTrust, Data: []byte{1}}, &assertion.Computed{Of: assertion.KindTruth, Data: []byte{1}},
		&assertion.Clock{}, &assertion.APIKey{ID: "k", Revision: 1}, &assertion.QuarantineReview{Claim: hash(5), Approved: true},
		&assertion.Settlement{Subject: claim(0).Subject, Predicate: "value", Value: &value, Reason: "r"},
		&assertion.Settlements{Reason: "r", Decisions: make([]assertion.ConditionalSettlement, 1)},
		&assertion.Erasure{ID: "1", Reason: "r", Claims: []assertion.Hash{hash(6)}}, assertion.TombstoneOf(&assertion.Vote{Weight: 0.5}),
		&assertion.SignOut{Identity: "k", Through: 1}, &assertion.AuditEvent{ID: "a"}, &assertion.Publication{Stage: assertion.Hash{9}, Action: assertion.Publish},
		&assertion.Expiry{Seconds: 10}, &assertion.Horizon{Index: 1},
		succession, &assertion.Revocation{AgentID: assertion.AgentOf(key), After: &assertion.LogPoint{}},
	}
}

// entryCost is how many keys a log entry wrote, and how many blocks of keys it read.
type entryCost struct{ written, read int64 }

// costsOfEntries returns the greatest cost of each kind of entry in an index of n claims. Under the
// kind 0 it has that of the slices.
func costsOfEntries(t *testing.T, n int) map[assertion.Kind]entryCost {
	claim := func(i int) *assertion.Assertion {
		a := plain(i + 3)
		a.Subject = []string{"a", "b", "c", "d"}[(i+6)%4] // so that the questions have sums at either size
		a.SourceHash, a.Signatures[0].AgentID = assertion.Hash{7}, assertion.AgentOf(testSigningKeys[0])
		return a
	}
	db, found := newLedger(t).db, map[assertion.Kind]entryCost{}
	apply := func(kind assertion.Kind, do func(*Batch, assertion.Commit) error) (left cluster.Work) {
		b, err := db.NewBatch()
		if err != nil {
			t.Fatal(err)
		}
		defer b.Close()
		before, at := db.Metrics().BlockCache, cluster.Applied{Index: b.Applied().Index + 1, Term: 1, CommittedAt: testNow}
		b.SetApplied(at)
		err = do(b, assertion.Commit{Position: assertion.Position{Index: at.Index}, At: testNow})
		err = errors.Join(err, b.Commit())
		if err != nil {
			t.Fatalf("%s: %v", kind, err)
		}
		after := db.Metrics().BlockCache
		found[kind] = entryCost{max(found[kind].written, int64(b.writeOnly.Count()+b.readable.Count())), max(found[kind].read, after.Hits+after.Misses-before.Hits-before.Misses)}
		return b.Work()
	}
	apply(assertion.KindAdmitted, func(b *Batch, _ assertion.Commit) error { return b.RaiseFormat(SliceFormat) })
	fill(t, db, 1, n, 500, func(i int) *assertion.Assertion { return claim(i - 1) })
	for first := n; first < 2*n; first += 200 { // a stage that is as large as the index
		apply(assertion.KindAdmitted, func(b *Batch, c assertion.Commit) (err error) {
			for i := first; i < first+200 && err == nil; i++ {
				staged := assertion.Admitted{Entry: claim(i), Admission: assertion.Admission{Member: &assertion.Membership{Import: assertion.Hash{9}, Staged: true}}}
				whole, _ := assertion.AppendEntry(nil, &staged)
				c.Position.Offset = uint16(i - first)
				_, _, err = b.Stage(whole, c)
			}
			return err
		})
	}
	if err := db.Flush(); err != nil { // so that reads go through the cache of blocks
		t.Fatal(err)
	}
	if _, err := db.CompactFrom(t.Context(), nil, math.MaxUint64); err != nil {
		t.Fatal(err)
	}
	wait.For(t, "Pebble's compaction, whose reads would count too, has ended", func() bool {
		m := db.db.Metrics()
		return m.Levels[0].TablesCount == 0 && m.Compact.NumInProgress == 0
	})
	for i, e := range oneOfEachKind(claim) {
		kind, admission := e.Kind(), assertion.Admission{Authority: "ops"}
		if i == 1 {
			kind = assertion.KindCosignature
		}
		left := apply(kind, func(b *Batch, c assertion.Commit) (err error) {
			record, _ := e.MarshalBinary()
			switch e := e.(type) {
			case *assertion.Assertion:
				_, _, err = b.AssertRecord(record, c, admission)
			case *assertion.Correction:
				_, err = b.Correct(e, e.Claim.ContentHash(), c, admission)
			case *assertion.Transaction:
				e.Checked = c.Index - 3
				_, _, err = b.Transact(e, c)
			case *assertion.Settlements:
				_, _, _, err = b.Settle(e, c, admission)
			default:
				_, _, err = b.Put(e, record, c, admission)
			}
			return err
		})
		if left.Jobs > 0 != LeavesJob(e) {
			t.Errorf("a %s has left %d jobs", kind, left.Jobs)
		}
		for left.Jobs > 0 {
			left = apply(0, func(b *Batch, _ assertion.Commit) error { return b.Slice(SliceSteps / 8) })
		}
	}
	return found
}

// No entry of the log costs more because the index holds more. The allowance for reads is that for
// the deeper indexes of larger tables.
func TestCostOfAnEntryDoesNotGrow(t *testing.T) {
	suite.System(t, suite.Slow)
	small, large := costsOfEntries(t, 400), costsOfEntries(t, 4000)
	for kind := assertion.Kind(0); kind == 0 || kind.String()[0] != 'K'; kind++ {
		few, tried := small[kind]
		many := large[kind]
		if !tried {
			t.Errorf("oneOfEachKind lacks a %s", kind)
		} else if many.written > 2*few.written+16 || many.read > 4*few.read+64 {
			t.Errorf("%s: %+v among 4,000 claims, and %+v among 400", kind, many, few)
		}
	}
}

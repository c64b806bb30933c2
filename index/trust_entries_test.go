package index

import (
	"errors"
	"math"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
)

func TestTheNewestVoteAndEndorsementOfALineCounts(t *testing.T) {
	s, claim := newLedger(t), stating(3, "a", "p", "1")
	s.store(claim)
	for _, c := range []struct {
		signer int
		at     uint64
	}{{ann, 20}, {ann, 10}, {bob, 5}, {annsSuccessor, 15}} { // the votes are in the entries 2, 4, 6 and 8
		s.store(&assertion.Vote{AssertionHash: claim.ContentHash(), AgentID: agentNumber(c.signer), Weight: 1, Timestamp: c.at},
			&assertion.Endorsement{AgentID: agentNumber(c.signer), Endorsed: agentNumber(3), Weight: 1, Timestamp: c.at})
	}
	votes := func(until uint64) string { return sortedIndexes(s.viewAt(0).Votes(claim.ContentHash(), until)) }
	endorsements := func(by *assertion.AgentID) string { return sortedIndexes(s.viewAt(0).Endorsements(by)) }
	expect(t, votes(math.MaxUint64), "[2 6 8]")
	expect(t, votes(10), "[4 6]")
	expect(t, endorsements(nil), "[3 7 9]")
	expect(t, endorsements(new(agentNumber(ann))), "[3]")

	s = newLedger(t)
	vote := func(signer int, at uint64) assertion.Entry {
		return &assertion.Vote{AssertionHash: claim.ContentHash(), AgentID: agentNumber(signer), Weight: 1, Timestamp: at}
	}
	s.store(claim, vote(ann, 20), vote(bob, 5), &assertion.Endorsement{AgentID: agentNumber(ann), Endorsed: agentNumber(3), Weight: 1, Timestamp: 20},
		annsSuccession(),
		vote(annsSuccessor, 15), vote(annsSuccessor, 20), vote(annsSuccessor, 25))
	expect(t, sortedIndexes(s.viewAt(6).Votes(claim.ContentHash(), math.MaxUint64)), "[2 3]")
	expect(t, votes(20), "[3 7]") // of two with the same time, the later in the log
	expect(t, votes(25), "[3 8]")
	expect(t, endorsements(new(agentNumber(annsSuccessor))), "[4]")
}

func TestLabelsSeedsAndComputedResults(t *testing.T) {
	s := newLedger(t)
	v := s.viewAt(0)
	expect(t, printed(v.NewestTrustChange()), printed(assertion.Position{}))
	expect(t, printed(v.Seeds()), "<nil> false")
	expect(t, printed(v.ComputedAt(assertion.KindTruth)), printed(assertion.Position{}, false))

	label := func(subject, predicate, value string, removed bool) *assertion.Label {
		return &assertion.Label{Subject: subject, Predicate: predicate, Object: assertion.Text(value), Removed: removed}
	}
	seeds := func(k int) *assertion.Seeds { return &assertion.Seeds{Agents: []assertion.AgentID{agentNumber(k)}} }
	s.store(label("a", "p", "1", false), label("a", "q", "1", false), label("b", "q", "1", false), label("a", "p", "2", false), label("c", "p", "1", false),
		label("c", "p", "1", true), seeds(ann), seeds(bob),
		&assertion.Computed{Of: assertion.KindTruth, Index: 1, Data: []byte("old")}, &assertion.Computed{Of: assertion.KindTruth, Index: 2, Data: []byte("new")},
		&assertion.NodeKey{NodeID: "n2", Key: agentNumber(0)}, &assertion.NodeKey{NodeID: "n1", Key: agentNumber(1)}, &assertion.NodeKey{NodeID: "n2", Key: agentNumber(2)})
	v = s.viewAt(0)
	expect(t, logIndexes(v.Labels()), "[4 2 3]")
	expect(t, printed(v.Seeds()), printed(seeds(bob), true))
	expect(t, printed(v.NewestTrustChange()), printed(assertion.Position{Index: 8}))
	expect(t, logIndexes(v.NodeKeys()), "[12 11 13]")
	for known, want := range map[uint64]string{0: "10 true", 9: "9 true"} {
		result, found, err := s.viewAt(known).Computed(assertion.KindTruth)
		expect(t, printed(result.Commit.Index, found, err), want)
	}
	_, found, err := s.viewAt(8).Computed(assertion.KindTruth)
	expect(t, printed(found, err), "false")
	expect(t, printed(s.viewAt(8).ComputedAt(assertion.KindTruth)), printed(assertion.Position{Index: 10}, true))

	expect(t, printed(v.HasEntryOn(label("c", "p", "other", false))), "true")
	expect(t, printed(v.HasEntryOn(label("c", "q", "1", false))), "false")
}

func TestOnlyItsOwnAgentSupersedesAnEpoch(t *testing.T) {
	s := newLedger(t)
	first := &assertion.Epoch{Name: "first", AgentID: agentNumber(ann)}
	after := func(signer int, older assertion.Hash, kind assertion.SupersessionType, at uint64) *assertion.Epoch {
		return &assertion.Epoch{Name: "later", AgentID: agentNumber(signer), Supersedes: &older, SupersessionType: kind, Timestamp: at}
	}
	step := importStep(ann, 1, assertion.ImportAdded, 0)
	second := after(ann, first.Hash(), assertion.Retracts, 20)
	s.store(first, step, after(ann, first.Hash(), assertion.Refines, 10), second, after(ann, first.Hash(), assertion.Retracts, 30))
	expect(t, printed(s.put(after(bob, first.Hash(), assertion.Retracts, 1), "")), printed(cluster.NotOwner))
	expect(t, printed(s.put(after(ann, assertion.Hash{1}, assertion.Retracts, 1), "")), printed(cluster.TargetNotFound))
	expect(t, printed(s.put(after(ann, step.Hash(), assertion.Retracts, 1), "")), printed(cluster.TargetNotFound))

	v := s.viewAt(0)
	expect(t, printed(v.SupersededEpochs(19)), "map[]")
	for _, until := range []uint64{20, 30} {
		expect(t, printed(v.SupersededEpochs(until)), printed(map[assertion.Hash]assertion.Hash{first.Hash(): second.Hash()}))
	}
	epoch, err := v.Epoch(second.Hash())
	expect(t, printed(epoch.Entry.Timestamp, epoch.Commit.Index, err), "20 4")
	for _, h := range []assertion.Hash{{1}, step.Hash()} {
		if _, err := v.Epoch(h); !errors.Is(err, cluster.ErrNotFound) {
			t.Errorf("a hash of no epoch gives %v", err)
		}
	}
}

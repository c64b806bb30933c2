package exports

import (
	"slices"
	"testing"

	"github.com/stemedb/stemedb/api/export"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
)

func TestAVoidTransitionEndsItsBatch(t *testing.T) {
	transition := claimtest.Claim(1)
	transition.ParentHash = &assertion.Hash{1}
	records := []export.Record{{Entry: transition}, {Entry: claimtest.Claim(2)}, {Entry: transition}}
	s := &run{contents: &contents{deferred: &deferredRecords{void: map[assertion.Voided]bool{}, voidSigned: map[assertion.Hash]bool{}}}}
	var ends []bool
	for i := range records {
		r := &records[i]
		r.Hash = assertion.Hash{byte(i)}
		s.deferred.void[assertion.Voided{Hash: r.Hash, AgentID: assertion.Signers(r.Entry)[0]}] = i < 2
		ends = append(ends, s.mayNeedSecondTry(r))
	}
	if !slices.Equal(ends, []bool{true, false, false}) {
		t.Errorf("a void transition, a void claim and a valid transition end their batches: %v", ends)
	}
}

func TestEndorsementsOfOneAgentShareAWorker(t *testing.T) {
	before := &assertion.Endorsement{AgentID: assertion.AgentID{1}, Endorsed: assertion.AgentID{7}}
	after := &assertion.Endorsement{AgentID: assertion.AgentID{2}, Endorsed: assertion.AgentID{7}}
	if workerFor(before, 4) != workerFor(after, 4) {
		t.Error("an endorsement by a key's successor can overtake the one by the key")
	}
}

func TestRecordsAboutDifferentThingsAreSpreadOverTheWorkers(t *testing.T) {
	about := assertion.Hash{7}
	for _, e := range []assertion.Entry{
		&assertion.Vote{AssertionHash: about}, &assertion.Supersession{Superseded: about}, &assertion.Endorsement{Endorsed: assertion.AgentID(about)}, &assertion.Source{Hash: about},
	} {
		if got := workerFor(e, 4); got != 3 {
			t.Errorf("a %s goes to worker %d", e.Kind(), got)
		}
	}
}

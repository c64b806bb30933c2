package node

import (
	"slices"
	"sync/atomic"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index"
	"github.com/stemedb/stemedb/internal/cluster"
)

// spaceGate refuses writes while handoverWatch finds too little disk space for them.
type spaceGate struct {
	noSpace atomic.Pointer[error]
}

// refusesForSpace is what writes are refused with for want of space, nil if they
// are not.
func (g *spaceGate) refusesForSpace() error {
	if refusal := g.noSpace.Load(); refusal != nil {
		return *refusal
	}
	return nil
}

// checkSpace refuses records that are not to be written for want of space, with
// ErrDiskSpace.
func (g *spaceGate) checkSpace(records [][]byte) error {
	refusal := g.refusesForSpace()
	if refusal == nil || allowedOnLowSpace(records) {
		return nil
	}
	return refusal
}

// allowedOnLowSpace tells whether all records are written even if little space is free.
func allowedOnLowSpace(records [][]byte) bool {
	return !slices.ContainsFunc(records, addsData)
}

// addsData is the rule for a low disk. Such a disk refuses what adds to the data, and takes the small
// entries with which an operator stays in control of it. A record that cannot be read is refused.
func addsData(record []byte) bool {
	if len(record) == 0 {
		return true
	}
	kind, inner, _, err := assertion.OpenEntry(record)
	if err != nil {
		return true
	}

	switch kind {
	case assertion.KindAPIKey, assertion.KindSignOut, assertion.KindSuccession, assertion.KindRevocation:
		return false // they say who may act, and a leaked key cannot wait for space
	case assertion.KindErasure, assertion.KindExpiry, assertion.KindSourceStatus, assertion.KindDecision:
		return false // they remove data, or say whether answers use it
	case assertion.KindNodeKey, assertion.KindClock, assertion.KindAct:
		return false // the cluster needs them to run, and to account for the others
	case assertion.KindPublication: // an erasure may have to discard a stage
		var p assertion.Publication
		return p.UnmarshalBinary(inner) != nil || p.Action != assertion.Discard || len(p.Bases) > 0
	default:
		return true
	}
}

// jobsOnlyAddData applies that rule to the unfinished jobs of a state. They run in order, so a
// publication waits for space only if no revocation or discarded stage waits behind it.
func jobsOnlyAddData(view *index.View) (bool, error) {
	stages, err := view.Unfinished()
	if err != nil {
		return false, err
	}

	publishing := slices.DeleteFunc(stages, func(s *cluster.Stage) bool { return s.State != cluster.Publishing })
	return uint64(len(publishing)) == view.Work().Jobs, nil
}

// setRefusal says what writes are refused with from now on. With nil they are taken.
func (g *spaceGate) setRefusal(refusal error) { g.noSpace.Store(&refusal) }

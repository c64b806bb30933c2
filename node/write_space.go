package node

import (
	"sync/atomic"

	"github.com/stemedb/stemedb/assertion"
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

// allowedOnLowSpace tells whether all records are such as are written even if little space is
// free, for they take little and are needed all the same: API keys (one may have
// to be revoked) and sign-outs, the status of sources and reviews (answers may
// have to leave something out), node keys, and the time that past states need.
func allowedOnLowSpace(records [][]byte) bool {
	for _, record := range records {
		if len(record) == 0 {
			return false
		}
		kind, inner, _, err := assertion.OpenEntry(record)
		if err != nil {
			return false
		}
		switch kind {
		case assertion.KindAPIKey, assertion.KindNodeKey, assertion.KindClock, assertion.KindSourceStatus, assertion.KindDecision, assertion.KindErasure,
			assertion.KindAct, assertion.KindSignOut:
		case assertion.KindPublication: // an erasure may have to discard a stage
			if p := new(assertion.Publication); p.UnmarshalBinary(inner) != nil || p.Action != assertion.Discard || len(p.Bases) > 0 {
				return false
			}
		default:
			return false
		}
	}
	return true
}

// setRefusal says what writes are refused with from now on. With nil they are taken.
func (g *spaceGate) setRefusal(refusal error) { g.noSpace.Store(&refusal) }

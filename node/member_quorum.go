package node

import (
	"fmt"
	"slices"

	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/node/identity"
)

// memberState is one member as the guards of membership changes see it.
type memberState struct {
	id     string
	voter  bool
	live   bool // it answers raft's heartbeats
	leader bool
}

// quorumGuard refuses a change of the voters after which the live ones could not
// commit anything: raft commits the change itself by the new majority. after are
// the members as they would be. No voter at all is refused even where force is
// set.
func quorumGuard(after []memberState, what string, force bool) error {
	voters := 0
	live := 0
	var dead []string
	for _, s := range after {
		switch {
		case !s.voter:
		case s.live:
			voters++
			live++
		default:
			voters++
			dead = append(dead, identity.NameOf(s.id))
		}
	}
	need := voters/2 + 1
	switch {
	case voters == 0:
		return fmt.Errorf("%w: %s would leave no voter", cluster.ErrQuorumAtRisk, what)
	case live < need && !force:
		return fmt.Errorf("%w: after %s there would be %d voters, of which %d must answer, and %d do (not %v): bring the others back, or remove those that are gone for good, first", cluster.ErrQuorumAtRisk, what, voters, need, live, dead)
	}
	return nil
}

// unlessForced is for the refusal of a precaution about a member, and drops it if the request has force. The
// refusal offers force only if the member answers, since one that does not can neither vote nor lead.
func unlessForced(req MemberRequest, refusal error, answers bool) error {
	switch {
	case refusal == nil || req.Force:
		return nil
	case answers:
		return fmt.Errorf("%w; force skips this precaution", refusal)
	default:
		return refusal
	}
}

// without returns the members but one.
func without(members []memberState, id string) []memberState {
	return slices.DeleteFunc(slices.Clone(members), func(s memberState) bool { return s.id == id })
}

// withSuffrage returns the members with the suffrage of one changed.
func withSuffrage(members []memberState, id string, voter bool) []memberState {
	changed := slices.Clone(members)
	for i := range changed {
		if changed[i].id == id {
			changed[i].voter = voter
		}
	}
	return changed
}

package quorum

import (
	"fmt"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/node/health"
)

// Member is what the leader knows of one member.
type Member struct {
	ID, Name      string
	Voter, Leader bool
	// InContact says that the member answers the leader's heartbeats.
	InContact bool
	DiskLow   bool
	// Problem says why the member could not acknowledge a write now, or is empty. It completes a sentence that
	// begins with the member's name.
	Problem string
}

// Change gives one member a vote, or takes it away.
type Change struct {
	ID string
	// Voter says whether the member votes afterwards. It is false for a demotion and for a removal.
	Voter bool
	Force bool
	// What names the change in an error, as in "removing n2".
	What string
}

// After returns the members as they would be after the change. A removed member is among them as a non-voter.
func (c Change) After(members []Member) []Member {
	after := slices.Clone(members)
	for i := range after {
		if after[i].ID == c.ID {
			after[i].Voter = c.Voter
		}
	}

	return after
}

// CheckContact refuses a change after which no majority of the voters would answer heartbeats. It is the part of
// Check that needs no reports. The error is cluster.ErrQuorumAtRisk.
func CheckContact(members []Member, change Change) error {
	voters := votersAfter(members, change)
	if len(voters) == 0 {
		return fmt.Errorf("%w: %s would leave no voter", cluster.ErrQuorumAtRisk, change.What)
	}

	var silent []string
	for _, voter := range voters {
		if !voter.InContact {
			silent = append(silent, voter.Name)
		}
	}

	answering := len(voters) - len(silent)
	if change.Force || answering >= majorityOf(voters) {
		return nil
	}

	return fmt.Errorf("%w: after %s there would be %d voters, of which %d must answer, and %d do: "+
		"wait for %s, or first remove those that are gone for good",
		cluster.ErrQuorumAtRisk, change.What, len(voters), majorityOf(voters), answering, strings.Join(silent, " or "))
}

// Check applies the whole rule. The error is cluster.ErrQuorumAtRisk, and names the voters to wait for.
func Check(members []Member, change Change) error {
	if err := CheckContact(members, change); err != nil {
		return err
	}

	at := slices.IndexFunc(members, func(m Member) bool { return m.ID == change.ID })
	if change.Force || at < 0 {
		return nil
	}

	changed := members[at]
	dropsSilentVoter := !changed.InContact && !change.Voter
	if dropsSilentVoter || changed.Voter == change.Voter {
		return nil
	}

	voters := votersAfter(members, change)

	// Waiting frees no space, and a node with a larger disk must be able to join voters that are all low.
	needsSpace := !change.Voter && !changed.DiskLow

	var names, problems []string
	for _, voter := range voters {
		if problem := problemOf(voter, needsSpace); problem != "" {
			names = append(names, voter.Name)
			problems = append(problems, voter.Name+" "+problem)
		}
	}

	able := len(voters) - len(problems)
	if able >= majorityOf(voters) {
		return nil
	}

	return fmt.Errorf("%w: after %s, %d of %d voters must acknowledge each write, but %s: wait for %s, and try again",
		cluster.ErrQuorumAtRisk, change.What, majorityOf(voters), len(voters), strings.Join(problems, ", and "), strings.Join(names, " or "))
}

// problemOf says why a voter does not count, or "" if it counts.
func problemOf(voter Member, needsSpace bool) string {
	switch {
	case voter.Leader:
		return ""
	case !voter.InContact:
		return health.Unreachable
	case voter.Problem != "":
		return voter.Problem
	case voter.DiskLow && needsSpace:
		return health.DiskLow
	default:
		return ""
	}
}

func votersAfter(members []Member, change Change) []Member {
	return slices.DeleteFunc(change.After(members), func(m Member) bool { return !m.Voter })
}

func majorityOf(voters []Member) int { return len(voters)/2 + 1 }

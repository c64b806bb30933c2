package health

import (
	"strings"
	"time"

	"github.com/stemedb/stemedb/internal/cluster"
)

// Why the cluster cannot count on a member. Each completes a sentence that begins with the
// member's name.
const (
	Unreachable    = "does not answer"
	Unreported     = "has not reported how far it is"
	Behind         = "has not caught up with the leader"
	Recovering     = "is recovering"
	OldFormat      = "serves no data until the command format is raised; its /readyz says how"
	Stopping       = "is stopping"
	Barred         = "was removed, or has another history than the cluster"
	DiskTrouble    = "has a disk that hangs or fails"
	DiskLow        = "is low on disk space"
	CannotCommit   = "leads, but cannot commit writes"
	CannotReach    = "could not take part in an election, because it cannot reach the node-to-node port of "
	CannotBeCalled = "could not take part in an election, because its node-to-node port cannot be reached by "
)

// Member is what is known of one member.
type Member struct {
	Voter, Leader bool
	// Answers says that the member is in contact with the leader.
	Answers  bool
	Standing cluster.SelfReport
	DiskLow  bool
}

// Problem says why the member could not acknowledge a write soon, or "" if it is healthy. limit is
// the greatest lag that is allowed.
func (m Member) Problem(limit time.Duration) string {
	switch {
	case !m.Answers:
		return Unreachable
	case !m.Standing.Measured:
		return Unreported
	case m.Standing.Problem != "":
		return m.Standing.Problem
	case m.Standing.Lag > limit:
		return Behind
	case m.DiskLow:
		return DiskLow
	default:
		return ""
	}
}

// ReplicationProblem is Problem without the reasons that let a member go on storing the leader's entries: little
// disk space, an old format, and broken links that only an election would need. Removing another member may be
// what ends those.
func (m Member) ReplicationProblem(limit time.Duration) string {
	m.DiskLow = false

	reported := m.Standing.Problem
	if reported == OldFormat || strings.HasPrefix(reported, CannotReach) || strings.HasPrefix(reported, CannotBeCalled) {
		m.Standing.Problem = ""
	}

	return m.Problem(limit)
}

// Judge reports whether all members are healthy, and how many voters may be lost while writes
// go on. Nothing may be lost under a leader that has a problem itself.
func Judge(members []Member, limit time.Duration) (healthy bool, tolerance int) {
	healthy = true
	voters, healthyVoters, led := 0, 0, false
	for _, m := range members {
		well := m.Problem(limit) == ""
		healthy = healthy && well
		led = led || m.Leader && well
		if m.Voter {
			voters++
		}
		if m.Voter && well {
			healthyVoters++
		}
	}
	if !led {
		return false, 0
	}
	return healthy, max(healthyVoters-(voters/2+1), 0)
}

// ServesMajority reports whether the leader commits its writes, and a majority of the voters says that it gets
// read indexes in time.
func ServesMajority(members []Member, limit time.Duration) bool {
	voters := 0
	served := 0
	for _, m := range members {
		if m.Leader && m.Standing.Problem == CannotCommit {
			return false
		}
		if !m.Voter {
			continue
		}
		voters++
		if m.Standing.Measured && m.Standing.Problem != Behind && m.Standing.Lag <= limit {
			served++
		}
	}
	return served > voters/2
}

package health

import (
	"slices"

	"github.com/stemedb/stemedb/internal/cluster"
)

// Reach is what one member knows of the new connections that the voters can open to each other. Two voters are
// linked if each can open one to the other. A voter is isolated if it is not linked with enough others to make a
// majority. Members are named by their ids.
type Reach struct {
	Self   string
	Voters []string
	// Failing are the voters to which this member's last attempt to connect has failed.
	Failing []string
	// Reports are what the other voters have recently said.
	Reports map[string]cluster.LinkReport
}

// Report is what this member tells the others.
func (r Reach) Report() cluster.LinkReport {
	report := cluster.LinkReport{Failing: r.Failing}
	for _, id := range r.Voters {
		if id != r.Self && !slices.Contains(r.Failing, id) && !r.cannotCallSelf(id) {
			report.Linked = append(report.Linked, id)
		}
	}
	return report
}

// Isolated reports whether this member is isolated.
func (r Reach) Isolated() bool { return !r.isMajority(append(r.Report().Linked, r.Self)) }

// OthersAreMajority reports whether another voter is linked with a majority that does not include this member.
func (r Reach) OthersAreMajority() bool {
	for id, report := range r.Reports {
		linked := slices.DeleteFunc(slices.Clone(report.Linked), func(other string) bool { return other == r.Self })
		if slices.Contains(r.Voters, id) && r.isMajority(append(linked, id)) {
			return true
		}
	}
	return false
}

// AtFault reports whether the link with another voter is broken, and this member counts as unhealthy for that. At
// least one end of each broken link does, so the healthy voters are all linked. It is the end that is isolated, or
// else the one that cannot connect. One broken node therefore does not make the others unhealthy.
func (r Reach) AtFault(other string) bool {
	failing := slices.Contains(r.Failing, other)
	if r.Isolated() {
		return failing || r.cannotCallSelf(other)
	}
	report, known := r.Reports[other]
	return failing && (!known || r.isMajority(append(slices.Clone(report.Linked), other)))
}

func (r Reach) cannotCallSelf(id string) bool { return slices.Contains(r.Reports[id].Failing, r.Self) }

func (r Reach) isMajority(members []string) bool {
	count := 0
	for _, id := range r.Voters {
		if slices.Contains(members, id) {
			count++
		}
	}
	return count > len(r.Voters)/2
}

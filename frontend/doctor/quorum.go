package doctor

import (
	"fmt"
	"math"
	"slices"
	"strings"

	v1 "github.com/stemedb/stemedb/api/v1"
)

// lagLimit is the lag in seconds beyond which a member is behind, where the node that reports
// on it has no judgement of the leader.
const lagLimit = 8

// Answers tells whether a member is running and connected. Raft's contact decides, and gossip
// only where that is unknown.
func Answers(m v1.Member) bool {
	if m.Reachable != nil {
		return *m.Reachable
	}
	return m.State == "alive"
}

// Problem says why the cluster cannot count on a member, in words that follow its name. It is ""
// for a healthy member.
func Problem(m v1.Member) string {
	switch {
	case m.Problem != "" || m.Suffrage == "none":
		return m.Problem
	case !Answers(m):
		return "does not answer"
	case m.Reachable != nil:
		return ""
	case m.Disk == "unavailable" || m.Disk == "low":
		return "has trouble with its disk"
	case m.Recovering || m.LagSeconds > lagLimit:
		return "has not caught up with the leader"
	default:
		return ""
	}
}

// A member measures its lag with a probe each second, so one that has applied the whole log reports up to a second.
// The report of another member may have waited for the next probe, and on a busy machine for a little longer.
const (
	probeAge  = 1.5
	reportAge = 3
)

// Behind tells whether a member's lag is more than the age of its last probe: it lacks entries of the log,
// or it has not been able to ask for a while.
func Behind(m v1.Member) bool {
	return m.LagSeconds > reportAge || m.LagEntries > 0 && m.LagSeconds > probeAge
}

// State is a member's state in one word.
func State(m v1.Member) string {
	switch {
	case !Answers(m) && m.State != "alive":
		return m.State
	case m.Recovering:
		return "recovering"
	case !Answers(m):
		return "unreachable"
	default:
		return "alive"
	}
}

// Role is a member's part in the cluster, in words for people.
func Role(m v1.Member) string {
	switch {
	case m.Leader:
		return "leader"
	case m.Suffrage == "voter":
		return "voter"
	case m.Suffrage == "nonvoter":
		return "non-voter"
	default:
		return "not a member"
	}
}

// Notes says in sentences what a member's State leaves out.
func Notes(m v1.Member) (notes []string) {
	if !Answers(m) {
		return nil
	}
	if m.State != "alive" {
		notes = append(notes, m.Node+" takes part in the cluster, but gossip does not reach it")
	}
	if m.ReportsMissing {
		notes = append(notes, m.Node+" "+ReportsMissing)
	}
	if Problem(m) != "" {
		notes = append(notes, m.Node+" "+Problem(m))
	}
	if m.Transfer != nil {
		notes = append(notes, m.Node+" "+transferText(m.Transfer))
	}
	return notes
}

// transferText says how far a transfer is, or why it fails, in words that follow the member's name.
func transferText(t *v1.Transfer) string {
	what := "the log"
	if t.Snapshot {
		what = "a snapshot"
	}
	switch {
	case t.Problem != "":
		return fmt.Sprintf("has trouble receiving %s from the leader: %s", what, t.Problem)
	case t.SizeBytes > 0:
		sent, size := float64(t.SentBytes), float64(t.SizeBytes)
		return fmt.Sprintf("is receiving %s from the leader: %s of %s (%.0f %%)", what, quantity(sent), quantity(size), math.Floor(100*sent/size))
	default:
		return fmt.Sprintf("is receiving %s from the leader", what)
	}
}

// transfer reports what the leader sends to a member that catches up.
func (d *Diagnosis) transfer(m v1.Member) {
	switch {
	case m.Transfer == nil || !Answers(m):
	case m.Transfer.Problem != "":
		d.add("transfer", m.Node, Fail, "remove the cause; the leader tries again by itself", "it %s", transferText(m.Transfer))
	default:
		d.add("transfer", m.Node, OK, "", "it %s", transferText(m.Transfer))
	}
}

// Quorum counts the voters that take part, all voters, and how many the cluster needs. A leader
// steps down when it loses contact with a majority, so there is a quorum while one is known.
func Quorum(c *v1.Cluster) (live, voters, need int) {
	for _, m := range c.Members {
		if m.Suffrage == "voter" {
			voters++
		}
		if takesPart(m) {
			live++
		}
	}
	need = voters/2 + 1
	if c.Leader != "" && voters > 0 {
		live = max(live, need)
	}
	return live, voters, need
}

// IsSingle tells whether the node that reports is the only member, so that no other can be missing.
func IsSingle(c *v1.Cluster) bool {
	members := slices.DeleteFunc(slices.Clone(c.Members), func(m v1.Member) bool { return m.Suffrage == "none" })
	return len(members) == 1 && members[0].Node == c.Node
}

// takesPart tells whether a member is a voter that counts for the quorum.
func takesPart(m v1.Member) bool {
	return m.Suffrage == "voter" && Answers(m) && m.Disk != "unavailable"
}

// quorum judges whether there is one, and how many voters may be lost. Only those count that
// could acknowledge a write soon. silent are voters that the cluster may not have missed yet.
func (d *Diagnosis) quorum(c *v1.Cluster, views []*v1.Cluster, silent []string) {
	live, voters, need := Quorum(c)
	healthy, led, notes := 0, false, ""
	for _, m := range c.Members {
		switch {
		case !takesPart(m) || slices.Contains(silent, m.Node):
		case Problem(m) != "":
			notes += fmt.Sprintf("; %s %s", m.Node, Problem(m))
		default:
			healthy++
			led = led || m.Node == c.Leader
		}
	}
	spare := 0
	if led {
		spare = max(healthy-need, 0)
	}
	single := IsSingle(c)
	verdict, fix := OK, ""
	switch {
	case single && healthy == 0:
		verdict, fix = Fail, "repair this node; docs/runbooks/member-unhealthy.md"
	case live < need:
		verdict, fix = Fail, "start the missing voters; if they are gone for good, docs/runbooks/quorum-lost.md"
		notes = "; the cluster waits. " + holdings(views)
	case live < voters:
		verdict = Fail
		fix = "start or repair the missing voters, or remove those that are gone for good"
	case notes != "":
		verdict = Fail
		fix = "stop no voter until `stemectl cluster wait` succeeds; docs/runbooks/member-unhealthy.md"
	case spare == 0 && live-len(silent) > need:
		verdict, fix = Warn, "stop no voter until `stemectl cluster wait` succeeds"
	case spare == 0 && len(silent) > 0:
		verdict, fix = Warn, "start the missing voters, or add nodes: three voters survive the loss of one"
	case spare == 0:
		verdict, fix = Warn, "add nodes if you need failover: three voters survive the loss of one"
	}
	if single {
		d.add("quorum", "", verdict, fix, "this is a single node, with no failover%s", notes)
		return
	}
	if len(silent) > 0 {
		live -= len(silent)
		notes += fmt.Sprintf("; %s did not answer here, but %s has not noticed a failure", strings.Join(silent, " and "), c.Node)
	}
	d.add("quorum", "", verdict, fix, "%d of %d voters answer, %d must: %d more may be lost%s", live, voters, need, spare, notes)
}

package doctor

import (
	"strings"
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
)

func TestTheStateOfAMemberAndTheNotesOnIt(t *testing.T) {
	yes, no := new(true), new(false)
	snapshot := &v1.Transfer{Snapshot: true, SentBytes: 1 << 20, SizeBytes: 4 << 20}
	for _, c := range []struct {
		member       v1.Member
		state, notes string
	}{
		{v1.Member{State: "alive", Reachable: yes}, "alive", ""},
		{v1.Member{State: "alive", Reachable: no}, "unreachable", ""},
		{v1.Member{State: "dead", Reachable: no, Transfer: snapshot}, "dead", ""},
		{v1.Member{State: "dead", Reachable: yes}, "alive", "n takes part in the cluster, but gossip does not reach it"},
		{v1.Member{State: "alive", Reachable: yes, Recovering: true, Problem: "is recovering"}, "recovering", "n is recovering"},
		{v1.Member{State: "alive", Reachable: yes, LagSeconds: 20}, "alive", ""}, // the node has a higher limit
		{v1.Member{State: "alive", Reachable: yes, Transfer: snapshot}, "alive", "n is receiving a snapshot from the leader: 1.0 MiB of 4.0 MiB (25 %)"},
		{v1.Member{State: "alive", Reachable: yes, Transfer: &v1.Transfer{}}, "alive", "n is receiving the log from the leader"},
		{v1.Member{State: "alive", Transfer: &v1.Transfer{Snapshot: true, Problem: "no room"}}, "alive", "n has trouble receiving a snapshot from the leader: no room"},
		// A node without a judgement of the leader reports these.
		{v1.Member{State: "left"}, "left", ""},
		{v1.Member{State: "alive", LagSeconds: 1, LagEntries: 5000}, "alive", ""},
		{v1.Member{State: "alive", LagSeconds: 20, LagEntries: 1}, "alive", "n has not caught up with the leader"},
		{v1.Member{State: "alive", Disk: "low"}, "alive", "n has trouble with its disk"},
	} {
		c.member.Node = "n"
		if state, notes := State(c.member), strings.Join(Notes(c.member), "; "); state != c.state || notes != c.notes {
			t.Errorf("%+v: %q with the notes %q", c.member, state, notes)
		}
	}
}

func TestOnlyHealthyVotersMayBeLost(t *testing.T) {
	yes, no := new(true), new(false)
	for what, c := range map[string]struct {
		change                 func(members []v1.Member)
		check, verdict, detail string
	}{
		"gossip has lost both followers": {func(m []v1.Member) {
			m[1].State, m[1].Reachable = "dead", yes
			m[2].State, m[2].Reachable = "dead", yes
		}, "quorum", OK, "3 of 3 voters answer, 2 must: 1 more"},
		"the same under a leader of 0.4": {func(m []v1.Member) { m[1].State, m[2].State = "dead", "dead" }, "quorum", Fail, "2 of 3 voters answer, 2 must: 0 more"},
		"only gossip reaches a follower": {func(m []v1.Member) { m[1].Reachable = no }, "quorum", Fail, "2 of 3 voters answer, 2 must: 0 more"},
		"a follower is behind":           {func(m []v1.Member) { m[1].Problem = "is behind" }, "quorum", Fail, "3 of 3 voters answer, 2 must: 0 more may be lost; n2 is behind"},
		"the leader cannot commit":       {func(m []v1.Member) { m[0].Problem = "is stuck" }, "quorum", Fail, "0 more may be lost; n1 is stuck"},
		"a transfer is under way":        {func(m []v1.Member) { m[1].Transfer = &v1.Transfer{SentBytes: 1, SizeBytes: 2} }, "transfer", OK, "50 %"},
		"a transfer fails":               {func(m []v1.Member) { m[1].Transfer = &v1.Transfer{Problem: "no room"} }, "transfer", Fail, "no room"},
	} {
		seen := healthy()
		c.change(seen[0].Cluster.Members)
		found := false
		d := diagnose(seen, nil, diagnosed)
		for _, f := range d {
			found = found || f.Check == c.check && f.Verdict == c.verdict && strings.Contains(f.Detail, c.detail)
		}
		if !found {
			t.Errorf("%s: %+v", what, d)
		}
	}
}

func TestTheLagIsNotCalledInOrderBesideAMemberThatRecovers(t *testing.T) {
	seen := healthy()
	member := &seen[0].Cluster.Members[1]
	member.Recovering, member.Problem = true, "is recovering"
	for _, f := range diagnose(seen, nil, diagnosed) {
		if f.Check == "lag" && f.Verdict == OK {
			t.Errorf("%+v", f)
		}
	}
}

func TestANodeThatIsCutOffDoesNotJudgeTheQuorum(t *testing.T) {
	seen := healthy()[1:] // the two followers
	cutOff := *seen[0].Cluster
	cutOff.Leader, cutOff.Members = "", []v1.Member{{Node: "n1", Suffrage: "voter"}, {Node: "n2", Suffrage: "voter", State: "alive"}, {Node: "n3", Suffrage: "voter"}}
	seen[0].Cluster = &cutOff
	for _, f := range diagnose(seen, nil, diagnosed) {
		if f.Check == "quorum" && f.Verdict == Fail {
			t.Errorf("%+v", f)
		}
	}
}

func TestASingleNodeIsNotToldOfMissingVoters(t *testing.T) {
	for what, c := range map[string]struct {
		change  func(*v1.Cluster)
		verdict string
	}{
		"healthy":       {func(*v1.Cluster) {}, Warn},
		"no leader":     {func(c *v1.Cluster) { c.Leader = "" }, Warn},
		"stuck":         {func(c *v1.Cluster) { c.Members[0].Problem = "is stuck" }, Fail},
		"a failed disk": {func(c *v1.Cluster) { c.Members[0].Disk = "unavailable" }, Fail},
	} {
		seen := healthy()[:1]
		cluster := seen[0].Cluster
		cluster.Members = cluster.Members[:1]
		c.change(cluster)
		var quorum Finding
		for _, f := range diagnose(seen, nil, diagnosed) {
			if strings.Contains(f.Fix, "missing") {
				t.Errorf("%s: %+v", what, f)
			}
			if f.Check == "quorum" {
				quorum = f
			}
		}
		if quorum.Verdict != c.verdict || !strings.Contains(quorum.Detail, "single node") {
			t.Errorf("%s: %+v", what, quorum)
		}
	}
}

package convergence

import "testing"

func TestTheCommittedLogDeterminesWhoDiffers(t *testing.T) {
	const own, other, unknown = 1, 2, 0
	for name, tc := range map[string]struct {
		leader string
		voters string
		states map[string]int // of the peers
		want   bool
	}{
		"all agree":                           {"a", "sab", map[string]int{"a": own, "b": own}, false},
		"the others have another state":       {"a", "sab", map[string]int{"a": other, "b": other}, true},
		"the leader alone has another state":  {"a", "sab", map[string]int{"a": other, "b": own}, false},
		"one against the leader":              {"a", "sab", map[string]int{"a": other}, true},
		"replicas do not help against it":     {"a", "sab", map[string]int{"a": other, "x": own, "y": own, "z": own}, true},
		"this node leads, one differs":        {"s", "sab", map[string]int{"a": other}, false},
		"this node leads, a majority differs": {"s", "sab", map[string]int{"a": other, "b": other}, true},
		"this node leads, replicas differ":    {"s", "sab", map[string]int{"a": own, "x": other, "y": other}, false},
		"no leader, one differs":              {"", "sab", map[string]int{"a": other}, false},
		"another follower differs":            {"a", "sab", map[string]int{"a": own, "b": other}, false},
		"this node is a replica":              {"a", "abc", map[string]int{"a": other, "b": own}, true},
		"a replica with a majority":           {"a", "abc", map[string]int{"a": other, "b": own, "c": own}, false},
		"the leader was not compared yet":     {"a", "sab", map[string]int{"a": unknown, "b": other}, false},
		"five voters, two against":            {"a", "sabcd", map[string]int{"a": own, "b": own, "c": other, "d": other}, false},
		"five voters, the leader and one":     {"a", "sabcd", map[string]int{"a": other, "b": other, "c": own, "d": unknown}, true},
	} {
		var s Status
		for id, state := range tc.states {
			p := Peer{NodeID: id, DigestAgrees: state != other}
			if state != unknown {
				p.ComparedAt = 7
			}
			s.Peers = append(s.Peers, p)
		}
		voters := []string{}
		for _, v := range tc.voters {
			voters = append(voters, string(v))
		}
		if differs, agrees := s.Compare("s", tc.leader, voters); (differs == 7) != tc.want || agrees && tc.want {
			t.Errorf("%s: differs at %d, agrees %v, want %v", name, differs, agrees, tc.want)
		}
	}
}

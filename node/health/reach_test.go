package health

import (
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/stemedb/stemedb/internal/cluster"
)

// exchange returns what each voter knows once all have heard of each other's failures. "ab" in failing means that
// a cannot call b.
func exchange(voters, failing []string) map[string]Reach {
	all := map[string]Reach{}
	for _, id := range voters {
		r := Reach{Self: id, Voters: voters, Reports: map[string]cluster.LinkReport{}}
		for _, to := range voters {
			if to != id && slices.Contains(failing, id+to) {
				r.Failing = append(r.Failing, to)
			}
		}
		all[id] = r
	}
	for range 2 {
		for _, from := range voters {
			for _, to := range voters {
				if from != to {
					all[to].Reports[from] = all[from].Report()
				}
			}
		}
	}
	return all
}

func TestWhoMakesWayAndWhoIsAtFault(t *testing.T) {
	for _, c := range []struct{ name, voters, failing, makeWay, atFault string }{
		{"all is well", "abc", "", "", ""},
		{"one cannot call", "abc", "ab ac", "a", "a"},
		{"one cannot be called", "abc", "ba ca", "a", "a"},
		{"a certificate has expired", "abc", "ab ac ba ca", "a", "a"},
		{"each of its links fails in another direction", "abc", "ab ca", "a", "a"},
		{"one link fails", "abc", "bc", "", "b"},
		{"all links fail", "abc", "ab ac ba bc ca cb", "", "abc"},
		{"one of two is no majority", "ab", "ba", "", "ab"},
		{"two of four are none", "abcd", "ac ad bc bd", "", "abcd"},
		{"two of five cannot be called", "abcde", "ba ca da ea ab cb db eb", "ab", "ab"},
		{"the only majority needs a and c, which are isolated", "abcde", "ac ad ae bd be cd ce", "de", "acde"},
	} {
		voters := strings.Split(c.voters, "")
		all := exchange(voters, strings.Fields(c.failing))
		var makeWay, atFault string
		for _, id := range voters {
			if all[id].Isolated() && all[id].OthersAreMajority() {
				makeWay += id
			}
			if slices.ContainsFunc(voters, all[id].AtFault) {
				atFault += id
			}
		}
		if makeWay != c.makeWay || atFault != c.atFault {
			t.Errorf("%s: %q make way and %q are at fault, want %q and %q", c.name, makeWay, atFault, c.makeWay, c.atFault)
		}
	}
}

func TestVotersThatAreNotAtFaultAreAllLinked(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		voters := strings.Split("abcde", "")[:rapid.IntRange(2, 5).Draw(t, "voters")]
		all := exchange(voters, rapid.SliceOf(rapid.StringMatching("[a-e]{2}")).Draw(t, "failing"))
		for _, a := range voters {
			for _, b := range voters {
				broken := slices.Contains(all[a].Failing, b) || slices.Contains(all[b].Failing, a)
				if blamed := all[a].AtFault(b) || all[b].AtFault(a); blamed != broken {
					t.Fatalf("the link of %s and %s is broken: %v, and one of them is at fault: %v", a, b, broken, blamed)
				}
			}
		}
	})
}

func TestVotersThatReportNothingAreNoReasonToMakeWay(t *testing.T) {
	r := Reach{Self: "a", Voters: []string{"a", "b", "c"}, Failing: []string{"b"}}
	if r.Isolated() || r.OthersAreMajority() || !r.AtFault("b") || r.AtFault("c") {
		t.Errorf("beside voters of version 0.5, it reports %+v", r.Report())
	}
}

func TestWhenALeaderServesAMajority(t *testing.T) {
	current := cluster.SelfReport{Measured: true}
	kinds := map[rune]Member{
		'L': {Voter: true, Leader: true, Standing: current},
		'S': {Voter: true, Leader: true, Standing: cluster.SelfReport{Measured: true, Problem: CannotCommit}},
		'v': {Voter: true, Standing: current},
		'c': {Voter: true, Standing: cluster.SelfReport{Measured: true, Problem: CannotReach}},
		'b': {Voter: true, Standing: cluster.SelfReport{Measured: true, Problem: Behind}},
		'l': {Voter: true, Standing: cluster.SelfReport{Measured: true, Lag: time.Minute}},
		'?': {Voter: true},
		'r': {Standing: current},
	}
	for shape, want := range map[string]bool{
		"L": true, "Lvb": true, "Lcc": true, "Lvvbb": true, "Lbb": false, "Ll?": false, "Svv": false, "Lbbrr": false, "Lvbb": false,
	} {
		var members []Member
		for _, kind := range shape {
			members = append(members, kinds[kind])
		}
		if got := ServesMajority(members, defaultLimit); got != want {
			t.Errorf("%s: %v, want %v", shape, got, want)
		}
	}
}

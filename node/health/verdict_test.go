package health

import (
	"testing"
	"time"

	"github.com/stemedb/stemedb/internal/cluster"
)

func TestTheProblemOfAMember(t *testing.T) {
	fresh := cluster.SelfReport{Measured: true, Lag: defaultLimit}
	for want, m := range map[string]Member{
		"":          {Answers: true, Standing: fresh},
		Unreachable: {Standing: fresh},
		Unreported:  {Answers: true},
		Recovering:  {Answers: true, Standing: cluster.SelfReport{Measured: true, Problem: Recovering}},
		Behind:      {Answers: true, Standing: cluster.SelfReport{Measured: true, Lag: defaultLimit + time.Millisecond}},
		DiskLow:     {Answers: true, Standing: fresh, DiskLow: true},
	} {
		if got := m.Problem(defaultLimit); got != want {
			t.Errorf("%+v: %q, want %q", m, got, want)
		}
	}
}

func TestHowManyVotersMayBeLost(t *testing.T) {
	// L is the leader, V another voter and N a non-voter. Small letters have a problem.
	for shape, want := range map[string]struct {
		healthy   bool
		tolerance int
	}{
		"L": {true, 0}, "LV": {true, 0}, "LVV": {true, 1}, "LVVV": {true, 1}, "LVVVV": {true, 2},
		"LVv": {false, 0}, "Lvv": {false, 0}, "LVVVv": {false, 1}, "LVvNN": {false, 0},
		"LVVn": {false, 1}, "LVVNN": {true, 1}, "lVVVV": {false, 0}, "VVV": {false, 0},
	} {
		var members []Member
		for _, c := range shape {
			m := Member{Leader: c == 'L' || c == 'l', Voter: c != 'N' && c != 'n', Answers: true}
			m.Standing.Measured = c < 'a'
			members = append(members, m)
		}
		if healthy, tolerance := Judge(members, defaultLimit); healthy != want.healthy || tolerance != want.tolerance {
			t.Errorf("%s: healthy %v and %d may be lost, want %+v", shape, healthy, tolerance, want)
		}
	}
}

func TestOnlySomeProblemsKeepAMemberFromReplicating(t *testing.T) {
	const limit = 8 * time.Second

	for _, tc := range []struct {
		reported string
		lag      time.Duration
		want     string
	}{
		{"", limit, ""},
		{OldFormat, 0, ""},
		{CannotReach + "n2", 0, ""},
		{CannotBeCalled + "n2", 0, ""},
		{CannotReach + "n2", limit + 1, Behind},
		{Behind, 0, Behind},
		{Stopping, 0, Stopping},
		{DiskTrouble, 0, DiskTrouble},
		{"has a problem that a newer version knows", 0, "has a problem that a newer version knows"},
	} {
		m := Member{Answers: true, DiskLow: true, Standing: cluster.SelfReport{Measured: true, Lag: tc.lag, Problem: tc.reported}}
		if got := m.ReplicationProblem(limit); got != tc.want {
			t.Errorf("%q with a lag of %v: got %q, want %q", tc.reported, tc.lag, got, tc.want)
		}
	}
}

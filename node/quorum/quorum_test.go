package quorum

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/node/health"
)

// members makes a member of each letter, with the names a, b and so on. The first one leads. A capital is a voter:
// H is healthy, D is dead, S is slow, and L is low on disk space.
func members(shape string) (all []Member) {
	for i, letter := range shape {
		name := string(rune('a' + i))
		kind := strings.ToUpper(string(letter))

		m := Member{ID: name, Name: name, Voter: kind == string(letter), Leader: i == 0, InContact: kind != "D", DiskLow: kind == "L"}
		if kind == "S" {
			m.Problem = health.Behind
		}
		all = append(all, m)
	}

	return all
}

func remove(id string) Change { return Change{ID: id, What: "removing " + id} }

func promote(id string) Change { return Change{ID: id, Voter: true, What: "promoting " + id} }

func TestWhichChangesAreRefused(t *testing.T) {
	const noVoter = "would leave no voter"

	for _, tc := range []struct {
		shape   string
		change  Change
		refusal string // a part of the error, or empty if the change is accepted
	}{
		{"HHH", remove("b"), ""},
		{"HH", remove("b"), ""},
		{"H", remove("a"), noVoter},
		{"Hh", remove("a"), noVoter},

		// Beside dead voters.
		{"HHD", remove("c"), ""},
		{"HHD", remove("b"), "2 voters, of which 2 must answer, and 1 do: wait for c,"},
		{"HD", remove("b"), ""},
		{"HHHDD", remove("d"), ""},
		{"HHHDD", remove("b"), "wait for d or e,"},
		{"HHDh", remove("d"), ""},
		{"HHDh", promote("d"), ""},
		{"HHDd", promote("d"), "wait for c or d,"},
		{"Hd", promote("b"), "wait for b,"},

		// Beside slow voters.
		{"HHS", remove("b"), "after removing b, 2 of 2 voters must acknowledge each write, but c has not caught up with the leader: wait for c,"},
		{"HHS", remove("c"), ""},
		{"HSS", remove("b"), "wait for c,"},
		{"HHHS", remove("b"), ""},
		{"HHHHS", remove("b"), ""},
		{"HHHSD", remove("b"), "d has not caught up with the leader, and e does not answer: wait for d or e,"},
		{"HHSh", remove("b"), "wait for c,"},
		{"SHH", remove("b"), ""},
		{"HHSh", promote("d"), ""},
		{"HHSs", promote("d"), "wait for c or d,"},
		{"HHSd", promote("d"), "wait for c or d,"},
		{"Hs", promote("b"), "wait for b,"},

		// A member that helps no write can always go.
		{"HDS", remove("b"), ""},
		{"HSSh", remove("d"), ""},
		{"HSS", remove("z"), ""},

		// Beside full disks.
		{"HHL", remove("b"), "c is low on disk space"},
		{"HHL", remove("c"), ""},
		{"HLL", remove("b"), ""},
		{"LLLh", promote("d"), ""},
	} {
		t.Run(tc.change.What+" of "+tc.shape, func(t *testing.T) {
			before := members(tc.shape)

			err := Check(before, tc.change)
			if tc.refusal == "" && err != nil {
				t.Errorf("it is refused: %v", err)
			}
			if tc.refusal != "" && (!errors.Is(err, cluster.ErrQuorumAtRisk) || !strings.Contains(err.Error(), tc.refusal)) {
				t.Errorf("got %v, want a refusal with %q", err, tc.refusal)
			}

			tc.change.Force = true

			err = Check(before, tc.change)
			if (err != nil) != (tc.refusal == noVoter) {
				t.Errorf("with force: %v", err)
			}

			if !slices.Equal(before, members(tc.shape)) {
				t.Error("the check has changed the members")
			}
		})
	}
}

// shapes returns all clusters of a size that have a healthy leader.
func shapes(size int) []string {
	if size == 1 {
		return []string{"H"}
	}

	var all []string
	for _, smaller := range shapes(size - 1) {
		for _, letter := range "HDShds" {
			all = append(all, smaller+string(letter))
		}
	}

	return all
}

func commits(all []Member) bool {
	margin := 0
	for _, m := range all {
		switch {
		case !m.Voter:
		case m.InContact && m.Problem == "":
			margin++
		default:
			margin--
		}
	}

	return margin > 0
}

func TestAWorkingClusterAcceptsExactlyTheChangesThatKeepItWorking(t *testing.T) {
	for _, shape := range slices.Concat(shapes(2), shapes(3), shapes(4), shapes(5)) {
		before := members(shape)
		if !commits(before) {
			continue
		}

		for _, m := range before[1:] {
			for _, change := range []Change{remove(m.ID), promote(m.ID)} {
				err := Check(before, change)
				if (err == nil) != commits(change.After(before)) {
					t.Errorf("%s of %s: %v", change.What, shape, err)
				}
			}
		}
	}
}

package matchtest

import (
	"context"

	"github.com/stemedb/stemedb/importer/match"
)

// Set is an input whose right result is known.
type Set struct {
	match.Input
	// Things has the same number for the records of one thing.
	Things []int
}

// Grade counts pairs from different sources, and those within a source that has duplicates.
type Grade struct {
	Right, Wrong, Missed int
}

// F1 is the harmonic mean of precision and recall. It is 1 if nothing is to be joined, and nothing is.
func (g Grade) F1() float64 {
	if g == (Grade{}) {
		return 1
	}
	return float64(2*g.Right) / float64(2*g.Right+g.Wrong+g.Missed)
}

// Grade compares groups with the right ones.
func (s Set) Grade(groups [][]int) (grade Grade) {
	eachPair := func(members []int, visit func(a, b int)) {
		for i, a := range members {
			for _, b := range members[:i] {
				if source := s.Records[a].Source; source != s.Records[b].Source || s.Duplicates[source] {
					visit(a, b)
				}
			}
		}
	}
	right := map[int][]int{}
	for record, thing := range s.Things {
		right[thing] = append(right[thing], record)
	}
	for _, members := range right {
		eachPair(members, func(int, int) { grade.Missed++ })
	}
	for _, members := range groups {
		eachPair(members, func(a, b int) {
			if s.Things[a] == s.Things[b] {
				grade.Right, grade.Missed = grade.Right+1, grade.Missed-1
			} else {
				grade.Wrong++
			}
		})
	}
	return grade
}

// TrueDoubts counts the doubts of a result whose records are one thing.
func (s Set) TrueDoubts(result match.Result) (n int) {
	for _, d := range result.Doubts {
		if s.Things[d.Pair[0]] == s.Things[d.Pair[1]] {
			n++
		}
	}
	return n
}

// Answered matches the same records again, after a person has answered the doubts of a result rightly.
func (s Set) Answered(ctx context.Context, result match.Result) (match.Result, error) {
	in := s.Input
	in.Groups, in.Records = result.Groups, nil
	for _, r := range s.Records {
		r.Unchanged = true
		in.Records = append(in.Records, r)
	}
	for _, d := range result.Doubts {
		if s.Things[d.Pair[0]] == s.Things[d.Pair[1]] {
			in.Same = append(in.Same, d.Pair)
		} else {
			in.Different = append(in.Different, d.Pair)
		}
	}
	return match.Match(ctx, in)
}

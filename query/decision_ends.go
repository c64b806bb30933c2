package query

import (
	"slices"

	"github.com/stemedb/stemedb/assertion"
)

// A decision that ends leaves its question as if it had been reopened, although nothing is written. The view still has it,
// and each read compares its end with Reader.At. A reopening also withdraws the decisions under the question's other names.
// So if an alias has joined two decided questions, the end of the newer decision is the end of the older one too.

// inForce returns those of a question's decisions that are newer than all that have ended, newest first.
func (r Reader) inForce(stored []settlement) []settlement {
	slices.SortFunc(stored, func(a, b settlement) int { return b.Commit.Compare(a.Commit.Position) })

	for i, s := range stored {
		if s.Entry.EndedBy(r.At) {
			return stored[:i]
		}
	}
	return stored
}

// hasEnded reports whether one stored decision is no longer in force for a question, given all names of its subject.
func (r Reader) hasEnded(s settlement, a Ask, subjects []string, described *assertion.Schema) (bool, error) {
	ended := s.Entry.EndedBy(r.At)
	hasOneName := len(subjects) == 1 && (described == nil || len(described.Aliases) == 0)
	if ended || hasOneName {
		return ended, nil
	}

	stored, err := r.Settlements(subjects, s.Entry.Predicate, described, Until(a.Filter.AsOf))
	if err != nil {
		return false, err
	}

	ending := slices.DeleteFunc(stored, func(other settlement) bool {
		return !other.Entry.EndedBy(r.At) || other.Commit.Compare(s.Commit.Position) < 0
	})
	ending, err = r.withoutOtherTeams(a.Filter.Subject, ending)
	return len(ending) > 0, err
}

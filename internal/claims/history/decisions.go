package history

import (
	"slices"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

// SameDecision reports whether two decisions or reopenings on a question have the same values, end, reason and author.
// The question's names, the evidence and the basis do not count.
func SameDecision(a, b *assertion.Settlement) bool {
	return slices.Equal(a.Named(), b.Named()) && a.ValidUntil == b.ValidUntil && a.Reason == b.Reason && a.By == b.By
}

// Repeats is SameDecision for a decision that a cluster has reported, which may be nil.
func Repeats(s *assertion.Settlement, past *v1.PastDecision) bool {
	if past == nil {
		return false
	}

	stored := &assertion.Settlement{ValidUntil: past.ValidUntil, Reason: past.Reason, By: past.By}
	stored.SetValues(past.Values())
	return SameDecision(s, stored)
}

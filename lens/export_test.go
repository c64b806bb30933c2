package lens

import "github.com/stemedb/stemedb/assertion"

// These give the tests, which are in package lens_test, what the package does not export.
const (
	DisputedFrom = disputedFrom
	MaxWeights   = maxWeights
)

func Undenied(in Input) *assertion.Tally { return undenied(in) }

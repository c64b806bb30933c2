package query

// Ways is the most ways in which a question is tried.
const Ways = int(byLargeScan) + 1

// Skipping returns an Ask that does not try the first few ways of reading its question.
func (a Ask) Skipping(ways int) Ask {
	a.skippedWays = ways
	return a
}

package find

import (
	"fmt"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index/search"
	"github.com/stemedb/stemedb/query"
)

// The search index has nothing of quarantined claims, so they are read from the store.
const (
	// maxQuarantined bounds those that are compared with one query.
	maxQuarantined = 1000
	// maxScannedForQuarantined bounds the claims of a scope that are read to find them.
	maxScannedForQuarantined = 20_000
)

// quarantineWarnings say how many claims of the reader's scope match a query but wait for a review.
func quarantineWarnings(r query.Reader, result *search.Result) (warnings []string, err error) {
	compared, matches, all := 0, 0, true
	compare := func(c *assertion.Claim) bool {
		if c.Review == assertion.ReviewPending && r.Sees(c.Subject) {
			compared++
			if compared <= maxQuarantined && result.WouldMatch(c) {
				matches++
			}
		}
		return compared <= maxQuarantined
	}
	switch pending := r.View.Pending(); {
	case pending == 0:
	case pending > maxQuarantined && r.Scope != "": // most of them may be other scopes'
		inScope := query.Under(r.Scope, "")
		inScope.Quarantined = true
		all, err = r.Walk(inScope, maxScannedForQuarantined, compare)
	default:
		var page []*assertion.Claim
		for after, more := (assertion.Position{}), true; more && all && err == nil; {
			page, more, err = r.View.Reviews(assertion.ReviewPending, after, v1.MaxLimit)
			for _, c := range page {
				after, all = c.Commit.Position, compare(c)
			}
			more = more && len(page) > 0
		}
	}
	if matches > 0 {
		warnings = append(warnings, fmt.Sprintf("matches that are quarantined, and left out until they are reviewed: %d", matches))
	} else if !all {
		warnings = append(warnings, "there are too many claims to tell whether quarantined ones match")
	}
	return warnings, err
}

package httpapi

import (
	"time"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/query"
)

// hintAtExpiry tells the client of a claim that was not found that it may have expired. Nothing is kept by which an
// expired claim could be told from one that never existed.
func (s *Server) hintAtExpiry(c *call, problem *v1.Problem) {
	namesClaim := problem.Field == "assertion_hash" || problem.Field == "superseded"
	if problem.Code != v1.CodeAssertionNotFound && (problem.Code != v1.CodeTargetNotFound || !namesClaim) {
		return
	}

	_ = s.viewingAccess(c.Request().Context(), func(v View) error { // the problem stands without the hint
		if state := v.Expiry(); state.Expired > 0 {
			horizon := time.Unix(int64(state.Logged.Time), 0).UTC().Format(time.RFC3339)
			problem.Detail += "; it may have expired, as replaced claims up to " + horizon + " have"
		}
		return nil
	})
}

// sayCompleteFrom sets the header that says from where on a stream of records is complete, if any claim has expired.
func sayCompleteFrom(c *call, v View) {
	if position := query.CompleteFrom(v); position != "" {
		c.Response().Header()[v1.HeaderCompleteFrom] = []string{position}
	}
}

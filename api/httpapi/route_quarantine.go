package httpapi

import (
	"net/http"
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/query/records"
)

func quarantineRoute() route {
	return readRoute(parseQuarantine, records.Quarantine, route{
		path: "/v1/admin/quarantine", access: auth.Review, scope: keptByReader, endpoint: "quarantine",
		weight: smallWeight, citesAll: always,
		id: "quarantine", tag: tagDefense, summary: "The claims that the content defence keeps out of answers",
		description: "With what it found in each, and its reviews.",
		params: append([]paramDoc{
			{in: inQuery, name: "state", schema: `{"type":"string","enum":["pending","approved","rejected"],"default":"pending"}`, example: "pending",
				description: "The state of the review."},
			cursorParam(),
		}, listParams()...),
		answers: []answerDoc{{http.StatusOK, "The claims, in the order in which they were stored.", v1.MediaJSON, "QuarantineResponse"}},
		codes:   []string{v1.CodeBadCursor},
	})
}

func parseQuarantine(c *call) records.QuarantineRequest {
	q := &c.query
	req := records.QuarantineRequest{Limit: q.limit(), State: assertion.ReviewPending}
	if q.Has("state") {
		if err := req.State.UnmarshalText([]byte(q.Get("state"))); err != nil || req.State == assertion.NotQuarantined {
			q.refuse(fault.Invalid("state", "no state of a review", "use pending, approved or rejected"))
		}
	}
	req.After = cursor(q, v1.ParsePosition)
	return req
}

func approveRoute() route {
	return reviewClaim(true, route{
		path: "/v1/admin/quarantine/:hash/approve", id: "approveClaim", summary: "Approve a quarantined claim",
		description: "From now on answers show it and its signers are voices; the past stays as it was known.",
	})
}

func rejectRoute() route {
	return reviewClaim(false, route{
		path: "/v1/admin/quarantine/:hash/reject", id: "rejectClaim", summary: "Reject a quarantined claim",
		description: "Answers go on leaving it out. A later review may take this back.",
	})
}

// reviewClaim completes the route that approves or rejects a claim.
func reviewClaim(approved bool, r route) route {
	r.method, r.access, r.scope, r.tag = http.MethodPost, auth.Review, checkedWhenStored, tagDefense
	r.params = []paramDoc{hashParamDoc(v1.HashOfClaim)}
	r.body = &bodyDoc{description: "Why.", media: []string{v1.MediaJSON}, schemas: []string{"DecisionRequest"}, example: `{"reason":"read by two of us: an advertisement"}`}
	r.answers = []answerDoc{{http.StatusOK, "The state of the review.", v1.MediaJSON, "DecisionResponse"}}
	r.codes = slices.Concat(writeCodes(), bodyCodes(), []string{assertion.CodeInvalidJSON, assertion.CodeHashInvalid, assertion.CodeDecisionInvalid,
		v1.CodeTargetNotFound, v1.CodeErased})
	r.handler = func(s *Server, c *call) error {
		if err := c.ready(); err != nil {
			return err
		}
		hash := c.hashInPath()
		if c.query.err != nil {
			return c.query.err
		}
		var want v1.DecisionRequest
		if err := strictBody(c, &want); err != nil {
			return err
		}
		answer, err := s.writer.Review(c.waitContext(), c.writeRequest(), hash, approved, want.Reason)
		c.showQuota()
		if err != nil {
			return err
		}
		setIndex(c, answer.Index)
		return s.ok(c, answer)
	}
	return ifUnchanged("Nothing is stored if the claim has had a review since.", r)
}

package api

import (
	"net/http"
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/fault"
)

func quarantineRoute() route {
	return read(planQuarantine, route{
		path: "/v1/admin/quarantine", access: auth.Admin, endpoint: "quarantine",
		id: "quarantine", tag: tagDefense, summary: "The claims that the content defence keeps out of answers",
		description: "With what it found in each, and what reviewers decided.",
		params: append([]paramDoc{
			{in: inQuery, name: "state", schema: `{"type":"string","enum":["pending","approved","rejected"],"default":"pending"}`, example: "pending",
				description: "The state of the review."},
			cursorParam(),
		}, listParams()...),
		answers: []answerDoc{{http.StatusOK, "The claims, in the order in which they were stored.", v1.MediaJSON, "QuarantineResponse"}},
		codes:   []string{v1.CodeBadCursor},
	})
}

func planQuarantine(c *call) readPlan {
	q := &c.query
	limit := q.limit()
	state := assertion.ReviewPending
	if q.Has("state") {
		if err := state.UnmarshalText([]byte(q.Get("state"))); err != nil || state == assertion.NotQuarantined {
			q.refuse(fault.Invalid("state", "no state of a review", "use pending, approved or rejected"))
		}
	}
	var after assertion.Position
	if q.Has("cursor") {
		var err error
		if after, err = v1.ParsePosition(q.Get("cursor")); err != nil {
			q.refuse(cluster.ErrBadCursor)
		}
	}
	return func(r reader) (any, error) {
		claims, more, err := r.view.Reviews(state, after, limit)
		if err != nil {
			return nil, err
		}
		out := &v1.QuarantineResponse{Claims: []v1.QuarantinedClaim{}, Pending: r.view.Pending(), Index: r.index()}
		if more {
			out.NextCursor = v1.FormatPosition(claims[len(claims)-1].Commit.Position)
		}
		for _, claim := range claims {
			decisions, err := r.decisions(claim)
			if err != nil {
				return nil, err
			}
			out.Claims = append(out.Claims, v1.QuarantinedClaim{Assertion: v1.FromClaim(claim), Decisions: decisions})
		}
		return out, nil
	}
}

// decisions are those on a claim that was quarantined; none on others.
func (r reader) decisions(claim *assertion.Claim) ([]v1.Decision, error) {
	out := []v1.Decision{}
	if claim.Review == assertion.NotQuarantined {
		return out, nil
	}
	held, err := r.view.Decisions(claim.Hash)
	for _, d := range held {
		out = append(out, v1.Decision{Approved: d.Entry.Approved, Reviewer: d.Entry.Reviewer, Reason: d.Entry.Reason, Commit: v1.FromCommit(d.Commit)})
	}
	return out, err
}

func approveRoute() route {
	return decide(true, route{
		path: "/v1/admin/quarantine/:hash/approve", id: "approveClaim", summary: "Approve a quarantined claim",
		description: "From now on answers show it and its signers are voices; the past stays as it was known.",
	})
}

func rejectRoute() route {
	return decide(false, route{
		path: "/v1/admin/quarantine/:hash/reject", id: "rejectClaim", summary: "Reject a quarantined claim",
		description: "Answers go on leaving it out. A later decision may take this back.",
	})
}

// decide completes the route of a reviewer's decision.
func decide(approved bool, r route) route {
	r.method, r.access, r.tag = http.MethodPost, auth.Admin, tagDefense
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
		d := &assertion.Decision{Claim: hash, Approved: approved, Reviewer: c.administrator(), Reason: want.Reason}
		if err := d.Validate(); err != nil {
			return err
		}
		result, err := s.write(c, []assertion.Entry{d})
		if err != nil {
			return err
		}
		if f := entryRefusal(d, result.Results[0].Outcome); f != nil {
			return f
		}
		setIndex(c, result.Index)
		return s.ok(c, v1.DecisionResponse{Hash: hash, Review: d.Review().String(), Status: status(result.Results[0].Outcome), Index: result.Index})
	}
	return r
}

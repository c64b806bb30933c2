package httpapi

import (
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
)

// The response to a write may show what is stored: the claims that keep the write from counting, the decision that
// came first, or a value that a schema would change. The write is then recorded as a read too.
//
// The hints to a new claim name its own signer's earlier values. Those are not recorded, since every update would then be a
// read. A claim that was stored before gets no such exception, because anybody can send it again. Nor does a why_not,
// which can name the claims of any signer.

// auditShown records a read if the response to a write, or a refusal, shows stored values.
func (s *Server) auditShown(c *call, response any) error {
	if c.route == nil || c.store == nil || !s.audited(c) {
		return nil
	}

	shown := shownIn(response, c.route.quotingCode)
	if len(shown.claims) == 0 && !shown.uncited {
		return nil
	}

	c.citesAll = !shown.uncited && !shown.mayLackClaims
	return s.auditRead(c, c.store.Health(c.Request().Context()).Index, cluster.Local, shown.claims)
}

// shownValues is what a response shows of the stored data.
type shownValues struct {
	// claims are as many as an audit record holds.
	claims []assertion.Hash
	// uncited says that it shows a value without its claim.
	uncited bool
	// mayLackClaims says that a reason names no claims. A large response leaves them out, and still quotes their values.
	mayLackClaims bool
}

// shownIn allocates nothing for a response that shows nothing. quotingCode is that of the route.
func shownIn(response any, quotingCode string) (shown shownValues) {
	quotes := func(code string) bool { return code != "" && code == quotingCode }

	switch body := response.(type) {
	case *v1.AssertResponse:
		shown.addReason(body.WhyNot)
		if body.Status != v1.StatusCreated {
			shown.addOwn(body.OwnClaims)
			shown.addOwn(body.Overruled)
		}
	case *v1.BatchResponse:
		for i := range body.Results {
			result := &body.Results[i]
			shown.uncited = shown.uncited || quotes(result.Code)
			shown.addReason(result.WhyNot)
			if result.Status != v1.StatusCreated {
				shown.addStanding(result.Standing)
				shown.addOwn(result.Overruled)
			}
		}
	case *v1.DecidedResponse:
		shown.uncited = slices.ContainsFunc(body.Results, func(result v1.DecisionResult) bool {
			return result.Status == v1.StatusRefused && result.Decision != nil
		})
	case *v1.Problem:
		shown.uncited = body.Decision != nil || quotes(body.Code) && len(body.Lines) == 0
		for i := range body.Lines {
			shown.addReason(&body.Lines[i].WhyNot)
		}
	}
	return shown
}

func (s *shownValues) addReason(why *v1.WhyNot) {
	if why != nil {
		s.addStanding(why.Claims)
		s.mayLackClaims = s.mayLackClaims || len(why.Claims) == 0
	}
}

func (s *shownValues) addStanding(claims []v1.StandingClaim) {
	for i := range claims {
		s.add(claims[i].Hash)
	}
}

func (s *shownValues) addOwn(claims []v1.OwnClaim) {
	for i := range claims {
		s.add(claims[i].Hash)
	}
}

func (s *shownValues) add(claim assertion.Hash) {
	if len(s.claims) < v1.MaxAuditedClaims && !slices.Contains(s.claims, claim) {
		s.claims = append(s.claims, claim)
	}
}

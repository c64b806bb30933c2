package httpapi

import (
	"net/http"
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auth"
)

func blocksRoute() route {
	return route{
		method: http.MethodGet, path: "/v1/blocks", access: auth.Audit,
		id: "blocks", tag: tagHistory, summary: "The erasures and rejections that keep rows out of editions",
		answers: []answerDoc{{http.StatusOK, "How much each of them blocks, oldest first.", v1.MediaJSON, "BlocksResponse"}},
		codes:   readCodes(),
		handler: func(s *Server, c *call) error {
			if err := c.ready(); err != nil {
				return err
			}
			answer, err := s.writer.ListBlocks(c.waitContext())
			if err != nil {
				return err
			}
			setIndex(c, answer.Index)
			return s.ok(c, answer)
		},
	}
}

// checkBlocksRoute takes the claims in the body, which no log, trace or audit records.
func checkBlocksRoute() route {
	return route{
		method: http.MethodPost, path: "/v1/blocks/check", access: auth.Write, scope: keptByReader,
		id: "checkBlocks", tag: tagKnowledge, summary: "Which claims an edition must leave out",
		description: "Finds what was erased or rejected, or waits for a review already, whatever its date, class or confidence. Stores nothing.",
		body: &bodyDoc{description: "Claims of one source.", media: []string{v1.MediaJSON}, schemas: []string{"BlockCheckRequest"},
			example: `{"claims":[{"subject":"Semaglutide"}]}`},
		answers: []answerDoc{{http.StatusOK, "The claims to leave out.", v1.MediaJSON, "BlockCheckResponse"}},
		codes:   slices.Concat(bodyCodes(), readCodes(), []string{assertion.CodeInvalidJSON, assertion.CodeInvalidField}),
		handler: func(s *Server, c *call) error {
			if err := c.ready(); err != nil {
				return err
			}
			var request v1.BlockCheckRequest
			if err := strictBodyWithin(c, v1.MaxBatchBytes, &request, listLimit{"claims", v1.MaxBatchClaims, assertion.CodeInvalidField}); err != nil {
				return err
			}
			answer, err := s.writer.CheckBlocks(c.waitContext(), c.writeRequest(), request)
			if err != nil {
				return err
			}
			setIndex(c, answer.Index)
			return s.ok(c, answer)
		},
	}
}

func liftBlocksRoute() route {
	return route{
		method: http.MethodPost, path: "/v1/blocks/lift", access: auth.Admin,
		id: "liftBlocks", tag: tagHistory, summary: "Let editions state again what was erased",
		description: "Brings nothing back by itself. The block of a rejection is lifted by approving the claim.",
		body: &bodyDoc{description: "Which blocks, and why.", media: []string{v1.MediaJSON}, schemas: []string{"LiftRequest"},
			example: `{"subjects":["Jane Doe"],"reason":"new consent, ticket 4712"}`},
		answers: []answerDoc{{http.StatusOK, "How much was lifted.", v1.MediaJSON, "LiftResponse"}},
		codes:   slices.Concat(bodyCodes(), writeCodes(), []string{assertion.CodeInvalidJSON, assertion.CodeInvalidField, v1.CodeFormatTooLow, v1.CodeTooStale, v1.CodeTimeout}),
		handler: func(s *Server, c *call) error {
			if err := c.ready(); err != nil {
				return err
			}
			var request v1.LiftRequest
			if err := strictBody(c, &request); err != nil {
				return err
			}
			answer, err := s.writer.LiftBlocks(c.Request().Context(), c.writeRequest(), request)
			if err != nil {
				return err
			}
			setIndex(c, answer.Index)
			return s.ok(c, answer)
		},
	}
}

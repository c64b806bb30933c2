package api

import (
	"fmt"
	"net/http"
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auth"
)

func assertRoute() route {
	return route{
		method: http.MethodPost, path: "/v1/assert", access: auth.Write, handler: (*Server).assert,
		id: "assert", tag: tagClaims, summary: "Store one signed claim",
		description: "The claim is stored on a quorum before the answer. The same content again by the same signer answers `exists`; by another signer it answers `cosigned`. A request whose outcome is unknown may be repeated as it is. With `parent_hash` the claim is a lifecycle transition of its parent and must share a signer with it, or come with an admin key. With `supersessions`, signed ones, the claim takes the place of others: all of it is done, or nothing. What the content defence quarantines is stored, answers leave it out, and the answer is 202.",
		body:        &bodyDoc{description: "The claim with its signatures.", media: []string{v1.MediaJSON}, schemas: []string{"AssertionInput"}, example: exampleJSON(exampleClaim())},
		answers: []answerDoc{
			{http.StatusCreated, "The claim is new.", v1.MediaJSON, "AssertResponse"},
			{http.StatusOK, "The claim exists, or gained a signer.", v1.MediaJSON, "AssertResponse"},
			{http.StatusAccepted, "The claim waits for a review; answers leave it out until it is approved.", v1.MediaJSON, "AssertResponse"},
		},
		codes: slices.Concat(claimCodes(), signatureCodes(), bodyCodes(), writeCodes(),
			[]string{v1.CodeNotOwner, v1.CodeParentNotFound, v1.CodeParentDiffers, v1.CodeSignatureV1Cosign, v1.CodeSignersFull, v1.CodeContentRefused,
				assertion.CodeSupersessionInvalid, v1.CodeTargetNotFound, v1.CodeFormatTooLow, v1.CodeErased}),
	}
}

func (s *Server) assert(c *call) error {
	if err := c.ready(); err != nil {
		return err
	}
	s.verifier.enter()
	defer s.verifier.leave()
	body, err := jsonBody(c, v1.MaxAssertBytes)
	if err != nil {
		return err
	}
	claim, supersessions, err := assertion.DecodeStatementJSON(body)
	if err != nil {
		return err
	}
	if err := s.holdClaim(claim); err != nil {
		return err
	}
	if err := mayStore(c, claim); err != nil {
		return err
	}
	if err := s.traced(c, "verify", func() error { return s.verifier.verify(claim)[0] }); err != nil {
		return err
	}
	c.noteSourceName(claim, body)
	if len(supersessions) == 0 {
		return s.put(c, claim)
	}
	c.corrected = &assertion.Correction{Claim: claim, Supersessions: supersessions}
	if err := c.corrected.Validate(); err != nil {
		return err
	}
	for i, one := range supersessions {
		err := mayStore(c, one)
		if err == nil {
			err = s.hold(one)
		}
		if err != nil {
			return assertion.InField(fmt.Sprintf("supersessions[%d]", i), err)
		}
	}
	return s.put(c, claim)
}

// readClaim reads one claim and holds it to its rules and the clock. Only its
// signatures are left to verify.
func (s *Server) readClaim(text []byte) (*assertion.Assertion, error) {
	claim, err := assertion.DecodeJSON(text)
	if err != nil {
		return nil, err
	}
	return claim, s.holdClaim(claim)
}

func (s *Server) holdClaim(claim *assertion.Assertion) error {
	if err := claim.Validate(); err != nil {
		return err
	}
	return claim.CheckTimestamp(s.now())
}

func (s *Server) verification() assertion.VerifyOptions {
	return assertion.VerifyOptions{AcceptV1: s.config.AcceptV1}
}

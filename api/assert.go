package api

import (
	"net/http"
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auth"
)

func assertRoute() route {
	return route{
		method: http.MethodPost, path: "/v1/assert", access: auth.Write, handler: storeBody(v1.MaxAssertBytes, assert),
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

func assert(c *call, body []byte) (*v1.AssertResponse, error) {
	return c.server.writer.Assert(c.bounded(), c.writeRequest(), body)
}

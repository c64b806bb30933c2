package api

import (
	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auth"
)

func supersedeRoute() route {
	return accept(v1.MaxAssertBytes, decoded(assertion.DecodeSupersessionJSON), route{
		path: "/v1/supersede", access: auth.Write,
		id: "supersede", tag: tagKnowledge, summary: "Supersede or retract a claim",
		description: "Signed by a signer of the claim, with a reason. What is replaced or retracted is left out of answers from now on; what is refined stays. Nothing is deleted.",
		body:        entryBody("SupersessionContent", exampleJSON(exampleRetraction())),
		codes:       append(signedCodes(), assertion.CodeSupersessionInvalid, v1.CodeTargetNotFound, v1.CodeNotOwner),
	})
}

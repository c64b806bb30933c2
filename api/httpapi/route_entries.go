package httpapi

import (
	"net/http"
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/query/records"
)

func voteRoute() route {
	return accept(v1.MaxAssertBytes, bodyDecoder(assertion.DecodeVoteJSON), route{
		path: "/v1/vote", access: auth.Write,
		id: "vote", tag: tagKnowledge, summary: "Vote on a claim",
		description: "Signed (docs/reference/signing.md). Of an agent's votes on a claim the newest counts.",
		body:        entryBody("VoteContent", exampleJSON(exampleVote())),
		codes:       append(signedCodes(), assertion.CodeVoteInvalid, assertion.CodeNumberNotFinite, v1.CodeTargetNotFound),
	})
}

func supersedeRoute() route {
	return accept(v1.MaxAssertBytes, bodyDecoder(assertion.DecodeSupersessionJSON), route{
		path: "/v1/supersede", access: auth.Write,
		id: "supersede", tag: tagKnowledge, summary: "Supersede or retract a claim",
		description: "Signed by a signer of the claim, with a reason. What is replaced or retracted is left out of answers from now on; what is refined stays. Nothing is deleted.",
		body:        entryBody("SupersessionContent", exampleJSON(exampleRetraction())),
		codes:       append(signedCodes(), assertion.CodeSupersessionInvalid, v1.CodeTargetNotFound, v1.CodeNotOwner),
	})
}

func declareEpochRoute() route {
	return accept(v1.MaxAssertBytes, bodyDecoder(assertion.DecodeEpochJSON), route{
		path: "/v1/epoch", access: auth.Write,
		id: "epoch", tag: tagKnowledge, summary: "Declare an epoch",
		description: "Signed. Claims name an epoch by its hash. Only the agent of an epoch may supersede it.",
		body:        entryBody("EpochContent", exampleJSON(exampleEpoch())),
		codes:       append(signedCodes(), assertion.CodeEpochInvalid, v1.CodeTargetNotFound, v1.CodeNotOwner),
	})
}

func epochRoute() route {
	return readRoute((*call).hashInPath, records.Epoch, route{
		path: "/v1/epochs/:hash", access: auth.Read, scope: keptByReader, endpoint: "epochs",
		weight: smallWeight, citesAll: always,
		id: "readEpoch", tag: tagKnowledge, summary: "One epoch",
		params:  slices.Concat([]paramDoc{hashParamDoc(v1.HashOfEpoch)}, pastParams()),
		answers: []answerDoc{{http.StatusOK, "The answer.", v1.MediaJSON, "Epoch"}},
		codes:   []string{assertion.CodeHashInvalid, v1.CodeNotFound},
	})
}

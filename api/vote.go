package api

import (
	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auth"
)

func voteRoute() route {
	return accept(v1.MaxAssertBytes, decoded(assertion.DecodeVoteJSON), route{
		path: "/v1/vote", access: auth.Write,
		id: "vote", tag: tagKnowledge, summary: "Vote on a claim",
		description: "Signed (docs/reference/signing.md). Of an agent's votes on a claim the newest counts.",
		body:        entryBody("VoteContent", exampleJSON(exampleVote())),
		codes:       append(signedCodes(), assertion.CodeVoteInvalid, assertion.CodeNumberNotFinite, v1.CodeTargetNotFound),
	})
}

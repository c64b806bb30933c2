package httpapi

import (
	"net/http"
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/internal/text/unicode15"
	"github.com/stemedb/stemedb/query/records"
)

func trustRoute() route {
	return readRoute(parseTrust, records.Trust, route{
		path: "/v1/trust/:agent", access: auth.Read, scope: keptByReader, endpoint: "trust",
		weight: smallWeight, citesAll: always,
		id: "trust", tag: tagTrust, summary: "How far an agent is trusted, and why",
		params: slices.Concat([]paramDoc{{in: inPath, name: "agent", schema: hashSchema, required: true, example: exampleHash(v1.HashOfAgent).String(), description: "The agent's public key."},
			{in: inQuery, name: "predicate", schema: `{"type":"string"}`, example: "nausea_rate", description: "The predicate that the trust is for."}},
			pastParams()),
		answers: []answerDoc{{http.StatusOK, "The answer.", v1.MediaJSON, "TrustResponse"}},
	})
}

func parseTrust(c *call) records.TrustRequest {
	agent, err := assertion.ParseAgentID(c.Param("agent"))
	if err != nil {
		c.query.refuse(fault.Invalid("agent", err.Error(), "give the agent's public key in lower-case hexadecimal"))
	}
	return records.TrustRequest{Agent: agent, Predicate: unicode15.NFC(c.query.Get("predicate"))}
}

func endorseRoute() route {
	return accept(v1.MaxAssertBytes, bodyDecoder(assertion.DecodeEndorsementJSON), route{
		path: "/v1/trust/endorsements", access: auth.Write,
		id: "endorse", tag: tagTrust, summary: "Endorse another agent",
		description: "Signed. An edge of the trust graph; weight 0 takes it back.",
		body:        entryBody("EndorsementContent", exampleJSON(exampleEndorsement())),
		codes:       append(signedCodes(), assertion.CodeEndorsementInvalid, assertion.CodeNumberNotFinite),
	})
}

func seedsRoute() route {
	return accept(v1.MaxAssertBytes, bodyDecoder(assertion.DecodeSeedsJSON), route{
		path: "/v1/trust/seeds", access: auth.Admin,
		id: "seeds", tag: tagTrust, summary: "Choose the agents that trust flows from", description: "Replaces the earlier choice.",
		body: entryBody("SeedsContent", `{"agents": []}`),
	})
}

func labelRoute() route {
	return accept(v1.MaxAssertBytes, bodyDecoder(assertion.DecodeLabelJSON), route{
		path: "/v1/admin/gold", access: auth.Admin,
		id: "gold", tag: tagTrust, summary: "State the right answer to a question",
		description: "A gold label moves the trust in the agents that had claimed something on the question before. With `removed` it is taken back.",
		body:        entryBody("LabelContent", `{"subject": "Semaglutide", "predicate": "nausea_rate", "object": {"type": "Number", "value": 44.2}}`),
		codes:       []string{assertion.CodeSubjectInvalid, assertion.CodePredicateInvalid, assertion.CodeObjectInvalid, assertion.CodeNumberNotFinite},
	})
}

func goldRoute() route {
	return readRoute(noParameters, records.Gold, route{
		path: "/v1/admin/gold", access: auth.Admin, endpoint: "gold",
		weight: smallWeight,
		id:     "goldLabels", tag: tagTrust, summary: "The gold labels and seeds",
		params:  pastParams()[1:],
		answers: []answerDoc{{http.StatusOK, "The answer.", v1.MediaJSON, "GoldResponse"}},
	})
}

package api

import (
	"net/http"
	"slices"

	"golang.org/x/text/unicode/norm"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/lens/trust"
)

func trustRoute() route {
	return read(planTrust, route{
		path: "/v1/trust/:agent", access: auth.Read, endpoint: "trust",
		id: "trust", tag: tagTrust, summary: "How far an agent is trusted, and why",
		params: slices.Concat([]paramDoc{{in: inPath, name: "agent", schema: hashSchema, required: true, example: exampleHash(v1.HashOfAgent).String(), description: "The agent's public key."},
			{in: inQuery, name: "predicate", schema: `{"type":"string"}`, example: "nausea_rate", description: "The predicate that the trust is for."}},
			pastParams()),
		answers: []answerDoc{{http.StatusOK, "The answer.", v1.MediaJSON, "TrustResponse"}},
	})
}

func planTrust(c *call) readPlan {
	agent, err := assertion.ParseAgentID(c.Param("agent"))
	if err != nil {
		c.query.refuse(fault.Invalid("agent", err.Error(), "give the agent's public key in lower-case hexadecimal"))
	}
	predicate := norm.NFC.String(c.query.Get("predicate"))
	return func(r reader) (any, error) {
		scores, err := r.trust()
		if err != nil {
			return nil, err
		}
		held, err := r.view.Endorsements(&agent)
		if err != nil {
			return nil, err
		}
		score := scores.Trust(agent, predicate)
		out := v1.TrustResponse{AgentID: agent, Trust: score.Value, Basis: score.Basis, Predicate: predicate, TrustRank: trust.Start,
			Predicates: []v1.TrustRecord{}, Endorses: make([]v1.Endorsement, len(held)), TrustHash: scores.Hash(), Index: r.index()}
		for i, e := range held {
			out.Endorses[i] = v1.Endorsement{Hash: e.Entry.Hash(), Endorsement: *e.Entry, Commit: v1.FromCommit(e.Commit)}
		}
		if scores == nil {
			return out, nil
		}
		out.ComputedIndex = scores.Index
		if a, known := scores.Agent(agent); known {
			out.TrustRank = trust.Rank{Value: a.Rank, At: a.RankedAt}.Decayed(r.at)
			out.Right, out.Wrong = a.Right, a.Wrong
			if a.InGraph {
				out.Endorsed = &a.Endorsed
			}
		}
		for _, record := range scores.RecordsOf(agent) {
			out.Predicates = append(out.Predicates, v1.TrustRecord{Predicate: record.Predicate, Trust: scores.Trust(agent, record.Predicate).Value,
				TrustRank: trust.Rank{Value: record.Rank, At: record.RankedAt}.Decayed(r.at), Right: record.Right, Wrong: record.Wrong})
		}
		return out, nil
	}
}

func endorseRoute() route {
	return accept(v1.MaxAssertBytes, decoded(assertion.DecodeEndorsementJSON), route{
		path: "/v1/trust/endorsements", access: auth.Write,
		id: "endorse", tag: tagTrust, summary: "Endorse another agent",
		description: "Signed. An edge of the trust graph; weight 0 takes it back.",
		body:        entryBody("EndorsementContent", exampleJSON(exampleEndorsement())),
		codes:       append(signedCodes(), assertion.CodeEndorsementInvalid, assertion.CodeNumberNotFinite),
	})
}

func seedsRoute() route {
	return accept(v1.MaxAssertBytes, decoded(assertion.DecodeSeedsJSON), route{
		path: "/v1/trust/seeds", access: auth.Admin,
		id: "seeds", tag: tagTrust, summary: "Choose the agents that trust flows from", description: "Replaces the earlier choice.",
		body: entryBody("SeedsContent", `{"agents": []}`),
	})
}

package api

import (
	"net/http"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auth"
)

func labelRoute() route {
	return accept(v1.MaxAssertBytes, decoded(assertion.DecodeLabelJSON), route{
		path: "/v1/admin/gold", access: auth.Admin,
		id: "gold", tag: tagTrust, summary: "State the right answer to a question",
		description: "A gold label moves the trust in the agents that had claimed something on the question before. With `removed` it is taken back.",
		body:        entryBody("LabelContent", `{"subject": "Semaglutide", "predicate": "nausea_rate", "object": {"type": "Number", "value": 44.2}}`),
		codes:       []string{assertion.CodeSubjectInvalid, assertion.CodePredicateInvalid, assertion.CodeObjectInvalid, assertion.CodeNumberNotFinite},
	})
}

func goldRoute() route {
	return read(planGold, route{
		path: "/v1/admin/gold", access: auth.Admin, endpoint: "gold",
		id: "goldLabels", tag: tagTrust, summary: "The gold labels and seeds",
		params:  pastParams()[1:],
		answers: []answerDoc{{http.StatusOK, "The answer.", v1.MediaJSON, "GoldResponse"}},
	})
}

func planGold(c *call) readPlan {
	return func(r reader) (any, error) {
		labels, err := r.view.Labels()
		if err != nil {
			return nil, err
		}
		scores, err := r.trust()
		if err != nil {
			return nil, err
		}
		seeds, set, err := r.view.Seeds()
		if err != nil {
			return nil, err
		}
		out := v1.GoldResponse{Labels: make([]v1.GoldLabel, len(labels)), Seeds: []assertion.AgentID{}, TrustHash: scores.Hash(), Index: r.index()}
		for i, l := range labels {
			out.Labels[i] = v1.GoldLabel{Label: *l.Entry, Commit: v1.FromCommit(l.Commit)}
		}
		if set {
			out.Seeds = seeds.Agents
		}
		if scores != nil {
			out.ComputedIndex = scores.Index
		}
		return out, nil
	}
}

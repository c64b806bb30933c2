package records

import (
	"math"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/load/paging"
	"github.com/stemedb/stemedb/lens/trust"
	"github.com/stemedb/stemedb/query"
)

// TrustRequest asks how far an agent is trusted, on one predicate or in general.
type TrustRequest struct {
	Agent     assertion.AgentID
	Predicate string
}

// Trust returns the trust in an agent, and what it follows from.
func Trust(r query.Reader, req TrustRequest) (*v1.TrustResponse, error) {
	agent, predicate := req.Agent, req.Predicate
	scores, err := r.TrustScores()
	if err != nil {
		return nil, err
	}
	own, err := r.Inside.HasAgent(agent)
	if err != nil {
		return nil, err
	}
	stored, err := r.View.Endorsements(&agent)
	if err != nil {
		return nil, err
	}
	stored, err = paging.Keep(stored, len(stored), func(e assertion.Recorded[*assertion.Endorsement]) (bool, error) {
		if !own {
			return false, nil
		}
		return r.Inside.HasAgent(e.Entry.Endorsed)
	})
	if err != nil {
		return nil, err
	}
	if !own { // it gets the answer of an agent that nobody knows
		scores = nil
	}
	score := scores.Trust(agent, predicate)
	out := &v1.TrustResponse{AgentID: agent, Trust: score.Value, Basis: score.Basis, Predicate: predicate, TrustRank: trust.Start,
		Predicates: []v1.TrustRecord{}, Endorses: make([]v1.Endorsement, len(stored)), TrustHash: scores.Hash(), Index: r.Index()}
	if keys := r.View.Keys(); own && (keys.Revoked(agent) || !keys.Alone(agent)) {
		out.Key = new(query.SigningKey(keys, agent))
	}
	for i, e := range stored {
		out.Endorses[i] = v1.Endorsement{Hash: e.Entry.Hash(), Endorsement: *e.Entry, Commit: v1.FromCommit(e.Commit)}
	}
	if scores == nil {
		return out, nil
	}
	out.ComputedIndex = scores.Index
	if a, known := scores.Agent(agent); known {
		out.TrustRank = trust.Rank{Value: a.Rank, At: a.RankedAt}.Decayed(r.At)
		out.Right, out.Wrong = a.Right, a.Wrong
		if a.InGraph {
			out.Endorsed = &a.Endorsed
		}
	}
	records, err := paging.Keep(scores.RecordsOf(agent), math.MaxInt, func(record trust.Record) (bool, error) { return r.Inside.HasPredicate(record.Predicate) })
	for _, record := range records {
		out.Predicates = append(out.Predicates, v1.TrustRecord{Predicate: record.Predicate, Trust: scores.Trust(agent, record.Predicate).Value,
			TrustRank: trust.Rank{Value: record.Rank, At: record.RankedAt}.Decayed(r.At), Right: record.Right, Wrong: record.Wrong})
	}
	return out, err
}

// Gold lists the gold labels, and the agents that trust flows from.
func Gold(r query.Reader, _ struct{}) (*v1.GoldResponse, error) {
	labels, err := r.View.Labels()
	if err != nil {
		return nil, err
	}
	scores, err := r.TrustScores()
	if err != nil {
		return nil, err
	}
	seeds, set, err := r.View.Seeds()
	if err != nil {
		return nil, err
	}
	out := &v1.GoldResponse{Labels: make([]v1.GoldLabel, len(labels)), Seeds: []assertion.AgentID{}, TrustHash: scores.Hash(), Index: r.Index()}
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

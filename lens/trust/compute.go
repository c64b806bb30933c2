package trust

import (
	"bytes"
	"cmp"
	"slices"

	"github.com/zeebo/blake3"

	"github.com/stemedb/stemedb/assertion"
)

// Input is what Scores are computed from.
type Input struct {
	Index, At    uint64
	Verdicts     []Verdict
	Endorsements []Endorsement
	Seeds        []assertion.AgentID
}

// Compute is the trust that follows from labels and endorsements. Agents that
// nobody owns have none.
func Compute(in Input) (*Scores, error) {
	type key struct {
		agent     assertion.AgentID
		predicate string
	}
	total, parts := map[assertion.AgentID]*record{}, map[key]*record{}
	for _, v := range byTime(in.Verdicts) {
		if !v.Agent.Owned() {
			continue
		}
		k := key{v.Agent, v.Predicate}
		if total[v.Agent] == nil {
			total[v.Agent] = new(record)
		}
		if parts[k] == nil {
			parts[k] = new(record)
		}
		total[v.Agent].take(v)
		parts[k].take(v)
	}
	trusts, rounds := EigenTrust(in.Endorsements, in.Seeds)
	s := &Scores{Index: in.Index, At: in.At, Seeds: len(in.Seeds), Rounds: rounds, Agents: []Agent{}, Records: []Record{}}
	for agent, r := range total {
		s.Agents = append(s.Agents, Agent{Agent: agent, Rank: r.rank.Value, RankedAt: r.rank.At, Right: r.right, Wrong: r.wrong})
	}
	most := 0.0
	for _, st := range trusts {
		most = max(most, st.Trust)
	}
	positions := map[assertion.AgentID]int{}
	for i := range s.Agents {
		positions[s.Agents[i].Agent] = i
	}
	for _, st := range trusts {
		idx, ok := positions[st.Agent]
		if !ok {
			idx = len(s.Agents)
			s.Agents = append(s.Agents, Agent{Agent: st.Agent, Rank: Start, RankedAt: in.At})
		}
		s.Agents[idx].InGraph, s.Agents[idx].Endorsed = true, st.Trust/most
	}
	for k, r := range parts {
		s.Records = append(s.Records, Record{Agent: k.agent, Predicate: k.predicate, Rank: r.rank.Value, RankedAt: r.rank.At, Right: r.right, Wrong: r.wrong})
	}
	s.bound()
	raw, err := s.Encode()
	if err != nil {
		return nil, err
	}
	s.hash = blake3.Sum256(raw)
	return s, nil
}

// bound keeps what matters most and puts it in order.
func (s *Scores) bound() {
	slices.SortFunc(s.Agents, func(a, b Agent) int {
		return cmp.Or(cmp.Compare(b.Right+b.Wrong, a.Right+a.Wrong), cmp.Compare(b.Endorsed, a.Endorsed), bytes.Compare(a.Agent[:], b.Agent[:]))
	})
	s.Agents = s.Agents[:min(len(s.Agents), MaxAgents)]
	slices.SortFunc(s.Agents, func(a, b Agent) int { return bytes.Compare(a.Agent[:], b.Agent[:]) })
	slices.SortFunc(s.Records, func(a, b Record) int {
		return cmp.Or(cmp.Compare(b.Right+b.Wrong, a.Right+a.Wrong), compareRecords(a, b))
	})
	s.Records = s.Records[:min(len(s.Records), MaxRecords)]
	slices.SortFunc(s.Records, compareRecords)
}

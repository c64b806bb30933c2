package texts

import (
	"bytes"
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/memory/chat"
	"github.com/stemedb/stemedb/query"
)

// isStated reports whether a claim was stated directly, and so counts as a person's word.
func isStated(claim *assertion.Assertion) bool {
	return len(claim.DerivedFrom) == 0 && len(claim.Signatures) > 0 && !assertion.IsPassage(claim.Predicate) && !chat.ByAssistant(claim)
}

// StatedByMemory reports whether a memory has stated a claim directly, as remember does. It is then worth asking
// Overruled. Memories name their agent in the metadata, so other writes, such as imports, cost no read.
func StatedByMemory(claim *assertion.Assertion) bool {
	return bytes.Contains(claim.SourceMetadata, []byte(`"agent":`)) && isStated(claim)
}

// Overruled returns, for each of some claims that were just stored, the claims from the assistant that it takes the
// place of. Only those of its own signer are named, since nobody else may replace them, and each is named once.
func Overruled(r query.Reader, stated []*assertion.Assertion) (map[*assertion.Assertion][]v1.OwnClaim, error) {
	type agentOnQuestion struct {
		agent assertion.AgentID
		assertion.Question
	}
	overruled := map[*assertion.Assertion][]v1.OwnClaim{}
	var last agentOnQuestion
	var h *history // of last, since the values of a list follow each other
	for _, claim := range stated {
		if !isStated(claim) {
			continue
		}
		who := agentOnQuestion{claim.Signatures[0].AgentID, assertion.Question{Subject: claim.Subject, Predicate: claim.Predicate}}
		if who != last {
			var err error
			if h, err = historyIfExtracted(r, who.agent, who.Question); err != nil {
				return nil, err
			}
			last = who
		}
		hash := claim.ContentHash()
		i := slices.IndexFunc(h.claims, func(c *datedClaim) bool { return c.Hash == hash })
		if i < 0 || !h.claims[i].standing() || !h.claims[i].HoldsAt(r.At) {
			continue
		}
		for _, old := range h.withdrawOverruled(who.agent, h.claims[i]) {
			if r.ShowsClaim(&old.Assertion) {
				overruled[claim] = append(overruled[claim], v1.OwnClaim{Hash: old.Hash, Object: old.Object, Timestamp: old.Timestamp})
			}
		}
	}
	return overruled, nil
}

// historyIfExtracted is readHistory, but returns an empty history unless one of the agent's newest claims on the
// question was drawn from a text. That spares most writes the reading of other agents' claims and of withdrawn ones.
func historyIfExtracted(r query.Reader, agent assertion.AgentID, q assertion.Question) (*history, error) {
	_, filters, err := r.EveryName(q)
	if err != nil {
		return nil, err
	}
	for _, filter := range filters {
		filter.Agent = &agent
		extracted := false
		_, err := r.Walk(filter, query.ShortScan, func(c *assertion.Claim) bool {
			extracted = len(c.DerivedFrom) > 0
			return !extracted
		})
		if err != nil {
			return nil, err
		}
		if extracted {
			return readHistory(r, agent, q)
		}
	}
	return new(history), nil
}

package find

import (
	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index/search"
)

// Matches are the candidates of one search, which may be reordered before they are answered. They are valid
// until WithMatches returns.
type Matches struct {
	*search.Result
	// Response has the warnings of the search, and no hits yet.
	Response *v1.SearchResponse

	request  *SearchRequest
	snapshot *search.Snapshot
	agents   []assertion.AgentID
	hits     hitReader
	// filtered is the same search without words or a vector, once Selects has needed it.
	filtered *search.Result
}

// Hit answers one candidate from the store. It returns nil if that turns out not to match.
func (m *Matches) Hit(c search.Candidate) (*v1.SearchHit, error) {
	hit, err := m.request.confirm(&m.hits, m.Result, c)
	if hit == nil || err != nil {
		return nil, err
	}
	return hit, m.hits.addPassage(hit)
}

// Alike compares some of the candidates without reading them.
func (m *Matches) Alike(candidates []search.Candidate) *search.Alike {
	return m.snapshot.Alike(candidates)
}

// Selects reports whether a question, which need not match the words, has a claim that meets the request's
// conditions on source, agent and time.
func (m *Matches) Selects(question assertion.Question) (bool, error) {
	asked := m.request.indexQuery(m.hits.Scope, m.agents, false)
	ofClaims := asked.Filter
	ofClaims.Subject, ofClaims.SubjectPrefix = "", false
	if !ofClaims.Narrows() {
		return true, nil
	}
	if m.filtered == nil {
		var err error
		m.filtered, err = m.snapshot.Search(m.hits.View, search.Query{Scope: asked.Scope, Filter: asked.Filter, Depth: 1})
		if err != nil {
			return false, err
		}
	}
	hit, err := m.filtered.Confirm(search.Candidate{Question: question})
	return hit != nil, err
}

// NewestPassages returns the newest passages that meet the request's filters, whatever its words are.
func (m *Matches) NewestPassages(most int) ([]search.Candidate, error) {
	asked := m.request.indexQuery(m.hits.Scope, m.agents, false)
	asked.Predicate = assertion.PassagePredicate
	found, err := m.snapshot.Search(m.hits.View, search.Query{Scope: asked.Scope, Filter: asked.Filter, Depth: most})
	if err != nil {
		return nil, err
	}
	return found.Candidates, nil
}

// Passage answers the subject of a passage that need not match. It returns nil if that is hidden or unknown.
func (m *Matches) Passage(subject string) (*v1.Reply, error) { return m.hits.passage(subject) }

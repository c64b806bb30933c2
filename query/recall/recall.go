package recall

import (
	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/index/search"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/find"
)

// firstPage is how many results a memory recalls unless it is asked for another number.
const firstPage = 10

// Recall is a search by value in which repeats fold, the assistant's passages come last, and a passage is
// marked if it names an outdated or disputed value.
func Recall(r query.Reader, req find.SearchRequest) (*v1.SearchResponse, error) {
	req.ByValue, req.Depth = true, maxSifted
	return find.WithMatches(r, req, func(m *find.Matches) error {
		order := ranking{sifter: newSifter(r, m, askedFor(req.Text))}
		if err := m.FillPageFrom(order.at); err != nil {
			return err
		}
		if m.Response.NextCursor != "" && order.mayCountRepeats() {
			m.Response.Truncated = true
		}
		marks := newMarker(newSurvey(r))
		for i := range m.Response.Hits {
			if err := marks.markHit(&m.Response.Hits[i]); err != nil {
				return err
			}
			if err := setAssistantApart(r, &m.Response.Hits[i]); err != nil {
				return err
			}
		}
		return nil
	})
}

// ranking is the order of Recall, as far as it was asked for.
type ranking struct {
	*sifter
	ranked []*search.Candidate
}

// at returns the candidate at a rank, or nil after the last. It always ranks the first page, so that a small total is exact.
func (r *ranking) at(rank int) (*search.Candidate, error) {
	for len(r.ranked) <= max(rank, firstPage-1) {
		m, err := r.next()
		if err != nil {
			return nil, err
		}
		if m == nil {
			break
		}
		m.done = true
		r.ranked = append(r.ranked, &m.Candidate)
	}
	if rank >= len(r.ranked) {
		return nil, nil
	}
	return r.ranked[rank], nil
}

// next puts the assistant's passages after the evidence. Many weak matches must not hide a finding of
// the assistant, so its best passage stays on the first page if it scores higher than the one that it displaces.
func (r *ranking) next() (*match, error) {
	evidence, err := r.best(kindEvidence, maxSifted)
	switch {
	case err != nil:
		return nil, err
	case evidence != nil && len(r.ranked) == firstPage-1:
		return r.orBetterOfAssistant(evidence)
	case evidence != nil:
		return evidence, nil
	}
	question, err := r.best(kindQuestion, maxSifted)
	if err != nil {
		return nil, err
	}
	if question != nil { // it comes with the assistant's reply
		return r.orBetterOfAssistant(question)
	}
	if assistant, err := r.best(kindAssistant, maxSifted); assistant != nil || err != nil {
		return assistant, err
	}
	return r.best(kindUnsifted, len(r.matches))
}

// orBetterOfAssistant returns a match, unless a passage of the assistant is left that scores higher.
func (r *ranking) orBetterOfAssistant(m *match) (*match, error) {
	assistant, err := r.best(kindAssistant, m.rank)
	if assistant != nil && assistant.Score > m.Score {
		return assistant, err
	}
	return m, err
}

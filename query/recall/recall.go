package recall

import (
	"cmp"
	"slices"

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
		s, err := sift(r, m, askedFor(req.Text))
		if err != nil {
			return err
		}
		m.Candidates = s.ranking()
		m.Total -= s.folded
		if err := m.FillPage(); err != nil {
			return err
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

// ranking puts the assistant's passages after the evidence. Many weak matches must not hide a finding of
// the assistant, so its best passage stays on the first page if it scores higher than the one that it displaces.
func (s *sifted) ranking() []search.Candidate {
	const last = firstPage - 1
	evidence, assistant := s.evidence, s.assistant
	if len(assistant) > 0 && len(evidence) > last && assistant[0].Score > evidence[last].Score {
		evidence = slices.Concat(evidence[:last], assistant[:1], evidence[last:])
		assistant = assistant[1:]
	}
	replies := slices.Concat(s.questions, assistant) // a question comes with the assistant's reply
	slices.SortStableFunc(replies, bestFirst)
	return slices.Concat(evidence, replies, s.rest)
}

func bestFirst(a, b search.Candidate) int { return cmp.Compare(b.Score, a.Score) }

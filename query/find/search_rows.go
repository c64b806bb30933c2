package find

import (
	"slices"
	"strings"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index/search"
	"github.com/stemedb/stemedb/internal/load/paging"
	"github.com/stemedb/stemedb/internal/text/spelling"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/label"
)

const (
	// rowsTried is how many of the best candidates may be the row that a text names.
	rowsTried = 5
	// maxRowPredicates bounds the predicates of a record that are compared with the text.
	maxRowPredicates = 1000
)

// putNamedCellsFirst serves a text that is the label of a matched row and one of its predicates, such as
// "Cedar Works staff". The index cannot rank that question, since its subject is an id. But it finds the label.
func (m *Matches) putNamedCellsFirst() error {
	if m.request.Filter.Predicate != "" || len(strings.Fields(m.request.Text)) < 2 {
		return nil
	}
	if hasRows, err := label.AnyRows(m.hits.Reader); !hasRows || err != nil {
		return err
	}

	var cells []search.Candidate
	for _, c := range slices.Clone(paging.First(m.Candidates, rowsTried)) {
		names, _, err := m.hits.SubjectNames(query.Ask{Aliases: true}.About(c.Subject, ""))
		if err != nil {
			return err
		}

		cell, found, err := m.namedCell(names)
		if err != nil {
			return err
		}

		isCell := func(other search.Candidate) bool {
			return other.Predicate == cell.Predicate && slices.Contains(names, other.Subject)
		}
		if found && !slices.ContainsFunc(cells, isCell) {
			cell.Score = c.Score
			cells = append(cells, cell)
			m.Candidates = slices.DeleteFunc(m.Candidates, isCell)
		}
	}
	m.Candidates = append(cells, m.Candidates...)
	return nil
}

// namedCell finds the question of a row that the text names together with the row's label.
func (m *Matches) namedCell(names []string) (_ search.Candidate, found bool, _ error) {
	_, rowLabel, err := label.Among(m.hits.Reader, names)
	if rowLabel == "" || err != nil {
		return search.Candidate{}, false, err
	}

	before, after, hasLabel := strings.Cut(spelling.Loose(m.request.Text), spelling.Loose(rowLabel))
	if !hasLabel {
		return search.Candidate{}, false, nil
	}

	for _, name := range names {
		predicates, err := m.hits.View.Predicates(name, maxRowPredicates)
		if err != nil {
			return search.Candidate{}, false, err
		}

		i := slices.IndexFunc(predicates, func(p string) bool { return spelling.Loose(p) == before+after && !assertion.IsReserved(p) })
		if i < 0 || !strings.HasPrefix(name, m.request.Filter.Subject) {
			continue
		}

		asked := m.request.indexQuery(m.hits.Scope, m.agents, false)
		asked.Subject, asked.SubjectPrefix, asked.Predicate, asked.Depth = name, false, predicates[i], 1
		result, err := m.snapshot.Search(m.hits.View, asked)
		if err != nil {
			return search.Candidate{}, false, err
		}
		if len(result.Candidates) > 0 {
			return result.Candidates[0], true, nil
		}
	}
	return search.Candidate{}, false, nil
}

package importer

import (
	"context"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/frontend/importer/mapping"
	"github.com/stemedb/stemedb/frontend/importer/table"
	"github.com/stemedb/stemedb/internal/spelling"
)

// The first edition of a source has nothing to be compared with. If the rehearsal has counted the
// file's cells, it need not be read and sorted again to find that all of them are added.

// countedSource returns the file's one source if the plan knows its cells as they will be stored, or nil.
func (e *edition) countedSource() *sourceEdition {
	p, name := e.plan, table.CleanName(e.plan.Mapping().Source)
	_, doi := spelling.DOI(name) // which may be in use in another form
	_, listed := p.Predicates()
	m := p.Mapping()
	if p.Claims == 0 || !listed || doi || e.refused.adopt || e.Stands != nil ||
		m.SourceColumn+m.TimestampColumn+m.ValidFromColumn+m.ValidUntilColumn != "" {
		return nil
	}
	return e.source(name)
}

// addAll takes all claims of the file into the edition of a counted source, whose stored claims have been
// read. It reports false, and does nothing, if the source has any or some of the file's may be blocked.
func (e *edition) addAll(ctx context.Context, s *sourceEdition) (bool, error) {
	if s.latest != nil || e.read > 0 {
		return false, nil
	}
	first := e.plan.FirstClaims[0].Claim
	e.screen.Node = e.record.node
	probe := v1.BlockCheckRequest{Source: s.hash, Agent: s.agent, Claims: []v1.CheckedClaim{{Subject: first.Subject, Predicate: first.Predicate}}}
	if _, err := e.screen.Blocked(ctx, probe); err != nil || !e.screen.Open {
		return false, err
	}
	// One claim is enough to hear if the source is another spelling of one in use.
	if err := e.run.adoptSpellings(ctx, e.plan.Mapping(), &batch{rows: []mapping.MappedRow{{Claims: e.plan.FirstClaims[:1]}}}); err != nil {
		return false, err
	}
	predicates, _ := e.plan.Predicates()
	for _, predicate := range predicates {
		if _, err := e.rulesOf(ctx, predicate); err != nil {
			return false, err
		}
		e.memo.Stated[predicate] = true
	}
	for i := range e.wanted {
		e.wanted[i] = 0xff
	}
	cells := e.plan.Cells()
	s.due, s.compared, s.counts[Added], e.report.Added, e.memo.Stating[s.name] = true, cells, uint64(cells), cells, true
	return true, nil
}

package compare

import (
	"context"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/importer/table"
	"github.com/stemedb/stemedb/internal/text/spelling"
)

// The first edition of a source has nothing to be compared with. The plan has counted the file's cells,
// so the file need not be read and sorted again to find that all of them are added.

// countedSource returns the file's only source if the plan has counted its cells as they will be stored.
// Otherwise it returns nil.
func (c *comparer) countedSource() *source {
	m := c.Plan.Mapping()
	name := table.CleanName(m.Source)
	_, isDOI := spelling.DOI(name) // which may be in use in another form
	_, allPredicatesKnown := c.Plan.Predicates()
	namesMayChange := isDOI || c.AdoptsSpellings
	cellsVaryByRow := m.SourceColumn+m.TimestampColumn+m.ValidFromColumn+m.ValidUntilColumn != ""
	if c.Plan.Claims == 0 || !allPredicatesKnown || namesMayChange || cellsVaryByRow || c.OnClaim != nil {
		return nil
	}
	return c.source(name)
}

// addAll takes all claims of the file into the edition of a counted source, whose stored claims have been
// read. It reports false, and adds nothing, if the source has any or if some of the file's may be blocked.
func (c *comparer) addAll(ctx context.Context, s *source) (bool, error) {
	if s.Latest != nil || c.storedClaims > 0 {
		return false, nil
	}
	// For a file whose claims fit into one request, asking about all of them costs no more than this probe.
	if c.Plan.Claims <= v1.MaxBatchClaims {
		return false, nil
	}
	first := c.Plan.FirstClaims[0].Claim
	probe := v1.BlockCheckRequest{Source: s.Hash, Agent: s.agent, Claims: []v1.CheckedClaim{{Subject: first.Subject, Predicate: first.Predicate}}}
	if _, err := c.screen.Blocked(ctx, probe); err != nil || !c.screen.Open {
		return false, err
	}
	predicates, _ := c.Plan.Predicates()
	for _, predicate := range predicates {
		if _, err := c.rulesOf(ctx, predicate); err != nil {
			return false, err
		}
		c.result.Memo.StatedPredicates[predicate] = true
	}
	c.result.Memo.StatingSources[s.Name] = true
	for i := range c.result.toStore {
		c.result.toStore[i] = 0xff
	}
	c.result.NewClaims, c.result.Report.Added = c.Plan.Claims, c.Plan.Cells()
	s.cells, s.Added = c.Plan.Cells(), uint64(c.Plan.Cells())
	return true, nil
}

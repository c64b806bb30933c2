package table

import (
	"github.com/stemedb/stemedb/lens"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/pass"
)

// Maker makes tables, and remembers where recent ones start. It is safe for concurrent use.
type Maker struct {
	verdicts VerdictIndex
	starts   pass.Starts
}

// NewMaker returns a Maker that asks verdicts which rows can pass a filter by verdict.
func NewMaker(verdicts VerdictIndex) *Maker { return &Maker{verdicts: verdicts} }

// VerdictIndex knows the present verdict on every question, by the default lens and without filters.
type VerdictIndex interface {
	// WithVerdicts returns the entities that have one of some verdicts in a Reader's state, or nil if it cannot tell.
	WithVerdicts(r query.Reader, verdicts []string) (EntitySet, error)
}

// EntitySet has entities under their main names. It must be safe for concurrent use.
type EntitySet interface {
	Has(view query.View, name string) (bool, error)
}

// withVerdicts returns the entities that have one of a table's verdicts, which saves resolving all
// others. It returns nil unless the VerdictIndex has the same cells as the table.
func (t *Table) withVerdicts() (EntitySet, error) {
	req := t.req
	sameAnswers := req.Lens == query.ParsedDefaultLens && !query.Narrowed(req.Filter) && t.r.KnownAt == nil && t.r.Scope == "" &&
		req.Aliases && !req.AgentVoices && req.Decay == nil && !req.Grouping.Hierarchy && req.Grouping.Tolerance == lens.Tolerance{}
	sameCells := len(req.Show)+len(req.Entities) == 0 && req.VerdictOn == "" && req.Filter.Subject == ""
	if len(req.Verdicts) == 0 || !sameAnswers || !sameCells {
		return nil, nil
	}
	return t.maker.verdicts.WithVerdicts(t.r, req.Verdicts)
}

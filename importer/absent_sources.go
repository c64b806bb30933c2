package importer

import (
	"context"
	"fmt"
	"maps"
	"slices"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/importer/basis"
	"github.com/stemedb/stemedb/importer/compare"
	"github.com/stemedb/stemedb/importer/mapping"
	"github.com/stemedb/stemedb/importer/table"
)

// checkAbsentSources finds the sources that have left the source column of a file, and asks for the consent to
// retract them. A job does that for all its files together.
func (t *Transaction) checkAbsentSources(ctx context.Context, e *Edition, o Options) (err error) {
	if m := e.plan.Mapping(); m.SourceColumn == "" || m.KeepAbsentSources || t.Owned != nil {
		return nil
	}
	e.absent, err = t.findAbsentSources(ctx, e)
	if err != nil {
		return fmt.Errorf("read which sources the last edition had: %w", err)
	}
	if len(e.absent) == 0 {
		return nil
	}

	for _, s := range e.absent {
		e.Report.AbsentSources = append(e.Report.AbsentSources, s.Name)
	}
	slices.Sort(e.Report.AbsentSources)
	e.Report.Needs = append(e.Report.Needs, compare.Prune)
	if e.MissingConsent == nil && !slices.Contains(o.Edition.Consents, compare.Prune) {
		e.MissingConsent = fmt.Errorf("%w: the file lacks sources that the last edition had: %s; add --prune to retract their claims, "+
			`or keep them with --keep-absent-sources or "keep_absent_sources: true" in the mapping`, ErrNoEdition, table.List(e.Report.AbsentSources))
	}
	return nil
}

// findAbsentSources returns the sources whose current edition was made together with that of a source in the file.
func (t *Transaction) findAbsentSources(ctx context.Context, e *Edition) (absent []v1.ImportSource, _ error) {
	seen := map[assertion.Hash]bool{}
	positions := map[assertion.Hash]uint64{} // by import; the other files of a job have other positions
	for _, s := range e.Sources {
		seen[s.Hash] = true
		if s.Latest != nil {
			positions[s.Latest.Import] = s.Latest.Position
		}
	}

	for _, id := range slices.SortedFunc(maps.Keys(positions), compareHashes) {
		for step, err := range t.node.ImportSteps(ctx, id) {
			if err != nil {
				return nil, err
			}
			if step.Action != assertion.ImportEdition || step.Position != positions[id] || seen[step.Source] {
				continue
			}

			source, err := t.lastEditedBy(ctx, step.Source, id)
			if err != nil {
				return nil, err
			}
			if source != nil {
				seen[step.Source] = true
				absent = append(absent, *source)
			}
		}
	}
	return WithoutRefusedSources(ctx, e.plan, absent)
}

// lastEditedBy returns a source if its current edition is that of an import and still has claims, and else nil.
func (t *Transaction) lastEditedBy(ctx context.Context, hash, id assertion.Hash) (*v1.ImportSource, error) {
	latest, _, err := basis.LatestEdition(ctx, t.node, hash)
	if latest == nil || latest.ID != id {
		return nil, err
	}

	source := &latest.Sources[0]
	if states, err := t.HasClaims(ctx, source); !states {
		return nil, err
	}
	return source, nil
}

// HasClaims reports whether the signer of a source's edition still states anything for it.
func (t *Transaction) HasClaims(ctx context.Context, s *v1.ImportSource) (bool, error) {
	page, err := t.node.Query(ctx, client.Query{Source: &s.SourceHash, Agent: &s.AgentID, IncludeRetracted: true, Limit: 1})
	if err != nil {
		return false, fmt.Errorf("read the claims of the source %s: %w", table.Quote(s.Name), err)
	}
	return len(page.Assertions) > 0, nil
}

// WithoutRefusedSources takes the sources off a list that a file names in rows with refusals. They have not left it.
func WithoutRefusedSources(ctx context.Context, plan *mapping.Plan, sources []v1.ImportSource) ([]v1.ImportSource, error) {
	if len(sources) == 0 || plan.Refused == 0 || plan.Mapping().SourceColumn == "" {
		return sources, nil
	}

	refused := map[assertion.Hash]bool{}
	err := plan.Each(ctx, func(row mapping.MappedRow) error {
		if len(row.Refusals) > 0 {
			refused[client.SourceHash(plan.Source(row.Row))] = true
		}
		return nil
	})
	return slices.DeleteFunc(sources, func(s v1.ImportSource) bool { return refused[s.SourceHash] }), err
}

// Prune stages an empty edition of each of some sources.
func (t *Transaction) Prune(ctx context.Context, sources []v1.ImportSource) error {
	for _, s := range sources {
		if err := t.Withdraw(ctx, s); err != nil {
			return fmt.Errorf("prune the source %s: %w", table.Name(s.Name), err)
		}
	}
	return nil
}

package job

import (
	"context"
	"fmt"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/frontend/importer"
	"github.com/stemedb/stemedb/frontend/importer/table"
)

// Node is what a job needs of a client, apart from imports.
type Node interface {
	Predicate(ctx context.Context, name string, want client.Consistency) (*v1.Predicate, error)
	DescribePredicate(ctx context.Context, p *assertion.Predicate) (*v1.AssertResponse, error)
	Aliases(ctx context.Context, q client.Query) (*v1.AliasesResponse, error)
	SetAlias(ctx context.Context, a *assertion.Alias) (*v1.AssertResponse, error)
}

// Import imports the plan of a source. In a dry run it only says what that would do.
type Import func(s *Source, dryRun bool) (importer.Summary, error)

// Report says what a load changed, or in a dry run what it would change.
type Report struct {
	DryRun bool `json:"dry_run"`
	// Changed is false if the cluster already was as the job describes it.
	Changed    bool              `json:"changed"`
	Predicates []PredicateChange `json:"predicates"`
	Aliases    AliasChanges      `json:"aliases"`
	Sources    []SourceReport    `json:"sources"`
}

// SourceReport is the part of a Report about one source.
type SourceReport struct {
	Name string `json:"name"`
	File string `json:"file"`
	importer.Summary
}

// Load compares the whole job with the cluster and then, unless it is a dry run, stores what differs.
func (j *Job) Load(ctx context.Context, node Node, run Import, dryRun bool) (*Report, error) {
	r, lineage, err := j.compare(ctx, node, run)
	if err != nil {
		return nil, fmt.Errorf("nothing was stored: %w", err)
	}
	if r.DryRun = dryRun; dryRun {
		r.Changed = r.Changed || len(r.Sources) > 0
		return r, nil
	}
	if err := j.store(ctx, node, run, r, lineage); err != nil {
		return nil, fmt.Errorf("%w; loading again stores what is missing", err)
	}
	return r, nil
}

func (j *Job) compare(ctx context.Context, node Node, run Import) (r *Report, _ *lineage, err error) {
	r = &Report{Sources: []SourceReport{}}
	if r.Predicates, err = comparePredicates(ctx, node, j.predicates); err != nil {
		return nil, nil, err
	}
	var joined entities
	if r.Aliases, joined, err = j.aliases.compare(ctx, node); err != nil {
		return nil, nil, err
	}
	r.Changed = len(r.Predicates)+len(r.Aliases.Added)+len(r.Aliases.Removed) > 0
	l := newLineage(joined, j.predicates)
	for _, s := range j.sources {
		summary, err := l.run(ctx, s, run, true)
		if err != nil {
			return nil, nil, err
		}
		r.Sources = append(r.Sources, SourceReport{s.Name, s.Input.Path, summary})
	}
	return r, l, nil
}

func (j *Job) store(ctx context.Context, node Node, run Import, r *Report, l *lineage) error {
	for _, change := range r.Predicates {
		if _, err := node.DescribePredicate(ctx, change.After); err != nil {
			return fmt.Errorf("describe %s: %w", table.Name(change.After.Name), err)
		}
	}
	// Removals come first, so that two entities are never joined in between.
	for _, aliases := range [][]assertion.Alias{r.Aliases.Removed, r.Aliases.Added} {
		if err := storeAliases(ctx, node, aliases); err != nil {
			return err
		}
	}
	for i, s := range j.sources {
		summary, err := l.run(ctx, s, run, false)
		if err != nil {
			return err
		}
		r.Sources[i].Summary, r.Changed = summary, r.Changed || summary.Exists < summary.Claims
	}
	return nil
}

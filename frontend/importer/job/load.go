package job

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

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
	Source(ctx context.Context, h assertion.Hash, q client.Query) (*v1.SourceResponse, error)
	Aliases(ctx context.Context, q client.Query) (*v1.AliasesResponse, error)
	SetAlias(ctx context.Context, a *assertion.Alias) (*v1.AssertResponse, error)
}

// Import makes an edition of a source's plan, with stands as in importer.Snapshot. In a dry run it
// only compares. The summary must have the report of the edition.
type Import func(s *Source, stands func(importer.Unsigned, func() assertion.Hash), dryRun bool) (importer.Summary, error)

// Report says what a load changed, or in a dry run what it would change.
type Report struct {
	DryRun bool `json:"dry_run"`
	// Changed is false if the cluster already was as the job describes it.
	Changed    bool              `json:"changed"`
	Predicates []PredicateChange `json:"predicates"`
	Aliases    AliasChanges      `json:"aliases"`
	Sources    []SourceReport    `json:"sources"`
	// OtherRules are the standing rules that stay although the job lacks them.
	OtherRules []Rules `json:"other_rules,omitempty"`
	// Warnings name the preferred sources that neither the job nor the cluster has.
	Warnings []string `json:"warnings,omitempty"`
	// Challenged counts the cluster's challenged decisions after the load. The caller fills it in.
	Challenged int `json:"challenged"`
}

// SourceReport is the part of a Report about one source.
type SourceReport struct {
	Name string `json:"name"`
	File string `json:"file"`
	importer.Summary
	Understood    []string           `json:"understood"`
	FirstRefusals []importer.Refusal `json:"first_refusals"`
}

// load is one run of a job.
type load struct {
	*Job
	node    Node
	run     Import
	report  Report
	lineage *lineage
	// entries says in which entry of the job each source was found. A source column gives several.
	entries map[string]*Source
	// stated are the predicates of the job's claims.
	stated map[string]bool
}

// Load compares the whole job with the cluster and then, unless it is a dry run, stores what differs.
func (j *Job) Load(ctx context.Context, node Node, run Import, dryRun bool) (*Report, error) {
	l := &load{Job: j, node: node, run: run, report: Report{DryRun: dryRun, Sources: []SourceReport{}}, entries: map[string]*Source{}, stated: map[string]bool{}}
	switch err := l.compare(ctx); {
	case errors.Is(err, importer.ErrNoEdition): // which says that nothing was stored
		return nil, err
	case err != nil:
		return nil, fmt.Errorf("nothing was stored: %w", err)
	case dryRun:
		return &l.report, nil
	}
	if err := l.store(ctx); err != nil {
		return nil, fmt.Errorf("%w; the job's earlier parts are stored, and loading again stores the rest", err)
	}
	return &l.report, nil
}

func (l *load) compare(ctx context.Context) (err error) {
	r := &l.report
	if r.Predicates, err = comparePredicates(ctx, l.node, l.predicates); err != nil {
		return err
	}
	var joined importer.Entities
	if r.Aliases, joined, err = l.aliases.compare(ctx, l.node); err != nil {
		return err
	}
	r.Changed = len(r.Predicates)+len(r.Aliases.Added)+len(r.Aliases.Removed) > 0
	l.lineage = newLineage(joined, l.predicates)
	for _, s := range l.sources {
		summary, err := l.edition(s, true)
		if err != nil {
			return err
		}
		r.Sources = append(r.Sources, SourceReport{s.Name, s.Input.Path, summary, s.Plan.Understood, s.Plan.FirstRefusals})
		r.Changed = r.Changed || summary.Edition.Editions > 0
	}
	if err := cmp.Or(l.findOtherRules(ctx), l.checkPreferred(ctx)); err != nil {
		return err
	}
	if l.options.Admit == nil {
		return nil
	}
	return l.options.Admit()
}

func (l *load) store(ctx context.Context) error {
	r := &l.report
	for _, change := range r.Predicates {
		if _, err := l.node.DescribePredicate(ctx, change.After); err != nil {
			return fmt.Errorf("describe %s: %w", table.Name(change.After.Name), err)
		}
	}
	// Removals come first, so that two entities are never joined in between.
	for _, aliases := range [][]assertion.Alias{r.Aliases.Removed, r.Aliases.Added} {
		if err := storeAliases(ctx, l.node, aliases); err != nil {
			return err
		}
	}
	// The comparison is out of date if a description has come since, which says how many values count.
	redescribed := slices.ContainsFunc(r.Predicates, PredicateChange.changesNumberOfValues)
	for i, s := range l.sources {
		if r.Sources[i].Edition.Editions == 0 && !redescribed {
			continue
		}
		summary, err := l.edition(s, false)
		if err != nil {
			return err
		}
		r.Sources[i].Summary = summary
	}
	return nil
}

// edition imports a source, with its claims derived from those of the sources that it copies.
func (l *load) edition(s *Source, dryRun bool) (importer.Summary, error) {
	summary, err := l.run(s, l.lineage.attach(s), dryRun)
	if err = cmp.Or(l.noteNames(s), err); err != nil {
		return summary, fmt.Errorf("source %s: %w", table.Name(s.Name), err)
	}
	return summary, nil
}

// noteNames records the sources and predicates of an entry that has been compared.
func (l *load) noteNames(s *Source) error {
	sources, predicates := s.Plan.Names()
	for _, name := range sources {
		if other := l.entries[name]; other != nil && other != s {
			return fmt.Errorf("its file and that of %s both have claims of %s, so each would withdraw the other's: put them in one file or folder",
				table.Name(other.Name), table.Quote(name))
		}
		l.entries[name] = s
	}
	for _, name := range predicates {
		l.stated[name] = true
	}
	return nil
}

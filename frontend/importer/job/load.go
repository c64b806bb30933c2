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
	"github.com/stemedb/stemedb/frontend/importer/mapping"
	"github.com/stemedb/stemedb/frontend/importer/rows"
	"github.com/stemedb/stemedb/frontend/importer/table"
)

// Import makes an edition of a source's plan. It may add consents and TakeOver to the snapshot.
// In a dry run it only compares. The summary must have the report of the edition.
type Import func(s *Source, snapshot importer.Snapshot, dryRun bool) (importer.Summary, error)

// Report says what a load changed, or in a dry run what it would change.
type Report struct {
	DryRun bool `json:"dry_run"`
	// Changed is false if the cluster already was as the job describes it.
	Changed    bool              `json:"changed"`
	Predicates []PredicateChange `json:"predicates"`
	Aliases    AliasChanges      `json:"aliases"`
	Sources    []SourceReport    `json:"sources"`
	Leftovers  Leftovers         `json:"leftovers"`
	// Matches is nil unless the job matches records.
	Matches *rows.Report `json:"matches,omitempty"`
	// Answers are those that the load has changed. It is nil if the job and all sources are new, or if the load was not atomic.
	Answers *importer.ChangedAnswers `json:"answers,omitempty"`
	// Import is the id by which the whole load can be undone. It is nil if it changed nothing, or was not atomic.
	Import *assertion.Hash `json:"import,omitempty"`
	// OtherRules are the standing rules that stay although the job lacks them.
	OtherRules []Rules `json:"other_rules,omitempty"`
	// Warnings name the preferred sources that neither the job nor the cluster has and the job's retracted sources,
	// and say if the load is not atomic.
	Warnings []string `json:"warnings,omitempty"`
	// Challenged counts the cluster's challenged decisions after the load. The caller fills it in.
	Challenged int `json:"challenged"`
}

// SourceReport is the part of a Report about one source.
type SourceReport struct {
	Name string `json:"name"`
	File string `json:"file"`
	importer.Summary
	Understood    []string          `json:"understood"`
	FirstRefusals []mapping.Refusal `json:"first_refusals"`
}

// load is one run of a job.
type load struct {
	*Job
	node *client.Client
	// within is nil until the cluster's format is raised, and for an API key that cannot publish.
	within *importer.Transaction
	// notAtomic says why it is nil.
	notAtomic string
	// owned are the sources that the job owns, and after the comparison those that it has left.
	owned   []v1.ImportSource
	run     Import
	report  Report
	lineage *lineage
	// entries says in which entry of the job each source was found. A source column gives several.
	entries map[string]*Source
	// stated are the predicates of the job's claims.
	stated map[string]bool
}

// Load compares the whole job with the cluster and then, unless it is a dry run, stores what differs.
func (j *Job) Load(ctx context.Context, node *client.Client, run Import, dryRun bool) (*Report, error) {
	l := &load{Job: j, node: node, run: run, notAtomic: importer.NotAtomic, report: Report{DryRun: dryRun, Sources: []SourceReport{}}, entries: map[string]*Source{}, stated: map[string]bool{}}
	l.report.Leftovers = Leftovers{Sources: []string{}, Aliases: []assertion.Alias{}, Descriptions: []string{}, Pruned: j.options.Prune}
	switch err := l.compare(ctx); {
	case errors.Is(err, importer.ErrNoEdition): // which says that nothing was stored
		return nil, err
	case err != nil:
		return nil, fmt.Errorf("nothing was stored: %w", err)
	case dryRun || !l.report.Changed:
		return &l.report, nil
	}
	if l.within == nil {
		l.report.Warnings = append(l.report.Warnings, l.notAtomic)
		if err := l.store(ctx); err != nil {
			return nil, fmt.Errorf("%w; the job's earlier parts are stored, and loading again stores the rest", err)
		}
		return &l.report, nil
	}
	if err := l.store(l.within.Context(ctx)); err != nil {
		return nil, l.within.Abandon(ctx, err)
	}
	l.within.Progress = j.options.Publishing
	if err := l.within.Publish(ctx); err != nil {
		return nil, err
	}
	if len(l.sources)+len(l.owned) > 0 {
		l.report.Import = &l.within.ID
	}
	if l.matching != nil {
		if err := l.matching.Finish(ctx); err != nil {
			l.report.Warnings = append(l.report.Warnings, fmt.Sprintf("the load is complete, but answers on pairs that were given meanwhile may not show until the next one: %v", err))
		}
	}
	l.listAnswers(ctx)
	return &l.report, nil
}

// listAnswers adds the answers that the whole load has changed, unless the job and all of its sources are new.
func (l *load) listAnswers(ctx context.Context) {
	r := &l.report
	if !slices.ContainsFunc(r.Sources, func(s SourceReport) bool { return !s.Edition.First }) && len(r.Sources) > 0 && len(l.within.Owned) == 0 {
		return
	}
	var err error
	if r.Answers, err = l.within.ChangedAnswers(ctx); err != nil {
		r.Warnings = append(r.Warnings, fmt.Sprintf("the load is complete, but the changed answers could not be listed (stemectl diff --import %s): %v", l.within.ID.Short(), err))
	}
	for _, s := range r.Sources {
		if s.Edition.Editions > 0 && !s.Edition.First { // where programs for version 0.3 look
			s.Edition.Answers = r.Answers
		}
	}
}

func (l *load) compare(ctx context.Context) (err error) {
	if l.within, err = importer.Begin(ctx, l.node); err != nil {
		return err
	}
	if l.within == nil && l.options.Prune {
		return errors.New("the cluster does not know what a job has made until its format is raised (stemectl cluster raise-format), so --prune cannot work")
	}
	if err := l.readOwned(ctx); err != nil {
		return err
	}
	r := &l.report
	if r.Predicates, err = comparePredicates(ctx, l.node, l.wantedDescriptions()); err != nil {
		return err
	}
	stored, err := l.match(ctx)
	if err != nil {
		return err
	}
	var joined importer.Entities
	if r.Aliases, joined, err = l.aliases.compare(ctx, l.node, stored, &r.Leftovers); err != nil {
		return err
	}
	r.Changed = len(r.Predicates)+len(r.Aliases.Added)+len(r.Aliases.Removed) > 0 || r.Matches != nil && r.Matches.Changed
	l.lineage = newLineage(joined, l.predicates)
	for _, s := range l.sources {
		summary, err := l.edition(s, true)
		if err != nil {
			return err
		}
		r.Sources = append(r.Sources, SourceReport{s.Name, s.Input.Path, summary, InJobTerms(s.Plan.Understood...), s.Plan.FirstRefusals})
		r.Changed = r.Changed || summary.Edition.Editions > 0
	}
	if err := cmp.Or(l.findLeftSources(ctx), l.findOtherRules(ctx), l.checkPreferred(ctx), l.checkRetracted(ctx)); err != nil {
		return err
	}
	r.Changed = r.Changed || l.options.Prune && len(l.owned) > 0
	if err := l.checkRights(ctx); err != nil || l.options.Admit == nil {
		return err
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
		if err := importer.StoreAliases(ctx, l.node, aliases); err != nil {
			return err
		}
	}
	for i, s := range l.sources {
		if r.Sources[i].Edition.Editions == 0 {
			continue
		}
		summary, err := l.edition(s, false)
		if err != nil {
			return err
		}
		r.Sources[i].Summary = summary
	}
	if l.matching != nil {
		if err := l.matching.Store(ctx); err != nil {
			return err
		}
	}
	if l.options.Prune {
		return l.pruneSources(ctx)
	}
	return nil
}

// edition imports a source, with its claims derived from those of the sources that it copies.
func (l *load) edition(s *Source, dryRun bool) (importer.Summary, error) {
	how := importer.Snapshot{Position: s.Position, Within: l.within, Compared: &s.compared}
	how.Stands = l.lineage.attach(s, &how)
	summary, err := l.run(s, how, dryRun)
	if err != nil && s.Plan.Unread() { // the fault may be one of reading
		err = inJobTerms(err)
	}
	if err = cmp.Or(l.noteNames(s), err); err != nil {
		return summary, fmt.Errorf("source %s: %w", table.Name(s.Name), err)
	}
	return summary, nil
}

// noteNames records the sources and predicates of an entry that has been compared.
func (l *load) noteNames(s *Source) error {
	sources, predicates := s.compared.Names()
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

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
	"github.com/stemedb/stemedb/importer"
	"github.com/stemedb/stemedb/importer/mapping"
	"github.com/stemedb/stemedb/importer/rows"
	"github.com/stemedb/stemedb/importer/table"
)

// Step compares the file of a source with the cluster, or stages what the comparison has found.
// The options say how to send and whom to tell. Their Edition may have the user's consents, and
// the job fills in the rest of it and the Node.
type Step func(importer.Options) (importer.Summary, error)

// Import runs a step for a source, so that the caller can give it options and report on it. Each source
// is first compared, for which dryRun is true. Those that differ are staged afterwards.
type Import func(s *Source, dryRun bool, step Step) (importer.Summary, error)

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
	// Answers are those that the load has changed. It is nil if the job and all sources are new.
	Answers *importer.ChangedAnswers `json:"answers,omitempty"`
	// Import is the id by which the whole load can be undone. It is nil if the load changed nothing, if the job has
	// no sources, or if the API key lacks the role write.
	Import *assertion.Hash `json:"import,omitempty"`
	// OtherRules are the standing rules that stay although the job lacks them.
	OtherRules []Rules `json:"other_rules,omitempty"`
	// Warnings name, among others, unknown preferred sources, retracted ones, and columns that are mostly replaced.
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
	node        *client.Client
	transaction *importer.Transaction
	// rights are those of the API key, or nil if the cluster needs none.
	rights *v1.KeyRights
	// owned are the sources that the job owns, and after the comparison those that it has left.
	owned []v1.ImportSource
	// pruned has what is left of the schemas that the job no longer mentions, without its fields.
	pruned []*assertion.Schema
	// ownedAliases counts the stored aliases that the job has made, apart from those of its matching.
	ownedAliases int

	run     Import
	report  Report
	lineage *lineage
	// editions has the latest comparison of each source.
	editions map[*Source]*importer.Edition
	// entries says in which entry of the job each source was found. A source column gives several.
	entries map[string]*Source
	// stated are the predicates of the job's claims.
	stated map[string]bool
}

// Load compares the whole job with the cluster and then, unless it is a dry run, stores what differs.
func (j *Job) Load(ctx context.Context, node *client.Client, run Import, dryRun bool) (*Report, error) {
	l := &load{Job: j, node: node, run: run, editions: map[*Source]*importer.Edition{},
		report: Report{DryRun: dryRun, Sources: []SourceReport{}}, entries: map[string]*Source{}, stated: map[string]bool{}}
	l.report.Leftovers = Leftovers{Sources: []string{}, Aliases: []assertion.Alias{}, Descriptions: []string{}, Pruned: j.options.Prune}
	switch err := l.compare(ctx); {
	case errors.Is(err, importer.ErrNoEdition): // which says that nothing was stored
		return nil, err
	case err != nil:
		return nil, fmt.Errorf("nothing was stored: %w", err)
	case dryRun || !l.report.Changed:
		return &l.report, nil
	}
	undoable, err := l.stage(ctx)
	if err == nil {
		err = cmp.Or(l.checkUntouched(ctx), l.checkOutsideClaims(ctx)) // staging may have taken long
	}
	if err != nil {
		return nil, l.transaction.Abandon(ctx, err)
	}
	l.transaction.Progress = j.options.Publishing
	if err := l.transaction.Publish(ctx); err != nil {
		return nil, err
	}
	if undoable {
		l.report.Import = &l.transaction.ID
	}
	if l.matching != nil {
		if err := l.matching.Finish(ctx); err != nil {
			l.report.Warnings = append(l.report.Warnings, fmt.Sprintf("the load is complete, but answers on pairs that were given meanwhile may not show until the next one: %v", err))
		}
	}
	l.warnOfAliases(ctx)
	l.listAnswers(ctx)
	return &l.report, nil
}

// listAnswers adds the answers that the whole load has changed, unless the job and all of its sources are new.
func (l *load) listAnswers(ctx context.Context) {
	r := &l.report
	if !slices.ContainsFunc(r.Sources, func(s SourceReport) bool { return !s.Edition.First }) && len(r.Sources) > 0 && len(l.transaction.Owned) == 0 {
		return
	}
	var err error
	if r.Answers, err = l.transaction.ChangedAnswers(ctx); err != nil {
		r.Warnings = append(r.Warnings, fmt.Sprintf("the load is complete, but the changed answers could not be listed (stemectl answer diff --import %s): %v", l.transaction.ID.Short(), err))
	}
}

func (l *load) compare(ctx context.Context) (err error) {
	var keyring *client.Keyring
	if len(l.sources) > 0 || l.options.Prune { // aliases and descriptions are not signed
		if keyring, err = client.OpenKeyring(l.options.Keyring); err != nil {
			return err
		}
	}
	l.transaction = importer.Begin(l.node, keyring)
	if l.rights, err = importer.ReadRights(ctx, l.node); err != nil {
		return err
	}
	if err := l.readOwned(ctx); err != nil {
		return err
	}
	r := &l.report
	if err := l.comparePredicates(ctx); err != nil {
		return err
	}
	stored, err := l.match(ctx)
	if err != nil {
		return err
	}
	joined, err := l.compareAliases(ctx, stored)
	if err != nil {
		return err
	}
	r.Changed = len(r.Predicates)+len(r.Aliases.Added)+len(r.Aliases.Removed) > 0 || r.Matches != nil && r.Matches.Changed
	l.lineage = newLineage(joined, l.predicates)
	for _, s := range l.sources {
		summary, err := l.runStep(s, true, func(o importer.Options) (importer.Summary, error) { return l.previewSource(ctx, s, o) })
		if err != nil {
			return err
		}
		r.Sources = append(r.Sources, SourceReport{s.Name, s.Input.Path, summary, InJobTerms(s.Plan.Understood...), s.Plan.FirstRefusals})
		r.Changed = r.Changed || summary.Edition.Editions > 0
		l.warnOfMarks(s)
		if warning := summary.Edition.ColumnWarning(); warning != "" {
			r.Warnings = append(r.Warnings, fmt.Sprintf("source %s: %s", table.Name(s.Name), warning))
		}
	}
	if err := cmp.Or(l.findLeftSources(ctx), l.findOtherRules(ctx), l.checkOverlaps(ctx), l.checkPreferred(ctx), l.checkRetracted(ctx)); err != nil {
		return err
	}
	r.Changed = r.Changed || l.options.Prune && len(l.owned) > 0
	if err := l.checkRights(ctx); err != nil {
		return err
	}
	if err := l.checkAliasRemovals(); err != nil {
		return err
	}
	if err := l.checkOutsideClaims(ctx); err != nil {
		return err
	}
	if l.options.Admit == nil {
		return nil
	}
	return l.options.Admit()
}

// stage stages the whole load, and reports whether it is recorded as an import that can be undone.
func (l *load) stage(ctx context.Context) (undoable bool, _ error) {
	mayRecord := l.rights == nil || l.rights.Write
	if err := l.store(l.transaction.Context(ctx)); err != nil || !mayRecord {
		return false, err
	}
	return l.transaction.RepeatEdition(ctx)
}

func (l *load) store(ctx context.Context) error {
	r := &l.report
	for _, change := range r.Predicates {
		if _, err := l.node.ReplacePredicate(ctx, change.After); err != nil {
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
		summary, err := l.runStep(s, false, func(o importer.Options) (importer.Summary, error) { return l.stageSource(ctx, s, o) })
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
		return l.transaction.Prune(ctx, l.owned)
	}
	return nil
}

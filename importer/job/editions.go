package job

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/zeebo/blake3"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/importer"
	"github.com/stemedb/stemedb/importer/compare"
	"github.com/stemedb/stemedb/importer/table"
)

// runStep has the caller run a step for a source, and says in an error which source that was.
func (l *load) runStep(s *Source, dryRun bool, step Step) (importer.Summary, error) {
	summary, err := l.run(s, dryRun, step)
	if err != nil && s.Plan.Unread() { // the fault may be one of reading
		err = inJobTerms(err)
	}
	err = cmp.Or(l.noteNames(s), err)
	if err != nil {
		return summary, fmt.Errorf("source %s: %w", table.Name(s.Name), err)
	}
	return summary, nil
}

// previewSource compares a source, and checks the quotas for it.
func (l *load) previewSource(ctx context.Context, s *Source, o importer.Options) (importer.Summary, error) {
	err := l.recallOrCompare(ctx, s, o)
	e := l.editions[s]
	if e == nil {
		return importer.Summary{}, err
	}
	if err == nil {
		err = e.CheckQuota(ctx, l.optionsFor(s, o))
	}
	return e.Summary(), err
}

// warnOfMarks repeats the doubts about the decimal marks of a source that is not stored again. Callers show
// the notes on a source in a dry run or when it is stored.
func (l *load) warnOfMarks(s *Source) {
	if l.report.DryRun || l.editions[s].Report.Editions > 0 {
		return
	}
	for _, warning := range InJobTerms(s.Plan.MarkWarnings...) {
		l.report.Warnings = append(l.report.Warnings, fmt.Sprintf("source %s: %s", table.Name(s.Name), warning))
	}
}

// stageSource carries out the comparison of a source. The other sources may have taken long, so it first
// checks that the comparison still holds, and repeats it if not.
func (l *load) stageSource(ctx context.Context, s *Source, o importer.Options) (importer.Summary, error) {
	holds, err := l.transaction.Holds(ctx, l.editions[s], l.optionsFor(s, o))
	if err == nil && !holds {
		err = l.recallOrCompare(ctx, s, o)
	}
	if err != nil {
		return importer.Summary{}, err
	}
	if holds && o.Warned != nil { // the caller may not have shown them for the dry run
		for _, warning := range l.editions[s].Warnings {
			o.Warned(warning)
		}
	}
	return l.transaction.Stage(ctx, l.editions[s], l.optionsFor(s, o))
}

// optionsFor completes the caller's options for a source, and makes its claims derive from those that it copies.
func (l *load) optionsFor(s *Source, o importer.Options) importer.Options {
	how := *cmp.Or(o.Edition, new(compare.Options))
	how.Position, how.TakeOver = s.Position, how.TakeOver || l.options.TakeOver
	if s.copied {
		how.OnClaim = l.lineage.listenTo(s)
	}
	if len(s.copies) > 0 {
		s.Plan.Amend = func(claim *assertion.Assertion) { l.lineage.derive(s, claim) }
		amendments := l.lineage.joins()
		for _, original := range s.copies {
			amendments = append(amendments, l.editions[original].Memo.Hashes[:]...)
		}
		how.Amendments = blake3.Sum256(amendments)
	}
	o.Node, o.Edition, o.Job = l.node, &how, &l.shown
	return o
}

func (l *load) recallOrCompare(ctx context.Context, s *Source, o importer.Options) error {
	recalled, err := l.transaction.Recall(ctx, s.Plan, l.optionsFor(s, o))
	if recalled == nil && err == nil {
		return l.compareSource(ctx, s, o)
	}
	l.editions[s] = recalled
	return err
}

// compareSource compares a source in full. The claims of a copy name those of its originals, and only a
// comparison finds their hashes. So an original that was only recalled is compared first.
func (l *load) compareSource(ctx context.Context, s *Source, o importer.Options) (err error) {
	silent := o
	silent.Warned = nil
	for _, original := range s.copies {
		before := l.editions[original]
		if !before.Recalled {
			continue
		}
		if err := l.compareSource(ctx, original, silent); err != nil {
			return err
		}
		if l.editions[original].Memo.Hashes != before.Memo.Hashes {
			return fmt.Errorf("%w: the claims of a source that this one copies have just changed; try again", importer.ErrNoEdition)
		}
	}
	l.editions[s], err = l.transaction.Compare(ctx, s.Plan, l.optionsFor(s, o))
	return err
}

// noteNames records the sources and predicates of an entry, if it has been compared.
func (l *load) noteNames(s *Source) error {
	e := l.editions[s]
	if e == nil {
		return nil
	}
	for _, name := range slices.Sorted(maps.Keys(e.Memo.StatingSources)) {
		if other := l.entries[name]; other != nil && other != s {
			return fmt.Errorf("its file and that of %s both have claims of %s, so each would withdraw the other's: put them in one file or folder",
				table.Name(other.Name), table.Quote(name))
		}
		l.entries[name] = s
	}
	s.predicates = e.Memo.StatedPredicates
	maps.Copy(l.stated, s.predicates)
	return nil
}

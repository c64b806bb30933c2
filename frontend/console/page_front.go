package console

import (
	"cmp"
	"slices"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/frontend/memory/memories"
)

const (
	frontImports    = 5
	frontPredicates = 12
	frontMemories   = 8
	// reportedInTime is more answers than a report on sources, which reads each of them, gets through within countWait.
	reportedInTime = 50_000
)

type frontView struct {
	*v1.VerdictsResponse
	Sources        int
	SourcesCounted bool
	Behind         *behind

	Shares           []share
	Commonest, Rarer []predicateRow
	Next             string
	Disputed         []answer
	Disputes         string
	Imports          []v1.Import
	Memories         []memoryRow
	// HasPairs says that a job has proposed doubtful matches. Counting the unanswered ones takes too many reads for this page.
	HasPairs bool
	// Quarantined counts the claims that this visitor could release.
	Quarantined int
}

// Empty reports whether there are known to be no answers.
func (f *frontView) Empty() bool { return f.Counts.Total == 0 && !f.Counting && !f.Outdated }

// OnlyMemories reports whether all of the newest claims were stored as memories.
func (f *frontView) OnlyMemories() bool {
	return !slices.ContainsFunc(f.Memories, func(row memoryRow) bool { return !memories.Remembered(row.Assertion) })
}

func frontPage(v *visit) (*page, error) {
	began := time.Now()
	counts, err := v.counts(v.Param("cursor"), v.consistency())
	if err != nil {
		return nil, err
	}
	rows := v.predicateRows(counts)
	view := &frontView{
		VerdictsResponse: counts, Behind: v.behind("The figures", counts.Freshness), Shares: shares(counts.Counts, ""),
		Commonest: first(frontPredicates, rows), Next: v.next(counts.NextCursor), Disputes: v.disputesOn(""),
	}
	view.Rarer = rows[len(view.Commonest):]
	// One count at a time leaves a processor to the pages.
	if !counts.Counting {
		if err := view.countSources(v, countWait-time.Since(began)); err != nil {
			return nil, err
		}
	}
	for _, q := range counts.MostDisputed {
		a, err := v.answer(question(q))
		if err != nil {
			return nil, err
		}
		if a.NeedsAttention() { // outdated counts may name one that is settled by now
			view.Disputed = append(view.Disputed, a)
		}
	}
	if !v.Leaderless {
		imports, err := v.imports("", frontImports)
		if err != nil {
			return nil, err
		}
		view.Imports = imports.Imports
		if err := view.findOtherWork(v); err != nil {
			return nil, err
		}
	}
	view.Memories, err = v.latestMemories()
	return &page{Template: "front", Title: "Overview", Poll: view.Behind.poll(livePoll), Data: view}, err
}

// countSources takes their number from the report on sources. It does not wait for one that cannot end in time, since
// the page looks again by itself.
func (f *frontView) countSources(v *visit, wait time.Duration) error {
	if f.Counts.Total > reportedInTime {
		wait = 0
	}

	report, err := v.api.SourceReportWithin(v.ctx, client.Query{Limit: 1, Consistency: v.consistency()}, wait)
	if err != nil {
		return err
	}

	f.Sources, f.SourcesCounted = report.Total, !report.Counting
	f.Behind = cmp.Or(f.Behind, v.behind("The sources", report.Freshness))
	return nil
}

// findOtherWork looks for what waits at the review desk besides the disputes.
func (f *frontView) findOtherWork(v *visit) error {
	pairs, err := v.api.Query(v.scanning(), client.Query{Predicate: assertion.PairPredicate, Limit: 1, Consistency: v.consistency()})
	if err != nil {
		return err
	}
	f.HasPairs = len(pairs.Assertions) > 0
	if v.Reviewer() {
		f.Quarantined, err = v.countQuarantined()
	}
	return err
}

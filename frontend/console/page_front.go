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
		report, err := v.api.SourceReportWithin(v.ctx, client.Query{Limit: 1, Consistency: v.consistency()}, countWait-time.Since(began))
		if err != nil {
			return nil, err
		}
		view.Sources, view.SourcesCounted = report.Total, !report.Counting
		view.Behind = cmp.Or(view.Behind, v.behind("The sources", report.Freshness))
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

// findOtherWork looks for what waits at the review desk besides the disputes.
func (f *frontView) findOtherWork(v *visit) error {
	pairs, err := v.api.Query(v.ctx, client.Query{Predicate: assertion.PairPredicate, Limit: 1, Consistency: v.consistency()})
	if err != nil {
		return err
	}
	f.HasPairs = len(pairs.Assertions) > 0
	if v.Reviewer() {
		f.Quarantined, err = v.countQuarantined()
	}
	return err
}

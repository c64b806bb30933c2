package console

import (
	"cmp"
	"slices"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/frontend/console/tableview"
)

// This file lays out the counts of the API, for the pages that show many questions at once.

const (
	// countWait is how long a page waits for current counts before it shows the last ones.
	countWait = 120 * time.Millisecond
	// countPoll is how often, in seconds, a page looks again until they are current.
	countPoll = 2
)

// share is the part of some answers that has one verdict. From and Width place it in a bar, in percent.
type share struct {
	Word        verdict
	Count       int
	URL         string
	From, Width float64
}

// shares divides the answers on a predicate, or on all if it is empty.
func shares(c v1.VerdictCounts, predicate string) []share {
	all := []share{
		{Word: v1.VerdictConfirmed, Count: c.Confirmed}, {Word: v1.VerdictSingleSource, Count: c.SingleSource},
		{Word: v1.VerdictLeading, Count: c.Leading}, {Word: v1.VerdictSettled, Count: c.Settled},
		{Word: v1.VerdictDisputed, Count: c.Disputed}, {Word: v1.VerdictTied, Count: c.Tied}, {Word: v1.VerdictChallenged, Count: c.Challenged},
	}
	from := 0.0
	for i := range all {
		s := &all[i]
		s.URL = address(tableview.Path, "show", predicate, "verdict", s.Word.Code())
		s.From, s.Width = from, 100*float64(s.Count)/float64(max(c.Total, 1))
		from += s.Width
	}
	return all
}

// predicateRow is a predicate with the counts of its answers.
type predicateRow struct {
	v1.PredicateVerdicts
	Shares []share
	// Table and Disputes are the addresses of its answers, and of those that are open.
	Table, Disputes string
}

// predicateRows come with the most answers first.
func (v *visit) predicateRows(counts *v1.VerdictsResponse) []predicateRow {
	rows := make([]predicateRow, len(counts.Predicates))
	for i, p := range counts.Predicates {
		rows[i] = predicateRow{p, shares(p.Counts, p.Predicate), address(tableview.Path, "show", p.Predicate), v.disputesOn(p.Predicate)}
	}
	slices.SortStableFunc(rows, func(a, b predicateRow) int { return cmp.Compare(b.Counts.Total, a.Counts.Total) })
	return rows
}

// disputesOn is the address of the open disputes on a predicate, or on all if it is empty.
func (v *visit) disputesOn(predicate string) string {
	return address("/console/work", "predicate", predicate)
}

// counts are those of the visitor's subjects, with the first v1.MaxLimit predicates after a cursor.
func (v *visit) counts(cursor string, consistency client.Consistency) (*v1.VerdictsResponse, error) {
	return v.api.VerdictsWithin(v.ctx, client.Query{Limit: v1.MaxLimit, Cursor: cursor, Consistency: consistency}, countWait)
}

// behind says that some figures are not those of the present, so that the page has to say so.
type behind struct {
	v1.Freshness
	// What names the figures, and Reload is the address of the page.
	What, Reload string
}

// behind returns nil for current figures.
func (v *visit) behind(what string, f v1.Freshness) *behind {
	if !f.Counting && !f.Outdated {
		return nil
	}
	return &behind{f, what, v.Here()}
}

// poll is how often a page with these figures is to be fetched again, in seconds.
func (b *behind) poll(otherwise int) int {
	if b != nil {
		return countPoll
	}
	return otherwise
}

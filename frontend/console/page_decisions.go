package console

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/importer/rows"
	"github.com/stemedb/stemedb/internal/text/series"
	"github.com/stemedb/stemedb/internal/text/unixtime"
)

const decisionsPath = "/console/decisions"

// decisionRow is a decision or a reopening.
type decisionRow struct {
	*v1.PastDecision
	Question question
	Shown    value
	// Who is the name of the person or key that decided, if that is known.
	Who string
	// Group is the address of the decisions that were made together with it, if there are any.
	Group string
	// Collapsed says that the row stands for all of them.
	Collapsed bool
	// Ended says that it has an end, which has come.
	Ended bool
	// Back is where its button returns to, or empty if it has none.
	Back string
	// Pair is nil unless it is an answer on two records.
	Pair *rows.Answer
}

type decisionsView struct {
	Rows     []decisionRow
	Next     string
	Filtered bool
	Outcome  *outcome
}

func (v *visit) decisionRow(d *v1.PastDecision, back string) decisionRow {
	row := decisionRow{PastDecision: d, Question: question{d.Subject, d.Predicate}, Who: d.By}
	row.Ended = d.ValidUntil != 0 && int64(d.ValidUntil) <= v.now.Unix()
	if d.By == "" {
		row.Who = v.KeyCalled(d.Authority)
	}
	if d.Denied || len(d.Also) > 0 {
		row.Shown = textValue(series.Decided(d.Values(), func(x assertion.ObjectValue) string { return v.value(d.Predicate, x).Text }))
	} else if d.Value != nil {
		row.Shown = v.value(d.Predicate, *d.Value)
	}
	if d.Together > 1 {
		row.Group = address(decisionsPath, "together", strconv.FormatUint(d.LogIndex, 10))
	}
	if record, isPair := assertion.FirstOfPair(d.Subject); isPair && d.Predicate == assertion.PairPredicate && d.Value != nil {
		other, _ := d.Value.Reference()
		row.Pair = &rows.Answer{A: record, B: other, Same: !d.Denied}
	}
	if v.Reviewer() && (d.Predicate != assertion.PairPredicate || row.Pair != nil) {
		row.Back = back
	}
	return row
}

// decisionsPage lists who decided what.
func decisionsPage(v *visit) (*page, error) {
	together, _ := strconv.ParseUint(v.Param("together"), 10, 53)
	param := func(name string) string { return strings.TrimSpace(v.Param(name)) }
	since, until, err := v.period()
	if err != nil {
		return nil, err
	}
	query := client.HistoryQuery{Query: v.list(rowsPerPage), By: param("by"), Since: since, Until: until, LogIndex: together}
	endsBefore, err := v.decisionEnd(v.Param("ends_before"))
	if err != nil {
		return nil, err
	}
	if endsBefore != 0 {
		query.EndsBefore = inAddress(endsBefore)
	}
	filter := v.questionFilter()
	query.Subject, query.Predicate = filter.Subject, filter.Predicate
	// Where the filters select questions, one row could not stand for all that were decided with it.
	query.Grouped = together == 0 && query.Subject == "" && endsBefore == 0
	found, err := v.api.DecisionHistory(v.ctx, query)
	if err != nil {
		return nil, err
	}
	here := v.With("decided", "", "on", "", "about", "", "how", "", "left", "", "place", "")
	view := &decisionsView{Filtered: together != 0 || cmp.Or(query.Subject, query.Predicate, query.By, since, param("until"), query.EndsBefore) != ""}
	for i := range found.Decisions {
		row := v.decisionRow(&found.Decisions[i], here)
		row.Collapsed = query.Grouped && row.Together > 1
		view.Rows = append(view.Rows, row)
	}
	if found.NextCursor != "" {
		view.Next = v.With("decided", "", "cursor", found.NextCursor)
	}
	view.Outcome, err = v.outcome(here)
	return &page{Template: "decisions", Title: "Who decided what", Data: view}, err
}

// decisionsOn returns the newest decisions and reopenings on a question, up to a time unless that is nil, and the
// address of the older ones.
func (v *visit) decisionsOn(q question, until *uint64) (rows []decisionRow, older string, _ error) {
	query := client.HistoryQuery{Query: v.about(q, rowsPerPage)}
	if until != nil && int64(*until) < v.now.Unix() {
		query.Until = unixtime.Parameter(*until)
	}

	found, err := v.historyOfQuestion(query)
	if err != nil {
		return nil, "", err
	}
	for i := range found.Decisions {
		rows = append(rows, v.decisionRow(&found.Decisions[i], ""))
	}
	if found.NextCursor != "" {
		older = address(decisionsPath, "subject", q.Subject, "predicate", q.Predicate, "until", query.Until, "cursor", found.NextCursor)
	}
	return rows, older, nil
}

// historyOfQuestion reads a page of the decisions on one question. The API takes a name that ends in * for a prefix
// there, so the decisions on other subjects are passed over.
func (v *visit) historyOfQuestion(q client.HistoryQuery) (*v1.DecisionHistoryResponse, error) {
	for {
		found, err := v.api.DecisionHistory(v.ctx, q)
		if err != nil {
			return nil, err
		}
		if !strings.HasSuffix(q.Subject, "*") {
			return found, nil
		}

		found.Decisions = slices.DeleteFunc(found.Decisions, func(d v1.PastDecision) bool { return d.Subject != q.Subject })
		if len(found.Decisions) > 0 || found.NextCursor == "" {
			return found, nil
		}
		q.Cursor = found.NextCursor
	}
}

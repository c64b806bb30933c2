package console

import (
	"errors"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/importer/rows"
	"github.com/stemedb/stemedb/internal/text/series"
)

// pairEntry is two records that may describe the same thing.
type pairEntry struct {
	rows.Pair
	ID, Back string
	Grid     recordGrid
	Decides  bool
}

// recordGrid puts records side by side, with a line for each predicate.
type recordGrid struct {
	Records []rows.Record
	Lines   []recordLine
	// Back is where the buttons that part a record return to, or empty if there are none.
	Back string
	// rivals counts the last records, which are not part of a doubtful pair but fit just as well.
	rivals int
}

// IsRival reports whether the record at a position is only shown for comparison.
func (g recordGrid) IsRival(i int) bool { return i >= len(g.Records)-g.rivals }

type recordLine struct {
	Predicate string
	Cells     []string
	Differs   bool
}

func (v *visit) recordGrid(records ...rows.Record) (recordGrid, error) {
	grid, cells := recordGrid{Records: records}, map[string][]string{}
	for i, r := range records {
		values, err := rows.Values(v.ctx, v.api, r.Name)
		if err != nil {
			return grid, err
		}
		for predicate, texts := range values {
			if cells[predicate] == nil {
				cells[predicate] = make([]string, len(records))
			}
			cells[predicate][i] = series.Cell(slices.Sorted(slices.Values(texts)))
		}
	}
	for _, predicate := range slices.Sorted(maps.Keys(cells)) {
		given := slices.DeleteFunc(slices.Clone(cells[predicate]), func(text string) bool { return text == "" })
		grid.Lines = append(grid.Lines, recordLine{predicate, cells[predicate], len(slices.CompactFunc(given, strings.EqualFold)) > 1})
	}
	return grid, nil
}

func (w *workView) doubtfulPairs(cursor string) (next string, err error) {
	v := w.v
	queue, err := rows.Waiting(v.ctx, v.api)
	if err != nil {
		return "", err
	}
	w.Total, w.MorePairs = len(queue.Pairs), queue.More
	waiting := rows.From(queue.Pairs, cursor)
	if len(waiting) > entriesPerPage {
		next = waiting[entriesPerPage].Cursor()
	}
	for _, p := range first(entriesPerPage, waiting) {
		grid, err := v.recordGrid(append([]rows.Record{p.A, p.B}, p.Rivals...)...)
		if err != nil {
			return "", err
		}
		grid.rivals = len(p.Rivals)
		w.Pairs = append(w.Pairs, pairEntry{p, pairID(p.A.Name, p.B.Name), w.Here, grid, v.Reviewer()})
	}
	return next, w.notePair(func(a, b string) (bool, error) { return rows.ShareARow(v.ctx, v.api, a, b) })
}

// countPairs counts the doubtful matches that wait. It returns 0 if so many were proposed that this would slow every page of the desk.
func (v *visit) countPairs() (int, error) {
	const most = 300
	proposed, err := v.queryInProcess(v.scanning(), client.Query{Predicate: assertion.PairPredicate, Limit: most, Consistency: v.consistency()})
	if err != nil || len(proposed.Assertions) == 0 || proposed.NextCursor != "" {
		return 0, err
	}

	queue, err := rows.Waiting(v.ctx, v.api)
	return len(queue.Pairs), err
}

func answerPair(v *visit, form url.Values) (a, b string, err error) {
	answer := rows.Answer{A: form.Get("a"), B: form.Get("b"), Same: form.Get("answer") == "same"}
	if !answer.Same && form.Get("answer") != "different" {
		return "", "", badRequest("Say whether the records are the same or different.")
	}
	by := rows.Author{By: v.decider(), Reason: reason(form)}
	by.Seen, _ = v.seen()
	_, err = rows.Decide(v.ctx, v.api, []rows.Answer{answer}, by)
	return answer.A, answer.B, refusedAnswer(err)
}

// Shown stands for the records of a row in the form that parts one of them.
func (g recordGrid) Shown() string {
	var names []string
	for _, r := range g.Records {
		names = append(names, r.Name)
	}
	return digest(names...)
}

func partRecord(v *visit, form url.Values) error {
	row, err := rows.Records(v.ctx, v.api, form.Get("record"))
	if err != nil {
		return err
	}
	if len(row) == 1 { // as after a first click
		return nil
	}
	if form.Has("shown") && form.Get("shown") != (recordGrid{Records: row}).Shown() {
		return stale("the row has other records by now")
	}

	_, err = rows.Part(v.ctx, v.api, form.Get("record"), rows.Author{By: v.decider(), Reason: reason(form)})
	return refusedAnswer(err)
}

func refusedAnswer(err error) error {
	if changed, ok := errors.AsType[*rows.ChangedError](err); ok {
		return stale("%s", changed.News)
	}
	if errors.Is(err, rows.ErrRefused) {
		return &refusal{http.StatusConflict, sentence(err.Error())}
	}
	return err
}

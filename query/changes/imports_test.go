package changes_test

import (
	"fmt"
	"io"
	"maps"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/changes"
	"github.com/stemedb/stemedb/tests/testkit/historytest"
	"github.com/stemedb/stemedb/tests/testkit/kindtest"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

func TestDiffsAndWatchesNoticeThatAClaimIsImported(t *testing.T) {
	f := querytest.Empty(t)
	claims, steps := querytest.ImportChanges()
	f.Write(claims...)
	w := &changes.Watch{Lens: f.Lens("skeptic"), Ask: querytest.Ask("loft", "rent")}
	querytest.Run(f, changes.WatchAnswer, w)
	for i, step := range steps {
		w.After = querytest.Run(f, func(r query.Reader, _ int) (assertion.Position, error) { return assertion.EndOf(r.Index()), nil }, 0)
		d := changes.DiffRequest{Lens: f.Lens("skeptic"), Axis: changes.AxisKnown, From: f.Store.Clock - 1, Limit: 10}
		f.Write(step)
		d.To = f.Store.Clock - 1
		touched := querytest.Run(f, func(r query.Reader, w *changes.Watch) (touched bool, err error) {
			_, touched, err = changes.WatchEvents(r, w, nil)
			return touched, err
		}, w)
		if change := querytest.Run(f, changes.WatchAnswer, w); change == nil || !touched {
			t.Errorf("turn %d: the watch is touched: %t, and reports %+v", i, touched, change)
		}
		if all, one := diffed(f, d, ""), diffed(f, d, "loft"); len(all) != len(one) || i < 3 && len(all) != 1 {
			t.Errorf("turn %d: the diff of everything is %v, and that of the subject %v", i, all, one)
		}
	}
}

func TestADiffOfEverythingMissesNoEffectOfAnEdition(t *testing.T) {
	profile := kindtest.Editions().Excluding("it changes answers without a write, which a diff of everything does not list", "period").
		Excluding("a diff that begins in an expired past is truncated", "expiry")
	kindtest.EachSeed(t, 9, func(t *testing.T, seed uint64) {
		f := querytest.Empty(t)
		h := historytest.New(f, seed, profile)
		for step := range 60 {
			h.Step()
			d := changes.DiffRequest{Ask: querytest.Ask("", ""), Lens: f.Lens("skeptic"), Axis: changes.AxisKnown, To: f.Store.Clock - 1, Limit: 10, OnlyChanged: true}
			d.From, f.Options.At = d.To-10*(1+seed%3), d.To
			d.Aliases = seed%2 == 1
			if seed >= 6 {
				d.Decay = new(assertion.Decay)
			}
			each := map[assertion.Question]string{}
			for _, flat := range h.Profile.Subjects { // a diff of everything lists a question only under its main name
				maps.Copy(each, diffed(f, d, querytest.Run(f, query.SubjectField.Joined, flat)[0]))
			}
			for q := range diffed(f, d, "") {
				delete(each, q)
			}
			if len(each) > 0 {
				t.Fatalf("step %d: the diff of everything lacks %v", step, each)
			}
		}
	})
}

func TestADiffComparesOnlyTheChangedCellsOfAnEdition(t *testing.T) {
	f := querytest.Empty(t)
	f.Write(querytest.Rent("loft", 700, "list", now-100), querytest.Rent("attic", 500, "list", now-100), querytest.Edition("list", now-100))
	d := changes.DiffRequest{Lens: f.Lens("skeptic"), Axis: changes.AxisKnown, From: f.Store.Clock - 1, To: f.Store.Clock, Limit: 10}
	f.Write(querytest.Rent("loft", 800, "list", now), querytest.Edition("list", now))
	page, err := changes.Diff(t.Context(), f.Engine, f.Options, d)
	if err != nil || len(page.Response.Questions) != 1 || page.Response.Unchanged != 0 {
		t.Errorf("got %+v and %v", page.Response, err)
	}
}

// listingView counts the claims that are read from the steps of imports.
type listingView struct {
	query.View
	read *int
}

func (v listingView) Fork() io.Closer { return listingView{v.View.Fork().(query.View), v.read} }

func (v listingView) WalkWithdrawnOrRestored(step *assertion.ImportStep, visit func(*assertion.Claim)) error {
	return v.View.WalkWithdrawnOrRestored(step, func(c *assertion.Claim) {
		*v.read++
		visit(c)
	})
}

func TestAPageOfADiffReadsOneChunkOfWhatAnEditionWithdraws(t *testing.T) {
	const flats, chunk = 12, 2
	f, read := querytest.Empty(t), 0
	var lists []assertion.Hash
	for i := range flats {
		a := querytest.Rent(fmt.Sprint("flat ", i), 700, "list", now-100)
		gone := querytest.Edition("list", now, func(e *assertion.ImportStep) {
			e.Action, e.Hashes = assertion.ImportGone, []assertion.Hash{a.ContentHash()}
		})
		f.Write(a, gone)
		lists = append(lists, gone.Hash())
	}
	f.Write(querytest.Edition("list", now-100))
	f.LowerLimits(chunk)
	f.Wrap = func(view query.View) query.View { return listingView{view, &read} }
	edition := querytest.Edition("list", now, func(e *assertion.ImportStep) { e.Hashes = lists })
	for _, step := range []assertion.Entry{edition, querytest.Undo(edition)} {
		d := changes.DiffRequest{From: f.Store.Clock - 1, Limit: 1, OnlyChanged: true}
		f.Write(step)
		read = 0
		if changed, pages := changedSubjects(f, d); len(changed) != flats || read > pages*chunk {
			t.Errorf("%d answers changed, and %d pages read %d claims", len(changed), pages, read)
		}
	}
}

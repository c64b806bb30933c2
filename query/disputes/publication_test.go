package disputes_test

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/load/paging"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/changes"
	"github.com/stemedb/stemedb/query/disputes"
	"github.com/stemedb/stemedb/query/exporter"
	"github.com/stemedb/stemedb/query/table"
	"github.com/stemedb/stemedb/tests/testkit/indextest"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
	"github.com/stemedb/stemedb/tests/testkit/suite"
)

// twins are a store that publishes in small slices, and one that gets the same records in one entry
// at the moment when the first has finished. No read may tell them apart.
type twins struct {
	sliced, whole *fixture
	random        *rand.Rand
	// tables are what the sliced store showed at each second.
	tables map[uint64]string
	// fed are the positions that a client of the feed has got, up to after.
	fed   []string
	after assertion.Position
}

func (f *fixture) shownTable() string {
	got := f.table(table.TableRequest{Sources: true})
	return querytest.AsJSON([]any{got.Columns, got.Rows})
}

func (f *fixture) shown() string {
	conflicts := querytest.Run(f.Fixture, f.tracker.Conflicts, disputes.ConflictsRequest{Limit: 100})
	verdicts := querytest.Run(f.Fixture, f.tracker.Verdicts, disputes.VerdictsRequest{Window: paging.Window{Limit: 100}})
	verdicts.Index = 0
	var exported bytes.Buffer
	view, _ := f.Store.DB.View()
	defer view.Close()
	trailer, err := exporter.Write(view, &exported, exporter.Request{})
	names, unread := view.PredicateNames("", 100)
	if err != nil || unread != nil {
		f.Fatal(err, unread)
	}
	return querytest.AsJSON([]any{f.shownTable(), conflicts.Total, verdicts, names, bytes.Count(exported.Bytes(), []byte("\n")), trailer != nil})
}

func (w *twins) compare(when string) {
	w.sliced.Helper()
	if got, want := w.sliced.shown(), w.whole.shown(); got != want {
		w.sliced.Fatalf("%s, the store shows\n%s\nbut should show\n%s", when, got, want)
	}
	w.tables[w.sliced.Store.Clock] = w.sliced.shownTable()
	w.sliced.Store.Clock++
	w.whole.Store.Clock = w.sliced.Store.Clock
	page := querytest.Run(w.sliced.Fixture, changes.Feed, changes.FeedRequest{After: w.after, Limit: v1.MaxLimit})
	for _, e := range page.Events {
		w.fed = append(w.fed, e.Position)
	}
	w.after, _ = v1.ParsePosition(page.Next)
}

func (f *fixture) put(entries ...assertion.Entry) {
	f.Helper()
	if _, err := f.Store.Write(f.Context(), cluster.Caller{}, entries...); err != nil {
		f.Fatal(err)
	}
}

// publish stages records and publishes them, while somebody else writes on the same questions.
func (w *twins) publish(id assertion.Hash, records []assertion.Entry) {
	for some := range slices.Chunk(records, 5) {
		w.sliced.put(indextest.Staged(id, some...)...)
	}
	w.sliced.put(indextest.Publishing(id))
	w.compare("while it is staged")
	begun, shownAt := w.sliced.Store.Entries, w.sliced.Store.Entries
	for published := false; ; {
		before := w.sliced.Store.Clock - 1
		left, err := w.sliced.Store.Slice(1 + w.random.IntN(60))
		if err != nil {
			w.sliced.Fatal(err)
		}
		stage := querytest.Run(w.sliced.Fixture, func(r query.Reader, id assertion.Hash) (*cluster.Stage, error) { return r.View.Stage(id) }, id)
		if stage.State == cluster.Published && !published {
			published = true
			w.whole.put(records...)
			feed := func(after uint64) int {
				return len(querytest.Run(w.sliced.Fixture, changes.Feed, changes.FeedRequest{After: assertion.EndOf(after), Limit: v1.MaxLimit}).Events)
			}
			if feed(shownAt) < len(records) || feed(begun) < len(records) {
				w.sliced.Fatal("the feed after the index of the last read that showed the old state lacks records")
			}
		}
		shownAt = w.sliced.Store.Entries
		w.compare(fmt.Sprintf("after %d of %d records", stage.Stored, stage.Records))
		if got, want := w.sliced.changedSince(before), w.whole.changedSince(before); querytest.AsJSON(got) != querytest.AsJSON(want) {
			w.sliced.Fatalf("after %d of %d records, the diff has %v, want %v", stage.Stored, stage.Records, got, want)
		}
		if left.Jobs == 0 {
			return
		}
		if w.random.IntN(3) == 0 {
			other := querytest.Rent(fmt.Sprint("flat ", w.random.IntN(8)), float64(w.random.IntN(3)), "advert", now-uint64(w.random.IntN(1000)))
			w.sliced.put(other)
			w.whole.put(other)
			w.compare("after another write")
		}
	}
}

func TestNoReadShowsAPartOfAPublication(t *testing.T) {
	suite.NoRace(t, suite.MuchData)
	for seed := range uint64(6) {
		open := func() *fixture {
			return tracking(querytest.Fixture{TB: t, Store: indextest.NewStory(t).Log, Options: query.Options{At: now + 10_000}}.Restarted())
		}
		w := &twins{sliced: open(), whole: open(), random: rand.New(rand.NewPCG(seed, 59)), tables: map[uint64]string{}}
		var held []*assertion.Assertion
		var records []assertion.Entry
		for edition := range 2 {
			var added []*assertion.Assertion
			for i := range 6 {
				added = append(added, querytest.Rent(fmt.Sprint("flat ", i+2*edition), float64(w.random.IntN(3)), "register", now-100+uint64(edition), func(a *assertion.Assertion) {
					if i == 0 {
						a.Predicate = fmt.Sprint("price ", edition)
					}
				}))
			}
			id := assertion.Hash{byte(edition + 1)}
			records = append([]assertion.Entry{
				&assertion.Alias{Name: fmt.Sprint("flat ", edition+1), Canonical: "flat 7"},
				&assertion.Schema{Name: "rent", Values: assertion.ValuesOne, Aliases: []string{fmt.Sprint("price ", edition)}},
			}, indextest.Edition(id, added[0].SourceHash, now-100+uint64(edition), added, held)...)
			w.publish(id, records)
			held = added
		}
		w.publish(assertion.Hash{9}, indextest.Undos(records, now))

		for at, want := range w.tables {
			then := w.sliced.restarted()
			then.Options.Consistency.KnownAt = &at
			if then.shownTable() != want {
				t.Fatalf("seed %d: the table as known at %d is\n%s\nbut then it was\n%s", seed, at, then.shownTable(), want)
			}
		}
		var all []string
		for _, e := range querytest.Run(w.sliced.Fixture, changes.Feed, changes.FeedRequest{Limit: v1.MaxLimit}).Events {
			all = append(all, e.Position)
		}
		if !slices.Equal(w.fed, all) {
			t.Errorf("seed %d: a client that followed the feed got\n%v, but it has\n%v", seed, w.fed, all)
		}
	}
}

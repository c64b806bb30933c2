package changes_test

import (
	"encoding/base64"
	"fmt"
	"slices"
	"sync/atomic"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/changes"
	"github.com/stemedb/stemedb/tests/testkit/indextest"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

// loadShape says how many flats a load gives another rent, removes, and joins to a row.
type loadShape struct{ changed, removed, joined int }

// loaded is a Fixture whose last write is a published load.
type loaded struct {
	*querytest.Fixture
	request changes.DiffRequest
	// changed are the subjects whose rent the load has changed, sorted.
	changed []string
	// first is the first claim of the load, if it has any.
	first *assertion.Assertion
	keys  atomic.Int64
}

func newLoaded(t *testing.T, shape loadShape) *loaded {
	t.Helper()
	l := &loaded{Fixture: querytest.Fixture{TB: t, Store: indextest.New(t, now), Options: query.Options{At: now}}.Restarted()}
	l.Store.Entries++ // the first entry of a cluster's log raises the format
	var stored, added, gone []*assertion.Assertion
	var aliases []assertion.Entry
	for i := range shape.changed + shape.removed + shape.joined {
		flat := fmt.Sprint("flat ", i*7919%10007) // so that the order of the log is not that of the names
		old := querytest.Rent(flat, 700, "list", now-100)
		stored = append(stored, old)
		switch {
		case i < shape.changed:
			added, gone = append(added, querytest.Rent(flat, 800, "list", now-50)), append(gone, old)
		case i < shape.changed+shape.removed:
			gone = append(gone, old)
		default:
			aliases = append(aliases, &assertion.Alias{Name: flat, Canonical: "row of " + flat})
			l.changed = append(l.changed, "row of "+flat)
		}
		l.changed = append(l.changed, flat)
	}
	slices.Sort(l.changed)
	if len(added) > 0 {
		l.first = added[0]
	}
	source, id := stored[0].SourceHash, assertion.Hash{2}
	l.Write(indextest.Edition(assertion.Hash{1}, source, now-100, stored, nil)...)
	records := slices.DeleteFunc(indextest.Edition(id, source, now-50, added, gone), func(e assertion.Entry) bool {
		step, ok := e.(*assertion.ImportStep)
		return ok && step.Action == assertion.ImportAdded && len(step.Hashes) == 0
	})
	l.Write(indextest.Staged(id, append(aliases, records...)...)...)
	l.Write(indextest.Publishing(id))
	for more := true; more; {
		work, err := l.Store.Slice(10_000)
		if err != nil {
			t.Fatal(err)
		}
		more = work.Jobs > 0
	}
	l.Wrap = func(view query.View) query.View {
		view.(*index.View).CountKeys(&l.keys)
		return view
	}
	l.request = changes.DiffRequest{Ask: query.Ask{Aliases: true}, Lens: l.Lens("skeptic"), Axis: changes.AxisKnown, Import: &id, Limit: 10, OnlyChanged: true}
	return l
}

// betweenTimes is the request for what has changed from just before the load up to the present.
func (l *loaded) betweenTimes() changes.DiffRequest {
	d := l.request
	d.Import, d.From, d.To, d.ToPresent = nil, now+5, l.Store.Clock, true
	return d
}

// page returns the subjects of the page at a cursor, and the next cursor.
func (l *loaded) page(cursor string) (subjects []string, next string) {
	l.Helper()
	d := l.request
	if cursor != "" {
		var err error
		if d.Cursor, err = changes.ParseDiffCursor(cursor); err != nil {
			l.Fatal(err)
		}
	}
	page, err := changes.Diff(l.Context(), l.Engine, l.Options, d)
	if err != nil {
		l.Fatal(err)
	}
	for _, q := range page.Response.Questions {
		subjects = append(subjects, q.Subject)
	}
	if !slices.IsSorted(subjects) || len(subjects) > d.Limit {
		l.Errorf("a page of at most %d has %q", d.Limit, subjects)
	}
	return subjects, page.Response.NextCursor
}

// rest returns the subjects of all pages from a cursor on.
func (l *loaded) rest(cursor string) (all []string) {
	l.Helper()
	for {
		subjects, next := l.page(cursor)
		all, cursor = append(all, subjects...), next
		if next == "" {
			return all
		}
	}
}

func sortedSet(names ...[]string) []string { return query.SortedSet(slices.Concat(names...)) }

func TestThePagesOfAnImportHaveEachChangedAnswer(t *testing.T) {
	l := newLoaded(t, loadShape{changed: 13, removed: 9, joined: 4})
	const records = 4*3 + 13 + 4 + 22 // aliases, claims, steps and withdrawn claims
	for _, chunk := range []int{1, 7, 20, 45, records, 100, 10_000} {
		for _, limit := range []int{1, 4, 100} {
			l.Engine.Limits.ChunkSize, l.request.Limit, l.request.Lists = chunk, limit, nil
			afresh := l.rest("")
			l.request.Lists = new(changes.ListCache)
			if cached := l.rest(""); !slices.Equal(cached, afresh) {
				t.Errorf("chunks of %d, pages of %d: the cache turns %q into %q", chunk, limit, afresh, cached)
			}
			if !slices.Equal(sortedSet(afresh), l.changed) || chunk >= records && len(afresh) != len(l.changed) {
				t.Errorf("chunks of %d, pages of %d: got %q, want %q", chunk, limit, afresh, l.changed)
			}
			if chunk == 10_000 && !slices.IsSorted(afresh) {
				t.Errorf("the pages of a small import are not in the order of the names: %q", afresh)
			}
		}
	}
}

func TestThePagesOfAnImportMissNothingAfterLaterWrites(t *testing.T) {
	for _, lists := range []*changes.ListCache{nil, new(changes.ListCache)} {
		l := newLoaded(t, loadShape{changed: 20, joined: 6})
		l.Engine.Limits.ChunkSize, l.request.Limit, l.request.Lists = 200, 8, lists
		first, cursor := l.page("")
		for _, row := range l.changed[26:] {
			l.Write(querytest.Says(row, "address", "High Street", "advert"))
		}
		if all := append(l.rest(cursor), first...); !slices.Equal(slices.Sorted(slices.Values(all)), l.changed) {
			t.Errorf("after other writes, the pages have %q, want %q", all, l.changed)
		}

		l.page("")
		l.Write(&assertion.Erasure{ID: "request", Reason: "a test", Claims: []assertion.Hash{l.first.ContentHash()}})
		if all := sortedSet(l.rest(cursor), first); !slices.Equal(all, l.changed) {
			t.Errorf("after an erasure, the pages have %q, want %q", all, l.changed)
		}
	}
}

func TestACachedListServesOnlyTheSameQuestionInTheSameState(t *testing.T) {
	l := newLoaded(t, loadShape{changed: 30})
	l.request.Lists = new(changes.ListCache)
	imported, between := l.request, l.betweenTimes()
	for _, c := range []struct {
		name    string
		request changes.DiffRequest
		change  func()
	}{
		{"a prefix", imported, func() { l.request.Filter = query.Under("flat 1", "") }},
		{"a predicate", imported, func() { l.request.Filter.Predicate = "size" }},
		{"a scope", between, func() { l.Options.Scope = "flat 1" }},
		{"a write", between, func() { l.Write(querytest.Says("attic", "address", "High Street", "advert")) }},
	} {
		l.request, l.Options.Scope = c.request, ""
		unchanged := l.rest("")
		l.page("")
		c.change()
		cached := l.rest("")
		l.request.Lists = nil
		if afresh := l.rest(""); !slices.Equal(cached, afresh) || slices.Equal(afresh, unchanged) {
			t.Errorf("%s turns %q into %q, and with the cache into %q", c.name, unchanged, afresh, cached)
		}
	}
}

func TestACursorWithAnInvalidPositionIsRefused(t *testing.T) {
	for _, position := range []string{"x", `1.2.3 -1 "a" "b"`, `1.2.3 1 "a"`} {
		if _, err := changes.ParseDiffCursor(base64.RawURLEncoding.EncodeToString([]byte("\x00\x00" + position))); err == nil {
			t.Errorf("a cursor with the position %s is accepted", position)
		}
	}
}

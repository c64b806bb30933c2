package disputes_test

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/changes"
	"github.com/stemedb/stemedb/query/disputes"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

// failOnWrite is a log that must stay empty. The list hides its failures by starting again, so only
// the log tells a list that has followed from one that has not.
type failOnWrite struct{ *testing.T }

func (w failOnWrite) Write(line []byte) (int, error) {
	if !strings.Contains(string(line), "the first alias") { // which no list can follow
		w.Errorf("logged: %s", line)
	}
	return len(line), nil
}

// One name of a predicate has claims on both sides of the chunk, and comes first or last among the names.
func TestEntriesThatBearOnManyClaimsAreFollowed(t *testing.T) {
	const chunk = 4
	for _, large := range []string{"area", "size"} {
		for _, flats := range []int{chunk - 2, chunk - 1, chunk, chunk + 1, 2*chunk + 1} {
			t.Run(fmt.Sprint(flats, " claims on ", large), func(t *testing.T) {
				f := newFixture(t)
				f.LowerLimits(chunk)
				f.Engine.UseLogger(slog.New(slog.NewTextHandler(failOnWrite{t}, nil)))
				var disputed []string
				for i := range flats {
					flat := fmt.Sprint("flat ", i)
					f.Write(querytest.Offer(flat, large, assertion.Number(40), "plan", ""))
					if i == 0 || i == flats-1 {
						f.Write(querytest.Offer(flat, "floor_space", assertion.Number(90), "advert", ""))
						disputed = append(disputed, flat)
					}
				}
				joined := &assertion.Schema{Name: large, Aliases: []string{"floor_space"}}
				plan := querytest.Offer("flat 0", large, assertion.Number(40), "plan", "").SourceHash
				for _, step := range []struct {
					entry assertion.Entry
					want  []string
				}{
					{&assertion.Schema{Name: "floor"}, nil},
					{joined, disputed},
					{&assertion.SourceStatus{Source: plan, Retracted: true, Reason: "a test"}, nil},
					{&assertion.SourceStatus{Source: plan, Reason: "a test"}, disputed},
					{&assertion.Schema{Name: large}, nil},
				} {
					before := f.Store.Clock - 1
					f.Write(step.entry)
					f.Options.At = f.Store.Clock
					var got []string
					for _, q := range querytest.Run(f.Fixture, f.tracker.Conflicts, disputes.ConflictsRequest{Filter: query.Under("flat", ""), Limit: 100}).Questions {
						got = append(got, q.Subject)
					}
					slices.Sort(got)
					if !slices.Equal(got, step.want) {
						t.Errorf("after %+v: the disputes are on %q, want %q", step.entry, got, step.want)
					}
					if got, want := f.changedSince(before), f.restarted().changedSince(before); !maps.Equal(got, want) || step.want != nil && len(got) == 0 {
						t.Errorf("after %+v: a diff in short stretches has %v, and in one stretch %v", step.entry, got, want)
					}
				}
			})
		}
	}
}

// changedSince pages through the diff of everything since a time.
func (f *fixture) changedSince(from uint64) map[string]bool {
	f.Helper()
	changed := map[string]bool{}
	req := changes.DiffRequest{Ask: querytest.Ask("", ""), Lens: f.Lens("skeptic"), Axis: changes.AxisKnown, From: from, To: f.Store.Clock, ToPresent: true, Limit: 100}
	for {
		page, err := changes.Diff(f.Context(), f.Engine, f.Options, req)
		if err != nil {
			f.Fatal(err)
		}
		for _, q := range page.Response.Questions {
			changed[q.Subject+" "+q.Predicate] = true
		}
		if page.Response.NextCursor == "" {
			return changed
		}
		if req.Cursor, err = changes.ParseDiffCursor(page.Response.NextCursor); err != nil {
			f.Fatal(err)
		}
	}
}

// failingView asks before it reads the feed, or the subjects, whether to fail instead.
type failingView struct {
	query.View
	feed, subjects func() error
}

func (v failingView) FeedItems(after assertion.Position, limit int, kinds ...assertion.Kind) ([]cluster.FeedItem, bool, error) {
	if err := v.feed(); err != nil {
		return nil, false, err
	}
	return v.View.FeedItems(after, limit, kinds...)
}

func (v failingView) Subjects(prefix, cursor string, limit int) ([]string, string, error) {
	if err := v.subjects(); err != nil {
		return nil, "", err
	}
	return v.View.Subjects(prefix, cursor, limit)
}

func TestAListThatFailsOnAnEventIsBuiltAgain(t *testing.T) {
	var cancel context.CancelFunc
	returning := func(err error) func() error { return func() error { return err } }
	works := returning(nil)
	for name, c := range map[string]struct {
		feed, subjects func() error
		code, logged   string
	}{
		"a bad cursor":         {returning(cluster.ErrBadCursor), works, "", cluster.ErrBadCursor.Error()},
		"a missing claim":      {returning(cluster.ErrNotFound), works, "", cluster.ErrNotFound.Error()},
		"a panic":              {func() error { panic("a bug") }, works, "", "a bug"},
		"building fails too":   {returning(errors.New("unreadable")), returning(cluster.ErrBadCursor), v1.CodeInternal, "unreadable"},
		"the node has failed":  {returning(cluster.ErrFailed), works, v1.CodeNodeFailed, ""},
		"a model is learnt":    {returning(&fault.Error{Code: v1.CodeBuilding}), works, v1.CodeBuilding, ""},
		"the client went away": {func() error { cancel(); return context.Canceled }, works, v1.CodeClientClosed, ""},
	} {
		t.Run(name, func(t *testing.T) {
			f, feed, subjects := newFixture(t), works, works
			f.Wrap = func(view query.View) query.View { return failingView{view, feed, subjects} }
			var log strings.Builder
			f.Engine.UseLogger(slog.New(slog.NewTextHandler(&log, nil)))
			all := disputes.ConflictsRequest{Limit: 10}
			querytest.Run(f.Fixture, f.tracker.Conflicts, all)
			f.Write(querytest.Rent("loft", 700, "one", now), querytest.Rent("loft", 800, "two", now))

			feed, subjects = c.feed, c.subjects
			var ctx context.Context
			ctx, cancel = context.WithCancel(t.Context())
			defer cancel()
			got, err := query.Run(ctx, f.Engine, f.Options, f.tracker.Conflicts, all)
			if err == nil && (c.code != "" || got.Response.Total != 2) || err != nil && fault.Of(err).Code != c.code {
				t.Errorf("got %+v and %v, want the code %q or else two disputes", got.Response, err, c.code)
			}

			feed, subjects = works, works
			if total := querytest.Run(f.Fixture, f.tracker.Conflicts, all).Total; total != 2 {
				t.Errorf("afterwards there are %d disputes, want 2", total)
			}
			if strings.Count(log.String(), "\n") != min(len(c.logged), 1) || !strings.Contains(log.String(), c.logged) {
				t.Errorf("the log has %q, want one line with %q, or none if that is empty", log.String(), c.logged)
			}
		})
	}
}

// aheadView tells of the questions that are read ahead.
type aheadView struct {
	query.View
	read map[assertion.Question]int
}

func (v aheadView) ReadAhead(questions []assertion.Question) error {
	for _, q := range questions {
		v.read[q]++
	}
	return v.View.ReadAhead(questions)
}

func TestAQuestionIsReadOnceForAllNamesOfItsSubject(t *testing.T) {
	f, read := newFixture(t), map[assertion.Question]int{}
	for i, source := range []string{"one", "two", "three"} {
		f.Write(querytest.Rent(source+":1", float64(700+100*i), source, now), &assertion.Alias{Name: source + ":1", Canonical: "loft"})
	}
	f.Wrap = func(view query.View) query.View { return aheadView{view, read} }
	for more := true; more; {
		more = f.advance()
	}
	if n := read[assertion.Question{Subject: "loft", Predicate: "rent"}]; n != 1 {
		t.Errorf("the rent was read %d times, want once", n)
	}
}

func TestTheListMovesOnWhileAReadWaitsForANewerView(t *testing.T) {
	f := newFixture(t)
	all := disputes.ConflictsRequest{Limit: 10}
	older, err := f.Engine.Reader(t.Context(), f.Options)
	if err != nil {
		t.Fatal(err)
	}
	defer older.View.Close()
	f.Write(querytest.Rent("loft", 700, "one", now))
	querytest.Run(f.Fixture, f.tracker.Conflicts, all)

	var advanced uint64 // stays 0 if the list is locked
	open := f.Engine.Open
	f.Engine.Open = func(ctx context.Context, want cluster.Consistency) (query.View, error) {
		f.Engine.Open = open
		view, err := open(ctx, want)
		if err != nil {
			return nil, err
		}
		f.Write(querytest.Rent("loft", 800, "two", now))
		advanced, _, err = f.tracker.AdvanceDisputes(ctx, f.Options.At, func() bool { return false })
		return view, err
	}

	got, err := f.tracker.Conflicts(older, all)
	if err != nil {
		t.Fatal(err)
	}
	if got.Index != advanced {
		t.Errorf("the read is of log index %d, and the list has advanced to %d", got.Index, advanced)
	}
}

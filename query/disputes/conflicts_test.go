package disputes_test

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"reflect"
	"slices"
	"testing"

	"github.com/zeebo/blake3"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/disputes"
	"github.com/stemedb/stemedb/tests/testkit/historytest"
	"github.com/stemedb/stemedb/tests/testkit/kindtest"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
	"github.com/stemedb/stemedb/tests/testkit/suite"
)

// disputes pages through the conflicts, and returns them as "subject predicate".
func (f *fixture) disputes(req disputes.ConflictsRequest) (listed []string) {
	f.Helper()
	for req.Limit = 2; ; {
		page := querytest.Run(f.Fixture, f.tracker.Conflicts, req)
		for _, q := range page.Questions {
			listed = append(listed, q.Subject+" "+q.Predicate)
		}
		req.Cursor = page.NextCursor
		if req.Cursor == "" {
			if page.Total != len(listed) {
				f.Errorf("a total of %d for %q", page.Total, listed)
			}
			return listed
		}
	}
}

// advance does the least work on the list that can be asked for, and reports whether more remains.
func (f *fixture) advance() bool {
	f.Helper()
	_, more, err := f.tracker.AdvanceDisputes(f.Context(), f.Options.At, func() bool { return true })
	if err != nil {
		f.Fatal(err)
	}
	return more
}

func TestConflictsAreSelectedAndOrdered(t *testing.T) {
	f := newFixture(t)
	for flat, values := range map[string][]string{"north/1": {"700 EUR", "710 EUR"}, "north/2": {"700 EUR", "1.4k EUR"}, "south/1": {"5", "5", "50"}, "south/2": {"5", "5"}} {
		for i, value := range values {
			f.Write(querytest.Offer(flat, "rent", assertion.Text(value), fmt.Sprint("site ", i), ""))
		}
	}
	f.Write(&assertion.Schema{Name: "price", Aliases: []string{"rent"}},
		&assertion.Settlement{Subject: "north/1", Predicate: "rent", Value: new(assertion.Text("700 EUR")), Reason: "the lease"})
	for name, c := range map[string]struct {
		req  disputes.ConflictsRequest
		want []string
	}{
		"by score":            {disputes.ConflictsRequest{}, []string{"north/1 price", "north/2 price", "south/1 price", "Semaglutide dose"}},
		"by dissent and gap":  {disputes.ConflictsRequest{ByDissent: true}, []string{"north/2 price", "north/1 price", "south/1 price", "Semaglutide dose"}},
		"open ones in north":  {disputes.ConflictsRequest{OmitSettled: true, Filter: query.Under("north/", "rent")}, []string{"north/2 price"}},
		"a subject's alias":   {disputes.ConflictsRequest{Filter: assertion.Filter{Subject: "Ozempic"}}, []string{"Semaglutide dose"}},
		"a name is no prefix": {disputes.ConflictsRequest{Filter: assertion.Filter{Subject: "north"}}, nil},
		"a source":            {disputes.ConflictsRequest{Filter: assertion.Filter{Source: new(assertion.Hash(blake3.Sum256([]byte("site 2"))))}}, []string{"south/1 price"}},
	} {
		if got := f.disputes(c.req); !slices.Equal(got, c.want) {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
	first := querytest.Run(f.Fixture, f.tracker.Conflicts, disputes.ConflictsRequest{Limit: 1})
	if _, err := query.Run(t.Context(), f.Engine, f.Options, f.tracker.Conflicts, disputes.ConflictsRequest{ByDissent: true, Cursor: first.NextCursor}); !errors.Is(err, cluster.ErrBadCursor) {
		t.Errorf("the cursor of another order: %v", err)
	}
}

func TestConflictsFindASourceAmongManyClaims(t *testing.T) {
	f := newFixture(t)
	var claims []assertion.Entry
	for i := range 250 {
		claims = append(claims, querytest.Rent("loft", float64(700+i%2), fmt.Sprint("site ", i), now-1000+uint64(i)))
	}
	f.Write(claims...)
	for source, want := range map[string]int{"site 0": 1, "site 250": 0} {
		if got := f.disputes(disputes.ConflictsRequest{Filter: assertion.Filter{Source: new(assertion.Hash(blake3.Sum256([]byte(source))))}}); len(got) != want {
			t.Errorf("%s: %q", source, got)
		}
	}
}

// After every few random changes, the list that has followed them is the one that a new Engine
// builds, and it has exactly the questions whose answers are disputed.
func TestConflictsFollowTheLog(t *testing.T) {
	suite.System(t, suite.Slow)
	suite.NoRace(t, suite.ManyInputs)
	kindtest.EachSeed(t, 40, func(t *testing.T, seed uint64) {
		f := newFixture(t)
		f.Engine.UseLogger(slog.New(slog.NewTextHandler(failOnWrite{t}, &slog.HandlerOptions{Level: slog.LevelWarn})))
		if seed >= 20 {
			f.LowerLimits(1 + int(seed%5))
		}
		h := historytest.New(f, seed, kindtest.Profile{})
		for step := range 40 {
			h.Step()
			f.Options.At = f.Store.Clock
			for range seed % 4 {
				f.advance()
			}
			if h.Random.OneIn(2) {
				continue
			}
			all := disputes.ConflictsRequest{Limit: 100}
			got, again := querytest.Run(f.Fixture, f.tracker.Conflicts, all).Questions, f.restarted()
			if want := querytest.Run(again.Fixture, again.tracker.Conflicts, all).Questions; !reflect.DeepEqual(got, want) {
				t.Fatalf("step %d: %q, but after a restart %q", step, f.disputes(all), again.disputes(all))
			}
			for _, flat := range h.Profile.Subjects {
				for _, predicate := range h.Profile.Predicates {
					a := querytest.Run(f.Fixture, query.Reader.Answer, query.AnswerRequest{Ask: querytest.Ask(flat, predicate), Lens: query.ParsedDefaultLens}).Answer
					listed := querytest.Run(f.Fixture, f.tracker.Conflicts, disputes.ConflictsRequest{Limit: 100, Filter: querytest.Ask(flat, predicate).Filter}).Questions
					disputed := a.Status == "Agreed" || a.Status == "Contested" || a.Verdict == v1.VerdictChallenged
					if len(listed) > 1 || disputed != (len(listed) == 1) || disputed && (listed[0].Answer.Verdict != a.Verdict || listed[0].Answer.Text != a.Text) {
						t.Fatalf("step %d: %s %s is %s (%s), and listed as %+v", step, flat, predicate, a.Text, a.Verdict, listed)
					}
				}
			}
		}
	})
}

// cancellingView counts the questions that are looked at, and ends the read after some.
type cancellingView struct {
	query.View
	look func()
}

func (v cancellingView) CountValues(subject, predicate string) (values, qualified uint64, err error) {
	v.look()
	return v.View.CountValues(subject, predicate)
}

func TestConflictsKeepTheWorkOfReadsThatEndedEarly(t *testing.T) {
	f := newFixture(t)
	const flats = 300
	var claims []assertion.Entry
	for i := range 2 * flats {
		claims = append(claims, querytest.Rent(fmt.Sprint("flat ", i/2), float64(i), fmt.Sprint("site ", i%2), now))
	}
	f.Write(claims...)
	var look func()
	f.Wrap = func(view query.View) query.View { return cancellingView{view, look} }
	for reads := 1; ; reads++ {
		ctx, cancel := context.WithCancel(t.Context())
		looked := 0
		look = func() {
			looked++
			if looked == flats/3 {
				cancel()
			}
		}
		got, err := query.Run(ctx, f.Engine, f.Options, f.tracker.Conflicts, disputes.ConflictsRequest{Limit: 1})
		cancel()
		if err == nil && reads > 1 && got.Response.Total == flats+1 {
			return
		} else if !errors.Is(err, context.Canceled) || reads == 20 {
			t.Fatalf("read %d: %+v, %v", reads, got.Response, err)
		}
	}
}

func TestConflictsAreListedAheadOfReads(t *testing.T) {
	f, looked := newFixture(t), 0
	f.Wrap = func(view query.View) query.View { return cancellingView{view, func() { looked++ }} }
	for i := range 40 {
		f.Write(querytest.Rent(fmt.Sprint("flat ", i/2), float64(i), fmt.Sprint("site ", i%2), now))
	}
	f.Write(querytest.Offer("loft", "pets", assertion.Text("cats"), "one", ""), querytest.Offer("loft", "pets", assertion.Text("dogs"), "two", ""))
	for _, c := range []struct {
		description      *assertion.Schema
		disputes, atMost int
	}{
		{&assertion.Schema{Name: "floor"}, 22, 60},
		{&assertion.Schema{Name: "animals", Aliases: []string{"pets"}, Values: assertion.ValuesMany}, 21, 4},
		{&assertion.Schema{Name: "animals", Values: assertion.ValuesMany}, 22, 4},
	} {
		f.Write(c.description)
		looked = 0
		for more := true; more; {
			before := looked
			more = f.advance()
			if looked > before+4 { // one question, under all of its names
				t.Fatalf("one step looked at %d questions", looked-before)
			}
		}
		ahead := looked
		if total := querytest.Run(f.Fixture, f.tracker.Conflicts, disputes.ConflictsRequest{Limit: 1}).Total; total != c.disputes || ahead > c.atMost || looked > ahead {
			t.Errorf("after %+v: %d disputes, with %d questions looked at ahead and %d by the read", c.description, total, ahead, looked-ahead)
		}
	}
}

func TestAnOlderViewDoesNotSetConflictsBack(t *testing.T) {
	f := newFixture(t)
	err := f.Engine.With(t.Context(), f.Options, func(older query.Reader) error {
		f.Write(querytest.Rent("loft", 700, "one", now), querytest.Rent("loft", 800, "two", now))
		want := querytest.Run(f.Fixture, f.tracker.Conflicts, disputes.ConflictsRequest{Limit: 10})
		got, err := f.tracker.Conflicts(older, disputes.ConflictsRequest{Limit: 10})
		if want.Total != 2 || !reflect.DeepEqual(got, want) {
			t.Errorf("%+v, want %+v", got, want)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}

package query_test

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/zeebo/blake3"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/query"
)

// offer is what a source says about a flat. The metadata may be empty.
func offer(flat, predicate string, value assertion.ObjectValue, source, metadata string) *assertion.Assertion {
	return rent(flat, 0, source, now-100, func(a *assertion.Assertion) {
		if a.Predicate, a.Object = predicate, value; metadata != "" {
			a.SourceMetadata = []byte(metadata)
		}
	})
}

// disputes pages through the conflicts, and returns them as "subject predicate".
func (f *fixture) disputes(req query.ConflictsRequest) (listed []string) {
	f.Helper()
	for req.Limit = 2; ; {
		page := run(f, query.Reader.Conflicts, req)
		for _, q := range page.Questions {
			listed = append(listed, q.Subject+" "+q.Predicate)
		}
		if req.Cursor = page.NextCursor; req.Cursor == "" {
			if page.Total != len(listed) {
				f.Errorf("a total of %d for %q", page.Total, listed)
			}
			return listed
		}
	}
}

// restarted is the fixture with an Engine that has not read anything yet.
func (f *fixture) restarted() *fixture {
	again := *f
	again.engine = query.New(func(ctx context.Context, c cluster.Consistency) (query.View, error) { return f.log.Read(ctx, c) }, nil, nil)
	return &again
}

// advance does the least work on the list that can be asked for, and reports whether more remains.
func (f *fixture) advance() bool {
	f.Helper()
	_, more, err := f.engine.AdvanceDisputes(f.Context(), f.options.At, func() bool { return true })
	if err != nil {
		f.Fatal(err)
	}
	return more
}

func TestConflictsAreSelectedAndOrdered(t *testing.T) {
	f := newFixture(t)
	for flat, values := range map[string][]string{"north/1": {"700 EUR", "710 EUR"}, "north/2": {"700 EUR", "1.4k EUR"}, "south/1": {"5", "5", "50"}, "south/2": {"5", "5"}} {
		for i, value := range values {
			f.write(offer(flat, "rent", assertion.Text(value), fmt.Sprint("site ", i), ""))
		}
	}
	f.write(&assertion.Predicate{Name: "price", Aliases: []string{"rent"}},
		&assertion.Settlement{Subject: "north/1", Predicate: "rent", Value: new(assertion.Text("700 EUR")), Reason: "the lease"})
	for name, c := range map[string]struct {
		req  query.ConflictsRequest
		want []string
	}{
		"by score":            {query.ConflictsRequest{}, []string{"north/1 price", "north/2 price", "south/1 price", "Semaglutide dose"}},
		"by dissent and gap":  {query.ConflictsRequest{ByDissent: true}, []string{"north/2 price", "north/1 price", "south/1 price", "Semaglutide dose"}},
		"open ones in north":  {query.ConflictsRequest{OmitSettled: true, Filter: query.Under("north/", "rent")}, []string{"north/2 price"}},
		"a subject's alias":   {query.ConflictsRequest{Filter: assertion.Filter{Subject: "Ozempic"}}, []string{"Semaglutide dose"}},
		"a name is no prefix": {query.ConflictsRequest{Filter: assertion.Filter{Subject: "north"}}, nil},
		"a source":            {query.ConflictsRequest{Filter: assertion.Filter{Source: new(assertion.Hash(blake3.Sum256([]byte("site 2"))))}}, []string{"south/1 price"}},
	} {
		if got := f.disputes(c.req); !slices.Equal(got, c.want) {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
	first := run(f, query.Reader.Conflicts, query.ConflictsRequest{Limit: 1})
	if _, err := query.Run(t.Context(), f.engine, f.options, query.Reader.Conflicts, query.ConflictsRequest{ByDissent: true, Cursor: first.NextCursor}); !errors.Is(err, cluster.ErrBadCursor) {
		t.Errorf("the cursor of another order: %v", err)
	}
}

func TestConflictsFindASourceAmongManyClaims(t *testing.T) {
	f := newFixture(t)
	var claims []assertion.Entry
	for i := range 250 {
		claims = append(claims, rent("loft", float64(700+i%2), fmt.Sprint("site ", i), now-1000+uint64(i)))
	}
	f.write(claims...)
	for source, want := range map[string]int{"site 0": 1, "site 250": 0} {
		if got := f.disputes(query.ConflictsRequest{Filter: assertion.Filter{Source: new(assertion.Hash(blake3.Sum256([]byte(source))))}}); len(got) != want {
			t.Errorf("%s: %q", source, got)
		}
	}
}

// After every few random changes, the list that has followed them is the one that a new Engine
// builds, and it has exactly the questions whose answers are disputed.
func TestConflictsFollowTheLog(t *testing.T) {
	flats, predicates := []string{"a", "b", "c"}, []string{"rent", "price"}
	for seed := range uint64(40) {
		f, random := newFixture(t), rand.New(rand.NewPCG(seed, 1))
		f.engine.UseLogger(slog.New(slog.NewTextHandler(failOnWrite{t}, nil)))
		if seed >= 20 {
			f.engine.LowerLimits(1 + int(seed%5))
		}
		var claims []*assertion.Assertion
		for step := range 40 {
			f.write(randomChange(random, f.log.Clock, flats, predicates, &claims))
			f.options.At = f.log.Clock
			for range seed % 4 {
				f.advance()
			}
			if random.IntN(2) == 0 {
				continue
			}
			all := query.ConflictsRequest{Limit: 100}
			got := run(f, query.Reader.Conflicts, all).Questions
			if want := run(f.restarted(), query.Reader.Conflicts, all).Questions; !reflect.DeepEqual(got, want) {
				t.Fatalf("seed %d, step %d: %q, but after a restart %q", seed, step, f.disputes(all), f.restarted().disputes(all))
			}
			for _, flat := range flats {
				for _, predicate := range predicates {
					a := run(f, query.Reader.Answer, query.AnswerRequest{Ask: ask(flat, predicate), Lens: f.lens("skeptic")}).Answer
					listed := run(f, query.Reader.Conflicts, query.ConflictsRequest{Limit: 100, Filter: ask(flat, predicate).Filter}).Questions
					disputed := a.Status == "Agreed" || a.Status == "Contested" || a.Verdict == v1.VerdictChallenged
					if len(listed) > 1 || disputed != (len(listed) == 1) || disputed && (listed[0].Answer.Verdict != a.Verdict || listed[0].Answer.Text != a.Text) {
						t.Fatalf("seed %d, step %d: %s %s is %s (%s), and listed as %+v", seed, step, flat, predicate, a.Text, a.Verdict, listed)
					}
				}
			}
		}
	}
}

func randomChange(random *rand.Rand, clock uint64, flats, predicates []string, claims *[]*assertion.Assertion) assertion.Entry {
	pick := func(from ...string) string { return from[random.IntN(len(from))] }
	value, undo := assertion.Reference(pick("Lyon", "Lyons", "Paris")), random.IntN(2) == 0
	kind := random.IntN(14)
	if len(*claims) > 0 {
		switch old := (*claims)[random.IntN(len(*claims))]; kind {
		case 0:
			return supersede(old, []assertion.SupersessionType{assertion.Retracts, assertion.Restores}[random.IntN(2)], clock)
		case 1:
			return rent(old.Subject, 0, "advert", clock, func(a *assertion.Assertion) {
				a.Predicate, a.Object, a.ParentHash, a.Lifecycle = old.Predicate, old.Object, new(old.ContentHash()), assertion.Deprecated
			})
		case 2:
			return &assertion.SourceStatus{Source: old.SourceHash, Retracted: undo, Reason: "a test"}
		case 3:
			return &assertion.Settlement{Subject: old.Subject, Predicate: old.Predicate, Value: &value, Reason: "a test"}
		}
	}
	switch kind {
	case 4:
		return &assertion.Alias{Name: flats[0], Canonical: pick(flats[1:]...), Removed: undo}
	case 5, 6:
		return &assertion.Alias{Name: "Lyons", Canonical: "Lyon", Removed: undo}
	case 7:
		return &assertion.Predicate{Name: predicates[0], Aliases: predicates[1 : 1+random.IntN(2)], Values: pick(assertion.ValuesOne, assertion.ValuesMany)}
	}
	soon := time.Unix(int64(clock)+35, 0).UTC().Format(time.RFC3339)
	metadata := pick("", "", "", `{"denies":true}`, `{"valid_from":"`+soon+`"}`, `{"valid_until":"`+soon+`"}`)
	claim := offer(pick(flats...), pick(predicates...), value, pick("one", "two", "three"), metadata)
	*claims = append(*claims, claim)
	return claim
}

// cancellingView counts the questions that are looked at, and ends the read after some.
type cancellingView struct {
	query.View
	look func()
}

func (v cancellingView) Outline(subject, predicate string) (values, qualified uint64, err error) {
	v.look()
	return v.View.Outline(subject, predicate)
}

func TestConflictsKeepTheWorkOfReadsThatEndedEarly(t *testing.T) {
	f := newFixture(t)
	const flats = 300
	var claims []assertion.Entry
	for i := range 2 * flats {
		claims = append(claims, rent(fmt.Sprint("flat ", i/2), float64(i), fmt.Sprint("site ", i%2), now))
	}
	f.write(claims...)
	var look func()
	engine := query.New(func(ctx context.Context, c cluster.Consistency) (query.View, error) {
		view, err := f.log.Read(ctx, c)
		return cancellingView{view, look}, err
	}, nil, nil)
	for reads := 1; ; reads++ {
		ctx, cancel := context.WithCancel(t.Context())
		looked := 0
		look = func() {
			if looked++; looked == flats/3 {
				cancel()
			}
		}
		got, err := query.Run(ctx, engine, f.options, query.Reader.Conflicts, query.ConflictsRequest{Limit: 1})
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
	f.engine = query.New(func(ctx context.Context, c cluster.Consistency) (query.View, error) {
		view, err := f.log.Read(ctx, c)
		return cancellingView{view, func() { looked++ }}, err
	}, nil, nil)
	for i := range 40 {
		f.write(rent(fmt.Sprint("flat ", i/2), float64(i), fmt.Sprint("site ", i%2), now))
	}
	f.write(offer("loft", "pets", assertion.Text("cats"), "one", ""), offer("loft", "pets", assertion.Text("dogs"), "two", ""))
	for _, c := range []struct {
		description      *assertion.Predicate
		disputes, atMost int
	}{
		{&assertion.Predicate{Name: "floor"}, 22, 60},
		{&assertion.Predicate{Name: "animals", Aliases: []string{"pets"}, Values: assertion.ValuesMany}, 21, 4},
		{&assertion.Predicate{Name: "animals", Values: assertion.ValuesMany}, 22, 4},
	} {
		f.write(c.description)
		looked = 0
		for more := true; more; {
			before := looked
			if more = f.advance(); looked > before+4 { // one question, under all of its names
				t.Fatalf("one step looked at %d questions", looked-before)
			}
		}
		ahead := looked
		if total := run(f, query.Reader.Conflicts, query.ConflictsRequest{Limit: 1}).Total; total != c.disputes || ahead > c.atMost || looked > ahead {
			t.Errorf("after %+v: %d disputes, with %d questions looked at ahead and %d by the read", c.description, total, ahead, looked-ahead)
		}
	}
}

func TestAnOlderViewDoesNotSetConflictsBack(t *testing.T) {
	f := newFixture(t)
	err := f.engine.With(t.Context(), f.options, func(older query.Reader) error {
		f.write(rent("loft", 700, "one", now), rent("loft", 800, "two", now))
		want := run(f, query.Reader.Conflicts, query.ConflictsRequest{Limit: 10})
		got, err := older.Conflicts(query.ConflictsRequest{Limit: 10})
		if want.Total != 2 || !reflect.DeepEqual(got, want) {
			t.Errorf("%+v, want %+v", got, want)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}

package query_test

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"testing"
	"time"

	sdktrace "go.opentelemetry.io/otel/sdk/trace"
	"go.opentelemetry.io/otel/sdk/trace/tracetest"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

func TestATracedReadHasASpanForEachLargerReadOfTheIndex(t *testing.T) {
	f, recorder := querytest.New(t), tracetest.NewSpanRecorder()
	tracer := sdktrace.NewTracerProvider(sdktrace.WithSpanProcessor(recorder)).Tracer("test")
	ctx, request := tracer.Start(t.Context(), "request")
	defer request.End()
	engine, options := query.New(f.Engine.Open, nil, tracer), query.Options{At: now, Endpoint: "query"}
	for _, aliases := range []bool{false, true} {
		a := querytest.Ask("Ozempic", "dose")
		a.Aliases = aliases
		if _, err := query.Run(ctx, engine, options, query.Reader.Query, query.Request{Ask: a, Lens: f.Lens("skeptic"), Limit: 1}); err != nil {
			t.Fatal(err)
		}
	}
	f.Write(manySources(40, 700, now)...) // enough to be read from the sums
	if _, err := query.Run(ctx, engine, options, query.Reader.Skeptic, query.SkepticRequest{Ask: querytest.Ask("loft", "rent")}); err != nil {
		t.Fatal(err)
	}

	var got []string
	for _, span := range recorder.Ended() {
		line := span.Name()
		for _, a := range span.Attributes() {
			line += fmt.Sprintf(" %s=%v", a.Key, a.Value.AsInterface())
		}
		got = append(got, line)
	}
	want := []string{"index page stemedb.claims=1", "index scan stemedb.claims=1", "index scan stemedb.claims=1 stemedb.scanned=1", "index tally", "resolve stemedb.endpoint=query"}
	got = query.SortedSet(got)
	if !slices.Equal(got, want) {
		t.Errorf("the spans are %q, want %q", got, want)
	}
}

func TestAReadEndsWhenItsPatienceHasRunOut(t *testing.T) {
	f := querytest.New(t)
	for patience, want := range map[time.Duration]error{0: nil, time.Hour: nil, -1: context.DeadlineExceeded} {
		err := f.Restarted().Engine.With(t.Context(), f.Options, func(r query.Reader) error {
			r, cancel := r.Within(patience)
			defer cancel()
			_, answering := r.AnswerOneOfMany(querytest.Ask("Ozempic", "dose"), query.ParsedDefaultLens)
			_, walking := r.Exists(query.Under("", "dose"))
			_, _, listing := r.SubjectsInUse("", "", 1)
			_, spelling := r.SourcesLike("label")
			for i, err := range []error{answering, walking, listing, spelling} {
				if !errors.Is(err, want) {
					t.Errorf("read %d with a patience of %v: %v, want %v", i, patience, err, want)
				}
			}
			return nil
		})
		if err != nil {
			t.Fatal(err)
		}
	}
}

func TestAViewThatCannotBeOpenedIsNotRead(t *testing.T) {
	f := querytest.New(t)
	f.Options.Consistency.KnownAt = new(now + 1000)
	read := errors.New("the view was read")
	_, run := querytest.Try(f, func(query.Reader, int) (int, error) { return 0, read }, 0)
	with := f.Engine.With(t.Context(), f.Options, func(query.Reader) error { return read })
	open := f.Engine.Open.With(t.Context(), f.Options.Consistency, func(query.View) error { return read })
	for i, err := range []error{run, with, open} {
		if !errors.Is(err, cluster.ErrFutureState) || errors.Is(err, read) {
			t.Errorf("way %d gives %v", i, err)
		}
	}
	if err := f.Engine.Open.With(t.Context(), cluster.Consistency{}, func(query.View) error { return read }); !errors.Is(err, read) {
		t.Errorf("the error of a read becomes %v", err)
	}
}

type recounting struct {
	query.View
	work cluster.Work
}

func (v recounting) Work() cluster.Work { return v.work }

func TestARestrictedKeyLearnsOfARecountButNotItsSize(t *testing.T) {
	f := querytest.Empty(t)
	f.Wrap = func(v query.View) query.View { return recounting{v, cluster.Work{Jobs: 1, Claims: 7}} }
	for scope, want := range map[string]*v1.Recount{"": {Changes: 1, Claims: 7}, "a/": {}} {
		f.Options.Scope = scope
		if got := querytest.Run(f, query.Reader.SigningKeys, query.SigningKeysRequest{Limit: 1}).Recount; !reflect.DeepEqual(got, want) {
			t.Errorf("scope %q: %+v, want %+v", scope, got, want)
		}
	}
}

func TestAValueIsPlacedInAHierarchyByItsAlias(t *testing.T) {
	f := querytest.Empty(t)
	f.Write(querytest.ClaimOf("one: loft place →geo://fr/rhone"), querytest.ClaimOf("two: loft place →Lyon"), querytest.ClaimOf("three: loft place →Rome"),
		&assertion.Alias{Name: "Lyon", Canonical: "geo://fr/rhone/lyon"})
	for hierarchy, want := range map[bool]int{false: 3, true: 2} {
		a := querytest.Ask("loft", "place")
		a.Grouping.Hierarchy = hierarchy
		got := querytest.Run(f, query.Reader.Skeptic, query.SkepticRequest{Ask: a, Limit: 10})
		if got.Values != want || (got.Explanation.Parameters["hierarchy"] == true) != hierarchy {
			t.Errorf("hierarchy %t gives %s, want %d values", hierarchy, querytest.AsJSON(got), want)
		}
	}
}

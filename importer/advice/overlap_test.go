package advice

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/importer/mapping"
)

type readerFunc func(client.Query) (*v1.QueryResponse, error)

func (f readerFunc) Query(_ context.Context, q client.Query) (*v1.QueryResponse, error) { return f(q) }

// overlapOf checks rows of a subject, a predicate and a source for a key with the pattern "Q*", and notes each query.
func overlapOf(t *testing.T, rows string, node readerFunc) (o *Overlap, asked []string, err error) {
	t.Helper()
	in := mapping.Input{File: file(t, "s,p,source "+rows)}
	plan := must(in.Plan(t.Context(), mapping.Mapping{SubjectColumn: "s", PredicateColumn: "p", SourceColumn: "source", ObjectColumn: "p"}, ""))
	o, err = CheckOverlap(t.Context(), plan, readerFunc(func(q client.Query) (*v1.QueryResponse, error) {
		asked = append(asked, fmt.Sprint(q.Subject, " ", q.Predicate, " ", q.Limit))
		return node(q)
	}), client.Query{Subject: "Q*"})
	return o, asked, err
}

// listing is a node that answers every query for all subjects with one page, and has nothing else.
func listing(page v1.QueryResponse) readerFunc {
	return func(q client.Query) (*v1.QueryResponse, error) {
		if q.Subject == "Q*" {
			return &page, nil
		}
		return new(v1.QueryResponse), nil
	}
}

func TestTheClusterIsAskedOnlyWhatIsStillOpen(t *testing.T) {
	const rows, list = "Q1,depth,b Q2,depth,a Q2,depth,a", "Q* depth 1000"
	claim := func(subject, source string) v1.Assertion {
		return v1.Assertion{Subject: subject, SourceHash: client.SourceHash(source)}
	}
	none := Overlap{Questions: 2, Sources: []string{"b", "a"}, Checked: 2}
	for name, c := range map[string]struct {
		rows  string
		page  v1.QueryResponse
		want  Overlap
		asked []string
	}{
		"no rows":         {"", v1.QueryResponse{}, Overlap{}, nil},
		"within the file": {rows + " Q1,depth,a", v1.QueryResponse{}, Overlap{Questions: 2, Sources: none.Sources, InFile: 1}, nil},
		"nothing stored":  {rows, v1.QueryResponse{}, none, []string{list}},
		"only its own":    {rows, v1.QueryResponse{Assertions: []v1.Assertion{claim("Q1", "b")}}, none, []string{list}},
		"another source": {rows, v1.QueryResponse{Assertions: []v1.Assertion{claim("Q2", "b")}},
			Overlap{Questions: 2, Sources: none.Sources, Stored: &assertion.Question{Subject: "Q2", Predicate: "depth"}}, []string{list}},
		"another subject": {rows, v1.QueryResponse{Assertions: []v1.Assertion{claim("Q9", "c"), claim("Q1", "b")}}, none, []string{list, "Q1 depth 50", "Q2 depth 50"}},
		"a longer list":   {rows, v1.QueryResponse{NextCursor: "more"}, none, []string{list, "Q1 depth 50", "Q2 depth 50"}},
	} {
		got, asked, err := overlapOf(t, c.rows, listing(c.page))
		if diff := cmp.Diff(&c.want, got); diff != "" || err != nil || !slices.Equal(asked, c.asked) || got.None() != (c.want.Checked > 0) {
			t.Errorf("%s: it asks %q, and gives %v (-want +got):\n%s", name, asked, err, diff)
		}
	}
}

func TestTheQueriesForALargeTableAreBoundedAndSpread(t *testing.T) {
	got, asked, err := overlapOf(t, numbered("Q,p#,a", 1, checkedPredicates+2*checkedQuestions), listing(v1.QueryResponse{}))
	if err != nil || len(asked) != checkedPredicates+checkedQuestions || got.Checked != len(asked) {
		t.Fatalf("%d queries check %d questions (%v)", len(asked), got.Checked, err)
	}
	if want := []string{"Q* p200 50", "Q p201 50", "Q p203 50"}; !slices.Equal(asked[checkedPredicates-1:][:3], want) || asked[len(asked)-1] != "Q p799 50" {
		t.Errorf("it asks %q", asked)
	}
}

func TestAFailedQueryEndsTheCheck(t *testing.T) {
	down := errors.New("the node is down")
	for subject, want := range map[string]int{"Q*": 1, "Q1": 2} {
		_, asked, err := overlapOf(t, "Q1,depth,a Q2,depth,a", func(q client.Query) (*v1.QueryResponse, error) {
			if q.Subject == subject {
				return nil, down
			}
			return &v1.QueryResponse{NextCursor: "more"}, nil
		})
		if !errors.Is(err, down) || len(asked) != want {
			t.Errorf("it asks %q, and gives %v", asked, err)
		}
	}
}

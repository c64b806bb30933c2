package disputes_test

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/internal/load/paging"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/disputes"
	"github.com/stemedb/stemedb/query/table"
	"github.com/stemedb/stemedb/tests/testkit/historytest"
	"github.com/stemedb/stemedb/tests/testkit/kindtest"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
	"github.com/stemedb/stemedb/tests/testkit/suite"
	"github.com/stemedb/stemedb/tests/testkit/tabletest"
)

func cellsOf(prefix string, where ...string) *table.TableRequest {
	var req table.TableRequest
	req.Filter, req.Aliases, req.Lens, req.Where = query.Under(prefix, ""), true, query.ParsedDefaultLens, where
	return &req
}

func (f *fixture) groups(cells *table.TableRequest, by string) (*v1.VerdictsResponse, error) {
	return querytest.Try(f.Fixture, f.tracker.Verdicts, disputes.VerdictsRequest{Table: cells, By: by, Window: paging.Window{Limit: 100}})
}

func TestCountsByGroup(t *testing.T) {
	f := tracking(querytest.Empty(t))
	f.Write(querytest.Says("loft", "kind", "FLAT", "advert"), querytest.Says("loft", "view", "park", "advert"), querytest.Says("loft", "view", "park", "lease"),
		querytest.Says("attic", "kind", "flat", "advert"), querytest.Says("attic", "kind", "flat", "lease"),
		querytest.Says("barn", "kind", "house", "advert"), querytest.Says("barn", "view", "lake", "advert"),
		querytest.Says("shed", "view", "wall", "advert"), querytest.Says("tent", "colour", "red", "advert"),
		&assertion.Schema{Name: "extras", Values: assertion.ValuesMany})

	views := cellsOf("")
	views.Show = []string{"view"}
	for want, cells := range map[string]*table.TableRequest{
		"flat 2 3; (missing) 2 2; house 1 2": cellsOf(""),
		"flat 2 1; (missing) 2 1; house 1 1": views,
		"house 1 2":                          cellsOf("", "view=lake"),
	} {
		got, err := f.groups(cells, "kind")
		if err != nil {
			t.Fatal(err)
		}

		var groups []string
		for _, group := range got.Groups {
			groups = append(groups, fmt.Sprint(group.Name(), " ", group.Entities, group.Counts.Total))
		}
		if strings.Join(groups, "; ") != want {
			t.Errorf("the groups are %q, want %s", groups, want)
		}
	}

	for by, want := range map[string]string{"extras": "many values", "knid": `"kind"`} {
		if _, err := f.groups(cellsOf(""), by); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("by %s: %v", by, err)
		}
	}
}

func TestGroupedCountsEqualALoopOverTheTable(t *testing.T) {
	suite.NoRace(t, suite.ManyInputs)
	kindtest.EachSeed(t, 20, func(t *testing.T, seed uint64) {
		f := tracking(querytest.Empty(t))
		h := historytest.New(f, seed, kindtest.Profile{Subjects: []string{"a", "c", "b/1", "b/2", "b/3"}})
		for range 40 {
			h.Step()

			f.Options = query.Options{At: f.Store.Clock, Scope: kindtest.Pick(h.Random, "", "b/")}
			if h.Random.OneIn(3) {
				f.Options.At -= 1 + uint64(h.Random(100))
				f.Options.Consistency.KnownAt = new(f.Options.At)
			}
			f.checkGroups(kindtest.Pick(h.Random, nil, []string{"price"}, []string{"price=Paris"}, []string{"!price"}))
			f.Options = query.Options{At: f.Store.Clock}
		}
	})
}

func (f *fixture) checkGroups(where []string) {
	got, err := f.groups(cellsOf(f.Options.Scope, where...), "rent")
	written := tabletest.Read(f.Fixture, f.tracker.Tables(), *cellsOf(f.Options.Scope, where...))

	var by []string
	var many bool
	querytest.Run(f.Fixture, func(r query.Reader, name string) (none struct{}, _ error) {
		names, description, err := r.PredicateNames(name)
		by, many = names, assertion.ManyValued(name, description)
		return none, err
	}, "rent")

	want, refused := map[string]int{}, many || written.Expired
	for _, row := range written.Rows {
		cell := row.Cells[by[0]]
		_, isList := cell.Value.([]any)
		group := strings.ToLower(v1.VerdictGroup{Value: cell.Value}.Name())

		want[group+" rows"]++
		for _, cell := range row.Cells {
			want[group+" "+cell.Verdict]++
			refused = refused || isList || cell.Verdict == v1.VerdictExpired
		}
	}

	if _, isRefusal := errors.AsType[*fault.Error](err); isRefusal != refused || err != nil && !refused {
		f.Fatalf("where %q: %v, but a refusal is wanted: %t", where, err, refused)
	}
	if refused {
		return
	}

	counted, rows, answers := map[string]int{}, 0, 0
	for _, g := range got.Groups {
		c := g.Counts
		for name, n := range map[string]int{"rows": g.Entities, "confirmed": c.Confirmed, "single_source": c.SingleSource, "leading": c.Leading,
			"disputed": c.Disputed, "tied": c.Tied, "settled": c.Settled, "challenged": c.Challenged} {
			if n > 0 {
				counted[strings.ToLower(g.Name())+" "+name] = n
			}
		}
		rows, answers = rows+g.Entities, answers+c.Total
	}

	largestFirst := slices.IsSortedFunc(got.Groups, func(a, b v1.VerdictGroup) int { return b.Entities - a.Entities })
	if !maps.Equal(counted, want) || rows != got.Entities || answers != got.Counts.Total || !largestFirst {
		f.Fatalf("where %q: %s, but the table has %v", where, querytest.AsJSON(got), want)
	}
}

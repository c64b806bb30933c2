package find_test

import (
	"fmt"
	"io"
	"slices"
	"sync/atomic"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/load/paging"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/find"
	"github.com/stemedb/stemedb/tests/testkit/costs"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

// aheadView counts the questions that are looked up without having been read ahead. Each of them costs a point read.
type aheadView struct {
	query.View
	ahead      []assertion.Question
	pointReads *atomic.Int64
}

func (v *aheadView) Fork() io.Closer {
	return &aheadView{View: v.View.Fork().(query.View), pointReads: v.pointReads}
}

func (v *aheadView) ReadAhead(questions []assertion.Question) error {
	v.ahead = questions
	return v.View.ReadAhead(questions)
}

func (v *aheadView) PlainClaims(subject, predicate string) (int, bool, error) {
	if !slices.Contains(v.ahead, assertion.Question{Subject: subject, Predicate: predicate}) {
		v.pointReads.Add(1)
	}
	return v.View.PlainClaims(subject, predicate)
}

func TestCostOfABroadFindInPointReads(t *testing.T) {
	cases := []struct {
		name    string
		where   []string
		leftOut int
	}{
		{"a broad range", []string{"depth>=10"}, 10},
		{"only an order", nil, 0},
	}

	work := map[string][]costs.Work{}
	for _, lakes := range []int{200, 2000} {
		f, pointReads := querytest.Empty(t), new(atomic.Int64)
		f.Lakes(lakes)
		f.Write(&assertion.Alias{Name: "lake:3", Canonical: "lake:4"},
			&assertion.Settlement{Subject: "lake:7", Predicate: "depth", Value: new(assertion.Number(99_999)), Reason: "sounded"})
		f.Wrap = func(view query.View) query.View { return &aheadView{View: view, pointReads: pointReads} }

		for _, c := range cases {
			pointReads.Store(0)
			found := querytest.Run(f, find.Find, find.FindRequest{Ask: querytest.Ask("", ""), Lens: f.Lens("skeptic"),
				Where: c.where, Sort: "depth", Descending: true, Window: paging.Window{Limit: 2}})
			work[c.name] = append(work[c.name], costs.Work{costs.KeysRead: float64(pointReads.Load())})

			var first []string
			for _, match := range found.Matches {
				first = append(first, match.Subject)
			}
			total, deepest := lakes-1-c.leftOut, []string{"lake:7", fmt.Sprint("lake:", lakes/2-1)}
			if found.Total != total || found.Candidates != total || !slices.Equal(first, deepest) {
				t.Errorf("%s: %q of %d, with %d tested; want %q of %d", c.name, first, found.Total, found.Candidates, deepest, total)
			}
			if pointReads.Load() == 0 {
				t.Errorf("%s: no point read was counted, though the first candidates are tested one by one", c.name)
			}
		}
	}

	for _, c := range cases {
		costs.CheckGrowth(t, "questions that find does not read ahead, with "+c.name, work[c.name][0], work[c.name][1])
	}
}

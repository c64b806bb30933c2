package writecheck_test

import (
	"fmt"
	"sync/atomic"
	"testing"

	"github.com/stemedb/stemedb/index"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/writecheck"
	"github.com/stemedb/stemedb/tests/testkit/costs"
)

type shape struct {
	operation, predicate, statement string
}

func shapes() []shape {
	return []shape{
		{"counts, a new question", "one", "x on=s%d"},
		{"counts, a restated value", "one", "x event=%d"},
		{"counts, a new question from a writer", "one", "x complete event=1 on=s%d"},
		{"counts, a restated value from a writer", "one", "x complete event=%d"},
		{"counts, a new value", "one", "v%d"},
		{"counts, a restated list of three", "one", "x+y+z event=%d"},
		{"counts, one more of many values", "many", "v%d"},
		{"counts, a complete list of three", "many", "x+y+v%d complete"},
	}
}

// judging returns a function that judges the write after a number of updates.
func (s shape) judging(t testing.TB, updates int) (*fixture, func()) {
	t.Helper()
	f := newFixture(t)
	f.store(f.claims(s.predicate, repeated(updates, s.statement)))
	w := f.store(f.claims(s.predicate, fmt.Sprintf(s.statement, updates)))
	return f, func() {
		f.must(f.Engine.With(f.Context(), f.Options, func(r query.Reader) error {
			results, err := writecheck.Judge(r, w)
			if len(results) > 0 {
				t.Error(inShort(w, results))
			}
			return err
		}))
	}
}

func TestCostOfCounts(t *testing.T) {
	for _, s := range shapes() {
		t.Run(s.operation, func(t *testing.T) {
			for _, updates := range []int{40, 400} {
				f, judge := s.judging(t, updates)
				var keys atomic.Int64
				f.Wrap = func(v query.View) query.View {
					v.(*index.View).CountKeys(&keys)
					return v
				}
				judge()
				costs.Check(t, s.operation, costs.KeysRead, float64(keys.Load()))
			}
		})
	}
}

func BenchmarkJudge(b *testing.B) {
	for _, s := range shapes() {
		for _, updates := range []int{20, 10_000} {
			b.Run(fmt.Sprint(s.operation, " after ", updates), func(b *testing.B) {
				_, judge := s.judging(b, updates)
				b.ReportAllocs()
				for b.Loop() {
					judge()
				}
			})
		}
	}
}

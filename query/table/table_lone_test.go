package table_test

import (
	"io"
	"sync/atomic"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/table"
	"github.com/stemedb/stemedb/tests/testkit/historytest"
	"github.com/stemedb/stemedb/tests/testkit/kindtest"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

// loneView counts the claims that are read as lone ones. Without a counter it finds none, so the lens makes every cell.
type loneView struct {
	query.View
	read *atomic.Int64
}

func (v loneView) Fork() io.Closer { return loneView{v.View.Fork().(query.View), v.read} }

func (v loneView) PlainClaims(subject, predicate string) (int, bool, error) {
	claims, plain, err := v.View.PlainClaims(subject, predicate)
	return claims, plain && v.read != nil, err
}

func (v loneView) Claims(f assertion.Filter, most, scan int) ([]*assertion.Claim, int, bool, error) {
	if v.read != nil && most == 1 && scan == query.SampledForSources {
		v.read.Add(1)
	}
	return v.View.Claims(f, most, scan)
}

// linesThrough returns all that a table sends when it reads through a loneView.
func (f *fixture) linesThrough(read *atomic.Int64, req table.TableRequest) (lines string) {
	f.Helper()
	f.Wrap = func(view query.View) query.View { return loneView{view, read} }
	err := f.Engine.With(f.Context(), f.Options, func(r query.Reader) error {
		made, err := f.tables.Table(r, req)
		if err != nil {
			return err
		}
		return made.Write(f.Context(), func(line v1.TableLine) error {
			lines += querytest.AsJSON(line) + "\n"
			return nil
		})
	})
	if err != nil {
		f.Fatal(err)
	}
	return lines
}

func TestALoneClaimGivesTheSameCellAsTheLens(t *testing.T) {
	profile := kindtest.Profile{Subjects: []string{"a", "t/b", "t/c", "t/d"}, Predicates: []string{"rent", "price", "size"}, Ages: []uint64{0, 100, 1e7, now - 1000},
		Weights: map[string]int{"odd value": 50, "other weight": 40, "schema": 15, "ownerless": 6, "two signers": 6}}
	var read atomic.Int64
	kindtest.EachSeed(t, 30, func(t *testing.T, seed uint64) {
		f := tracking(querytest.Empty(t))
		h := historytest.New(f, seed, profile)
		for step := range 30 {
			h.Step()
			f.Options.At = f.Store.Clock
			f.Options.Scope = kindtest.Pick(h.Random, "", "", "t/")
			req := table.TableRequest{Rivals: true, Typed: h.Random.OneIn(2), Sources: h.Random.OneIn(8)}
			req.Filter = query.Under(f.Options.Scope, "")
			req.Filter.MinConfidence = kindtest.Pick(h.Random, 0, 0, 0, 0.5)
			req.Lens = kindtest.Pick(h.Random, query.ParsedDefaultLens, query.ParsedDefaultLens, f.Lens("skeptic"), f.Lens("recency"))
			req.Show = kindtest.Pick(h.Random, nil, nil, []string{"price", "size"})
			req.Sort = kindtest.Pick(h.Random, "", "price")
			req.Where = kindtest.Pick(h.Random, nil, nil, []string{"size"})
			req.Aliases = !h.Random.OneIn(4)
			req.AgentVoices = h.Random.OneIn(4)
			if got, want := f.linesThrough(&read, req), f.linesThrough(nil, req); got != want {
				t.Fatalf("step %d: the table is\n%sbut the lens gives\n%s", step, got, want)
			}
		}
	})
	if read.Load() < 200 {
		t.Errorf("only %d cells were made from a lone claim", read.Load())
	}
}

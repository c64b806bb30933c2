package table_test

import (
	"fmt"
	"io"
	"math/rand/v2"
	"sync/atomic"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/lens"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/table"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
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

func oneOf[T any](random *rand.Rand, from ...T) T { return from[random.IntN(len(from))] }

func unusualClaim(random *rand.Rand, flat string) *assertion.Assertion {
	text := assertion.Text(oneOf(random, "Lyons", "lyons", "N/A", "unknown", "none", "0.12 g", "10 to 20", "2024-03-05", "yes"))
	value := oneOf(random, text, text, assertion.Number(1.5), assertion.Reference(lens.UnknownValue), assertion.Reference("Lyons"))
	a := querytest.Rent(flat, 0, oneOf(random, "one", "two"), oneOf[uint64](random, 1, now-100, now+100_000), func(a *assertion.Assertion) {
		a.Predicate = oneOf(random, "rent", "price", "size")
		a.Object = value
		a.Confidence = oneOf(random, 0, 0.4, 1)
		a.SourceClass = oneOf(random, assertion.Regulatory, assertion.Anecdotal)
		a.SourceMetadata = oneOf(random, nil, nil, fmt.Appendf(nil, `{%q:"1"}`, assertion.MetaList))
		a.DerivedFrom = oneOf(random, nil, nil, nil, []assertion.Hash{{9}})
	})
	switch random.IntN(8) {
	case 0:
		a.Sign(claimtest.Key("another"), now)
	case 1:
		a.Signatures[0].AgentID = assertion.AgentID{} // which has no owner
	}
	return a
}

func unusualDescription(random *rand.Rand) *assertion.Predicate {
	d := oneOf(random, assertion.Predicate{Type: assertion.TypeNumber, Unit: "mg"}, assertion.Predicate{Type: assertion.TypeCode},
		assertion.Predicate{Type: assertion.TypeDate}, assertion.Predicate{Changes: true}, assertion.Predicate{Lens: "recency"},
		assertion.Predicate{Prefer: []string{"one"}})
	d.Name = oneOf(random, "rent", "size")
	d.Values = assertion.ValuesOne
	return &d
}

func TestALoneClaimGivesTheSameCellAsTheLens(t *testing.T) {
	flats := []string{"a", "t/b", "t/c", "t/d"}
	var read atomic.Int64
	for seed := range uint64(30) {
		f := tracking(querytest.Empty(t))
		random := rand.New(rand.NewPCG(seed, 3))
		editions := querytest.EditionHistory(seed, 30)
		var claims []*assertion.Assertion
		for step := range min(30, len(editions)) {
			switch kind := random.IntN(8); {
			case seed%5 == 0:
				f.Write(editions[step])
			case kind == 0:
				f.Write(unusualDescription(random))
			case kind < 4:
				f.Write(unusualClaim(random, oneOf(random, flats...)))
			default:
				f.Write(querytest.RandomChange(random, f.Store.Clock, flats, []string{"rent", "price"}, &claims))
			}
			f.Options.At = f.Store.Clock
			f.Options.Scope = oneOf(random, "", "", "t/")
			req := table.TableRequest{Rivals: true, Typed: random.IntN(2) == 0, Sources: random.IntN(8) == 0}
			req.Filter = query.Under(f.Options.Scope, "")
			req.Filter.MinConfidence = oneOf(random, 0, 0, 0, 0.5)
			req.Lens = oneOf(random, query.ParsedDefaultLens, query.ParsedDefaultLens, f.Lens("skeptic"), f.Lens("recency"))
			req.Show = oneOf(random, nil, nil, []string{"price", "size"})
			req.Aliases = random.IntN(4) > 0
			req.AgentVoices = random.IntN(4) == 0
			if got, want := f.linesThrough(&read, req), f.linesThrough(nil, req); got != want {
				t.Fatalf("seed %d, step %d: the table is\n%sbut the lens gives\n%s", seed, step, got, want)
			}
		}
	}
	if read.Load() < 200 {
		t.Errorf("only %d cells were made from a lone claim", read.Load())
	}
}

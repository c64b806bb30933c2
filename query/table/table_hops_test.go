package table_test

import (
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index"
	"github.com/stemedb/stemedb/internal/load/paging"
	"github.com/stemedb/stemedb/lens"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/find"
	"github.com/stemedb/stemedb/query/table"
	"github.com/stemedb/stemedb/tests/testkit/historytest"
	"github.com/stemedb/stemedb/tests/testkit/kindtest"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
	"github.com/stemedb/stemedb/tests/testkit/suite"
)

// joinedCell is what a loop over two tables finds for owner.rent.
type joinedCell struct {
	// targets are the cells of the owners that have a rent.
	targets []v1.TableCell
	verdict string
}

// valuesOf returns the values of a cell as a list.
func valuesOf(cell v1.TableCell) []any {
	if values, isList := cell.Value.([]any); isList {
		return values
	}
	return []any{cell.Value}
}

// heldIn returns the values of a cell with its answer that are neither denied nor unknown.
func heldIn(cell v1.TableCell) (held []assertion.ObjectValue) {
	if cell.Answer == nil || cell.HistoryExpired != nil {
		return nil
	}

	for i, value := range valuesOf(cell) {
		if shown := cell.Answer.Shown[i]; value != nil && !shown.Denied {
			held = append(held, shown.Value)
		}
	}
	return held
}

// join looks up the owners of a row among the rents, which has a cell under each name of a subject.
func join(owner v1.TableCell, rents map[string]v1.TableCell, scope string) joinedCell {
	if owner.HistoryExpired != nil {
		return joinedCell{verdict: v1.VerdictExpired}
	}

	cell := joinedCell{verdict: owner.Verdict}
	for _, value := range heldIn(owner) {
		name, isReference := value.Reference()
		if !isReference {
			name = scope + value.String()
		}

		switch rent, found := rents[name]; {
		case rent.HistoryExpired != nil:
			return joinedCell{verdict: v1.VerdictExpired}
		case found:
			cell.targets = append(cell.targets, rent)
			cell.verdict = string(lens.Weaker(lens.AnswerVerdict(cell.verdict), lens.AnswerVerdict(rent.Verdict)))
		}
	}

	if len(cell.targets) == 0 {
		return joinedCell{}
	}
	return cell
}

func (c joinedCell) values() (all []any) {
	for _, target := range c.targets {
		for _, value := range valuesOf(target) {
			if !slices.Contains(all, value) {
				all = append(all, value)
			}
		}
	}

	if len(all) == 0 {
		return []any{nil}
	}
	return all
}

// meets reports whether any target meets a comparison. The values that are no numbers count as 0.
func (c joinedCell) meets(comparison string) bool {
	return slices.ContainsFunc(c.targets, func(target v1.TableCell) bool {
		var shown []float64
		for _, value := range heldIn(target) {
			number, _ := value.Number()
			shown = append(shown, number)
		}
		return comparisons[comparison](shown)
	})
}

func TestAHopEqualsALoopOverTwoTables(t *testing.T) {
	suite.NoRace(t, suite.ManyInputs)
	profile := kindtest.Profile{
		Subjects: []string{"a", "t/b", "t/c", "t/cd", "u"}, Predicates: []string{"owner", "rent"},
		Values: []assertion.ObjectValue{
			assertion.Number(100), assertion.Number(200), assertion.Number(300),
			assertion.Reference("t/b"), assertion.Reference("t/cd"), assertion.Reference("u"), assertion.Text("c"), assertion.Text("a"),
		},
		Weights: map[string]int{"expiry": 8, "many updates": 5, "conditional decision": 6},
	}.Excluding("the loop knows only these values", "odd value", "value alias").Excluding("owner has to stay a reference", "schema", "renaming")

	seen := map[string]int{}
	run := func(t *testing.T, seed uint64) {
		f := tracking(querytest.Empty(t))
		owner := []assertion.Schema{{Values: assertion.ValuesOne}, {Values: assertion.ValuesMany}, {Values: assertion.ValuesOne, Changes: true}}[seed%3]
		owner.Name, owner.Type = "owner", assertion.TypeEntity
		f.Write(&owner)

		h, begun := historytest.New(f, seed, profile), f.Store.Clock
		for step := range 50 {
			h.Step()
			if seed%2 == 0 && step == 30 {
				f.useFrozenSearch()
			}

			for range 2 {
				f.compareWithJoin(h, begun, seen)
			}
		}
	}
	kindtest.EachSeed(t, 6, run)

	// A new operation changes what every seed draws, so further histories supply the kinds that those have missed.
	spare := uint64(1000)
	for _, kind := range []string{"match", "list", "scoped", "decided", v1.VerdictExpired, v1.VerdictChallenged, v1.VerdictTied} {
		for ; seen[kind] < 3 && spare < 1030 && !t.Failed(); spare++ {
			t.Run(fmt.Sprint("seed ", spare), func(t *testing.T) { run(t, spare) })
		}
		if seen[kind] < 3 {
			t.Errorf("too few cells of the kind %q: %v", kind, seen)
		}
	}
}

// rentsByName returns the cells of the column rent, under every name of their subjects.
func (f *fixture) rentsByName(req table.TableRequest) map[string]v1.TableCell {
	req.Filter.Subject, req.Filter.SubjectPrefix, req.Show = f.Options.Scope, f.Options.Scope != "", []string{"rent"}
	rows, rents := f.table(req).Rows, map[string]v1.TableCell{}

	err := f.Engine.With(f.Context(), f.Options, func(r query.Reader) error {
		for _, row := range rows {
			names, err := query.SubjectField.Joined(r, row.Subject)
			if err != nil {
				return err
			}

			for _, name := range names {
				if cell, found := row.Cells["rent"]; found {
					rents[name] = cell
				}
			}
		}
		return nil
	})
	if err != nil {
		f.Fatal(err)
	}
	return rents
}

// compareWithJoin draws a request, and compares the column owner.rent and a condition on it with a loop. It counts kinds of cells.
func (f *fixture) compareWithJoin(h *kindtest.History, begun uint64, seen map[string]int) {
	f.Options = query.Options{At: f.Store.Clock, Scope: kindtest.Pick(h.Random, "", "", "t/")}
	var req table.TableRequest
	req.Filter, req.Aliases = query.Under(kindtest.Pick(h.Random, f.Options.Scope, f.Options.Scope, "t/c"), ""), true
	req.Lens, req.Answers, req.KeepEmpty = kindtest.Pick(h.Random, query.ParsedDefaultLens, query.ParsedDefaultLens, f.Lens("recency")), true, true
	past := new(max(begun, f.Store.Clock-1-uint64(h.Random(300))))
	switch h.Random(5) {
	case 0:
		req.Filter.AsOf = past
	case 1:
		f.Options.Consistency.KnownAt = past
	}

	condition := filter{"owner.rent", kindtest.Pick(h.Random, "", "=200", "!=200", "=[100,300]", "<200", ">=300"), h.Random.OneIn(4)}
	asked := fmt.Sprintf("%s under %q with %s", condition, req.Filter.Subject, querytest.AsJSON([]any{f.Options.Scope, f.Options.Consistency.KnownAt, req.Filter.AsOf}))

	rents := f.rentsByName(req)
	req.Show = []string{"owner", "owner.rent"}
	var want []string
	incomplete := false
	for _, row := range f.table(req).Rows {
		joined, got := join(row.Cells["owner"], rents, f.Options.Scope), row.Cells["owner.rent"]
		if got.Verdict != joined.verdict || !slices.Equal(valuesOf(got), joined.values()) {
			f.Fatalf("%s: %s has %v (%s), and the loop %v (%s)", asked, row.Subject, got.Value, got.Verdict, joined.values(), joined.verdict)
		}

		seen[joined.verdict]++
		seen["list"] += len(joined.targets) / 2
		for _, target := range joined.targets { // the weaker verdict mostly hides a decision
			if target.Verdict == v1.VerdictSettled || row.Cells["owner"].Verdict == v1.VerdictSettled {
				seen["decided"]++
			}
		}
		if f.Options.Scope != "" {
			seen["scoped"] += len(joined.targets)
		}

		if joined.verdict == v1.VerdictExpired {
			incomplete = true
		} else if joined.meets(condition.comparison) != condition.negated {
			want = append(want, row.Subject)
		}
	}

	req.Where, req.Answers = []string{condition.String()}, false
	got, end, err := f.selected(req)
	if err != nil || !slices.Equal(got, want) || end.Expired != incomplete {
		f.Fatalf("%s: the table has %q (expired: %t, %v), and the loop %q (%t)", asked, got, end.Expired, err, want, incomplete)
	}
	if condition.negated {
		return
	}

	req.Window = paging.Window{Limit: 100}
	found, err := query.Run(impatient{f.Context()}, f.Engine, f.Options, find.Find, req.FindRequest)
	if err != nil {
		f.Fatal(err)
	}

	got = nil
	for _, match := range found.Response.Matches {
		got = append(got, match.Subject)
	}
	if !slices.Equal(got, want) || incomplete && !found.Response.Truncated {
		f.Fatalf("%s: find has %q (truncated: %t), and the loop %q", asked, got, found.Response.Truncated, want)
	}
	seen["match"] += len(want)
}

// writeFindings stores ten findings for each of some advisories, of which one in ten is critical. A finding has a copy of
// its advisory's severity as level.
func (f *fixture) writeFindings(advisories int) {
	levels := []string{"LOW", "MEDIUM", "HIGH", "CRITICAL"}
	entries := []assertion.Entry{&assertion.Schema{Name: "advisory", Type: assertion.TypeEntity, Values: assertion.ValuesOne}}
	for _, name := range []string{"severity", "level"} {
		entries = append(entries, &assertion.Schema{Name: name, Values: assertion.ValuesOne, Allow: levels, Ordered: true})
	}

	for n := range 10 * advisories {
		of := n % advisories
		finding, advisory, severity := fmt.Sprintf("finding/%06d", n), fmt.Sprint("CVE-2026-", 1000+of), levels[of%10/3]
		if n < advisories {
			entries = append(entries, querytest.Says(advisory, "severity", severity, "nvd"))
		}
		entries = append(entries, querytest.Offer(finding, "advisory", assertion.Reference(advisory), "scanner", ""),
			querytest.Says(finding, "status", []string{"open", "open", "fixed"}[n%3], "scanner"), querytest.Says(finding, "level", severity, "scanner"))
	}

	for some := range slices.Chunk(entries, 1000) {
		f.Write(some...)
	}
}

func TestCostOfAHopIsNearThatOfACopiedColumn(t *testing.T) {
	f, keys := tracking(querytest.Empty(t)), new(atomic.Int64)
	f.writeFindings(200)
	f.useFrozenSearch()
	f.Wrap = func(view query.View) query.View {
		view.(*index.View).CountKeys(keys)
		return view
	}

	page := func(condition string) (total int, read int64) {
		var req table.TableRequest
		req.Filter, req.Window = query.Under("finding/", ""), paging.Window{Limit: 100}
		req.Where, req.Show = []string{"status=open", condition}, []string{"status", condition[:strings.IndexAny(condition, "=>")]}
		keys.Store(0)
		return f.table(req).Total, keys.Load()
	}

	for _, comparison := range []string{"=CRITICAL", ">=HIGH"} {
		want, copied := page("level" + comparison)
		total, hopped := page("advisory.severity" + comparison)
		if total != want || total < 100 || hopped > 3*copied/2 {
			t.Errorf("%s: %d rows for %d keys through the reference, and %d rows for %d keys with a copy", comparison, total, hopped, want, copied)
		}
	}
}

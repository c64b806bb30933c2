package index

import (
	"fmt"
	"maps"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/assertion"
)

// randomAlias sets or removes an alias among few names, of which most are records and rows of two jobs.
func randomAlias(random *rand.Rand) *assertion.Alias {
	job := []string{"", "t/"}[random.IntN(2)]
	row := func() string {
		return assertion.RowKey(job, []int{1, 2, 9, 10, 11}[random.IntN(5)], assertion.Hash{byte(random.IntN(2))})
	}
	a := &assertion.Alias{Name: fmt.Sprint(job, []string{"a", "b", "row", "t/a"}[random.IntN(4)], ":", random.IntN(2)), Canonical: row(), Removed: random.IntN(3) == 0}
	switch random.IntN(8) {
	case 0:
		a.Name = row()
	case 1:
		a.Canonical = fmt.Sprint("t/other ", random.IntN(3))
	}
	return a
}

// Whatever summaries an index has kept, and whichever views made them, it answers as the list of all aliases does.
func TestReadsOfRowsAgreeWithAllAliases(t *testing.T) {
	for seed := range uint64(3) {
		s, random := newLedger(t), rand.New(rand.NewPCG(seed, 7))
		var views []*View
		for step := range uint64(30) {
			for range 4 {
				if a := randomAlias(random); a.Name != a.Canonical {
					s.put(a, "admin")
				}
			}
			views = append(views, s.viewAt(0), s.viewAt(1+random.Uint64N(3*step+1)))
			checkReadsOfRows(t, views[len(views)-2])
			checkReadsOfRows(t, views[random.IntN(len(views))])
		}
		if len(s.db.summaries.held) == 0 {
			t.Error("no summary was kept")
		}
	}
}

func checkReadsOfRows(t *testing.T, v *View) {
	t.Helper()
	records, err := allEntries[*assertion.Alias](v, lookup(aboutAlias))
	succeed(t, err)
	aliases := newestInForce(records)
	if got, want := logIndexes(v.AliasPage(nil, 5)), logIndexes(aliases[:min(5, len(aliases))], nil); got != want {
		t.Fatalf("the first page has the aliases %s, want %s", got, want)
	}
	passes := func(a *assertion.Alias) (bool, error) { return !strings.HasSuffix(a.Name, "b:0"), nil }
	for _, prefix := range []string{"", "t/", "a", "t/a:1", "row:", "t/row:1", "none"} {
		outside, err := v.AliasedOutside(prefix)
		succeed(t, err)
		sources := map[string]bool{}
		for _, a := range aliases {
			name, canonical := strings.HasPrefix(a.Entry.Name, prefix), strings.HasPrefix(a.Entry.Canonical, prefix)
			source, _, isRecord := a.Entry.Record()
			if ok, _ := passes(a.Entry); ok && isRecord && (name || canonical) {
				sources[source] = true
			}
			if name && !canonical && !slices.Contains(outside, a.Entry.Name) || canonical && !name && !slices.Contains(outside, a.Entry.Canonical) {
				t.Fatalf("%+v leaves %q, but only %q are listed", a.Entry, prefix, outside)
			}
		}
		if got, want := printed(v.RecordSources(prefix, passes)), printed(slices.Sorted(maps.Keys(sources))); got != want {
			t.Fatalf("the sources under %q are %s, want %s", prefix, got, want)
		}
	}
	for _, job := range []string{"", "t/"} {
		newest, err := v.NewestRowAlias(job, "")
		succeed(t, err)
		var found []assertion.Recorded[*assertion.Alias]
		if newest != nil {
			found = append(found, *newest)
		}
		if got, want := highestRound(found, job), highestRound(aliases, job); got != want {
			t.Fatalf("the newest row of %q has the round %d, want %d", job, got, want)
		}
	}
}

func highestRound(aliases []assertion.Recorded[*assertion.Alias], job string) (highest int) {
	for _, a := range aliases {
		for _, name := range []string{a.Entry.Name, a.Entry.Canonical} {
			if own, round, isKey := assertion.ParseRowKey(name); isKey && own == job {
				highest = max(highest, round)
			}
		}
	}
	return highest
}

func TestASummaryReadsOnlyWhatIsNewAndForgetsWhatIsErased(t *testing.T) {
	s, value := newLedger(t), assertion.Number(1)
	const decisions = 2 * leastSummarizedKeys
	for i := range decisions {
		s.store(&assertion.Settlement{Subject: fmt.Sprint("pump ", i), Predicate: "size", Value: &value, Reason: "seen"})
	}
	check := func(want string, most float64) {
		t.Helper()
		var got string
		keys := keysRead(t, s.db, func(v *View) error {
			got = printed(v.DecidedPredicates())
			return nil
		})
		if got != want || keys > most {
			t.Errorf("%s after %v keys, want %s after at most %v", got, keys, want, most)
		}
	}
	check("[size]", decisions)
	check("[size]", 0)
	secret := &assertion.Settlement{Subject: "pump 0", Predicate: "secret", Value: &value, Reason: "seen"}
	s.store(secret)
	check("[secret size]", 1)

	before := s.viewAt(0)
	hash, err := assertion.EntryHash(secret)
	succeed(t, err)
	s.store(&assertion.Erasure{ID: "1", Reason: "asked for", Redactions: []assertion.Redaction{{Position: assertion.Position{Index: decisions + 1}, Hash: hash}}})
	check("[size]", decisions+2)
	if got := printed(before.DecidedPredicates()); got != "[secret size]" {
		t.Errorf("a view from before the erasure has %s", got)
	}
	check("[size]", 0)
}

// Both ways of finding the newest decisions visit the same ones, wherever one takes over from the other.
func TestWalkSettlementsAmongMany(t *testing.T) {
	s, random, value := newLedger(t), rand.New(rand.NewPCG(1, 1)), assertion.Number(1)
	var stored []*assertion.Settlement
	for i := range 400 {
		d := &assertion.Settlement{Subject: fmt.Sprint("pump ", random.IntN(30)), Predicate: fmt.Sprint("p", random.IntN(3)), Value: &value, Reason: fmt.Sprint(i)}
		s.store(d, &assertion.Alias{Name: fmt.Sprint("alias ", i), Canonical: "other"})
		stored = append(stored, d)
	}
	slices.Reverse(stored)
	v := s.viewAt(0)
	for _, prefix := range []string{"", "pump 1", "pump 1\x00", "valve"} {
		for _, limit := range []int{1, 30, math.MaxInt32} {
			var got, want []string
			for _, d := range stored[10:] {
				if strings.HasPrefix(d.Subject+"\x00", prefix) && d.Predicate != "p0" && len(want) < limit {
					want = append(want, d.Reason)
				}
			}
			wanted := func(q assertion.Question) bool { return q.Predicate != "p0" }
			succeed(t, v.WalkSettlements([]string{prefix}, wanted, assertion.EndOf(2*390), limit, func(d assertion.Recorded[*assertion.Settlement]) (bool, error) {
				got = append(got, d.Entry.Reason)
				return true, nil
			}))
			if !slices.Equal(got, want) {
				t.Errorf("up to %d under %q: %v, want %v", limit, prefix, got, want)
			}
		}
	}
}

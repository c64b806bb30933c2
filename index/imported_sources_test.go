package index

import (
	"fmt"
	"math"
	"math/rand/v2"
	"testing"

	"github.com/stemedb/stemedb/assertion"
)

func ofClass(class assertion.SourceClass) func(*assertion.Assertion) {
	return func(a *assertion.Assertion) { a.SourceClass = class }
}

func TestWhenASourceIsImported(t *testing.T) {
	type entries = []assertion.Entry
	post, other := stating(bob, "a", "p", "1", ofClass(assertion.Anecdotal)), stating(ann, "b", "p", "1")
	first, second, edition := importStep(ann, 1, assertion.ImportAdded, 50, other), importStep(ann, 2, assertion.ImportAdded, 40), importStep(ann, 3, assertion.ImportEdition, 30)
	revocation := byAdmin(&assertion.Revocation{AgentID: agentNumber(ann), Timestamp: shelfTime, After: new(assertion.LogPoint)})
	for name, c := range map[string]struct {
		entries entries
		// imported has a letter for the state after each entry, and changes one for each step in the last state.
		imported, changes string
	}{
		"an import of two steps":     {entries{first, second}, "yy", "yn"},
		"an edition":                 {entries{edition, undoing(ann, edition)}, "yn", "ny"},
		"a list of what is gone":     {entries{importStep(ann, 1, assertion.ImportGone, 50, other)}, "n", "n"},
		"another source":             {entries{onOtherSource(importStep(ann, 1, assertion.ImportAdded, 50))}, "n", "y"},
		"one of two is undone":       {entries{first, second, undoing(ann, first)}, "yyy", "nyn"},
		"both are undone":            {entries{first, second, undoing(ann, second), undoing(ann, first)}, "yyyn", "nnny"},
		"an import after an undo":    {entries{first, undoing(ann, first), second}, "yny", "nny"},
		"claims are brought back":    {entries{first, undoing(ann, first), importStep(ann, 2, assertion.ImportRestored, 40, other)}, "yny", "nny"},
		"the importer is revoked":    {entries{first, revocation}, "yn", ""},
		"another import outlives it": {entries{first, revocation, importStep(bob, 4, assertion.ImportAdded, 20)}, "yny", ""},
	} {
		t.Run(name, func(t *testing.T) {
			s, letter := newLedger(t), map[bool]string{false: "n", true: "y"}
			imported := func(v *View) string {
				claim, err := v.Get(post.ContentHash())
				succeed(t, err)
				return letter[claim.Imported]
			}
			s.store(post, other)
			var views []*View
			var then, held, known, changes string
			for _, e := range c.entries {
				e, authority := withAuthority(e)
				s.storeAs(authority, e)
				views = append(views, s.viewAt(0))
				then += imported(views[len(views)-1])
			}
			for i, e := range c.entries {
				index := views[i].Applied().Index
				held, known = held+imported(views[i]), known+imported(s.viewAt(index))
				if step, ok := e.(*assertion.ImportStep); ok && c.changes != "" {
					changed, err := s.viewAt(0).ChangesImported(step, assertion.Position{Index: index})
					succeed(t, err)
					changes += letter[changed]
				}
			}
			expect(t, fmt.Sprint([]string{then, held, known, changes}), fmt.Sprint([]string{c.imported, c.imported, c.imported, c.changes}))
		})
	}
}

func TestOnlyTheFirstStepOfAnImportDropsWhatReadersKeep(t *testing.T) {
	s := newLedger(t)
	s.store(stating(ann, "a", "p", "1"))
	for id, want := range []bool{false, true, true} {
		before := s.viewAt(0).Mark()
		s.store(importStep(ann, byte(id), assertion.ImportAdded, 0))
		if _, _, kept, err := s.viewAt(0).ClaimsChanged(nil, before); err != nil || kept != want {
			t.Errorf("after step %d, kept claims are valid: %t (%v)", id, kept, err)
		}
	}
}

func TestTheHearsayOfASource(t *testing.T) {
	s := newLedger(t)
	s.store(stating(ann, "a", "p", "1", ofClass(assertion.Community)), stating(ann, "b", "p", "1"),
		stating(ann, "c", "p", "1", ofClass(assertion.Anecdotal), citing(8)), stating(ann, "d", "p", "1", ofClass(assertion.Anecdotal)))
	var subjects string
	all, err := s.viewAt(0).WalkHearsay(assertion.Hash{7}, assertion.Position{Index: 4}, func(c *assertion.Claim) { subjects += c.Subject })
	expect(t, printed(all, err)+" "+subjects, "true a")
}

// The sums of a question equal a count of its claims while sources speak, are imported and are retracted.
func TestSumsKeepTheWeightOfImportedSources(t *testing.T) {
	s, random := newLedger(t), rand.New(rand.NewPCG(1, 2))
	joinAll := func(values []assertion.ValueTally) []int { return make([]int, len(values)) }
	for round := range 400 {
		source := byte(random.IntN(200))
		step := importStep(ann, source, assertion.ImportAdded, uint64(round))
		switch {
		case round%50 == 49:
			s.store(stating(ann, "b", "p", "1", citing(source)), &assertion.SourceStatus{Source: assertion.Hash{source}, Retracted: true, Reason: "made up"})
		case source%2 == 0 && (round < 300 || round%20 == 0):
			step.Source = assertion.Hash{source}
			s.store(step)
		}
		s.store(stating(random.IntN(2), "a", "p", fmt.Sprint(random.IntN(3)), citing(source), ofClass(assertion.Expert+assertion.SourceClass(random.IntN(3))),
			func(a *assertion.Assertion) {
				a.Timestamp, a.Confidence = a.Timestamp-random.Uint64N(1e7), random.Float64()
			}))
		if round < 340 && round%20 != 0 {
			continue
		}
		v, at := s.viewAt(0), shelfTime+uint64(1e6)
		claims, _, _, err := v.Claims(assertion.Filter{Subject: "a", Predicate: "p"}, 1000, 1000)
		succeed(t, err)
		for _, how := range []assertion.Counting{{}, {Many: true}, {Join: joinAll}, {Many: true, Join: joinAll}} {
			how.Decay, how.NoListsOrCopies = assertion.HearsayDecay(), true
			got, ok, err := v.Support("a", "p", at, how)
			want := assertion.Count("a", "p", claims, at, how)
			if err != nil || !ok || len(got.Values) != len(want.Values) {
				t.Fatalf("round %d: the sums give %+v, %t, %v", round, got, ok, err)
			}
			for i := range want.Values {
				if got, want := got.Values[i].Support(), want.Values[i].Support(); math.Abs(got-want) > 1e-9*want {
					t.Fatalf("round %d, %+v: the support is %g, want %g", round, how, got, want)
				}
			}
		}
	}
	if len(s.db.importedParts.kept) != 2 {
		t.Errorf("%d results are kept, want one for each way of counting", len(s.db.importedParts.kept))
	}
}

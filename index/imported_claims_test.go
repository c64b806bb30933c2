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

func isImportedIn(t *testing.T, v *View, a *assertion.Assertion) bool {
	t.Helper()
	claim, err := v.Get(a.ContentHash())
	succeed(t, err)
	return claim.Imported
}

func TestWhenAClaimIsImported(t *testing.T) {
	type entries = []assertion.Entry
	post, other := stating(ann, "a", "p", "1", ofClass(assertion.Anecdotal)), stating(ann, "b", "p", "1")
	first, second := importStep(ann, 1, assertion.ImportAdded, 50, other, post), importStep(ann, 2, assertion.ImportAdded, 40, post)
	edition := importStep(ann, 3, assertion.ImportEdition, 30)
	revocation := byAdmin(&assertion.Revocation{AgentID: agentNumber(ann), Timestamp: shelfTime, After: new(assertion.LogPoint)})
	for name, c := range map[string]struct {
		entries entries
		// imported has a letter for the state after each entry.
		imported string
	}{
		"an import of another claim":    {entries{importStep(ann, 4, assertion.ImportAdded, 50, other), second}, "ny"},
		"an edition":                    {entries{edition, undoing(ann, edition)}, "yn"},
		"the edition of another signer": {entries{importStep(bob, 4, assertion.ImportEdition, 30)}, "n"},
		"the list of another signer":    {entries{importStep(bob, 4, assertion.ImportAdded, 30, post)}, "n"},
		"the list of another team":      {entries{ofTeam("b/", importStep(ann, 4, assertion.ImportAdded, 30, post))}, "n"},
		"a list of what is gone":        {entries{importStep(ann, 1, assertion.ImportGone, 50, post)}, "n"},
		"another source":                {entries{onOtherSource(importStep(ann, 1, assertion.ImportAdded, 50, post))}, "n"},
		"both imports are undone":       {entries{first, second, undoing(ann, second), undoing(ann, first)}, "yyyn"},
		"it is brought back":            {entries{first, undoing(ann, first), importStep(ann, 2, assertion.ImportRestored, 40, post)}, "yny"},
		"the importer is revoked":       {entries{first, revocation}, "yn"},
	} {
		t.Run(name, func(t *testing.T) {
			s, letter := newLedger(t), map[bool]string{false: "n", true: "y"}
			s.store(post, other)
			var views []*View
			var then, held, known string
			for _, e := range c.entries {
				e, authority := withAuthority(e)
				s.storeAs(authority, e)
				views = append(views, s.viewAt(0))
				then += letter[isImportedIn(t, views[len(views)-1], post)]
			}
			for _, v := range views {
				held += letter[isImportedIn(t, v, post)]
				known += letter[isImportedIn(t, s.viewAt(v.Applied().Index), post)]
			}
			expect(t, fmt.Sprint([]string{then, held, known}), fmt.Sprint([]string{c.imported, c.imported, c.imported}))
		})
	}
}

func TestAnEditionImportsNoLaterClaim(t *testing.T) {
	s, post := newLedger(t), stating(ann, "a", "p", "1", ofClass(assertion.Anecdotal))
	s.store(importStep(ann, 1, assertion.ImportEdition, 30), post)
	expect(t, printed(isImportedIn(t, s.viewAt(0), post)), "false")
}

func TestOnlyAStepThatListsItsHearsayDropsWhatReadersKeepOfAQuestion(t *testing.T) {
	s := newLedger(t)
	post, report, elsewhere := stating(ann, "a", "p", "1", ofClass(assertion.Anecdotal)), stating(ann, "a", "p", "2"), stating(ann, "b", "p", "1", ofClass(assertion.Anecdotal))
	s.store(post, report, elsewhere)
	for id, listed := range []*assertion.Assertion{elsewhere, report, post} {
		before := s.viewAt(0).Mark()
		s.store(importStep(ann, byte(id), assertion.ImportAdded, 0, listed))
		if _, _, kept, err := s.viewAt(0).ClaimsChanged([]assertion.Question{{Subject: "a", Predicate: "p"}}, before); err != nil || kept != (listed != post) {
			t.Errorf("after step %d, kept claims are valid: %t (%v)", id, kept, err)
		}
	}
}

func TestTheKeptListsOfStepsAreBounded(t *testing.T) {
	var lists stepLists
	large := &stepList{claims: make([]uint64, maxKeptListed/4)}
	for i := range uint64(10) {
		s := newSeq(assertion.Position{Index: i})
		lists.keep(s, large)
		if lists.get(s) == nil || len(lists.kept) > 3 || lists.size != len(lists.kept)*(stepListSize+len(large.claims)) {
			t.Fatalf("%d lists of the size %d are kept", len(lists.kept), lists.size)
		}
	}
}

func TestSumsDoNotAnswerForASourceThatIsPartlyImported(t *testing.T) {
	s := newLedger(t)
	for source := range byte(maxInlineClaims) {
		s.store(stating(ann, "a", "p", "1", citing(100+source)))
	}
	row := stating(ann, "a", "p", "1", ofClass(assertion.Anecdotal))
	for _, e := range []assertion.Entry{row, importStep(ann, 1, assertion.ImportAdded, 0, row), stating(bob, "a", "p", "2", ofClass(assertion.Anecdotal))} {
		s.store(e)
		_, ok, err := s.viewAt(0).Support("a", "p", shelfTime, assertion.Counting{Decay: assertion.HearsayDecay(), NoListsOrCopies: true})
		expect(t, printed(ok, err), printed(assertion.Signers(e)[0] != agentNumber(bob)))
	}
}

// The sums of a question equal a count of its claims while sources speak, are imported and are retracted.
func TestSumsKeepTheWeightOfImportedSources(t *testing.T) {
	s, random := newLedger(t), rand.New(rand.NewPCG(1, 2))
	joinAll := func(values []assertion.ValueTally) []int { return make([]int, len(values)) }
	for round := range 400 {
		source := byte(random.IntN(200))
		if round%50 == 49 {
			s.store(stating(ann, "b", "p", "1", citing(source)), &assertion.SourceStatus{Source: assertion.Hash{source}, Retracted: true, Reason: "made up"})
		}
		signer := random.IntN(2)
		claim := stating(signer, "a", "p", fmt.Sprint(random.IntN(3)), citing(source), ofClass(assertion.Expert+assertion.SourceClass(random.IntN(3))),
			func(a *assertion.Assertion) {
				a.Timestamp, a.Confidence = a.Timestamp-random.Uint64N(1e7), random.Float64()
			})
		step := importStep(signer, byte(signer), assertion.ImportAdded, uint64(round))
		step.Source = assertion.Hash{source}
		if source%2 == 0 { // the other sources have imports too, but not of these claims
			step.Hashes = []assertion.Hash{claim.ContentHash()}
		}
		s.store(claim, step)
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

func TestAViewKeepsTheListOfAnImportForLaterOnes(t *testing.T) {
	s, post := newLedger(t), stating(ann, "a", "p", "1", ofClass(assertion.Anecdotal))
	s.store(post, importStep(ann, 1, assertion.ImportAdded, 50, post))
	v := s.viewAt(0)
	if !isImportedIn(t, v, post) || len(v.db.stepLists.kept) != 1 {
		t.Errorf("%d lists are kept after the claim was read", len(v.db.stepLists.kept))
	}
}

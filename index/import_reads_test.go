package index

import (
	"testing"

	"github.com/zeebo/blake3"

	"github.com/stemedb/stemedb/assertion"
)

func TestTheEditionOfASource(t *testing.T) {
	x, source := newImports(), assertion.Hash{7}
	expect(t, newestEdition(newLedger(t).viewAt(0).Editions(source, shelfTime)), "0")

	s := x.ledger(t, x.second, undoing(ann, x.second)) // the editions are in the entries 6 and 8
	v := s.viewAt(8)
	for range 2 { // the view remembers what it has found
		expect(t, newestEdition(v.Editions(source, shelfTime-40)), "8")
		expect(t, newestEdition(v.Editions(source, shelfTime-40)), "8")
		expect(t, newestEdition(v.Editions(source, shelfTime-41)), "6")
		expect(t, newestEdition(v.Editions(source, shelfTime-51)), "0")
		expect(t, newestEdition(v.Editions(assertion.Hash{8}, shelfTime)), "0")
	}
	expect(t, newestEdition(v.Editions(source, shelfTime)), "8")
	v.KnownAt(shelfTime + 7)
	expect(t, newestEdition(v.Editions(source, shelfTime)), "6")
	expect(t, newestEdition(s.viewAt(0).Editions(source, shelfTime)), "6")
}

func TestTheNameOfASourceOutlastsItsTitle(t *testing.T) {
	s, source := newLedger(t), assertion.Hash(blake3.Sum256([]byte("atlas")))
	for _, title := range []string{"An atlas", "atlas", "The Great Atlas"} {
		s.store(&assertion.Source{Hash: source, Title: title})
	}
	s.store(&assertion.Source{Hash: assertion.Hash{8}, Title: "guide"})
	v := s.viewAt(0)
	for range 2 { // the view remembers what it has found
		expect(t, printed(v.SourceName(source)), "atlas")
		expect(t, printed(v.SourceName(assertion.Hash{8})), "")
	}
}

func TestWhichQuestionsAnEditionMayRenew(t *testing.T) {
	expect(t, printed(newLedger(t).viewAt(0).MayBeRenewed("a", "p")), "false")
	s := newImports().ledger(t)
	expect(t, printed(s.viewAt(0).MayBeRenewed("a", "p")), "true")
	expect(t, printed(s.viewAt(0).MayBeRenewed("d", "p")), "false")
}

func TestEditionsOfOtherSourcesCostAQuestionNothing(t *testing.T) {
	s := newLedger(t)
	sizes := map[string]int{"roll": minInlineClaims, "sums": maxInlineClaims + 1}
	for subject, n := range sizes {
		for source := range n {
			s.store(stating(ann, subject, "p", "1", citing(byte(2*source+2))))
		}
	}
	editionsOf := func(team string, sources ...assertion.Hash) {
		for _, source := range sources {
			step := ofTeam(team, importStep(ann, 9, assertion.ImportEdition, 0))
			step.Import, step.Source = blake3.Sum256(append(source[:], team...)), source
			s.store(step)
		}
	}
	check := func(subject string, want bool) float64 {
		t.Helper()
		return keysRead(t, s.db, func(v *View) error {
			expect(t, printed(v.MayBeRenewed(subject, "p")), printed(want))
			return nil
		})
	}
	for round := range byte(5) { // the hashes of the editions' sources lie between those of the questions
		var sources []assertion.Hash
		for i := range byte(50) {
			sources = append(sources, assertion.Hash{2*i + 1, round})
		}
		editionsOf("", sources...)
		editionsOf("team/", sources...)
		for subject, n := range sizes {
			if keys := check(subject, false); keys > float64(4*n+5) {
				t.Errorf("round %d: %v keys for the %d sources of %s", round, keys, n, subject)
			}
		}
		if keys := check("nothing", false); keys != 1 {
			t.Errorf("round %d: %v keys for a question without claims", round, keys)
		}
	}
	last := assertion.Hash{2 * minInlineClaims}
	editionsOf("other/", last)
	editionsOf("s", last)
	check("roll", false)
	check("sums", true)
	editionsOf("", last)
	check("roll", true)
}

func TestImportsAndTheirStepsAreListed(t *testing.T) {
	x := newImports()
	// The steps in the entries 5 to 11 belong to the imports 1, 1, 2, 3, 2, 2 and 3.
	s := x.ledger(t, onOtherSource(importStep(bob, 3, assertion.ImportAdded, 0)), x.second,
		onOtherSource(importStep(bob, 2, assertion.ImportAdded, 0)), importStep(bob, 3, assertion.ImportAdded, 0))
	v := s.viewAt(0)
	list := func(v *View, source *assertion.Hash, before *assertion.Position, most int) string {
		var found [][2]uint64
		err := v.Imports(source, before, func(id assertion.Hash, at assertion.Position) (bool, error) {
			found = append(found, [2]uint64{uint64(id[0]), at.Index})
			return len(found) < most, nil
		})
		return printed(found, err)
	}
	expect(t, list(v, nil, nil, 9), "[[3 8] [2 7] [1 5]]")
	expect(t, list(v, nil, nil, 2), "[[3 8] [2 7]]")
	expect(t, list(v, nil, &assertion.Position{Index: 7}, 9), "[[1 5]]")
	expect(t, list(v, &assertion.Hash{7}, nil, 9), "[[3 11] [2 7] [1 5]]")
	expect(t, list(v, &assertion.Hash{8}, nil, 9), "[[2 10] [3 8]]")
	expect(t, list(s.viewAt(7), nil, nil, 9), "[[2 7] [1 5]]")

	steps := func(v *View, source *assertion.Hash, after uint64, most int) string {
		var found []recordedStep
		err := v.ImportSteps(assertion.Hash{2}, source, assertion.Position{Index: after}, func(step recordedStep) bool {
			found = append(found, step)
			return len(found) < most
		})
		return logIndexes(found, err)
	}
	expect(t, steps(v, nil, 0, 9), "[7 9 10]")
	expect(t, steps(v, nil, 7, 9), "[9 10]")
	expect(t, steps(v, nil, 0, 2), "[7 9]")
	expect(t, steps(v, &assertion.Hash{8}, 0, 9), "[10]")
	expect(t, steps(s.viewAt(9), nil, 0, 9), "[7 9]")

	expect(t, printed(v.ImportEnded(assertion.Hash{1})), "true")
	expect(t, printed(v.ImportEnded(assertion.Hash{2})), "false")
	expect(t, printed(s.viewAt(5).ImportEnded(assertion.Hash{1})), "false")
}

func TestTheClaimsThatAStepMayHaveWithdrawnOrRestored(t *testing.T) {
	x := newImports()
	erased := stating(ann, "e", "p", "1")
	again := importStep(ann, 3, assertion.ImportRestored, 30, stating(ann, "z", "p", "1"), erased, x.b, x.a)
	v := x.ledger(t, x.second, erased, again, &assertion.Erasure{ID: "1", Reason: "asked", Claims: []assertion.Hash{erased.ContentHash()}}).viewAt(0)
	affected := func(step *assertion.ImportStep) string {
		var subjects []string
		err := v.WalkWithdrawnOrRestored(step, func(c *assertion.Claim) { subjects = append(subjects, c.Subject) })
		return printed(subjects, err)
	}
	expect(t, affected(x.added), "[]")
	expect(t, affected(x.gone), "[]")
	expect(t, affected(x.second), "[b]")
	expect(t, affected(again), "[b a]")
	expect(t, affected(undoing(ann, x.added)), "[a b]")
	expect(t, affected(undoing(ann, x.second)), "[b]")
	expect(t, affected(undoing(ann, importStep(ann, 9, assertion.ImportAdded, 0, x.a))), "[]")
}

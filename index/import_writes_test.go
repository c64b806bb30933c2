package index

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
)

// The signers of imports.
const ann, bob, annsSuccessor = 0, 1, 2

// annsSuccession counts as signed, since the index verifies no signature.
func annsSuccession() *assertion.Succession {
	signature := assertion.SignatureBytes{1}
	return &assertion.Succession{AgentID: agentNumber(ann), Successor: agentNumber(annsSuccessor), Timestamp: shelfTime, Signature: signature, SuccessorSignature: signature}
}

// importStep is on the source {7}, is dated some seconds before the first log entry, and names claims or steps.
func importStep(signer int, id byte, action assertion.ImportAction, age uint64, names ...assertion.Entry) *assertion.ImportStep {
	step := &assertion.ImportStep{Import: assertion.Hash{id}, Source: assertion.Hash{7}, Action: action, Timestamp: shelfTime - age, AgentID: agentNumber(signer)}
	for _, e := range names {
		hash, _ := assertion.EntryHash(e)
		step.Hashes = append(step.Hashes, hash)
	}
	return step
}

func onOtherSource(step *assertion.ImportStep) *assertion.ImportStep {
	step.Source = assertion.Hash{8}
	return step
}

func undoing(signer int, step *assertion.ImportStep) *assertion.ImportStep {
	undo := importStep(signer, step.Import[0], assertion.ImportUndo, 0, step)
	undo.Source = step.Source
	return undo
}

// imports are the records that the tests of imports begin with. Ann's first import has added the
// claims a and b, and has ended with an edition. Her second has found that b is gone.
type imports struct {
	a, b, bobs, elsewhere *assertion.Assertion
	added, first, gone    *assertion.ImportStep
	// second is not stored. It is the edition that withdraws b.
	second *assertion.ImportStep
}

func newImports() (x imports) {
	x.a, x.b, x.bobs, x.elsewhere = stating(ann, "a", "p", "1"), stating(ann, "b", "p", "1"), stating(bob, "c", "p", "1"), stating(bob, "d", "p", "1", citing(8))
	x.added, x.first = importStep(ann, 1, assertion.ImportAdded, 50, x.a, x.b), importStep(ann, 1, assertion.ImportEdition, 50)
	x.first.Last = true
	x.gone = importStep(ann, 2, assertion.ImportGone, 45, x.b)
	x.second = importStep(ann, 2, assertion.ImportEdition, 40, x.gone)
	return x
}

// ledger has the seven records in the log entries 1 to 7. An entry among more that is wrapped by
// byAdmin is stored with an administrator's authority.
func (x imports) ledger(t *testing.T, more ...assertion.Entry) *ledger {
	t.Helper()
	s := newLedger(t)
	s.store(x.a, x.b, x.bobs, x.elsewhere, x.added, x.first, x.gone)
	for _, e := range more {
		e, authority := withAuthority(e)
		s.storeAs(authority, e)
	}
	return s
}

func byAdmin(e assertion.Entry) assertion.Entry {
	return &assertion.Admitted{Entry: e, Admission: assertion.Admission{Authority: "ops"}}
}

func withAuthority(e assertion.Entry) (_ assertion.Entry, authority string) {
	if admitted, ok := e.(*assertion.Admitted); ok {
		return admitted.Entry, admitted.Admission.Authority
	}
	return e, ""
}

func TestWhoMayTakeAStepOfAnImport(t *testing.T) {
	const added, restored, gone, edition = assertion.ImportAdded, assertion.ImportRestored, assertion.ImportGone, assertion.ImportEdition
	type entries = []assertion.Entry
	x := newImports()
	unknown, later := stating(ann, "z", "p", "1"), stating(ann, "e", "p", "1")
	bobsImport, annsThird := importStep(bob, 4, added, 30, x.bobs), importStep(ann, 3, added, 30, x.a)
	takeover, bobJoinsA := byAdmin(importStep(bob, 5, edition, 20)), stating(bob, "a", "p", "1")
	taken := importStep(bob, 5, gone, 20, x.b)
	takingB := entries{byAdmin(taken), byAdmin(importStep(bob, 5, edition, 20, taken))}
	ruling := byAdmin(supersede(bob, x.b, assertion.Retracts, shelfTime))
	succession := annsSuccession()
	for _, c := range []struct {
		name   string
		before entries
		step   assertion.Entry
		want   cluster.Outcome
	}{
		{"the same step again", nil, x.added, cluster.Exists},

		{"the next edition", nil, x.second, cluster.Created},
		{"an edition by the successor of the key", entries{succession}, importStep(annsSuccessor, 2, edition, 40, x.gone), cluster.Created},
		{"an edition by another signer", nil, importStep(bob, 3, edition, 40), cluster.NotOwner},
		{"an edition by another signer with authority", nil, takeover, cluster.Created},
		{"an edition by another signer after the only one was undone", entries{undoing(ann, x.first)}, importStep(bob, 3, edition, 40), cluster.Created},
		{"the first edition of another source", nil, onOtherSource(importStep(bob, 3, edition, 40)), cluster.Created},
		{"an edition that names no step", nil, importStep(ann, 2, edition, 40, x.b), cluster.TargetNotFound},
		{"an edition that names no step, with authority", nil, byAdmin(importStep(bob, 2, edition, 40, x.b)), cluster.TargetNotFound},
		{"an edition that names added claims", nil, importStep(ann, 1, edition, 40, x.added), cluster.TargetNotFound},
		{"an edition that names a step of another import", nil, importStep(ann, 3, edition, 40, x.gone), cluster.TargetNotFound},
		{"an edition that names a step on another source", nil, onOtherSource(importStep(ann, 2, edition, 40, x.gone)), cluster.TargetNotFound},
		{"an edition that names a step twice", nil, importStep(ann, 2, edition, 40, x.gone, x.gone), cluster.TargetNotFound},
		{"an edition that names the step of another edition", entries{x.second}, importStep(ann, 2, edition, 39, x.gone), cluster.TargetNotFound},

		{"another signer's claim is gone", nil, importStep(ann, 2, gone, 40, x.a, x.bobs), cluster.NotOwner},
		{"claims that are not stored or rest on another source are gone", nil, importStep(ann, 2, gone, 40, unknown, x.elsewhere), cluster.Created},
		{"another signer's claim behind one that is not stored", nil, importStep(ann, 2, gone, 40, unknown, x.bobs), cluster.NotOwner},
		{"a claim that an administrator has retracted is gone", entries{ruling}, importStep(ann, 3, gone, 40, x.b), cluster.Created},
		{"restoring a withdrawn claim", entries{x.second}, importStep(ann, 3, restored, 30, x.b), cluster.Created},
		{"restoring another signer's claim", entries{x.second}, importStep(bob, 3, restored, 30, x.b), cluster.NotOwner},
		{"restoring what an administrator has retracted", entries{ruling}, importStep(ann, 3, restored, 30, x.b), cluster.NotOwner},

		{"an undo", nil, undoing(ann, x.added), cluster.Created},
		{"an undo by another signer", nil, undoing(bob, x.added), cluster.NotOwner},
		{"a second undo", entries{undoing(ann, x.added)}, importStep(ann, 1, assertion.ImportUndo, 1, x.added), cluster.Exists},
		{"undoing an undo", entries{undoing(ann, x.added)}, undoing(ann, undoing(ann, x.added)), cluster.TargetNotFound},
		{"undoing a list of what is gone", nil, undoing(ann, x.gone), cluster.TargetNotFound},
		{"undoing what a later edition rests on", entries{x.second}, undoing(ann, x.added), cluster.Outdated},
		{"undoing it after that edition", entries{x.second, undoing(ann, x.second)}, undoing(ann, x.added), cluster.Created},
		{"undoing what came after the edition", entries{annsThird}, undoing(ann, annsThird), cluster.Created},
		{"undoing another signer's import from before the edition", entries{bobsImport, x.second}, undoing(bob, bobsImport), cluster.Created},
		{"undoing an import from before a takeover", entries{takeover}, undoing(ann, x.added), cluster.Outdated},
		{"undoing a step of an import that another signer has continued", entries{byAdmin(importStep(bob, 1, added, 9))}, undoing(ann, x.added), cluster.Created},

		{"adding to another signer's import", nil, importStep(bob, 2, added, 30, x.bobs), cluster.NotOwner},
		{"adding another source to it", nil, onOtherSource(importStep(bob, 2, added, 30, x.elsewhere)), cluster.Created},
		{"adding a source to an import that has ended", nil, onOtherSource(importStep(ann, 1, added, 30)), cluster.NotOwner},
		{"adding to one's own source in it", nil, importStep(ann, 1, added, 30), cluster.Created},

		{"a co-signer withdraws a claim", entries{bobJoinsA}, importStep(bob, 6, gone, 10, x.a), cluster.NotOwner},
		{"the same after a takeover", entries{bobJoinsA, takeover}, importStep(bob, 6, gone, 10, x.a), cluster.Created},
		{"the same after a further edition", entries{bobJoinsA, takeover, importStep(bob, 6, edition, 15)}, importStep(bob, 7, gone, 10, x.a), cluster.Created},
		{"the same after a takeover by somebody else", entries{bobJoinsA, byAdmin(importStep(3, 5, edition, 20))}, importStep(bob, 6, gone, 10, x.a), cluster.NotOwner},
		{"a claim that the new owner has not signed", entries{takeover}, importStep(bob, 6, gone, 10, x.a), cluster.NotOwner},
		{"a claim from after the takeover", entries{takeover, later, stating(bob, "e", "p", "1")}, importStep(bob, 6, gone, 10, later), cluster.NotOwner},

		{"restoring by hand what one's own edition withdrew", entries{byAdmin(x.second)}, supersede(ann, x.b, assertion.Restores, shelfTime), cluster.Created},
		{"restoring by hand what a takeover withdrew", takingB, supersede(ann, x.b, assertion.Restores, shelfTime), cluster.NotOwner},
		{"restoring it by an import", takingB, importStep(ann, 6, restored, 10, x.b), cluster.NotOwner},
		{"restoring it after an administrator has", append(slices.Clip(takingB), byAdmin(supersede(bob, x.b, assertion.Restores, shelfTime))),
			supersede(ann, x.b, assertion.Restores, shelfTime), cluster.Created},
	} {
		t.Run(c.name, func(t *testing.T) {
			if got := x.ledger(t, c.before...).put(withAuthority(c.step)); got != c.want {
				t.Errorf("got %v, want %v", got, c.want)
			}
		})
	}
}

func TestWhatStepsDoToAClaim(t *testing.T) {
	x := newImports()
	again, goneAgain := importStep(ann, 3, assertion.ImportRestored, 30, x.b), importStep(ann, 4, assertion.ImportGone, 25, x.b)
	retracted, restored := supersede(ann, x.b, assertion.Retracts, shelfTime-5), supersede(ann, x.b, assertion.Restores, shelfTime-4)
	const withdrawn = "hidden from -40: it is not in the source's edition of 2027-01-15"
	for _, c := range []struct {
		name    string
		steps   []assertion.Entry
		visible string
		history []string // of b
	}{
		{"a list of what is gone does nothing yet", nil, "abcd", nil},
		{"an edition withdraws from its date", []assertion.Entry{x.second}, "acd", []string{withdrawn}},
		{"an undo of an edition reaches back to its date", []assertion.Entry{x.second, undoing(ann, x.second)}, "abcd",
			[]string{withdrawn, "shown from -40: an import was undone"}},
		{"an undo of added claims reaches back to their own time", []assertion.Entry{undoing(ann, x.added)}, "cd",
			[]string{"hidden from -100: an import was undone"}},
		{"an import restores from its date", []assertion.Entry{x.second, again}, "abcd", []string{withdrawn, "shown from -30: it was imported again"}},
		{"an import restores an undone claim from the start", []assertion.Entry{undoing(ann, x.added), again}, "bcd",
			[]string{"hidden from -100: an import was undone", "shown from -100: it was imported again"}},
		{"an undo of that import reaches back to its date", []assertion.Entry{x.second, again, undoing(ann, again)}, "acd",
			[]string{withdrawn, "shown from -30: it was imported again", "hidden from -30: an import was undone"}},
		{"an import does not restore what is shown", []assertion.Entry{again}, "abcd", nil},
		{"an undo of an edition does not restore twice", []assertion.Entry{x.second, again, undoing(ann, x.second)}, "abcd",
			[]string{withdrawn, "shown from -30: it was imported again"}},
		{"an edition does not withdraw twice", []assertion.Entry{x.second, goneAgain, importStep(ann, 4, assertion.ImportEdition, 20, goneAgain)}, "acd", []string{withdrawn}},
		{"what was retracted by hand outlasts an edition and its undo", []assertion.Entry{retracted, x.second, undoing(ann, x.second)}, "acd", []string{"hidden from -5: "}},
		{"what was retracted by hand outlasts an undo", []assertion.Entry{retracted, undoing(ann, x.added)}, "cd", []string{"hidden from -5: "}},
		{"what was retracted by hand after an edition is not restored", []assertion.Entry{x.second, retracted, again}, "acd", []string{withdrawn, "hidden from -5: "}},
		{"what was done by hand before an edition does not matter", []assertion.Entry{retracted, restored, x.second, again}, "abcd",
			[]string{"hidden from -5: ", "shown from -4: ", withdrawn, "shown from -30: it was imported again"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			v := x.ledger(t, c.steps...).viewAt(0)
			supersessions, err := v.Supersessions(x.b.ContentHash())
			succeed(t, err)
			var history []string
			for _, s := range supersessions {
				state := map[bool]string{true: "hidden", false: "shown"}[s.Entry.Type.Hides()]
				history = append(history, fmt.Sprintf("%s from %d: %s", state, int64(s.Entry.Timestamp)-shelfTime, s.Entry.Reason))
			}
			if visible := visibleSubjects(t, v); visible != c.visible || !slices.Equal(history, c.history) {
				t.Errorf("%s are visible, and the history is %q; want %s and %q", visible, history, c.visible, c.history)
			}
		})
	}
}

func TestAnUndoLeavesTheClaimsOfOthers(t *testing.T) {
	x := newImports()
	listsBobs := importStep(ann, 3, assertion.ImportAdded, 30, x.a, x.bobs)
	s := x.ledger(t, listsBobs, undoing(ann, listsBobs))
	expect(t, visibleSubjects(t, s.viewAt(0)), "bcd")
	expect(t, visibleSubjects(t, s.viewAt(8)), "abcd")
	expect(t, logIndexes(s.viewAt(8).Supersessions(x.a.ContentHash())), "[]")
}

func visibleSubjects(t *testing.T, v *View) string {
	t.Helper()
	claims, _, err := v.Page(assertion.Filter{}, "", 100)
	succeed(t, err)
	var subjects []string
	for _, c := range claims {
		subjects = append(subjects, c.Subject)
	}
	slices.Sort(subjects)
	return strings.Join(subjects, "")
}

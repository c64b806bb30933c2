package index

import (
	"reflect"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
)

// revokedSigner loses its key at log index 10 of ruleKeys.
const revokedSigner = 3

func commitOf(index uint64) assertion.Commit {
	return assertion.Commit{Position: assertion.Position{Index: index}}
}

// ruleKeys is a history in which Ann has a successor, and revokedSigner is revoked.
func ruleKeys() *assertion.KeyHistory {
	return assertion.NewKeyHistory([]recordedEntry{
		{Entry: annsSuccession(), Commit: commitOf(1)},
		{Entry: &assertion.Revocation{AgentID: agentNumber(revokedSigner)}, Commit: commitOf(10)},
	})
}

// stepAt is a step of the import {1}.
func stepAt(index uint64, signer int, action assertion.ImportAction) *recordedStep {
	return &recordedStep{Entry: importStep(signer, 1, action, 0), Commit: commitOf(index)}
}

func authorized(step *recordedStep) *recordedStep {
	step.Authority = "ops"
	return step
}

// editionAt is an edition of the import {2}.
func editionAt(index uint64, signer int, team string) *activeEdition {
	return &activeEdition{at: commitOf(index).Position, id: assertion.Hash{2}, agent: agentNumber(signer), team: team}
}

func takeoverAt(index uint64, signer int) *activeEdition {
	e := editionAt(index, signer, "")
	e.takeover = e.at
	return e
}

func TestMayName(t *testing.T) {
	edition, undo := importStep(ann, 1, assertion.ImportEdition, 0), importStep(ann, 1, assertion.ImportUndo, 0)
	gone := stepAt(5, ann, assertion.ImportGone)
	for _, c := range []struct {
		name  string
		by    *assertion.ImportStep
		named *recordedStep
		want  bool
	}{
		{"an edition names what is gone", edition, gone, true},
		{"an edition names what was added", edition, stepAt(5, ann, assertion.ImportAdded), false},
		{"from another import", importStep(ann, 2, assertion.ImportEdition, 0), gone, false},
		{"from another source", onOtherSource(importStep(ann, 1, assertion.ImportEdition, 0)), gone, false},
		{"an undo names an edition", undo, stepAt(5, ann, assertion.ImportEdition), true},
		{"an undo names what is gone", undo, gone, false},
		{"an undo names an undo", undo, stepAt(5, ann, assertion.ImportUndo), false},
		{"a step from before its key was revoked", undo, stepAt(9, revokedSigner, assertion.ImportAdded), true},
		{"a void step", undo, stepAt(11, revokedSigner, assertion.ImportAdded), false},
	} {
		if got := mayName(c.by, *c.named, ruleKeys()); got != c.want {
			t.Errorf("%s: got %t", c.name, got)
		}
	}
}

func TestMayUndo(t *testing.T) {
	anns := stepTarget{step: stepAt(5, ann, assertion.ImportAdded)}
	sameImport := editionAt(6, ann, "")
	sameImport.id = anns.step.Entry.Import

	for _, c := range []struct {
		name   string
		signer int
		target stepTarget
		active []*activeEdition
		want   cluster.Outcome
	}{
		{"one's own step", ann, anns, nil, cluster.Created},
		{"a step of one's earlier key", annsSuccessor, anns, nil, cluster.Created},
		{"a step of one's later key", ann, stepTarget{step: stepAt(5, annsSuccessor, assertion.ImportAdded)}, nil, cluster.NotOwner},
		{"another signer's step", bob, anns, nil, cluster.NotOwner},
		{"no step", ann, stepTarget{alreadyNamed: true}, nil, cluster.TargetNotFound},
		{"a step that is undone", bob, stepTarget{anns.step, true}, nil, cluster.Exists},
		{"after an edition", ann, anns, []*activeEdition{editionAt(4, ann, "")}, cluster.Created},
		{"before an edition of the same import", ann, anns, []*activeEdition{sameImport}, cluster.Created},
		{"before another signer's edition", ann, anns, []*activeEdition{editionAt(6, bob, "")}, cluster.Created},
		{"before one's next edition", ann, anns, []*activeEdition{editionAt(6, annsSuccessor, "")}, cluster.Outdated},
		{"before a takeover, which no administrator overrules", bob, anns, []*activeEdition{takeoverAt(6, bob)}, cluster.Outdated},
	} {
		if got := mayUndo(agentNumber(c.signer), c.target, c.active, ruleKeys()); got != c.want {
			t.Errorf("%s: got %v, want %v", c.name, got, c.want)
		}
	}
}

func TestMayMakeEdition(t *testing.T) {
	anns, bobs := stepTarget{step: stepAt(5, ann, assertion.ImportGone)}, stepTarget{step: stepAt(6, bob, assertion.ImportGone)}
	for _, c := range []struct {
		name      string
		signer    int
		hashes    []assertion.Hash
		lists     []stepTarget
		preceding *activeEdition
		want      cluster.Outcome
	}{
		{"the first", bob, nil, nil, nil, cluster.Created},
		{"the next, with a rotated key", annsSuccessor, []assertion.Hash{{1}}, []stepTarget{anns}, editionAt(2, ann, ""), cluster.Created},
		{"after another signer's", bob, []assertion.Hash{{2}}, []stepTarget{bobs}, editionAt(2, ann, ""), cluster.NotOwner},
		{"with another signer's list", ann, []assertion.Hash{{2}, {1}}, []stepTarget{bobs, anns}, nil, cluster.NotOwner},
		{"with that and a missing list", ann, []assertion.Hash{{2}, {3}}, []stepTarget{bobs, {}}, nil, cluster.TargetNotFound},
		{"with a used list", ann, []assertion.Hash{{1}}, []stepTarget{{anns.step, true}}, nil, cluster.TargetNotFound},
		{"with one list twice", ann, []assertion.Hash{{1}, {1}}, []stepTarget{anns, anns}, nil, cluster.TargetNotFound},
	} {
		edition := &assertion.ImportStep{AgentID: agentNumber(c.signer), Hashes: c.hashes}
		if got := mayMakeEdition(edition, c.lists, c.preceding, ruleKeys()); got != c.want {
			t.Errorf("%s: got %v, want %v", c.name, got, c.want)
		}
	}
}

func TestMayJoinImport(t *testing.T) {
	anns := importStep(ann, 1, assertion.ImportAdded, 0)
	for _, c := range []struct {
		name     string
		signer   int
		progress importProgress
		want     bool
	}{
		{"a new source", bob, importProgress{}, true},
		{"a new source after the end", ann, importProgress{ended: true}, false},
		{"one's own source", annsSuccessor, importProgress{earlier: anns}, true},
		{"another signer's source", bob, importProgress{earlier: anns}, false},
	} {
		if got := mayJoinImport(agentNumber(c.signer), c.progress, ruleKeys()); got != c.want {
			t.Errorf("%s: got %t", c.name, got)
		}
	}
}

func TestPrecedingEdition(t *testing.T) {
	step := &assertion.ImportStep{AgentID: agentNumber(annsSuccessor), Team: "a/"}
	ofTeam, ownLater := editionAt(5, bob, "a/"), editionAt(6, ann, "")
	for _, c := range []struct {
		name   string
		active []*activeEdition
		want   *activeEdition
	}{
		{"another signer's in another line", []*activeEdition{editionAt(6, bob, "")}, nil},
		{"one's own earlier one in another line", []*activeEdition{editionAt(4, ann, ""), ofTeam}, ofTeam},
		{"one's own later one in another line", []*activeEdition{ownLater, ofTeam}, ownLater},
	} {
		if got := precedingEdition(step, c.active, ruleKeys()); got != c.want {
			t.Errorf("%s: got %+v, want %+v", c.name, got, c.want)
		}
	}
}

func TestTakeoverRules(t *testing.T) {
	for _, c := range []struct {
		name      string
		edition   *recordedStep
		preceding *activeEdition
		last      uint64
		fromAnn   bool
	}{
		{"a first edition", stepAt(5, bob, assertion.ImportEdition), nil, 0, false},
		{"an edition after a takeover", stepAt(5, bob, assertion.ImportEdition), takeoverAt(3, bob), 3, false},
		{"a takeover by Bob", authorized(stepAt(5, bob, assertion.ImportEdition)), takeoverAt(3, ann), 5, true},
		{"a takeover by Ann", authorized(stepAt(5, ann, assertion.ImportEdition)), nil, 5, false},
	} {
		last, fromAnn := lastTakeover(*c.edition, c.preceding), takesOver(*c.edition, agentNumber(ann), ruleKeys())
		if last.Index != c.last || fromAnn != c.fromAnn {
			t.Errorf("%s: got %d and %t, want %d and %t", c.name, last.Index, fromAnn, c.last, c.fromAnn)
		}
	}

	if takesOver(*authorized(stepAt(5, bob, assertion.ImportUndo)), agentNumber(ann), nil) {
		t.Error("an administrator's undo takes the source over")
	}
}

func TestOwnsListedClaim(t *testing.T) {
	const stranger = 4
	claim := &assertion.Claim{Commit: commitOf(3), SignatureCommits: []assertion.Commit{commitOf(3), commitOf(4)}}
	claim.Signatures = []assertion.Signature{{AgentID: agentNumber(ann)}, {AgentID: agentNumber(bob)}}
	by := func(signer int) *recordedStep { return stepAt(9, signer, assertion.ImportGone) }

	for _, c := range []struct {
		name      string
		step      *recordedStep
		preceding *activeEdition
		want      bool
	}{
		{"its first signer", by(ann), nil, true},
		{"an administrator", authorized(by(stranger)), nil, true},
		{"a co-signer", by(bob), editionAt(5, bob, ""), false},
		{"a co-signer who took the source over since", by(bob), takeoverAt(5, bob), true},
		{"a co-signer who took it over before", by(bob), takeoverAt(2, bob), false},
		{"a co-signer after another's takeover", by(bob), takeoverAt(5, stranger), false},
		{"a new owner who has not signed it", by(stranger), takeoverAt(5, stranger), false},
	} {
		if got := ownsListedClaim(*c.step, claim, c.preceding); got != c.want {
			t.Errorf("%s: got %t", c.name, got)
		}
	}
}

func TestNextVisibility(t *testing.T) {
	const added, restored, edition, undo = assertion.ImportAdded, assertion.ImportRestored, assertion.ImportEdition, assertion.ImportUndo
	const stated, changed, now = 100, 200, shelfTime
	at := newSeq(commitOf(9).Position)
	hidden := func(from uint64) *visibilityChange { return &visibilityChange{at: at, hides: true, from: from} }
	shown := func(from uint64) *visibilityChange { return &visibilityChange{at: at, from: from} }

	for _, c := range []struct {
		name           string
		action, undone assertion.ImportAction
		superseded     bool
		last, want     *visibilityChange
	}{
		{"an edition withdraws from its date", edition, "", false, nil, hidden(now)},
		{"it does not withdraw twice", edition, "", true, hidden(changed), nil},
		{"an import restores from its date", restored, "", true, hidden(changed), shown(now)},
		{"it restores from the start what never counted", restored, "", true, hidden(stated), shown(stated)},
		{"it does not restore twice", restored, "", false, shown(changed), nil},
		{"it leaves what was retracted by hand", restored, "", true, nil, nil},
		{"undoing an edition reaches back to its date", undo, edition, true, hidden(changed), shown(changed)},
		{"undoing a restore reaches back to its date", undo, restored, false, shown(changed), hidden(changed)},
		{"unless the claim was restored by hand since", undo, restored, false, nil, hidden(stated)},
		{"undoing an addition reaches back to the claim's date", undo, added, false, shown(changed), hidden(stated)},
	} {
		claim := &assertion.Claim{Assertion: assertion.Assertion{Timestamp: stated}, Superseded: c.superseded}
		if got := nextVisibility(*stepAt(9, ann, c.action), c.undone, claim, c.last); !reflect.DeepEqual(got, c.want) {
			t.Errorf("%s: got %+v, want %+v", c.name, got, c.want)
		}
	}
}

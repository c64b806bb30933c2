package index

import (
	"slices"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
)

// The rules of imports and editions. They are functions of a step and of what was loaded for it, and cannot fail.
// Every node applies them to the log, so changing one needs a new cluster version. import_writes.go has an example.

// activeEdition is what writes need to know of an edition that is not undone.
type activeEdition struct {
	at    assertion.Position
	id    assertion.Hash // of its import
	agent assertion.AgentID
	team  string
	// takeover is where an administrator last gave the source to the agent, or zero.
	takeover assertion.Position
}

// restsOn reports whether an edition was compared with the claims of a step. Undoing that step would then leave
// the edition incomplete.
func (e *activeEdition) restsOn(step *recordedStep, keys *assertion.KeyHistory) bool {
	return e.id != step.Entry.Import &&
		(step.Commit.Compare(e.takeover) < 0 || step.Commit.Compare(e.at) < 0 && keys.Inherits(e.agent, step.Entry.AgentID))
}

// inherits reports whether a signer owns a claim because it has taken over the claim's source. That matters for
// the claims that stay exactly the same, of which the new signer is only a co-signer.
func (e *activeEdition) inherits(signer assertion.AgentID, c *assertion.Claim) bool {
	return e != nil && c.Keys.Inherits(signer, e.agent) && c.Commit.Compare(e.takeover) < 0 && c.HasVoice(signer)
}

// precedingEdition returns the active edition that a step follows, or nil. That is the latest of its line, unless its
// signer has made a later one with an API key of a wider or narrower scope.
func precedingEdition(step *assertion.ImportStep, active []*activeEdition, keys *assertion.KeyHistory) *activeEdition {
	var latest *activeEdition
	for _, e := range active {
		if e.team != step.Team && !keys.Inherits(step.AgentID, e.agent) {
			continue
		}
		if latest == nil || e.at.Compare(latest.at) > 0 {
			latest = e
		}
	}
	return latest
}

// lastTakeover returns where an administrator last gave the source of a new edition to its signer, or zero.
func lastTakeover(edition recordedStep, preceding *activeEdition) assertion.Position {
	switch {
	case edition.Authority != "":
		return edition.Commit.Position
	case preceding != nil:
		return preceding.takeover
	}
	return assertion.Position{}
}

// takesOver reports whether a step is an edition with which an administrator took a source from an agent.
func takesOver(step recordedStep, from assertion.AgentID, keys *assertion.KeyHistory) bool {
	return step.Entry.Action == assertion.ImportEdition && step.Authority != "" && !keys.Inherits(from, step.Entry.AgentID)
}

// mayName reports whether an edition or an undo may name a step. Both stay within their import and source. An edition
// names lists of what is gone, and an undo names any other step except an undo.
func mayName(by *assertion.ImportStep, named recordedStep, keys *assertion.KeyHistory) bool {
	step := named.Entry
	if step.Import != by.Import || step.Source != by.Source || keys.Voids(step, named.Commit.Position) {
		return false
	}
	if by.Action == assertion.ImportEdition {
		return step.Action == assertion.ImportGone
	}
	return step.Action != assertion.ImportGone && step.Action != assertion.ImportUndo
}

// stepTarget is what one hash of an edition or an undo stands for.
type stepTarget struct {
	// step is nil if no step that may be named has the hash.
	step *recordedStep
	// alreadyNamed says that another edition or undo names it.
	alreadyNamed bool
}

// mayMakeEdition lets only the signer of a team's edition make its next one, and only from lists of its own that no
// edition has used. There is one list for each hash of the edition.
func mayMakeEdition(edition *assertion.ImportStep, lists []stepTarget, preceding *activeEdition, keys *assertion.KeyHistory) cluster.Outcome {
	owns := preceding == nil || keys.Inherits(edition.AgentID, preceding.agent)
	for i, list := range lists {
		repeated := slices.Contains(edition.Hashes[:i], edition.Hashes[i])
		if list.step == nil || list.alreadyNamed || repeated {
			return cluster.TargetNotFound
		}
		owns = owns && keys.Inherits(edition.AgentID, list.step.Entry.AgentID)
	}

	if !owns {
		return cluster.NotOwner
	}
	return cluster.Created
}

// mayUndo lets only the signer of a step undo it, and only while none of the active editions rests on it.
func mayUndo(signer assertion.AgentID, target stepTarget, active []*activeEdition, keys *assertion.KeyHistory) cluster.Outcome {
	switch {
	case target.step == nil:
		return cluster.TargetNotFound
	case target.alreadyNamed:
		return cluster.Exists
	case slices.ContainsFunc(active, func(e *activeEdition) bool { return e.restsOn(target.step, keys) }):
		return cluster.Outdated
	case !keys.Inherits(signer, target.step.Entry.AgentID):
		return cluster.NotOwner
	}
	return cluster.Created
}

// importProgress is how far an import has come when a step on one of its sources arrives.
type importProgress struct {
	// earlier is the import's latest step on that source, or nil.
	earlier *assertion.ImportStep
	// ended says that the import has its last step. It is loaded only if earlier is nil.
	ended bool
}

// mayJoinImport refuses a step that adds to what another signer has imported on a source, or that adds a source to an
// import that has ended. Its claims would be approved and undone with that import.
func mayJoinImport(signer assertion.AgentID, progress importProgress, keys *assertion.KeyHistory) bool {
	if progress.earlier != nil {
		return keys.Inherits(signer, progress.earlier.AgentID)
	}
	return !progress.ended
}

// ownsListedClaim reports whether a step may withdraw and restore a claim that it lists.
func ownsListedClaim(step recordedStep, c *assertion.Claim, preceding *activeEdition) bool {
	signer := step.Entry.AgentID
	return step.Authority != "" || c.Owner(signer) || preceding.inherits(signer, c)
}

// nextVisibility returns how a step withdraws or restores a claim, or nil if it leaves the claim as it is. If the step
// is an undo, undone is the action that it reverses. last is the claim's latest change by an import. It is nil if there
// is none or if a supersession has come since, so a claim that was retracted by hand stays retracted.
func nextVisibility(step recordedStep, undone assertion.ImportAction, c *assertion.Claim, last *visibilityChange) *visibilityChange {
	e, at := step.Entry, newSeq(step.Commit.Position)

	if e.Action == assertion.ImportRestored || undone == assertion.ImportEdition {
		switch {
		case last == nil || !last.hides:
			return nil
		case e.Action == assertion.ImportRestored && last.from > c.Timestamp: // it was missing for a while
			return &visibilityChange{at: at, from: e.Timestamp}
		}
		return &visibilityChange{at: at, from: last.from}
	}

	switch {
	case c.Superseded:
		return nil
	case e.Action == assertion.ImportEdition:
		return &visibilityChange{at: at, hides: true, from: e.Timestamp}
	case undone == assertion.ImportRestored && last != nil:
		return &visibilityChange{at: at, hides: true, from: last.from}
	}
	return &visibilityChange{at: at, hides: true, from: c.Timestamp}
}

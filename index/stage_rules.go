package index

import (
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
)

// The rules of stages. Like those in import_rules.go, they read nothing and cannot fail. stage.go has an example.

// firstStageState is the state in which a record begins a stage, or a plain import. A stage cannot have the id of an
// import that has steps already.
func firstStageState(staged, hasSteps bool) cluster.StageState {
	switch {
	case !staged:
		return cluster.Unstaged
	case hasSteps:
		return cluster.Discarded
	}
	return cluster.Open
}

// mayAddRecord lets only its holder add to an open stage, or to a plain import.
func mayAddRecord(s *cluster.Stage, m assertion.Membership) bool {
	if s.Holder != m.Holder {
		return false
	}
	if m.Staged {
		return s.State == cluster.Open
	}
	return s.State == cluster.Unstaged
}

// nextStageState returns the state of a stage after a request, and whether the request is allowed. The stage must be
// open, and anyone but its holder can only discard it.
func nextStageState(s *cluster.Stage, p *assertion.Publication) (next cluster.StageState, allowed bool) {
	switch {
	case s.State != cluster.Open:
		return s.State, false
	case p.Action == assertion.Discard:
		return cluster.Discarded, true
	case s.Holder != p.Holder:
		return s.State, false
	case p.Action == assertion.NoteBases:
		return cluster.Open, true
	}
	return cluster.Publishing, true
}

// isDuplicate reports whether a record was not stored because it is there already, which is no refusal.
func isDuplicate(outcome cluster.Outcome) bool {
	return outcome == cluster.Exists || outcome == cluster.Held
}

// isOvertaken reports whether a source's current edition is not the one that a file was compared with, so that the
// staged changes would be wrong. team is the subject prefix of the importer's API key. If the importer saw no edition
// (compared is zero), only an edition within that prefix is a conflict: one that covers a broader prefix may have been
// hidden from the importer.
func isOvertaken(current assertion.Editions, compared assertion.Hash, team string) bool {
	newest, own := current.For(team)
	if compared.IsZero() {
		return own
	}
	return newest == nil || newest.Entry.Hash() != compared
}

// needsBackdating reports whether a revocation takes effect too late to void what its key has signed in a publication.
// firstSlice is the log index at which that began to store records, or 0. A revocation that lists what it voids is
// taken at its word.
func needsBackdating(v *assertion.Revocation, firstSlice uint64, keys *assertion.KeyHistory) bool {
	return firstSlice != 0 && v.Voids == nil && keys.BanOf(v.AgentID).After.Index >= firstSlice
}

// belongsToLoad reports whether a published record is listed under its stage and job. Aliases, descriptions and
// editions are, so that a later load or an undo finds them.
func belongsToLoad(e assertion.Entry) bool {
	if step, ok := e.(*assertion.ImportStep); ok {
		return step.Action == assertion.ImportEdition
	}
	return e.Kind() != assertion.KindAssertion
}

// staysWithJob reports whether a job still owns its record after a later one was written by hand. It does after an
// edition, and after a description that changes only the standing rules.
func staysWithJob(own, byHand assertion.Entry) bool {
	if own.Kind() == assertion.KindPredicate {
		return saysSame(byHand, own, false)
	}
	return own.Kind() == assertion.KindImportStep
}

// saysSame reports whether two entries say the same, with or without regard to standing rules.
func saysSame(a, b assertion.Entry, rules bool) bool {
	encode := func(e assertion.Entry) string {
		if p, ok := e.(*assertion.Schema); ok {
			p = p.InForce()
			if !rules {
				p.Prefer, p.Lens = nil, ""
			}
			e = p
		}
		record, _ := e.MarshalBinary() // never fails
		return string(record)
	}
	return encode(a) == encode(b)
}

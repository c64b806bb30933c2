package effects

import (
	"slices"

	"github.com/stemedb/stemedb/assertion"
)

// Aspect is a set of ways in which a record can change what is read.
type Aspect uint16

// The aspects.
const (
	Claims    Aspect = 1 << iota // a single claim comes, goes or gains a signer
	Sources                      // many claims of a source go or come back
	Editions                     // claims come to belong to an edition, or get a new date or position
	Imports                      // claims become imported ones or cease to be, which decides whether hearsay fades
	Keys                         // signatures become void, or count for another key
	Names                        // subjects or values are joined or parted, or a predicate is described
	Decisions                    // a question is settled or reopened
	Opinions                     // there is a vote or an epoch, which only some lenses read
	Titles                       // a source is described
	Trust                        // the trust in agents changes, or what it is computed from
	Erasures                     // content goes from the present and from the past
	Dated                        // the change also shows in reads with as_of, from its Date on

	// Answers are the aspects that an answer of the default lens depends on, apart from erasures.
	Answers = Claims | Sources | Editions | Imports | Keys | Names | Decisions
)

// aspects has a row for every kind of record.
var aspects = map[assertion.Kind]Aspect{
	assertion.KindAssertion:    Claims,
	assertion.KindCosignature:  Claims,
	assertion.KindDecision:     Claims,
	assertion.KindSupersession: Claims | Dated,
	assertion.KindTombstone:    Claims | Opinions | Dated,
	assertion.KindSourceStatus: Sources,
	assertion.KindImportStep:   Sources | Editions | Imports | Dated,
	assertion.KindSuccession:   Keys,
	assertion.KindRevocation:   Keys,
	assertion.KindAlias:        Names,
	assertion.KindPredicate:    Names,
	assertion.KindSettlement:   Decisions | Dated,
	assertion.KindVote:         Opinions | Dated,
	assertion.KindEpoch:        Opinions | Dated,
	assertion.KindSource:       Titles,
	assertion.KindEndorsement:  Trust,
	assertion.KindLabel:        Trust,
	assertion.KindSeeds:        Trust,
	assertion.KindTrust:        Trust,
	assertion.KindTruth:        Trust,
	assertion.KindErasure:      Erasures,
	assertion.KindNodeKey:      0,
	assertion.KindClock:        0,
	assertion.KindAPIKey:       0,
	assertion.KindSignOut:      0,
	assertion.KindAct:          0,
	assertion.KindHorizon:      0,
}

func (a Aspect) includes(k assertion.Kind) bool {
	known, ok := aspects[k]
	return !ok || known&a != 0
}

// Kinds returns the kinds of records that may change one of the aspects.
func (a Aspect) Kinds() []assertion.Kind {
	return slices.DeleteFunc(assertion.RecordKinds(), func(k assertion.Kind) bool { return !a.includes(k) })
}

// ChangedBy reports whether an entry may change one of the aspects.
func (a Aspect) ChangedBy(e assertion.Entry) bool {
	if step, ok := e.(*assertion.ImportStep); ok && OnlyLists(step) {
		return a&Imports != 0 && step.Action != assertion.ImportGone
	}
	return a.includes(e.Kind())
}

// OnlyLists reports whether a step lists claims without withdrawing or restoring any. An undo or an edition
// that names the step may do that.
func OnlyLists(step *assertion.ImportStep) bool {
	return step.Action == assertion.ImportAdded || step.Action == assertion.ImportRepeated || step.Action == assertion.ImportGone
}

// Date is the time from which a Dated event counts in reads with as_of.
func Date(e *assertion.Event) uint64 {
	switch entry := e.Entry.(type) {
	case *assertion.Supersession:
		return entry.Timestamp
	case *assertion.Epoch:
		return entry.Timestamp
	case *assertion.ImportStep:
		return entry.Timestamp
	case *assertion.Vote:
		return entry.Timestamp
	case *assertion.Tombstone:
		return entry.Timestamp
	}
	return e.Commit.At
}

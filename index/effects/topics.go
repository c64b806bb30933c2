package effects

import (
	"iter"

	"github.com/stemedb/stemedb/assertion"
)

// Topic is something that answers depend on, and that entries name: a claim or a source by its hash, a question, or a
// predicate without a subject. The zero Topic is one that every answer depends on.
//
// Where Changes goes from an entry to its questions, which may be millions, topics let a reader of a few questions
// pick out their entries without reading anything else.
type Topic struct {
	Hash assertion.Hash
	assertion.Question
}

// Topics yields what an entry is about. It is not for claims and aliases, which the index finds by their names.
func Topics(entry assertion.Entry) iter.Seq[Topic] {
	return func(yield func(Topic) bool) {
		switch e := entry.(type) {
		case *assertion.Cosignature:
			yield(Topic{Hash: e.Hash})
		case *assertion.Supersession:
			yield(Topic{Hash: e.Superseded})
		case *assertion.QuarantineReview:
			yield(Topic{Hash: e.Claim})
		case *assertion.Vote:
			yield(Topic{Hash: e.AssertionHash})
		case *assertion.SourceStatus:
			yield(Topic{Hash: e.Source})
		case *assertion.Settlement:
			yield(Topic{Question: assertion.Question{Subject: e.Subject, Predicate: e.Predicate}})
		case *assertion.Tombstone:
			tombstoneTopics(e, yield)
		case *assertion.ImportStep:
			stepTopics(e, yield)
		case *assertion.Schema:
			schemaTopics(e, yield)
		default:
			yield(Topic{})
		}
	}
}

func tombstoneTopics(t *assertion.Tombstone, yield func(Topic) bool) {
	if standIn := t.StandIn(); standIn != nil {
		Topics(standIn)(yield)
		return
	}
	yield(Topic{Hash: t.Hash})
}

// NamesSteps reports whether the hashes of a step are those of other steps, and not of claims.
func NamesSteps(step *assertion.ImportStep) bool {
	return step.Action == assertion.ImportEdition || step.Action == assertion.ImportUndo
}

func stepTopics(step *assertion.ImportStep, yield func(Topic) bool) {
	if NamesSteps(step) {
		yield(Topic{Hash: step.Source})
		return
	}

	for _, claim := range step.Hashes {
		if !yield(Topic{Hash: claim}) {
			return
		}
	}
}

func schemaTopics(schema *assertion.Schema, yield func(Topic) bool) {
	for _, name := range schema.Names() {
		if !yield(Topic{Question: assertion.Question{Predicate: name}}) {
			return
		}
	}
}

package indextest

import (
	"slices"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
)

// Staged wraps entries so that writing them adds them to a stage.
func Staged(stage assertion.Hash, entries ...assertion.Entry) (staged []assertion.Entry) {
	for _, e := range entries {
		staged = append(staged, &assertion.Admitted{Entry: e, Admission: assertion.Admission{Member: &assertion.Membership{Import: stage, Staged: true}}})
	}
	return staged
}

// Publishing is the entry that publishes a stage.
func Publishing(stage assertion.Hash, bases ...assertion.Basis) *assertion.Publication {
	return &assertion.Publication{Stage: stage, Action: assertion.Publish, Bases: bases}
}

// Edition returns the records of an edition that adds some claims and withdraws others, in the order in
// which they are stored. The agent "owner" signs its steps, of which the edition itself is the last.
func Edition(id, source assertion.Hash, date uint64, added, gone []*assertion.Assertion) (records []assertion.Entry) {
	step := func(action assertion.ImportAction, claims []*assertion.Assertion, named ...assertion.Hash) *assertion.ImportStep {
		s := &assertion.ImportStep{Import: id, Source: source, Action: action, Timestamp: date, Hashes: named}
		for _, a := range claims {
			s.Hashes = append(s.Hashes, a.ContentHash())
		}
		s.Sign(claimtest.Key("owner"))
		records = append(records, s)
		return s
	}
	for _, a := range added {
		records = append(records, a)
	}
	step(assertion.ImportAdded, added)
	var lists []assertion.Hash
	for some := range slices.Chunk(gone, len(gone)/2+1) {
		lists = append(lists, step(assertion.ImportGone, some).Hash())
	}
	step(assertion.ImportEdition, nil, lists...)
	return records
}

// Undos returns the steps that undo those among some records.
func Undos(records []assertion.Entry, at uint64) (undos []assertion.Entry) {
	for _, e := range records {
		if s, ok := e.(*assertion.ImportStep); ok && s.Action != assertion.ImportGone {
			undo := &assertion.ImportStep{Import: s.Import, Source: s.Source, Action: assertion.ImportUndo, Timestamp: at, Hashes: []assertion.Hash{s.Hash()}}
			undo.Sign(claimtest.Key("owner"))
			undos = append(undos, undo)
		}
	}
	return undos
}

package querytest

import (
	"fmt"

	"github.com/zeebo/blake3"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
)

// Importing is a step by the agent "owner" that lists one of its claims as added. It is changed by edits before it is signed.
func Importing(a *assertion.Assertion, edits ...func(*assertion.ImportStep)) *assertion.ImportStep {
	step := &assertion.ImportStep{Import: a.ContentHash(), Source: a.SourceHash, Action: assertion.ImportAdded, Hashes: []assertion.Hash{a.ContentHash()}, Timestamp: Now}
	for _, edit := range edits {
		edit(step)
	}
	step.Sign(claimtest.Key("owner"))
	return step
}

// ImportChanges returns two claims on the rent of a loft, of which the older one has faded. Each of the
// steps then changes whether that is imported, and withdraws neither, since their signer has only
// co-signed it. While it is imported, the rent is tied.
func ImportChanges() (claims, steps []assertion.Entry) {
	hearsay, importer := func(a *assertion.Assertion) { a.SourceClass = assertion.Anecdotal }, claimtest.Key("importer")
	old := Rent("loft", 700, "forum", Now-1e8, hearsay)
	cosigned := *old
	cosigned.Signatures = nil
	cosigned.Sign(importer, Now)
	first, second, undo := Importing(old), Importing(old), Importing(old)
	second.Import[0]++
	first.Sign(importer)
	second.Sign(importer)
	undo.Action, undo.Hashes = assertion.ImportUndo, []assertion.Hash{first.Hash()}
	undo.Sign(importer)
	revocation := &assertion.Admitted{Entry: &assertion.Revocation{AgentID: second.AgentID, After: new(assertion.LogPoint)}, Admission: assertion.Admission{Authority: "admin"}}
	return []assertion.Entry{old, &cosigned, Rent("loft", 800, "chat", Now, hearsay)}, []assertion.Entry{first, undo, second, revocation}
}

// Edition is an edition of a source by the agent "owner", changed by edits before it is signed.
func Edition(source string, date uint64, edits ...func(*assertion.ImportStep)) *assertion.ImportStep {
	step := &assertion.ImportStep{Import: blake3.Sum256(fmt.Append(nil, source, date)), Source: blake3.Sum256([]byte(source)),
		Action: assertion.ImportEdition, Timestamp: date}
	for _, edit := range edits {
		edit(step)
	}
	step.Sign(claimtest.Key("owner"))
	return step
}

// Undo reverses a step of the agent "owner".
func Undo(step *assertion.ImportStep) *assertion.ImportStep {
	undo := &assertion.ImportStep{Import: step.Import, Source: step.Source, Action: assertion.ImportUndo, Hashes: []assertion.Hash{step.Hash()}, Timestamp: Now}
	undo.Sign(claimtest.Key("owner"))
	return undo
}

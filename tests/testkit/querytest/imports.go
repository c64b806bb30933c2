package querytest

import (
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
)

// Importing is a step by the agent "importer" that lists no claims, and makes the source of a claim an
// imported one. It is changed by edits before it is signed.
func Importing(a *assertion.Assertion, edits ...func(*assertion.ImportStep)) *assertion.ImportStep {
	step := &assertion.ImportStep{Import: a.ContentHash(), Source: a.SourceHash, Action: assertion.ImportAdded, Timestamp: Now}
	for _, edit := range edits {
		edit(step)
	}
	step.Sign(claimtest.Key("importer"))
	return step
}

// ImportTurns returns two claims on the rent of a loft, of which the older one has faded. Each of the
// turns then changes whether its source is imported, and names neither of the claims. While it is, the
// rent is tied.
func ImportTurns() (claims, turns []assertion.Entry) {
	hearsay := func(a *assertion.Assertion) { a.SourceClass = assertion.Anecdotal }
	old := Rent("loft", 700, "forum", Now-1e8, hearsay)
	first, second := Importing(old), Importing(old, func(step *assertion.ImportStep) { step.Import[0]++ })
	undo := Importing(old, func(step *assertion.ImportStep) {
		step.Action, step.Hashes = assertion.ImportUndo, []assertion.Hash{first.Hash()}
	})
	revocation := &assertion.Admitted{Entry: &assertion.Revocation{AgentID: second.AgentID, After: new(assertion.LogPoint)}, Admission: assertion.Admission{Authority: "admin"}}
	return []assertion.Entry{old, Rent("loft", 800, "chat", Now, hearsay)}, []assertion.Entry{first, undo, second, revocation}
}

package exports

import (
	"path/filepath"
	"testing"

	"github.com/stemedb/stemedb/assertion"
)

// editionOf is one of the source of a subject's claims, and is named by its file in a transcript.
func editionOf(subject, file string) *assertion.ImportStep {
	return signed(&assertion.ImportStep{Import: assertion.Hash{file[0]}, Source: claim(subject).SourceHash, Action: assertion.ImportEdition, File: file, Timestamp: 1})
}

func TestAnEditionIsSentBeforeTheLaterClaimsOfItsSource(t *testing.T) {
	checkScenarios(t, map[string]scenario{
		"between claims": {
			log:      logOf(claim("a"), editionOf("a", "may"), claim("aa"), editionOf("a", "june"), claim("aaa"), editionOf("a", "last")),
			requests: "claims a, steps may, claims aa, steps june, claims aaa, steps last", outcome: "6 created"},
		"a claim of another source need not wait": {
			log:      logOf(claim("a"), editionOf("a", "may"), claim("b")),
			requests: "claims a b, steps may", outcome: "3 created"},
		"it covers the claims of its own log entry": {
			log:      logOf().then(editionOf("a", "may"), claim("a")).then(claim("aa")),
			requests: "claims a, steps may, claims aa", outcome: "3 created"},
		"it keeps its place among retractions and decisions": {
			log:      logOf(claim("a"), retracts("a"), decides("a", "1"), editionOf("a", "may"), decides("b", "2"), claim("aa"), retracts("aa")),
			requests: "decisions, claims a, supersession a, decisions 1@3!, steps may, decisions 2@5!, claims aa, supersession aa", outcome: "7 created"},
	})
}

func TestAResumedImportKeepsAnEditionInItsPlace(t *testing.T) {
	o := SignedOptions{BatchSize: 3, StatePath: filepath.Join(t.TempDir(), "state")}
	log := logOf(claim("a"), editionOf("a", "may"), claim("aa"))
	scenario{log: log, replies: replies{"steps may": "down"}, requests: "claims a, steps may", outcome: "1 created, error: line 4"}.check(t, "first", o)
	scenario{log: log, requests: "steps may, claims aa", outcome: "1 skipped, 2 created"}.check(t, "second", o)
}

package exports

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/api/export"
	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

type replies = map[string]string

func TestDecisionsAreSentInTheOrderOfTheLog(t *testing.T) {
	status := &assertion.SourceStatus{Source: claim("a").SourceHash, Retracted: true, Reason: "forged"}
	checkScenarios(t, map[string]scenario{
		"among claims": {
			log:      logOf(claim("a"), decides("a", "1"), decides("b", "2"), claim("b"), claim("c"), decides("a", "3")),
			requests: "decisions, claims a, decisions 1@2 2@3!, claims b c, decisions 3@6!", outcome: "6 created"},
		"a claim of the same log entry challenges nothing": {
			log:      logOf().then(decides("a", "1"), claim("a"), decides("b", "2")).then(claim("b")),
			requests: "decisions, claims a, decisions 1@1! 2@1!, claims b", outcome: "4 created"},
		"a decision that lists its claims needs no retraction": {
			log:      logOf(claim("a"), retracts("a"), decides("a", "1"), reopens("a", "2"), claim("b")),
			requests: "decisions, claims a, decisions 1@3 2@4, claims b, supersession a", outcome: "5 created"},
		"one without a basis follows what hid claims": {
			log:      logOf(claim("a"), claim("b"), decides("b", "1"), retracts("a"), status, decidedEarlier("a", "2"), retracts("b"), decides("b", "3"), claim("c")),
			requests: "decisions, claims a b, decisions 1@3, supersession a, status, decisions 2@6! 3@8!, claims c, supersession b", outcome: "9 created"},
		"an erased retraction hides a claim too": {
			log:      logOf(claim("a"), assertion.TombstoneOf(retracts("a")), decidedEarlier("a", "1"), claim("b")),
			requests: "decisions, claims a, restore tombstone, decisions 1@3!, claims b", outcome: "4 created"},
		"it precedes what hid claims later": {
			log:      logOf(claim("a"), decidedEarlier("a", "1"), retracts("a")),
			requests: "decisions, claims a, decisions 1@2!, supersession a", outcome: "3 created"},
		"a status waits for a claim of its source": {
			log:      logOf(status, decidedEarlier("b", "1"), claim("a"), decidedEarlier("b", "2"), claim("aa")),
			requests: "decisions, decisions 1@2, claims a, status, decisions 2@4!, claims aa", outcome: "5 created"},
		"a void retraction hides nothing": {
			log:      logOf(claim("a"), retracts("a"), decidedEarlier("a", "1"), claim("b"), voiding(retracts("a").Hash())),
			requests: "restore, decisions, claims a, decisions 1@3!, claims b, supersession a, restore revocation/import", outcome: "5 created"},
	})
}

func TestOnlyTheLastDecisionOverrules(t *testing.T) {
	undone := logOf(decides("a", "1"), claim("a"), decides("a", "2"), decides("a", assertion.RestoredReason("1", "slip")))
	checkScenarios(t, map[string]scenario{
		"a reopening": {
			log:      logOf(decides("a", "1"), reopens("a", "2")),
			requests: "decisions, decisions 1@1 2@2", outcome: "2 created"},
		"an export of changes": {
			log: logOf(decides("a", "1"), decides("b", "2"), reopens("a", "3")), selection: export.Selection{Since: 2},
			requests: "decisions, decisions 1@1 2@2 3@3!", outcome: "3 created"},
		"an undo in the same history": {
			log:      undone,
			requests: "decisions, decisions 1@1, claims a, decisions 2@3 1 (restored: slip)@4!", outcome: "4 created"},
		"an undo in another history comes before the challenge": {
			log: undone, replies: replies{"restored 1@1": "diverged", "restored 2@3": "diverged"},
			requests: "decisions, decisions 1@1, decisions 1 (restored: slip)@4!, claims a, decisions 2@3", outcome: "2 created, 2 exist"},
		"unless an earlier export had the first decision": {
			log: undone, selection: export.Selection{Since: 1}, replies: replies{"restored 1@1": "diverged"},
			requests: "decisions, decisions 1@1, claims a, decisions 2@3 1 (restored: slip)@4!", outcome: "3 created, 1 exist"},
		"another history without an undo": {
			log: logOf(decides("a", "1"), claim("a"), decides("a", "2"), decides("a", "3")), replies: replies{"restored 1@1": "diverged"},
			requests: "decisions, decisions 1@1, claims a, decisions 2@3 3@4!", outcome: "3 created, 1 exist"},
	})
}

func TestRefusalsOfDecisions(t *testing.T) {
	log := logOf(decides("a", "1"), decides("b", "2"), claim("a"))
	checkScenarios(t, map[string]scenario{
		"of one": {log: log, replies: replies{"restored 2@2!": assertion.CodeInvalidField},
			requests: "decisions, decisions 1@1! 2@2!, claims a", outcome: "2 created, 1 refused, line 4"},
		"of a key without the role": {log: log, replies: replies{"decisions": v1.CodeForbidden, "decisions 1@1! 2@2!": v1.CodeForbidden},
			requests: "decisions, decisions 1@1! 2@2!, claims a", outcome: "1 created, 2 refused, line 3, line 4"},
		"by a node of version 0.4": {log: log, replies: replies{"decisions": v1.CodeUnsupportedMediaType},
			requests: "decisions", outcome: "error: ask whether the node can take the decisions of the export"},
		"by such a node behind a load balancer": {log: log, replies: replies{"decisions 1@1! 2@2!": v1.CodeUnsupportedMediaType},
			requests: "decisions, decisions 1@1! 2@2!", outcome: "error: send decisions"},
	})
}

func TestAResumedImportSendsEachHistoryFromItsBeginning(t *testing.T) {
	o := SignedOptions{BatchSize: 3, StatePath: filepath.Join(t.TempDir(), "state")}
	log := logOf(claim("a"), retracts("a"), decidedEarlier("a", "1"), claim("b"), decides("a", "2"))
	scenario{log: log, replies: replies{"decisions 2@5!": "down"},
		requests: "decisions, claims a, supersession a, decisions 1@3, claims b, decisions 2@5!", outcome: "4 created, error: send decisions"}.check(t, "first", o)
	scenario{log: log, requests: "decisions, decisions 1@3 2@5!", outcome: "3 skipped, 2 created"}.check(t, "second", o)
	scenario{log: log, requests: "decisions", outcome: "5 skipped"}.check(t, "third", o)
}

func TestNoHistoryIsTooLong(t *testing.T) {
	const length = 5000
	var log original
	var want []string
	for index := 1; index <= length/50; index++ {
		entry := make([]assertion.Entry, 50)
		for i := range entry {
			entry[i] = decides("a", fmt.Sprint(len(want)))
			want = append(want, fmt.Sprint(len(want), "@", index))
		}
		log = log.then(entry...)
	}
	to := new(script)
	outcome := outcomeOf(t, log.export(t, export.Selection{}), to, SignedOptions{BatchSize: 3})
	sent := strings.Fields(strings.ReplaceAll(strings.Join(to.requests, " "), "decisions", ""))
	if outcome != "5000 created" || strings.Join(sent, " ") != strings.Join(want, " ")+"!" {
		t.Errorf("%s, after %d decisions were sent", outcome, len(sent))
	}
}

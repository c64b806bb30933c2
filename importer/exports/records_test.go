package exports

import (
	"testing"

	"github.com/stemedb/stemedb/api/export"
	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
)

func TestEachKindGoesToItsRoute(t *testing.T) {
	log := logOf(
		&assertion.Schema{Name: "p", Values: assertion.ValuesMany},
		&assertion.Seeds{Agents: []assertion.AgentID{claimtest.Agent("ann")}},
		&assertion.Label{Subject: "a", Predicate: "p", Object: assertion.Boolean(true)},
		signed(&assertion.Endorsement{Endorsed: claimtest.Agent("ben"), Weight: 1, Timestamp: 1}),
		claim("a"), cosignature("a"), claim("b"), claim("c"),
		signed(&assertion.Vote{AssertionHash: hashOf("a"), Weight: 1, Timestamp: 1}),
		retracts("a"),
		&assertion.SourceStatus{Source: assertion.Hash{1}, Retracted: true, Reason: "forged"},
		&assertion.Alias{Name: "x", Canonical: "a"}, &assertion.Alias{Name: "y", Canonical: "a"},
		signed(&assertion.Epoch{Name: "spring", Timestamp: 1}),
		&assertion.Source{Hash: assertion.Hash{1}, Title: "atlas"},
		signed(&assertion.Revocation{AgentID: claimtest.Agent("ann"), Timestamp: 1}),
	)
	const upToClaims = "source, epoch, aliases x y, claims a a+ben b, claims c"
	const all = upToClaims + ", status, supersession a, vote, endorsement, label, seeds, predicate, revocation"
	checkScenarios(t, map[string]scenario{
		"new records": {log: log, requests: all, outcome: "16 created"},
		"other outcomes": {log: log, replies: replies{"source": "exists", "batched alias y": "exists", "claim a+ben": "cosigned", "claim b": "quarantined", "claim c": v1.CodeErased, "vote": v1.CodeErased},
			requests: all, outcome: "10 created, 2 exist, 1 cosigned, 1 quarantined, 2 refused, line 10, line 13"},
		"claims fail":  {log: log, replies: replies{"claims c": "down"}, requests: upToClaims, outcome: "7 created, error: lines 10 to 10"},
		"others fail":  {log: log, replies: replies{"status": "down"}, requests: upToClaims + ", status", outcome: "8 created, error: line 11"},
		"the last one": {log: log, replies: replies{"revocation": "down"}, requests: all, outcome: "15 created, error: line 2"},
		"a refused alias is sent again by itself": {log: logOf(&assertion.Alias{Name: "x", Canonical: "a"}), replies: replies{"batched alias x": v1.CodeQuotaExceeded},
			requests: "aliases x, alias x", outcome: "1 created"},
	})
}

func TestAClaimThatExpiryKeepsOutNeedsNoRetraction(t *testing.T) {
	log := logOf(claim("a"), retracts("a"))
	const requests = "claims a, supersession a"
	checkScenarios(t, map[string]scenario{
		"it is kept out": {log: log, replies: replies{"claim a": "expired", "supersession a": v1.CodeTargetNotFound}, requests: requests, outcome: "2 exist"},
		"it is missing":  {log: log, replies: replies{"supersession a": v1.CodeTargetNotFound}, requests: requests, outcome: "1 created, 1 refused, line 3"},
	})
}

func TestStepsThatOnlyListNewClaimsShareARequest(t *testing.T) {
	added := func(file string) *assertion.ImportStep { return step(file, 1, assertion.ImportAdded, 1) }
	var full original
	for _, file := range "abcdefg" {
		full = full.then(step(string(file), 1, assertion.ImportAdded, assertion.MaxStepClaims))
	}
	checkScenarios(t, map[string]scenario{
		"only those": {
			log:     logOf(added("a"), added("b"), step("c", 1, assertion.ImportGone, 1), step("d", 1, assertion.ImportEdition, 0), added("e"), step("f", 2, assertion.ImportAdded, 1)),
			replies: replies{"step b": "exists", "step c": "exists"}, requests: "steps a b, steps c, steps d, steps e, steps f", outcome: "4 created, 2 exist"},
		"with the same rights": {log: logOf(added("a"), byAdmin(added("b")), byAdmin(added("c"))), requests: "steps a, admin's steps b c", outcome: "3 created"},
		"up to a size":         {log: full, requests: "steps a b c d e f, steps g", outcome: "7 created"},
		"one is refused": {log: logOf(added("a"), added("b")), replies: replies{"steps a b": v1.CodeNotOwner, "steps b": v1.CodeNotOwner},
			requests: "steps a b, steps a, steps b", outcome: "1 created, 1 refused, line 3"},
		"a single one is refused": {log: logOf(added("a")), replies: replies{"steps a": v1.CodeNotOwner}, requests: "steps a", outcome: "1 refused, line 2"},
		"the request fails":       {log: logOf(added("a"), added("b")), replies: replies{"steps a b": "down"}, requests: "steps a b", outcome: "error: lines 2 to 3"},
	})
}

func TestTombstonesAreRestoredTogether(t *testing.T) {
	log := logOf(erasedClaim("a"), byAdmin(erasedClaim("b")), claim("c"))
	const restore = "restore tombstone tombstone/root"
	checkScenarios(t, map[string]scenario{
		"stored":           {log: log, replies: replies{"restored tombstone": "exists"}, requests: restore + ", claims c", outcome: "2 created, 1 exist"},
		"one is refused":   {log: log, replies: replies{"restored tombstone/root": v1.CodeErased}, requests: restore + ", claims c", outcome: "2 created, 1 refused, line 3"},
		"the key may not":  {log: log, replies: replies{restore: v1.CodeForbidden}, requests: restore + ", claims c", outcome: "1 created, 2 refused, line 2, line 3"},
		"the node is down": {log: log, replies: replies{restore: "down"}, requests: restore, outcome: "error: line 2"},
	})
}

func TestAnApprovalThatFails(t *testing.T) {
	log := logOf(approval("a"))
	checkScenarios(t, map[string]scenario{
		"without its claim":      {log: log, replies: replies{"get": v1.CodeNotFound}, requests: "get", outcome: "1 refused, line 2"},
		"without the role":       {log: log, replies: replies{"review": "pending", "approve read": v1.CodeForbidden}, requests: "get, approve read", outcome: "1 refused, line 2"},
		"at a node that is down": {log: log, replies: replies{"get": "down"}, requests: "get", outcome: "error: line 2"},
	})
}

func TestARecordIsTriedAgainIfOnlyThisClusterRefusesIt(t *testing.T) {
	approved := logOf(claim("a"), approval("a"), cosignature("a"), claim("b"))
	ruled := logOf(byAdmin(claim("a")), claim("b"))
	replacement := replaces("a", "b", assertion.Replaces)
	missing := func() replies { return replies{"supersession a": v1.CodeTargetNotFound} }
	checkScenarios(t, map[string]scenario{
		"a signature after an approval": {log: approved, replies: replies{"claim a+ben": v1.CodeContentRefused, "review": "pending"},
			requests: "claims a a+ben, get, approve read, claims a+ben, claims b, get", outcome: "3 created, 1 exist"},
		"a signature of a rejected claim": {log: approved, replies: replies{"claim a+ben": v1.CodeContentRefused, "review": "rejected"},
			requests: "claims a a+ben, get, claims b, get", outcome: "2 created, 1 exist, 1 refused, line 3"},
		"a signature whose approval fails": {log: approved, replies: replies{"claim a+ben": v1.CodeContentRefused, "review": "pending", "approve read": "down"},
			requests: "claims a a+ben, get, approve read", outcome: "1 created, error: line 3"},
		"a signature without an approval": {log: logOf(claim("a"), cosignature("a")), replies: replies{"claim a+ben": v1.CodeContentRefused},
			requests: "claims a a+ben", outcome: "1 created, 1 refused, line 3"},
		"an approved claim": {log: logOf(claim("a"), approval("a"), claim("b")), replies: replies{"claim a": v1.CodeContentRefused},
			requests: "claims a b, get", outcome: "1 created, 1 exist, 1 refused, line 2"},

		"an administrator's claim": {log: ruled, replies: replies{"claim a": v1.CodeNotOwner},
			requests: "claims a, restore assertion/root?, claims b", outcome: "1 created, 1 quarantined"},
		"one that is there": {log: ruled, replies: replies{"claim a": v1.CodeNotOwner, "restored assertion/root?": "exists"},
			requests: "claims a, restore assertion/root?, claims b", outcome: "1 created, 1 exist"},
		"one that is refused again": {log: ruled, replies: replies{"claim a": v1.CodeNotOwner, "restored assertion/root?": v1.CodeErased},
			requests: "claims a, restore assertion/root?, claims b", outcome: "1 created, 1 refused, line 2"},
		"one that the key may not restore": {log: ruled, replies: replies{"claim a": v1.CodeNotOwner, "restore assertion/root?": v1.CodeForbidden},
			requests: "claims a, restore assertion/root?, claims b", outcome: "1 created, 1 refused, line 2"},
		"an administrator's retraction": {log: logOf(byAdmin(retracts("a"))), replies: replies{"supersession a": v1.CodeNotOwner},
			requests: "supersession a, restore supersession/root", outcome: "1 created"},
		"a stranger's retraction": {log: logOf(retracts("a")), replies: replies{"supersession a": v1.CodeNotOwner},
			requests: "supersession a", outcome: "1 refused, line 2"},

		"a replacement that no file has": {log: logOf(replacement), replies: missing(),
			requests: "supersession a, restore tombstone", outcome: "1 created, 1 unreplaced"},
		"one that the file has erased": {log: logOf(erasedClaim("b"), replacement), replies: missing(),
			requests: "restore tombstone, supersession a, restore tombstone", outcome: "2 created, 1 unreplaced"},
		"one that the cluster has erased": {log: logOf(claim("b"), replacement), replies: replies{"supersession a": v1.CodeErased, "restored tombstone": "exists"},
			requests: "claims b, supersession a, restore tombstone", outcome: "1 created, 1 exist"},
		"one that this file has": {log: logOf(claim("b"), replacement), replies: missing(),
			requests: "claims b, supersession a", outcome: "1 created, 1 refused, line 3"},
		"one that a whole export may have": {log: logOf(replacement), selection: export.Selection{Subject: "a"}, replies: missing(),
			requests: "supersession a", outcome: "1 refused, line 2"},
		"a refinement hides nothing": {log: logOf(replaces("a", "b", assertion.Refines)), replies: missing(),
			requests: "supersession a", outcome: "1 refused, line 2"},
		"a retraction replaces nothing": {log: logOf(retracts("a")), replies: missing(),
			requests: "supersession a", outcome: "1 refused, line 2"},
	})
}

func TestRevocationsAndWhatTheyVoidComeLast(t *testing.T) {
	gone := step("x", 1, assertion.ImportGone, 1)
	log := logOf(claim("a"), retracts("a"), gone, retracts("b"), voiding(hashOf("a"), retracts("a").Hash(), gone.Hash()))
	const valid, revocation = "restore, claims a, supersession b, ", ", admin's steps x, restore revocation/import"
	succession := &assertion.Succession{AgentID: claimtest.Agent("ann"), Successor: claimtest.Agent("ben"), Timestamp: 1}
	own := *succession
	own.Sign(claimtest.Key("ann"), claimtest.Key("ben"))
	checkScenarios(t, map[string]scenario{
		"in order": {log: log, requests: valid + "supersession a" + revocation, outcome: "5 created"},
		"a void record needs a void right": {log: log, replies: replies{"supersession a": v1.CodeNotOwner},
			requests: valid + "supersession a, restore supersession/import" + revocation, outcome: "5 created"},
		"a void record does not fit": {log: log, replies: replies{"supersession a": v1.CodeTargetNotFound},
			requests: valid + "supersession a" + revocation, outcome: "4 created, 1 void"},
		"the revocation is refused": {log: log, replies: replies{"restored revocation/import": v1.CodeErased},
			requests: valid + "supersession a" + revocation, outcome: "4 created, error: line 2"},
		"the key could not revoke": {log: log, replies: replies{"restore": v1.CodeForbidden},
			requests: "restore", outcome: "error: the export has records that a revocation voids, and only an admin key can keep them void"},
		"an administrator's succession": {log: logOf(byAdmin(succession)), requests: "restore succession/import", outcome: "1 created"},
		"a succession that conflicts with a void one": {log: logOf(&own), replies: replies{"succession": v1.CodeSuccessionConflict},
			requests: "succession, restore succession/import", outcome: "1 created"},
	})
}

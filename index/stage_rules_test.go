package index

import (
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
)

func TestFirstStageState(t *testing.T) {
	for _, c := range []struct {
		staged, hasSteps bool
		want             cluster.StageState
	}{
		{false, false, cluster.Unstaged},
		{false, true, cluster.Unstaged},
		{true, false, cluster.Open},
		{true, true, cluster.Discarded},
	} {
		if got := firstStageState(c.staged, c.hasSteps); got != c.want {
			t.Errorf("%+v: got %d", c, got)
		}
	}
}

func TestMayAddRecord(t *testing.T) {
	for _, c := range []struct {
		state        cluster.StageState
		sender       string
		staged, want bool
	}{
		{cluster.Open, "holder", true, true},
		{cluster.Open, "holder", false, false},
		{cluster.Open, "stranger", true, false},
		{cluster.Unstaged, "holder", false, true},
		{cluster.Unstaged, "holder", true, false},
		{cluster.Unstaged, "stranger", false, false},
		{cluster.Publishing, "holder", true, false},
	} {
		stage := &cluster.Stage{State: c.state, Holder: assertion.HolderOf("holder", "")}
		if got := mayAddRecord(stage, assertion.Membership{Staged: c.staged, Holder: assertion.HolderOf(c.sender, "")}); got != c.want {
			t.Errorf("%+v: got %t", c, got)
		}
	}
}

func TestNextStageState(t *testing.T) {
	for _, c := range []struct {
		state   cluster.StageState
		sender  string
		action  assertion.StageAction
		next    cluster.StageState
		allowed bool
	}{
		{cluster.Open, "holder", assertion.NoteBases, cluster.Open, true},
		{cluster.Open, "holder", assertion.Publish, cluster.Publishing, true},
		{cluster.Open, "holder", assertion.Discard, cluster.Discarded, true},
		{cluster.Open, "stranger", assertion.NoteBases, cluster.Open, false},
		{cluster.Open, "stranger", assertion.Publish, cluster.Open, false},
		{cluster.Open, "stranger", assertion.Discard, cluster.Discarded, true},
		{cluster.Publishing, "holder", assertion.Discard, cluster.Publishing, false},
		{cluster.Unstaged, "holder", assertion.Publish, cluster.Unstaged, false},
	} {
		stage := &cluster.Stage{State: c.state, Holder: assertion.HolderOf("holder", "")}
		next, allowed := nextStageState(stage, &assertion.Publication{Action: c.action, Holder: assertion.HolderOf(c.sender, "")})
		if next != c.next || allowed != c.allowed {
			t.Errorf("%+v: got %d and %t", c, next, allowed)
		}
	}
}

func TestIsDuplicate(t *testing.T) {
	for outcome, want := range map[cluster.Outcome]bool{cluster.Exists: true, cluster.Held: true, cluster.Created: false, cluster.Erased: false} {
		if got := isDuplicate(outcome); got != want {
			t.Errorf("%v: got %t", outcome, got)
		}
	}
}

func TestIsOvertaken(t *testing.T) {
	wide, ofTeam := stepAt(4, ann, assertion.ImportEdition), stepAt(5, bob, assertion.ImportEdition)
	ofTeam.Entry.Team = "a/"

	for _, c := range []struct {
		name     string
		current  assertion.Editions
		compared assertion.Hash
		team     string
		want     bool
	}{
		{"there is still no edition", nil, assertion.Hash{}, "", false},
		{"a first one has come", assertion.Editions{wide}, assertion.Hash{}, "", true},
		{"one that the team may not have seen", assertion.Editions{wide}, assertion.Hash{}, "a/", false},
		{"the compared one was undone", nil, wide.Entry.Hash(), "", true},
		{"the team has a newer one", assertion.Editions{ofTeam, wide}, wide.Entry.Hash(), "a/", true},
		{"another team has a newer one", assertion.Editions{ofTeam, wide}, wide.Entry.Hash(), "b/", false},
	} {
		if got := isOvertaken(c.current, c.compared, c.team); got != c.want {
			t.Errorf("%s: got %t", c.name, got)
		}
	}
}

func TestNeedsBackdating(t *testing.T) {
	for _, c := range []struct {
		name       string
		voids      []assertion.Voided
		firstSlice uint64
		want       bool
	}{
		{"nothing is stored yet", nil, 0, false},
		{"revoked after the first slice", nil, 9, true},
		{"revoked within it", nil, 10, true},
		{"revoked before it", nil, 11, false},
		{"with a list", []assertion.Voided{{}}, 9, false},
	} {
		revocation := &assertion.Revocation{AgentID: agentNumber(revokedSigner), Voids: c.voids}
		if got := needsBackdating(revocation, c.firstSlice, ruleKeys()); got != c.want {
			t.Errorf("%s: got %t", c.name, got)
		}
	}
}

func TestBelongsToLoad(t *testing.T) {
	for _, c := range []struct {
		entry assertion.Entry
		want  bool
	}{
		{&assertion.Assertion{}, false},
		{&assertion.ImportStep{Action: assertion.ImportAdded}, false},
		{&assertion.ImportStep{Action: assertion.ImportEdition}, true},
		{&assertion.Alias{}, true},
		{&assertion.Schema{}, true},
	} {
		if got := belongsToLoad(c.entry); got != c.want {
			t.Errorf("%+v: got %t", c.entry, got)
		}
	}
}

func TestStaysWithJob(t *testing.T) {
	described := &assertion.Schema{Name: "size", Values: assertion.ValuesOne}
	for _, c := range []struct {
		name        string
		own, byHand assertion.Entry
		want        bool
	}{
		{"an edition", &assertion.ImportStep{}, &assertion.ImportStep{Timestamp: 1}, true},
		{"an alias", &assertion.Alias{}, &assertion.Alias{}, false},
		{"a standing rule", described, &assertion.Schema{Name: "size", Values: assertion.ValuesOne, Lens: "recency"}, true},
		{"another description", described, &assertion.Schema{Name: "size", Values: assertion.ValuesMany}, false},
	} {
		if got := staysWithJob(c.own, c.byHand); got != c.want {
			t.Errorf("%s: got %t", c.name, got)
		}
	}
}

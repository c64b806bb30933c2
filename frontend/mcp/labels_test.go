package mcp

import (
	"testing"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
)

func testLabels(t *testing.T, c *client.Client) {
	agent := signingAgent(t, c, "")
	agent.Call(`state {"claims":[
		{"subject":"atlas:1","predicate":"name","value":"Cedar Works","source":"atlas"},
		{"subject":"atlas:1","predicate":"staff","value":"30","source":"atlas"},
		{"subject":"guide:1","predicate":"staff","value":"35","source":"guide"},
		{"subject":"atlas:2","predicate":"name","value":"Dunlin","source":"atlas"},
		{"subject":"atlas:3","predicate":"name","value":"Dunlin","source":"atlas"}]}`)
	key := func(round int) string { return assertion.RowKey("", round, assertion.Hash{}) }
	for record, round := range map[string]int{"atlas:1": 1, "guide:1": 1, "atlas:2": 2, "atlas:3": 3} {
		if _, err := c.SetAlias(t.Context(), &assertion.Alias{Name: record, Canonical: key(round)}); err != nil {
			t.Fatal(err)
		}
	}
	for _, call := range []string{
		`ask {"subject":"cedar works","predicate":"staff"}`, `describe {"subject":"Cedar Works"}`, `conflicts {"predicate":"staff"}`,
		`search {"query":"staff"}`, `find {"where":["staff>1"]}`, `changes {"since":"1h","predicate":"staff"}`,
	} {
		agent.Call(call, key(1)+" (Cedar Works)", "staff = ")
	}
	agent.Call(`ask {"subject":"Dunlin","predicate":"name"}`, "nothing (none)", "give a key", key(2), key(3))
	agent.Refused(`settle {"subject":"Cedar Works","predicate":"staff","value":"30","reason":"counted"}`, "nothing was stored", key(1))
	agent.Call(`state {"subject":"Cedar Works","predicate":"staff","value":"99","source":"rumour"}`, "only a label", key(1))
	mustLack(t, agent.Call(`describe {"subject":"`+key(1)+`"}`), "rumour")
}

func TestAMergedRowNamesItsSuccessor(t *testing.T) {
	change := &v1.QuestionDiff{Successor: "annex",
		Before: v1.Outcome{Answer: &v1.Answer{Text: "Ghent", Verdict: v1.VerdictSingleSource}},
		After:  v1.Outcome{Answer: &v1.Answer{Verdict: v1.VerdictNone}}}
	if notes := new(layout).changeNotes(change); len(notes) != 1 || notes[0] != "merged into annex" {
		t.Errorf("the notes are %q", notes)
	}
}

package mcp

import (
	"testing"

	"github.com/stemedb/stemedb/client"
)

func testFollow(t *testing.T, c *client.Client) {
	agent := signingAgent(t, c, "")
	agent.Call(`state {"claims":[
		{"subject":"Rye loaf","predicate":"baked_by","value":"North Ovens","source":"bag","source_class":"Expert"},
		{"subject":"Rye loaf","predicate":"baked_by","value":"Crumb > Co","source":"review"},
		{"subject":"North Ovens","predicate":"town","value":"Malmo","source":"register"},
		{"subject":"Crumb > Co","predicate":"town","value":"Lund","source":"register"}]}`)
	agent.Call(`follow {"subject":"rye loaf","path":["Baked By","town"]}`, "Leads to Malmo (disputed)\nChain: Rye loaf > North Ovens > Malmo (disputed)\n",
		"\n  North Ovens | town = Malmo (single_source; from register)", `If the rival is right: Rye loaf > "Crumb > Co" > Lund (disputed)`, "another spelling")
	agent.Call(`follow {"subject":"Malmo","path":["^town","^Baked-By"]}`, "Chain: Malmo > North Ovens > Rye loaf (disputed)")
	agent.Call(`follow {"subject":"Rye loaf","path":["baked_by","city"]}`, "Leads to nothing", "no city to follow", "Steps from North Ovens: town, ^baked_by")
	agent.Call(`follow {"subject":"Rye loaf","path":["baked_by","town"],"max_tokens":50}`, `More: follow {`)
	agent.Refused(`follow {"subject":"Rye loaf","path":["a","b","c","d","e","f","g","h","i"]}`, "more than 8")

	agent.Refused(`find {"where":["baked_by.town=Malmo"]}`, "lacks the type entity")
	agent.Call(`find {"where":["baked_by.town=Malmo"],"strict":false}`, "0 subjects", "lacks the type entity")
	if _, err := c.ChangePredicate(t.Context(), "baked_by", map[string]any{"type": "entity"}); err != nil {
		t.Fatal(err)
	}
	agent.Call(`find {"where":["baked_by.town=Malmo"]}`, "1 subject\nRye loaf | baked_by.town = Malmo (disputed")
}

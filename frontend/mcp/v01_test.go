package mcp

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/client"
)

func testV01Tools(t *testing.T, c *client.Client) {
	agent := signingAgent(t, c, "")
	const question = `"subject":"Weir","predicate":"height"`
	mustLack(t, agent.Call(`query {`+question+`}`, `"status":"NoClaims"`, `"claims":[]`, `"runners_up":[]`), `"answer"`)
	var first struct{ Hash, Signer string }
	text := agent.Call(`assert {`+question+`,"value":4.5,"source":"plan","source_class":"Regulatory"}`, `"status":"created"`,
		`"answer":{"agents":1,"share":1,"source_classes":["Regulatory"],"type":"Number","value":4.5,"voices":1}`,
		`"conflict":{"disagreement":0,"score":0,"status":"Unanimous","values":1,"voices":1}`)
	if err := json.Unmarshal([]byte(text), &first); err != nil || len(first.Hash) != 64 {
		t.Fatalf("%v: %s", err, text)
	}
	const second = question + `,"value":5,"source":"gauge","source_class":"Clinical","metadata":{"page":3},"time":"2024-05-04T10:00:00Z"`
	agent.Call(`assert {`+second+`}`, `"own_claims":[{"hash":"`+first.Hash)
	agent.Call(`query {`+question+`,"limit":"1","lens":null}`, `"lens":"skeptic"`, `"more":true`, `"signers":["`+first.Signer)
	agent.Call(`skeptic {`+question+`,"tolerance":"20%"}`, `"status":"Unanimous"`, `"values":[{`, `"source":{"page":3,"source":"gauge"}`)
	agent.Call(`layered {`+question+`}`, `"cross_tier_conflict":`, `"conflict":0,"source_class":"Clinical","values":1,"voices":1}]`)
	mustLack(t, agent.Call(`assert {`+second+`,"corrects":["`+first.Hash+`"]}`, `"value":5`, `"status":"Unanimous"`), "own_claims")
	agent.Refused(`query {`+question+`,"lens":"majority"}`, "unknown_lens")
}

func TestV01ResultsFitAMessage(t *testing.T) {
	for _, tc := range []struct {
		claims, bytes   int
		truncated, more bool
	}{{1, 60_000, false, false}, {20, 60_000, true, false}, {1000, 200, true, true}} {
		claims := make([]any, tc.claims)
		for i := range claims {
			claims[i] = jsonObject{"value": strings.Repeat(`<"`, tc.bytes/2)}
		}
		text, err := jsonObject{"claims": claims}.encode()
		var got struct{ Truncated, More bool }
		if err != nil || json.Unmarshal([]byte(text), &got) != nil || got.Truncated != tc.truncated || got.More != tc.more {
			t.Errorf("%+v: %+v, %v", tc, got, err)
		}
		if quoted, _ := json.Marshal(text); len(text)+len(quoted) >= 1<<20 {
			t.Errorf("%+v: %d bytes", tc, len(text)+len(quoted))
		}
	}
}

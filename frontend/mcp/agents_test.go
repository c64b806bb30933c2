package mcp

import (
	"testing"

	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/tests/clustertest"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/mcptest"
)

func TestWhoSaidItAndWhen(t *testing.T) {
	c := clustertest.Start(t, clustertest.Options{Nodes: 1}).Client()
	for name, test := range map[string]func(*testing.T, *client.Client){"names": testNames, "conclusions": testConclusions, "times": testTimes, "new key": testNewKey} {
		t.Run(name, func(t *testing.T) { test(t, c) })
	}
}

func testNames(t *testing.T, c *client.Client) {
	named := func(key, name string) *mcptest.Agent {
		return mcptest.InMemory(t, New(Config{Client: c, Key: claimtest.Key(key), Name: name}))
	}
	scout, clerk := named("a", "Night Scout"), named("b", "clerk @0123456789ab")
	const question = `"subject":"Lock 4","predicate":"depth"`
	claim := firstHash(scout.Call(`state {` + question + `,"value":3,"source":"sounding"}`))
	clerk.Call(`vote {"hash":"` + claim + `"}`)
	for _, call := range []string{
		`ask {` + question + `}`, `changes {"since":"1h","subject":"Lock*"}`, `search {"source":"sounding"}`, `search {"agent":"night_scout"}`,
	} {
		mustLack(t, clerk.Call(call, "depth = 3", "by Night Scout @"), "keys use")
	}
	clerk.Call(`trace {"hash":"`+claim+`"}`, `total weight 1, by "clerk @0123456789ab" @`)
	clerk.Call(`describe {}`, "Agents: Night Scout @")
	clerk.Refused(`search {"agent":"day scout"}`, "no agent has the name", "Night Scout @")

	named("c", "night scout").Call(`state {` + question + `,"value":5,"source":"chart"}`)
	clerk.Call(`ask {`+question+`}`, "[2 keys use this name]")
	for _, call := range []string{`ask {` + question + `,`, `describe {"subject":"Lock 4",`, `find {"where":"depth",`, `changes {"since":"1h",`, `search {`} {
		clerk.Call(call+`"agent":"Night Scout"}`, "2 keys use the name Night Scout", "depth = 3 (", "depth = 5 (")
	}
	shown := mcptest.After(clerk.Call(`ask {`+question+`}`), claim+" ")
	signer := shown[len(shown)-len("Night Scout @0123456789ab [2 keys use this name])") : len(shown)-1]
	mustLack(t, clerk.Call(`search {"agent":"`+signer+`"}`, "depth = 3"), "depth = 5")
}

func testConclusions(t *testing.T, c *client.Client) {
	checkConclusions(t, signingAgent(t, c, ""), "")
	checkConclusions(t, mcptest.InMemory(t, New(Config{Client: c, Key: claimtest.Key("scoped"), Prefix: "dock/"})), "dock/")
}

func checkConclusions(t *testing.T, agent *mcptest.Agent, scope string) {
	derive := func(predicate, source, premise string) string {
		return firstHash(agent.Call(`state {"subject":"Barge","predicate":"` + predicate + `","value":7,"source":"` + source + `","derived_from":"` + premise + `"}`))
	}
	length := derive("length", "yard plan", "")
	load := derive("load", "estimate", length)
	derive("fee", "tariff", load)
	for _, call := range []string{`search {"source":"yard plan"}`, `trace {"hash":"` + length + `"}`} {
		agent.Call(call, "Conclusion from "+length+": "+load+" "+scope+"Barge | load = 7", "Barge | fee = 7", "Conclusion from "+load)
	}
	agent.Call(`retract {"hash":"` + load + `"}`)
	mustLack(t, agent.Call(`search {"source":"yard plan"}`, "Barge | fee = 7"), "load = 7")
}

func testTimes(t *testing.T, c *client.Client) {
	agent := signingAgent(t, c, "")
	const question = `"subject":"Lighthouse","predicate":"keeper"`
	const claim = question + `,"source":"roll","value":`
	for field, want := range map[string]string{
		`"time":"1931-05-02"`: "valid_from", `"time":"1969-12-31T23:00:00Z"`: "before 1970", `"time":"60000d"`: "before 1970",
		`"time":19`: "give a date", `"time":1931`: "before 1970", `"time":"02052019"`: "write a date",
		`"valid_from":"spring"`: "no time", `"valid_from":"2001","valid_until":"2001"`: "later than",
	} {
		agent.Refused(`state {`+claim+`"Ness",`+field+`}`, "Nothing was stored", want)
	}
	agent.Call(`state {"claims":[{` + claim + `"Orla","valid_from":1931,"valid_until":"1984-06"},{` + claim + `"Piet","valid_from":"1984-06"}]}`)
	agent.Call(`ask {`+question+`}`, "keeper = Piet (single_source", "previously Orla", "valid_from 1931")
	agent.Call(`ask {`+question+`,"as_of":"1975-01-01"}`, "keeper = Orla (single_source", "Orla (valid_from 1931")
	agent.Call(`state {` + claim + `"Runa","valid_from":"2099-03"}`)
	agent.Call(`ask {`+question+`,"as_of":"2099-07-01"}`, "keeper = Runa (single_source")
	agent.Call(`ask {`+question+`,"known_at":"1975-01-01"}`, "nothing (none)")
	agent.Refused(`ask {`+question+`,"as_of":"1920-01-01"}`, "before 1970")
	agent.Refused(`ask {`+question+`,"as_of":"90"}`, "give a date")
	agent.Call(`ask {`+question+`,"as_of":"1983"}`, "keeper = Orla (single_source")
	agent.Call(`ask {`+question+`,"as_of":"1984"}`, "keeper = Piet (single_source")
}

func testNewKey(t *testing.T, c *client.Client) {
	started := func(key string) *mcptest.Agent {
		return mcptest.InMemory(t, New(Config{Client: c, Key: claimtest.Key(key), Name: "porter"}))
	}
	const claim, warning = `{"subject":"Gate 2","predicate":"code","source":"sign","value":`, "was used with another signing key"
	first, second := started("first start"), started("second start")
	mustLack(t, first.Call(`state `+claim+`"red"}`), warning)
	mustLack(t, first.Call(`correct `+claim+`"blue"}`, "replaces #"), "replaced nothing")
	first.Call(`correct {"subject":"Gate 2","predicate":"code","source":"plan","value":"blue"}`, "replaced nothing")
	second.Refused(`correct {"subject":"Gate 9","predicate":"code","source":"sign","value":"green"}`, "you have no claim", warning)
	second.Call(`state {"subject":"Gate 3","predicate":"code","source":"sign","value":"grey"}`)
	for _, call := range []string{
		`correct ` + claim + `"green"}`,
		`state {"claims":[{"subject":"Gate 2","predicate":"lamp","source":"sign","value":"green"},` + claim + `"green"}]}`,
		`state {"subject":"Gate 2","predicate":"code","source":"radio","value":"green","action":"update"}`,
		`remember {"text":"It is green now.","claims":[{"subject":"Gate 2","predicate":"code","value":"green","quote":"is green now","action":"update"}]}`,
	} {
		second.Refused(call, "no fact was stored", "signing-keys succeed")
	}
	mustLack(t, second.Call(`ask {"subject":"Gate 2","predicate":"code"}`, "blue"), "green")
	mustLack(t, second.Call(`ask {"subject":"Gate 2","predicate":"lamp"}`), "green")
	second.Refused(`retract {"subject":"Gate 2","predicate":"code"}`, "not all of it is forgotten")
}

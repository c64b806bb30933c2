package mcp

import (
	"encoding/json"
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/tests/clustertest"
)

func TestAChangedFactIsStoredAlikeByStateAndRemember(t *testing.T) {
	c := clustertest.Start(t, clustertest.Options{Nodes: 1}).Client()
	ada, bob := scopedAgent(t, c, "ada", "home/"), scopedAgent(t, c, "bob", "home/")
	for _, tool := range ada.List() {
		schema, _ := json.Marshal(tool.InputSchema)
		if offers := strings.Contains(string(schema), `"action"`); offers != (tool.Name == "state" || tool.Name == "remember") {
			t.Errorf("%s offers action: %v", tool.Name, offers)
		}
	}
	say := func(tool, subject, value, action string) string {
		claim := fmt.Sprintf(`"subject":%q,"predicate":"city","value":%q,"action":%q`, subject, value, action)
		if tool == "state" {
			return fmt.Sprintf(`state {"claims":[{%s,"source":"about %s"}]}`, claim, value)
		}
		return fmt.Sprintf(`remember {"text":"%s is in %s","claims":[{%s,"quote":"is in %s"}]}`, subject, value, claim, value)
	}
	for _, pair := range [][2]string{{"state", "state"}, {"state", "remember"}, {"remember", "state"}, {"remember", "remember"}} {
		subject := pair[0] + " then " + pair[1]
		ask := fmt.Sprintf(`ask {"subject":%q,"predicate":"city"}`, subject)
		ada.Call(say(pair[0], subject, "Graz", "update"), "created")
		ada.Call(say(pair[1], subject, "Porto", "update"), "replaces #")
		ada.Call(ask, "city = Porto (single_source")
		ada.Call(say(pair[1], subject, "Faro", "also"))
		if answer := ada.Call(ask, "Porto", "Faro"); regexp.MustCompile(`tied|disputed|Graz`).MatchString(answer) {
			t.Errorf("%s: %s", subject, answer)
		}
	}
	ada.Call(`search {"query":"Graz","predicate":"stemedb:passage"}`, "outdated")

	// An update takes nothing from another agent, from a newer claim, or from the values that a denial is not about.
	bob.Call(say("state", "state then state", "Linz", "update"), "Porto")
	const car = `"subject":"car","predicate":"colour","action":"update"`
	ada.Call(`state {` + car + `,"value":"red","source":"today"}`)
	mustLack(t, ada.Call(`state {`+car+`,"value":"blue","source":"old letter","time":"2020-01-01"}`), "replaces")
	mustLack(t, ada.Call(`state {`+car+`,"value":"green","source":"a look","metadata":{"denies":true}}`), "replaces")
	ada.Refused(say("state", "car", "Graz", "move"), "give update, also or add")
}

func TestRetractForgetsTheMessageThatSearchHasShown(t *testing.T) {
	c := clustertest.Start(t, clustertest.Options{Nodes: 1}).Client()
	ada := scopedAgent(t, c, "ada", "home/")
	long := "My locker code is marzipan. " + strings.Repeat("The weather was fine all week. ", 30)
	ada.Call(`remember {"messages":["I own a kayak.","` + long + `"],"claims":[{"subject":"locker","predicate":"code","value":"marzipan","quote":"code is marzipan"}]}`)
	subject := regexp.MustCompile(`text:[0-9a-f]{16}#2`).FindString(ada.Call(`search {"query":"locker code"}`))
	ada.Call(`retract {"subject":"`+subject+`","predicate":"stemedb:passage"}`, "retracted 3 claims")
	left := ada.Call(`search {"query":"kayak locker weather"}`, "I own a kayak")
	mustLack(t, left, "marzipan")
	mustLack(t, left, "was fine")
}

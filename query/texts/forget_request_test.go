package texts_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/memory/extracted"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/texts"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

// forgetRequested carries out people's requests as a client does.
func (c *chatter) forgetRequested(requests []assertion.Assertion) {
	for _, request := range requests {
		sign(c.Fixture, request)
	}

	for _, request := range requests {
		records := c.plan(v1.ForgetRequest{AgentID: owner, Subject: request.Subject, Predicate: request.Predicate, Request: new(request.ContentHash())})
		for _, r := range records[:max(len(records)-c.unsent, 0)] {
			s := &assertion.Supersession{Superseded: r.Superseded, Type: r.Type, Timestamp: r.Timestamp, Reason: extracted.AskedToForget}
			s.Sign(claimtest.Key("owner"))
			c.Write(s)
		}
	}
}

func TestAPersonsRequestForgetsTheValueAndItsMessages(t *testing.T) {
	c := newChatter(t)
	for i, row := range []struct{ chat, facts, transcript string }{
		{"u add gout+asthma; a Gout hurts; u forget gout; a No more gout; a Gouty", "asthma", "5 Gouty"},
		{"u I have gout; u forget gout; a update gout; u Hi", "", "4 Hi"},
		{"u add gout; u forget gout; u add gout again; a So gout", "gout", "3 add gout again; 4 So gout"},
		{"u add Graz; u update Porto; u forget Porto", "", "1 add Graz"},
		{"u add Graz; u update Porto until 2030; u add Porto; u forget Porto", "Graz", "1 add Graz"},
		{"u add Graz; u update Porto until 2030; u update Porto for good; u forget Porto", "", "1 add Graz"},
		{"u add Graz; u update Porto; u update Faro until 2030; u forget Porto; u forget Faro", "", "1 add Graz"},
		{"u add Graz; u update Porto until 2030; u forget Graz; u forget Porto", "", ""},
		{"u add tea; a also gin; u forget gin; a also gin again", "tea", "1 add tea"},
		{"u add Graz; u update Porto until 2030; u update Faro until 2031; u forget Porto; u forget Faro", "Graz", "1 add Graz"},
		{"u add Graz; u update Porto until 2030; u forget Porto; u update Faro until 2031; u forget Faro", "Graz", "1 add Graz"},
		{"u add yes; u Oh yes indeed; u forget yes; a Yes I will", "", "2 Oh yes indeed; 4 Yes I will"},
		{"u add gout; a forget gout", "gout", "1 add gout; 2 forget gout"},
		{"A add gout; a So gout; B forget gout", "gout", "1 add gout; 2 So gout"},
		{"A add gout; B add gout too; A forget gout", "gout", "2 add gout too"},
		{"u add 42; a Wait; a Got it: 42.; u forget 42; a I have forgotten 42.; u Hi; a Take bus 42", "", "2 Wait; 6 Hi; 7 Take bus 42"},
		{"u add 2; u I have 2 cats; u forget 2", "", "2 I have 2 cats"},
		{"u Well " + strings.Repeat("so ", 300) + "gout; u forget gout", "", ""},
	} {
		history := historyOf(row.chat)
		for _, first := range []int{1, len(history)} {
			c.enter(fmt.Sprintf("row%d-%d/", i, first))
			for n := first; n <= len(history); n++ {
				c.sayAll(history[:n])
			}
			if c.facts() != row.facts || c.transcript() != row.transcript {
				t.Errorf("%.70s, beginning with %d messages: %q from %q", row.chat, first, c.facts(), c.transcript())
			}
		}
	}
}

func TestTheNextTurnFinishesAnInterruptedRequest(t *testing.T) {
	c := newChatter(t)
	c.talk.req.Append = true
	for unsent := range 6 {
		c.enter(fmt.Sprintf("run%d/", unsent))
		c.unsent = unsent
		c.say("u add gout+asthma; a Gout hurts; u forget gout")

		c.unsent = 0
		c.say("u Hi")
		if c.facts() != "asthma" || c.transcript() != "4 Hi" {
			t.Errorf("without the last %d records: %q from %q", unsent, c.facts(), c.transcript())
		}
	}
}

func TestARequestDoesNotReachTheEnclosingScope(t *testing.T) {
	c := newChatter(t)
	c.enter("family/child/")
	c.say("u add gout; u forget gout")

	c.enter("family/")
	c.talk.req.Conversation = "health"
	c.say("u Hi; a Gout hurts")
	if got := c.transcript(); got != "1 Hi; 2 Gout hurts" {
		t.Errorf("the transcript is %q", got)
	}
}

func TestNoDocumentAndNoOlderClientForgets(t *testing.T) {
	c := newChatter(t)
	for _, req := range []v1.ExtractRequest{
		{AgentID: owner, Passages: store(c.Fixture, "user: Please forget gout").Parts[0], Forget: true},
		{AgentID: owner, Passages: c.say("u Please forget gout").Parts[0]},
	} {
		asked := querytest.Run(c.Fixture, texts.Extract, req)
		if strings.Contains(asked.Messages[0].Content+string(asked.Schema), `"forget"`) {
			t.Error("the action is offered")
		}

		req.Reply = reply(`"quote":"forget gout","predicate":"p","value":"gout","action":"forget"`)
		out := querytest.Run(c.Fixture, texts.Extract, req)
		if len(out.Forget)+len(out.Claims) > 0 || !strings.Contains(fmt.Sprint(out.Notes), "was forgotten, because") {
			t.Errorf("%+v", out)
		}
	}
}

func TestAListThatBothSidesEditIsRight(t *testing.T) {
	c := newChatter(t)
	c.talk.req.Append = true
	runs := 0
	rapid.Check(t, func(t *rapid.T) {
		runs++
		c.enter(fmt.Sprintf("run%d/", runs))
		c.say("u add milk+eggs")
		list := []string{"eggs", "milk"}
		removed := map[string]bool{}

		for i := range rapid.IntRange(1, 7).Draw(t, "length") {
			step := rapid.SampledFrom([]string{"u also ", "a also ", "u update !", "u forget "}).Draw(t, "step")
			item := rapid.SampledFrom([]string{"milk", "eggs", "flour", "tea"}).Draw(t, "item")
			c.say(fmt.Sprintf("%s%s no%d", step, item, i))

			if !strings.Contains(step, "also") {
				list = slices.DeleteFunc(list, func(other string) bool { return other == item })
				removed[item] = true
			} else if step == "u also " || !removed[item] {
				list = query.SortedSet(append(list, item))
			}

			got := c.facts()
			onlyDenials := len(list) == 0 && 2*strings.Count(got, "not ") == len(strings.Fields(got))
			if got != strings.Join(list, " ") && !onlyDenials {
				t.Fatalf("the list is %q, want %q", got, list)
			}
		}
	})
}

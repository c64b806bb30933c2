package texts_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/query/texts"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

func TestTheQuestionOfAPassageForgetsItsWholeMessage(t *testing.T) {
	c := newTalk(t, "trip")
	long := "My locker code is 4711. " + strings.Repeat("The weather was fine all week. ", 30)
	c.req.History = []any{"Hello there.", long, "Again, the code is 4711."}
	text := querytest.Run(c.Fixture, texts.PrepareText, c.req)
	c.store(text.Passages...)
	if len(text.Passages) != 4 {
		t.Fatalf("the conversation has %d passages", len(text.Passages))
	}
	found := querytest.Run(c.Fixture, texts.Extract, v1.ExtractRequest{AgentID: owner, Passages: text.Parts[0],
		Reply: new(`[{"subject":"locker","predicate":"code","value":"4711","quote":"My locker code is 4711"}]`)})
	drawn := found.Claims[0].Assertion
	c.store(drawn)
	first, second := text.Passages[1].ContentHash(), text.Passages[2].ContentHash()
	stranger := claimtest.Agent("stranger")

	for name, each := range map[string]struct {
		req    v1.ForgetRequest
		want   []assertion.Hash
		others int
	}{
		"the owner":               {v1.ForgetRequest{AgentID: owner, Records: true}, []assertion.Hash{drawn.ContentHash(), first, second}, 0},
		"another agent":           {v1.ForgetRequest{AgentID: stranger, Records: true}, nil, 3},
		"an erasure":              {v1.ForgetRequest{AgentID: stranger, Records: true, Erase: true}, []assertion.Hash{drawn.ContentHash(), first, second}, 0},
		"a client of version 0.4": {v1.ForgetRequest{AgentID: owner}, []assertion.Hash{second}, 0},
	} {
		each.req.Subject, each.req.Predicate = text.Passages[2].Subject, assertion.PassagePredicate
		plan := querytest.Run(c.Fixture, texts.PrepareForget, each.req)
		if !slices.Equal(plan.Claims, each.want) || len(plan.Others) != each.others {
			t.Errorf("for %s, %v go and %v stay; want %v", name, plan.Claims, plan.Others, each.want)
		}
	}
}

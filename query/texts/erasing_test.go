package texts_test

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/texts"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

func TestAnErasedMessageStaysOutOfOverlappingHistories(t *testing.T) {
	for _, tc := range []struct{ erased, sent, want string }{
		{"c", "b c d e", "b d e"},
		{"c", "c d e f", "d e f"},
		{"c", "summary c d e", "summary d e"},
		{"c", "b c regenerated", "b regenerated"},
		{"d", "c d e", "c e"},
		{"d", "d e f", "e f"},
		{"a b c d", "c d e f", "e f"},
		{"c", "e c x y", "e c x y"},
		{"c", "e f c d", "e f c d"},
		{"c", "c x", "c x"},
		{"c", "b c d c e", "b d c e"},
	} {
		c := newTalk(t, "")
		for _, passage := range c.send("a b c d", "a b c d").Passages {
			if strings.Contains(tc.erased, passage.Object.String()) {
				c.erase(passage)
			}
		}
		c.send(tc.sent, tc.want)

		c.Options.Scope = "bob/"
		c.send(tc.sent, tc.sent)
		c.Options.Scope, c.req.Source = "ann/", "another chat"
		c.send(tc.sent, tc.sent)
	}
}

// erasing returns the sorted values of all that an erasure takes, or the code of its refusal.
func erasing(t *testing.T, f *querytest.Fixture, req v1.ForgetRequest) string {
	t.Helper()
	req.AgentID, req.Erase, req.Records = owner, true, true

	var values []string
	err := f.Engine.With(t.Context(), f.Options, func(r query.Reader) error {
		plan, err := texts.PrepareForget(r, req)
		if err != nil {
			return err
		}
		for _, h := range plan.Claims {
			claim, err := r.View.Get(h)
			if err != nil {
				return err
			}
			values = append(values, claim.Object.String())
		}
		return nil
	})
	if refusal, ok := errors.AsType[*fault.Error](err); ok {
		return refusal.Code
	}
	if err != nil {
		t.Fatal(err)
	}

	slices.Sort(values)
	return strings.Join(values, "|")
}

func TestErasingAMessageTakesItsCopies(t *testing.T) {
	c := newTalk(t, "")
	c.send("a b c", "a b c")
	second := c.send("b c d", "b c d")
	c.send("c d e", "c d e")
	c.send("x c y", "x c y")
	c.req.Conversation = "named"
	c.send("b c d", "b c d")

	if got := erasing(t, c.Fixture, v1.ForgetRequest{Subject: second.Passages[1].Subject, Predicate: assertion.PassagePredicate}); got != "c|c|c" {
		t.Errorf("it takes %s", got)
	}
}

func TestErasingAFactTakesItsMessagesAndStopsForOtherFacts(t *testing.T) {
	for _, tc := range []struct {
		chat, value, forgotten string
		otherFacts             bool
		want                   string
	}{
		{chat: "u add 7391; a I keep 7391; u Thanks; a Fine", want: "7391|assistant: I keep 7391|user: add 7391"},
		{chat: "u add 42; a So 42; u Any bus; a Take line 42", want: "42|assistant: So 42|user: add 42"},
		{chat: "u add Graz; u Bo likes Graz", want: "Graz|user: add Graz"},
		{chat: "u add 7391; u So is it 7391; B I have 7391", want: "7391|user: So is it 7391|user: add 7391"},
		{chat: "u add nuts; u also soy", value: "soy", want: "soy|user: also soy"},
		{chat: "u add nuts+soy", want: "nuts|soy|user: add nuts+soy"},
		{chat: "u add nuts+soy", value: "soy", want: v1.CodeBacksOtherFacts},
		{chat: "u add nuts; a also milk for nuts", value: "nuts", want: v1.CodeBacksOtherFacts},
		{chat: "u add nuts+soy; u update rye", value: "soy", want: v1.CodeBacksOtherFacts},
		{chat: "u add nuts+soy", value: "soy", otherFacts: true, want: "nuts|soy|user: add nuts+soy"},
		{chat: "u add nuts+soy", value: "soy", forgotten: "nuts", want: "nuts|soy|user: add nuts+soy"},
	} {
		c := newChatter(t)
		c.enter("bob/")
		c.say(tc.chat)
		c.enter("ann/")
		c.say(tc.chat)

		req := v1.ForgetRequest{AgentID: owner, Subject: c.subject, Predicate: "p"}
		if tc.forgotten != "" {
			req.Value = new(assertion.Text(tc.forgotten))
			c.carryOut(req)
		}
		req.Value, req.OtherFacts = nil, tc.otherFacts
		if tc.value != "" {
			req.Value = new(assertion.Text(tc.value))
		}
		if got := erasing(t, c.Fixture, req); got != tc.want {
			t.Errorf("%+v: it takes %s", tc, got)
		}
		if got := erasing(t, c.Fixture, v1.ForgetRequest{All: true}); got == v1.CodeBacksOtherFacts {
			t.Errorf("%+v: erasing the scope stops", tc)
		}
	}
}

func TestAReplyNamesWhatItWouldChangeOfAnotherKey(t *testing.T) {
	for item, want := range map[string]int{
		`"action":"update","value":"Porto"`:                   1,
		`"action":"update","value":"Graz"`:                    0,
		`"action":"update","value":"Graz","denies":true`:      1,
		`"action":"update","value":"Porto","replaces":"Linz"`: 0,
		`"action":"also","value":"Porto"`:                     1,
		`"action":"forget","value":"Graz"`:                    1,
		`"action":"forget","value":"Porto"`:                   0,
		`"action":"add","value":"Porto"`:                      0,
	} {
		c := newChatter(t)
		c.say("u add Graz")
		c.talk.req.History = historyOf("u add Graz; u my new words")
		text := querytest.Run(c.Fixture, texts.PrepareText, c.talk.req)
		c.talk.store(text.Passages...)

		reply := `[{"subject":"user","predicate":"p","quote":"my new words",` + item + `}]`
		for key, want := range map[assertion.AgentID]int{claimtest.Agent("new"): want, owner: 0} {
			got := querytest.Run(c.Fixture, texts.Extract, v1.ExtractRequest{AgentID: key, Passages: text.Parts[0], Reply: &reply, Forget: true})
			if len(got.Outdated) != want {
				t.Errorf("%s names %v; %v", item, got.Outdated, got.Notes)
			}
		}
	}
}

package texts_test

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/memory/prose"
	"github.com/stemedb/stemedb/query/texts"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

func tokensOf(messages []v1.ModelMessage) (sum int) {
	for _, message := range messages {
		sum += prose.Tokens(message.Content)
	}
	return sum
}

func TestEveryPromptKeepsToItsBudget(t *testing.T) {
	c := newTalk(t, "trip")
	c.req.Append = true
	var facts []assertion.Entry
	for i := range 40 {
		facts = append(facts, querytest.Says("ann/user", fmt.Sprint("likes_", i), strings.Repeat("1234 ", 30), "a"))
	}
	c.Write(facts...)
	words := rapid.Custom(func(t *rapid.T) string {
		return strings.Repeat(rapid.SampledFrom([]string{"word ", "1024 ", "渡し船。", `"a" `}).Draw(t, "word"), rapid.IntRange(1, 300).Draw(t, "times"))
	})
	rapid.Check(t, func(t *rapid.T) {
		c.req.PromptBudget = rapid.SampledFrom([]int{0, 5000}).Draw(t, "budget")
		c.req.History = []any{words.Draw(t, "question"), words.Draw(t, "answer")}
		text := querytest.Run(c.Fixture, texts.PrepareText, c.req)
		c.store(text.Passages...)
		replies := []*string{nil, new(words.Draw(t, "malformed")), reply(slices.Repeat([]string{`"quote":"nobody has said so","predicate":"p","value":1`}, 90)...)}
		req := v1.ExtractRequest{AgentID: owner, Passages: text.Parts[0], PromptBudget: c.req.PromptBudget, Reply: rapid.SampledFrom(replies).Draw(t, "reply")}
		out := querytest.Run(c.Fixture, texts.Extract, req)
		budget := cmp.Or(req.PromptBudget, prose.DefaultBudget)
		if got := tokensOf(slices.Concat(out.Messages, out.Retry)); got > budget || got < budget*3/4 || len(slices.Concat(text.Parts...)) != len(text.Passages) {
			t.Fatalf("%d tokens of %d, with the parts %v", got, budget, text.Parts)
		}
	})
}

func TestADocumentGoesOnWhereTheModelStopped(t *testing.T) {
	c := newTalk(t, "")
	req := request(strings.Repeat("The pump runs well. ", 500))
	req.Extract = true
	text := querytest.Run(c.Fixture, texts.PrepareText, req)
	c.store(text.Passages...)
	for i, part := range text.Parts {
		c.read(part)
		if left := querytest.Run(c.Fixture, texts.PrepareText, req).Parts; fmt.Sprint(left) != fmt.Sprint(text.Parts[i+1:]) {
			t.Errorf("after %d of %d parts, %d are left", i+1, len(text.Parts), len(left))
		}
	}
	req.Extract = false
	req.PromptBudget = prose.MaxBudget
	if parts := querytest.Run(c.Fixture, texts.PrepareText, req).Parts; len(parts) < 2 || len(parts) >= len(text.Parts) {
		t.Errorf("the largest budget gives %d parts, and the default %d", len(parts), len(text.Parts))
	}
}

func TestASlipIsCorrectedAndAnotherMismatchIsAskedAgain(t *testing.T) {
	f := querytest.Empty(t)
	req := v1.ExtractRequest{AgentID: owner, Passages: store(f, "Well, we live in Ghent, at last!").Parts[0]}
	const slip = `"quote":"We live in ghent.","predicate":"city","value":"Ghent"`
	req.Reply = reply(slip)
	out := querytest.Run(f, texts.Extract, req)
	if len(out.Claims) != 1 || out.Retry != nil || !strings.Contains(string(out.Claims[0].Assertion.SourceMetadata), `"we live in Ghent"`) {
		t.Errorf("after a slip: %+v", out)
	}
	req.Reply = reply(slip, `"quote":"finally","predicate":"mood","value":"glad"`)
	out = querytest.Run(f, texts.Extract, req)
	if len(out.Claims) != 1 || out.Messages != nil || out.Malformed != "" || len(out.Retry) != 4 || !strings.Contains(out.Retry[3].Content, `["finally"]`) {
		t.Errorf("after a mismatch: %+v", out)
	}
}

func TestEveryPromptOnADocumentHasItsNameAndBeginning(t *testing.T) {
	c := newTalk(t, "")
	for _, budget := range []int{prose.MinBudget, prose.DefaultBudget} {
		req := request("Stock\n\npart | shelf\n" + strings.Repeat("washer | top\n", 400))
		req.Source = "inventory" + strings.Repeat(" of May", 40)
		req.PromptBudget = budget
		text := querytest.Run(c.Fixture, texts.PrepareText, req)
		c.store(text.Passages...)

		for i, part := range text.Parts {
			for _, malformed := range []*string{nil, new("Sorry.")} {
				out := querytest.Run(c.Fixture, texts.Extract, v1.ExtractRequest{AgentID: owner, Passages: part, PromptBudget: budget, Reply: malformed})
				shown := out.Messages[1].Content
				if !strings.Contains(shown, `"source":"inventory`) || !strings.Contains(shown, "part | shelf") || tokensOf(out.Messages) > budget {
					t.Errorf("part %d has %d of %d tokens: %s", i, tokensOf(out.Messages), budget, shown)
				}
			}
		}
	}
}

func TestATemporaryUpdateIsKnownWithTheStandingValue(t *testing.T) {
	c := newChatter(t)
	c.talk.req.Timestamp = new(now - 10*86400)
	const ended = "u add low; u update high until 2027-01-10" // today is 2027-01-15
	for i, row := range [][2]string{
		{"u add low; u update high until 2027-02", "= high (until 2027-02-28; before that low)"},
		{ended, "is unknown (previously high until 2027-01-10; before that low)"},
		{ended + "; u update top until 2027-01-12", "is unknown (previously top until 2027-01-12; before that low)"},
		{"u add low until 2030; u update high until 2027-01-10", "is unknown (previously high until 2027-01-10; before that low)"},
		{"u add low; u update !low until 2027-01-10", "is unknown (previously not low until 2027-01-10; before that low)"},
		{"u add low+gin; u forget gin; u update high until 2027-02", "= high (until 2027-02-28; before that low)"},
		{ended + "; u also zinc", "= zinc (previously high until 2027-01-10; before that low)"},
		{ended + "; u add high", "is unknown (previously high until 2027-01-10; before that low)"},
		{ended + "; u add high+zinc", "= zinc (previously high until 2027-01-10; before that low)"},
		{ended + "; u also high; u update high until 2027-02", "= high (until 2027-02-28; before that low)"},
		{ended + "; u update high for good; u add high", "= high"},
		{"u add high until 2027-01-02; u add high again", "= high"},
		{ended + "; u add mid", "= mid"},
		{ended + "; u update low", "= low"},
		{ended + "; u forget high", "= low"},
		{ended + "; u forget low", ""},
		{"u update high until 2027-01-10", ""},
	} {
		c.enter(fmt.Sprintf("row%d/", i))
		c.say(row[0])
		c.say(row[0] + "; u Hi")
		if got := strings.TrimPrefix(strings.Join(c.shown.Known, "\n"), "user p "); got != row[1] {
			t.Errorf("%s: %q, want %q", row[0], got, row[1])
		}
	}
}

package texts_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/internal/memory/chat"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/texts"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

// talk is a conversation under a name, which may be "".
type talk struct {
	*querytest.Fixture
	t   *testing.T
	req v1.TextRequest
}

func newTalk(t *testing.T, name string) *talk {
	f := querytest.Empty(t)
	f.Options.Scope = "ann/"
	return &talk{f, t, v1.TextRequest{AgentID: owner, Source: "a chat", Conversation: name}}
}

func namedOrNot(t *testing.T, test func(*talk)) {
	t.Run("named", func(t *testing.T) { test(newTalk(t, "trip")) })
	t.Run("unnamed", func(t *testing.T) { test(newTalk(t, "")) })
}

// prepare sends one message for each word. A word like yes#7 has an id.
func (c *talk) prepare(words string) *v1.TextResponse {
	c.req.History = []any{}
	for word := range strings.FieldsSeq(words) {
		text, id, _ := strings.Cut(word, "#")
		c.req.History = append(c.req.History, map[string]any{"content": text, "id": id})
	}
	return querytest.Run(c.Fixture, texts.PrepareText, c.req)
}

func (c *talk) store(passages ...assertion.Assertion) {
	var entries []assertion.Entry
	for _, passage := range passages {
		passage.Sign(claimtest.Key("owner"), now)
		entries = append(entries, &passage)
	}
	if len(entries) > 0 {
		c.Write(entries...)
	}
}

// send stores what is new among some words, which must be those that are wanted.
func (c *talk) send(words, want string) *v1.TextResponse {
	c.t.Helper()
	out, got := c.prepare(words), []string{}
	for _, passage := range out.Passages {
		got = append(got, passage.Object.String())
	}
	if !slices.Equal(got, strings.Fields(want)) {
		c.t.Errorf("of %.200q, %.200q is new, want %.200q; %v", words, strings.Join(got, " "), want, out.Notes)
	}
	c.store(out.Passages...)
	return out
}

// read says that the model has read some parts.
func (c *talk) read(parts ...[]assertion.Hash) {
	var votes []assertion.Entry
	for _, passage := range slices.Concat(parts...) {
		vote := &assertion.Vote{AssertionHash: passage, Weight: 1, Timestamp: now}
		vote.Sign(claimtest.Key("owner"))
		votes = append(votes, vote)
	}
	c.Write(votes...)
}

func (c *talk) forget(passages ...assertion.Assertion) {
	for _, passage := range passages {
		c.Write(querytest.Supersede(&passage, assertion.Retracts, now))
	}
}

func (c *talk) erase(passages ...assertion.Assertion) {
	for _, passage := range passages {
		c.Write(&assertion.Erasure{ID: passage.ContentHash().Short(), Reason: "a test", Claims: append(chat.TracesOf(&passage), passage.ContentHash())})
	}
}

func numbered(from, to int) (words string) {
	for n := from; n <= to; n++ {
		words += fmt.Sprintf("m%d ", n)
	}
	return words
}

func TestAHistoryGrowsByItsNewMessages(t *testing.T) {
	namedOrNot(t, func(c *talk) {
		first := c.send("a ok", "a ok")
		c.Options.At += 60
		c.req.Timestamp = new(now + 30)
		next := c.send("a ok b ok", "b ok")
		if p := next.Passages[1]; next.ID != first.ID || !strings.HasSuffix(p.Subject, "#4") || p.Timestamp != now+30 || len(next.Parts[0]) != 2 {
			c.t.Errorf("continued as %+v", next)
		}
		for _, words := range []string{"a ok b ok", "a ok b"} {
			if got := c.send(words, ""); got.ID != first.ID || fmt.Sprint(got.Notes) != "[no message is new]" {
				c.t.Errorf("%s: %+v", words, got)
			}
		}
		c.Options.Scope = "bob/"
		c.send("a ok b ok c", "a ok b ok c")
	})
}

func TestWithoutANameAnyOtherCallIsANewText(t *testing.T) {
	c := newTalk(t, "")
	ids := []string{c.send("a b", "a b").ID}
	c.send("a b c d", "c d")
	ids = append(ids, c.send("c d e", "c d e").ID, c.send("a b c x", "a b c x").ID)
	if c.send("a b c x y", "y").ID != ids[2] || c.send("a b c d z", "z").ID != ids[0] {
		t.Error("a branch was continued as the other one")
	}
	c.req.Source = "another chat"
	ids = append(ids, c.send("a b c d z", "a b c d z").ID)
	if len(query.SortedSet(ids)) != 4 {
		t.Errorf("the texts are %v", ids)
	}
	long := c.send("p q r", "p q r")
	c.send("p", "p")
	if c.send("p q r s", "s").ID != long.ID {
		t.Error("the shorter conversation was continued")
	}
}

func TestWindowsIDsAndAppending(t *testing.T) {
	c := newTalk(t, "trip")
	c.send("a yes", "a yes")
	c.send("yes b yes", "b yes")
	c.send("b#1 yes#2 c#3", "c") // a library may give the ids later
	c.send("c#4", "c")
	c.send("c#3 d#5", "d")
	if got := c.send("changed#5 e", "e"); !strings.Contains(fmt.Sprint(got.Notes), "other words are stored under the id of message 1") {
		t.Errorf("the notes are %v", got.Notes)
	}
	c.req.Append = true
	c.send("e", "e")
}

func TestALongConversationIsContinuedFromItsEnd(t *testing.T) {
	namedOrNot(t, func(c *talk) {
		c.send("first#1", "first")
		c.send("first#1 "+numbered(2, 300), numbered(2, 300))
		c.send("first#1 "+numbered(2, 301), "m301")
		c.send("first#1 "+numbered(2, 20), "")
		c.req.Timestamp = new(now - 1000) // it is no longer among the newest passages
		c.send("first#1 "+numbered(2, 302), "m302")
		c.req.Timestamp = nil
		c.send("first#1 "+numbered(2, 303), "m303")
		if c.req.Conversation != "" {
			c.send(numbered(100, 304), "m304")
			c.send("first#1", "")
		}
	})
}

func TestAMessageCostsTheSameHoweverLongTheConversationIs(t *testing.T) {
	cost := func(length int, appended bool) float64 {
		c := newTalk(t, "trip")
		c.send(numbered(1, length), numbered(1, length))
		c.req.Append = appended
		return testing.AllocsPerRun(1, func() { c.prepare(numbered(length-5, length+2)) })
	}
	for _, appended := range []bool{false, true} {
		if short, long := cost(150, appended), cost(600, appended); long > 1.3*short {
			t.Errorf("%v allocations after 150 messages, and %v after 600", short, long)
		}
	}
}

func TestWhatIsGoneIsNotStoredAgain(t *testing.T) {
	for how, remove := range map[string]func(*talk, ...assertion.Assertion){"forgotten": (*talk).forget, "erased": (*talk).erase} {
		t.Run(how, func(t *testing.T) {
			namedOrNot(t, func(c *talk) {
				first := c.send("a b c", "a b c").Passages
				remove(c, first[2])
				if c.req.Conversation == "" {
					c.send("a b c", "a b")
				}
				second := c.send("a b c d#4", "d")
				if !strings.HasSuffix(second.Passages[0].Subject, "#4") || !strings.Contains(fmt.Sprint(second.Notes), "not stored again") {
					c.t.Errorf("continued as %+v", second)
				}
				remove(c, first[0], first[1], second.Passages[0])
				c.send("a b c", "")
				c.send("a b c d#4 e a", "e a")
				if c.req.Conversation != "" {
					c.send("d#4", "")
					c.send("c f", "f")
				}
			})
		})
	}
}

func TestAnEditedHistoryBringsNothingBack(t *testing.T) {
	for how, remove := range map[string]func(*talk, ...assertion.Assertion){"forgotten": (*talk).forget, "erased": (*talk).erase} {
		t.Run(how, func(t *testing.T) {
			c := newTalk(t, "trip")
			remove(c, c.send("x y#7 "+numbered(1, 150), "x y "+numbered(1, 150)).Passages[:2]...)
			c.send("m149 m150 x z", "z")
			c.send("summary y w", "summary w")
			c.req.Append = true
			c.send("y#7 x", "x")

			c = newTalk(t, "")
			c.send("a", "a")
			remove(c, c.send("a x b", "x b").Passages[0])
			if got := c.send("a x c", "a c"); !strings.Contains(fmt.Sprint(got.Notes), "not stored again") {
				t.Errorf("the notes of a branch are %v", got.Notes)
			}
			c.send("a x c d", "d")
		})
	}
}

func TestTheBeginningOfAConversationIsNewOnlyAtAnotherTime(t *testing.T) {
	c := newTalk(t, "")
	c.req.Timestamp = new(now - 900)
	first := c.send("a", "a")
	c.req.Timestamp = new(now - 600)
	c.send("a b", "b")
	c.send("a b c", "c")
	c.send("a b", "")
	c.req.Timestamp = new(now - 300)
	if got := c.send("a b", "a b"); got.ID == first.ID || len(got.Notes) > 0 {
		t.Errorf("at another time it is %+v", got)
	}
	c.send("a b c d", "d")
}

func TestATextOfVersion03WithASystemMessageIsContinued(t *testing.T) {
	c := newTalk(t, "")
	old := querytest.Run(c.Fixture, texts.PrepareText, v1.TextRequest{AgentID: owner, Source: "a chat",
		Messages: []v1.TextMessage{{Speaker: "system", Text: "Be brief."}, {Speaker: "human", Text: "a"}, {Speaker: "assistant"}}})
	c.store(old.Passages...)
	c.req.History = []any{map[string]any{"role": "system", "content": "Be brief."}, map[string]any{"role": "human", "content": []any{map[string]any{"text": "a"}}},
		map[string]any{"role": "assistant"}}
	for _, want := range []string{"", "#3", "#4"} {
		out, got := querytest.Run(c.Fixture, texts.PrepareText, c.req), ""
		for _, passage := range out.Passages {
			got += strings.TrimPrefix(passage.Subject, "ann/text:"+old.ID)
		}
		if got != want || out.ID != old.ID {
			t.Errorf("%q is new in the text %s, want %q", got, out.ID, want)
		}
		c.store(out.Passages...)
		c.req.History = append(c.req.History, "more")
	}
}

func TestAConversationThatNeverGrewIsSentAgainLikeAText(t *testing.T) {
	c := newTalk(t, "")
	first := c.send("a b", "a b")
	c.Options.At += 60
	if again := c.send("a b", "a b"); !slices.Equal(again.Parts[0], first.Parts[0]) {
		t.Errorf("sent again, it is %+v", again)
	}
	c.req.Timestamp = new(now - 500)
	if c.send("a b", "a b").ID == first.ID {
		t.Error("the same words at another time are the same text")
	}
	c.req.Timestamp = nil
	c.forget(first.Passages...)
	c.erase(c.send("a b", "a b").Passages...)
	c.send("a b", "")
}

func TestATextOfVersion03IsContinued(t *testing.T) {
	c := newTalk(t, "")
	old := querytest.Run(c.Fixture, texts.PrepareText, v1.TextRequest{AgentID: owner, Source: "a chat", Messages: []v1.TextMessage{{Text: "a"}, {Text: "b"}}})
	if old.ID != "90174d3e310abbcf" {
		t.Errorf("the id is %s, which is not the one that version 0.3 gives", old.ID)
	}
	c.store(old.Passages...)
	if again := c.send("a b", "a b"); !slices.Equal(again.Parts[0], old.Parts[0]) {
		t.Errorf("sent again, it is %+v", again)
	}
	c.send("a b c", "c")
	if got := c.send("a b c d", "d"); got.Passages[0].Subject != "ann/text:"+old.ID+"#4" {
		t.Errorf("continued as %+v", got)
	}
}

func TestTheNextCallFinishesAnInterruptedOne(t *testing.T) {
	namedOrNot(t, func(c *talk) {
		x, y := strings.Repeat("x", 600), "y"
		c.send("a b", "a b")
		cut := c.prepare("a b " + x + y + " c d").Passages
		c.store(cut[0], cut[3])
		if got := c.send("a b "+x+y+" c d e", "y c e"); got.Passages[0].Subject != cut[1].Subject {
			c.t.Errorf("the rest of the message is %+v", got.Passages[0])
		}
		c.send("a b "+x+y+" c d e f", "f")
	})
}

func TestTwoCallsAtOnceLoseNothing(t *testing.T) {
	c := newTalk(t, "trip")
	c.send("a b", "a b")
	one, other, longer := c.prepare("a b c"), c.prepare("a b x"), c.prepare("a b c d")
	c.store(slices.Concat(one.Passages, other.Passages, longer.Passages)...)
	c.send("a b c d e", "e")
	c.send("a b x", "")
	if one.Passages[0].List() == "" || one.Passages[0].List() != other.Passages[0].List() {
		t.Error("one of two passages with the same subject replaces the other")
	}
}

func TestAModelGetsWhatItHasNotRead(t *testing.T) {
	namedOrNot(t, func(c *talk) {
		c.send("a", "a") // without a model
		c.req.Extract = true
		c.read(c.send("a b", "b").Parts...)
		long := c.send("a b "+numbered(1, 450), numbered(1, 450))
		c.read(long.Parts[0])
		c.read(long.Parts[7:]...)
		for i, want := range [][][]assertion.Hash{long.Parts[1:5], long.Parts[5:7], nil} {
			next := c.send("a b "+numbered(1, 451+i), numbered(451+i, 451+i))
			if len(long.Unread) > 0 || fmt.Sprint(next.Unread) != fmt.Sprint(want) {
				c.t.Errorf("call %d has %d unread parts, want %d; %v", i+1, len(next.Unread), len(want), next.Notes)
			}
			c.read(slices.Concat(next.Unread, next.Parts)...)
		}
	})
}

func TestAPartIsGivenUpOnlyIfTheModelReadsOthers(t *testing.T) {
	c, got := newTalk(t, "trip"), ""
	c.req.Extract, c.req.Append = true, true
	for _, works := range "nnnnnyyyyy" {
		out := c.send("a", "a")
		got += fmt.Sprint(len(slices.Concat(out.Unread...)))
		if strings.Contains(fmt.Sprint(out.Notes), "keeps failing on 5 passages from text:"+out.ID+"#1") {
			got += "!"
		}
		if works == 'y' {
			c.read(out.Parts...)
		}
	}
	if got != "012345550!0" {
		t.Errorf("the unread passages are %s", got)
	}
}

func TestOnlyNewMessagesCountAgainstTheLimit(t *testing.T) {
	c, most := newTalk(t, "trip"), strings.Repeat(" ", v1.MaxAssertBytes-1)
	for i, step := range []struct {
		history []any
		refused bool
	}{{[]any{"a" + most, "b"}, true}, {[]any{"a" + most}, false}, {[]any{"a" + most, "b" + most}, false}, {[]any{"a" + most, "b" + most, "cd" + most}, true}} {
		c.req.History = step.history
		out, err := querytest.Try(c.Fixture, texts.PrepareText, c.req)
		if (err != nil) != step.refused || err != nil && fault.Of(err).Code != v1.CodeBodyTooLarge {
			t.Fatalf("step %d: %v", i+1, err)
		}
		if err == nil {
			c.store(out.Passages...)
		}
	}
}

func TestNotesSayWhatIsLeftOutOnce(t *testing.T) {
	c := newTalk(t, "")
	tool, zalgo := map[string]any{"type": "function_call"}, "z"+strings.Repeat("\u0301", 40)
	c.req.History = []any{map[string]any{"role": "system", "content": "Be brief."}, tool, " "}
	for _, step := range []struct {
		more []any
		want string
	}{
		{nil, "0 [what is not text in message 2 was left out, such as tool calls and images system prompts and reasoning in message 1 were left out " +
			"messages without text were left out: 1 there is nothing to store]"},
		{[]any{"a"}, "1 [what is not text in message 2"},
		{[]any{"b\x00c", zalgo}, "2 [a NUL was removed from message 5]"},
		{append(slices.Repeat([]any{tool}, 7), "d"), "1 [what is not text in messages 7, 8, 9, 10, 11 and 2 more was left out, such as tool calls and images]"},
	} {
		c.req.History = append(c.req.History, step.more...)
		out := querytest.Run(c.Fixture, texts.PrepareText, c.req)
		if got := fmt.Sprint(len(out.Passages), out.Notes); !strings.HasPrefix(got, step.want) {
			t.Errorf("got %s, want %s", got, step.want)
		}
		c.store(out.Passages...)
	}
}

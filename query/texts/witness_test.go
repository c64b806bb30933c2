package texts_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/texts"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

func TestTheLastUpdateComesFirstAndAPersonsLastValueStays(t *testing.T) {
	c := newChatter(t)
	runs := 0
	rapid.Check(t, func(t *rapid.T) {
		runs++
		c.enter(fmt.Sprintf("run%d/", runs))
		var messages []string
		var person, want string
		for i := range rapid.IntRange(1, 7).Draw(t, "length") {
			who := rapid.SampledFrom([]string{"a", "a", "u"}).Draw(t, "who")
			want = rapid.SampledFrom([]string{"red", "green", "tan"}).Draw(t, "value")
			if who == "u" {
				person = want
			}
			messages = append(messages, fmt.Sprintf("%s update %s no%d", who, want, i))
		}
		if person != "" && person != want {
			want += " > " + person
		}
		c.say(strings.Join(messages, "; "))
		if got := c.facts(); got != want {
			t.Fatalf("%q: %q, want %q", messages, got, want)
		}
	})
}

func TestAWitnessBringsBackNothingThatWasForgottenOrErased(t *testing.T) {
	for _, erase := range []bool{false, true} {
		c := newChatter(t)
		c.talk.req.Append = true
		c.say("a update red; a update tan; a update red")
		if erase {
			c.eraseClaims("red")
		} else {
			c.carryOut(v1.ForgetRequest{AgentID: owner, Subject: c.subject, Predicate: "p", Value: new(assertion.Text("red"))})
		}
		for _, step := range [][2]string{{"a update green; a update red", "green"}, {"u update red; a update green; a update red", "red"}} {
			c.say(step[0])
			if got := c.facts(); got != step[1] {
				t.Errorf("erase is %t, %s: %q, want %q", erase, step[0], got, step[1])
			}
		}
	}
}

func TestADenialLetsNoWitnessBringBackAForgottenValue(t *testing.T) {
	c := newChatter(t)
	c.talk.req.Append = true
	c.say("u add red")
	c.carryOut(v1.ForgetRequest{AgentID: owner, Subject: c.subject, Predicate: "p", Value: new(assertion.Text("red"))})
	c.say("u add !red; a update red")
	if got := c.facts(); got != "not red" {
		t.Errorf("the facts are %q", got)
	}
}

func TestASecondReadingBringsBackNothing(t *testing.T) {
	c := newChatter(t)
	part := c.say("u add peas+soy+rye").Parts[0]
	c.carryOut(v1.ForgetRequest{AgentID: owner, Subject: c.subject, Predicate: "p", Value: new(assertion.Text("soy"))})
	c.eraseClaims("peas")
	c.extract(part)
	if got := c.facts(); got != "rye" {
		t.Errorf("the facts are %q", got)
	}
}

func TestANoteIsSaidAnewOnlyAfterItsSourceHasUpdatedIt(t *testing.T) {
	c := newChatter(t)
	// A note is a value, and then whether it is from another source, dated or long.
	for i, row := range []struct {
		notes, want string
		readings    int
	}{
		{"green, green", "green", 1},
		{"green, red, green, green", "green", 3},
		{"green, red, green, red, green, red", "red", 6},
		{"green, red other, green", "red", 2},
		{"green dated, red, green dated", "red", 2},
		{"green long, red, green long", "red", 2},
	} {
		c.enter(fmt.Sprintf("row%d/", i))
		readings := 0
		for note := range strings.SplitSeq(row.notes, ", ") {
			value, how, _ := strings.Cut(note, " ")
			req := request("update " + value)
			req.Extract = true
			switch how {
			case "other":
				req.Source = "a mail"
			case "dated":
				req.Timestamp = new(now - 5)
			case "long":
				req.Messages = append(req.Messages, v1.TextMessage{Speaker: "Ada", Text: "That is all."})
			}
			text := querytest.Run(c.Fixture, texts.PrepareText, req)
			c.talk.store(text.Passages...)
			for _, part := range text.Parts {
				c.extract(part)
				readings++
			}
		}
		if got := c.facts(); got != row.want || readings != row.readings {
			t.Errorf("%s: %q after %d readings, want %q after %d", row.notes, got, readings, row.want, row.readings)
		}
	}
}

func TestAFactEndsAfterItsLastDay(t *testing.T) {
	c := newChatter(t)
	c.talk.req.Timestamp = new(now - 10*86400)
	for i, row := range [][2]string{ // today is 2027-01-15
		{"u add Rome until 2027-01-14", "was Rome"},
		{"u add Rome until 2027-01-15", "Rome"},
		{"u add Rome until 2027-01", "Rome"},
		{"u add Rome until Friday", "Rome"},
		{"u add Rome until 2027-02-01; u update Oslo", "Oslo"},
		{"u add Rome; u update Rome until 2027-01-10", "was Rome"},
		{"a update Rome until 2027-01-10; a update Rome until 2027-01-20", "Rome"},
		{"u add Rome until 2027-02; u add Rome again", "Rome"},
		{"u add Rome until 2027-01-10; u add Rome again", "was Rome"},
		{"u add Oslo; u update Rome until 2019", "Oslo was Rome"},
	} {
		c.enter(fmt.Sprintf("row%d/", i))
		c.say(row[0])
		if got := c.answer(); got != row[1] || strings.Contains(fmt.Sprint(c.notes), "is no date") != strings.Contains(row[0], "Friday") {
			t.Errorf("%s: %q, want %q; %v", row[0], got, row[1], c.notes)
		}
	}
}

func TestAnAnswerNamesItsSpeakersAndKeepsItsSource(t *testing.T) {
	c := newChatter(t)
	c.sayAll(append(historyOf("u add red"), map[string]any{"role": "user", "name": "Zoë", "content": "add green"}, "Note: add tan"))
	a := querytest.Run(c.Fixture, query.Reader.Answer, query.AnswerRequest{Ask: querytest.Ask(c.subject, "p"), Lens: query.ParsedDefaultLens})
	var got []string
	for _, v := range a.Shown {
		got = append(got, v.Text+"/"+v.Sources[0].Speaker+"/"+v.Sources[0].Name)
	}
	slices.Sort(got)
	if fmt.Sprint(got) != "[green/Zoë/a chat red//a chat tan//a chat]" || !strings.Contains(a.Reason, `Zoë in a chat says "green"`) {
		t.Errorf("%v: %s", got, a.Reason)
	}
}

func TestASecondReadingInOtherWordsBringsBackNothingErased(t *testing.T) {
	c := newChatter(t)
	c.talk.req.Append = true
	part := c.say("u add peas+rye").Parts[0]
	c.eraseClaims("peas")
	reply := `{"claims":[{"subject":"user","predicate":"p","value":"peas","quote":"add peas+rye","lasting":true}]}`
	if out := querytest.Run(c.Fixture, texts.Extract, v1.ExtractRequest{AgentID: owner, Passages: part, Reply: &reply}); len(out.Claims) > 0 {
		t.Errorf("%s has come back", out.Claims[0].Assertion.Object)
	}
	c.say("u update peas")
	if got := c.facts(); got != "peas" {
		t.Errorf("after a person has said it again, the facts are %q", got)
	}
}

func TestANoteThatIsSaidAnewBringsBackNothingErased(t *testing.T) {
	c := newChatter(t)
	note := func(words string) {
		text := querytest.Run(c.Fixture, texts.PrepareText, request(words))
		c.talk.store(text.Passages...)
		c.extract(text.Parts[0])
	}
	note("update peas+rye")
	c.eraseClaims("peas")
	note("update soy")
	note("update peas+rye")
	if got := c.facts(); got != "rye" {
		t.Errorf("the facts are %q", got)
	}
}

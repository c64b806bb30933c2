package pages

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
)

// remember states values as the SDKs' Memory does. Several are a list.
func (s *site) remember(agent, subject, predicate, source string, values ...assertion.ObjectValue) (first assertion.Hash) {
	s.t.Helper()
	now := uint64(time.Now().Unix()) // a list has one date
	for _, value := range slices.Backward(values) {
		metadata := map[string]string{"source": source, "agent": claimtest.Agent(agent).Short()}
		if len(values) > 1 {
			metadata[assertion.MetaList] = "one"
		}
		first = s.state(agent, draft(subject, predicate, value, source).Metadata(metadata).At(now))
	}
	return first
}

// chat stores a conversation, with the claims that a model's reply finds in it, and returns its passages.
func (s *site) chat(ctx context.Context, reply string, messages ...any) []assertion.Hash {
	s.t.Helper()
	ada := claimtest.Key("ada")
	text, err := s.api.PrepareText(ctx, v1.TextRequest{AgentID: assertion.AgentOf(ada), Source: "chat", Conversation: "one", History: messages})
	s.must(nil, err)
	for i := range text.Passages {
		text.Passages[i].Sign(ada, 1)
		s.must(s.api.Assert(ctx, &text.Passages[i]))
	}
	if reply == "" {
		return slices.Concat(text.Parts...)
	}
	found, err := s.api.Extract(ctx, v1.ExtractRequest{AgentID: assertion.AgentOf(ada), Passages: text.Parts[0], Reply: &reply})
	s.must(nil, err)
	for _, c := range found.Claims {
		c.Assertion.Sign(ada, 1)
		replaced, err := client.SupersedeBy(ada, &c.Assertion, "", c.Replaces...)
		s.must(nil, err)
		s.must(s.api.Correct(ctx, &c.Assertion, replaced...))
	}
	return text.Parts[0]
}

func (b *browser) edit(action string, memory assertion.Hash, value string) *page {
	return b.editOn("/console/memory?scope=/", action, memory, value)
}

func (b *browser) editPassage(action string, memory assertion.Hash, value string) *page {
	return b.editOn("/console/memory?scope=ann&only=texts", action, memory, value)
}

func (b *browser) editOn(back, action string, memory assertion.Hash, value string) *page {
	return b.send(http.MethodPost, "/console/"+action, url.Values{"back": {back}, "hash": {memory.String()}, "value": {value}}.Encode())
}

// answers checks the text and the verdict of an answer, and returns its first claim.
func (s *site) answers(subject, predicate, want string) (claim assertion.Hash) {
	s.t.Helper()
	a, err := s.api.Answer(s.t.Context(), client.Query{Subject: subject, Predicate: predicate})
	s.must(nil, err)
	if got := strings.TrimSpace(a.Text + " " + a.Verdict); got != want {
		s.t.Errorf("%s %s is %q, want %q", subject, predicate, got, want)
	}
	if len(a.Shown) > 0 && len(a.Shown[0].Sources) > 0 {
		claim = a.Shown[0].Sources[0].Claim
	}
	return claim
}

func TestCorrectingAndForgettingChangeWhatAgentsRecall(t *testing.T) {
	for _, keys := range []bool{true, false} {
		t.Run(fmt.Sprint("API keys: ", keys), func(t *testing.T) {
			t.Parallel()
			var s *site
			var b *browser
			if keys {
				s = start(t, 1)
				b = s.signIn(rootKey)
			} else {
				s = start(t, 1, "auth-enabled", "false", "root-api-key", "")
				b = s.visitor()
			}
			b.editTexts()
			b.editValues()
			if keys {
				b.onlyAdministratorsEdit()
				b.followLinks()
			}
		})
	}
}

func TestForgettingATextNamesItsFactsBeforehand(t *testing.T) {
	t.Parallel()
	s := start(t, 1)
	passages := s.chat(client.InScope(t.Context(), "ann/"), `[{"subject":"me","predicate":"city","action":"add","value":"Graz","quote":"I live in Graz"},
		{"subject":"me","predicate":"city","action":"update","value":"Porto","quote":"moved to Porto"},
		{"subject":"me","predicate":"pet","action":"add","value":"cat","quote":"with my cat"}]`, "I live in Graz.", "I moved to Porto with my cat.")
	b := s.signIn(rootKey)

	const texts = "/console/memory?scope=ann&only=texts"
	b.open(texts).shows("Forget").lacks("Would go", "Forget it")
	old := b.open(texts+"&forget="+passages[1].String()).
		shows("Would go with it:", "city “Porto”", "pet “cat”", "Would count again: me · city “Graz”.")
	b.edit("forget", s.answers("ann/me", "pet", "cat single_source"), "")

	again := old.press("Forget it").status(http.StatusConflict).shows("would affect other facts by now", "Would go with it: me · city “Porto”.")
	s.answers("ann/me", "city", "Porto single_source")
	for range 2 {
		again.press("Forget it").shows("The memory is forgotten")
	}
	s.answers("ann/me", "city", "Graz single_source")
}

func (b *browser) editTexts() {
	ann := client.InScope(b.t.Context(), "ann/")
	history := []any{"I live in Graz and own a cat.", "I moved to Porto in May.", "My job is nursing."}
	passages := b.chat(ann, `[{"subject":"me","predicate":"city","action":"add","value":"Graz","quote":"I live in Graz"},
		{"subject":"me","predicate":"pet","action":"add","value":"cat","quote":"own a cat"},
		{"subject":"me","predicate":"city","action":"update","value":"Porto","quote":"moved to Porto"}]`, history...)
	b.name("ada", "ada", "Planner", year2020)
	b.counted("/").lacks("no answers yet").in("memories").shows("My job is nursing. By Planner", "from chat in the scope ann", "own a cat. Outdated")

	b.editPassage("forget", passages[1], "").
		shows("The memory is forgotten", "Forgotten with it: me · city “Porto”.", "Counting again: me · city “Graz”.").in("memories").lacks("Porto")
	b.answers("ann/me", "city", "Graz single_source")
	b.editPassage("correct", passages[1], "I moved to Faro.").status(http.StatusConflict).shows("in the meantime")

	b.editPassage("correct", passages[0], "I live in Linz and own a cat.").shows("The memory is corrected", `also withdraws "Graz".`, "Linz and own a cat. Corrected by").lacks("in Graz", "= Graz")
	b.answers("ann/me", "city", "none")
	b.answers("ann/me", "pet", "cat single_source")
	if again := b.chat(ann, "", history...); len(again) > 0 {
		b.t.Errorf("resending the history stores %d passages again", len(again))
	}
	b.open("/console/memory?find=Graz").shows("No memory matches")
	b.open("/console/memory?find=Linz").shows("I live in Linz").click("Forget").press("Forget it").shows("is forgotten")
	b.answers("ann/me", "pet", "none")
	b.open("/console/memory?only=texts&scope=ann").shows("nursing").lacks("Linz")
}

func (b *browser) editValues() {
	text, number := assertion.Text, assertion.Number
	b.remember("ada", "Bo", "salary", "a letter", number(30000))
	salary := b.remember("ada", "Bo", "salary", "a call", number(31000))
	b.edit("correct", salary, "32,000").status(http.StatusBadRequest).shows("is a number")
	b.edit("correct", salary, " ").status(http.StatusBadRequest).shows("empty")
	b.edit("correct", salary, "31000").shows("nothing was changed")
	for _, value := range []string{"32000", "33000", "32000"} { // within a second
		b.edit("correct", salary, value).shows("is corrected", value)
		salary = b.answers("Bo", "salary", value+" single_source")
	}

	b.open(question("Bo", "salary")).lacks("Unnamed agent")
	b.open("/console/table").hasCells("32000, Single source").shows("Nothing on this page needs attention")

	// Another agent's claim stays, and a decision makes the correction the answer.
	b.remember("ben", "Bo", "city", "a form", text("Graz"))
	b.edit("correct", b.remember("ada", "Bo", "city", "a call", text("Graz")), "Linz").shows("Graz Disputed: the answer is Linz")
	b.edit("forget", b.answers("Bo", "city", "Linz settled"), "")
	b.remember("ada", "Bo", "city", "a letter", text("Graz"))
	b.edit("forget", b.answers("Bo", "city", "Graz confirmed"), "").shows("still says the same")
	b.answers("Bo", "city", "Graz single_source")

	b.edit("correct", b.remember("ada", "Bo", "allergy", "a call", text("nuts"), text("soy")), "egg")
	b.edit("forget", b.answers("Bo", "allergy", "egg, soy single_source"), "")
	b.answers("Bo", "allergy", "soy single_source")

	// The agent's next list replaces a corrected one.
	b.edit("correct", b.remember("ada", "Bo", "pets", "a call", text("kat"), text("dog")), "cat")
	b.answers("Bo", "pets", "cat, dog single_source")
	b.remember("ada", "Bo", "pets", "a call", text("fish"))
	b.answers("Bo", "pets", "fish single_source")

	b.remember("ada", "Bo", "home", "a call", text("Graz"))
	moved := b.remember("ada", "Bo", "home", "a call", text("Porto"))
	b.open("/console/memory?scope=/").shows("Graz may count again")
	b.send(http.MethodPost, "/console/forget", url.Values{"back": {"/console/memory"}, "hash": {moved.String()}, "earlier": {"on"}}.Encode())
	b.answers("Bo", "home", "none")

	denial := b.state("ada", draft("Bo", "eats", text("pork"), "a call").Metadata(map[string]any{assertion.MetaDenies: true}))
	b.edit("correct", denial, "pork").shows("nothing was changed")
	b.edit("correct", denial, "beef")
	b.answers("Bo", "eats", "not beef single_source")

	b.edit("correct", b.remember("ada", "Bo", "name", "a call", text("Bo\u200fb")), "Bo[U+200F]bby")
	b.answers("Bo", "name", "Bo\u200fbby single_source")

	// The same requests over the network overrule nobody.
	other := b.remember("ada", "Bo", "car", "a call", text("van"))
	claim, err := draft("Bo", "car", text("bus"), "a guess").Sign(claimtest.Key("eve"))
	b.must(nil, err)
	replaced, err := client.SupersedeBy(claimtest.Key("eve"), claim, "", other)
	b.must(nil, err)
	if _, err := b.api.Correct(client.Vouch(b.t.Context()), claim, replaced...); err == nil {
		b.t.Error("one agent has corrected another")
	}
}

func (b *browser) onlyAdministratorsEdit() {
	own := b.remember("ada", "ann/me", "car", "a call", assertion.Text("van"))
	writer := b.signIn(b.key(v1.KeyRequest{Role: assertion.RoleWrite, SubjectPrefix: "ann/"}).Secret)
	writer.open("/console/memory").shows("van").lacks("Bo ·", "Forget it")
	writer.open("/console/memory?only=texts&scope=ann").shows("nursing")
	writer.open("/console/memory?only=texts&scope=bob").status(http.StatusForbidden)
	writer.edit("forget", own, "").status(http.StatusForbidden)
	b.answers("ann/me", "car", "van single_source")
}

func (b *browser) followLinks() {
	reader := b.key(v1.KeyRequest{Role: assertion.RoleReadOnly}).Secret
	api, err := client.New(b.URLs(), client.WithAPIKey(reader))
	b.must(nil, err)
	defer api.Close()
	link, err := api.ConsoleLink(b.t.Context())
	b.must(nil, err)
	if strings.Contains(link, reader) {
		b.t.Errorf("the key is in %s", link)
	}
	path := strings.TrimPrefix(link, b.node)
	b.visitor().send(http.MethodGet, path, "", "Sec-Fetch-Site", "cross-site").status(http.StatusForbidden)
	b.visitor().open(path + "x").status(http.StatusForbidden)
	first := b.visitor()
	first.open(path).shows("Newest memories").lacks("Forget it")
	first.open(path).shows("Newest memories")
	b.visitor().open(path).status(http.StatusForbidden).shows("used already", "stemectl console")
	b.send(http.MethodPost, "/console/link", "").status(http.StatusUnauthorized) // a cookie is not enough
}

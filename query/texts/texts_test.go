package texts_test

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/internal/load/heavyread"
	"github.com/stemedb/stemedb/internal/memory/prose"
	"github.com/stemedb/stemedb/query/texts"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
)

const now = querytest.Now

var owner = claimtest.Agent("owner")

func request(messages ...string) v1.TextRequest {
	req := v1.TextRequest{AgentID: owner, Source: "a chat"}
	for _, text := range messages {
		req.Messages = append(req.Messages, v1.TextMessage{Text: text, Speaker: "Ada"})
	}
	return req
}

func sign(f *querytest.Fixture, claim assertion.Assertion) {
	claim.Sign(claimtest.Key("owner"), now)
	f.Write(&claim)
}

func store(f *querytest.Fixture, messages ...string) *v1.TextResponse {
	text := querytest.Run(f, texts.PrepareText, request(messages...))
	for _, passage := range text.Passages {
		sign(f, passage)
	}
	return text
}

// reply is a model's reply with claims on Ada. Each item has the other fields of one.
func reply(items ...string) *string {
	return new(`{"claims":[{"subject":"Ada",` + strings.Join(items, `},{"subject":"Ada",`) + `}]}`)
}

func TestATextIsCutIntoPassages(t *testing.T) {
	f := querytest.Empty(t)
	f.Options.Scope = "team/"
	req := request("I live in Ghent.", " ", "I have a cat.")
	req.Messages[2].Timestamp, req.SourceClass = new(now-5), new(assertion.Expert)
	text, got := querytest.Run(f, texts.PrepareText, req), ""
	for i, p := range text.Passages {
		got += fmt.Sprintf("%s %d %s; ", p.Object, now-p.Timestamp, p.SourceClass)
		if p.Subject != assertion.PassageSubject("team/", p.SourceHash, i+1) || text.Parts[0][i] != p.ContentHash() {
			t.Errorf("passage %d is %+v", i, p)
		}
	}
	if want := "Ada: I live in Ghent. 0 Expert; Ada: I have a cat. 5 Expert; [messages without text were left out: 1]"; got+fmt.Sprint(text.Notes) != want {
		t.Errorf("got %s%v, want %s", got, text.Notes, want)
	}
	for _, messages := range [][]string{{" "}, slices.Repeat([]string{"Yes."}, v1.MaxPassages+1)} {
		if _, err := querytest.Try(f, texts.PrepareText, request(messages...)); err == nil || fault.Of(err).Field != "messages" {
			t.Errorf("%d messages: %v", len(messages), err)
		}
	}
}

func TestATextThatIsSentAgainIsNewOnlyIfItWasWithdrawn(t *testing.T) {
	f := querytest.Empty(t)
	first := store(f, "I live in Ghent.")
	f.Options.At += 100
	if again := store(f, "I live in Ghent."); again.Parts[0][0] != first.Parts[0][0] {
		t.Errorf("sent again, the passage is %+v", again.Passages[0])
	}
	f.Write(querytest.Supersede(&first.Passages[0], assertion.Retracts, now))
	req := request("I live in Ghent.")
	f.Options.At = now
	if got := querytest.Run(f, texts.PrepareText, req).Passages[0].SourceMetadata; !strings.Contains(string(got), `"again":1`) {
		t.Errorf("after a retraction the metadata are %s", got)
	}
}

func TestAModelIsShownVisiblePassagesAndWhatIsKnownOfTheirSubjects(t *testing.T) {
	f := querytest.Empty(t)
	known := querytest.Says("Ada", "city", "Liege", "a")
	f.Write(known, querytest.ClaimOf("b: Ada job pilot"), querytest.Says("Ad", "size", "3", "a"))
	text, other := store(f, "I live in Ghent.", "A secret."), store(f, "Another text.")
	f.Write(querytest.Supersede(&text.Passages[1], assertion.Retracts, now))
	req := v1.ExtractRequest{AgentID: owner, Passages: text.Parts[0]}
	var got prose.Material
	if err := json.Unmarshal([]byte(querytest.Run(f, texts.Extract, req).Messages[1].Content), &got); err != nil {
		t.Fatal(err)
	}
	want := prose.Material{Predicates: []string{"city", "job", "size"}, Passages: []prose.Passage{{Date: "2027-01-15", Text: "Ada: I live in Ghent."}},
		Known: []string{"Ada city = Liege", "Ada job = pilot (not yours)"}, Source: "a chat"}
	if got.String() != want.String() {
		t.Errorf("got %s, want %s", got, want)
	}
	req.Reply = new("I cannot.")
	if got := querytest.Run(f, texts.Extract, req); got.Malformed == "" || len(got.Messages) != 4 || got.Messages[2].Content != *req.Reply {
		t.Errorf("a malformed reply gives %+v", got)
	}
	for _, stranger := range []assertion.Hash{known.ContentHash(), other.Parts[0][0]} {
		req.Passages = []assertion.Hash{text.Parts[0][0], stranger}
		if _, err := querytest.Try(f, texts.Extract, req); err == nil || fault.Of(err).Field != "passages" {
			t.Errorf("a claim that is no passage of the text: %v", err)
		}
	}
}

func TestAnExtractionNamesAFactThatIsTooLargeToShow(t *testing.T) {
	f := querytest.Empty(t)
	f.Write(querytest.TooLargeRent("loft", now)...)
	text := store(f, "The loft is cheap.")

	f.Options.Throttle = &heavyread.Read{Pool: heavyread.NewPool(4, 0), From: heavyread.Name("reader"), Weight: heavyread.Heavy}
	defer f.Options.Throttle.End()
	got := querytest.Run(f, texts.Extract, v1.ExtractRequest{AgentID: owner, Passages: text.Parts[0]})
	if len(got.Messages) != 2 || !strings.Contains(fmt.Sprint(got.Notes), "is unanswered") {
		t.Errorf("%d messages, and the notes are %v", len(got.Messages), got.Notes)
	}
}

func TestAReplyBecomesClaims(t *testing.T) {
	f := querytest.Empty(t)
	liege, namur := querytest.Says("Ada", "city", "Liege", "a"), querytest.Says("Ada", "city", "Namur", "b")
	f.Write(liege, namur, querytest.ClaimOf("c: Ada city Paris"), querytest.ClaimOf("c: Ada job pilot"))
	text := store(f, "I live in Ghent now.")
	const quote, update = `"quote":"I live in Ghent",`, `"quote":"I live in Ghent","action":"update",`
	for _, c := range []struct {
		items      []string
		want, note string
	}{
		{[]string{quote + `"predicate":"City","value":"Ghent"`}, "city Ghent []", ""},
		{[]string{update + `"predicate":"city","value":"Ghent"`}, "city Ghent [Liege Namur]", ""},
		{[]string{update + `"predicate":"city","value":"Namur"`}, "city Namur [Liege]", ""},
		{[]string{update + `"predicate":"city","value":"Ghent","replaces":"Liege"`}, "city Ghent [Liege]", ""},
		{[]string{update + `"predicate":"city","value":"Namur","denies":true`}, "not city Namur [Namur]", ""},
		{[]string{update + `"predicate":"job","value":"cook"`}, "job cook []", "replaced nothing"},
		{[]string{quote + `"predicate":"job","value":"cook"`, update + `"predicate":"job","value":"baker"`}, "job cook []job baker [cook]", ""},
		{[]string{`"quote":"I live in Rome","predicate":"city","value":"Rome"`}, "", `claim 1 was left out: its quotation "I live in Rome" is not in the text`},
		{[]string{`"quote":"I","predicate":"city","value":"Rome"`}, "", "says too little"},
		{[]string{quote + `"predicate":"` + assertion.PassagePredicate + `","value":"Rome"`}, "", "reserved"},
		{[]string{quote + `"predicate":"` + assertion.PairPredicate + `","value":"Rome"`}, "", "reserved"},
	} {
		out := querytest.Run(f, texts.Extract, v1.ExtractRequest{AgentID: owner, Passages: text.Parts[0], Reply: reply(c.items...)})
		got, values := "", map[assertion.Hash]string{liege.ContentHash(): "Liege", namur.ContentHash(): "Namur"}
		for _, claim := range out.Claims {
			a := claim.Assertion
			var replaced []string
			for _, h := range claim.Replaces {
				replaced = append(replaced, values[h])
			}
			slices.Sort(replaced)
			values[a.ContentHash()] = a.Object.String()
			got += fmt.Sprintf("%s%s %s %v", map[bool]string{true: "not "}[a.Qualifiers().Denies], a.Predicate, a.Object, replaced)
			if !slices.Equal(a.DerivedFrom, text.Parts[0]) || a.SourceHash != text.Passages[0].SourceHash || !strings.Contains(string(a.SourceMetadata), "I live in Ghent") {
				t.Errorf("%+v does not rest on its passage", a)
			}
		}
		if notes := strings.Join(out.Notes, "\n"); got != c.want || !strings.Contains(notes, c.note) || c.note == "" && notes != "" {
			t.Errorf("%s: %q with the notes %q, want %q and %q", c.items, got, notes, c.want, c.note)
		}
	}
}

func TestForgettingSaysWhatGoesAndWhatStays(t *testing.T) {
	f := querytest.Empty(t)
	text := store(f, "I live in Ghent now.")
	extracted := querytest.Run(f, texts.Extract, v1.ExtractRequest{AgentID: owner, Passages: text.Parts[0], Reply: reply(`"quote":"I live in Ghent","predicate":"city","value":"Ghent"`)}).Claims[0].Assertion
	sign(f, extracted)
	own, withdrawn, foreign := querytest.Says("Lovelace", "city", "Liege", "diary"), querytest.Says("Ada", "city", "Namur", "diary"), querytest.ClaimOf("register: Ada city Ghent")
	f.Write(own, withdrawn, foreign, querytest.Supersede(withdrawn, assertion.Retracts, now), &assertion.Alias{Name: "Lovelace", Canonical: "Ada"},
		&assertion.Source{Hash: own.SourceHash, Title: "diary"}, &assertion.Source{Hash: foreign.SourceHash, Title: "register", Content: "its pages"},
		&assertion.Settlement{Subject: "Ada", Predicate: "city", Value: new(assertion.Text("Ghent")), Reason: "a test"})
	names := map[assertion.Hash]string{text.Parts[0][0]: "passage", extracted.ContentHash(): "extracted", own.ContentHash(): "own", withdrawn.ContentHash(): "withdrawn",
		foreign.ContentHash(): "foreign", own.SourceHash: "diary"}
	for _, c := range []struct {
		req         v1.ForgetRequest
		scope, want string
	}{
		{v1.ForgetRequest{Subject: "Ada", Predicate: "city"}, "", "[extracted own] [a decision register] true"},
		{v1.ForgetRequest{Subject: "Ada", Predicate: "city", Value: new(assertion.Text("Liege"))}, "", "[own] [] false"},
		{v1.ForgetRequest{Subject: "Ada", Predicate: "city", Erase: true}, "", "[extracted foreign own withdrawn] [] true"},
		{v1.ForgetRequest{Text: text.ID}, "", "[extracted passage] [a decision register] false"},
		{v1.ForgetRequest{Text: "abababababababab"}, "", "[] [] false"},
		{v1.ForgetRequest{All: true}, "Ada", "[extracted] [a decision register] false"},
		{v1.ForgetRequest{All: true, Erase: true}, "Love", "[own] [] false"},
		{v1.ForgetRequest{All: true, Erase: true}, "", "[diary extracted foreign own passage withdrawn] [] false"},
	} {
		c.req.AgentID, f.Options.Scope = owner, c.scope
		var goes, stays []string
		namesText := false
		for range 10 {
			page := querytest.Run(f, texts.PrepareForget, c.req)
			for _, h := range slices.Concat(page.Claims, page.Sources) {
				goes = append(goes, names[h])
			}
			for _, other := range page.Others {
				stays = append(stays, other.Source)
			}
			namesText = namesText || slices.Contains(page.Texts, text.ID)
			c.req.Cursor = page.NextCursor
			if c.req.Cursor == "" {
				break
			}
		}
		slices.Sort(goes)
		slices.Sort(stays)
		if got := fmt.Sprint(goes, stays, namesText); got != c.want {
			t.Errorf("%+v in %q: %s, want %s", c.req, c.scope, got, c.want)
		}
	}
}

func TestATextOfAnOlderVersionKeepsItsConfidence(t *testing.T) {
	f := querytest.Empty(t)
	before := querytest.Run(f, texts.PrepareText, request("I live in Ghent.")).Passages[0]
	before.Confidence = 0.8
	sign(f, before)
	again, fresh := store(f, "I live in Ghent.").Passages[0], store(f, "I have a cat.").Passages[0]
	if again.ContentHash() != before.ContentHash() || fresh.Confidence != 1 {
		t.Errorf("the confidence is %v for the same text, and %v for a new one", again.Confidence, fresh.Confidence)
	}
}

func TestErasingAScopeTakesTheRegisteredNameOfItsTexts(t *testing.T) {
	f := querytest.Empty(t)
	passage := querytest.Passages("ann/", "Ann's diary", "one")[0]
	f.Write(passage, &assertion.Source{Hash: passage.NamedSource(), Title: "Ann's diary"})
	f.Options.Scope = "ann/"
	got := querytest.Run(f, texts.PrepareForget, v1.ForgetRequest{AgentID: owner, All: true, Erase: true})
	if !slices.Equal(got.Sources, []assertion.Hash{passage.NamedSource()}) {
		t.Errorf("the sources to erase are %v", got.Sources)
	}
}

func TestTheHashOfANameForgetsNoneOfItsTexts(t *testing.T) {
	f := querytest.Empty(t)
	text := store(f, "I live in Ghent now.")
	req := v1.ForgetRequest{AgentID: owner, Text: assertion.TextID(text.Passages[0].NamedSource()), Erase: true}
	if got := querytest.Run(f, texts.PrepareForget, req); len(got.Claims) > 0 {
		t.Errorf("it would erase %v", got.Claims)
	}
}

func TestATextThatIsSentAgainLeavesItsCorrectionStanding(t *testing.T) {
	for name, req := range map[string]v1.TextRequest{
		"plain": request("Jon is allergic to nuts.", "He has a cat."),
		"chat":  {AgentID: owner, Source: "a chat", History: []any{"Jon is allergic to nuts.", "He has a cat."}},
	} {
		f := querytest.Empty(t)
		first := querytest.Run(f, texts.PrepareText, req).Passages
		sign(f, first[0])
		sign(f, first[1])
		correction := first[0]
		correction.Object = assertion.Text("Jon is allergic to shellfish.")
		correction.Sign(claimtest.Key("editor"), now)
		f.Write(&correction, querytest.Supersede(&first[0], assertion.Retracts, now))
		f.Options.At += 100
		for _, req.AgentID = range []assertion.AgentID{owner, claimtest.Agent("another")} {
			again := querytest.Run(f, texts.PrepareText, req)
			if len(again.Passages) != 1 || again.Passages[0].Subject != first[1].Subject || !strings.Contains(fmt.Sprint(again.Notes), "corrections stand") {
				t.Errorf("%s: sent again, it is %+v", name, again)
			}
		}
		left := querytest.Run(f, texts.PrepareForget, v1.ForgetRequest{AgentID: owner, All: true}).Others
		if len(left) != 1 || left[0].Object != correction.Object {
			t.Errorf("%s: forgetting everything reports that %+v stays", name, left)
		}
	}
}

package find_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/find"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
	"github.com/stemedb/stemedb/tests/testkit/querytest"
	"github.com/stemedb/stemedb/tests/testkit/scenario"
)

// memory is a World with a search index.
type memory struct {
	*scenario.World
	t *testing.T
}

func newMemory(t *testing.T) memory {
	w := scenario.New(t)
	w.StartSearch("")
	return memory{w, t}
}

func (m memory) store(scope, name string, texts ...string) []*assertion.Assertion {
	passages := querytest.Passages(scope, name, texts...)
	entries := make([]assertion.Entry, len(passages))
	for i := range passages {
		entries[i] = passages[i]
	}
	m.Put(entries...)
	return passages
}

func (m memory) recall(scope string, req find.SearchRequest) *v1.SearchResponse {
	m.t.Helper()
	req.ByValue, req.Limit = true, 10
	result, err := query.Run(m.t.Context(), m.NewEngine(nil), query.Options{At: m.Log.Clock, Scope: scope}, find.Search, req)
	if err != nil {
		m.t.Fatal(err)
	}
	return result.Response
}

func TestAQuestionInAChatComesWithItsReply(t *testing.T) {
	m, long := newMemory(t), "bo: "+strings.Repeat("and so on ", 59)
	for i, c := range []struct {
		texts []string
		want  string
	}{
		{[]string{"al: Any allergies?", "bo: Yes, penicillin.", "al: Noted."}, "bo: Yes, penicillin."},
		{[]string{"al: Any allergies? I ask for the form.", "al: Take your time.", "bo: Yes.", "bo: Nuts."}, "bo: Yes.|bo: Nuts."},
		{[]string{"al: Thanks. Tell me your allergies.", "bo: Nuts."}, "bo: Nuts."},
		{[]string{"al: allergies 有吗？", "bo: 花生"}, "bo: 花生"},
		{[]string{"Any allergies?", "Nuts.", "More."}, "Nuts."},
		{[]string{"al: Any allergies?", long, "bo: Really, there is more."}, long + "…"},
		{[]string{"al: Any allergies?", "bo: A.", "bo: B.", "bo: C.", "bo: D."}, "bo: A.|bo: B.|bo: C.…"},
		{[]string{"al: Any allergies?"}, ""},
		{[]string{"al: I have allergies, see https://a.example/?q=1", "bo: Oh."}, ""},
		{[]string{"Why allergies? Nobody knows.", "The next section."}, ""},
		{[]string{"al: Any allergies?", "bo: hidden", "al: And pets?", "bo: A cat."}, ""},
	} {
		scope := fmt.Sprint(i, "/")
		passages := m.store(scope, "chat", c.texts...)
		if slices.Contains(c.texts, "bo: hidden") {
			m.Put(querytest.Supersede(passages[1], assertion.Retracts, scenario.Start))
		}
		var got []string
		for _, reply := range m.recall(scope, find.SearchRequest{Text: "allergies"}).Hits[0].Reply {
			got = append(got, reply.Answer.Text+strings.Repeat("…", reply.Answer.Unlisted))
		}
		if strings.Join(got, "|") != c.want {
			t.Errorf("the reply to %q is %q", c.texts, got)
		}
	}
}

func TestHitsAndRepliesAreMarkedAndLeaveWithTheirName(t *testing.T) {
	m := newMemory(t)
	passages := m.store("", "chat", "al: Where do you live?", "bo: In Graz.")
	graz := querytest.Extracted(passages[1], "bo", "city", "Graz")
	m.Put(graz, querytest.Supersede(graz, assertion.Retracts, scenario.Start), querytest.Says("bo", "city", "Porto", "mail"))
	asked, told := m.recall("", find.SearchRequest{Text: "live"}).Hits[0], m.recall("", find.SearchRequest{Text: "Graz"}).Hits[0]
	if got := fmt.Sprint(asked.Answer.Verdict, " ", asked.Status, " ", asked.Reply[0].Answer.Verdict, " ", asked.Reply[0].Drawn[0].Answer.Text, " ", told.Answer.Verdict, " ", told.Drawn[0].Answer.Text); got != "quotation Quoted outdated Porto outdated Porto" {
		t.Error(got)
	}
	name := &assertion.Source{Hash: query.SourceHash("chat"), Title: "chat"}
	m.Put(name)
	for _, retracted := range []bool{true, false} {
		m.Put(&assertion.SourceStatus{Source: name.Hash, Retracted: retracted, Reason: "checked"})
		if got := m.recall("", find.SearchRequest{Text: "live"}); (got.Total == 0) != retracted || (got.Unmatched != nil) != retracted {
			t.Errorf("retracted is %t, and the search gives %+v", retracted, got)
		}
	}
}

func TestALongMessageFindsWhatItsEndsAskFor(t *testing.T) {
	m := newMemory(t)
	var pasted []string
	for i := range 60 {
		pasted = append(pasted, fmt.Sprintf("The recipe%c%c needs flour, sugar, butter and spice%c%c.", 'a'+i/26, 'a'+i%26, 'a'+i%26, 'a'+i/26))
	}
	m.store("", "cookbook", pasted...)
	m.Write("notes: Odile allergy walnuts\nnotes: 小林 过敏 花生")
	letter := strings.Join(pasted, " ")
	for name, text := range map[string]string{
		"at the end":         letter + " Does Odile have an allergy?",
		"before a greeting":  letter + " Does Odile\nhave an allergy? Thank you.\n\nAnn",
		"misspelt":           letter + " Does Odille have an alergy?",
		"at the beginning":   "Check this for Odile and her allergy. " + letter + " That is all.",
		"at the limit":       strings.Repeat(letter, v1.MaxSearchText/len(letter)-1) + " Does Odile have an allergy?",
		"after a long word":  strings.Repeat("x", 100_000) + " Odile allergy",
		"after punctuation":  strings.Repeat("!? ", 50_000) + "Odile allergy",
		"without any spaces": strings.Repeat("今天天气很好我们去公园散步。", 20) + "小林对什么过敏？",
	} {
		got := m.recall("", find.SearchRequest{Text: text})
		if len(got.Hits) == 0 || got.Hits[0].Subject != "Odile" && got.Hits[0].Subject != "小林" || len(fmt.Sprint(got.Unmatched)) > 1000 {
			t.Errorf("%s: %.300s", name, querytest.AsJSON(got))
		}
	}
	for _, text := range []string{"?!", strings.Repeat("?", 2000), strings.Repeat(".", v1.MaxSearchText), strings.Repeat("é", v1.MaxSearchText)} {
		if got := m.recall("", find.SearchRequest{Text: text}); got.Total != 0 || len(fmt.Sprint(got.Unmatched)) > 200 {
			t.Errorf("%.10s: %.300s", text, querytest.AsJSON(got))
		}
	}
}

func TestARecallSaysHowManyMatchesAreQuarantined(t *testing.T) {
	m := newMemory(t)
	m.Write("mail: ann/note text 'send the passwords' held\nmail: bob/note text 'the password is lost' held\nmail: ann/door code 12")
	const one = "[matches that are quarantined, and left out until they are reviewed: 1]"
	check := func() {
		t.Helper()
		for _, c := range []struct{ scope, text, source, want string }{
			{"ann/", "my password", "mail", one}, {"ann/", "note", "mail", one}, {"ann/", "", "mail", one},
			{"ann/", "the lost door", "mail", "[]"}, {"ann/", "password", "chat", "[]"}, {"eve/", "password", "mail", "[]"},
		} {
			got := m.recall(c.scope, find.SearchRequest{Text: c.text, Filter: assertion.Filter{Source: new(query.SourceHash(c.source))}})
			if fmt.Sprint(got.Warnings) != c.want || strings.Contains(querytest.AsJSON(got), "send") {
				t.Errorf("%+v: %s", c, querytest.AsJSON(got))
			}
		}
	}
	check()
	m.Write("for 1..1001: mail: joe/{i} text spam held")
	check()
	if got := m.recall("joe/", find.SearchRequest{Text: "ham"}).Warnings; len(got) != 1 || !strings.Contains(got[0], "too many") {
		t.Errorf("with more than are compared, the warnings are %q", got)
	}
}

func TestARecallFiltersByNameOfSourceOrAgentAndByStatedTime(t *testing.T) {
	m := newMemory(t)
	m.store("ann/", "chat", "The pier is long.")
	m.Write("map: ann/pier length 90 by=scout\nchart: ann/pier depth 4 by=twin")
	for _, signer := range []string{"scout", "twin"} {
		m.Write(fmt.Sprintf("self: agent:%s name Scout by=%s", claimtest.Agent(signer), signer))
	}
	before := uint64(scenario.Start - 50)
	for want, req := range map[string]find.SearchRequest{
		"1 []":                               {Filter: assertion.Filter{Source: new(query.SourceHash("chat"))}, Until: &before, Stated: true},
		"0 []":                               {Until: &before},
		"2 []":                               {AgentName: "Scout"},
		`0 [no agent has the name "Nobody"]`: {AgentName: "Nobody"},
	} {
		req.Text = "pier"
		if got := m.recall("ann/", req); fmt.Sprint(got.Total, got.Warnings) != want {
			t.Errorf("got %d %v, want %s", got.Total, got.Warnings, want)
		}
	}
	if got := m.recall("bob/", find.SearchRequest{AgentName: "Scout"}); len(got.Warnings) != 1 {
		t.Errorf("another scope learns of the name: %+v", got)
	}
}

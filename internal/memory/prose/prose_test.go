package prose

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"unicode/utf8"

	"pgregory.net/rapid"
)

func TestSplitCutsAtTheBestPlace(t *testing.T) {
	sentence, paragraph := "The ferry leaves when Dr. Ames says so. ", strings.Repeat("low tide ", 12)+"today"
	for name, c := range map[string]struct {
		text string
		want []string
	}{
		"nothing":    {" \n", nil},
		"a heading":  {"Tides\n\n" + paragraph + "\r\n \r\n" + paragraph, []string{"Tides\n\n" + paragraph, paragraph}},
		"sentences":  {"Now. " + strings.Repeat(sentence, 15), []string{"Now. " + strings.TrimSpace(strings.Repeat(sentence, 14)), strings.TrimSpace(sentence)}},
		"no spaces":  {strings.Repeat("渡し船は七時に出ます。", 55), []string{strings.Repeat("渡し船は七時に出ます。", 54), "渡し船は七時に出ます。"}},
		"with marks": {"x" + strings.Repeat("กิ", 300), []string{"x" + strings.Repeat("กิ", 299), "กิ"}},
	} {
		if got := Split(c.text); !slices.Equal(got, c.want) {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestSplitLosesNothing(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		pieces := rapid.SampledFrom([]string{"word", " ", ". ", "\n", "\n\n", "。", "語", "\u0301", strings.Repeat("long", 70)})
		text := strings.Join(rapid.SliceOfN(pieces, 0, 300).Draw(t, "pieces"), "")
		passages := Split(text)
		for _, passage := range passages {
			if n := utf8.RuneCountInString(passage); n == 0 || n > MaxPassage || !utf8.ValidString(passage) || !strings.Contains(text, passage) {
				t.Fatalf("the passage %q", passage)
			}
		}
		if got, want := strings.Fields(strings.Join(passages, "")), strings.Fields(text); strings.Join(got, "") != strings.Join(want, "") {
			t.Fatalf("got %q, want %q", got, want)
		}
	})
}

func TestLocate(t *testing.T) {
	text := NewText([]string{"It’s raining\nin Porto.", "The café is shut.", "Come later.", "I paid 250 for train 7, 100mg.", "No rain.", "我的猫叫Mimi。", "서울에서", "ฉันชอบแมว", "コーヒーが好き"})
	for quote, want := range map[string][]int{
		"It's raining in Porto.": {0}, "The cafe\u0301": {1}, "shut. Come": {1, 2}, "raining in Lisbon": nil, " ": nil,
		".": nil, "I": nil, "I ": nil, ". I": nil, "aining": nil, "Port": nil, "25": nil, "。": nil, "ม": nil,
		"I paid": {3}, "7": {3}, "100": {3}, "rain": {4}, "猫": {5}, "Mimi": {5}, "서울": {6}, "แมว": {7}, "コーヒー": {8},
	} {
		if got := text.Locate(quote); !slices.Equal(got, want) {
			t.Errorf("%q: got %v, want %v", quote, got, want)
		}
	}
}

func TestOnlyTheFinalAnswerIsRead(t *testing.T) {
	answer := func(value string) string {
		return `{"claims":[{"subject":"a","predicate":"b","quote":"c","value":"` + value + `"}]}`
	}
	draft, final := answer("draft"), answer("final")
	for reply, want := range map[string]string{
		"Perhaps " + draft + " No.\n</think>\n" + final:                                  "final",
		"Known is [], or {\"a\":1}.\n</think>\n" + final:                                 "final",
		"<think>" + draft + "</think><think>" + draft + "</think>" + final:               "final",
		"[THINK]" + draft + "[/THINK]" + final:                                           "final",
		"<|channel|>analysis<|message|>" + draft + "<|channel|>final<|message|>" + final: "final",
		`{"claims":[{"quote":"broken </think>` + final:                                   "final",
		"First " + draft + ", but really:\n```json\n" + final + "\n```":                  "final",
		`Given {"known":[]} and [{"n":1}]: ` + final + ` See [] and {"x":1}.`:            "final",
		`{"oops" ` + final:                        "final",
		answer("</think> <think>"):                "</think> <think>",
		draft + "</think>```json\n[]\n```":        "",
		draft + `</think>{"claims":[]}`:           "",
		draft + "</think>":                        "it holds no JSON object",
		draft + "</think>There is nothing in [].": "it holds no JSON object",
		"<think>" + draft:                         "it ends within its reasoning",
		draft + " No: " + final[:40]:              "its JSON is broken (unexpected EOF)",
		strings.Repeat(`[{"a":`, 100_000):         "its JSON is broken",
	} {
		items, err := ReadReply(reply)
		got := ""
		for _, item := range items {
			got += item.Values[0].String()
		}
		if err != nil {
			got = err.Error()
		}
		if !strings.HasPrefix(got, want) || want == "" && got != "" {
			t.Errorf("%.200q: got %q, want %q", reply, got, want)
		}
	}
}

func TestTheExampleInTheInstructionsHasTheFieldsOfTheSchema(t *testing.T) {
	var schema struct {
		Properties struct {
			Claims struct{ Items struct{ Required []string } }
		}
	}
	if err := json.Unmarshal(Schema(true), &schema); err != nil {
		t.Fatal(err)
	}
	example := strings.Split(Instructions, "\n")[4]
	if items, err := ReadReply(example); err != nil || len(items) != 1 {
		t.Errorf("the example %s: %v", example, err)
	}
	fields := schema.Properties.Claims.Items.Required
	if len(fields) != strings.Count(example, `":`)-1 || slices.ContainsFunc(fields, func(field string) bool { return !strings.Contains(example, `"`+field+`":`) }) {
		t.Errorf("the schema requires %v", fields)
	}
}

func TestReadReply(t *testing.T) {
	const claim = `{"subject":"a","predicate":"b","quote":"c","value":`
	for reply, want := range map[string]string{
		`{"claims":[]}`: "",
		"<think>{\"no\":1}</think>Here [1]:\n```json\n{\"claims\":[" + claim + "5}]}\n```": "add [5] <nil>",
		`[` + claim + `["x",true,12345678901234567891],"action":"Update"}]`:                "update [x true 12345678901234567891] <nil>",
		`[` + claim + `1},` + claim + `null}]`:                                             "it needs a subject",
		`[` + claim + `1,"action":"delete"}]`:                                              `malformed: claim 1: the action "delete"`,
		`[` + claim + `{"n":1}}]`:                                                          "malformed: claim 1: value",
		`[` + claim + `[` + strings.Repeat("1,", MaxValues) + `1]}]`:                       "malformed: it has more than",
		`{"claims":[` + claim:                                                              "malformed: its JSON is broken",
		`{"facts":[]}`:                                                                     `malformed: it has no array "claims"`,
		"I cannot help.":                                                                   "malformed: it holds no JSON",
	} {
		items, err := ReadReply(reply)
		got := ""
		for _, item := range items {
			got += fmt.Sprintln(item.Action, item.Values, item.Fault)
		}
		if err != nil {
			got = "malformed: " + err.Error()
		}
		if !strings.Contains(got, want) || want == "" && got != "" {
			t.Errorf("%.60q: got %q, want %q", reply, got, want)
		}
	}
}

func TestSpokenKnowsEveryMarkOfReasoning(t *testing.T) {
	for _, mark := range reasoningMarks {
		marks := strings.NewReplacer("(", mark[0], ")", mark[1])
		for reply, want := range map[string]string{
			"(Hm.)Yes.": "Yes.", " (Hm. )\n(So.) Yes.": "Yes.", "Hm.\n)\n\nYes.": "Yes.", "Hm.)Yes.": "Yes.", "(Hm.": "", "(Hm.)<|message|>Yes.": "Yes.",
			"End it with ) there.": "End it with ) there.", "Write `)`.": "Write `)`.", "Use (this) form.": "Use (this) form.", "(Hm.)Write:)": "Write:)",
		} {
			reply = marks.Replace(reply)
			if Spoken(reply) != marks.Replace(want) {
				t.Errorf("%q: got %q", reply, Spoken(reply))
			}
		}
	}
}

func TestAQuotationIsFoundWithoutCaseAndPunctuation(t *testing.T) {
	text := NewLooseText("It’s raining in ΚΩΣ, so `make` waits.", "We run 2.4 now. No rain!", "我的猫，叫Mimi。")
	for quote, want := range map[string]string{
		"its raining.": "It’s raining", "κως so make waits": "ΚΩΣ, so `make` waits", "Waits; we": "waits. We", "RAIN": "rain", "猫叫mimi": "猫，叫Mimi",
		"run 2.4.": "run 2.4", "run 24": "", "run 2,4": "", "Aining": "", "...": "", "we run now": "",
	} {
		if got := text.Find(quote); got != want {
			t.Errorf("%q: got %q, want %q", quote, got, want)
		}
	}
}

func TestAnAbridgedTextFits(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		text := rapid.String().Draw(t, "text")
		tokens := rapid.IntRange(3, 20).Draw(t, "tokens")
		if got := Abridge(text, tokens); Tokens(got) > tokens || Tokens(text) <= tokens && got != text {
			t.Fatalf("got %q", got)
		}
	})
}

func TestTheLongestReplyIsRead(t *testing.T) {
	const claim = `{"quote":"q","subject":"s","predicate":"p","value":1,"action":"add","denies":false,"replaces":null,"lasting":"true","until":2030}`
	items, err := ReadReply("[" + strings.Repeat(claim+",", MaxValues-1) + claim + "]")
	if err != nil || len(items) != MaxValues || !items[0].Lasting || *items[0].End() != 1924992000 {
		t.Errorf("%d items: %v", len(items), err)
	}
}

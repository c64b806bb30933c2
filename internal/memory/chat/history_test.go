package chat_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/internal/memory/chat"
)

func read(t *testing.T, history string) ([]chat.Message, error) {
	t.Helper()
	var items []any
	if err := json.Unmarshal([]byte("["+history+"]"), &items); err != nil {
		t.Fatal(err)
	}
	return chat.Read(items)
}

func TestEveryLibraryGivesTheSameMessages(t *testing.T) {
	for library, history := range map[string]string{
		"OpenAI chat": `{"role":"developer","content":"secret"}, {"role":"user","content":[{"type":"text","text":"Hi"},{"type":"image_url","image_url":{"url":"x"}}]},
			{"role":"assistant","content":null,"tool_calls":[{"id":"1"}]}, {"role":"tool","content":"secret"}, {"role":"function","name":"f","content":"secret"},
			{"role":"assistant","content":null,"refusal":"No","reasoning_content":"secret"}`,
		"OpenAI responses": `{"type":"message","role":"user","content":[{"type":"input_text","text":"Hi"}]}, {"type":"reasoning","content":[{"type":"reasoning_text","text":"secret"}]},
			{"type":"function_call","name":"f","arguments":"{}"}, {"type":"function_call_output","output":"secret"}, {"type":"item_reference","id":"1"},
			{"type":"message","role":"assistant","content":[{"type":"refusal","refusal":"No"}]}`,
		"Anthropic": `{"role":"user","content":"Hi"}, {"role":"assistant","content":[{"type":"thinking","thinking":"secret"},{"type":"tool_use","name":"f"}]},
			{"role":"user","content":[{"type":"tool_result","content":[{"type":"text","text":"secret"}]},{"type":"search_result","content":[{"type":"text","text":"secret"}]}]},
			{"type":"message","role":"assistant","content":[{"type":"text","text":"No"}]}`,
		"Gemini": `{"role":"user","parts":["Hi",{"inline_data":{}}]}, {"role":"user","parts":[{"function_response":{}}]},
			{"role":"model","parts":[{"text":"secret","thought":true},{"text":"No","thought":null}]}`,
		"Gemini, bare parts": `{"inline_data":{"data":"secret"}}, {"fileData":{}}, {"mime_type":"image/png","data":"secret"}, {"functionResponse":{}}, [{"inlineData":{}}],
			{"role":"user","parts":["Hi"]}, {"role":"model","parts":["[THINK]secret[/THINK]No"]}`,
		"LangChain": `["system","secret"], ["human","Hi"], {"type":"tool","name":"f","content":"secret"}, {"type":"remove","content":"","id":"1"},
			{"type":"AIMessageChunk","name":null,"content":[{"type":"reasoning","reasoning":"secret"},"No"]}`,
		"LangChain, serialised": `{"type":"system","data":{"content":"secret"}}, {"type":"human","data":{"content":"Hi"}},
			{"type":"constructor","id":["messages","ToolMessage"],"kwargs":{"content":"secret"}}, {"type":"constructor","id":["messages","AIMessage"],"kwargs":{"content":"No"}}`,
		"Pydantic AI": `{"kind":"request","instructions":"secret","parts":[{"part_kind":"system-prompt","content":"secret"},
				{"part_kind":"user-prompt","content":[{"kind":"text-content","content":"Hi"},{"kind":"image-url","url":"x"}]}]},
			{"kind":"request","parts":[{"part_kind":"tool-return","content":"secret"},{"part_kind":"retry-prompt","content":"secret"}]},
			{"kind":"response","parts":[{"part_kind":"thinking","content":"secret"},{"part_kind":"text","content":"No"}]}`,
		"Vercel AI SDK": `{"id":"a","role":"user","parts":[{"type":"text","text":"Hi"},{"type":"file","url":"x"}]},
			{"id":"b","role":"assistant","content":"","parts":[{"type":"step-start"},{"type":"reasoning","text":"secret"},{"type":"tool-weather"},{"type":"text","text":"No"}]}`,
		"reasoning in tags":  `{"role":"user","text":"Hi"}, {"type":"web_search_call"}, {"role":"assistant","content":"<think>secret"}, {"role":"assistant","content":"<think>secret</think>No"}`,
		"only a closing tag": `{"role":"user","text":"Hi"}, {"role":"user","content":7}, {"role":"assistant","content":"secret\n</think>\n\nNo"}`,
	} {
		messages, err := read(t, history)
		got, notText, unspoken := "", false, false
		for _, m := range messages {
			notText, unspoken = notText || m.NotText, unspoken || m.Unspoken
			if m.Text != "" {
				got += m.Speaker + ": " + m.Text + "; "
			}
		}
		if got != "user: Hi; assistant: No; " || err != nil || !notText || !unspoken {
			t.Errorf("%s: %q, %v; left out what is no text: %v, and what is unspoken: %v", library, got, err, notText, unspoken)
		}
	}
}

func TestSpeakersIDsAndTimes(t *testing.T) {
	for history, want := range map[string]string{
		`"A", {"type":"note","content":"B"}, {"role":"caller","content":["C","D"]}`:                                                   "1  A; 2  B; 3 caller C\n\nD; ",
		`["A", {"inline_data":{}}], ["human", [{"text":"B"}]]`:                                                                        "1  A; 2 user B; ",
		`{"role":"user","name":"Mara","content":"A"}, {"speaker":"system","text":"B"}`:                                                "1 Mara A; 2 system B; ",
		`{"role":"assistant","content":"End it with </think> there."}`:                                                                "1 assistant End it with </think> there.; ",
		`{"id":"a","text":"A"}, {"id":7,"text":"B"}, {"id":"__fake_id__","text":"C"}, {"id":"d","text":"D"}, {"id":"d","text":"E"}`:   "1  A #a; 2  B #7; 3  C; 4  D; 5  E; ",
		`{"text":"A","timestamp":1714521600.9}, {"text":"B","timestamp":1714521600900}, {"text":"C","timestamp":"2024-05-01"}`:        "1  A @0; 2  B @0; 3  C @0; ",
		`{"text":"A","timestamp":"2024-05-01 00:01"}, {"text":"B","timestamp":"2024-05-01T02:00:05.25+02:00"}`:                        "1  A @60; 2  B @5; ",
		`{"kind":"request","parts":[{"part_kind":"user-prompt","content":"A","timestamp":1714521609},{"content":"B"}]}, {"text":"C"}`: "1 user A @9; 1 user B; 2  C; ",
	} {
		messages, err := read(t, history)
		got := ""
		for _, m := range messages {
			got += fmt.Sprintf("%d %s %s", m.Item, m.Speaker, m.Text)
			if m.ID != "" {
				got += " #" + m.ID
			}
			if m.Timestamp != nil {
				got += fmt.Sprint(" @", *m.Timestamp-1714521600)
			}
			got += "; "
		}
		if got != want || err != nil {
			t.Errorf("%s: %q, %v, want %q", history, got, err, want)
		}
	}
}

func TestWhatIsNoMessageIsRefused(t *testing.T) {
	for _, item := range []string{`{"words":"x"}`, `7`, `null`, `["a","b","c"]`, `{"text":"A","timestamp":"May"}`, `{"text":"A","timestamp":-1}`, `{"text":"A","timestamp":1e30}`} {
		if _, err := read(t, `"fine",`+item); err == nil || !strings.Contains(fault.Of(err).Field, "message 2") {
			t.Errorf("%s: %v", item, err)
		}
	}
}

func TestTheChunksOfAReplyAreJoined(t *testing.T) {
	for history, want := range map[string]string{
		`{"role":"model","parts":["Lju"]}, {"role":"model","parts":[]}, {"role":"model","parts":["bljana"]}, {"role":"model","parts":[" "]}, {"role":"model","parts":["it is"]}`:       "Ljubljana it is|",
		`{"role":"model","parts":["<think>A"]}, {"role":"model","parts":["B</think>C"]}, {"role":"user","parts":["D"]}, {"role":"user","parts":["E"]}, {"role":"model","parts":["F"]}`: "C|D|E|F|",
		`{"role":"model","parts":["A",{"function_call":{}}]}, {"role":"model","parts":["B"]}`:                                                                                          "A\n\nB|",
		`{"type":"AIMessageChunk","content":"A"}, {"type":"AIMessageChunk","content":"B"}`:                                                                                             "AB|",
		`{"type":"ai","id":"1","content":"A"}, {"type":"ai","id":"1","content":"B"}, {"type":"AIMessageChunk","id":"2","content":"C"}`:                                                 "AB1|C2|",
		`{"role":"assistant","content":"A"}, {"role":"assistant","content":"B"}`:                                                                                                       "A|B|",
		`{"role":"assistant","id":"__fake_id__","content":"A"}, {"role":"assistant","id":"__fake_id__","content":"B"}`:                                                                 "A|B|",
	} {
		messages, err := read(t, history)
		got := ""
		for _, m := range messages {
			got += m.Text + m.ID + "|"
		}
		if got != want || err != nil {
			t.Errorf("%s: %q, %v, want %q", history, got, err, want)
		}
	}
}

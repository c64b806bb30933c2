package chat

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/internal/memory/prose"
)

// Message is what an item of a history says. Its text may be empty.
type Message struct {
	v1.TextMessage
	// ID is the one that its library gave it, or "".
	ID string
	// Item is its place in the history, counted from 1.
	Item int
	// Assistant says that its role is that of the assistant, whatever its speaker is called.
	Assistant bool
	// NotText and Unspoken say that a part was left out: a tool call or an image, or else a system
	// prompt or reasoning.
	NotText, Unspoken bool
	// Zone is that of its timestamp.
	Zone Zone
	// Chunks are the messages of a streamed reply that it was joined from.
	Chunks []Message

	// chunk says that it may be a piece of a streamed reply. written is its text with any reasoning.
	chunk   bool
	written string
}

// object is an item of a history, or one of its parts.
type object = map[string]any

var (
	// roles has the libraries' names for the usual roles.
	roles = map[string]string{
		"human": "user", "request": "user", "user_input": "user",
		"ai": "assistant", "model": "assistant", "response": "assistant", "model_output": "assistant",
		"user": "user", "assistant": "assistant", "developer": "system", "function": "tool",
	}
	// textKinds are the kinds of parts that hold what somebody said.
	textKinds    = []string{"", "text", "input_text", "output_text", "refusal", "user-prompt", "text-content", "structured-content", "speech"}
	unspokenKind = regexp.MustCompile(`system|instruction|reasoning|thinking|thought|compaction`)
	toolKind     = regexp.MustCompile(`(^|[_-])(tool|call)($|[_-])`)
	// bareParts are the members of Gemini's parts that are no text. Such a part has no kind, and may stand for a message.
	bareParts = strings.Fields("inline_data inlineData file_data fileData mime_type mimeType function_call functionCall function_response functionResponse")
)

// MaxMessages bounds a history, and so the memory that its messages take.
const MaxMessages = 100_000

// placeholderID is what OpenAI Agents calls every reply of a model that gives no ids.
const placeholderID = "__fake_id__"

// Read returns the messages of a history, which is decoded JSON. It knows the forms of OpenAI (chat
// completions and responses), Anthropic, Gemini, LangChain, Pydantic AI and the Vercel AI SDK. The chunks of
// a streamed reply become one message.
func Read(history []any) ([]Message, error) {
	messages, uses := make([]Message, 0, len(history)), map[string]int{}
	for i, item := range history {
		if fields, _ := item.(object); len(messages)+len(requestParts(fields)) > MaxMessages {
			return nil, &fault.Error{Code: v1.CodeBodyTooLarge, Field: "history", Detail: fmt.Sprintf("more than %d messages", MaxMessages),
				Fix: "name the conversation, and send only its last messages"}
		}
		for _, fields := range unwrap(item) {
			m, err := readMessage(fields)
			if err != nil {
				err.Field = fmt.Sprintf("message %d", i+1)
				return nil, err
			}
			m.Item = i + 1
			messages = append(messages, m)
		}
	}
	messages = joinChunks(messages)
	for _, m := range messages {
		uses[m.ID]++
	}
	for i, m := range messages {
		if uses[m.ID] > 1 || m.ID == placeholderID { // it identifies nothing
			messages[i].ID = ""
		}
	}
	return messages, nil
}

// AsVersion03 returns an item of a history as the SDKs of version 0.3 sent it, whatever its role. The hash
// of a text that they stored was made from that.
func AsVersion03(item any) v1.TextMessage {
	fields, _ := item.(object)
	content := first(fields, "content", "text", "parts")
	if fields == nil {
		content = item
	}
	parts, isList := content.([]any)
	if !isList {
		parts = []any{content}
	}
	var texts []string
	for _, part := range parts {
		if member, ok := part.(object); ok {
			part = member["text"]
		}
		if words, ok := part.(string); ok {
			texts = append(texts, words)
		}
	}
	return v1.TextMessage{Text: strings.Join(texts, "\n\n"), Timestamp: seconds(fields["timestamp"]),
		Speaker: cmp.Or(text(fields, "name"), text(fields, "speaker"), text(fields, "role"))}
}

// unwrap returns the messages in an item, each with its members at the top.
func unwrap(item any) []object {
	if words, ok := item.(string); ok {
		return []object{{"content": words}}
	}
	if list, _ := item.([]any); slices.ContainsFunc(list, func(part any) bool { _, is := part.(object); return is }) { // Gemini's parts
		return []object{{"content": list}}
	} else if len(list) == 2 { // LangChain's role and content
		return []object{{"role": list[0], "content": list[1]}}
	}
	fields, _ := item.(object)
	inner, _ := first(fields, "kwargs", "data").(object)
	switch parts := requestParts(fields); {
	case inner["content"] != nil && fields["content"] == nil: // as LangChain serialises a message
		inner["type"] = fields["type"]
		if fields["kwargs"] != nil {
			if class, _ := fields["id"].([]any); len(class) > 0 {
				inner["type"] = class[len(class)-1]
			}
		}
		return []object{inner}
	case len(parts) > 0:
		var each []object
		for _, part := range parts {
			member, _ := part.(object)
			each = append(each, object{"role": "user", "content": part, "timestamp": member["timestamp"]})
		}
		return each
	}
	return []object{fields}
}

// requestParts returns the parts of a request of Pydantic AI. Each is a message, because that library
// joins neighbouring requests as it goes.
func requestParts(fields object) []any {
	if fields["kind"] != "request" {
		return nil
	}
	parts, _ := fields["parts"].([]any)
	return parts
}

func readMessage(fields object) (m Message, _ *fault.Error) {
	kind := kindOf(fields)
	role := cmp.Or(roles[text(fields, "role")], text(fields, "role"), roles[kind])
	content := first(fields, "content", "parts", "text", "refusal")
	switch {
	case role == "system" || role == "" && unspokenKind.MatchString(kind) || fields["thought"] == true:
		return Message{Unspoken: true}, nil
	case role == "tool" || role == "" && (toolKind.MatchString(kind) || content == nil && (kind != "" || first(fields, bareParts...) != nil)):
		return Message{NotText: true}, nil
	case role == "" && !slices.ContainsFunc([]string{"content", "parts", "text", "role", "id"}, func(name string) bool { _, has := fields[name]; return has }):
		return m, &fault.Error{Code: assertion.CodeObjectInvalid, Detail: "it is no message", Fix: "give a string, or an object with a role and a content"}
	}
	m.NotText = first(fields, "tool_calls", "function_call") != nil
	m.Text = strings.Join(m.words(content), "\n\n")
	m.Assistant = role == Assistant
	if m.Assistant {
		m.chunk, m.written = isChunk(fields), m.Text
		spoken := prose.Spoken(m.Text)
		m.Text, m.Unspoken = spoken, m.Unspoken || spoken != m.Text
	}
	m.Speaker = cmp.Or(text(fields, "name"), text(fields, "speaker"), role)
	switch id := fields["id"].(type) {
	case string, float64:
		m.ID = fmt.Sprint(id)
	}
	if given := fields["timestamp"]; given != nil {
		m.Timestamp, m.Zone = seconds(given), ZoneOf(text(fields, "timestamp"))
		if m.Timestamp == nil {
			return m, &fault.Error{Code: assertion.CodeInvalidField, Detail: "its timestamp is no time from 1970 on", Fix: "give Unix seconds or an ISO 8601 time"}
		}
	}
	return m, nil
}

// words returns the texts in a message's content, and notes what else it has.
func (m *Message) words(content any) (texts []string) {
	switch content := content.(type) {
	case nil:
	case string:
		return []string{content}
	case []any:
		for _, part := range content {
			texts = append(texts, m.words(part)...)
		}
	case object:
		switch kind, said := kindOf(content), first(content, "text", "content", "refusal", "transcript"); {
		case content["thought"] == true || unspokenKind.MatchString(kind):
			m.Unspoken = true
		case slices.Contains(textKinds, kind) && (said != nil || kind != ""):
			return m.words(said)
		case kind != "step-start":
			m.NotText = true
		}
	default:
		m.NotText = true
	}
	return texts
}

// kindOf is the type of a message or a part. For LangChain's class AIMessageChunk, it is "ai".
func kindOf(fields object) string {
	kind := strings.ToLower(cmp.Or(text(fields, "part_kind"), text(fields, "type"), text(fields, "kind")))
	return strings.TrimSuffix(strings.TrimSuffix(kind, "chunk"), "message")
}

// first returns the first of some members that is not empty, or nil.
func first(fields object, names ...string) any {
	for _, name := range names {
		if list, isList := fields[name].([]any); fields[name] != nil && fields[name] != "" && (!isList || len(list) > 0) {
			return fields[name]
		}
	}
	return nil
}

func text(fields object, name string) string {
	value, _ := fields[name].(string)
	return value
}

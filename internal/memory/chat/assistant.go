package chat

import (
	"bytes"
	"encoding/json"
	"strings"

	"github.com/stemedb/stemedb/assertion"
)

// MetaRole is the name in source_metadata that has the value Assistant if a claim was drawn from the assistant's words.
const MetaRole = "stemedb:role"

// Assistant is the role of the model that takes part in a conversation. Every other speaker counts as a person.
const Assistant = "assistant"

// ByAssistant reports whether a claim is a passage that the assistant has said, or was drawn from one. Claims
// that version 0.4 or older has drawn do not say so themselves: ask about the passage that they are derived from.
func ByAssistant(claim *assertion.Assertion) bool {
	if !assertion.IsPassage(claim.Predicate) {
		return hasAssistantRole(claim.SourceMetadata)
	}
	text, _ := claim.Object.Text()
	mark, marked := MarkOf(claim)
	if mark.Assistant {
		return true
	}
	// Older versions have stored only the speaker. A plain text may be the transcript of both sides.
	return strings.HasPrefix(text, Assistant+": ") && (marked || !strings.Contains(text, "\nuser: "))
}

func hasAssistantRole(metadata []byte) bool {
	if !bytes.Contains(metadata, []byte(MetaRole)) {
		return false
	}
	var fields map[string]any
	return json.Unmarshal(metadata, &fields) == nil && fields[MetaRole] == Assistant
}

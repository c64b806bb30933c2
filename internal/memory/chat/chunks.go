package chat

import (
	"slices"
	"strings"

	"github.com/stemedb/stemedb/internal/memory/prose"
)

// isChunk reports whether a message of the assistant has a form in which a library keeps the pieces of a
// streamed reply. Gemini has no other mark for them than its role, which takes turns with the user's.
func isChunk(fields object) bool {
	return text(fields, "role") == "model" || strings.HasSuffix(strings.ToLower(text(fields, "type")), "chunk")
}

// MayBeChunk reports whether a message may be only a piece of a streamed reply.
func (m *Message) MayBeChunk() bool { return m.chunk }

// sameReply reports whether next goes on with the streamed reply that m is a chunk of.
func (m *Message) sameReply(next *Message) bool {
	if !m.Assistant || !next.Assistant || m.Speaker != next.Speaker {
		return false
	}
	if m.ID != "" && next.ID != "" {
		return m.ID == next.ID && m.ID != placeholderID
	}
	return m.chunk && next.chunk
}

// joinChunks makes one message of each streamed reply.
func joinChunks(messages []Message) []Message {
	joined := messages[:0]
	for start, end := 0, 1; start < len(messages); start, end = end, end+1 {
		for end < len(messages) && messages[end-1].sameReply(&messages[end]) {
			end++
		}
		if end == start+1 {
			joined = append(joined, messages[start])
		} else {
			joined = append(joined, join(slices.Clone(messages[start:end])))
		}
	}
	return joined
}

// join gives a reply the place and the time of its first chunk. Reasoning may span several chunks.
func join(chunks []Message) Message {
	reply := chunks[0]
	var written strings.Builder
	for i, chunk := range chunks {
		if i > 0 && chunks[i-1].NotText && chunk.written != "" { // it goes on after a tool call
			written.WriteString("\n\n")
		}
		written.WriteString(chunk.written)
		reply.NotText = reply.NotText || chunk.NotText
		reply.Unspoken = reply.Unspoken || chunk.Unspoken
	}
	reply.Text = prose.Spoken(written.String())
	reply.Unspoken = reply.Unspoken || reply.Text != written.String()
	for i := range chunks {
		chunks[i].ID = ""
	}
	reply.Chunks = chunks
	return reply
}

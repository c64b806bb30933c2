package texts

import (
	"slices"
	"strings"

	"github.com/stemedb/stemedb/internal/memory/chat"
)

// Version 0.4 stored each chunk of a streamed reply as a message. Such a reply must be recognised in its
// chunks, or it would be stored a second time, with any words that were erased since.

// chunksOf returns the chunks of a reply that have a text, if there are several.
func chunksOf(m message) (chunks []message) {
	for _, chunk := range m.Chunks {
		clean(&chunk.TextMessage)
		if strings.TrimSpace(chunk.Text) != "" {
			chunks = append(chunks, message{Message: chunk, key: chat.Digest(chunk.Speaker, chunk.Text), id: chat.Digest("")})
		}
	}
	if len(chunks) < 2 {
		return nil
	}
	return chunks
}

// isNextChunk reports whether an appended message is a further chunk of the reply that is stored under its id. It
// must then not replace that. A chunk that begins with the stored words is the sum of all chunks so far.
func (c *conversation) isNextChunk(m message, t *storedMessage) (bool, error) {
	if !m.MayBeChunk() || t.gone || t.Key == m.key || len(t.held) == 0 {
		return false, nil
	}
	first := slices.MinFunc(t.held, func(a, b heldPassage) int { return a.number - b.number })
	passage, err := c.View.Get(first.hash)
	if err != nil {
		return false, err
	}
	stored, _ := passage.Object.Text()
	stored = strings.TrimPrefix(stored, m.Speaker+": ")
	withoutSpaces := func(text string) string { return strings.Join(strings.Fields(text), "") }
	return !strings.HasPrefix(withoutSpaces(m.Text), withoutSpaces(stored)), nil
}

// splitStoredChunks takes apart the replies whose chunks are all stored in a named conversation.
func (c *conversation) splitStoredChunks() {
	stored := map[string]bool{}
	for _, t := range c.stored.storedMessages {
		stored[t.Key] = true
	}
	messages := make([]message, 0, len(c.messages))
	for _, m := range c.messages {
		chunks := chunksOf(m)
		if chunks != nil && !stored[m.key] && !slices.ContainsFunc(chunks, func(chunk message) bool { return !stored[chunk.key] }) {
			messages = append(messages, chunks...)
		} else {
			messages = append(messages, m)
		}
	}
	c.messages = messages
}

// matchUnnamedChunks is matchUnnamed for a history with streamed replies. A conversation without a name is known
// by all of its messages, so one that was begun in chunks has to go on in chunks.
func (c *conversation) matchUnnamedChunks() (began int, err error) {
	joined := c.messages
	var split []message
	secondChunk := 0
	for _, m := range joined {
		chunks := chunksOf(m)
		if chunks == nil {
			split = append(split, m)
			continue
		}
		if secondChunk == 0 {
			secondChunk = len(split) + 1
		}
		split = append(split, chunks...)
	}
	if secondChunk > 0 {
		c.messages = split
		began, err = c.matchUnnamed()
		if err != nil || c.messages[secondChunk].old {
			return began, err
		}
		c.messages, c.stored = joined, nil
	}
	return c.matchUnnamed()
}

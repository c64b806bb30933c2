package texts

import (
	"slices"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/memory/chat"
	"github.com/stemedb/stemedb/internal/memory/prose"
	"github.com/stemedb/stemedb/internal/text/unicode15"
	"github.com/stemedb/stemedb/query"
)

// A program that sends its last six messages without a name begins a new text with each call. An erased message stays
// out of those too. Its words count as said anew only if their neighbours show that. After A B C D, with C erased:
//
//	B C D E    C follows B, as it did
//	C D E F    nothing differs
//	S C D E    a summary has replaced B, but D still follows
//	E C X Y    said anew: both neighbours differ
//	E F C D    said anew: it is in the last turn, after another message

// turnMessages are a person's message and the reply.
const turnMessages = 2

// likeness is how the neighbour of a message compares with that of the same words elsewhere.
type likeness int

const (
	unknown likeness = iota // one of them is missing
	alike
	unlike
)

// keepErasedOut marks the new messages of an unnamed history that were erased from another text of its source.
func (c *conversation) keepErasedOut() error {
	source := unicode15.NFC(c.req.Source)
	erased, err := c.View.ClaimHashes(chat.SourceTraces(c.Scope, source), 1)
	if err != nil || len(erased) == 0 {
		return err
	}

	texts := map[string]*transcript{}
	for i := range c.messages {
		m := &c.messages[i]
		if m.old || m.gone {
			continue
		}

		traces, err := c.tracesOfWords(source, m)
		if err != nil {
			return err
		}

		for _, trace := range traces {
			id, number := chat.ErasedFrom(trace)
			if texts[id] == nil {
				texts[id], err = c.transcriptOf(id)
			}
			if err != nil {
				return err
			}
			m.gone = m.gone || !c.isSaidAnew(i, texts[id], number)
		}
	}
	return nil
}

// tracesOfWords returns the traces of the erased passages that a message would store again.
func (c *conversation) tracesOfWords(source string, m *message) (traces []assertion.Hash, _ error) {
	for _, text := range prose.Split(m.Text) {
		found, err := c.View.ClaimHashes(chat.WordTraces(c.Scope, source, unicode15.NFC(passageText(m.Speaker, text))), query.ShortScan)
		if err != nil {
			return nil, err
		}
		traces = append(traces, found...)
	}
	return traces, c.Step()
}

// transcriptOf reads the text with an id. If all of it is erased, the id alone leads to its traces.
func (c *conversation) transcriptOf(id string) (*transcript, error) {
	prefix, err := assertion.ParseHashPrefix(id)
	if err != nil {
		return nil, err
	}

	sources, err := c.View.SourceHashes(prefix, 1)
	if err != nil {
		return nil, err
	}
	return readTranscript(c.Reader, append(sources, prefix.First)[0], everyPassage)
}

// isSaidAnew reports whether the message at an index is another one than that with its words and a number in a transcript.
func (c *conversation) isSaidAnew(i int, s *transcript, number int) bool {
	before, after := c.compareAt(i-1, s, number-1), c.compareAt(i+1, s, number+1)
	inLastTurn := i > 0 && i >= len(c.messages)-turnMessages
	return before != alike && (after == unlike || inLastTurn)
}

// compareAt compares the message at an index with that of a number in a transcript, which may be erased too.
func (c *conversation) compareAt(i int, s *transcript, number int) likeness {
	keys, earlier := s.keysAt(number), s.keysAt(number-1)
	if number == 1 {
		earlier = []string{""}
	}
	if i < 0 || i >= len(c.messages) || len(keys) == 0 || len(earlier) == 0 {
		return unknown
	}

	m := c.messages[i]
	follows := func(key string) bool { return slices.Contains(keys, chat.Digest(key, m.Speaker, m.Text)) }
	if slices.ContainsFunc(earlier, follows) || slices.Contains(keys, chat.Digest(m.Speaker, m.Text)) { // without a name, or with one
		return alike
	}
	return unlike
}

func (s *transcript) keysAt(number int) (keys []string) {
	for _, t := range s.storedMessages {
		if t.Number == number {
			keys = append(keys, t.Key)
		}
	}
	return keys
}

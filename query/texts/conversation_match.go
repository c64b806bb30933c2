package texts

import (
	"cmp"
	"encoding/json"
	"iter"
	"reflect"
	"slices"

	"github.com/zeebo/blake3"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/memory/chat"
	"github.com/stemedb/stemedb/internal/text/unicode15"
)

// message is one of a call, with a text.
type message struct {
	chat.Message
	// key and id are digests. In a conversation without a name, the key covers all earlier messages too.
	key, id string
	// old says that it is stored, and storedMessage as what, unless that was not read.
	old           bool
	storedMessage *storedMessage
	// gone says that it was forgotten or erased in a conversation that this one has branched off, or overlaps.
	gone bool
}

// matchNamed finds the stored messages of a conversation that has a name.
func (c *conversation) matchNamed() (err error) {
	for i := range c.messages {
		m := &c.messages[i]
		m.key, m.id = chat.Digest(m.Speaker, m.Text), chat.Digest(m.ID)
	}
	var source assertion.Hash
	blake3.DeriveKey("stemedb conversation v1", []byte(c.Scope+"\x00"+unicode15.NFC(c.req.Conversation)), source[:])
	if c.stored, err = readTranscript(c.Reader, source, recentPassages); err != nil || len(c.messages) == 0 {
		return err
	}
	if c.req.Append {
		return c.matchAppended()
	}
	if c.stored, err = c.stored.withWhatIsGone(c.Reader); err != nil || c.align() {
		return err
	}
	if c.stored, err = c.stored.complete(c.Reader); err == nil {
		c.align()
	}
	return err
}

func (m message) hasID() bool { return m.ID != "" }

// matchAppended finds the appended messages whose ids say that they were forgotten or erased, or that they edit a recent one.
func (c *conversation) matchAppended() (err error) {
	if !slices.ContainsFunc(c.messages, message.hasID) {
		return nil
	}
	if c.stored, err = c.stored.withWhatIsGone(c.Reader); err != nil {
		return err
	}
	byID := c.stored.byID()
	for i, m := range c.messages {
		t := byID.find(m)
		if t == nil || !t.gone && !c.req.Replace {
			continue
		}
		follows, err := c.isNextChunk(m, t)
		if err != nil {
			return err
		}
		if follows {
			c.messages[i].id = chat.Digest("") // the id stays with the first chunk
		} else {
			c.messages[i].storedMessage, c.messages[i].old = t, true
		}
	}
	return nil
}

// align marks the old messages, unless it takes more than the end of the conversation to tell them.
func (c *conversation) align() bool {
	c.splitStoredChunks()
	storedMessages, noID := c.stored.storedMessages, chat.Digest("")
	stored, sent := make([]string, len(storedMessages)), make([]string, len(c.messages))
	byID, withoutID := c.stored.byID(), map[string]bool{}
	for i, t := range storedMessages {
		stored[i] = t.Key
		if t.ID == noID {
			withoutID[t.Key] = true
		}
	}
	for i, m := range c.messages {
		if t := byID.find(m); t != nil {
			sent[i] = t.Key
		} else {
			sent[i] = m.key
			if m.id != noID && !withoutID[m.key] {
				sent[i] += m.id // a new id makes it a new message, whatever it says
			}
		}
	}
	before := 0 // how many messages of the call come before those that were read
	if !c.stored.whole {
		if end := c.stored.messages(); len(stored) <= end && end <= len(sent) && slices.Equal(stored, sent[end-len(stored):end]) {
			before = end - len(stored)
		} else if len(sent) > len(stored) || chat.Overlap(stored, sent) < min(2, len(sent)) { // one message may overlap by chance
			return false
		}
	}
	if c.req.Replace && slices.ContainsFunc(c.messages[:before], message.hasID) { // any of them may have been edited
		return false
	}
	indexes := chat.Align(stored, sent[before:], func(idx int) bool { return storedMessages[idx].gone })
	for i := range c.messages {
		m := &c.messages[i]
		m.storedMessage = byID.find(*m)
		if m.storedMessage == nil && i >= before && indexes[i-before] >= 0 {
			m.storedMessage = storedMessages[indexes[i-before]]
		}
		m.old = m.storedMessage != nil || i < before
	}
	return true
}

// matchUnnamed finds the conversation of the same source that the call continues. Its hash was made from
// the messages of its first call, so each beginning of this call is tried. It returns how many messages
// the hash of the one that it settles on was made from.
func (c *conversation) matchUnnamed() (began int, err error) {
	for i, key := 0, ""; i < len(c.messages); i++ {
		m := &c.messages[i]
		key = chat.Digest(key, m.Speaker, m.Text)
		m.key, m.id = key, chat.Digest("")
	}
	covered := 0
	for b := range c.beginnings() {
		if b.messages <= covered {
			continue
		}
		s, err := readTranscript(c.Reader, b.sum(), recentPassages)
		if err == nil && s.messages() > len(c.messages) {
			s, err = s.complete(c.Reader)
		}
		if err != nil {
			return 0, err
		}
		if s.empty() || b.legacy && !s.unmarked {
			continue
		}
		if c.continues(s) { // but one that began later may hold more of the call
			c.stored, began, covered = s, b.messages, s.messages()
		} else if err := c.branchOff(s); err != nil {
			return 0, err
		}
	}
	if c.stored == nil {
		c.stored = &transcript{source: textSource(c.Scope, v1.TextRequest{Source: c.req.Source, Messages: c.spoken()}), whole: true}
		return len(c.messages), nil
	}
	before := 0
	if c.stored.unmarked {
		before = began
	} else if !c.stored.whole {
		before = c.stored.storedMessages[0].Number
	}
	c.matchByNumber(before)
	return began, nil
}

// firstCall is a call that may have begun a conversation.
type firstCall struct {
	*sourceHasher
	messages int
	// legacy says that it is hashed as by version 0.3, which also stored system messages.
	legacy bool
}

// beginnings yields those of this call, the shortest first. Each is valid until the next.
func (c *conversation) beginnings() iter.Seq[firstCall] {
	return func(yield func(firstCall) bool) {
		spoken, legacy := newIdentity(c.Scope, c.req.Source), newIdentity(c.Scope, c.req.Source)
		n, differs := 0, false
		for i, item := range c.req.History {
			m := chat.AsVersion03(item)
			m.Timestamp = cmp.Or(m.Timestamp, c.req.Timestamp)
			for ; n < len(c.messages) && c.messages[n].Item == i+1; n++ {
				differs = differs || !reflect.DeepEqual(m, c.messages[n].TextMessage)
				spoken.add(c.messages[n].TextMessage)
				if !yield(firstCall{spoken, n + 1, false}) {
					return
				}
			}
			differs = differs || n != i+1
			legacy.add(m)
			if differs && !yield(firstCall{legacy, n, true}) {
				return
			}
		}
	}
}

func (c *conversation) spoken() (messages []v1.TextMessage) {
	for _, m := range c.messages {
		messages = append(messages, m.TextMessage)
	}
	return messages
}

// branchOff marks what is gone of the messages that the call shares with a conversation that went on otherwise.
func (c *conversation) branchOff(s *transcript) error {
	s, err := s.withWhatIsGone(c.Reader)
	if err != nil {
		return err
	}
	for _, t := range s.storedMessages {
		if t.gone && t.Number <= len(c.messages) && c.messages[t.Number-1].key == t.Key {
			c.messages[t.Number-1].gone = true
		}
	}
	return nil
}

// matchByNumber marks the first messages as old, and those that are stored under their numbers.
func (c *conversation) matchByNumber(before int) {
	for i := range c.messages {
		c.messages[i].old = i < before
	}
	for _, t := range c.stored.storedMessages {
		if t.Number <= len(c.messages) && c.messages[t.Number-1].key == t.Key {
			c.messages[t.Number-1].storedMessage, c.messages[t.Number-1].old = t, true
		}
	}
}

// continues reports whether the call begins with the stored messages. A call that was overtaken by the
// next one has only the first of them.
func (c *conversation) continues(s *transcript) bool {
	last, same := 0, true
	for _, t := range s.storedMessages {
		if t.Number <= len(c.messages) {
			last, same = t.Number, t.Key == c.messages[t.Number-1].key || same && t.Number == last
		}
	}
	return same
}

// sourceHasher makes the source hash of a text from the JSON of [scope, source, messages].
type sourceHasher struct {
	hasher *blake3.Hasher
	comma  string
}

func newIdentity(scope, source string) *sourceHasher {
	id := &sourceHasher{hasher: blake3.NewDeriveKey("stemedb text v1")}
	id.write("[", scope)
	id.write(",", source)
	_, _ = id.hasher.WriteString(",[") // never fails
	return id
}

func (id *sourceHasher) write(before string, value any) {
	text, _ := json.Marshal(value) // strings and numbers cannot fail
	_, _ = id.hasher.Write(append([]byte(before), unicode15.NFC(string(text))...))
}

func (id *sourceHasher) add(m v1.TextMessage) {
	id.write(id.comma, m)
	id.comma = ","
}

func (id *sourceHasher) sum() assertion.Hash {
	ended := id.hasher.Clone()
	_, _ = ended.WriteString("]]") // never fails
	return assertion.Hash(ended.Sum(nil))
}

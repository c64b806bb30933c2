package texts

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/internal/load/paging"
	"github.com/stemedb/stemedb/internal/memory/chat"
	"github.com/stemedb/stemedb/internal/memory/prose"
	"github.com/stemedb/stemedb/query"
)

// namedInNotes bounds the messages that a note names.
const namedInNotes = 5

// conversation is one call of PrepareText with a history.
type conversation struct {
	query.Reader
	req v1.TextRequest
	// all are the messages of the history, and messages those of them that have a text.
	all      []chat.Message
	messages []message
	// cleaned are the items that had a NUL.
	cleaned []int
	stored  *transcript
	// repeated says that the call is the very one that stored all of the conversation.
	repeated bool
	// edited are the stored messages whose words the call replaces.
	edited []*storedMessage
}

func prepareConversation(r query.Reader, req v1.TextRequest) (*v1.TextResponse, error) {
	c := &conversation{Reader: r, req: req}
	if err := c.readHistory(); err != nil {
		return nil, err
	}
	if req.Conversation != "" {
		if err := c.matchNamed(); err != nil {
			return nil, err
		}
		return c.draft()
	}
	began, err := c.matchUnnamedChunks()
	if err != nil {
		return nil, err
	}
	if err := c.keepErasedOut(); err != nil {
		return nil, err
	}
	c.repeated = began == len(c.messages) && c.stored.messages() <= began
	// A call that has only the first of the stored messages adds nothing, like one that the next has overtaken.
	anew := c.stored.messages() > len(c.messages) && c.saidAtAnotherTime(c.messages[len(c.messages)-1])
	if !anew && (!c.repeated || began == 0) {
		return c.draft()
	}
	// The same words at another time are another text, and version 0.3 may have stored them as one.
	plain := req
	plain.Messages = dated(c.spoken(), req.Timestamp)
	source := textSource(r.Scope, plain)
	earlier, err := readTranscript(r, source, recentPassages)
	if err == nil && !c.stored.whole {
		if c.stored, err = c.stored.complete(r); err == nil {
			c.matchByNumber(0)
		}
	}
	if err != nil {
		return nil, err
	}
	if earlier.unmarked || source != c.stored.source && c.storedAtAnotherTime() {
		c.repeated = true
		return preparePlain(r, plain, c.zones(), c.notes(true))
	}
	c.repeated = c.repeated && !c.stored.unmarked
	return c.draft()
}

func (c *conversation) readHistory() (err error) {
	if c.all, err = chat.Read(c.req.History); err != nil {
		return err
	}
	for i := range c.all {
		m := &c.all[i]
		if clean(&m.TextMessage) {
			c.cleaned = append(c.cleaned, m.Item)
		}
		if len(m.Speaker) > assertion.MaxNameBytes {
			return &fault.Error{Code: assertion.CodeSourceMetadataInvalid, Field: fmt.Sprintf("message %d", m.Item),
				Detail: fmt.Sprintf("the name of its speaker has more than %d bytes", assertion.MaxNameBytes), Fix: "shorten it"}
		}
		if strings.TrimSpace(m.Text) != "" {
			c.messages = append(c.messages, message{Message: *m})
		}
	}
	return nil
}

func (c *conversation) storedAtAnotherTime() bool {
	return !slices.ContainsFunc(c.stored.storedMessages, func(t *storedMessage) bool { return t.gone }) &&
		!slices.ContainsFunc(c.messages, func(m message) bool { return m.gone }) &&
		slices.ContainsFunc(c.messages, c.saidAtAnotherTime)
}

// saidAtAnotherTime reports whether the time of a call gives a stored message another date.
func (c *conversation) saidAtAnotherTime(m message) bool {
	if c.req.Timestamp == nil || m.Timestamp != nil || m.storedMessage == nil || len(m.storedMessage.held) == 0 {
		return false
	}
	given, stored := *c.req.Timestamp, m.storedMessage.held[0].timestamp
	wasLocalTime := chat.ZoneOf(c.req.WrittenTime).Missing && int64(given)-int64(stored) == int64(c.req.UTCOffset)
	return given != stored && !wasLocalTime
}

// zoneOf is the zone of a message's time, which may be that of the call.
func (c *conversation) zoneOf(m message) chat.Zone {
	if m.Timestamp != nil {
		return m.Zone
	}
	return chat.ZoneOf(c.req.WrittenTime)
}

func (c *conversation) zones() (zones []chat.Zone) {
	for _, m := range c.messages {
		zones = append(zones, c.zoneOf(m))
	}
	return zones
}

// draft returns the passages of the new messages, and those that an interrupted call has not stored.
func (c *conversation) draft() (_ *v1.TextResponse, err error) {
	d := newDrafting(c.Reader, c.req, c.stored.source)
	d.metadata[assertion.MetaList] = d.out.ID // if two calls at once give two passages one subject, both hold
	// A text that was forgotten as a whole can be stored again, as long as it never grew.
	again := c.repeated && !slices.ContainsFunc(c.stored.storedMessages, func(t *storedMessage) bool { return len(t.held) > 0 || t.erased })
	for _, m := range c.messages {
		if c.edits(m) {
			c.edited = append(c.edited, m.storedMessage)
		}
		if m.old {
			d.out.LastStored = m.Item
		}
	}
	var backlog chat.Backlog
	if c.req.Extract && !c.repeated {
		if backlog, err = c.leaveUnread(d.out); err != nil {
			return nil, err
		}
	}
	number, last, size := c.stored.messages(), c.stored.passages, 0
	for i, m := range c.messages {
		t := m.storedMessage
		edits := c.edits(m)
		if !edits && (m.gone || m.old && (t == nil || t.Key != m.key || !c.repeated && !t.unfinished())) {
			continue
		}
		size += len(m.Text)
		if size > v1.MaxAssertBytes {
			return nil, &fault.Error{Code: v1.CodeBodyTooLarge, Field: fmt.Sprintf("message %d", m.Item),
				Detail: fmt.Sprintf("with it, the new messages have more than %d bytes", v1.MaxAssertBytes), Fix: "add fewer or shorter messages in each call"}
		}
		passages := prose.Split(m.Text)
		said := utterance{TextMessage: m.TextMessage, zone: c.zoneOf(m)}
		if t == nil || edits {
			mark := chat.Mark{Key: m.key, ID: m.id, Assistant: m.Assistant, Extract: c.req.Extract, Backlog: backlog}
			if m.Speaker != "user" && m.Speaker != chat.Assistant {
				mark.NameBytes = len(m.Speaker)
			}
			if edits {
				mark.Edit = t.Edit + 1
			}
			switch {
			case edits && c.keepsPlace(i):
				mark.Number, said.replaces = t.Number, t
			case c.req.Conversation == "":
				mark.Number = i + 1
			default:
				number++
				mark.Number = number
			}
			mark.First = max(mark.Number, last+1)
			if said.replaces != nil && (t.Last == last || len(passages) <= t.Last-t.First+1) {
				mark.First = t.First
			}
			mark.Last = mark.First + len(passages) - 1
			if mark.First < mark.Unread { // the model has yet to read the new words
				mark.Backlog = chat.Backlog{Unread: mark.First}
				backlog = mark.Backlog
			}
			last = max(last, mark.Last)
			t = &storedMessage{Mark: mark}
		}
		said.edited = t.Edit > 0
		d.metadata[chat.MetaMessage] = t.Mark
		for j, text := range passages {
			if held := t.holds(t.First + j); held && c.repeated || !held && (!t.gone || again) {
				if err := d.add(said, text, t.First+j); err != nil {
					return nil, assertion.InField(fmt.Sprintf("message %d", m.Item), err)
				}
			}
		}
		if edits && t.Number < c.stored.messages() { // what follows has other messages before it
			d.parts.end()
		}
	}
	d.out.Notes = append(c.notes(again), d.out.Notes...)
	if err := c.planReplacement(d.out); err != nil {
		return nil, err
	}
	if c.repeated { // the model may have read some parts
		d.out.Parts, err = withoutRead(c.Reader, d.out.Parts)
	}
	return d.out, err
}

// notes say what was left out. Earlier calls have said so for the items up to the last old message.
func (c *conversation) notes(again bool) (notes []string) {
	told, gone := 0, false
	var changed, edited, notText, unspoken, empty []int
	for _, m := range c.messages {
		if m.old && !c.repeated {
			told = m.Item
		}
		gone = gone || m.gone || m.storedMessage != nil && m.storedMessage.gone && !again
		if c.edits(m) {
			edited = append(edited, m.Item)
		} else if m.storedMessage != nil && m.storedMessage.Key != m.key && !m.storedMessage.gone {
			changed = append(changed, m.Item)
		}
	}
	for _, m := range c.all {
		if m.Item > told && m.NotText {
			notText = append(notText, m.Item)
		}
		if m.Item > told && m.Unspoken {
			unspoken = append(unspoken, m.Item)
		}
		if m.Item > told && !m.NotText && !m.Unspoken && strings.TrimSpace(m.Text) == "" {
			empty = append(empty, m.Item)
		}
	}
	note := func(applies bool, text string) {
		if applies {
			notes = append(notes, text)
		}
	}
	cleaned := slices.DeleteFunc(c.cleaned, func(item int) bool { return item <= told })
	note(notText != nil, "what is not text in "+naming(notText)+" was left out, such as tool calls and images")
	note(unspoken != nil, "system prompts and reasoning in "+naming(unspoken)+" were left out")
	note(empty != nil, fmt.Sprintf(emptyNote, len(empty)))
	note(len(cleaned) > 0, "a NUL was removed from "+naming(cleaned))
	note(edited != nil, "the new words of "+naming(edited)+" replace those that were stored under the same id")
	note(changed != nil, "other words are stored under the id of "+naming(changed)+", and they stay")
	note(gone, "messages that were forgotten or erased were not stored again")
	note(c.req.Append && c.req.Conversation == "", "append has no effect without the name of a conversation")
	note(len(c.messages) == 0, "there is nothing to store")
	note(told > 0 && edited == nil && !slices.ContainsFunc(c.messages, func(m message) bool { return !m.old }), "no message is new")
	return notes
}

// naming names some messages by their positions in the history.
func naming(items []int) string {
	items = slices.Compact(slices.Clone(items))
	var names []string
	for _, item := range paging.First(items, namedInNotes) {
		names = append(names, strconv.Itoa(item))
	}
	switch more := len(items) - namedInNotes; {
	case len(items) == 1:
		return "message " + names[0]
	case more > 0:
		return fmt.Sprintf("messages %s and %d more", strings.Join(names, ", "), more)
	}
	return "messages " + strings.Join(names, ", ")
}

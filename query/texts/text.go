package texts

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/internal/memory/chat"
	"github.com/stemedb/stemedb/internal/memory/prose"
	"github.com/stemedb/stemedb/internal/text/unicode15"
	"github.com/stemedb/stemedb/query"
)

const (
	// metaAgain, in source_metadata, counts the equal claims that were withdrawn or erased.
	metaAgain = "again"

	emptyNote     = "messages without text were left out: %d"
	correctedNote = "passages that were corrected since were not stored again, so the corrections stand"
)

// PrepareText cuts a text, or the new messages of a conversation, into passages, and returns their claims
// for an agent to sign.
func PrepareText(r query.Reader, req v1.TextRequest) (*v1.TextResponse, error) {
	out, err := prepare(r, req)
	if err != nil || len(out.Passages) == 0 {
		return out, err
	}
	retracted, err := anyRetracted(r, out.Passages[0].SourceHash, out.Passages[0].NamedSource())
	if retracted {
		out.Notes = append(out.Notes, "its source is retracted, so the text is not recalled until an administrator reinstates the source")
	}
	return out, err
}

func anyRetracted(r query.Reader, sources ...assertion.Hash) (bool, error) {
	for _, source := range sources {
		record, err := r.Whole.Source(source)
		if err != nil || query.FromSource(source, &record).Status == v1.SourceRetracted {
			return err == nil, err
		}
	}
	return false, nil
}

func prepare(r query.Reader, req v1.TextRequest) (*v1.TextResponse, error) {
	if req.History != nil {
		return prepareConversation(r, req)
	}
	zones := make([]chat.Zone, len(req.Messages))
	for i, message := range req.Messages {
		if message.Timestamp == nil {
			zones[i] = chat.ZoneOf(req.WrittenTime)
		}
	}
	req.Messages = dated(req.Messages, req.Timestamp)
	var notes []string
	for i := range req.Messages {
		if clean(&req.Messages[i]) {
			notes = []string{"a NUL was removed"}
		}
	}
	return preparePlain(r, req, zones, notes)
}

// preparePlain prepares a text that does not grow, from messages that are dated and clean, and the zones of their times.
func preparePlain(r query.Reader, req v1.TextRequest, zones []chat.Zone, notes []string) (_ *v1.TextResponse, err error) {
	d, empty := newDrafting(r, req, textSource(r.Scope, req)), 0
	for i, message := range req.Messages {
		passages := prose.Split(message.Text)
		if len(passages) == 0 {
			empty++
		}
		d.undatedNote = req.History == nil && len(req.Messages) == 1 && len(passages) == 1 && message.Timestamp == nil
		for _, text := range passages {
			if err := d.add(utterance{TextMessage: message, zone: zones[i]}, text, d.seen+1); err != nil {
				return nil, assertion.InField(fmt.Sprintf("messages[%d]", i), err)
			}
		}
	}
	if d.seen == 0 {
		return nil, &fault.Error{Code: assertion.CodeObjectInvalid, Field: "messages", Detail: "the text is empty", Fix: "give at least one word"}
	}
	d.out.Notes = append(notes, d.out.Notes...)
	if empty > 0 {
		d.out.Notes = append(d.out.Notes, fmt.Sprintf(emptyNote, empty))
	}
	if req.Extract {
		d.out.Parts, err = withoutRead(r, d.out.Parts)
	}
	return d.out, err
}

// dated returns a copy of some messages, in which those without a time have the given one.
func dated(messages []v1.TextMessage, timestamp *uint64) []v1.TextMessage {
	messages = slices.Clone(messages)
	for i := range messages {
		messages[i].Timestamp = cmp.Or(messages[i].Timestamp, timestamp)
	}
	return messages
}

// clean gives a message the form that claims need, and reports whether it had to remove a NUL.
func clean(m *v1.TextMessage) (hadNUL bool) {
	for _, text := range []*string{&m.Text, &m.Speaker} {
		hadNUL = hadNUL || strings.Contains(*text, "\x00")
		*text = unicode15.NFC(strings.ReplaceAll(*text, "\x00", ""))
	}
	return hadNUL
}

func textSource(scope string, req v1.TextRequest) assertion.Hash {
	identity := newIdentity(scope, req.Source)
	for _, message := range req.Messages {
		identity.add(message)
	}
	return identity.sum()
}

// textDraft collects the passages of one text.
type textDraft struct {
	query.Reader
	req      v1.TextRequest
	model    assertion.Assertion
	metadata map[string]any
	parts    partition
	out      *v1.TextResponse
	// seen counts the passages, including those that are left out because they were corrected.
	seen int
	// undatedNote says that the text is a single passage without a time, which may be said anew.
	undatedNote bool
}

func newDrafting(r query.Reader, req v1.TextRequest, source assertion.Hash) *textDraft {
	id := assertion.TextID(source)
	return &textDraft{Reader: r, req: req, parts: newPartition(req.PromptBudget), metadata: textMetadata(cmp.Or(req.Source, "text "+id), source, req.AgentID),
		model: assertion.Assertion{Predicate: assertion.PassagePredicate, SourceHash: source, Confidence: query.DefaultConfidence,
			SourceClass: *cmp.Or(req.SourceClass, new(assertion.Anecdotal)), Signatures: []assertion.Signature{}},
		out: &v1.TextResponse{ID: id, Passages: []assertion.Assertion{}, Parts: [][]assertion.Hash{}, Index: r.Index()}}
}

// utterance is a message with what decides the date of its passages.
type utterance struct {
	v1.TextMessage
	zone chat.Zone
	// edited says that other words were stored under its id before. If it keeps their time, replaces is that version.
	edited   bool
	replaces *storedMessage
}

// add drafts the passage with a number, whose text is a piece of a message.
func (d *textDraft) add(message utterance, text string, number int) error {
	d.seen++
	if d.seen > v1.MaxPassages {
		return &fault.Error{Code: assertion.CodeObjectInvalid, Field: "messages",
			Detail: fmt.Sprintf("more than %d passages", v1.MaxPassages), Fix: "store it in several calls"}
	}
	claim := d.model
	claim.Subject, claim.Object = assertion.PassageSubject(d.Scope, claim.SourceHash, number), assertion.Text(passageText(message.Speaker, text))
	switch corrected, err := d.stamp(&claim, message); {
	case err != nil:
		return err
	case corrected:
		if !slices.Contains(d.out.Notes, correctedNote) {
			d.out.Notes = append(d.out.Notes, correctedNote)
		}
		return nil
	}
	if err := complete(d.Reader, &claim, d.metadata); err != nil {
		return err
	}
	d.parts.add(&assertion.Claim{Assertion: claim, Hash: claim.ContentHash()})
	d.out.Passages, d.out.Parts = append(d.out.Passages, claim), d.parts.parts
	return nil
}

// passageText is a piece of a message as its passage has it.
func passageText(speaker, piece string) string {
	if speaker == "" {
		return piece
	}
	return speaker + ": " + piece
}

// textMetadata is what the passages of a text and the claims from it have in common. Naming the agent
// keeps a claim its own: it could not retract one that it had only co-signed.
func textMetadata(name string, source assertion.Hash, agent assertion.AgentID) map[string]any {
	return map[string]any{"source": name, "agent": agent.Short(), assertion.MetaText: assertion.TextID(source)}
}

// stamp dates a passage. One that the agent has stored already keeps its time and its confidence, so
// that sending a text again changes nothing, unless it is said anew. It reports whether the passage was
// corrected: its words were withdrawn, and others stand in their place.
func (d *textDraft) stamp(passage *assertion.Assertion, message utterance) (corrected bool, _ error) {
	var stored *assertion.Claim
	var withdrawn, reworded bool
	versions := assertion.Filter{Subject: passage.Subject, Predicate: assertion.PassagePredicate, Quarantined: true, Retracted: true, Superseded: true}
	_, err := d.Walk(versions, query.ShortScan, func(c *assertion.Claim) bool {
		same := c.Object == passage.Object
		withdrawn, reworded = withdrawn || same && c.Superseded, reworded || !same && c.Visible()
		if stored == nil && !c.Superseded && c.Owner(d.req.AgentID) {
			stored = c
		}
		return true
	})
	if err != nil {
		return false, err
	}
	if stored != nil {
		anew, err := d.sayAnew(stored)
		if err != nil {
			return false, err
		}
		if anew {
			stored = nil
		}
	}
	given := cmp.Or(message.Timestamp, d.req.Timestamp)
	if message.replaces != nil && message.Timestamp == nil && len(message.replaces.held) > 0 {
		given = nil
		if stored, err = d.View.Get(message.replaces.held[0].hash); err != nil {
			return false, err
		}
	}
	var date string
	passage.Timestamp, date = message.zone.Resolve(*cmp.Or(given, &d.At), d.At, d.req.UTCOffset)
	if stored != nil {
		passage.Confidence = stored.Confidence
		// A time without a zone may have been in the future, and so local time, only when it was first sent.
		if given == nil || message.zone.Missing || stored.Timestamp == passage.Timestamp {
			passage.Timestamp, date = stored.Timestamp, ownDate(stored)
		}
	}
	delete(d.metadata, chat.MetaDate)
	if date != "" && date != day(passage.Timestamp) {
		d.metadata[chat.MetaDate] = date
	}
	return withdrawn && reworded && !message.edited, nil
}

// complete gives a claim its metadata and checks it. If that very claim was withdrawn or erased,
// stating it again would have no effect, so the metadata then count the repetitions.
func complete(r query.Reader, claim *assertion.Assertion, metadata map[string]any) (err error) {
	defer delete(metadata, metaAgain)
	for again := 1; ; again++ {
		if claim.SourceMetadata, err = json.Marshal(metadata); err != nil {
			return err
		}
		if err := cmp.Or(claim.Normalize(), claim.Validate(), r.Engine.CheckTimestamp(claim, r.At), r.Ctx.Err()); err != nil {
			return err
		}
		switch held, err := r.View.Get(claim.ContentHash()); {
		case errors.Is(err, cluster.ErrErased), err == nil && held.Superseded:
			metadata[metaAgain] = again
		case errors.Is(err, cluster.ErrNotFound):
			return nil
		default:
			return err
		}
	}
}

// textOf is the id of the text that a claim is a passage of or was extracted from, or "".
func textOf(claim *assertion.Claim) string {
	if id := assertion.TextID(claim.SourceHash); strings.Contains(string(claim.SourceMetadata), `"`+assertion.MetaText+`":"`+id+`"`) {
		return id
	}
	return ""
}

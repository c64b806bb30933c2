package texts

import (
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/memory/chat"
)

// A message that comes with new words under its old id is edited. Each version has passages of its own, whose
// marks count the edits. A client stores the new version before it retracts the old one. If it is interrupted
// in between, the next call finds an earlier version that is still held, and plans the retraction again.

// edits reports whether a message of the call replaces the words that are stored under its id. What was
// forgotten or erased is not replaced, since the new words may well contain the old ones.
func (c *conversation) edits(m message) bool {
	t := m.storedMessage
	return c.req.Replace && t != nil && !t.gone && m.ID != "" && t.ID == m.id && t.Key != m.key
}

// keepsPlace reports whether the edited message at an index stays where and when it was said. It does not if the
// caller has dropped the messages after it, because the chat was then rewound, and the message is said anew.
func (c *conversation) keepsPlace(i int) bool {
	return c.req.Append || c.messages[i].storedMessage.Number == c.stored.messages() ||
		slices.ContainsFunc(c.messages[i+1:], func(later message) bool { return later.old })
}

// setAsideEarlierVersions takes the versions that were edited out of the messages. An erased one stays, so
// that its words are recognised.
func (s *transcript) setAsideEarlierVersions() {
	newest := map[string]*storedMessage{}
	for _, t := range s.storedMessages {
		if t.Edit > 0 && (newest[t.ID] == nil || t.Edit > newest[t.ID].Edit) {
			newest[t.ID] = t
		}
	}
	s.storedMessages = slices.DeleteFunc(s.storedMessages, func(t *storedMessage) bool {
		current := newest[t.ID]
		if current == nil || t.erased || t.Edit == current.Edit {
			return false
		}
		current.earlier = append(current.earlier, t)
		return true
	})
}

// planReplacement plans to forget the earlier versions of messages, together with the claims drawn from them.
func (c *conversation) planReplacement(out *v1.TextResponse) error {
	if !c.req.Replace {
		return nil
	}
	versions := slices.Clone(c.edited)
	for _, t := range c.stored.storedMessages {
		versions = append(versions, t.earlier...)
	}
	var own []*assertion.Claim
	for _, t := range versions {
		for _, p := range t.held {
			passage, err := c.View.Get(p.hash)
			if err != nil {
				return err
			}
			if passage.Owner(c.req.AgentID) {
				own = append(own, passage)
			} else if slices.Contains(c.edited, t) && !slices.Contains(out.Notes, foreignEditNote) {
				out.Notes = append(out.Notes, foreignEditNote)
			}
		}
	}
	if len(own) == 0 {
		return nil
	}
	out.Replaced = &v1.ForgetResponse{Claims: []assertion.Hash{}, Others: []v1.StillStated{}, Index: c.Index()}
	f := forgetPlan{Reader: c.Reader, ForgetRequest: v1.ForgetRequest{AgentID: c.req.AgentID}, out: out.Replaced}
	err := f.takePassages(own)
	if err == nil {
		out.Replaced.Records, err = f.records()
	}
	return err
}

const foreignEditNote = "another agent has stored the earlier words of an edited message, so they stay until that agent forgets them"

// messagesByID has the stored messages under the digests of their ids.
type messagesByID map[string][]*storedMessage

func (s *transcript) byID() messagesByID {
	byID, noID := messagesByID{}, chat.Digest("")
	for _, t := range s.storedMessages {
		if t.ID != noID {
			byID[t.ID] = append(byID[t.ID], t)
		}
	}
	return byID
}

// find returns what is stored under the id of a message, or nil. An earlier version that was erased counts only
// if the message has its words again.
func (byID messagesByID) find(m message) (found *storedMessage) {
	for _, t := range byID[m.id] {
		if t.gone && t.Key == m.key {
			return t
		}
		if found == nil || found.gone || !t.gone {
			found = t
		}
	}
	return found
}

package texts

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/load/paging"
	"github.com/stemedb/stemedb/internal/memory/chat"
	"github.com/stemedb/stemedb/query"
)

const (
	// unreadParts bounds the parts of earlier calls that one call hands to the model, so that a call after an
	// outage does not wait for all of them.
	unreadParts = 4
	// maxFailures bounds how often a part is tried in vain while the model reads others.
	maxFailures = 3
)

// leaveUnread adds the oldest parts that a model was to read and has not. It returns what the marks of the
// new messages must say of them.
func (c *conversation) leaveUnread(out *v1.TextResponse) (chat.Backlog, error) {
	if c.stored.lastForModel() == nil || c.stored.lastForModel().Unread < c.stored.storedMessages[0].First {
		whole, err := c.stored.complete(c.Reader)
		if err != nil {
			return chat.Backlog{}, err
		}
		return whole.unread(c.Reader, c.edited, c.req.PromptBudget, out)
	}
	return c.stored.unread(c.Reader, c.edited, c.req.PromptBudget, out)
}

// lastForModel is the last message that a model was to read, or nil. An edited one may have been stored after
// those that follow it, and its mark then has the newest backlog.
func (s *transcript) lastForModel() (last *storedMessage) {
	for _, t := range slices.Backward(s.storedMessages) {
		if t.Extract && (last == nil || t.Edit > 0 && t.storedAt.Compare(last.storedAt) > 0) {
			last = t
		}
	}
	return last
}

// unread leaves out the messages that the call edits, whose words no longer count.
func (s *transcript) unread(r query.Reader, edited []*storedMessage, promptBudget int, out *v1.TextResponse) (next chat.Backlog, _ error) {
	last := cmp.Or(s.lastForModel(), &storedMessage{})
	var passages []heldPassage
	for _, t := range s.storedMessages {
		if slices.ContainsFunc(edited, func(e *storedMessage) bool { return e.Mark == t.Mark }) {
			continue
		}
		for _, p := range t.held {
			if t.Extract && !t.gone && p.visible && p.number >= last.Unread {
				passages = append(passages, p)
			}
		}
	}
	slices.SortStableFunc(passages, func(a, b heldPassage) int { return a.number - b.number })
	passages, err := paging.Keep(passages, len(passages), func(p heldPassage) (bool, error) { return r.IsUnread(p.hash) })
	if err != nil {
		return next, err
	}
	all := newPartition(promptBudget)
	for i := 0; i < len(passages) && len(all.parts) <= unreadParts+1; i++ { // the first part may be given up
		passage, err := r.View.Get(passages[i].hash)
		if err != nil {
			return next, err
		}
		all.add(passage)
	}
	if len(passages) > 0 && passages[0].number == last.Unread {
		next.Failures = last.Failures
		if passages[len(passages)-1].number < last.First {
			next.Failures++
		}
	}
	if next.Failures >= maxFailures {
		n := len(all.parts[0])
		out.Notes = append(out.Notes, fmt.Sprintf("the model keeps failing on %d passages from %s on, so it does not get them again",
			n, assertion.PassageSubject("", s.source, passages[0].number)))
		passages, all.parts, next.Failures = passages[n:], all.parts[1:], 0
	}
	next.Unread = s.passages + 1
	if len(passages) > 0 {
		next.Unread, out.Unread = passages[0].number, paging.First(all.parts, unreadParts)
		out.Notes = append(out.Notes, fmt.Sprintf("passages of earlier calls that the model gets only now: %d of %d", len(slices.Concat(out.Unread...)), len(passages)))
	}
	return next, nil
}

package index

import (
	"testing"

	"github.com/stemedb/stemedb/assertion"
)

func actOn(topic, id string) *assertion.AuditEvent {
	return &assertion.AuditEvent{ID: id, At: shelfTime, By: assertion.Actor{Type: assertion.ActorOperator}, Topic: topic, Action: "done"}
}

// actsBefore lists the ids and positions of up to three acts.
func actsBefore(v *View, logIndex uint64) string {
	var found []any
	err := v.Acts(assertion.Position{Index: logIndex}, func(act assertion.Recorded[*assertion.AuditEvent]) bool {
		found = append(found, []any{act.Entry.ID, act.Commit.Index, act.Commit.Offset})
		return len(found) < 3
	})
	return printed(found, err)
}

func TestAnActIsStoredOnceAndLeavesTheDigest(t *testing.T) {
	s := newLedger(t)
	empty := s.viewAt(0).Digest()
	for i, id := range []string{"a", "b", "a", "c", "d"} {
		s.inBatch(func(b *Batch, c assertion.Commit) error {
			expect(t, printed(b.PutAct(actOn(assertion.ActBackup, id), c)), map[bool]string{false: "1", true: "0"}[i == 2])
			return nil
		})
	}
	v := s.viewAt(0)
	expect(t, actsBefore(v, 0), "[[d 5 0] [c 4 0] [b 2 0]]")
	expect(t, actsBefore(v, 4), "[[b 2 0] [a 1 0]]")
	expect(t, printed(v.Digest() == empty), "true")
}

func TestActsAreFoundByTheBeginningOfTheirIDs(t *testing.T) {
	s := newLedger(t)
	for _, id := range []string{"b-3", "a-1", "b-1", "c-1", "b-2"} {
		s.inBatch(func(b *Batch, c assertion.Commit) error {
			_, err := b.PutAct(actOn(assertion.ActExport, id), c)
			return err
		})
	}

	v := s.viewAt(0)
	for prefix, want := range map[string]string{"a-": "[a-1]", "b-": "[b-1 b-2]", "d-": "[]"} {
		var found []any
		err := v.ActsByID(prefix, func(act *assertion.AuditEvent) bool {
			found = append(found, act.ID)
			return len(found) < 2
		})
		expect(t, printed(found, err), want)
	}
}

func TestAnOrdinaryWriteIsNoAct(t *testing.T) {
	own := stating(ann, "a", "p", "1")
	text := func(content string) *assertion.Source {
		return &assertion.Source{Hash: assertion.Hash{7}, Title: "notes", SourceClass: assertion.Expert, Content: content}
	}
	for _, c := range []struct {
		name, topic string
		before      assertion.Entry
		entries     []assertion.Entry
		want        string
	}{
		{"an alias", assertion.ActAlias, own, []assertion.Entry{&assertion.Alias{Name: "a", Canonical: "b"}}, "[[act 2 1]]"},
		{"retracting one's own claim", assertion.ActOverruling, own, []assertion.Entry{supersede(ann, own, assertion.Retracts, shelfTime)}, "[]"},
		{"retracting another's", assertion.ActOverruling, own, []assertion.Entry{supersede(bob, own, assertion.Retracts, shelfTime)}, "[[act 2 1]]"},
		{"moving one's own claim", assertion.ActOverruling, own, []assertion.Entry{moving(ann, own, assertion.Deprecated)}, "[]"},
		{"moving another's", assertion.ActOverruling, own, []assertion.Entry{moving(bob, own, assertion.Deprecated)}, "[[act 2 1]]"},
		{"a claim that is there already", assertion.ActOverruling, own, []assertion.Entry{own}, "[]"},
		{"a claim with the retraction of another's", assertion.ActOverruling, own,
			[]assertion.Entry{stating(bob, "a", "p", "2"), supersede(bob, own, assertion.Retracts, shelfTime)}, "[[act 2 2]]"},
		{"the first text of a source", assertion.ActSource, own, []assertion.Entry{text("first")}, "[]"},
		{"a text that replaces a description", assertion.ActSource, text(""), []assertion.Entry{text("second")}, "[[act 2 1]]"},
		{"a description without a text", assertion.ActSource, own, []assertion.Entry{text("")}, "[[act 2 1]]"},
		{"a retraction of a source", assertion.ActSource, own, []assertion.Entry{&assertion.SourceStatus{Source: own.SourceHash, Retracted: true, Reason: "forged"}}, "[[act 2 1]]"},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := newLedger(t)
			s.store(c.before)
			s.inBatch(func(b *Batch, first assertion.Commit) error {
				for i, e := range c.entries {
					at := first
					at.Offset = uint16(i)
					putInBatch(t, b, e, at, "ops")
				}
				expect(t, printed(b.PutActAfter(actOn(c.topic, "act"), first, len(c.entries))), map[bool]string{false: "1", true: "0"}[c.want == "[]"])
				return nil
			})
			expect(t, actsBefore(s.viewAt(0), 0), c.want)
		})
	}
}

func putInBatch(t *testing.T, b *Batch, e assertion.Entry, c assertion.Commit, authority string) {
	t.Helper()
	record, err := e.MarshalBinary()
	succeed(t, err)
	if a, ok := e.(*assertion.Assertion); ok {
		_, err = b.Assert(a, a.ContentHash(), c, assertion.Admission{Authority: authority})
	} else {
		_, _, err = b.Put(e, record, c, assertion.Admission{Authority: authority})
	}
	succeed(t, err)
}

func TestAnAnnouncedActIsStoredOnlyInItsTerm(t *testing.T) {
	s := newLedger(t)
	announce := func(id string, term uint64) {
		s.inBatch(func(b *Batch, _ assertion.Commit) error { return b.Announce(actOn(assertion.ActMember, id), term) })
	}
	change := func(term uint64) {
		s.inBatch(func(b *Batch, c assertion.Commit) error { return b.PutAnnounced(c, term) })
	}
	begin := func(term uint64) {
		s.inBatch(func(b *Batch, _ assertion.Commit) error { return b.DropAnnounced(term) })
	}
	change(1)
	announce("made", 1)
	begin(1)
	change(1)
	s.view(func(v *View) { expect(t, printed(v.has(keyAnnounced)), "false") })
	announce("overtaken", 1)
	change(2)
	change(1)
	announce("dropped", 2)
	begin(3)
	change(2)
	expect(t, actsBefore(s.viewAt(0), 0), "[[made 4 0]]")
}

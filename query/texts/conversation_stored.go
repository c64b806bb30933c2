package texts

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/memory/chat"
	"github.com/stemedb/stemedb/query"
)

const (
	// recentPassages are read of a conversation at each call. The others are read only if these do not
	// tell what is new.
	recentPassages = 128
	// everyPassage bounds how many claims of a conversation are read.
	everyPassage = 1 << 20
)

// transcript is what is stored of a conversation, or of its end.
type transcript struct {
	source assertion.Hash
	// storedMessages are in the order of the conversation.
	storedMessages []*storedMessage
	// whole says that no earlier ones were left unread.
	whole bool
	// unmarked says that it began as a plain text, as every conversation of version 0.3 did.
	unmarked bool
	// erased says that a message was erased, however long ago.
	erased bool
	// passages is the highest number that a passage has or is to get.
	passages int
}

// storedMessage is what is stored of one message.
type storedMessage struct {
	chat.Mark
	// held are its passages, without those that are withdrawn or void.
	held []heldPassage
	// gone says that one was forgotten or erased.
	gone, erased bool
	// storedAt is where the log has one of its passages.
	storedAt assertion.Position
	// earlier are the versions that it has replaced under its id.
	earlier []*storedMessage
}

type heldPassage struct {
	number    int
	hash      assertion.Hash
	timestamp uint64
	visible   bool
}

func (t *storedMessage) holds(number int) bool {
	return slices.ContainsFunc(t.held, func(p heldPassage) bool { return p.number == number })
}

// unfinished reports whether a call ended before it had stored all of the message.
func (t *storedMessage) unfinished() bool { return !t.gone && len(t.held) <= t.Last-t.First }

func (s *transcript) empty() bool { return len(s.storedMessages) == 0 && !s.unmarked }

// messages is the number of the last message.
func (s *transcript) messages() int {
	if len(s.storedMessages) == 0 {
		return 0
	}
	return s.storedMessages[len(s.storedMessages)-1].Number
}

// readTranscript reads the end of a conversation. It reads all of it if that end has a gap.
func readTranscript(r query.Reader, source assertion.Hash, most int) (*transcript, error) {
	s, storedMessages := &transcript{source: source}, map[chat.Mark]*storedMessage{}
	messageOf := func(m chat.Mark) *storedMessage {
		same := wordsIn(m)
		same.Edit = m.Edit
		if storedMessages[same] == nil {
			storedMessages[same] = &storedMessage{Mark: m}
			s.storedMessages = append(s.storedMessages, storedMessages[same])
		}
		s.passages = max(s.passages, m.Last)
		return storedMessages[same]
	}
	subject := assertion.PassageSubject(r.Scope, source, 0)
	every := assertion.Filter{Source: &source, Predicate: assertion.PassagePredicate, Lifecycles: assertion.Lifecycles(),
		Quarantined: true, Retracted: true, Superseded: true, Void: true}
	read := 0
	complete, err := r.Walk(every, everyPassage, func(c *assertion.Claim) bool {
		digits, inScope := strings.CutPrefix(c.Subject, strings.TrimSuffix(subject, "0"))
		number, err := strconv.ParseUint(digits, 10, 31)
		if mark, marked := chat.MarkOf(&c.Assertion); inScope && err == nil && marked {
			messageOf(mark).add(c, int(number))
		} else if inScope && err == nil {
			s.unmarked, s.passages = true, max(s.passages, int(number))
		}
		read++
		return read < most
	})
	if err != nil {
		return nil, err
	}
	s.whole = complete || most == everyPassage
	slices.Reverse(s.storedMessages) // of two messages with one number, the older comes first
	oldest := 0
	if !s.whole && len(s.storedMessages) > 0 { // some passages of that message may not have been read
		oldest = slices.MinFunc(s.storedMessages, byNumber).Number
	}
	traces, err := r.View.ClaimHashes(chat.Traces(subject), everyPassage)
	versions := map[chat.Mark][]*storedMessage{} // a trace does not say how often its message was edited
	for _, t := range s.storedMessages {
		versions[wordsIn(t.Mark)] = append(versions[wordsIn(t.Mark)], t)
	}
	for _, trace := range traces {
		mark := chat.Traced(trace)
		s.passages, s.erased = max(s.passages, mark.Last), true
		erased := versions[wordsIn(mark)]
		if erased == nil {
			erased = []*storedMessage{messageOf(mark)}
		}
		for _, t := range erased {
			t.gone, t.erased = true, true
		}
	}
	s.setAsideEarlierVersions()
	s.storedMessages = slices.DeleteFunc(s.storedMessages, func(t *storedMessage) bool { return t.Number <= oldest })
	slices.SortStableFunc(s.storedMessages, byNumber)
	if err != nil || s.whole {
		return s, err
	}
	// The newest passages need not be the last ones, since a message may have any date.
	every.Subject = assertion.PassageSubject(r.Scope, source, s.passages+1)
	later, _, _, err := r.View.Claims(every, 1, query.ShortScan)
	if err == nil && (len(later) > 0 || s.hasGap()) {
		return readTranscript(r, source, everyPassage)
	}
	return s, err
}

// wordsIn reduces a mark to which words it stands for, in which message.
func wordsIn(m chat.Mark) chat.Mark { return chat.Mark{Number: m.Number, Key: m.Key, ID: m.ID} }

func byNumber(a, b *storedMessage) int { return cmp.Compare(a.Number, b.Number) }

func (t *storedMessage) add(c *assertion.Claim, number int) {
	t.gone, t.storedAt = t.gone || c.Superseded, c.Commit.Position
	if !c.Superseded && !c.Void && !t.holds(number) {
		t.held = append(t.held, heldPassage{number, c.Hash, c.Timestamp, c.Visible() && !c.SourceRetracted})
	}
}

func (s *transcript) hasGap() bool {
	for i, t := range s.storedMessages {
		if t.unfinished() || len(t.earlier) < t.Edit || i > 0 && t.Number > s.storedMessages[i-1].Number+1 {
			return true
		}
	}
	return len(s.storedMessages) == 0 || s.unmarked
}

// complete returns all of the conversation.
func (s *transcript) complete(r query.Reader) (*transcript, error) {
	if s.whole {
		return s, nil
	}
	return readTranscript(r, s.source, everyPassage)
}

// withWhatIsGone returns all of the conversation if a part of it was erased or it was forgotten, which
// takes its first passage too.
func (s *transcript) withWhatIsGone(r query.Reader) (*transcript, error) {
	if s.whole || s.erased {
		return s.complete(r)
	}
	first := assertion.Filter{Subject: assertion.PassageSubject(r.Scope, s.source, 1), Predicate: assertion.PassagePredicate, Quarantined: true, Retracted: true}
	if held, err := r.Exists(first); held || err != nil {
		return s, err
	}
	return s.complete(r)
}

package chat

import (
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"math"
	"strings"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

// MetaMessage is the name of the Mark in the source_metadata of a passage.
const MetaMessage = "stemedb:message"

// Mark says which message of a conversation a passage belongs to. Stored data depends on its form.
type Mark struct {
	// Number counts the messages from 1. Two calls at once may give two messages the same one.
	Number int `json:"number"`
	// First and Last are the numbers of the message's passages.
	First int `json:"first"`
	Last  int `json:"last"`
	// Key is the Digest of what was said, and ID that of the message's id, which may be "".
	Key string `json:"key"`
	ID  string `json:"id"`
	// Edit counts how often other words have replaced the message under its id.
	Edit int `json:"edit,omitempty"`
	// Assistant says that the assistant has said it, under whatever name.
	Assistant bool `json:"assistant,omitempty"`
	// NameBytes is the length of the name that begins each passage. It is 0 if the message had only a role.
	NameBytes int `json:"name_bytes,omitempty"`
	// Extract says that a model was to read the message.
	Extract bool `json:"extract,omitempty"`
	Backlog
}

// Backlog says how far the model had got when a message was stored, so that the next call need not look further back.
type Backlog struct {
	// Unread is the number of the first passage that it had yet to read.
	Unread int `json:"unread,omitempty"`
	// Failures counts the calls in which it has read new messages, but not that passage.
	Failures int `json:"failures,omitempty"`
}

const digestBytes = 7

// Digest is a short hash of texts without NUL.
func Digest(texts ...string) string {
	sum := sha256.Sum256([]byte(strings.Join(texts, "\x00")))
	return hex.EncodeToString(sum[:digestBytes])
}

// MarkOf returns the mark of a passage, if it has a valid one.
func MarkOf(passage *assertion.Assertion) (Mark, bool) {
	var metadata struct {
		Mark Mark `json:"stemedb:message"`
	}
	if !assertion.IsPassage(passage.Predicate) || json.Unmarshal(passage.SourceMetadata, &metadata) != nil {
		return Mark{}, false
	}
	m := metadata.Mark
	return m, 0 < m.Number && m.Number <= m.First && m.First <= m.Last && m.Last < math.MaxInt32 && m.Last-m.First < v1.MaxPassages &&
		len(m.Key) == 2*digestBytes && len(m.ID) == len(m.Key)
}

// NameIn returns the name of the speaker of a passage with this mark, or "".
func (m Mark) NameIn(passage string) string {
	if m.NameBytes <= 0 || m.NameBytes > len(passage) || !strings.HasPrefix(passage[m.NameBytes:], ": ") {
		return ""
	}
	return passage[:m.NameBytes]
}

// A trace is what an erasure keeps of a mark, so that the message is not stored again. The erasure bars
// it like the hash of a claim, which every format of the log, backups and exports can hold. Its bytes are
// traceStart, 6 for the conversation, 4 each for Number and Last, and the two digests.
const traceStart = "\xc4\xa7\x7a\xce"

// Traces is the range of the traces of a conversation, whose passages have subjects like this one.
func Traces(subject string) assertion.HashPrefix {
	sum := sha256.Sum256([]byte(strings.TrimRight(subject, "0123456789")))
	return rangeOf(append([]byte(traceStart), sum[:6]...))
}

// TraceOf returns the trace of a claim, if that is a passage of a conversation.
func TraceOf(passage *assertion.Assertion) (assertion.Hash, bool) {
	m, ok := MarkOf(passage)
	if !ok {
		return assertion.Hash{}, false
	}
	start := Traces(passage.Subject).First
	trace, err := assertion.ParseHash(fmt.Sprintf("%x%08x%08x%s%s", start[:10], m.Number, m.Last, m.Key, m.ID))
	return trace, err == nil
}

// IsTrace tells the traces in an erasure from the hashes of its claims.
func IsTrace(h assertion.Hash) bool { return string(h[:len(traceStart)]) == traceStart }

// Traced returns what a trace keeps of a mark.
func Traced(trace assertion.Hash) Mark {
	last := int(binary.BigEndian.Uint32(trace[14:]))
	return Mark{Number: int(binary.BigEndian.Uint32(trace[10:])), First: last, Last: last,
		Key: hex.EncodeToString(trace[18 : 18+digestBytes]), ID: hex.EncodeToString(trace[18+digestBytes:])}
}

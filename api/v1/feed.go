package v1

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/stemedb/stemedb/assertion"
)

// FeedResponse answers GET /v1/feed.
type FeedResponse struct {
	Events []Event `json:"events"`
	// Next is the position after which the feed continues: send it as after. It
	// is there at the end of the feed too, for asking again later.
	Next string `json:"next"`
	// More says that the page is full and further events may follow at once. A page of large
	// events is full before it reaches the limit. With a scope, an empty page has it if there was no time to pass over
	// all events of other scopes.
	More bool `json:"more,omitempty"`
	// Index is the log index of the state that answered.
	Index uint64 `json:"index"`
	// ClusterID is the cluster that the positions belong to: send it as cluster_id.
	ClusterID string `json:"cluster_id,omitempty"`
	// CompleteFrom is the position after which the feed has every event. Up to there, it lacks the replaced claims
	// that have expired. It is absent if none has.
	CompleteFrom string `json:"complete_from,omitempty"`
}

// Event is one change, in the order of the log. Exactly one of the fields that hold an entry is
// set, and Kind says which. In a watch with events=all, none is set if the entry is outside the API key's scope.
type Event struct {
	// Position is the place in the log: INDEX.OFFSET.
	Position    string `json:"position"`
	Kind        string `json:"kind"`
	CommittedAt uint64 `json:"committed_at"`
	// Authority is the id of the admin API key that authorised an entry other than a claim to
	// change something that its signer does not own, or that nobody owns. Decisions and
	// descriptions of predicates have it from version 0.3 on.
	Authority string `json:"authority,omitempty"`
	// Questions are the selected questions that the event may affect, in a watch with events=all. If such an
	// event lacks them, it may affect any question, as an erasure does.
	//
	// It is a pointer so that the struct stays comparable.
	Questions *[]assertion.Question `json:"questions,omitempty"`
	// CompleteFrom is the position after which a watch has every event. It is set only if the watch may have passed
	// over expired claims on its way to this event.
	CompleteFrom string `json:"complete_from,omitempty"`

	// Assertion is a new claim, or for a cosignature the claim with its new
	// signatures only.
	Assertion    *Assertion              `json:"assertion,omitempty"`
	Vote         *assertion.Vote         `json:"vote,omitempty"`
	Epoch        *assertion.Epoch        `json:"epoch,omitempty"`
	Supersession *assertion.Supersession `json:"supersession,omitempty"`
	// Restoration is a supersession of the type Restores, which takes others back.
	Restoration *assertion.Supersession `json:"restoration,omitempty"`
	ImportStep  *assertion.ImportStep   `json:"import_step,omitempty"`
	Endorsement *assertion.Endorsement  `json:"endorsement,omitempty"`
	Succession  *assertion.Succession   `json:"succession,omitempty"`
	Revocation  *assertion.Revocation   `json:"revocation,omitempty"`
	// Source is a source without its content.
	Source       *assertion.Source       `json:"source,omitempty"`
	SourceStatus *assertion.SourceStatus `json:"source_status,omitempty"`
	Alias        *assertion.Alias        `json:"alias,omitempty"`
	Label        *assertion.Label        `json:"label,omitempty"`
	Seeds        *assertion.Seeds        `json:"seeds,omitempty"`
	NodeKey      *assertion.NodeKey      `json:"node_key,omitempty"`
	// Decision is the review of a quarantined claim.
	Decision  *assertion.QuarantineReview `json:"decision,omitempty"`
	Computed  *ComputedRef                `json:"computed,omitempty"`
	Predicate *assertion.Schema           `json:"predicate,omitempty"`
	// Settlement is a decision that settles or reopens a question.
	Settlement *assertion.Settlement `json:"settlement,omitempty"`
	Erasure    *ErasureEvent         `json:"erasure,omitempty"`
	// Tombstone stands where a signed entry was erased.
	Tombstone *assertion.Tombstone `json:"tombstone,omitempty"`
}

// ComputedRef names what a leader has computed in the background.
type ComputedRef struct {
	// Hash is the hash that answers cite.
	Hash assertion.Hash `json:"hash"`
	// Index is the log index of the state that it was computed from.
	Index uint64 `json:"index"`
	Bytes int    `json:"bytes"`
}

// FormatPosition writes a place in the log.
func FormatPosition(p assertion.Position) string { return fmt.Sprintf("%d.%d", p.Index, p.Offset) }

// ParsePosition reads INDEX.OFFSET, or INDEX alone for everything up to and
// with that log index.
func ParsePosition(s string) (p assertion.Position, err error) {
	index, offset, exact := strings.Cut(s, ".")
	if p.Index, err = strconv.ParseUint(index, 10, 64); err != nil {
		return p, fmt.Errorf("%.40q is no position in the log: give INDEX.OFFSET or INDEX", s)
	}
	p.Offset = 1<<16 - 1
	if exact {
		n, err := strconv.ParseUint(offset, 10, 16)
		if err != nil {
			return p, fmt.Errorf("%.40q is no position in the log: give INDEX.OFFSET or INDEX", s)
		}
		p.Offset = uint16(n)
	}
	return p, nil
}

// The names of the server-sent events of GET /v1/watch. Data is an Event, a
// ResolutionChange or a Problem.
const (
	WatchEvent      = "change"
	WatchResolution = "resolution"
	WatchProblem    = "problem"
)

// ResolutionChange is the data of a resolution event: the answer to a watched
// question has changed.
type ResolutionChange struct {
	// Position is the end of the log index of the state that answered. Everything that the answer
	// rests on lies before it.
	Position  string `json:"position"`
	Subject   string `json:"subject"`
	Predicate string `json:"predicate"`
	// First says that this is the answer that held when the connection began. It is also set after
	// a reconnect, because the node does not know what the client saw before.
	First bool   `json:"first,omitempty"`
	Lens  string `json:"lens"`
	// Before is the last answer sent on this connection. It is absent in the first event.
	Before *Outcome `json:"before,omitempty"`
	After  Outcome  `json:"after"`
	// DidYouMean lists similar names if the first answer is empty.
	//
	// It is a pointer so that the struct stays comparable.
	DidYouMean *[]Suggestion `json:"did_you_mean,omitempty"`
}

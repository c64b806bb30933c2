package cluster

import (
	"fmt"

	"github.com/stemedb/stemedb/assertion"
)

// Caller is on whose behalf something is written. It travels with a write that
// is forwarded to the leader; all of it is what the first node observed.
type Caller struct {
	// RequestID names the request in the logs of every node that it touches.
	RequestID string `cbor:"1,keyasint,omitempty"`
	// AgentID is on whose behalf the client says that it asks; nothing proves it.
	AgentID string `cbor:"2,keyasint,omitempty"`
	// RemoteAddr is the address of the client's end of the connection, or whom
	// trusted proxies name.
	RemoteAddr string `cbor:"3,keyasint,omitempty"`
	// TraceParent is the W3C traceparent of a forwarded write, with its first caller;
	// empty if nobody traces it.
	TraceParent string `cbor:"4,keyasint,omitempty"`

	// The rest is for the acts of administrative entries, and stays on the node that takes the write.

	// By is who asks. If it is zero, the node itself does.
	By assertion.Actor `cbor:"-"`
	// Act, if not nil, is the act that the write as a whole is. It is stored with the first entry that is.
	Act *assertion.AuditEvent `cbor:"-"`
	// Routine says that the entries only follow from an ordinary write, and are no acts.
	Routine bool `cbor:"-"`
	// Observer, if not nil, is told of each write for this caller, on the node that takes it.
	Observer WriteObserver `cbor:"-"`
}

// WriteObserver learns what became of the writes of one request, one after the other.
type WriteObserver interface {
	Wrote(entries []assertion.Entry, result WriteResult, err error)
}

// WriteResult is what became of the entries of one write.
type WriteResult struct {
	// Index is the highest log index at which one of them was applied: a read with
	// that MinIndex sees them all.
	Index uint64
	// Results are parallel to the entries.
	Results []Result
}

// Result is what became of one entry.
type Result struct {
	Outcome Outcome
	Hash    assertion.Hash
}

// Outcome is what became of one entry. It is determined when the entry is applied,
// so it is the same on every node.
type Outcome uint8

// The outcomes. Only Created, Cosigned and Quarantined change anything; Exists and
// Held say that it was there already; the others refuse the entry.
const (
	Created        Outcome = iota + 1 // stored
	Exists                            // stored before, with all these signers
	Cosigned                          // stored before; new signers were added
	NotOwner                          // a transition or supersession without an owner of the claim
	ParentNotFound                    // a transition of an unknown claim
	V1Cosign                          // version 1 signatures never join a claim signed with version 2
	TooManySigners                    // the claim would have more signers than allowed
	TargetNotFound                    // an entry about a claim, epoch or source that is not there
	ParentDiffers                     // a transition that says something else than its parent
	Outdated                          // an API key's state that does not follow from the one that is there, an undo behind a later edition, a decision behind another, or a transaction behind a change
	Quarantined                       // a claim that is stored and left out of answers until it is reviewed
	Held                              // stored before, with all these signers, and left out of answers
	Unreviewable                      // a co-signature that the content defence would quarantine
	WorkReused                        // the proof of work has admitted something else before
	WorkStale                         // the proof of work is too far from the commit time
	Erased                            // the entry was erased, or the claim that it is about
	Revoked                           // a signer may no longer write
	Succeeded                         // a succession of a key that has a successor, or by one that is part of another
	KeyHistoryFull                    // the cluster takes no more successions and revocations from keys
	StageClosed                       // the stage takes no more records, or none from this caller
	OtherSigner                       // a signer's first value for a source and question, where another signer has just set one
)

var outcomes = [...]string{
	Created: "created", Exists: "exists", Cosigned: "cosigned", NotOwner: "not_owner", ParentNotFound: "parent_not_found",
	V1Cosign: "v1_cosign", TooManySigners: "too_many_signers", TargetNotFound: "target_not_found", ParentDiffers: "parent_differs",
	Outdated: "outdated", Quarantined: "quarantined", Held: "held", Unreviewable: "unreviewable", WorkReused: "work_reused", WorkStale: "work_stale",
	Erased: "erased", Revoked: "revoked", Succeeded: "succeeded", KeyHistoryFull: "key_history_full", StageClosed: "stage_closed",
	OtherSigner: "other_signer",
}

// Known reports whether this version knows the outcome. A newer leader may answer
// with another one.
func (o Outcome) Known() bool { return o > 0 && int(o) < len(outcomes) }

// Stored reports whether the entry has added something to the cluster.
func (o Outcome) Stored() bool { return o == Created || o == Cosigned || o == Quarantined }

func (o Outcome) String() string {
	if o.Known() {
		return outcomes[o]
	}
	return fmt.Sprintf("Outcome(%d)", uint8(o))
}

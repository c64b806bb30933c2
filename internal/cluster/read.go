package cluster

import "time"

// Level is how fresh a read must be.
type Level uint8

// The levels.
const (
	// Linearizable sees every write that was acknowledged before the read began,
	// on whatever node.
	Linearizable Level = iota
	// Bounded sees every write that was acknowledged more than MaxStale before
	// the read began.
	Bounded
	// Local sees whatever the asked node has applied.
	Local
)

func (l Level) String() string {
	switch l {
	case Bounded:
		return "bounded"
	case Local:
		return "local"
	default:
		return "linearizable"
	}
}

// Consistency is what a read demands of the state that it is served from.
type Consistency struct {
	Level Level
	// MaxStale bounds the staleness of a Bounded read; 0 makes it linearizable.
	MaxStale time.Duration
	// MinIndex makes the read wait until the node has applied that log index. In a Gap it fails with ErrNotInLog.
	MinIndex uint64
	// After is the log index that the read continues from. The read does not wait
	// for it, but fails with ErrNotInLog if the cluster has not committed it.
	After uint64
	// KnownAt, if not nil, asks for the state as it was committed at that time,
	// unix seconds. It never changes later, whatever Level.
	KnownAt *uint64
	// Since, if not 0, is the commit time after which the read looks for changes. It is refused with ErrLogAhead as KnownAt is.
	Since uint64
	// Receipt asks for a state that lists the key with which the node will sign the answer.
	Receipt bool
}

// Applied is the last log entry that a state holds the effect of.
type Applied struct {
	Index, Term uint64
	// CommittedAt is the entry's time, unix seconds. It never decreases.
	CommittedAt uint64
}

// StateID names a state of a node's index within one process.
type StateID struct {
	// Opening differs each time that an index is opened, as after a snapshot was installed.
	Opening, Index uint64
}

// Before reports whether m is an earlier state of the same index.
func (m StateID) Before(other StateID) bool {
	return m.Opening == other.Opening && m.Index < other.Index
}

// Work is what records have left for later entries of the log to do, in bounded slices.
type Work struct {
	// Jobs is how many records have unfinished work.
	Jobs uint64
	// Stages is how many of those jobs publish or discard a stage. The others follow a change of keys.
	Stages uint64
	// Claims is how many claims the slices have rewritten since there was last no job.
	Claims uint64
}

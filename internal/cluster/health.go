package cluster

import "time"

// SelfReport is what a node tells the others of its own health. It holds an age and no time, so
// clocks need not agree. Field numbers are part of the protocol.
type SelfReport struct {
	// Measured is false in the zero value, which stands for a node that has not reported.
	Measured bool `cbor:"1,keyasint,omitempty"`
	// Lag is the age of the newest read index that the node has applied.
	Lag time.Duration `cbor:"2,keyasint,omitempty"`
	// Problem says in a few words why the cluster cannot count on the node; "" if it can.
	Problem string `cbor:"3,keyasint,omitempty"`
}

// MemberHealth is what the leader knows of a member, and passes on to the others. Field numbers
// are part of the protocol.
type MemberHealth struct {
	// ID is the member's id.
	ID string `cbor:"1,keyasint"`
	// Reachable says that the member answers the leader's heartbeats.
	Reachable bool       `cbor:"2,keyasint,omitempty"`
	Standing  SelfReport `cbor:"3,keyasint,omitzero"`
	// Transfer is nil unless the leader is bringing the member up to date.
	Transfer *Transfer `cbor:"4,keyasint,omitempty"`
}

// LinkReport says with which voters a node can open new connections, by their ids. Field numbers are part of the
// protocol.
type LinkReport struct {
	// Failing are those to which its last attempt to connect has failed.
	Failing []string `cbor:"1,keyasint,omitempty"`
	// Linked are those that it can call and that can call it, as far as it knows.
	Linked []string `cbor:"2,keyasint,omitempty"`
}

// BackupCutOff is the action of the act which says that a node could not finish sending its last full backup.
const BackupCutOff = "cut_off"

// LogBackupCutOff says the same of a log backup.
const LogBackupCutOff = "log_cut_off"

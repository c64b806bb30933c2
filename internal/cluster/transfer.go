package cluster

// Transfer is how a leader is bringing a member up to date. Field numbers are part of the
// protocol.
type Transfer struct {
	// Member is the name of the node that is behind.
	Member string `cbor:"1,keyasint"`
	// Snapshot says that the member needs a snapshot, of which Sent of Size bytes have been sent.
	// Otherwise it gets entries of the log.
	Snapshot bool   `cbor:"2,keyasint,omitempty"`
	Sent     uint64 `cbor:"3,keyasint,omitempty"`
	Size     uint64 `cbor:"4,keyasint,omitempty"`
	// Problem says why the transfer fails, or why the leader has stopped keeping its log for the
	// member. It is empty if all is well.
	Problem string `cbor:"5,keyasint,omitempty"`
}

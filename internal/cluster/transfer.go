package cluster

// Transfer is how a leader is bringing a member up to date.
type Transfer struct {
	// Member is the name of the node that is behind.
	Member string
	// Snapshot says that the member needs a snapshot, of which Sent of Size bytes have been sent.
	// Otherwise it gets entries of the log.
	Snapshot   bool
	Sent, Size uint64
	// Problem says why the transfer fails, or why the leader has stopped keeping its log for the
	// member. It is empty if all is well.
	Problem string
}

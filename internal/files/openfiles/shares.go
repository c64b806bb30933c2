package openfiles

const (
	// leastPebbleFiles is the fewest that Pebble keeps open, whatever it is told.
	leastPebbleFiles = 74
	mostIndexFiles   = 1000
	mostPeers        = 1024
	mostGossip       = 256
	mostRemoved      = 256
	// unlimited stands for a limit that is unknown, or too high to matter.
	unlimited = 1 << 30
)

// Shares says how many files each part of a node may keep open.
type Shares struct {
	// Limit is that of the process.
	Limit int
	// Index and Audit are for the tables of the index and of the audit of reads.
	Index, Audit int
	// Peers, Gossip and HTTP are for the connections that the three ports accept.
	Peers, Gossip, HTTP int
	// Removed is for the files that a snapshot has replaced, while they are freed. It is a part of the reserve.
	Removed int
}

// OfProcess divides the limit of this process.
func OfProcess() Shares { return Divide(processLimit()) }

// Divide divides a limit. HTTP gets what the others and the reserve leave, but at least a sixteenth.
func Divide(limit int) Shares {
	s := Shares{
		Limit:   limit,
		Index:   min(max(limit/4, leastPebbleFiles), mostIndexFiles),
		Audit:   leastPebbleFiles,
		Peers:   min(limit/8, mostPeers),
		Gossip:  min(limit/32, mostGossip),
		Removed: min(limit/32, mostRemoved),
	}
	reserve := limit / 5
	s.HTTP = max(limit-reserve-s.Index-s.Audit-s.Peers-s.Gossip, limit/16, 1)
	return s
}

// LimitFor returns the lowest power of two that leaves room for a number of HTTP connections.
func LimitFor(connections int) int {
	limit := 256
	for limit < unlimited && Divide(limit).HTTP < connections {
		limit *= 2
	}
	return limit
}

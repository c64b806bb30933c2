package simulation

import (
	"time"

	"github.com/stemedb/stemedb/tests/testkit/sim"
)

// The limits of docs/design/guarantees.md.
const (
	// slowestRate is 1 Mbit/s, in bytes a second.
	slowestRate = 125_000
	// longestRoundTrip is the longest that the default Raft timeouts are meant for.
	longestRoundTrip = 200 * time.Millisecond
	// farRoundTrip is where a follower's reads come close to their timeout.
	farRoundTrip = 2 * time.Second
)

// excluded reports whether the guarantees promise no service in a state, or in the one that follows it.
func (s State) excluded() bool {
	for r := range Role(s.Nodes) {
		if s.dependsOnSlowLink(r) {
			return true
		}
	}
	return s.Next != nil && s.Next.excluded()
}

// dependsOnSlowLink reports whether a node has a link below the slowestRate, and no majority over good links.
// Votes and probes pass such a link, so the node can win any number of elections and fail at each large write.
func (s State) dependsOnSlowLink(r Role) bool {
	hasSlowLink := false
	reached := 0 // including itself
	for other := range Role(s.Nodes) {
		there := s.Links[Direction{r, other}]
		back := s.Links[Direction{other, r}]
		switch {
		case tooSlow(there) || tooSlow(back):
			hasSlowLink = true
		case there.New == "" && back.New == "" && s.roundTrip(r, other) <= longestRoundTrip:
			reached++
		}
	}
	return hasSlowLink && 2*reached <= s.Nodes
}

func tooSlow(link sim.Link) bool { return link.Rate > 0 && link.Rate < slowestRate }

// farAway reports whether a node outside the majority needs seconds for a round trip to a member of it. Such a
// follower may be ready although a client's reads time out.
func (s State) farAway(r Role) bool {
	for _, other := range s.Majority {
		if s.roundTrip(r, other) >= farRoundTrip {
			return true
		}
	}
	return false
}

func (s State) roundTrip(a, b Role) time.Duration {
	return s.Links[Direction{a, b}].Delay + s.Links[Direction{b, a}].Delay
}

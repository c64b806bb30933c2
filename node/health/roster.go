package health

import (
	"cmp"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/stemedb/stemedb/internal/cluster"
)

// recentFor is how long a member's report or the leader's view counts as recent. Both come with
// every renewal.
const recentFor = 3 * RenewInterval

// Roster keeps what a node knows of the other members, by their ids: whether they answer its Raft
// messages, what they report of themselves, and what the leader says of them. It is safe for
// concurrent use.
type Roster struct {
	contactLimit time.Duration
	now          func() time.Time

	mu      sync.Mutex
	members map[string]record
	view    []cluster.MemberHealth
	viewOf  string // the leader whose view it is
	viewAt  time.Time
}

type record struct {
	answered time.Time // its newest answer to a Raft message
	failed   bool      // a heartbeat has failed since
	standing cluster.SelfReport
	reported time.Time
	// roundTrip is that of its heartbeats, or 0 before the first.
	roundTrip time.Duration
}

// NewRoster makes an empty roster. A member is out of contact when it has answered nothing for
// contactLimit. now is a monotonic clock.
func NewRoster(contactLimit time.Duration, now func() time.Time) *Roster {
	return &Roster{contactLimit: contactLimit, now: now, members: map[string]record{}}
}

// Answered notes that a member has answered a Raft message.
func (r *Roster) Answered(id string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	member := r.members[id]
	member.answered = r.now()
	member.failed = false
	r.members[id] = member
}

// Timed notes how long a member took to answer a heartbeat. One late answer says little about the link,
// so the estimate rises slowly, and falls at once.
func (r *Roster) Timed(id string, took time.Duration) {
	r.mu.Lock()
	defer r.mu.Unlock()

	member := r.members[id]
	before := cmp.Or(member.roundTrip, took)
	member.roundTrip = min(took, before+(took-before)/4)
	r.members[id] = member
}

// RoundTrips returns the round trip to each member that is in contact.
func (r *Roster) RoundTrips() map[string]time.Duration {
	r.mu.Lock()
	defer r.mu.Unlock()

	trips := map[string]time.Duration{}
	for id, member := range r.members {
		if r.inContact(member) {
			trips[id] = member.roundTrip
		}
	}
	return trips
}

// Failed notes that a heartbeat has not reached a member. Its last report no longer counts, because
// it may come back as a new process that lacks what was written meanwhile.
func (r *Roster) Failed(id string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	member := r.members[id]
	member.failed = true
	member.reported = time.Time{}
	r.members[id] = member
}

// InContact reports whether a member answers this node's own Raft messages.
func (r *Roster) InContact(id string) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.inContact(r.members[id])
}

func (r *Roster) inContact(member record) bool {
	return !member.failed && !member.answered.IsZero() && r.now().Sub(member.answered) < r.contactLimit
}

// LastAnswer is when a member last answered a Raft message, or the zero time if it never has.
func (r *Roster) LastAnswer(id string) time.Time {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.members[id].answered
}

// Reported notes what a member has just said of itself.
func (r *Roster) Reported(id string, standing cluster.SelfReport) {
	r.mu.Lock()
	defer r.mu.Unlock()
	member := r.members[id]
	member.standing = standing
	member.reported = r.now()
	r.members[id] = member
}

// Relayed notes a leader's view of the members.
func (r *Roster) Relayed(leader string, view []cluster.MemberHealth) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.view, r.viewOf, r.viewAt = view, leader, r.now()
}

// LeadersView is what the given leader has recently said about a member.
func (r *Roster) LeadersView(leader, id string) (member cluster.MemberHealth, known bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.inView(leader, id)
}

// Standing is a member's recent report, or failing that what the given leader has heard from it.
// The lag includes the time since then, so it is never too low. Measured is false if neither
// is known.
func (r *Roster) Standing(leader, id string) cluster.SelfReport {
	r.mu.Lock()
	defer r.mu.Unlock()
	standing, at := r.members[id].standing, r.members[id].reported
	if !r.recent(at) {
		member, _ := r.inView(leader, id)
		standing, at = member.Standing, r.viewAt
	}
	if standing.Measured {
		standing.Lag += r.now().Sub(at)
	}
	return standing
}

// Keep forgets all but the given members.
func (r *Roster) Keep(ids map[string]bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	maps.DeleteFunc(r.members, func(id string, _ record) bool { return !ids[id] })
}

func (r *Roster) inView(leader, id string) (cluster.MemberHealth, bool) {
	at := slices.IndexFunc(r.view, func(m cluster.MemberHealth) bool { return m.ID == id })
	if at < 0 || leader != r.viewOf || !r.recent(r.viewAt) {
		return cluster.MemberHealth{}, false
	}
	return r.view[at], true
}

func (r *Roster) recent(at time.Time) bool { return !at.IsZero() && r.now().Sub(at) < recentFor }

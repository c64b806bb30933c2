package servers

import (
	"context"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/tests/testkit/sim"
)

// fault breaks something about a victim. It may leave servers stopped and links broken, which inject repairs.
type fault struct {
	name  string
	begin func(s *simulation, ctx context.Context, victim *machine)
	// losesData marks a fault that needs all other nodes to have their data.
	losesData bool
}

// String implements fmt.Stringer.
func (f fault) String() string { return f.name }

var olderDiskInMajority = fault{"an older disk that a majority needs", (*simulation).rollBackInMajority, true}

var faults = []fault{
	{"a restart", (*simulation).restart, false},
	{"a crash of a minority", (*simulation).crashMinority, false},
	{"a crash of all nodes", (*simulation).crashAll, false},
	{"a crash between file operations", (*simulation).crashAtWork, false},
	{"a crash during a snapshot", (*simulation).crashInSnapshot, false},
	{"a crash during recovery", (*simulation).crashInRecovery, false},
	{"a partition", (*simulation).partition, false},
	{"broken links", (*simulation).breakLinks, false},
	{"a lagging node", (*simulation).lag, false},
	{"an empty disk", (*simulation).emptyDisk, true},
	{"an older disk", (*simulation).rollBack, true},
	olderDiskInMajority,
	{"a removal beside faulty members", (*simulation).removeBesideFaults, false},
	{"a demotion beside faulty members", (*simulation).demoteBesideFaults, false},
	{"a replacement beside a faulty member", (*simulation).replaceBesideFaults, true},
}

// inject lets a fault begin, last for a while, and end.
func (s *simulation) inject(ctx context.Context, f fault) {
	if f.losesData && !s.awaitHealthy() {
		return
	}
	victim := oneOf(s.random, s.leader(), oneOf(s.random, s.machines...))
	if oneIn(s.random, 2) {
		s.awaitLongWrite()
	}

	s.notef("FAULT %v, at %s", f, victim.Name())
	s.count("fault: " + f.name)
	victim.lostData.Store(f.losesData)
	f.begin(s, ctx, victim)
	time.Sleep(upTo(s.random, 4*time.Second))

	s.start(s.machines...)
	if f.losesData {
		s.awaitHealthy()
		victim.lostData.Store(false)
	}
	s.notef("FAULT is over")
}

// awaitLongWrite returns in the middle of a publication, an erasure or a revocation, if one comes soon.
func (s *simulation) awaitLongWrite() {
	select {
	case <-s.transport.longWrite:
		time.Sleep(upTo(s.random, 2500*time.Microsecond))
	case <-time.After(2 * time.Second):
	}
}

// someOthers draws n machines other than the victim.
func (s *simulation) someOthers(victim *machine, n int) []*machine {
	others := s.without(victim)
	s.random.Shuffle(len(others), func(i, j int) { others[i], others[j] = others[j], others[i] })
	return others[:n]
}

// minority returns the largest minority that includes the victim.
func (s *simulation) minority(victim *machine) []*machine {
	return append(s.someOthers(victim, len(s.machines)/2-1), victim)
}

func (s *simulation) restart(_ context.Context, victim *machine) { s.stop(victim) }

func (s *simulation) crashMinority(_ context.Context, victim *machine) {
	together(s.minority(victim), s.crash)
}

func (s *simulation) crashAll(context.Context, *machine) { together(s.machines, s.crash) }

func (s *simulation) crashAtWork(_ context.Context, victim *machine) {
	s.crashAtOperation(victim, 1+s.random.Int64N(60), func() {})
}

func (s *simulation) crashInSnapshot(ctx context.Context, victim *machine) {
	ctx, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()

	s.crashAtOperation(victim, 1+s.random.Int64N(20), func() {
		_, err := s.sdk(rootSecret, victim).ChangeCluster(ctx, "snapshot", v1.ClusterChange{})
		s.notef("the request for a snapshot has ended: %v", err)
	})
}

// crashInRecovery hits a node while it opens its data or catches up.
func (s *simulation) crashInRecovery(_ context.Context, victim *machine) {
	s.crash(victim)
	time.Sleep(upTo(s.random, 4*time.Second))
	s.crashAtOperation(victim, 1+s.random.Int64N(80), func() { s.start(victim) })
}

// partition splits the nodes. Clients reach both sides.
func (s *simulation) partition(_ context.Context, victim *machine) {
	minority := s.minority(victim)
	for _, inside := range minority {
		for _, outside := range s.without(minority...) {
			s.setLink(inside, outside, cutOff)
			s.setLink(outside, inside, cutOff)
		}
	}
	time.Sleep(time.Second)
}

var brokenLinks = []sim.Link{
	{}, ended, cutOff,
	{New: sim.Refuse}, {New: sim.Hang}, {Open: sim.Stall}, {Open: sim.Reset}, {New: sim.Refuse, Open: sim.Reset},
	{LosePackets: true}, {Delay: 150 * time.Millisecond}, {Delay: 2 * time.Second}, {Rate: 8 << 10},
}

// breakLinks gives each direction its own fault, often for long enough that a leader makes way.
func (s *simulation) breakLinks(_ context.Context, victim *machine) {
	outgoing := oneOf(s.random, brokenLinks...)
	incoming := oneOf(s.random, brokenLinks...)
	resolver := oneOf(s.random, "", "", sim.Refuse, sim.Hang)
	s.notef("FAULT outgoing: %v; incoming: %v; resolver: %q", outgoing, incoming, resolver)

	s.setLinks(victim, outgoing, incoming)
	victim.SetResolver(resolver)
	time.Sleep(upTo(s.random, 12*time.Second))
}

// lag keeps the log from a node, which still hears by gossip that it lacks an erasure.
func (s *simulation) lag(ctx context.Context, victim *machine) {
	s.writeMarker(ctx)
	s.setLinks(victim, sim.Link{}, sim.Link{New: sim.Hang, Open: sim.Stall})

	_, err := s.sdk(rootSecret, s.without(victim)...).Erase(ctx, v1.EraseRequest{Hashes: s.markers[max(len(s.markers)-1, 0):], Reason: "ticket"})
	s.notef("the erasure has ended: %v", err)
	time.Sleep(4 * time.Second)
}

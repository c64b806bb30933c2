package node

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/fsm"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/load/timing"
	"github.com/stemedb/stemedb/node/acts"
	"github.com/stemedb/stemedb/node/floor"
	"github.com/stemedb/stemedb/node/identity"
	"github.com/stemedb/stemedb/sync/gossip"
	"github.com/stemedb/stemedb/transport"
)

// foundersPatience is how long the first leader of a new cluster waits until it
// knows which cluster versions its founders understand. One that has ended by then
// leaves the cluster with the oldest format that this version serves.
const foundersPatience = 2 * time.Second

// Format tells the cluster version, which says what may be written to the log. It never
// falls, and going back to an older release is possible until it is raised.
type Format struct {
	Current uint16
	// Possible is the highest that every member understands, 0 if that is not known
	// of one.
	Possible uint16
	// Raised is when the cluster goes over to Possible by itself, as this node
	// counts; zero if it does not.
	Raised time.Time
}

// formatWait is since when this node has known that every member understands a
// higher cluster version than the current one.
type formatWait struct {
	mu       sync.Mutex
	possible uint16
	since    time.Time
}

// note returns since when a format has been possible, and whether that is news. The
// time is zero if it is none above the current one.
func (w *formatWait) note(current, possible uint16) (since time.Time, news bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if possible <= current {
		w.possible = 0
		w.since = time.Time{}
		return w.since, false
	}
	news = possible != w.possible
	if news {
		w.possible = possible
		w.since = time.Now()
	}
	return w.since, news
}

// formatRaiser raises the cluster version when every member understands a higher one, either on an operator's
// request or after a configured time. No member is admitted that does not understand it. Nodes can therefore be
// upgraded one at a time under load, and can go back until then.
type formatRaiser struct {
	*nodeInfo
	fsm         *fsm.FSM
	floor       *floor.Gate
	gossip      *gossip.Gossip
	acts        *acts.Recorder
	leaderWatch *broadcast

	consensus *consensusState
	peers     *peerDirectory
	clock     interface{ unixNow() uint64 }
	proposer  interface {
		propose(ctx context.Context, command []byte) (*fsm.Response, error)
	}
	changes interface {
		lockMembers(ctx context.Context) (unlock func(), err error)
	}

	// Its own state.
	proposedFormat atomic.Uint32 // highest that this node proposed as leader
	formatWait     formatWait
}

// Format tells of the cluster version as this node sees it.
func (r *formatRaiser) Format() Format {
	f := Format{Current: r.fsm.Format(), Possible: commonFormat(r.consensus.servers(), r.gossip.Members())}
	if since, _ := r.formatWait.note(f.Current, f.Possible); !since.IsZero() && r.cfg.FormatRaiseAfter > 0 {
		f.Raised = since.Add(r.cfg.FormatRaiseAfter)
	}
	return f
}

// followFormat raises the cluster version, as leader, when every member has
// understood a higher one for long enough. The operator's word comes through
// raiseFormat.
func (r *formatRaiser) followFormat() {
	var logged string
	for range timing.NowAndTicks(r.ctx, r.cfg.SyncInterval) {
		err := r.raiseDueFormat()
		if err == nil {
			logged = ""
		} else if r.ctx.Err() == nil && err.Error() != logged {
			logged = err.Error()
			r.log.Warn("the command format was not raised; it is tried again", "error", err)
		}
		r.idle.wait(r.ctx)
	}
}

func (r *formatRaiser) raiseDueFormat() error {
	if !r.floor.Reached() { // leadToFloor comes first
		return nil
	}
	current := r.fsm.Format()
	possible := commonFormat(r.consensus.servers(), r.gossip.Members())
	since, news := r.formatWait.note(current, possible)
	after := r.cfg.FormatRaiseAfter
	if news && r.consensus.leads() {
		when := "never by itself"
		if after > 0 {
			when = since.Add(after).UTC().Format(time.RFC3339)
		}
		r.log.Info("every member understands a newer command format: until it is raised, nodes may go back to the version before; `stemectl cluster raise-format` raises it now",
			"from", current, "to", possible, "raised", when)
	}
	if since.IsZero() || after == 0 || time.Since(since) < after || !r.consensus.leads() {
		return nil
	}
	ctx, cancel := context.WithTimeout(r.ctx, r.cfg.WriteTimeout)
	defer cancel()
	if err := r.checkAllUnderstand(ctx, possible); err != nil {
		return err
	}
	_, err := r.raiseFormat(ctx, MemberRequest{Action: transport.ActionRaiseFormat})
	return err
}

// checkAllUnderstand asks every member now. Gossip remembers what one understood before it was stopped, but it
// may have been stopped in order to go back to the previous version.
func (r *formatRaiser) checkAllUnderstand(ctx context.Context, format uint16) error {
	for _, server := range r.consensus.servers() {
		if string(server.ID) == r.member {
			continue
		}
		hello, err := r.peers.greetMember(ctx, server, r.peers.addressOf(server))
		if err != nil || hello.CommandFormat < format {
			return fmt.Errorf("%s does not answer that it understands format %d: start it with this version, or remove it", identity.NameOf(server.ID), format)
		}
	}
	return nil
}

// raiseFormat raises the cluster version to the highest one that every member
// understands.
func (r *formatRaiser) raiseFormat(ctx context.Context, req MemberRequest) (MemberResponse, error) {
	unlock, err := r.changes.lockMembers(ctx)
	if err != nil {
		return MemberResponse{}, err
	}
	defer unlock()
	servers := r.consensus.servers()
	members := r.gossip.Members()
	response := MemberResponse{NodeID: r.id, Index: r.fsm.AppliedIndex()}
	to := commonFormat(servers, members)
	switch {
	case to > r.fsm.Format() && floor.Serves(to):
		applied, err := r.recordFormat(ctx, req, to)
		if err != nil {
			return response, err
		}
		response.Index = applied.Index
		response.Changed = true
		response.Detail = fmt.Sprintf("the cluster writes command format %d: versions that do not understand it cannot be members any more", to)
	case to < fsm.FormatVersion:
		return response, r.errOlderMembers(servers, members)
	default:
		response.Detail = fmt.Sprintf("the cluster writes command format %d, the newest that its nodes understand", to)
	}
	return response, nil
}

// checkNoOlderMember is for a leader's answer that there was nothing to raise. An older leader takes its own format for
// the newest one.
func (r *formatRaiser) checkNoOlderMember() error {
	servers := r.consensus.servers()
	members := r.gossip.Members()
	if max(r.fsm.Format(), commonFormat(servers, members)) >= fsm.FormatVersion {
		return nil
	}
	return r.errOlderMembers(servers, members)
}

func (r *formatRaiser) errOlderMembers(servers []raft.Server, members []gossip.Member) error {
	return fmt.Errorf("%w: the cluster writes command format %d, and not every member is known to understand %d: upgrade or start these, or remove them: %s",
		cluster.ErrMembership, r.fsm.Format(), fsm.FormatVersion, strings.Join(outdatedServers(servers, members), ", "))
}

// recordFormat raises the format, and records who has asked for that. The members are locked.
func (r *formatRaiser) recordFormat(ctx context.Context, req MemberRequest, to uint16) (*fsm.Response, error) {
	from := r.fsm.Format()
	what := memberAct(req)
	what.Detail = fmt.Sprintf("from %d to %d", from, to)
	act, err := r.acts.Complete(callerOf(req), what)
	if err != nil {
		return nil, err
	}
	applied, err := r.writeFormat(ctx, to, act)
	if err != nil {
		return nil, err
	}
	r.log.Info("the cluster writes a new command format; versions that do not understand it cannot be members any more", "from", from, "to", to)
	return applied, nil
}

// writeFormat raises the format together with the act that says so, if there is one.
func (r *formatRaiser) writeFormat(ctx context.Context, to uint16, act *assertion.AuditEvent) (*fsm.Response, error) {
	r.proposedFormat.Store(max(r.proposedFormat.Load(), uint32(to))) // it may be in the log even if this fails
	if act != nil {
		return r.proposer.propose(ctx, fsm.EncodeFormatWithAct(r.clock.unixNow(), to, act))
	}
	return r.proposer.propose(ctx, fsm.EncodeFormat(r.clock.unixNow(), to))
}

// foundingFormat is the cluster version that a new cluster begins with: the highest
// that all its founders understand, but none below the floor.
func (r *formatRaiser) foundingFormat(ctx context.Context) uint16 {
	ctx, cancel := context.WithTimeout(ctx, foundersPatience)
	defer cancel()
	for {
		changed := r.leaderWatch.changed() // also when gossip hears of a member
		servers := r.consensus.servers()
		members := r.gossip.Members()
		if format := commonFormat(servers, members); format != 0 {
			return max(format, floor.Format)
		}
		if !awaitLeaderChange(ctx, changed) {
			r.log.Warn("the new cluster begins with the oldest command format that this version serves: it is not known which ones these founders understand", "nodes", outdatedServers(servers, members))
			return floor.Format
		}
	}
}

// requiredFormat is the cluster version that a new member has to understand: the highest that may be
// in the log, or soon will be. The members are locked, so what this leader's predecessors committed
// has been applied; what it proposed itself is remembered.
func (r *formatRaiser) requiredFormat() uint16 {
	return max(r.fsm.Format(), uint16(r.proposedFormat.Load()), floor.Format)
}

// commonFormat is the highest cluster version that every server of a configuration
// is known to understand, whether it is up or not; 0 if one is not known.
func commonFormat(servers []raft.Server, members []gossip.Member) uint16 {
	known := formatsByNode(members)
	lowest := fsm.FormatVersion
	for _, server := range servers {
		lowest = min(lowest, known[string(server.ID)])
	}
	return lowest
}

// outdatedServers names the servers that are not known to understand the newest format of
// this build.
func outdatedServers(servers []raft.Server, members []gossip.Member) (names []string) {
	known := formatsByNode(members)
	for _, server := range servers {
		if id := string(server.ID); known[id] < fsm.FormatVersion {
			names = append(names, identity.NameOf(id))
		}
	}
	slices.Sort(names)
	return names
}

// formatsByNode is the highest cluster version that each node understands, by name.
func formatsByNode(members []gossip.Member) map[string]uint16 {
	known := map[string]uint16{}
	for _, member := range members {
		known[member.Of()] = member.CommandFormat
	}
	return known
}

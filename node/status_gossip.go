package node

import (
	"maps"
	"slices"
	"time"

	"github.com/stemedb/stemedb/fsm"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/load/timing"
	"github.com/stemedb/stemedb/node/disk"
	"github.com/stemedb/stemedb/node/health"
	"github.com/stemedb/stemedb/node/identity"
	"github.com/stemedb/stemedb/sync/convergence"
	"github.com/stemedb/stemedb/sync/gossip"
)

// reporter tells the other nodes by gossip what this one is and how far it has come. With each report it lets
// the parts that follow the node's progress look at it.
type reporter struct {
	*nodeInfo
	files     *disk.Files
	fsm       *fsm.FSM
	gossip    *gossip.Gossip
	tracker   *convergence.Tracker
	stopwatch *convergence.Stopwatch
	roster    *health.Roster

	consensus *consensusState
	storage   interface{ diskState() uint8 }
	progress  interface{ starts() uint64 }
	history   interface{ compareStates() }
	lag       interface {
		selfReport() cluster.SelfReport
		delay() time.Duration
	}
	identity interface {
		ClusterID() string
		changeIdentity(change func(*identity.Identity)) error
		nonVoter() bool
		endDemotionIfPromoted(i *identity.Identity)
	}
	replayer interface {
		caughtUpAt() uint64
		hasCaughtUp() bool
		notServing() error
		noteRecovery(applied, commit uint64)
	}

	// Its own state.
	announced gossip.Meta // what gossip says of this node; only the report loop uses it
}

// report tells the other nodes how far this one is, and keeps the local view
// of them current, until the node stops.
func (r *reporter) report() {
	for range timing.NowAndTicks(r.ctx, r.cfg.SyncInterval) {
		r.reportOnce()
		r.idle.wait(r.ctx)
	}
}

func (r *reporter) reportOnce() {
	applied, digest, _ := r.fsm.Current()
	commit := r.consensus.CommitIndex()
	standing := r.lag.selfReport()
	r.tracker.Local(applied, commit)
	r.roster.Keep(r.consensus.memberSet())
	var live []string
	configured := r.consensus.configured()
	own := r.consensus.lastLogPosition()
	for _, member := range r.gossip.Members() {
		if member.State == gossip.Alive && member.NodeID != r.id && (configured[member.NodeID] || len(configured) == 0) {
			live = append(live, member.NodeID)
		}
	}
	r.tracker.SetLive(live)
	if len(configured) > 0 {
		r.tracker.SetMembers(slices.Collect(maps.Keys(configured)))
	}
	r.gossip.Publish(gossip.Report{
		NodeID: r.id, Index: applied, Term: r.consensus.CurrentTerm(), Digest: digest,
		CommitIndex: commit, SentAtMillis: r.cfg.Now().UnixMilli(),
		MemberID: r.memberID(), Starts: r.progress.starts(), Process: r.process, TipTerm: own.Term, TipIndex: own.Index,
		Standing: standing, Timing: r.timing(),
	}, configured)
	r.history.compareStates()
	r.announce()
	r.replayer.noteRecovery(applied, commit)
}

// timing measures this node's lag and, if it leads, the convergence. It has ages, so it must be sent at once.
func (r *reporter) timing() *gossip.Timing {
	delay := r.lag.delay()
	r.tracker.OwnDelay(r.id, delay)

	followers := convergence.Reporting(r.roster.RoundTrips(), r.gossip.Members())
	measured := r.stopwatch.Tick(convergence.Progress{
		Commit: r.consensus.CommitIndex(), Applied: r.fsm.AppliedIndex(), Leads: r.consensus.leads(), Followers: followers,
	})
	measured.Delay = delay
	return &measured
}

// announce puts what this node is into its gossip, and the cluster's id into its
// identity, as soon as either changes.
func (r *reporter) announce() {
	_, member := r.consensus.committedConfig(r.member)
	if err := r.identity.changeIdentity(func(i *identity.Identity) {
		i.ClusterID = r.identity.ClusterID()
		i.Newcomer = i.Newcomer && !member
		r.identity.endDemotionIfPromoted(i)
	}); err != nil && r.files.Lost() == nil {
		r.log.Warn("the cluster's id was not kept beside the node's", "error", err)
	}
	meta := r.meta()
	if meta == r.announced {
		return
	}
	if err := r.gossip.SetMeta(meta); err != nil {
		r.log.Warn("gossip metadata was not updated", "error", err)
		return
	}
	r.announced = meta
}

func (r *reporter) meta() gossip.Meta {
	return gossip.Meta{
		NodeID: r.id, MemberID: r.memberID(), ClusterID: r.identity.ClusterID(), ClusterAddr: r.address, HTTPAddr: r.cfg.HTTPAdvertise,
		Version: r.cfg.Version, CommandFormat: fsm.FormatVersion, NonVoter: r.identity.nonVoter(), Disk: r.storage.diskState(),
		Recovering: r.replayer.notServing() != nil, Search: r.searchState(),
	}
}

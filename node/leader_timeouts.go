package node

import (
	"log/slog"
	"sync"
	"time"

	"github.com/hashicorp/raft"
)

const (
	// syncsPerVote is how many syncs may pass before a voter answers a candidate: two each for the
	// term, the term of the vote and the vote, after an append that is under way.
	syncsPerVote = 8
	// tripsPerVote is how many round trips a vote takes on a new connection, with TLS.
	tripsPerVote = 5
	// tripsPerTransfer is how many round trips a transfer of the leadership may take: the append that
	// is under way, the last append, and the request to stand for election on a new connection.
	tripsPerTransfer = 6
)

// raftTimeouts owns the timeouts of a running raft, which are longer than the settings for the three
// reasons in its last fields. Each has one caller, which overwrites it. It is safe for concurrent use.
type raftTimeouts struct {
	raft                reloadableRaft
	log                 *slog.Logger
	heartbeat, election time.Duration // the settings

	mu       sync.Mutex
	deferred bool          // this node's clock is wrong, so the others should stand for election first
	vote     time.Duration // how long a vote takes with the voters' disks and links
	transfer time.Duration // how long the handover that is under way may take
}

type reloadableRaft interface {
	ReloadableConfig() raft.ReloadableConfig
	ReloadConfig(raft.ReloadableConfig) error
}

// deferElections makes this node wait longer than the others before it stands for election, or as
// long as they do again.
func (t *raftTimeouts) deferElections(deferred bool) { t.change(func() { t.deferred = deferred }) }

// allowForVotes lets a candidate wait for voters whose syncs and round trips take that long. One that
// gave up sooner would begin the next election before a vote arrives, and so would all others.
func (t *raftTimeouts) allowForVotes(sync, roundTrip time.Duration) {
	t.change(func() { t.vote = syncsPerVote*sync + tripsPerVote*roundTrip })
}

// allowForTransfer lengthens the election timeout, after which raft gives up a transfer of the
// leadership, until restore is called.
func (t *raftTimeouts) allowForTransfer(limit time.Duration) (restore func()) {
	t.change(func() { t.transfer = limit })
	return func() { t.change(func() { t.transfer = 0 }) }
}

// checkLeaderContactNow makes raft look at once whether it has heard a leader, which it does when its
// heartbeat timeout becomes shorter.
func (t *raftTimeouts) checkLeaderContactNow() {
	t.change(func() { t.heartbeat++ })
	t.change(func() { t.heartbeat-- })
}

// change reloads raft's configuration if set has changed a timeout.
func (t *raftTimeouts) change(set func()) {
	t.mu.Lock()
	defer t.mu.Unlock()
	oldHeartbeat, oldElection := t.wanted()
	set()
	conf := t.raft.ReloadableConfig()
	conf.HeartbeatTimeout, conf.ElectionTimeout = t.wanted()
	if conf.HeartbeatTimeout == oldHeartbeat && conf.ElectionTimeout == oldElection {
		return
	}
	if err := t.raft.ReloadConfig(conf); err != nil {
		t.log.Warn("the timeouts of elections were not changed", "error", err)
	}
}

func (t *raftTimeouts) wanted() (heartbeat, election time.Duration) {
	heartbeat = t.heartbeat
	election = max(t.heartbeat, t.election, t.vote, t.transfer)
	if t.deferred {
		return clockDeference * heartbeat, clockDeference * election
	}
	return heartbeat, election
}

// setTrailingLogs changes the only other part of raft's configuration that the node reloads. Raft
// takes all parts at once, so a change made elsewhere could undo a timeout, or be undone by one.
func (t *raftTimeouts) setTrailingLogs(entries uint64) error {
	t.mu.Lock()
	defer t.mu.Unlock()
	conf := t.raft.ReloadableConfig()
	conf.TrailingLogs = entries
	return t.raft.ReloadConfig(conf)
}

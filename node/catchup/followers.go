package catchup

import (
	"cmp"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/node/identity"
)

const (
	// patienceBehind is how long a follower that is catching up may make no progress. It covers a
	// broken connection, an election or a restart.
	patienceBehind = 30 * time.Second
	// patienceInStep is the same for a follower that has kept up so far. Such a one is usually gone
	// when it stops answering, and the entries that always stay after a snapshot are for it.
	patienceInStep = 2 * time.Second
)

// Config connects Followers to the node.
type Config struct {
	Now func() time.Time
	// LastReceipt is when a member last showed that a large message is reaching it.
	LastReceipt func(raft.ServerID) time.Time
	// BytesAfter is the size of the log's entries after an index.
	BytesAfter func(index uint64) uint64
	Log        *slog.Logger
}

// Limits say how much log may be kept.
type Limits struct {
	// LogBytes is the setting log-bytes. If it is 0, the size of the log is no reason to give up.
	LogBytes      uint64
	SnapshotBytes uint64
	// DiskFilling says that the leader's disk is about to run low.
	DiskFilling bool
}

// Followers is safe for concurrent use.
type Followers struct {
	cfg Config

	mu      sync.Mutex
	members map[raft.ServerID]*follower
	// postponed is the index up to which entries would have been removed, or 0 if none are kept.
	postponed uint64
}

type follower struct {
	// has is the last entry that it has, or will have from its snapshot. An append names the entry
	// before its own, so that one must stay too.
	has        uint64
	advancedAt time.Time
	// behind says that it lacked committed entries when it last answered.
	behind bool
	// handOverFailed says that the leadership was not handed to it, and that it has not kept up since.
	handOverFailed bool
	// kept is false while nothing is kept for it.
	kept     bool
	snapshot *Snapshot // on its way
	// failure is why its last transfer failed, and givenUp why the leader stopped keeping the log.
	failure, givenUp error
}

// New returns an empty record.
func New(cfg Config) *Followers {
	return &Followers{cfg: cfg, members: map[raft.ServerID]*follower{}}
}

// member returns a follower's record. The lock must be held.
func (f *Followers) member(id raft.ServerID) *follower {
	if f.members[id] == nil {
		f.members[id] = new(follower)
	}
	return f.members[id]
}

// Appended notes the outcome of an append.
func (f *Followers) Appended(id raft.ServerID, request *raft.AppendEntriesRequest, response *raft.AppendEntriesResponse, err error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	m := f.member(id)
	if err != nil {
		m.kept = m.kept && m.behind
		if m.behind {
			m.failure = err
		}
		return
	}
	if response.Success {
		m.has = request.PrevLogEntry + uint64(len(request.Entries))
		m.failure = nil
	} else {
		m.has = min(response.LastLog, max(request.PrevLogEntry, 1)-1) // where raft goes on
	}
	m.advancedAt, m.kept = f.cfg.Now(), true
	m.behind = m.has < request.LeaderCommitIndex
	if !m.behind {
		m.givenUp, m.handOverFailed = nil, false
	}
}

// HandOverFailed notes that the leadership could not be handed to a follower.
func (f *Followers) HandOverFailed(id raft.ServerID) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.member(id).handOverFailed = true
}

// MayHandOver refuses a second attempt to hand the leadership to a follower that has not caught up
// since the first. Raft would queue it behind the transfer to that follower, without a time limit,
// and refuse all writes meanwhile.
func (f *Followers) MayHandOver(id raft.ServerID) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.member(id).handOverFailed {
		return fmt.Errorf("%s has not caught up since the last attempt to make it the leader; try again when `stemectl cluster wait` succeeds", identity.NameOf(id))
	}
	return nil
}

// Removable returns up to which index the log may be removed, given that it begins with first and
// that the caller wants to remove it up to wanted. That is first-1 if everything must stay. The
// caller must then remove those entries, since followers that need them are given up.
func (f *Followers) Removable(first, wanted uint64, limits Limits) uint64 {
	f.mu.Lock()
	defer f.mu.Unlock()
	removable, _ := f.review(first, wanted, limits)
	f.postponed = 0
	if removable < wanted {
		f.postponed = wanted
	}
	return removable
}

// Overdue reports whether entries are being kept for which there is no reason any more. It says so
// once, and the caller must then try again to remove them.
func (f *Followers) Overdue(first uint64, limits Limits) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.postponed < first { // something else has removed them
		f.postponed = 0
		return false
	}
	removable, gaveUp := f.review(first, f.postponed, limits)
	if removable < f.postponed && !gaveUp {
		return false
	}
	f.postponed = 0
	return true
}

// review gives up on the followers that exceed a limit, and returns up to which index the others let
// the log be removed. The lock must be held.
func (f *Followers) review(first, wanted uint64, limits Limits) (removable uint64, gaveUp bool) {
	removable = wanted
	for id, m := range f.members {
		if !m.needs(first, wanted) {
			continue
		}
		if reason := f.reasonToGiveUp(id, m, limits); reason != nil {
			f.giveUp(id, m, reason)
			gaveUp = true
			continue
		}
		removable = min(removable, max(m.has, first)-1)
	}
	return removable, gaveUp
}

// Keeping reports whether entries are being kept that would otherwise have been removed.
func (f *Followers) Keeping() bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.postponed > 0
}

// needs reports whether the follower can go on from a log that begins with first, but could not
// without the entries up to last.
func (m *follower) needs(first, last uint64) bool {
	return m.kept && m.has+1 >= first && m.has <= last
}

func (f *Followers) reasonToGiveUp(id raft.ServerID, m *follower, limits Limits) error {
	if idle, stopped := f.stopped(id, m); stopped {
		return fmt.Errorf("it has not advanced for %v", idle.Round(time.Second))
	}
	if limits.DiskFilling {
		return errors.New("the leader's disk is about to run low; make space there")
	}
	kept := f.cfg.BytesAfter(m.has)
	if limits.LogBytes > 0 && kept > max(limits.LogBytes, limits.SnapshotBytes) {
		return fmt.Errorf("the %s of log that it lacks exceed both log-bytes (%s) and a snapshot (%s); raise log-bytes, write less, or give it a faster link",
			mebibytes(kept), mebibytes(limits.LogBytes), mebibytes(limits.SnapshotBytes))
	}
	return nil
}

// stopped reports for how long a follower has made no progress, and whether that is too long.
func (f *Followers) stopped(id raft.ServerID, m *follower) (idle time.Duration, tooLong bool) {
	now := f.cfg.Now()
	idle = min(now.Sub(m.advancedAt), now.Sub(f.cfg.LastReceipt(id)))
	if m.behind {
		return idle, idle > patienceBehind
	}
	return idle, idle > patienceInStep
}

// giveUp stops keeping the log for a follower. A snapshot on its way is useless without that log.
func (f *Followers) giveUp(id raft.ServerID, m *follower, reason error) {
	m.kept = false
	if !m.behind {
		return
	}
	m.givenUp = fmt.Errorf("the leader has stopped keeping its log for this node, which therefore needs a new snapshot: %w", reason)
	f.cfg.Log.Warn("the log is no longer kept for a follower, which therefore needs a new snapshot", "member", identity.NameOf(id), "reason", reason)
	if m.snapshot != nil {
		m.snapshot.abort(m.givenUp)
	}
}

// Transfers lists those of the given members that are catching up or cannot, by name.
func (f *Followers) Transfers(members []raft.Server) []cluster.Transfer {
	f.mu.Lock()
	defer f.mu.Unlock()
	var transfers []cluster.Transfer
	for _, server := range members {
		m := f.members[server.ID]
		if m == nil || !m.behind {
			continue
		}
		transfer := cluster.Transfer{Member: identity.NameOf(server.ID)}
		if m.snapshot != nil {
			transfer.Snapshot, transfer.Sent, transfer.Size = true, m.snapshot.sent.Load(), m.snapshot.size
		}
		if problem := cmp.Or(m.givenUp, m.failure); problem != nil {
			transfer.Problem = problem.Error()
		} else if _, stopped := f.stopped(server.ID, m); stopped {
			continue // it is left from an earlier term of this leader
		}
		transfers = append(transfers, transfer)
	}
	slices.SortFunc(transfers, func(a, b cluster.Transfer) int { return cmp.Compare(a.Member, b.Member) })
	return transfers
}

func mebibytes(bytes uint64) string { return fmt.Sprintf("%.1f MiB", float64(bytes)/(1<<20)) }

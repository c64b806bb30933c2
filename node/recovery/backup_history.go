package recovery

import (
	"errors"
	"fmt"

	"github.com/hashicorp/raft"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/fsm"
	"github.com/stemedb/stemedb/index"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/node/backup"
	"github.com/stemedb/stemedb/node/raftlog"
)

// RecentDigests returns the digest after a log index, if that is still known; see fsm.FSM.DigestAt.
type RecentDigests func(index uint64) (assertion.Hash, bool)

// checkSameEntry returns ErrLogGap unless the backup before ends with this node's own entry. Index and
// term do not prove that, because a cluster whose disks were rolled back uses both again.
func checkSameEntry(logs raft.LogStore, state *index.View, digests RecentDigests, r backup.Request) error {
	digest, known := digests(r.After)
	digestCompared := known && !r.AfterDigest.IsZero()
	if digestCompared && digest != r.AfterDigest {
		return errOtherEntry(r.After)
	}
	if r.AfterCommittedAt == 0 {
		return nil
	}

	at, known, err := commitTimeAt(logs, state, r.After, r.AfterCommittedAt)
	if err != nil {
		return err
	}
	if known && at != r.AfterCommittedAt {
		return errOtherEntry(r.After)
	}
	if !known && !digestCompared {
		return fmt.Errorf("%w: the log does not show that entry %d has the commit time with which the backup before ends, so that one may be of another history", cluster.ErrLogGap, r.After)
	}
	return nil
}

func errOtherEntry(index uint64) error {
	return fmt.Errorf("%w: entry %d here is not the one with which the backup before ends: that one is of another history, as after a disk was rolled back", cluster.ErrLogGap, index)
}

// commitTimeAt returns the commit time of an applied entry, which is the latest time in the log up to it.
// That is usually the entry's own, so it looks back only until it has reached the expected time.
func commitTimeAt(logs raft.LogStore, state *index.View, entryIndex, expected uint64) (at uint64, known bool, err error) {
	if applied := state.Applied(); applied.Index == entryIndex {
		return applied.CommittedAt, true, nil
	}

	for i := entryIndex; i > 0 && at < expected; i-- {
		var entry raft.Log
		err := logs.GetLog(i, &entry)
		if errors.Is(err, raft.ErrLogNotFound) || errors.Is(err, raftlog.ErrDamaged) {
			return 0, false, nil
		}
		if err != nil {
			return 0, false, fmt.Errorf("read entry %d of the raft log: %w", i, err)
		}

		at, err = fsm.CommitTime(&entry, at)
		if err != nil {
			return 0, false, fmt.Errorf("entry %d of the raft log: %w", i, err)
		}
	}
	return at, true, nil
}

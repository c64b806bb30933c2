package node

import (
	"errors"
	"fmt"
	"slices"

	"github.com/hashicorp/raft"

	"github.com/stemedb/stemedb/fsm"
	"github.com/stemedb/stemedb/node/datadir"
	"github.com/stemedb/stemedb/node/identity"
	"github.com/stemedb/stemedb/node/raftlog"
	"github.com/stemedb/stemedb/node/recovery"
)

// A node that cannot use its log gets its data from the other members again. Without any, it
// would wait for ever, so it recovers in place instead: an embedded node by itself, and a server
// once its operator has asked for that.

var errHasPeers = errors.New("the data directory belongs to a cluster of several nodes: run it with `stemedb serve`, and connect to its URL")

// partialDataError says that a data directory is incomplete, or has parts that do not belong together. The node
// then cannot know what it has voted for or acknowledged.
type partialDataError struct {
	reason string
	// peers says that the node knows of other members, asked that a recovery has begun.
	peers, asked bool
}

func (l *partialDataError) Error() string { return l.reason }

// resolve makes the directory one that a node can start on, or says why that takes an operator.
func (l *partialDataError) resolve(cfg *Config) error {
	switch {
	case l.asked, cfg.Alone && !l.peers:
		r, err := recovery.ReplaceLog(cfg.Offline(), l.reason, cfg.OnRecovery)
		if err != nil {
			return fmt.Errorf("recover %s: %w", cfg.DataDir, err)
		}
		cfg.Logger.Warn(r.Warning)
		if r.ExpiryPaused {
			cfg.Logger.Warn(recovery.PausedExpiry)
		}
		return nil
	case cfg.Alone:
		return errHasPeers
	case l.peers:
		return l.setAside(cfg)
	}
	return fmt.Errorf("%w: %s, and no other node has its entries: put the log back, restore a backup, or go on with what can "+
		"still be read, which may lose the newest writes: `stemedb recover --data-dir %s --yes`", raftlog.ErrDamaged, l.reason, cfg.DataDir)
}

// setAside makes the directory one of a newcomer.
func (l *partialDataError) setAside(cfg *Config) error {
	lock, err := datadir.Lock(cfg.DataDir)
	if err != nil {
		return err
	}
	who, err := identity.Open(cfg.DataDir, cfg.NodeID, cfg.Logger)
	if err == nil {
		_, err = who.SetAside(l.reason, cfg.Logger)
	}
	return errors.Join(err, lock.Close())
}

// hasPeers tells whether a node that has opened only in part knows of other members. Its state
// may be older than its last change of members, so one that it has heard of since counts too.
func (st *storage) hasPeers() bool {
	if st.fsm == nil {
		st.fsm, _ = fsm.Open(st.cfg.statePath(), st.cfg.Offline().State) // a damaged state tells nothing
	}
	var changed uint64
	var members raft.Configuration
	if st.fsm != nil {
		changed, members = st.fsm.Configuration()
	}
	remembered, _ := recovery.Memories(st.cfg.DataDir) // nor does a damaged file
	for id, other := range remembered {
		if identity.NameOf(id) != st.id && other.TipIndex > changed {
			return true
		}
	}
	if len(members.Servers) == 0 {
		return len(st.cfg.Join) > 0 || st.cfg.BootstrapExpect > 1
	}
	return slices.ContainsFunc(members.Servers, func(s raft.Server) bool { return identity.NameOf(s.ID) != st.id })
}

package node

import (
	"errors"

	"github.com/stemedb/stemedb/node/disk"
	"github.com/stemedb/stemedb/transport"
)

// silencer cuts this node off from the others, so that they elect a leader without it.
//
// A node whose disk is in trouble does not vote, stand for election or acknowledge an entry.
type silencer struct {
	*nodeInfo
	transport   *transport.Transport
	raftNet     *transport.RaftTransport
	leaderWatch *broadcast
}

// diskTroubleChanged cuts this node off from the others while its disk is in trouble, so
// that a leader is succeeded: raft's heartbeats do not touch the disk and would
// go on (hashicorp/raft issue 503), and its main loop, which could hand the
// leadership over, waits for the disk. It must not vote, stand for election or
// acknowledge entries either.
func (s *silencer) diskTroubleChanged(trouble error) {
	if trouble != nil {
		s.transport.SetDeaf(true)
		s.raftNet.CloseStreams()
		s.metrics.diskTroubles.Inc()
		if errors.Is(trouble, disk.ErrLost) {
			s.log.Error("the node has lost its files: it takes part in nothing until it is stopped and started again", "data_dir", s.cfg.DataDir, "error", trouble)
		} else {
			s.log.Error("the disk is in trouble: this node takes part in nothing until it is well again", "error", trouble)
		}
	} else {
		s.raftNet.CloseStreams() // else raft takes broken connections out of its pool, and loses its first election
		s.transport.SetDeaf(false)
		s.log.Info("the disk is well again: this node takes part again")
	}
	s.leaderWatch.notify()
}

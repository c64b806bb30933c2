package node

import (
	"errors"
	"sync"
	"time"

	"github.com/stemedb/stemedb/internal/load/timing"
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

	// Its own state: the node is silent while either reason holds.
	mu          sync.Mutex
	diskTrouble bool
	makingWay   bool
}

// set changes one of the reasons.
func (s *silencer) set(reason *bool, holds bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	*reason = holds
	if s.diskTrouble || s.makingWay {
		s.transport.SetDeaf(true)
		s.raftNet.CloseStreams()
	} else {
		s.raftNet.CloseStreams() // else raft takes broken connections out of its pool, and loses its first election
		s.transport.SetDeaf(false)
	}
	s.leaderWatch.notify()
}

// makeWay silences a leader that cannot serve, and returns when it takes part again. It cannot hand over instead,
// since that needs the connections which it lacks.
func (s *silencer) makeWay(duration time.Duration) {
	s.log.Error("this leader and a majority cannot connect to each other, so it falls silent to let the others elect a leader: check its firewall, resolver and certificate", "silent_for", duration.String())
	s.set(&s.makingWay, true)
	_ = timing.Sleep(s.ctx, duration) // a stop ends the silence too
	s.set(&s.makingWay, false)
}

// diskTroubleChanged cuts this node off from the others while its disk is in trouble, so
// that a leader is succeeded: raft's heartbeats do not touch the disk and would
// go on (hashicorp/raft issue 503), and its main loop, which could hand the
// leadership over, waits for the disk. It must not vote, stand for election or
// acknowledge entries either.
func (s *silencer) diskTroubleChanged(trouble error) {
	s.set(&s.diskTrouble, trouble != nil)
	if trouble != nil {
		s.metrics.diskTroubles.Inc()
		if errors.Is(trouble, disk.ErrLost) {
			s.log.Error("the node has lost its files: it takes part in nothing until it is stopped and started again", "data_dir", s.cfg.DataDir, "error", trouble)
		} else {
			s.log.Error("the disk is in trouble: this node takes part in nothing until it is well again", "error", trouble)
		}
	} else {
		s.log.Info("the disk is well again: this node takes part again")
	}
}

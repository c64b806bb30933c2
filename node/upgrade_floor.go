package node

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/timing"
	"github.com/stemedb/stemedb/node/floor"
	"github.com/stemedb/stemedb/node/identity"
	"github.com/stemedb/stemedb/transport"
)

// floorState is the node's state as package floor sees it.
type floorState struct{ n *Node }

func (s floorState) Format() uint16 { return s.n.fsm.Format() }

// DataFormat relies on the order in which a new cluster begins: it gets its format first, and then its name.
func (s floorState) DataFormat() uint16 {
	view, err := s.n.fsm.View()
	if err != nil { // the state is being replaced, or has failed
		return 0
	}
	defer view.Close()
	if view.ClusterID() == "" {
		return 0
	}
	return view.Format()
}

// oldDataErr says why this node serves no data, if that is because of the data's command format.
func (n *Node) oldDataErr() error {
	if !n.floor.HasOldData() {
		return nil
	}
	return n.floor.Check(n.fsm.Format())
}

// watchOlderMembers keeps asking the members for their versions until this node has reached the floor.
// It logs what the node is waiting for whenever that changes.
func (n *Node) watchOlderMembers() {
	var logged string
	for range timing.NowAndTicks(n.ctx, seekInterval) {
		if n.floor.Reached() {
			return
		}
		if !n.floor.HasOldData() {
			continue
		}
		n.askVersions(n.ctx)
		n.floor.NoteLeader(n.knownLeader() != "", time.Now())
		if err := n.oldDataErr(); err != nil && err.Error() != logged {
			logged = err.Error()
			n.log.Warn("this node answers only probes and requests about the cluster", "reason", err)
		}
	}
}

// askVersions tells the floor which of the other members answer now. It returns the names of the rest.
func (n *Node) askVersions(ctx context.Context) (absent []string) {
	var mu sync.Mutex
	var asking sync.WaitGroup
	var answers []floor.Member
	voters := 0
	for _, server := range n.servers() {
		if server.Suffrage == raft.Voter {
			voters++
		}
		if string(server.ID) == n.member {
			continue
		}
		asking.Go(func() {
			hello, err := n.greetMember(ctx, server, n.addressOf(server))
			name := identity.NameOf(server.ID)
			mu.Lock()
			defer mu.Unlock()
			if err != nil || hello.ClusterID != "" && hello.ClusterID != n.ClusterID() {
				absent = append(absent, name)
				return
			}
			answers = append(answers, floor.Member{Name: name, Voter: server.Suffrage == raft.Voter, Understands: hello.CommandFormat, Floor: hello.Floor})
		})
	}
	asking.Wait()
	if ctx.Err() == nil { // otherwise the members had no chance to answer
		n.floor.NoteAnswers(answers, voters)
	}
	return absent
}

// leadToFloor is the first job of a leader with old data: it raises the format as soon as it may. If an
// older voter answers, it hands the leadership to that one instead. It reports
// whether the floor was reached before ctx, which is that of the term, ended.
func (n *Node) leadToFloor(ctx context.Context) bool {
	for !n.floor.Reached() {
		absent := n.askVersions(ctx)
		if ctx.Err() != nil {
			return false
		}
		var err error
		if name, found := n.floor.OlderVoter(); found {
			err = n.handOverToOlder(ctx, name)
		} else if n.floor.MayRaise() {
			err = n.raiseToFloor(ctx, absent)
		}
		if err != nil && ctx.Err() == nil {
			n.log.Warn("this leader still has data of an older command format, and tries again", "error", err)
		}
		if !n.floor.Reached() && timing.Sleep(ctx, seekInterval) != nil {
			return false
		}
	}
	return true
}

func (n *Node) handOverToOlder(ctx context.Context, name string) error {
	ctx, cancel := context.WithTimeout(ctx, n.cfg.WriteTimeout)
	defer cancel()
	// An older version may not report its health, so the guards are skipped. Raft brings it up to date first.
	if _, err := n.transfer(ctx, MemberRequest{Action: transport.ActionTransfer, NodeID: name, Force: true}); err != nil {
		return fmt.Errorf("hand the leadership to %s, which runs an older version: %w", name, err)
	}
	return nil
}

// raiseToFloor has no deadline, because applying the new format takes long in a large database. It does
// not go beyond the floor, so that the nodes can still go back to the previous release.
func (n *Node) raiseToFloor(ctx context.Context, absent []string) error {
	unlock, err := n.lockMembers(ctx)
	if err != nil {
		return err
	}
	defer unlock()
	if n.floor.Reached() { // an operator was faster
		return nil
	}
	if _, err := n.recordFormat(ctx, MemberRequest{Action: transport.ActionRaiseFormat}, floor.Format); err != nil {
		return fmt.Errorf("raise the command format to %d: %w", floor.Format, err)
	}
	if len(absent) > 0 {
		n.log.Warn("the command format was raised without these members: upgrade them before you start them again", "members", absent)
	}
	return nil
}

// catchUpWithFormat catches up with the leader if this node has not reached the floor, or has not applied
// the command format that a write needs. A node that is behind would otherwise refuse what the cluster takes.
func (n *Node) catchUpWithFormat(ctx context.Context, needed uint16) error {
	if n.floor.Reached() && needed <= n.fsm.Format() {
		return nil
	}
	view, err := n.Read(ctx, cluster.Consistency{})
	if err != nil {
		return err
	}
	return view.Close()
}

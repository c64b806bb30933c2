package node

import (
	"context"
	"fmt"
	"sync"

	"github.com/hashicorp/raft"

	"github.com/stemedb/stemedb/fsm"
	"github.com/stemedb/stemedb/internal/load/timing"
	"github.com/stemedb/stemedb/node/floor"
	"github.com/stemedb/stemedb/node/identity"
	"github.com/stemedb/stemedb/transport"
)

// floorUpgrade brings old data to the floor, which is the oldest cluster version that this release serves. Until
// then the node refuses every Read and Write. Its leader raises the format to the floor as soon as no member of
// an older version answers.
type floorUpgrade struct {
	*nodeInfo
	floor *floor.Gate

	consensus *consensusState
	peers     *peerDirectory
	storage   interface{ oldDataErr() error }
	identity  interface{ ClusterID() string }
	changes   interface {
		lockMembers(ctx context.Context) (unlock func(), err error)
	}
	format interface {
		recordFormat(ctx context.Context, req MemberRequest, to uint16) (*fsm.Response, error)
	}
}

// watchOlderMembers keeps asking the members for their versions until this node has reached the floor.
// It logs what the node is waiting for whenever that changes.
func (u *floorUpgrade) watchOlderMembers() {
	var logged string
	for range timing.NowAndTicks(u.ctx, seekInterval) {
		if u.floor.Reached() {
			return
		}
		if !u.floor.HasOldData() {
			continue
		}
		u.askVersions(u.ctx)
		if err := u.storage.oldDataErr(); err != nil && err.Error() != logged {
			logged = err.Error()
			u.log.Warn("this node answers only probes and requests about the cluster", "reason", err)
		}
	}
}

// askVersions tells the floor which of the other members answer now. It returns the names of the rest.
func (u *floorUpgrade) askVersions(ctx context.Context) (absent []string) {
	var mu sync.Mutex
	var asking sync.WaitGroup
	var answers []floor.Member
	voters := 0
	for _, server := range u.consensus.servers() {
		if server.Suffrage == raft.Voter {
			voters++
		}
		if string(server.ID) == u.member {
			continue
		}
		asking.Go(func() {
			hello, err := u.peers.greetMember(ctx, server, u.peers.addressOf(server))
			name := identity.NameOf(server.ID)
			mu.Lock()
			defer mu.Unlock()
			if err != nil || hello.ClusterID != "" && hello.ClusterID != u.identity.ClusterID() {
				absent = append(absent, name)
				return
			}
			answers = append(answers, floor.Member{Name: name, Voter: server.Suffrage == raft.Voter, Floor: hello.Floor, Newest: hello.CommandFormat})
		})
	}
	asking.Wait()
	if ctx.Err() == nil { // otherwise the members had no chance to answer
		u.floor.NoteAnswers(answers, voters)
	}
	return absent
}

// leadToFloor is the first job of a leader with old data: it raises the format as soon as it may. It reports
// whether the floor was reached before ctx, which is that of the term, ended.
func (u *floorUpgrade) leadToFloor(ctx context.Context) bool {
	for !u.floor.Reached() {
		absent := u.askVersions(ctx)
		if ctx.Err() != nil {
			return false
		}
		var err error
		if u.floor.MayRaise() {
			err = u.raiseToFloor(ctx, absent)
		}
		if err != nil && ctx.Err() == nil {
			u.log.Warn("this leader still has data of an older command format, and tries again", "error", err)
		}
		if !u.floor.Reached() && timing.Sleep(ctx, seekInterval) != nil {
			return false
		}
	}
	return true
}

// raiseToFloor has no deadline, because applying the new format takes long in a large database. It does
// not go beyond the floor, so that the nodes can still go back to the previous release.
func (u *floorUpgrade) raiseToFloor(ctx context.Context, absent []string) error {
	unlock, err := u.changes.lockMembers(ctx)
	if err != nil {
		return err
	}
	defer unlock()
	if u.floor.Reached() { // an operator was faster
		return nil
	}
	if _, err := u.format.recordFormat(ctx, MemberRequest{Action: transport.ActionRaiseFormat}, floor.Format); err != nil {
		return fmt.Errorf("raise the command format to %d: %w", floor.Format, err)
	}
	if len(absent) > 0 {
		u.log.Warn("the command format was raised without these members: upgrade them before you start them again", "members", absent)
	}
	return nil
}

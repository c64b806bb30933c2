package node

import (
	"context"
	"time"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/node/acts"
	"github.com/stemedb/stemedb/node/identity"
	"github.com/stemedb/stemedb/transport"
)

// actLog is the node as package acts sees it.
type actLog struct{ *Node }

func (l actLog) HasLeader() bool { return l.knownLeader() != "" }

func (l actLog) View() (*index.View, error) { return l.fsm.View() }

func (l actLog) Append(ctx context.Context, caller cluster.Caller, entries ...assertion.Entry) (cluster.WriteResult, error) {
	return l.write(ctx, caller, entries...)
}

func (n *Node) openActs() (err error) {
	n.acts, err = acts.Open(acts.Config{Log: actLog{n}, Node: n.id, Dir: n.cfg.DataDir, Files: n.files, Now: n.cfg.Now, Logger: n.log})
	return err
}

// RecordAct records an administrative act that is no entry of the log. It needs no leader: the
// act then waits on this node.
func (n *Node) RecordAct(ctx context.Context, caller cluster.Caller, act assertion.Act) {
	n.acts.Record(ctx, caller, act)
}

// WaitingActs are those that this node has recorded and the log has not taken yet, oldest first.
func (n *Node) WaitingActs() []assertion.Act { return n.acts.Waiting() }

// keepPublishingActs writes the waiting acts to the log as soon as it can take them.
func (n *Node) keepPublishingActs() {
	ticker := time.NewTicker(n.cfg.SyncInterval)
	defer ticker.Stop()
	for {
		changed := n.leaderWatch.changed()
		ctx, cancel := context.WithTimeout(n.ctx, n.cfg.WriteTimeout)
		if err := n.acts.Publish(ctx); err != nil && n.ctx.Err() == nil {
			n.log.Debug("administrative acts still wait for the log", "reason", err)
		}
		cancel()
		select {
		case <-changed:
		case <-ticker.C:
		case <-n.ctx.Done():
			return
		}
	}
}

// memberAct says what a request does to the cluster.
func memberAct(req MemberRequest) assertion.Act {
	act := assertion.Act{Topic: assertion.ActMember, Action: req.Action, Target: identity.NameOf(req.NodeID)}
	switch req.Action {
	case transport.ActionTransfer:
		act.Topic = assertion.ActLeadership
	case transport.ActionRaiseFormat:
		act.Topic = assertion.ActCluster
	case transport.ActionSnapshot:
		act.Topic = assertion.ActNode
	case transport.ActionJoin:
		act.Detail = "at " + req.ClusterAddr
	}
	if req.Force && act.Detail != "" {
		act.Detail += ", forced"
	} else if req.Force {
		act.Detail = "forced"
	}
	return act
}

func callerOf(req MemberRequest) cluster.Caller {
	return cluster.Caller{RequestID: req.RequestID, By: req.By}
}

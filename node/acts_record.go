package node

import (
	"context"
	"time"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/fsm"
	"github.com/stemedb/stemedb/index"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/node/identity"
	"github.com/stemedb/stemedb/transport"
)

// actLog is the log as package acts sees it.
type actLog struct {
	fsm *fsm.FSM

	consensus *consensusState
	committer interface {
		write(ctx context.Context, caller cluster.Caller, entries ...assertion.Entry) (cluster.WriteResult, error)
	}
	reader interface {
		Read(ctx context.Context, c cluster.Consistency) (*index.View, error)
	}
}

func (l *actLog) HasLeader() bool { return l.consensus.knownLeader() != "" }

func (l *actLog) View() (*index.View, error) { return l.fsm.View() }

func (l *actLog) Read(ctx context.Context, c cluster.Consistency) (*index.View, error) {
	return l.reader.Read(ctx, c)
}

func (l *actLog) Append(ctx context.Context, caller cluster.Caller, entries ...assertion.Entry) (cluster.WriteResult, error) {
	return l.committer.write(ctx, caller, entries...)
}

// keepPublishingActs writes the waiting acts to the log as soon as it can take them.
func (w *writer) keepPublishingActs() {
	ticker := time.NewTicker(w.cfg.SyncInterval)
	defer ticker.Stop()
	for {
		changed := w.leaderWatch.changed()
		ctx, cancel := context.WithTimeout(w.ctx, w.cfg.WriteTimeout)
		if err := w.acts.Publish(ctx); err != nil && w.ctx.Err() == nil {
			w.log.Debug("administrative acts still wait for the log", "reason", err)
		}
		cancel()
		w.idle.wait(w.ctx)
		select {
		case <-changed:
		case <-ticker.C:
		case <-w.ctx.Done():
			return
		}
	}
}

// memberAct says what a request does to the cluster.
func memberAct(req MemberRequest) assertion.AuditEvent {
	act := assertion.AuditEvent{Topic: assertion.ActMember, Action: req.Action, Target: identity.NameOf(req.NodeID)}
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

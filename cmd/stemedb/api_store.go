package main

import (
	"context"
	"fmt"
	"io"
	"maps"
	"slices"
	"time"

	"github.com/stemedb/stemedb/api/httpapi"
	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/node"
	"github.com/stemedb/stemedb/node/backup"
	"github.com/stemedb/stemedb/transport"
)

// store lets the API use a node. The node's status is converted to JSON types here.
type store struct{ *node.Node }

var _ httpapi.Store = store{}

// Read implements httpapi.Store.
func (s store) Read(ctx context.Context, c cluster.Consistency) (httpapi.View, error) {
	v, err := s.Node.Read(ctx, c)
	if err != nil {
		return nil, err // not a view that is nil
	}
	return v, nil
}

// ReadAccess implements httpapi.Store.
func (s store) ReadAccess(ctx context.Context) (httpapi.View, error) {
	v, err := s.Node.ReadAccess(ctx)
	if err != nil {
		return nil, err // not a view that is nil
	}
	return v, nil
}

// Health implements httpapi.Store.
func (s store) Health(context.Context) v1.Health {
	h := s.Node.Health()
	return v1.Health{Status: h.Status, AssertionsCount: h.Assertions, Node: h.NodeID, Leader: h.Leader, Role: h.Role, Index: h.Index, ClusterID: s.ClusterID()}
}

// Ready implements httpapi.Store.
func (s store) Ready(ctx context.Context) v1.Readiness {
	r := s.Node.Ready(ctx)
	out := v1.Readiness{Ready: r.Ready}
	for _, c := range r.Checks {
		out.Checks = append(out.Checks, v1.Check(c))
	}
	return out
}

// Cluster implements httpapi.Store.
func (s store) Cluster(context.Context) v1.Cluster {
	c := s.Node.Cluster()
	out := v1.Cluster{
		ClusterID: c.ClusterID, Node: c.NodeID, Leader: c.Leader, Term: c.Term, CommitIndex: c.CommitIndex,
		AppliedIndex: c.AppliedIndex, AssertionsCount: c.Assertions, Digest: c.Digest, Converged: c.Converged, Recovering: c.Recovering,
		CommandFormat: &v1.CommandFormat{Current: int(c.Format.Current), Possible: int(c.Format.Possible)}, BackupError: c.BackupError,
	}
	switch setting := s.ExpirySetting(); {
	case setting.Runs():
		out.Expiry = v1.ExpiryRunning
	case setting.Paused:
		out.Expiry = v1.ExpiryPaused
	}
	if !c.Format.Raised.IsZero() {
		out.CommandFormat.RaisedAt = uint64(c.Format.Raised.Unix())
	}
	for _, m := range c.Members {
		out.Members = append(out.Members, v1.Member{
			Node: m.NodeID, ClusterAddr: m.ClusterAddr, HTTPAddr: m.HTTPAddr, GossipAddr: m.GossipAddr, Version: m.Version,
			Suffrage: m.Suffrage, State: m.State, Leader: m.Leader, AppliedIndex: m.AppliedIndex,
			LagEntries: m.LagEntries, LagSeconds: m.LagSeconds, DigestAgrees: m.DigestAgrees, Disk: m.Disk, Recovering: m.Recovering, Search: m.Search,
			Reachable: m.Reachable, Problem: m.Problem, Transfer: transferOf(m.Transfer),
			DigestUnknown: m.DigestUnknown, ReportsMissing: m.ReportsMissing, UDPBlocked: m.UDPBlocked,
		})
	}
	return out
}

func transferOf(t *cluster.Transfer) *v1.Transfer {
	if t == nil {
		return nil
	}
	return &v1.Transfer{Snapshot: t.Snapshot, SentBytes: t.Sent, SizeBytes: t.Size, Problem: t.Problem}
}

// ChangeMembers implements httpapi.Store.
func (s store) ChangeMembers(ctx context.Context, caller cluster.Caller, action string, c v1.ClusterChange) (v1.ClusterChanged, error) {
	r, err := s.Node.ChangeMembers(ctx, node.MemberRequest{Action: action, NodeID: c.Node, ClusterAddr: c.ClusterAddr, Force: c.Force, RequestID: caller.RequestID, By: caller.By})
	if err != nil {
		return v1.ClusterChanged{}, err
	}
	out := v1.ClusterChanged{Action: action, Node: r.NodeID, Status: v1.ChangeUnchanged, Index: r.Index, Detail: r.Detail}
	if r.Changed {
		out.Status = v1.ChangeDone
	}
	return out, nil
}

// Autopilot implements httpapi.Store.
func (s store) Autopilot(ctx context.Context) (v1.Autopilot, error) {
	r, err := s.Node.ChangeMembers(ctx, node.MemberRequest{Action: transport.ActionAutopilot})
	if err == nil && r.Autopilot == nil {
		err = fmt.Errorf("%w: the leader answered without its judgement: upgrade it", cluster.ErrOutcomeUnknown)
	}
	if err != nil {
		return v1.Autopilot{}, err
	}
	a := r.Autopilot
	out := v1.Autopilot{
		Healthy: a.Healthy, FailureTolerance: a.FailureTolerance, Leader: a.Leader, Servers: []v1.AutopilotServer{},
		StabilizationSeconds: time.Duration(a.Stabilization).Seconds(), DeadAfterSeconds: time.Duration(a.DeadAfter).Seconds(), MinQuorum: a.MinQuorum,
	}
	for _, m := range a.Servers {
		out.Servers = append(out.Servers, v1.AutopilotServer{
			Node: m.NodeID, Suffrage: m.Suffrage, State: m.Status, Healthy: m.Healthy, ReadReplica: m.NonVoter,
			StableSince: uint64(max(m.StableSince, 0)), LastContactSeconds: max(time.Duration(m.LastContact).Seconds(), 0), LastIndex: m.LastIndex,
		})
	}
	return out, nil
}

// PurgeStatus implements httpapi.Store.
func (s store) PurgeStatus(ctx context.Context, again bool) (v1.PurgeStatus, error) {
	status, err := s.Node.PurgeStatus(ctx, again)
	if err != nil {
		return v1.PurgeStatus{}, err
	}
	out := v1.PurgeStatus{
		ClusterID: status.Erased.ClusterID, Index: status.Erased.Index, ErasedAt: uint64(max(status.Erased.At.Unix(), 0)),
		Done: true, BackupStore: status.Store, Backups: []v1.HeldBackup{},
	}
	for _, name := range slices.Sorted(maps.Keys(status.Nodes)) {
		state, remaining := purgeState(status.Nodes[name], out.Index)
		out.Nodes = append(out.Nodes, v1.PurgeNode{Node: name, State: state, Remaining: remaining})
		out.Done = out.Done && state == v1.PurgeDone
	}
	if status.StoreErr != nil {
		out.BackupError = status.StoreErr.Error()
	}
	for _, held := range status.Backups {
		out.Backups = append(out.Backups, v1.HeldBackup{Path: held.Path, GoneAt: uint64(max(held.Gone.Unix(), 0)), OldVersions: held.OldVersions})
	}
	return out, nil
}

func purgeState(report *transport.PurgeReport, index uint64) (state string, remaining []string) {
	switch {
	case index == 0:
		return v1.PurgeDone, nil
	case report == nil:
		return v1.PurgeUnknown, []string{"the node does not answer"}
	case report.Blocked:
		return v1.PurgeBlocked, report.Remaining
	case report.Index < index:
		return v1.PurgePending, []string{"all files: the erasure has not arrived yet"}
	case len(report.Remaining) > 0:
		return v1.PurgePending, report.Remaining
	}
	return v1.PurgeDone, nil
}

// Backup implements httpapi.Store.
func (s store) Backup(ctx context.Context, r httpapi.BackupRequest) (httpapi.Backup, error) {
	kind := backup.Full
	if r.Log {
		kind = backup.Log
	}
	b, err := s.Node.Backup(ctx, node.BackupRequest{
		Kind: kind, After: r.After, AfterTerm: r.AfterTerm, AfterCommittedAt: r.AfterCommittedAt, AfterDigest: r.AfterDigest, Consistency: r.Consistency,
	})
	if err != nil {
		return nil, err
	}
	return streamed{b}, nil
}

// streamed lets the API send a backup.
type streamed struct{ *node.Backup }

// WriteTo implements httpapi.Backup.
func (b streamed) WriteTo(ctx context.Context, w io.Writer) error {
	_, err := b.Backup.WriteTo(ctx, backup.NewStream(w))
	return err
}

package node

import (
	"context"
	"crypto/ed25519"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index"
	"github.com/stemedb/stemedb/index/expiry"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/load/demand"
	"github.com/stemedb/stemedb/node/disk"
)

// This file has what the layers above call. Where a comment is short, the part's method has the details.

// ID is the node's name.
func (n *Node) ID() string { return n.id }

// Addr is the node-to-node address that the other nodes use.
func (n *Node) Addr() string { return n.address }

// Files tells whether the data directory is still this node's own. Whatever writes there must ask.
func (n *Node) Files() *disk.Files { return n.storage.files }

// Sign signs a message with the node's key and names the key.
func (n *Node) Sign(message []byte) (key assertion.AgentID, signature assertion.SignatureBytes) {
	return assertion.AgentOf(n.key), assertion.SignatureBytes(ed25519.Sign(n.key, message))
}

// RecordAct records an administrative act that is no entry of the log. It needs no leader: the
// act then waits on this node.
func (n *Node) RecordAct(ctx context.Context, caller cluster.Caller, act assertion.AuditEvent) {
	n.acts.Record(ctx, caller, act)
}

// WaitingActs are those that this node has recorded and the log has not taken yet, oldest first.
func (n *Node) WaitingActs() []assertion.AuditEvent { return n.acts.Waiting() }

// Behind returns nil while this node's lag is within the limit, and otherwise an error that wraps
// ErrBehind, and also ErrNoLeader if the node knows no leader. It never waits.
func (n *Node) Behind() error { return n.lag.behind() }

// Read returns a view of the state that satisfies c. The caller closes it.
//
// Errors: ErrNoLeader, ErrOverloaded or ErrTooStale if freshness could not be proved in time, ErrBehind at once
// if this node is too far behind to try,
// ErrRecovering if a Local one may be older than what this node has served, or if it has
// less than it promised or data of a cluster version below the floor,
// ErrDisk if this node is cut off for its disk, ErrMinIndex if the wanted
// index was not applied in time, ErrNotInLog if After is not committed, ErrFutureState if KnownAt lies ahead, ErrLogAhead,
// ErrRemoved, ErrDiverged, ErrFailed if the state is damaged; those of Write if KnownAt or Receipt needs an entry.
func (n *Node) Read(ctx context.Context, c cluster.Consistency) (*index.View, error) {
	return n.reader.Read(ctx, c)
}

// ReadAccess returns a local view for finding out who may make a request. It also works with data that is too old to serve.
func (n *Node) ReadAccess(ctx context.Context) (*index.View, error) { return n.reader.ReadAccess(ctx) }

// Signers returns who has signed an entry, as far as this node has applied the log.
func (n *Node) Signers(e assertion.Entry) ([]assertion.AgentID, error) { return n.reader.Signers(e) }

// WaitApplied waits until this node has applied a log index.
func (n *Node) WaitApplied(ctx context.Context, index uint64) error {
	return n.reader.WaitApplied(ctx, index)
}

// Write makes entries durable on a quorum and returns their outcomes. They must
// be normalised, validated and, where they are signed, verified. Each has its own
// outcome. They may end in several commands, but always reach the log in their
// order. Each administrative entry gets an audit record (an assertion.AuditEvent) that names the caller.
//
// Errors: ErrNoLeader, ErrOverloaded, ErrStopping, ErrRemoved, ErrDiverged, ErrDisk, ErrDiskSpace,
// ErrFormat, those of Read (nothing was proposed),
// ErrOutcomeUnknown (the entries may have taken effect up to some point; repeat the call).
func (n *Node) Write(ctx context.Context, caller cluster.Caller, entries ...assertion.Entry) (cluster.WriteResult, error) {
	return n.writer.Write(ctx, caller, entries...)
}

// LogTime is the time that the next entry of the log is given, in unix seconds.
func (n *Node) LogTime() uint64 { return n.clock.LogTime() }

// SignOut ends a console session on all nodes.
func (n *Node) SignOut(ctx context.Context, who string, session assertion.SessionRef) error {
	return n.signOuts.SignOut(ctx, who, session)
}

// SignedOut reports whether a console session has ended, as far as this node knows.
func (n *Node) SignedOut(who string, session assertion.SessionRef) (bool, error) {
	return n.signOuts.SignedOut(who, session)
}

// ClusterID names the cluster that this node belongs to; "" before it belongs to one.
func (n *Node) ClusterID() string { return n.identity.ClusterID() }

// DatabaseID is the id of the oldest cluster that this one was restored or recovered from, or else its own;
// "" until the node has the cluster's state.
func (n *Node) DatabaseID() string { return n.identity.databaseID() }

// ChangeMembers does an action on the cluster, at the leader or at the node that it is about.
func (n *Node) ChangeMembers(ctx context.Context, req MemberRequest) (MemberResponse, error) {
	return n.actions.ChangeMembers(ctx, req)
}

// Ready tells whether this node should receive requests.
func (n *Node) Ready(ctx context.Context) Readiness { return n.status.Ready(ctx) }

// Health is the node's own state in short; it never waits.
func (n *Node) Health() Health { return n.status.Health() }

// Cluster is the cluster as this node sees it; it never waits.
func (n *Node) Cluster() Cluster { return n.status.Cluster() }

// ExpirySetting is the state of expiry as of the last change of its setting that this node has applied; it never waits.
func (n *Node) ExpirySetting() expiry.State { return n.storage.fsm.ExpirySetting() }

// SearchAudit returns what Config.SearchAudit says on another member.
func (n *Node) SearchAudit(ctx context.Context, name string, request []byte) ([]byte, error) {
	return n.survey.SearchAudit(ctx, name, request)
}

// Examine returns what Config.Examine says on the member of a name.
func (n *Node) Examine(ctx context.Context, name string) ([]byte, error) {
	return n.survey.Examine(ctx, name)
}

// DiskTrouble returns an error while the disk hangs, fails or is low on space.
func (n *Node) DiskTrouble() error { return n.storage.DiskTrouble() }

// Backup prepares a backup of this node at one log index.
func (n *Node) Backup(ctx context.Context, r BackupRequest) (*Backup, error) {
	return n.backupSource.Backup(ctx, r)
}

// PurgeIndex is the last applied log entry that calls for a purge, or 0.
func (n *Node) PurgeIndex() uint64 { return n.storage.PurgeIndex() }

// Erasing reports whether further parts of an erasure are expected.
func (n *Node) Erasing() bool { return n.purger.Erasing() }

// Purging reports whether this node's files may hold erased content that it is still able to remove.
func (n *Node) Purging() bool { return n.purger.Purging() }

// PurgeStatus asks every member and the store of scheduled backups where erased content may still be.
func (n *Node) PurgeStatus(ctx context.Context, again bool) (PurgeStatus, error) {
	return n.survey.PurgeStatus(ctx, again)
}

// TruthWork says how the model of the truth lens is learnt on demand.
func (n *Node) TruthWork() demand.Work { return n.jobHost.TruthWork() }

// Failure is closed when the node has failed for good, or has to start over; Err says why.
func (n *Node) Failure() <-chan struct{} { return n.life.Failure() }

// Err is the fatal error of this node, nil while it is sound.
func (n *Node) Err() error { return n.life.Err() }

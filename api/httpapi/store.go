package httpapi

import (
	"context"
	"time"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index/expiry"
	"github.com/stemedb/stemedb/ingest"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/exporter"
	"github.com/stemedb/stemedb/query/prover"
	"github.com/stemedb/stemedb/query/records"
)

// Store is the node behind the API. Its errors are those of the package cluster.
type Store interface {
	ingest.Store
	// Read returns a view of the state that satisfies c; the caller closes it.
	//
	// Errors: ErrNoLeader, ErrOverloaded, ErrTooStale, ErrMinIndex, ErrNotInLog, ErrFutureState, ErrLogAhead,
	// ErrStopping, ErrRecovering, ErrDisk, ErrFailed.
	Read(ctx context.Context, c cluster.Consistency) (View, error)
	// ReadAccess is a Local read of what decides who may make a request. Unlike Read, it works on a node
	// that serves no data because its cluster version is too old, and it never waits for the log.
	ReadAccess(ctx context.Context) (View, error)
	// Signers returns who has signed an entry, as far as this node has applied the
	// log; nobody if it is not there. Errors: ErrRecovering, ErrFailed.
	Signers(e assertion.Entry) ([]assertion.AgentID, error)
	// ClusterID names the cluster of the node, "" until it is in one. It does not
	// change after that.
	ClusterID() string
	// DatabaseID names the node's database, which outlasts restores. It is "" until the node has the
	// cluster's state, and does not change after that.
	DatabaseID() string
	// Behind says why the node is cut off or far behind, and is nil while it is not. It does not wait.
	Behind() error
	// Health, Ready and Cluster describe the node; they do not wait.
	Health(ctx context.Context) v1.Health
	Ready(ctx context.Context) v1.Readiness
	Cluster(ctx context.Context) v1.Cluster
	// ChangeMembers does an action on the membership (join, remove, promote,
	// demote, transfer, raise_format, snapshot) wherever it belongs; repeating it is safe.
	//
	// Errors: ErrNoMember, ErrQuorumAtRisk, ErrMembership, ErrNoLeader,
	// ErrStopping, ErrRemoved, ErrDisk (nothing was changed); ErrOutcomeUnknown.
	ChangeMembers(ctx context.Context, caller cluster.Caller, action string, c v1.ClusterChange) (v1.ClusterChanged, error)
	// Autopilot is the leader's judgement of the members. Errors: ErrNoLeader,
	// ErrStopping, ErrRemoved.
	Autopilot(ctx context.Context) (v1.Autopilot, error)
	// PurgeStatus says where erased content may still be. With again, the members check
	// their files once more. Errors: those of Read.
	PurgeStatus(ctx context.Context, again bool) (v1.PurgeStatus, error)
	// Backup prepares a backup of the node; the caller closes it.
	//
	// Errors: those of Read, ErrOverloaded while another one is sent, ErrLogGap,
	// ErrLogUnchanged.
	Backup(ctx context.Context, r BackupRequest) (Backup, error)
	// LogTime is the time that an entry written now is given, as far as this node
	// knows, unix seconds. It is ahead of the clocks after one that was wrong.
	LogTime() uint64
	// SignOut ends a console session of an identity: on this node at once, and on the others
	// as soon as the log can take it. It needs no leader.
	SignOut(ctx context.Context, identity string, session assertion.SessionRef) error
	// SignedOut reports whether a session has ended so. Errors: ErrFailed.
	SignedOut(identity string, session assertion.SessionRef) (bool, error)
	// RecordAct records an administrative act that is no entry of the log; Write and ChangeMembers
	// record their own. It needs no leader, and does not fail.
	RecordAct(ctx context.Context, caller cluster.Caller, act assertion.AuditEvent)
	// WaitingActs returns a copy of the acts that the log has not taken from this node yet, oldest first.
	WaitingActs() []assertion.AuditEvent
	// Sign signs a message with the node's key, and names the key.
	Sign(message []byte) (key assertion.AgentID, signature assertion.SignatureBytes)
}

// View is the state at one log index. The server itself reads only keys, sign-outs and acts from it, and hands it to
// packages query, prover and ingest, which declare what they need.
type View interface {
	query.View
	exporter.View
	prover.View
	keyView
	ingest.View
}

// keyView is what authorization reads.
type keyView interface {
	// APIKeys returns the newest state of every API key, by id, whatever time the view is of.
	APIKeys() ([]*assertion.APIKey, error)
	// APIKeyStates returns every state that an API key has had, by id and then by revision. The caller
	// must not change them, and mostly gets the same pointers again until a key changes.
	APIKeyStates() ([]*assertion.APIKey, error)
	// APIKey returns the newest state of one key, or cluster.ErrNotFound.
	APIKey(id string) (*assertion.APIKey, error)
}

// attachedStore is the Store as packages ingest and limits use it. They are made before the Store
// is attached, and until then it answers that the node is recovering.
type attachedStore struct{ *Server }

func (n attachedStore) Now() time.Time { return n.config.Now() }

func (n attachedStore) LogTime() uint64 {
	if store, err := n.store(); err == nil {
		return store.LogTime()
	}
	return n.now()
}

func (n attachedStore) Trust(ctx context.Context, agent assertion.AgentID) (float64, error) {
	scores, err := n.trust(ctx)
	return scores.Value(agent, ""), err
}

func (n attachedStore) Write(ctx context.Context, caller cluster.Caller, entries ...assertion.Entry) (cluster.WriteResult, error) {
	store, err := n.store()
	if err != nil {
		return cluster.WriteResult{}, err
	}

	result, err := store.Write(ctx, caller, entries...)
	if caller.Observer != nil {
		caller.Observer.Wrote(entries, result, err)
	}
	return result, err
}

func (n attachedStore) WaitApplied(ctx context.Context, index uint64) error {
	store, err := n.store()
	if err != nil {
		return err
	}
	return store.WaitApplied(ctx, index)
}

func (n attachedStore) ExpirySetting() expiry.State {
	store, err := n.store()
	if err != nil { // the write fails with the same error
		return expiry.State{}
	}
	return store.ExpirySetting()
}

func (n attachedStore) Signers(e assertion.Entry) ([]assertion.AgentID, error) {
	store, err := n.store()
	if err != nil {
		return nil, err
	}
	return store.Signers(e)
}

func (n attachedStore) Assertions(ctx context.Context, agent assertion.AgentID, most int) (count int, err error) {
	err = n.withView(ctx, cluster.Consistency{Level: cluster.Local}, func(v View) error {
		count, err = records.CountSigned(v, agent, most)
		return err
	})
	return count, err
}

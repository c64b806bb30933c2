package v1

import "github.com/stemedb/stemedb/assertion"

// HealthRecovering is the status of a node that is still opening its state, has
// applied less than it once served, or has not caught up with its leader.
const HealthRecovering = "recovering"

// Health answers GET /v1/health with a summary of the node's own state.
type Health struct {
	Status          string `json:"status" constraint:"enum=ok|recovering|no_leader|stopping|failed|removed|diverged"`
	AssertionsCount uint64 `json:"assertions_count"`
	Node            string `json:"node"`
	// Leader is the leader's node id; empty while there is none.
	Leader string `json:"leader"`
	// Role is empty while the node recovers.
	Role string `json:"role" constraint:"enum=|leader|follower|candidate|non-voter|outsider"`
	// Index is the log index that this node has applied.
	Index uint64 `json:"index"`
	// ClusterID is the cluster that Index belongs to. It is absent until the node is in one.
	ClusterID string `json:"cluster_id,omitempty"`
}

// Readiness answers GET /readyz.
type Readiness struct {
	Ready bool `json:"ready"`
	// Checks lists all conditions, if verbose asks for them.
	Checks []Check `json:"checks,omitempty"`
}

// Check is one condition of readiness.
type Check struct {
	Name string `json:"name"`
	OK   bool   `json:"ok"`
	// Detail says what is wrong and what to do.
	Detail string `json:"detail,omitempty"`
	// Unknown says that the node has no recent data for the check. That does not make it unready.
	Unknown bool `json:"unknown,omitempty"`
}

// Liveness answers GET /livez.
type Liveness struct {
	Alive bool `json:"alive"`
}

// Cluster answers GET /v1/cluster: the cluster as the answering node sees it.
type Cluster struct {
	ClusterID       string `json:"cluster_id"`
	Node            string `json:"node"`
	Leader          string `json:"leader"`
	Term            uint64 `json:"term"`
	CommitIndex     uint64 `json:"commit_index"`
	AppliedIndex    uint64 `json:"applied_index"`
	AssertionsCount uint64 `json:"assertions_count"`
	// Digest is the digest of the answering node's state at AppliedIndex.
	Digest assertion.Hash `json:"digest"`
	// Converged says that every live node has applied the same log.
	Converged bool `json:"converged"`
	// Recovering says why the answering node serves no reads until it has caught up. It is absent
	// if the node serves reads.
	Recovering string   `json:"recovering,omitempty"`
	Members    []Member `json:"members"`
	// CommandFormat is absent in answers of versions that do not report it.
	CommandFormat *CommandFormat `json:"command_format,omitempty"`
	// Expiry is `running` or `paused`. It is absent if replaced claims do not expire.
	Expiry string `json:"expiry,omitempty"`
	// BackupError says why the last attempt at a scheduled backup failed. Only the leader reports it, and only the roles backup and admin get the details.
	BackupError string `json:"backup_error,omitempty"`
}

// CommandFormat is the format of the commands in the log. It never falls. Until it is raised, nodes
// can go back to the previous version.
type CommandFormat struct {
	Current int `json:"current" constraint:"minimum=1"`
	// Possible is the highest format that every member understands, or 0 if that is unknown for
	// some member. If it is above Current, POST /v1/cluster/raise_format raises the format.
	Possible int `json:"possible"`
	// RaisedAt is when the cluster will raise the format by itself, in Unix seconds, as the
	// answering node counts. It is absent if the cluster will not do so.
	RaisedAt uint64 `json:"raised_at,omitempty"`
}

// Member is one node of a cluster.
type Member struct {
	Node        string `json:"node"`
	ClusterAddr string `json:"cluster_addr"`
	HTTPAddr    string `json:"http_addr"`
	GossipAddr  string `json:"gossip_addr"`
	Version     string `json:"version"`
	Suffrage    string `json:"suffrage" constraint:"enum=voter|nonvoter|none"`
	// State is the state that gossip reports. It is unknown if gossip never saw the node.
	State        string `json:"state" constraint:"enum=alive|suspect|dead|left|unknown"`
	Leader       bool   `json:"leader"`
	AppliedIndex uint64 `json:"applied_index"`
	// LagEntries is how many log entries the member is behind, as far as the answering node has
	// heard.
	LagEntries uint64 `json:"lag_entries"`
	// LagSeconds is the age of the newest read index that the member has obtained and applied. It
	// stays near or below 1 on a healthy node.
	LagSeconds float64 `json:"lag_seconds" constraint:"minimum=0"`
	// Disk is one of "ok", "low" (less is free than the node's minimum) and "unavailable" (the disk
	// hangs or fails, and the node takes part in nothing). It is absent if gossip knows nothing of
	// the node.
	Disk string `json:"disk,omitempty"`
	// Recovering says that the node answers no reads until it has caught up.
	Recovering bool `json:"recovering,omitempty"`
	// Search is "ready" if the node answers searches, "building" while it builds its search index, and
	// "off". It is absent if gossip knows nothing of it.
	Search string `json:"search,omitempty"`
	// DigestAgrees says that the member's digest equals that of the answering node at the same
	// index.
	DigestAgrees bool `json:"digest_agrees"`
	// DigestUnknown says that the member's state has not been compared recently, so that DigestAgrees
	// proves nothing.
	DigestUnknown bool `json:"digest_unknown,omitempty"`
	// ReportsMissing says that the member is alive, but its reports do not reach the answering node.
	// Its applied index and its lag in entries are then out of date.
	ReportsMissing bool `json:"reports_missing,omitempty"`
	// UDPBlocked says that the member's reports reach the answering node over TCP only.
	UDPBlocked bool `json:"udp_blocked,omitempty"`
	// Reachable says that the member answers the leader's heartbeats, whatever gossip reports. It is
	// absent if the answering node cannot tell, as when it knows no leader.
	Reachable *bool `json:"reachable,omitempty"`
	// Problem says why the cluster cannot count on the member, in words that follow its name. It is
	// absent if the member is healthy.
	Problem string `json:"problem,omitempty"`
	// Transfer is what the leader sends to the member so that it catches up. It is absent if nothing
	// is under way.
	Transfer *Transfer `json:"transfer,omitempty"`
}

// Transfer is the progress of a member that catches up with the leader.
type Transfer struct {
	// Snapshot says that the member gets a snapshot, and not entries of the log.
	Snapshot bool `json:"snapshot"`
	// SentBytes is how much of the snapshot has been sent.
	SentBytes uint64 `json:"sent_bytes"`
	// SizeBytes is the size of the snapshot.
	SizeBytes uint64 `json:"size_bytes"`
	// Problem says why the transfer fails, or why the leader no longer keeps the log for the member.
	// It is absent if all is well.
	Problem string `json:"problem,omitempty"`
}

// LogLevel is the body and the answer of POST /v1/admin/log_level.
//
//schema:closed
type LogLevel struct {
	Level string `json:"level" constraint:"enum=debug|info|warn|error"`
}

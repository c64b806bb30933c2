package v1

// The states of a PurgeNode.
const (
	PurgeDone    = "done"    // no file of the node holds erased content
	PurgePending = "pending" // the node is working on it
	PurgeBlocked = "blocked" // it keeps failing, and needs an operator
	PurgeUnknown = "unknown" // the node does not answer
)

// PurgeStatus answers GET and POST /v1/cluster/purge: where erased content may still be.
type PurgeStatus struct {
	ClusterID string `json:"cluster_id"`
	// Index is the last log index that may hold erased content, 0 if nothing was ever erased.
	Index uint64 `json:"index"`
	// ErasedAt is the time of the newest erasure, in Unix seconds.
	ErasedAt uint64 `json:"erased_at,omitempty"`
	// Done says that every member is done. Backups do not count.
	Done  bool        `json:"done"`
	Nodes []PurgeNode `json:"nodes"`
	// BackupStore is where the cluster's scheduled backups go.
	BackupStore string `json:"backup_store,omitempty"`
	// BackupError says why the backup store could not be read.
	BackupError string       `json:"backup_error,omitempty"`
	Backups     []HeldBackup `json:"backups"`
}

// PurgeNode is the progress of one member.
type PurgeNode struct {
	Node  string `json:"node"`
	State string `json:"state" constraint:"enum=done|pending|blocked|unknown"`
	// Remaining names what may still hold erased content, and why.
	Remaining []string `json:"remaining,omitempty"`
}

// HeldBackup is a backup that may hold erased content.
type HeldBackup struct {
	Path string `json:"path"`
	// GoneAt is when the schedule will remove it, in Unix seconds; absent if it never will.
	GoneAt uint64 `json:"gone_at,omitempty"`
	// OldVersions is true if the backup was removed, but a bucket with versioning still keeps its files.
	OldVersions bool `json:"old_versions,omitempty"`
}

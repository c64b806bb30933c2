package v1

// ClusterChange is the body of POST /v1/cluster/{action}.
//
//schema:closed
type ClusterChange struct {
	// Node is the member that the action is about. Without it, transfer chooses the best voter, and
	// snapshot uses the answering node.
	Node string `json:"node,omitempty"`
	// ClusterAddr is the node-to-node address of a node that joins.
	ClusterAddr string `json:"cluster_addr,omitempty"`
	// Force skips the safety checks, except those that keep the last voter and refuse a node of another cluster.
	Force bool `json:"force,omitempty"`
}

// The states of a ClusterChanged.
const (
	ChangeDone      = "done"
	ChangeUnchanged = "unchanged" // it was so already
)

// ClusterChanged answers POST /v1/cluster/{action}.
type ClusterChanged struct {
	Action string `json:"action"`
	// Node is the member that the action was about. After a transfer, it is the new leader.
	Node   string `json:"node"`
	Status string `json:"status" constraint:"enum=done|unchanged"`
	// Index is the log index of the change or of the snapshot.
	Index  uint64 `json:"index"`
	Detail string `json:"detail,omitempty"`
}

// Autopilot answers GET /v1/cluster/autopilot: the leader's judgement of the
// members.
type Autopilot struct {
	// Healthy says that every member is healthy.
	Healthy bool `json:"healthy"`
	// FailureTolerance is how many healthy voters may be lost.
	FailureTolerance int               `json:"failure_tolerance"`
	Leader           string            `json:"leader"`
	Servers          []AutopilotServer `json:"servers"`
	// StabilizationSeconds is how long a non-voter must be healthy to be promoted.
	StabilizationSeconds float64 `json:"stabilization_seconds" constraint:"minimum=0"`
	// DeadAfterSeconds is how long a member must be dead to be removed; 0 means never.
	DeadAfterSeconds float64 `json:"dead_after_seconds" constraint:"minimum=0"`
	// MinQuorum is the number of voters below which no member is removed.
	MinQuorum int `json:"min_quorum"`
}

// AutopilotServer is one member as the leader judges it.
type AutopilotServer struct {
	Node     string `json:"node"`
	Suffrage string `json:"suffrage" constraint:"enum=voter|nonvoter"`
	State    string `json:"state" constraint:"enum=unknown|alive|failed|left"`
	Healthy  bool   `json:"healthy"`
	// ReadReplica says that the node is not to become a voter, by its setting or
	// because it was demoted.
	ReadReplica bool `json:"read_replica"`
	// StableSince is when Healthy changed last, in Unix seconds.
	StableSince        uint64  `json:"stable_since"`
	LastContactSeconds float64 `json:"last_contact_seconds" constraint:"minimum=0"`
	LastIndex          uint64  `json:"last_index"`
}

package v1

import "github.com/stemedb/stemedb/assertion"

// MaxAuditedClaims bounds the claims that an AuditRecord cites.
const MaxAuditedClaims = 100

// AuditRecord is one query that carried an agent's id or an API key.
type AuditRecord struct {
	// ID names the record: the node that answered, a dash, and a number that
	// grows with time.
	ID   string `json:"id"`
	Node string `json:"node"`
	// AgentID is the agent that the request named as its sender. It is absent if the request named
	// none.
	AgentID assertion.AgentID `json:"agent_id,omitzero"`
	// KeyID names the API key that admitted the request, if it needed one.
	KeyID string `json:"key_id,omitempty"`
	// KeyName is the present name of that key.
	KeyName string `json:"key_name,omitempty"`
	// AskedAt is the time on the node's clock, in Unix seconds.
	AskedAt uint64 `json:"asked_at"`
	// Path is the path of the request. An erasure may replace it with the pattern of its route.
	Path string `json:"path"`
	// Query is the query string of the request. It ends in [erased] if an erasure has removed parameters.
	Query string `json:"query"`
	// Index is the log index of the state that answered.
	Index uint64 `json:"index"`
	// Consistency says how fresh that state had to be.
	Consistency string `json:"consistency"`
	// Claims are the claims that the response cites, at most 100, such as the sources of an answer or
	// the claims of a list. A skeptic's or layered result that cites none, constraints, a context and
	// a list of subjects have the newest claims on their questions, whether they counted or not. The
	// list is empty for other responses without claims, and for an export and a watch, which are
	// recorded when they begin.
	Claims    []assertion.Hash `json:"claims"`
	RequestID string           `json:"request_id"`
	// CitesAll says that Claims has a claim for each value that the response showed. Only the routes for which that
	// depends on the response have it, such as a search.
	CitesAll bool `json:"cites_all,omitempty"`
	// ConsoleScan says that the console has made the read for itself, as to fill a chooser, and has not shown its claims.
	ConsoleScan bool `json:"console_scan,omitempty"`
	// FollowedReferences says that a condition or a column passed through a reference, or the response listed
	// those to a subject. The read may then have reached any subject that its API key can see.
	FollowedReferences bool `json:"followed_references,omitempty"`
	// MayCover says that the read may have shown the subject that was searched for, but its record cannot tell,
	// as for a table, a list of decisions or the answer on a broader subject.
	MayCover bool `json:"may_cover,omitempty"`
	// Gap is present if the record stands for no read, but for a time from which reads may be missing.
	Gap *AuditGap `json:"gap,omitempty"`
}

// AuditGap is a time in which a node may not have recorded all reads.
type AuditGap struct {
	// Cause is dropped if reads came too fast or the disk was in trouble, interrupted if the process
	// ended without closing its audit log, and damaged if the earlier log could not be opened.
	Cause string `json:"cause" constraint:"enum=dropped|interrupted|damaged"`
	// From and Until are Unix seconds. From is 0 if it is not known.
	From  uint64 `json:"from"`
	Until uint64 `json:"until"`
	// Reads counts the dropped ones. It is absent if their number is not known.
	Reads uint64 `json:"reads,omitempty"`
}

// The causes of an AuditGap.
const (
	GapDropped     = "dropped"
	GapInterrupted = "interrupted"
	GapDamaged     = "damaged"
)

// AuditResponse answers GET /v1/audit/queries.
type AuditResponse struct {
	// Queries are the queries that the Nodes answered, and the gaps among them, newest first.
	Queries    []AuditRecord `json:"queries"`
	NextCursor string        `json:"next_cursor,omitempty"`
	// Nodes are those that were asked.
	Nodes []AuditNode `json:"nodes,omitempty"`
	// Dropped counts the queries since the start of this node that were not
	// recorded because too many came at once, or the disk was in trouble.
	Dropped uint64 `json:"dropped"`
}

// AuditNode says what the audit log of one node can tell.
type AuditNode struct {
	Node string `json:"node"`
	// KeptFrom is how far back its log reaches, in Unix seconds.
	KeptFrom uint64 `json:"kept_from,omitempty"`
	// CompleteFrom is the time from which its log has no gap, in Unix seconds.
	CompleteFrom uint64 `json:"complete_from,omitempty"`
	// Problem says why its log was not searched. Its reads are then missing.
	Problem string `json:"problem,omitempty"`
}

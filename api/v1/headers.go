package v1

// The headers of answers.
const (
	// HeaderNode names the node that answered.
	HeaderNode = "X-Stemedb-Node"
	// HeaderCluster is the id of the cluster that answered. A restored or recovered
	// cluster has a new one, and log indexes only compare within one cluster. A read
	// may send it too, with the meaning of the parameter cluster_id.
	HeaderCluster = "X-Stemedb-Cluster"
	// HeaderDatabase names the database that answered: the oldest of its former clusters, or else its cluster.
	// So a restore keeps it. A request may send it back, and any other database then refuses with CodeOtherDatabase.
	HeaderDatabase = "X-Stemedb-Database"
	// HeaderIndex is the log index of the state that a read was answered from,
	// or at which a write was decided. Sent back as min_index it makes a later
	// read, on whatever node, see at least that state.
	HeaderIndex = "X-Stemedb-Index"
	// HeaderConsistency is the consistency that a read was served with.
	HeaderConsistency = "X-Stemedb-Consistency"
	// HeaderRequestID names the request in logs and problems. A request may
	// bring its own: 1 to 128 characters of A-Z a-z 0-9 . _ : / + = @ -.
	HeaderRequestID = "X-Request-Id"
	// HeaderAPIKey brings the secret of an API key. Authorization: Bearer does the
	// same, for programs that send only that.
	HeaderAPIKey = "X-API-Key"
	// HeaderPoWNonce and HeaderPoWTimestamp bring a proof of work (assertion.Work),
	// both as decimal numbers. The agent is the first signer of the entry.
	HeaderPoWNonce     = "X-PoW-Nonce"
	HeaderPoWTimestamp = "X-PoW-Timestamp"
	// HeaderVouch, with the value true, vouches for the claims of a request, so that the built-in
	// rules of the content defence only flag them. It needs the role admin, or write and reviewer, and is ignored otherwise.
	HeaderVouch = "X-Vouch"
	// HeaderStage, with an id, stages what the request brings. It counts once that stage is published.
	HeaderStage = "X-Stage"
	// HeaderImport, with the id of an import, has the cluster note that the request's new claims belong to it.
	HeaderImport = "X-Import"
	// HeaderVerbatim, with the value true, stores decisions and descriptions of predicates as they are sent.
	// The node then adds no basis and copies no standing rules, so that what was stored before keeps its meaning.
	HeaderVerbatim = "X-Verbatim"
	// HeaderPrefer, with the value PreferMinimal, leaves warnings, hints and replaced values out of the results of a batch.
	// On any write, it skips the check whether the write counts. A description then copies no standing rules.
	HeaderPrefer  = "Prefer"
	PreferMinimal = "return=minimal"
	// HeaderQuotaLimit, HeaderQuotaRemaining and HeaderQuotaReset tell who is
	// charged for the request how many units an hour there are, how many are left,
	// and when the next hour begins, in Unix seconds.
	HeaderQuotaLimit     = "X-Quota-Limit"
	HeaderQuotaRemaining = "X-Quota-Remaining"
	HeaderQuotaReset     = "X-Quota-Reset"
	// HeaderScope brings a percent-encoded prefix of subjects. Reads, and the warnings on writes, then
	// keep to those subjects as they do for an API key with that prefix. The answer has the header too.
	HeaderScope = "X-Stemedb-Scope"
	// HeaderAcceptPost, in the answer to a batch of claims, names MediaClaims.
	HeaderAcceptPost = "Accept-Post"
	// HeaderAgentID names the agent on whose behalf a request is made. Nothing
	// proves it; it is for the audit of queries.
	HeaderAgentID = "X-Agent-Id"

	// HeaderTotal, HeaderNextCursor and HeaderNote are the fields of TableEnd for a table that is
	// sent as a file. Each note is a quoted string. A long CSV file has them as trailers.
	HeaderTotal      = "X-Stemedb-Total"
	HeaderNextCursor = "X-Stemedb-Next-Cursor"
	HeaderNote       = "X-Stemedb-Note"
	// HeaderNextAfter is TableEnd.NextAfter in the same way, encoded as in a query string.
	HeaderNextAfter = "X-Stemedb-Next-After"

	// HeaderCompleteFrom is FeedResponse.CompleteFrom for an export or a watch.
	HeaderCompleteFrom = "X-Stemedb-Complete-From"

	// HeaderBackupSize tells how many bytes a backup has before compression, 0 if
	// that is not known.
	HeaderBackupSize = "X-Stemedb-Backup-Size"
)

// The kinds of GET /v1/cluster/backup.
const (
	BackupFull = "full"
	BackupLog  = "log"
)

// The media types of bodies.
const (
	MediaJSON    = "application/json"
	MediaNDJSON  = "application/x-ndjson"
	MediaProblem = "application/problem+json"
	MediaEvents  = "text/event-stream"
	MediaBinary  = "application/octet-stream"
	MediaTar     = "application/x-tar"
	MediaCSV     = "text/csv"
	MediaParquet = "application/vnd.apache.parquet"
	MediaXLSX    = "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet"
	// MediaClaims is a batch of claims as canonical bytes, each written by assertion.Assertion.AppendLine.
	MediaClaims = "application/cbor-seq"
)

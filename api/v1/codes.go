package v1

// The stable codes of problems that the HTTP layer and the cluster raise. The
// codes of faults in a claim are those of assertion.Error.
const (
	CodeBodyTooLarge         = "body_too_large"
	CodeBodyUnreadable       = "body_unreadable"
	CodeBatchEmpty           = "batch_empty"
	CodeBatchTooLong         = "batch_too_long"
	CodeUnsupportedMediaType = "unsupported_media_type"
	CodeUnsupportedEncoding  = "unsupported_encoding"

	CodeUnknownParameter = "unknown_parameter"
	CodeInvalidParameter = "invalid_parameter"
	CodeMissingParameter = "missing_parameter"
	CodeUnknownLens      = "unknown_lens"
	CodeBadCursor        = "bad_cursor"
	// CodeLogAhead: the log's time is ahead of the clock, so it does not tell what was known at a recent time.
	CodeLogAhead = "log_ahead"
	// CodeHistoryMismatch: a position or log index is from another cluster, or from
	// before a restore.
	CodeHistoryMismatch = "history_mismatch"
	// CodeHistoryExpired: a question was asked about a time whose replaced claims have expired.
	CodeHistoryExpired = "history_expired"

	// CodeChangedSince: the condition of a write does not hold. Problem.Questions says where.
	CodeChangedSince = "changed_since"
	// CodeWouldNotCount: a claim of a conditional write would be quarantined, or would not count. Problem.Lines says why.
	CodeWouldNotCount = "would_not_count"
	// CodeOtherSigner: a write is meant to replace a value, but another signing key keeps the values of its source there.
	CodeOtherSigner = "other_signer"
	// CodeBacksOtherFacts: erasing a fact would erase messages that other facts were drawn from.
	CodeBacksOtherFacts = "backs_other_facts"

	CodeLaterEdition      = "later_edition"
	CodeStageClosed       = "stage_closed"
	CodeNotOwner          = "not_owner"
	CodeParentNotFound    = "parent_not_found"
	CodeParentDiffers     = "parent_differs"
	CodeSignatureV1Cosign = "signature_v1_cosign"
	CodeDecisionOutdated  = "decision_outdated"
	CodeSignersFull       = "signers_full"
	CodeAssertionNotFound = "assertion_not_found"
	CodeTargetNotFound    = "target_not_found"
	CodeErased            = "erased"
	CodeNotFound          = "not_found"
	CodeHashAmbiguous     = "hash_ambiguous"
	CodeRouteNotFound     = "route_not_found"
	CodeMethodNotAllowed  = "method_not_allowed"

	CodeSigningKeyRevoked  = "signing_key_revoked"
	CodeSuccessionConflict = "succession_conflict"

	// CodeContentRefused: the content defence would quarantine what cannot wait
	// for a review.
	CodeContentRefused = "content_refused"
	CodeWorkRequired   = "work_required"
	CodeWorkInvalid    = "work_invalid"
	CodeWorkReused     = "work_reused"
	CodeWorkStale      = "work_stale"

	CodeAPIKeyMissing = "api_key_missing"
	CodeAPIKeyUnknown = "api_key_unknown"
	CodeAPIKeyRevoked = "api_key_revoked"
	CodeAPIKeyExpired = "api_key_expired"
	CodeForbidden     = "forbidden"
	CodeOutOfScope    = "out_of_scope"
	CodeRateLimited   = "rate_limited"
	CodeKeyConflict   = "key_conflict"
	CodeQuotaExceeded = "quota_exceeded"
	CodeCircuitOpen   = "circuit_open"

	CodeClusterChangeInvalid = "cluster_change_invalid"
	CodeMemberNotFound       = "member_not_found"
	CodeMembershipConflict   = "membership_conflict"
	CodeQuorumAtRisk         = "quorum_at_risk"

	CodeLogGap       = "log_gap"
	CodeLogUnchanged = "log_unchanged"

	// CodeOtherDatabase: the request's HeaderDatabase is not that of the node, which has done nothing.
	CodeOtherDatabase = "other_database"

	CodeNodeRemoved        = "node_removed"
	CodeNodeDiverged       = "node_diverged"
	CodeNoLeader           = "no_leader"
	CodeOutcomeUnknown     = "outcome_unknown"
	CodeOverloaded         = "overloaded"
	CodeStopping           = "stopping"
	CodeTooStale           = "too_stale"
	CodeRecovering         = "recovering"
	CodeNotReady           = "not_ready"
	CodeDiskUnavailable    = "disk_unavailable"
	CodeDiskSpaceLow       = "disk_space_low"
	CodeFormatTooLow       = "command_format_too_low"
	CodeNodeFailed         = "node_failed"
	CodeMinIndexNotReached = "min_index_not_reached"
	CodeSearchDisabled     = "search_disabled"
	CodeSearchUnavailable  = "search_unavailable"
	CodeBuilding           = "building"
	CodeTimeout            = "timeout"
	// CodeClientClosed is in access logs only: its client is gone.
	CodeClientClosed = "client_closed"
	CodeInternal     = "internal"
)

// HeavyReads is in the detail of each Problem that has HeavyRead. The nodes and SDKs of 0.10 lack that field,
// and go by these words.
const HeavyReads = "heavy reads"

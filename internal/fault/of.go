package fault

import (
	"context"
	"errors"
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
)

// StartAnew tells a client what to do with a log position from another history.
const StartAnew = "check the URL; after a restore, read the state anew and follow changes from there, or since the time of the backup"

// beyondLogRetryAfter is the Retry-After for a min_index beyond the log, in seconds. It is
// longer than the SDKs wait, so that they report the reason instead of timing out.
const beyondLogRetryAfter = 60

// clusterFault says how an error of package cluster is reported.
type clusterFault struct {
	err       error
	code, fix string
	field     string // the parameter at fault, if it is always the same
}

var clusterFaults = []clusterFault{
	{cluster.ErrOutcomeUnknown, v1.CodeOutcomeUnknown, "it is safe to send the same claims again, because none is stored twice", ""}, // first: it may wrap one of the others
	{cluster.ErrNoMember, v1.CodeMemberNotFound, "see GET /v1/cluster for the members", "node"},
	{cluster.ErrQuorumAtRisk, v1.CodeQuorumAtRisk, "nothing was changed; GET /v1/cluster shows which voters answer and keep up", "node"},
	{cluster.ErrMembership, v1.CodeMembershipConflict, "GET /v1/cluster shows the state of the members", "node"},
	{cluster.ErrLogGap, v1.CodeLogGap, "take a full backup", "after"},
	{cluster.ErrLogUnchanged, v1.CodeLogUnchanged, "nothing needs to be done: the backup before holds everything", ""},
	{cluster.ErrRecovering, v1.CodeRecovering, "ask another node, or this one again in a moment; /readyz tells when it is ready", ""},
	{cluster.ErrRemoved, v1.CodeNodeRemoved, "ask another node; /readyz and the log of this one say how it is added anew", ""},
	{cluster.ErrDiverged, v1.CodeNodeDiverged, "send the request to another node; this one keeps its data and is rebuilt from the others, and /readyz says what it waits for", ""},
	{cluster.ErrDisk, v1.CodeDiskUnavailable, "send the request to another node; this one takes no part while its disk is in trouble", ""},
	{cluster.ErrFormat, v1.CodeFormatTooLow, "upgrade every node; then `stemectl cluster raise-format`, or wait until it is raised by itself (format-raise-after)", ""},
	{cluster.ErrDiskSpace, v1.CodeDiskSpaceLow, "the operator must make space on the disks; reads work", ""},
	{cluster.ErrFailed, v1.CodeNodeFailed, "ask another node; the operator finds the cause in this node's log", ""},
	{cluster.ErrTooStale, v1.CodeTooStale, "ask again, or allow a larger max_stale, or ask with consistency=local", ""},
	{cluster.ErrNoLeader, v1.CodeNoLeader, "try again in a moment; reads work with consistency=local", ""},
	{cluster.ErrBehind, v1.CodeTooStale, "ask another node, or this one with consistency=local; /readyz tells when it has caught up", ""},
	{cluster.ErrOverloaded, v1.CodeOverloaded, "wait for Retry-After, then send the same request again", ""},
	{cluster.ErrStopping, v1.CodeStopping, "send the request to another node", ""},
	{cluster.ErrMinIndex, v1.CodeMinIndexNotReached, "ask again, or ask another node; check that min_index came from this cluster", ""},
	{cluster.ErrNotInLog, v1.CodeHistoryMismatch, StartAnew, ""},
	{cluster.ErrFutureState, v1.CodeInvalidParameter, "give a time that has passed at every node", "known_at"},
	{cluster.ErrLogAhead, v1.CodeLogAhead, "ask about that commit's time or an earlier one, or about the present; docs/runbooks/clock.md says what ends this", "known_at"},
	{cluster.ErrErased, v1.CodeErased, "it cannot be brought back; remove your own copies of it", ""},
	{cluster.ErrNotFound, v1.CodeAssertionNotFound, "check the hash; a claim just written is found with min_index", ""},
	{cluster.ErrBadCursor, v1.CodeBadCursor, "repeat the query without cursor, with the same filters on every page", "cursor"},
}

// Of turns any error into the Error that a client may see.
func Of(err error) *Error {
	if own, ok := errors.AsType[*Error](err); ok {
		return own
	}
	if refused, ok := errors.AsType[*assertion.Error](err); ok {
		return &Error{Code: refused.Code, Field: refused.Field, Detail: refused.Detail, Fix: refused.Fix}
	}
	if errors.Is(err, cluster.ErrMinIndexBeyondLog) {
		return &Error{Code: v1.CodeMinIndexNotReached, Field: "min_index", Detail: err.Error(), RetryAfter: beyondLogRetryAfter,
			Fix: "min_index may be from another cluster, or from before a restore: leave it out, or restart the client that remembers it"}
	}
	for _, known := range clusterFaults {
		if !errors.Is(err, known.err) {
			continue
		}
		detail := err.Error()
		if known.code == v1.CodeNodeFailed { // its cause may name files of the node
			detail = known.err.Error()
		}
		return &Error{Code: known.code, Field: known.field, Detail: detail, Fix: known.fix}
	}
	switch {
	case errors.Is(err, context.DeadlineExceeded):
		return &Error{Code: v1.CodeTimeout, Detail: "the node did not finish in time", Fix: "try again, or ask for less"}
	case errors.Is(err, context.Canceled):
		return &Error{Code: v1.CodeClientClosed, Detail: "the client closed the connection before the answer"}
	}
	return &Error{Code: v1.CodeInternal, Detail: "an unexpected error; the node's log has it under the request id",
		Fix: "report it to the operator with the request id"}
}

// FromCluster reports whether err is one of the errors of package cluster, each of which says
// whether a write may have had an effect.
func FromCluster(err error) bool {
	return slices.ContainsFunc(clusterFaults, func(f clusterFault) bool { return errors.Is(err, f.err) })
}

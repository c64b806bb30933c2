package api

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"strconv"
	"time"

	"github.com/labstack/echo/v4"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/limits"
	"github.com/stemedb/stemedb/index/search"
	"github.com/stemedb/stemedb/internal/cluster"
)

// fault is a refusal by the API itself; Code names its kind.
type fault struct {
	code, field, detail, fix string
	checks                   []v1.Check
	retryAfter               int // seconds, in place of the code's
	work                     *v1.WorkDemand
	didYouMean               []v1.Suggestion
}

func (f *fault) Error() string { return f.code + ": " + f.detail }

func recovering() error {
	return &fault{code: v1.CodeRecovering, detail: "this node is still opening its state",
		fix: "ask another node, or this one again in a moment; /readyz tells when it is ready"}
}

// storeFault is how an error of a Store shows.
type storeFault struct {
	err       error
	code, fix string
	field     string // the parameter at fault, if it is always the same
}

func storeFaults() []storeFault {
	return []storeFault{
		{cluster.ErrOutcomeUnknown, v1.CodeOutcomeUnknown, "send the same claims again: what is there already answers exists", ""}, // first: it may wrap one of the others
		{cluster.ErrNoMember, v1.CodeMemberNotFound, "see GET /v1/cluster for the members", "node"},
		{cluster.ErrQuorumAtRisk, v1.CodeQuorumAtRisk, "see detail; force=true goes ahead all the same, but for the last voter, and may cost the quorum", "node"},
		{cluster.ErrMembership, v1.CodeMembershipConflict, "see detail; force=true skips what is only a precaution", "node"},
		{cluster.ErrLogGap, v1.CodeLogGap, "take a full backup", "after"},
		{cluster.ErrLogUnchanged, v1.CodeLogUnchanged, "nothing needs to be done: the backup before holds everything", ""},
		{cluster.ErrRecovering, v1.CodeRecovering, "ask another node, or this one again in a moment; /readyz tells when it is ready", ""},
		{cluster.ErrRemoved, v1.CodeNodeRemoved, "ask another node; /readyz and the log of this one say how it is added anew", ""},
		{cluster.ErrDiverged, v1.CodeNodeDiverged, "send the request to another node; this one keeps its data and is rebuilt from the others, and /readyz says what it waits for", ""},
		{cluster.ErrDisk, v1.CodeDiskUnavailable, "send the request to another node; this one takes part again when its disk is well", ""},
		{cluster.ErrFormat, v1.CodeFormatTooLow, "upgrade every node; then `stemectl cluster raise-format`, or wait until it is raised by itself (format-raise-after)", ""},
		{cluster.ErrDiskSpace, v1.CodeDiskSpaceLow, "the operator must make space on the disks; reads work", ""},
		{cluster.ErrFailed, v1.CodeNodeFailed, "ask another node; the operator finds the cause in this node's log", ""},
		{cluster.ErrTooStale, v1.CodeTooStale, "ask again, or allow a larger max_stale, or ask with consistency=local", ""},
		{cluster.ErrNoLeader, v1.CodeNoLeader, "try again in a moment; reads work with consistency=local", ""},
		{cluster.ErrOverloaded, v1.CodeOverloaded, "wait for Retry-After, then send the same request again", ""},
		{cluster.ErrStopping, v1.CodeStopping, "send the request to another node", ""},
		{cluster.ErrMinIndex, v1.CodeMinIndexNotReached, "ask again, or ask another node; check that min_index came from this cluster, and not from before a restore", ""},
		{cluster.ErrBeyondLog, v1.CodeHistoryMismatch, startAnew, ""},
		{search.ErrDisabled, v1.CodeSearchDisabled, "ask another node, or start this one with search-enabled=true", ""},
		{search.ErrUnavailable, v1.CodeSearchUnavailable, "ask another node, or this one again in a moment", ""},
		{cluster.ErrFutureState, v1.CodeInvalidParameter, "give a time that has passed at every node", "known_at"},
		{cluster.ErrErased, v1.CodeErased, "it cannot be brought back; remove your own copies of it", ""},
		{cluster.ErrNotFound, v1.CodeAssertionNotFound, "check the hash; a claim just written is found with min_index", ""},
		{cluster.ErrBadCursor, v1.CodeBadCursor, "repeat the query without cursor, with the same filters on every page", "cursor"},
	}
}

// faultOf sorts any error into a fault. An error that it does not know is
// internal, and says nothing of itself.
func faultOf(err error) *fault {
	var own *fault
	if errors.As(err, &own) {
		return own
	}
	var limit *limits.Refusal
	if errors.As(err, &limit) {
		return &fault{code: limit.Code, field: limit.Field, detail: limit.Detail, fix: limit.Fix, work: limit.Work, retryAfter: seconds(limit.Wait)}
	}
	var refused *assertion.Error
	if errors.As(err, &refused) {
		return &fault{code: refused.Code, field: refused.Field, detail: refused.Detail, fix: refused.Fix}
	}
	if errors.Is(err, cluster.ErrMinIndexBeyondLog) {
		return &fault{code: v1.CodeMinIndexNotReached, field: "min_index", detail: err.Error(), retryAfter: beyondLogRetryAfter,
			fix: "min_index may be from another cluster, or from before a restore: leave it out, or restart the client that remembers it"}
	}
	for _, known := range storeFaults() {
		if !errors.Is(err, known.err) {
			continue
		}
		detail := err.Error()
		if known.code == v1.CodeNodeFailed { // its cause may name files of the node
			detail = known.err.Error()
		}
		return &fault{code: known.code, field: known.field, detail: detail, fix: known.fix}
	}
	switch {
	case errors.Is(err, echo.ErrNotFound):
		return &fault{code: v1.CodeRouteNotFound, detail: "nothing is served at this path", fix: "see /docs for the routes"}
	case errors.Is(err, echo.ErrMethodNotAllowed):
		return &fault{code: v1.CodeMethodNotAllowed, detail: "the path is served, but not with this method", fix: "use a method that the header Allow lists"}
	case errors.Is(err, context.DeadlineExceeded):
		return &fault{code: v1.CodeTimeout, detail: "the node did not finish in time", fix: "try again, or ask for less"}
	case errors.Is(err, context.Canceled):
		return &fault{code: v1.CodeClientClosed, detail: "the client closed the connection before the answer"}
	}
	return &fault{code: v1.CodeInternal, detail: "an unexpected error; the node's log has it under the request id",
		fix: "report it to the operator with the request id"}
}

// seconds is a Retry-After of at least a time.
func seconds(d time.Duration) int { return int((d + time.Second - 1) / time.Second) }

// problem makes the body of a fault.
func (s *Server) problem(c *call, f *fault) *v1.Problem {
	k, known := s.kinds[f.code]
	if !known {
		k = kind{code: f.code, status: http.StatusBadRequest, title: "The request was refused"}
	}
	return &v1.Problem{
		Type: "/docs#" + k.code, Title: k.title, Status: k.status, Detail: f.detail, Instance: c.Request().URL.Path,
		Code: k.code, Field: f.field, Fix: f.fix, RequestID: c.id, TraceID: traceID(c), Checks: f.checks, Work: f.work,
		DidYouMean: f.didYouMean,
	}
}

// fail answers with the problem of err and returns its code.
func (s *Server) fail(c *call, err error) string {
	fault := faultOf(err)
	problem := s.problem(c, fault)
	if problem.Code == v1.CodeInternal {
		s.config.Logger.LogAttrs(c.Request().Context(), slog.LevelError, "request failed",
			slog.String("request_id", problem.RequestID), slog.String("path", problem.Instance), slog.String("error", err.Error()))
	}
	if c.Response().Committed {
		return problem.Code // too late: the client has a part of another answer
	}
	if problem.Status == http.StatusUnauthorized {
		c.Response().Header()["Www-Authenticate"] = []string{`Bearer realm="StemeDB"`}
	}
	if after := cmp.Or(fault.retryAfter, s.kinds[problem.Code].retryAfter); after > 0 {
		c.Response().Header()["Retry-After"] = []string{strconv.Itoa(after)}
	}
	s.linger(c, problem.Code)
	if err := s.answer(c, problem.Status, v1.MediaProblem, problem); err != nil {
		s.config.Logger.ErrorContext(c.Request().Context(), "a problem could not be encoded", "request_id", problem.RequestID, "error", err)
	}
	return problem.Code
}

// entryRefusal is the fault of an outcome that refuses an entry.
func entryRefusal(entry assertion.Entry, o cluster.Outcome) *fault {
	if entry.Kind() == assertion.KindAssertion {
		return refusal(o)
	}
	switch o {
	case cluster.NotOwner:
		return &fault{code: v1.CodeNotOwner, field: "agent_id",
			detail: "only a signer of the original may do this", fix: "sign with a key that signed the original"}
	case cluster.TargetNotFound:
		if entry.Kind() == assertion.KindDecision {
			return &fault{code: v1.CodeTargetNotFound, field: "hash", detail: "no claim of this hash was ever quarantined", fix: "list those that were with GET /v1/admin/quarantine"}
		}
		field := map[assertion.Kind]string{
			assertion.KindVote: "assertion_hash", assertion.KindEpoch: "supersedes", assertion.KindSupersession: "superseded",
		}[entry.Kind()]
		return &fault{code: v1.CodeTargetNotFound, field: field,
			detail: "what the " + entry.Kind().String() + " is about is not there", fix: "check the hash; store what it names first"}
	}
	return refusal(o)
}

// refusal is the fault of an outcome that refuses a claim; nil if it does not.
func refusal(o cluster.Outcome) *fault {
	switch o {
	case cluster.Created, cluster.Exists, cluster.Cosigned, cluster.Quarantined, cluster.Held:
		return nil
	case cluster.NotOwner:
		return &fault{code: v1.CodeNotOwner, field: "parent_hash",
			detail: "a transition must be signed by a signer of its parent, who signed it when it was first stored; after an administrator's, none of theirs counts", fix: "sign with a key that signed the parent first, or ask an administrator"}
	case cluster.ParentDiffers:
		return &fault{code: v1.CodeParentDiffers, field: "parent_hash",
			detail: "a transition must have the subject, predicate, object and source of its parent", fix: "state another value as a claim of its own, and supersede this one by it"}
	case cluster.ParentNotFound:
		return &fault{code: v1.CodeParentNotFound, field: "parent_hash",
			detail: "there is no claim of this hash", fix: "store the parent first, or remove parent_hash"}
	case cluster.Erased:
		return &fault{code: v1.CodeErased,
			detail: "an administrator has erased this, or the claim that it is about", fix: "do not send it again, and remove your own copies of it"}
	case cluster.V1Cosign:
		return &fault{code: v1.CodeSignatureV1Cosign, field: "signatures",
			detail: "the claim is there with signatures of version 2, which one of version 1 cannot join", fix: "sign with version 2"}
	case cluster.TooManySigners:
		return &fault{code: v1.CodeSignersFull, field: "signatures",
			detail: fmt.Sprintf("with these the claim would have more than %d signers", assertion.MaxSignatures), fix: "state the claim on a source of your own"}
	}
	return defenceRefusal(o)
}

// defenceRefusal is the fault of an outcome by which what a node decided on an
// entry refuses it.
func defenceRefusal(o cluster.Outcome) *fault {
	switch o {
	case cluster.Unreviewable:
		return &fault{code: v1.CodeContentRefused,
			detail: "the content defence would quarantine this, and a co-signature of a claim cannot wait for a review by itself", fix: "state it as a claim of its own, on a source of yours, which a reviewer can approve"}
	case cluster.WorkReused:
		return &fault{code: v1.CodeWorkReused, field: v1.HeaderPoWNonce,
			detail: "the proof of work has admitted something else before", fix: "prove work anew for each request"}
	case cluster.WorkStale:
		return &fault{code: v1.CodeWorkStale, field: v1.HeaderPoWTimestamp,
			detail: fmt.Sprintf("the proof of work is more than %d seconds from the cluster's time", assertion.WorkWindowSeconds), fix: "prove work anew, dated by the time that the next refusal says in work.time"}
	}
	return &fault{code: v1.CodeInternal, detail: "the store answered with an outcome that this version does not know"}
}

// status is what a claim that was not refused is reported as.
func status(o cluster.Outcome) v1.Status {
	switch o {
	case cluster.Created:
		return v1.StatusCreated
	case cluster.Cosigned:
		return v1.StatusCosigned
	case cluster.Quarantined, cluster.Held:
		return v1.StatusQuarantined
	default:
		return v1.StatusExists
	}
}

// known reports whether a Store said what kind of failure err is.
func known(err error) bool {
	for _, f := range storeFaults() {
		if errors.Is(err, f.err) {
			return true
		}
	}
	return false
}

package api

import (
	"cmp"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"strconv"

	"github.com/labstack/echo/v4"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/fault"
)

func recovering() error {
	return &fault.Error{Code: v1.CodeRecovering, Detail: "this node is still opening its state",
		Fix: "ask another node, or this one again in a moment; /readyz tells when it is ready"}
}

// routingFault gives the errors of the router a code, and leaves others as they are.
func routingFault(err error) error {
	switch {
	case errors.Is(err, echo.ErrNotFound):
		return &fault.Error{Code: v1.CodeRouteNotFound, Detail: "nothing is served at this path", Fix: "see /docs for the routes"}
	case errors.Is(err, echo.ErrMethodNotAllowed):
		return &fault.Error{Code: v1.CodeMethodNotAllowed, Detail: "the path is served, but not with this method", Fix: "use a method that the header Allow lists"}
	}
	return err
}

// problem makes the body of a fault.
func (s *Server) problem(c *call, f *fault.Error) *v1.Problem {
	k, known := s.kinds[f.Code]
	if !known {
		k = kind{code: f.Code, status: http.StatusBadRequest, title: "The request was refused"}
	}
	return &v1.Problem{
		Type: "/docs#" + k.code, Title: k.title, Status: k.status, Detail: f.Detail, Instance: c.Request().URL.Path,
		Code: k.code, Field: f.Field, Fix: f.Fix, RequestID: c.id, TraceID: traceID(c), Checks: f.Checks, Work: f.Work,
		DidYouMean: f.DidYouMean,
	}
}

// fail answers with the problem of err and returns its code.
func (s *Server) fail(c *call, err error) string {
	f := fault.Of(routingFault(err))
	problem := s.problem(c, f)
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
	if after := cmp.Or(f.RetryAfter, s.kinds[problem.Code].retryAfter); after > 0 {
		c.Response().Header()["Retry-After"] = []string{strconv.Itoa(after)}
	}
	s.linger(c, problem.Code)
	if err := s.answer(c, problem.Status, v1.MediaProblem, problem); err != nil {
		s.config.Logger.ErrorContext(c.Request().Context(), "a problem could not be encoded", "request_id", problem.RequestID, "error", err)
	}
	return problem.Code
}

// entryRefusal is the fault of an outcome that refuses an entry.
func entryRefusal(entry assertion.Entry, o cluster.Outcome) *fault.Error {
	if entry.Kind() == assertion.KindAssertion {
		return refusal(o)
	}
	switch o {
	case cluster.NotOwner:
		return &fault.Error{Code: v1.CodeNotOwner, Field: "agent_id",
			Detail: "only a signer of the original may do this", Fix: "sign with a key that signed the original"}
	case cluster.TargetNotFound:
		if entry.Kind() == assertion.KindDecision {
			return &fault.Error{Code: v1.CodeTargetNotFound, Field: "hash", Detail: "no claim of this hash was ever quarantined", Fix: "list those that were with GET /v1/admin/quarantine"}
		}
		field := map[assertion.Kind]string{
			assertion.KindVote: "assertion_hash", assertion.KindEpoch: "supersedes", assertion.KindSupersession: "superseded",
		}[entry.Kind()]
		return &fault.Error{Code: v1.CodeTargetNotFound, Field: field,
			Detail: "what the " + entry.Kind().String() + " is about is not there", Fix: "check the hash; store what it names first"}
	}
	return refusal(o)
}

// refusal is the fault of an outcome that refuses a claim; nil if it does not.
func refusal(o cluster.Outcome) *fault.Error {
	switch o {
	case cluster.Created, cluster.Exists, cluster.Cosigned, cluster.Quarantined, cluster.Held:
		return nil
	case cluster.NotOwner:
		return &fault.Error{Code: v1.CodeNotOwner, Field: "parent_hash",
			Detail: "a transition must be signed by a signer of its parent, who signed it when it was first stored; after an administrator's, none of theirs counts", Fix: "sign with a key that signed the parent first, or ask an administrator"}
	case cluster.ParentDiffers:
		return &fault.Error{Code: v1.CodeParentDiffers, Field: "parent_hash",
			Detail: "a transition must have the subject, predicate, object and source of its parent", Fix: "state another value as a claim of its own, and supersede this one by it"}
	case cluster.ParentNotFound:
		return &fault.Error{Code: v1.CodeParentNotFound, Field: "parent_hash",
			Detail: "there is no claim of this hash", Fix: "store the parent first, or remove parent_hash"}
	case cluster.Erased:
		return &fault.Error{Code: v1.CodeErased,
			Detail: "an administrator has erased this, or the claim that it is about", Fix: "do not send it again, and remove your own copies of it"}
	case cluster.V1Cosign:
		return &fault.Error{Code: v1.CodeSignatureV1Cosign, Field: "signatures",
			Detail: "the claim is there with signatures of version 2, which one of version 1 cannot join", Fix: "sign with version 2"}
	case cluster.TooManySigners:
		return &fault.Error{Code: v1.CodeSignersFull, Field: "signatures",
			Detail: fmt.Sprintf("with these the claim would have more than %d signers", assertion.MaxSignatures), Fix: "state the claim on a source of your own"}
	}
	return defenceRefusal(o)
}

// defenceRefusal is the fault of an outcome by which what a node decided on an
// entry refuses it.
func defenceRefusal(o cluster.Outcome) *fault.Error {
	switch o {
	case cluster.Unreviewable:
		return &fault.Error{Code: v1.CodeContentRefused,
			Detail: "the content defence would quarantine this, and a co-signature of a claim cannot wait for a review by itself", Fix: "state it as a claim of its own, on a source of yours, which a reviewer can approve"}
	case cluster.WorkReused:
		return &fault.Error{Code: v1.CodeWorkReused, Field: v1.HeaderPoWNonce,
			Detail: "the proof of work has admitted something else before", Fix: "prove work anew for each request"}
	case cluster.WorkStale:
		return &fault.Error{Code: v1.CodeWorkStale, Field: v1.HeaderPoWTimestamp,
			Detail: fmt.Sprintf("the proof of work is more than %d seconds from the cluster's time", assertion.WorkWindowSeconds), Fix: "prove work anew, dated by the time that the next refusal says in work.time"}
	}
	return &fault.Error{Code: v1.CodeInternal, Detail: "the store answered with an outcome that this version does not know"}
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

package httpapi

import (
	"cmp"
	"errors"
	"log/slog"
	"net/http"
	"strconv"

	"github.com/labstack/echo/v4"

	"github.com/stemedb/stemedb/api/v1"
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
		k = problemKind{code: f.Code, status: http.StatusBadRequest, title: "The request was refused"}
	}
	return &v1.Problem{
		Type: "/docs#" + k.code, Title: k.title, Status: k.status, Detail: f.Detail, Instance: c.Request().URL.Path,
		Code: k.code, Field: f.Field, Fix: f.Fix, RequestID: c.id, TraceID: traceID(c), Checks: f.Checks, Work: f.Work,
		DidYouMean: f.DidYouMean, Decision: f.Decision, Questions: f.Questions, Lines: f.Lines, HistoryExpired: f.Horizon, HeavyRead: f.HeavyRead,
	}
}

// fail answers with the problem of err and returns its code.
func (s *Server) fail(c *call, err error) string {
	f := c.faultOf(err)
	problem := s.problem(c, f)
	if problem.Code == v1.CodeInternal {
		s.config.Logger.LogAttrs(c.Request().Context(), slog.LevelError, "request failed",
			slog.String("request_id", problem.RequestID), slog.String("path", problem.Instance), slog.String("error", err.Error()))
	}
	if c.Response().Committed {
		return problem.Code // too late: the client has a part of another answer
	}
	s.hintAtExpiry(c, problem)
	if problem.Status == http.StatusUnauthorized {
		c.Response().Header()["Www-Authenticate"] = []string{`Bearer realm="StemeDB"`}
	}
	if after := cmp.Or(f.RetryAfter, s.kinds[problem.Code].retryAfter); after > 0 {
		c.Response().Header()["Retry-After"] = []string{strconv.Itoa(after)}
	}
	s.linger(c, problem.Code)
	if problem.Status == http.StatusServiceUnavailable && isEventSource(c) {
		err = s.refuseInStream(c, problem)
	} else {
		err = s.answer(c, problem.Status, v1.MediaProblem, problem)
	}
	if err != nil {
		s.config.Logger.ErrorContext(c.Request().Context(), "a problem could not be encoded", "request_id", problem.RequestID, "error", err)
	}
	return problem.Code
}

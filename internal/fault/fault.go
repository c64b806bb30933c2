package fault

import (
	"strings"

	"go.opentelemetry.io/otel/codes"
	"go.opentelemetry.io/otel/trace"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

// Error is a refusal that a client may see.
type Error struct {
	// Code, Field, Detail and Fix are as in a v1.Problem.
	Code, Field, Detail, Fix string
	// RetryAfter, in seconds, replaces the wait that is usual for the code.
	RetryAfter int
	HeavyRead  bool
	Checks     []v1.Check
	Work       *v1.WorkDemand
	DidYouMean []v1.Suggestion
	Decision   *v1.PastDecision
	Questions  []assertion.Question
	Lines      []v1.UncountedLine
	Horizon    *v1.QuestionHorizon
}

func (e *Error) Error() string { return e.Code + ": " + e.Detail }

// Invalid refuses the value of a parameter.
func Invalid(name, detail, fix string) error {
	return &Error{Code: v1.CodeInvalidParameter, Field: name, Detail: detail, Fix: fix}
}

// OutOfScope refuses a request that goes beyond the subjects or the agent of its API key.
func OutOfScope(field, detail, fix string) error {
	return &Error{Code: v1.CodeOutOfScope, Field: field, Detail: detail, Fix: fix}
}

// InField returns the fault of err with another field.
func InField(field string, err error) error {
	moved := *Of(err)
	moved.Field = field
	return &moved
}

// Excerpt shortens a client's text for use in a message.
func Excerpt(s string) string {
	const most = 80
	if len(s) <= most {
		return s
	}
	return strings.ToValidUTF8(s[:most], "") + "…"
}

// EndSpan ends a span of a trace. It records only the code of a failure, because the message may
// quote a claim.
func EndSpan(span trace.Span, err error) {
	if err != nil && span.IsRecording() {
		span.SetStatus(codes.Error, Of(err).Code)
	}
	span.End()
}

package v1

import (
	"strings"

	"github.com/stemedb/stemedb/assertion"
)

// Problem is the body of every answer that is not a success: RFC 9457 problem details with the
// extensions code, field, fix, request_id, trace_id and checks.
type Problem struct {
	// Type is a reference to the code's documentation.
	Type string `json:"type"`
	// Title is the code's short meaning; it does not vary.
	Title string `json:"title"`
	// Status is the HTTP status.
	Status int `json:"status" constraint:"minimum=400,maximum=599"`
	// Detail is what was wrong this time.
	Detail string `json:"detail"`
	// Instance is the path of the request.
	Instance string `json:"instance"`
	// Code is stable: programs branch on it (docs/reference/errors.md).
	Code string `json:"code"`
	// Field is the field or parameter at fault, a path such as
	// signatures[2].signature.
	Field string `json:"field,omitempty"`
	// Fix is what to do.
	Fix string `json:"fix,omitempty"`
	// RequestID names the request in the node's log.
	RequestID string `json:"request_id"`
	// TraceID names the W3C trace of the request. It is absent if the request has none.
	TraceID string `json:"trace_id,omitempty"`
	// HeavyRead says that a node is overloaded only for heavy reads, and has room for other requests.
	HeavyRead bool `json:"heavy_read,omitempty"`
	// Checks are the conditions of readiness that a node does not meet. Only /readyz has them.
	Checks []Check `json:"checks,omitempty"`
	// Work is the proof of work that the request needs.
	Work *WorkDemand `json:"work,omitempty"`
	// DidYouMean lists similar names that have an answer, if a name was not found.
	DidYouMean []Suggestion `json:"did_you_mean,omitempty"`
	// Decision is the question's last decision, if a request has named another one.
	Decision *PastDecision `json:"decision,omitempty"`
	// Questions are those of a conditional write that have changed, under the names that the request gives them.
	Questions []assertion.Question `json:"questions,omitempty"`
	// Lines are those of a conditional write that would not count.
	Lines []UncountedLine `json:"lines,omitempty"`
	// HistoryExpired says from when on a question can be asked, if the request was about an earlier time.
	HistoryExpired *QuestionHorizon `json:"history_expired,omitempty"`
}

// UncountedLine is a claim that has stopped a conditional write, because it would not count.
type UncountedLine struct {
	// Line is its line, or its position in an array, from 1.
	Line   int    `json:"line" constraint:"minimum=1"`
	WhyNot WhyNot `json:"why_not"`
}

// WorkDemand is a proof of work that a request needs. The BLAKE3-256 hash of the nonce (8 bytes,
// big-endian), the agent id (32 bytes) and the timestamp (8 bytes, big-endian) must begin with Bits
// zero bits.
//
// See [assertion.Work].
type WorkDemand struct {
	AgentID assertion.AgentID `json:"agent_id"`
	// Bits is how many leading zero bits the hash must have.
	Bits int `json:"bits" constraint:"maximum=assertion.MaxWorkBits"`
	// WindowSeconds is how far the proof's timestamp may be from the cluster's time.
	WindowSeconds int `json:"window_seconds" constraint:"minimum=1"`
	// Time is the cluster's time, in Unix seconds. The proof is dated by it, and not by the
	// sender's clock. It is absent if the node does not report it.
	Time uint64 `json:"time,omitempty"`
}

// Error returns one sentence: code, field, detail, fix.
func (p *Problem) Error() string {
	var s strings.Builder
	s.WriteString(p.Code)
	for _, part := range []string{p.Field, p.Detail} {
		if part != "" {
			s.WriteString(": ")
			s.WriteString(part)
		}
	}
	if p.Fix != "" {
		s.WriteString("; ")
		s.WriteString(p.Fix)
	}
	return s.String()
}

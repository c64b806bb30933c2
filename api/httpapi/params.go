package httpapi

import (
	"fmt"
	"net/url"
	"strconv"
	"strings"
	"time"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/internal/load/paging"
	"github.com/stemedb/stemedb/internal/text/unixtime"
)

// queryString is the query string of a request. Its methods read parameters; what is
// wrong with the first bad one is kept in err, so that it is looked at once, before
// anything is done.
type queryString struct {
	url.Values
	err error
	now time.Time // when the request arrived, so that a date means one time throughout
	// wholeScope says that the parameter subject was filled in with all that the API key may read.
	wholeScope bool
}

func readQuery(text string, now time.Time) (q queryString) {
	q.now = now
	if text == "" {
		return q
	}
	var err error
	if q.Values, err = url.ParseQuery(text); err != nil {
		q.err = &fault.Error{Code: v1.CodeInvalidParameter, Detail: "the query string is malformed: " + err.Error(), Fix: "percent-encode the values"}
	}
	return q
}

// refuse keeps the first fault.
func (q *queryString) refuse(err error) {
	if q.err == nil {
		q.err = err
	}
}

func missing(name, fix string) error {
	return &fault.Error{Code: v1.CodeMissingParameter, Field: name, Detail: "missing", Fix: fix}
}

func listParams() []paramDoc {
	return []paramDoc{{in: inQuery, name: "limit", example: "100",
		schema:      fmt.Sprintf(`{"type":"integer","minimum":1,"maximum":%d,"default":%d}`, v1.MaxLimit, v1.DefaultLimit),
		description: "Most entries in a list of the answer; totals count beyond it. A page of large entries has fewer, so only its cursor says whether it is the last."}}
}

// limit is how many entries a list may have.
func (q *queryString) limit() int {
	if !q.Has("limit") {
		return v1.DefaultLimit
	}
	limit, err := strconv.Atoi(q.Get("limit"))
	if err != nil || limit < 1 || limit > v1.MaxLimit {
		q.refuse(fault.Invalid("limit", fmt.Sprintf("not an integer from 1 to %d", v1.MaxLimit), "continue longer lists with cursor"))
	}
	return limit
}

func cursorParam() paramDoc {
	return paramDoc{in: inQuery, name: "cursor", schema: `{"type":"string"}`, description: "`next_cursor` of the page before."}
}

func (q *queryString) number(name string, absent, least, most int) int {
	if !q.Has(name) {
		return absent
	}
	n, err := strconv.Atoi(q.Get(name))
	if err != nil || n < least || n > most {
		q.refuse(fault.Invalid(name, fmt.Sprintf("not an integer from %d to %d", least, most), ""))
	}
	return n
}

// hash is nil if the parameter is not given, as are agent and span.
func (q *queryString) hash(name string) *assertion.Hash {
	if !q.Has(name) {
		return nil
	}
	h, err := assertion.ParseHash(q.Get(name))
	if err != nil {
		q.refuse(fault.Invalid(name, err.Error(), ""))
	}
	return &h
}

func (q *queryString) agent(fix string) *assertion.AgentID {
	if !q.Has("agent_id") {
		return nil
	}
	agent, err := assertion.ParseAgentID(q.Get("agent_id"))
	if err != nil {
		q.refuse(fault.Invalid("agent_id", err.Error(), fix))
	}
	return &agent
}

// hashParamDoc declares a hash in the path, which may be given by its first digits.
func hashParamDoc(of v1.HashKind) paramDoc {
	return paramDoc{in: inPath, name: "hash", hashOf: of, schema: shortHashSchema, required: true, example: exampleHash(of).String(),
		description: fmt.Sprintf("The hash of the %s, or its first %d or more digits.", of, assertion.MinHashDigits)}
}

// decodePath decodes the parameters in the path. Echo matches the decoded path
// unless the client's encoding differs from Go's; then they are still encoded.
func (c *call) decodePath() {
	if c.Request().URL.RawPath == "" {
		return
	}
	values := c.ParamValues()
	for i, value := range values {
		if decoded, err := url.PathUnescape(value); err == nil { // net/http has refused malformed paths
			values[i] = decoded
		}
	}
}

// hashInPath reads the path's hash.
func (c *call) hashInPath() assertion.Hash {
	hash, err := assertion.ParseHash(c.Param("hash"))
	if err != nil {
		c.query.refuse(fault.InField("hash", err))
	}
	return hash
}

// span reads a time, which is nil if it is wrong.
func (q *queryString) span(name string) *unixtime.Span {
	if !q.Has(name) {
		return nil
	}
	// A plus sign of a zone that was not percent-encoded arrives as a space.
	s, err := unixtime.ParseParameter(strings.ReplaceAll(q.Get(name), " ", "+"), q.now)
	if err == nil {
		_, err = s.Timestamp() // which refuses a time before 1970
	}
	if err != nil {
		q.refuse(fault.Invalid(name, err.Error(), "give "+unixtime.ParameterForms))
		return nil
	}
	return &s
}

// end reads the time up to which something counts. A date or a month means its end. Present says that
// it is not over, so that the time is now.
func (q *queryString) end(name string) (at *uint64, present bool) {
	s := q.span(name)
	if s == nil {
		return nil, false
	}
	end, present, _ := s.End() // span has refused a time before 1970
	return &end, present
}

// asOf reads as_of, nil if it is not given.
func (q *queryString) asOf() *uint64 { return q.answerTime("as_of") }

// answerTime is end for the time of an answer, which may be a day or a month in the future.
func (q *queryString) answerTime(name string) *uint64 {
	s := q.span(name)
	if s == nil {
		return nil
	}
	at, _ := s.AsOf() // span has refused a time before 1970
	return &at
}

// start reads the time at which a period begins, which must be given. A date or a month means its beginning.
func (q *queryString) start(name string) uint64 {
	s := q.span(name)
	if s == nil {
		q.refuse(missing(name, "give a time: "+unixtime.ParameterForms))
		return 0
	}
	return s.Start()
}

func (q *queryString) flag(name string, absent bool) bool {
	if !q.Has(name) {
		return absent
	}
	switch q.Get(name) {
	case "true", "1", "":
		return true
	case "false", "0":
		return false
	}
	q.refuse(fault.Invalid(name, fmt.Sprintf("%.40q is neither true nor false", q.Get(name)), "use true or false"))
	return absent
}

func (q *queryString) window() paging.Window {
	return paging.Window{Limit: q.limit(), Offset: q.offset()}
}

// offset reads the cursor of a window.
func (q *queryString) offset() int {
	if !q.Has("cursor") {
		return 0
	}
	offset, err := strconv.ParseUint(q.Get("cursor"), 10, 30)
	if err != nil {
		q.refuse(cluster.ErrBadCursor)
	}
	return int(offset)
}

// cursor reads the parameter cursor with the parser of its route. It is zero if it is not given.
func cursor[T any](q *queryString, parse func(string) (T, error)) (after T) {
	if !q.Has("cursor") {
		return after
	}
	after, err := parse(q.Get("cursor"))
	if err != nil {
		q.refuse(cluster.ErrBadCursor)
	}
	return after
}

package httpapi

import (
	"fmt"
	"net/http"
	"slices"
	"strconv"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/index/expiry"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/oldclaims"
)

func expiryRoute() route {
	return readRoute(parseExpiry, oldclaims.Report, route{
		path: "/v1/cluster/expiry", access: auth.Admin,
		weight: unlimitedWeight, citesAll: always,
		id: "expiry", tag: tagCluster, summary: "How far expiry has come, and which old claims it holds",
		description: "Counts the claims from before the horizon, a page of questions at a time. With `seconds`, it previews another setting and changes nothing.",
		params: []paramDoc{
			{in: inQuery, name: "seconds", schema: fmt.Sprintf(`{"type":"integer","minimum":%d,"maximum":%d}`, expiry.MinSeconds, expiry.MaxSeconds),
				example: "7776000", description: "How long the previewed setting keeps replaced claims."},
			{in: inQuery, name: "subjects", schema: `{"type":"array","items":{"type":"string"}}`, repeated: true,
				description: "With `seconds`: a prefix of the subjects that it is for, with a * at its end."},
			{in: inQuery, name: "sample", schema: `{"type":"boolean","default":false}`,
				description: "Looks only at the last claims that have passed the horizon, which is quick however many are old. It cannot preview."},
			cursorParam(),
		},
		answers: []answerDoc{{http.StatusOK, "The setting, and the counts of this page.", v1.MediaJSON, "ExpiryResponse"}},
		codes:   []string{assertion.CodeInvalidField, v1.CodeBadCursor},
	})
}

func parseExpiry(c *call) oldclaims.Request {
	q := c.query
	request := oldclaims.Request{Cursor: q.Get("cursor"), Sample: c.query.flag("sample", false)}
	if !q.Has("seconds") && !q.Has("subjects") {
		return request
	}
	if request.Sample {
		c.query.refuse(fault.Invalid("sample", "a sample shows what the present setting has done, so it cannot preview another", "leave out either sample, or seconds and subjects"))
		return request
	}

	seconds, err := strconv.ParseUint(q.Get("seconds"), 10, 64)
	if err != nil || seconds == 0 {
		c.query.refuse(fault.Invalid("seconds", "a preview needs a whole number of seconds above 0", "give how long replaced claims are to be kept"))
		return request
	}

	request.Preview, err = expiry.NewSetting(seconds, q.Values["subjects"], c.server.now())
	if err != nil {
		c.query.refuse(err)
	}
	return request
}

func setExpiryRoute() route {
	return route{
		method: http.MethodPost, path: "/v1/cluster/expiry", access: auth.Admin, handler: (*Server).setExpiry,
		id: "setExpiry", tag: tagCluster, summary: "Let replaced claims expire, or turn that off",
		description: "What has expired does not come back. Expiry is no erasure, since current values and some old ones stay.",
		body: &bodyDoc{description: "The setting.", media: []string{v1.MediaJSON}, schemas: []string{"ExpiryRequest"},
			example: `{"seconds":7776000,"subjects":["device/*"]}`},
		answers: []answerDoc{{http.StatusOK, "The new setting.", v1.MediaJSON, "Expiry"}},
		codes: slices.Concat(bodyCodes(), writeCodes(), readCodes(),
			[]string{assertion.CodeInvalidJSON, assertion.CodeInvalidField, assertion.CodeMissingField, v1.CodeFormatTooLow}),
	}
}

func (s *Server) setExpiry(c *call) error {
	if err := c.ready(); err != nil {
		return err
	}

	var request v1.ExpiryRequest
	if err := strictBody(c, &request); err != nil {
		return err
	}
	if request.Seconds == nil {
		return &fault.Error{Code: assertion.CodeMissingField, Field: "seconds", Detail: "it is missing", Fix: "give how long replaced claims are to be kept, or 0 to keep all"}
	}
	setting, err := expiry.NewSetting(*request.Seconds, request.Subjects, s.now())
	if err != nil {
		return err
	}

	written, err := c.store.Write(c.waitContext(), s.caller(c), setting)
	if err != nil {
		return err
	}

	after := query.Options{Consistency: cluster.Consistency{Level: cluster.Local, MinIndex: written.Index}, At: s.now()}
	status, err := query.Run(c.waitContext(), s.engine, after, oldclaims.Status, struct{}{})
	if err != nil {
		return err
	}
	setIndex(c, status.Index)
	return s.ok(c, status.Response)
}

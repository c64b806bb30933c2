package console

import (
	"encoding/json"
	"net/http"
	"strconv"

	v1 "github.com/stemedb/stemedb/api/v1"
)

// scriptAPI is the base URL under which the script reaches scriptRoutes with the cookie.
const scriptAPI = "/console/api"

// scriptRoutes are only those that the script needs, and so leave out backups and membership.
var scriptRoutes = []string{
	"POST /v1/assert",
	"POST /v1/imports",
	"POST /v1/sources",
	"POST /v1/spellings",
	"POST /v1/supersede",
	"POST /v1/vote",
	"GET /v1/admission/status",
	"GET /v1/assertions/{hash}",
	"GET /v1/health",
	"GET /v1/query",
	"GET /v1/watch",
}

// forward hands a request of the script to the API, in the visitor's session.
func (c *Console) forward(w http.ResponseWriter, r *http.Request) {
	_, api, err := c.session(r)
	if err == nil {
		api.ServeHTTP(w, r)
		return
	}
	problem := v1.Problem{Status: http.StatusServiceUnavailable, Code: v1.CodeRecovering, Fix: "try again in a moment"}
	if signedOut(err) {
		problem = v1.Problem{Status: http.StatusUnauthorized, Code: v1.CodeAPIKeyMissing, Fix: "sign in again"}
	}
	problem.Type, problem.Title = "about:blank", http.StatusText(problem.Status)
	problem.Detail, problem.Instance = err.Error(), scriptAPI+r.URL.Path
	w.Header().Set("Content-Type", v1.MediaProblem)
	w.WriteHeader(problem.Status)
	_ = json.NewEncoder(w).Encode(problem) // fails only if the browser has left
}

// livePoll is how often a page looks for what no watch tells it, such as decisions, votes
// and retractions, in seconds. Only a watch of the whole log would carry those.
const livePoll = 10

// watch is the address of the new claims on a question, after a log index.
func (q question) watch(index uint64) string {
	return address(scriptAPI+"/v1/watch", "subject", q.Subject, "predicate", q.Predicate,
		"after", strconv.FormatUint(index, 10))
}

func statePage(v *visit) (p *page, err error) {
	p = &page{Template: "state", Title: "State a claim"}
	if v.Writer() {
		p.Data, err = v.api.DefaultConfidence(v.ctx)
	}
	return p, err
}

func keyPage(*visit) (*page, error) { return &page{Template: "key", Title: "Your keys"}, nil }

package console

import (
	"encoding/json"
	"errors"
	"net/http"
	"strconv"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/guard/limits"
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

// forward hands a request of the script to the API, in the visitor's session. A refusal gets the words that a page would have.
func (c *Console) forward(w http.ResponseWriter, r *http.Request) {
	_, api, err := c.session(r)
	if err != nil {
		sendProblem(w, scriptAPI+r.URL.Path, err, "sign in again")
		return
	}

	r.Header.Del("Accept-Encoding") // a compressed refusal could not be reworded
	held := &unlessRefused{ResponseWriter: w}
	api.ServeHTTP(held, r)
	if held.refusedWith == 0 {
		return
	}

	body := held.problem.Bytes()
	var problem v1.Problem
	if json.Unmarshal(body, &problem) == nil {
		body, _ = json.Marshal(forPeople(problem, time.Now())) // it was read from JSON
	}

	w.Header().Del("Content-Length")
	w.WriteHeader(held.refusedWith)
	_, _ = w.Write(body) // fails only if the browser has left
}

// sendProblem tells a program why it has no session. fix is what to do about a key or a session that is not valid.
func sendProblem(w http.ResponseWriter, path string, err error, fix string) {
	problem := v1.Problem{Status: http.StatusServiceUnavailable, Code: v1.CodeRecovering, Fix: "try again in a moment"}
	if refused, ok := errors.AsType[*limits.Refusal](err); ok {
		problem = v1.Problem{Status: http.StatusTooManyRequests, Code: refused.Code, Fix: refused.Fix}
	} else if signedOut(err) || errors.Is(err, auth.ErrSignInRefused) {
		problem = v1.Problem{Status: http.StatusUnauthorized, Code: v1.CodeAPIKeyMissing, Fix: fix}
	}
	problem.Type, problem.Title = "about:blank", http.StatusText(problem.Status)
	problem.Detail, problem.Instance = err.Error(), path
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

func statePage(*visit) (*page, error) {
	return &page{Template: "state", Title: "State a claim"}, nil
}

func keyPage(*visit) (*page, error) { return &page{Template: "key", Title: "Your keys"}, nil }

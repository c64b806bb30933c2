package api

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/query/disputes"
)

func verdictsRoute() route {
	return readRouteWithTracker(parseVerdicts, (*disputes.Tracker).Verdicts, route{
		path: "/v1/verdicts", access: auth.Read, scope: optionalPrefix, endpoint: "verdicts",
		id: "verdicts", tag: tagAnswers, summary: "How many answers have each verdict, in total and by predicate",
		description: "Counts the cells of /v1/table. The counts of all subjects are kept with the list of conflicts, and the read waits until they have caught up with the log. " +
			"Those of a prefix take as long as its table.",
		params:  slices.Concat([]paramDoc{subjectPrefixParam()}, listParams(), []paramDoc{cursorParam(), waitParam()}),
		answers: []answerDoc{{http.StatusOK, "The counts.", v1.MediaJSON, "VerdictsResponse"}},
		codes:   []string{v1.CodeBadCursor},
	})
}

func parseVerdicts(c *call) disputes.VerdictsRequest {
	return disputes.VerdictsRequest{Prefix: c.subjectPrefix(), Window: c.query.window(), Wait: c.query.wait()}
}

func verdictParam(description string) paramDoc {
	one := "(" + strings.Join(v1.CellVerdicts(), "|") + ")"
	return paramDoc{in: inQuery, name: "verdict", schema: `{"type":"string","pattern":"^` + one + `(,` + one + `)*$"}`, description: description}
}

// verdicts reads verdictParam.
func (q *queryString) verdicts() []string {
	if !q.Has("verdict") {
		return nil
	}
	verdicts := strings.Split(q.Get("verdict"), ",")
	for _, verdict := range verdicts {
		if !slices.Contains(v1.CellVerdicts(), verdict) {
			q.refuse(fault.Invalid("verdict", fmt.Sprintf("%.40q is no verdict", verdict), "use some of "+strings.Join(v1.CellVerdicts(), ", ")+", separated by commas"))
		}
	}
	return verdicts
}

// maxWaitMillis is well below the timeout of a request.
const maxWaitMillis = 5000

func waitParam() paramDoc {
	return paramDoc{in: inQuery, name: "wait_ms", schema: fmt.Sprintf(`{"type":"integer","minimum":0,"maximum":%d}`, maxWaitMillis),
		description: "Waits at most this long for current figures. After that, the response has the last ones and says `outdated`, or has none and says `counting`, " +
			"while the node counts on. Default: wait for current figures."}
}

// wait is nil if the read waits for current figures.
func (q *queryString) wait() *time.Duration {
	if !q.Has("wait_ms") {
		return nil
	}
	return new(time.Duration(q.number("wait_ms", 0, 0, maxWaitMillis)) * time.Millisecond)
}

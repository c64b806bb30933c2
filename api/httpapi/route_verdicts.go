package httpapi

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/internal/load/paging"
	"github.com/stemedb/stemedb/internal/text/unicode15"
	"github.com/stemedb/stemedb/query/disputes"
)

func verdictsRoute() route {
	return readRouteWithTracker(parseVerdicts, (*disputes.Tracker).Verdicts, route{
		path: "/v1/verdicts", access: auth.Read, scope: optionalPrefix, endpoint: "verdicts",
		subjects: namesRows, citesAll: unlessGiven("by", "where"),
		id: "verdicts", tag: tagAnswers, summary: "How many answers have each verdict, in total, by predicate and by group",
		description: "Counts the cells of /v1/table. The counts of all subjects are kept with the list of conflicts, and the read waits until they have caught up with the log. " +
			"Any others take as long as their table. Counts that would lack an expired answer are refused.",
		params: slices.Concat([]paramDoc{
			subjectPrefixParam(),
			{in: inQuery, name: "by", schema: nameSchema, example: "nausea_rate",
				description: "Also counts the rows in groups, by their value for this predicate. Empty cells form a group, a tie counts under its first value, and lists are refused. " +
					"It may pass through a reference, as in `advisory.severity`."},
			strictNamesParam(),
		}, cellParams(), pastParams()[1:], listParams(), []paramDoc{cursorParam(), waitParam()}),
		answers: []answerDoc{{http.StatusOK, "The counts.", v1.MediaJSON, "VerdictsResponse"}},
		codes:   []string{v1.CodeBadCursor, v1.CodeUnknownLens},
	})
}

// cellParamNames are the parameters of a table that say which cells it has, beside its prefix and its time.
var cellParamNames = []string{"entity", "contains", "imports", "verdict", "verdict_on", "show", "where", "lens"}

func cellParams() []paramDoc {
	return slices.DeleteFunc(tableRoute().params, func(p paramDoc) bool { return !slices.Contains(cellParamNames, p.name) })
}

func parseVerdicts(c *call) disputes.VerdictsRequest {
	q := &c.query
	req := disputes.VerdictsRequest{Prefix: c.subjectPrefix(), Window: q.window(), Wait: q.wait(), By: unicode15.NFC(q.Get("by"))}
	if q.Has("by") && (req.By == "" || len(req.By) > assertion.MaxNameBytes) {
		q.refuse(fault.Invalid("by", fmt.Sprintf("not 1 to %d bytes", assertion.MaxNameBytes), "name a predicate, or leave it out"))
	}

	if q.Has("by") || slices.ContainsFunc(cellParamNames, q.Has) {
		req.Table = new(parseTable(c))
		req.Table.Window = paging.Window{}
	}
	q.flag("strict", true) // which is checked even if it has no names to bear on
	return req
}

func verdictFilters() []string { return append(v1.CellVerdicts(), v1.VerdictOpen) }

func verdictParam(description string) paramDoc {
	one := "(" + strings.Join(verdictFilters(), "|") + ")"
	return paramDoc{in: inQuery, name: "verdict", schema: `{"type":"string","pattern":"^` + one + `(,` + one + `)*$"}`, description: description}
}

// verdicts reads verdictParam.
func (q *queryString) verdicts() []string {
	if !q.Has("verdict") {
		return nil
	}
	verdicts := strings.Split(q.Get("verdict"), ",")
	for _, verdict := range verdicts {
		if !slices.Contains(verdictFilters(), verdict) {
			q.refuse(fault.Invalid("verdict", fmt.Sprintf("%.40q is no verdict", verdict), "use some of "+strings.Join(verdictFilters(), ", ")+", separated by commas"))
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

package api

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/internal/paging"
	"github.com/stemedb/stemedb/internal/unicode15"
)

// actsScanned bounds how many acts one request compares with its filter.
const actsScanned = 50_000

func actsRoute() route {
	topics, _ := json.Marshal(assertion.ActTopics()) // texts always encode
	const text = `{"type":"string"}`
	return route{
		method: http.MethodGet, path: "/v1/audit/acts", access: auth.Audit, handler: (*Server).acts,
		id: "auditActs", tag: tagHistory, summary: "Who did what to the cluster",
		description: "The audit events in the replicated log, newest first. With a filter, a page may be short or empty although more follows.",
		params: slices.Concat([]paramDoc{
			{in: inQuery, name: "by", schema: text, example: "root", description: "Only events of the API key, person or node with this id or name."},
			{in: inQuery, name: "kind", schema: `{"type":"string","enum":` + string(topics) + `}`, example: assertion.ActAPIKey, description: "Only events of this kind."},
			{in: inQuery, name: "subject", schema: text, description: "Only events on this subject, predicate, id, hash or node, or on those with this prefix if it ends in `*`."},
			{in: inQuery, name: "since", schema: text, description: "Only events from this time on: Unix seconds, RFC 3339, or a date or a month in UTC."},
			{in: inQuery, name: "until", schema: text, description: "Only events up to this time. " + endForms},
			cursorParam(),
		}, listParams(), consistencyParams()),
		answers: []answerDoc{{http.StatusOK, "The audit events.", v1.MediaJSON, "ActsResponse"}},
		codes:   append(readCodes(), v1.CodeBadCursor),
	}
}

func (s *Server) acts(c *call) error {
	q := &c.query
	demand, filter, before, limit := q.consistency(), parseActFilter(q), cursor(q, v1.ParsePosition), q.limit()
	if q.err != nil {
		return q.err
	}
	if err := c.ready(); err != nil {
		return err
	}
	out := v1.ActsResponse{Acts: []v1.Act{}}
	if !q.Has("cursor") { // before the state is read, because an act moves from here to there
		out.Waiting = slices.DeleteFunc(c.store.WaitingActs(), func(act assertion.Act) bool { return !filter.matches(&act) })
		slices.Reverse(out.Waiting)
	}
	err := s.withView(c.waitContext(), demand, func(v View) error {
		if err := c.AwaitTurn(c.waitContext()); err != nil {
			return err
		}

		out.Index = v.Applied().Index
		budget, scanned := paging.NewBudget(limit), 0
		return v.Acts(before, func(r assertion.Recorded[*assertion.Act]) bool {
			act := r.Entry
			matches := filter.matches(act)
			scanned++
			if scanned > actsScanned || matches && budget.Full() {
				out.NextCursor = v1.FormatPosition(before)
				return false
			}
			before = r.Commit.Position
			if matches {
				out.Acts = append(out.Acts, v1.Act{Act: *act, Commit: v1.FromCommit(r.Commit), RestoredBy: r.Authority})
				out.Waiting = slices.DeleteFunc(out.Waiting, func(waiting assertion.Act) bool { return waiting.ID == act.ID })
				budget.Add(len(act.Subject) + len(act.Canonical) + len(act.Predicate) + len(act.Detail))
			}
			return true
		})
	})
	if err == nil {
		err = s.beginRead(c, out.Index, demand.Level, nil)
	}
	if err != nil {
		return err
	}
	return s.ok(c, out)
}

// actFilter selects acts. What is empty selects all.
type actFilter struct {
	by, topic, subject string
	since              uint64
	until              *uint64
}

func parseActFilter(q *queryString) actFilter {
	f := actFilter{by: unicode15.NFC(q.Get("by")), topic: q.Get("kind"), subject: unicode15.NFC(q.Get("subject"))}
	if q.Has("kind") && !slices.Contains(assertion.ActTopics(), f.topic) {
		q.refuse(fault.Invalid("kind", fmt.Sprintf("%.40q is no kind of act", f.topic), "use one of "+strings.Join(assertion.ActTopics(), ", ")))
	}
	if q.Has("since") {
		f.since = q.start("since")
	}
	if until, present := q.end("until"); !present {
		f.until = until
	}
	return f
}

func (f *actFilter) matches(act *assertion.Act) bool {
	prefix, isPrefix := strings.CutSuffix(f.subject, "*")
	named := func(name string) bool { return name == f.subject || isPrefix && strings.HasPrefix(name, prefix) }
	return (f.topic == "" || act.Topic == f.topic) &&
		(f.by == "" || strings.EqualFold(act.By.ID, f.by) || strings.EqualFold(act.By.Name, f.by)) &&
		(f.subject == "" || named(act.Subject) || named(act.Canonical) || named(act.Predicate) || named(act.Target)) &&
		act.At >= f.since && (f.until == nil || act.At <= *f.until)
}

// recordAct records an administrative act that is no entry of the log and no change of the
// members: the node records those by itself.
func (s *Server) recordAct(c *call, act assertion.Act) {
	if c.Request().Method != http.MethodHead {
		c.store.RecordAct(c.Request().Context(), s.caller(c), act)
	}
}

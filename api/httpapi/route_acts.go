package httpapi

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auditlog"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/internal/load/paging"
)

// actsScanned bounds how many acts one request compares with its filter.
const actsScanned = 50_000

func actsRoute() route {
	topics, _ := json.Marshal(assertion.ActTopics()) // texts always encode
	const text = `{"type":"string"}`
	return route{
		method: http.MethodGet, path: "/v1/audit/acts", access: auth.Audit, handler: (*Server).acts,
		citesAll: always,
		id:       "auditActs", tag: tagHistory, summary: "Who did what to the cluster",
		description: "The audit events in the replicated log, newest first. With a filter, a page may be short or empty although more follows.",
		params: slices.Concat([]paramDoc{
			{in: inQuery, name: "by", schema: text, example: "root", description: "Only events of the API key, person or node with this id or name."},
			{in: inQuery, name: "kind", schema: `{"type":"string","enum":` + string(topics) + `}`, example: assertion.ActAPIKey, description: "Only events of this kind."},
			{in: inQuery, name: "subject", schema: text, description: "Only events on this subject, predicate, API key, hash or node, or on those with this prefix if it ends in `*`."},
			{in: inQuery, name: "since", schema: text, description: "Only events from this time on: Unix seconds after `@`, RFC 3339, or a date, a month or a year in UTC."},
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
	var waiting []assertion.AuditEvent
	if !q.Has("cursor") { // before the state is read, because an act moves from here to there
		waiting = c.store.WaitingActs()
	}
	err := s.withView(c.waitContext(), demand, func(v View) error {
		if err := c.AwaitTurn(c.waitContext()); err != nil {
			return err
		}

		if err := filter.resolve(v); err != nil {
			return err
		}
		for _, act := range slices.Backward(waiting) {
			matches, err := filter.matches(v, &act)
			if err != nil {
				return err
			}
			if matches {
				out.Waiting = append(out.Waiting, act)
			}
		}

		out.Index = v.Applied().Index
		var failed error
		budget, scanned := paging.NewBudget(limit), 0
		err := v.Acts(before, func(r assertion.Recorded[*assertion.AuditEvent]) bool {
			act := r.Entry
			matches, err := filter.matches(v, act)
			if err != nil {
				failed = err
				return false
			}

			scanned++
			if scanned > actsScanned || matches && budget.Full() {
				out.NextCursor = v1.FormatPosition(before)
				return false
			}
			before = r.Commit.Position
			if matches {
				out.Acts = append(out.Acts, v1.Act{AuditEvent: *act, Commit: v1.FromCommit(r.Commit), RestoredBy: r.Authority})
				out.Waiting = slices.DeleteFunc(out.Waiting, func(waiting assertion.AuditEvent) bool { return waiting.ID == act.ID })
				budget.Add(len(act.Subject) + len(act.Canonical) + len(act.Predicate) + len(act.Detail))
			}
			return true
		})
		return errors.Join(err, failed)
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

	// keys are the ids of the API keys that subject names, and subjects all names of the subject that it names.
	keys, subjects []string
}

func parseActFilter(q *queryString) actFilter {
	f := actFilter{by: q.typedName("by"), topic: q.Get("kind"), subject: q.typedName("subject")}
	if q.Has("kind") && !slices.Contains(assertion.ActTopics(), f.topic) {
		q.refuse(fault.Invalid("kind", fmt.Sprintf("%.40q is no kind of act", f.topic), "use one of "+strings.Join(assertion.ActTopics(), ", ")))
	}
	f.since, f.until = q.auditPeriod()
	return f
}

// auditPeriod reads since and until. The end is nil if it is the present.
func (q *queryString) auditPeriod() (since uint64, until *uint64) {
	if q.Has("since") {
		since = q.start("since")
	}
	if end, present := q.end("until"); !present {
		until = end
	}
	return since, until
}

// resolve finds what the filter's subject stands for.
func (f *actFilter) resolve(v View) error {
	if f.subject == "" {
		return nil
	}

	states, err := v.APIKeyStates()
	if err != nil {
		return err
	}
	f.keys = keysCalled(states, f.subject)
	f.subjects, err = namesOfSubject(v, f.subject)
	return err
}

func (f *actFilter) matches(v View, act *assertion.AuditEvent) (bool, error) {
	passes := (f.topic == "" || act.Topic == f.topic) &&
		(f.by == "" || strings.EqualFold(act.By.ID, f.by) || strings.EqualFold(act.By.Name, f.by)) &&
		act.At >= f.since && (f.until == nil || act.At <= *f.until)
	if !passes || f.subject == "" {
		return passes, nil
	}
	return f.concerns(v, act)
}

// concerns reports whether the filter's subject names what an act is on: as it is stored, as pages show it, or by
// the question of its claim.
func (f *actFilter) concerns(v View, act *assertion.AuditEvent) (bool, error) {
	named := func(name string) bool {
		return slices.ContainsFunc(f.subjects, func(pattern string) bool { return auditlog.Covers(pattern, name) })
	}
	if slices.ContainsFunc([]string{act.Subject, act.Canonical, act.Predicate, act.Target}, named) || slices.Contains(f.keys, act.Target) {
		return true, nil
	}

	hash, err := assertion.ParseHash(act.Target)
	if err != nil {
		return false, nil //nolint:nilerr // the target is a name or an id
	}
	if len(f.subject) >= assertion.MinHashDigits && strings.HasPrefix(act.Target, strings.ToLower(f.subject)) {
		return true, nil
	}

	claim, err := v.Get(hash)
	if errors.Is(err, cluster.ErrNotFound) {
		return false, nil
	}
	if err != nil {
		return false, err
	}
	return named(claim.Subject) || named(claim.Predicate), nil
}

// recordAct records an administrative act that is no entry of the log and no change of the
// members: the node records those by itself.
func (s *Server) recordAct(c *call, act assertion.AuditEvent) {
	if c.Request().Method != http.MethodHead {
		c.store.RecordAct(c.Request().Context(), s.caller(c), act)
	}
}

package laws

import (
	"maps"
	"slices"
	"strings"

	"github.com/google/go-cmp/cmp"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
)

// This file has what happens beside the loads of a job. What is taken back must leave no trace in the
// table, and what stays must change only the cells that it is about.

// retract takes back what a key has said on a question.
func (d *delivery) retract(q question, signer string) {
	_, key := d.key(signer)
	d.stemectl("retract", d.prefix+q.subject, d.prefix+q.predicate, "--key", key)
}

func (d *delivery) retractSource(source string) {
	_, err := d.api.SetSourceStatus(d.Context(), &assertion.SourceStatus{Source: client.SourceHash(d.prefix + source), Retracted: true, Reason: "made up"})
	d.check(err)
}

// revoke voids all that a key has signed.
func (d *delivery) revoke(signer string) {
	key, _ := d.key(signer)
	_, err := d.api.RevokeSigningKey(d.Context(), v1.RevokeRequest{AgentID: assertion.AgentOf(key), After: "0"})
	d.check(err)
}

// stray stores a claim or a decision that is no part of the world. It does not count once end has been called.
func (d *delivery) stray(w *world, name string) (end func()) {
	n, source := d.note(w, pick(d.dice, currentPeriods...)), pick(d.dice, name, pick(d.dice, w.sources...).name)
	switch d.IntN(5) {
	case 0:
		d.state(n, source, name)
		return func() { d.retract(n.question, name) }
	case 1:
		d.state(n, source, name)
		return func() { d.revoke(name) }
	case 2:
		d.state(n, name, name)
		return func() { d.retractSource(name) }
	case 3:
		d.settle(decision{n.question, n.value})
		return func() { d.stemectl("reopen", d.prefix+n.subject, d.prefix+n.predicate, "--reason", name) }
	}
	n.period = pick(d.dice, otherPeriods...)
	d.state(n, source, name)
	return func() {}
}

// deliverAfterStrays runs a job after one with other files and rules, whose key for one source may be revoked.
func deliverAfterStrays(d *delivery, w *world) {
	other := d.otherRules(d.earlier(w))
	d.load(other, other.sources...)
	endFirst, endSecond := d.stray(w, "stray0"), d.stray(w, "stray1")
	endFirst()
	endSecond()
	if d.oneIn(2) {
		d.revoke(pick(d.dice, w.sources...).name)
		d.keys = "successor"
	}
	d.load(w, w.sources...)
	d.stateNotes(w)
	d.stray(w, "stray2")()
	d.decide(w)
}

// reach says whether an event may change the cell of a question.
type reach func(question) bool

func only(q question) reach { return func(other question) bool { return other == q } }

// laterEvents happen after a world has been delivered.
var laterEvents = []struct {
	name   string
	happen func(d *delivery, w *world) reach
}{
	{"a claim for a period", func(d *delivery, w *world) reach {
		n := d.note(w, d.period())
		d.state(n, pick(d.dice, "visitor", pick(d.dice, w.sources...).name), "visitor")
		return only(n.question)
	}},
	{"a decision", func(d *delivery, w *world) reach {
		n := d.note(w, period{})
		d.settle(decision{n.question, n.value})
		return only(n.question)
	}},
	{"a retraction", func(d *delivery, w *world) reach {
		s := pick(d.dice, w.sources...)
		q := question{pick(d.dice, s.rows...).subject, w.predicates[0].name}
		d.retract(q, s.name)
		return only(question{mainName(q.subject), q.predicate})
	}},
	{"the retraction of a source", func(d *delivery, w *world) reach {
		s := pick(d.dice, w.sources...)
		d.retractSource(s.name)
		return s.answers
	}},
	{"a revocation", func(d *delivery, w *world) reach {
		s := pick(d.dice, w.sources...)
		d.revoke(s.name)
		return s.answers
	}},
	{"other tolerances and preferred sources", func(d *delivery, w *world) reach {
		d.load(d.otherRules(w), w.sources...)
		return func(q question) bool {
			return slices.ContainsFunc(w.predicates, func(p predicate) bool {
				return p.name == q.predicate && (p.preferred || strings.Contains(p.description, "tolerance"))
			})
		}
	}},
}

// answers reports whether a source has a cell for a question.
func (s source) answers(q question) bool {
	return slices.ContainsFunc(s.rows, func(r row) bool { return mainName(r.subject) == q.subject && len(r.cells[q.predicate]) > 0 })
}

// checkEvent lets one of the laterEvents happen to a delivery that has a table.
func (d *delivery) checkEvent(w *world, table string) {
	event := pick(d.dice, laterEvents...)
	reaches := event.happen(d, w)
	d.checkSideEffects(event.name, reaches, table, d.table(w))
}

// checkSideEffects compares two tables outside the reach of what has happened between them.
func (r *run) checkSideEffects(what string, reaches reach, first, second string) {
	before, after := r.cells(first), r.cells(second)
	for _, cells := range []map[question]string{before, after} {
		maps.DeleteFunc(cells, func(q question, _ string) bool { return reaches(q) })
	}
	if diff := cmp.Diff(before, after); diff != "" {
		r.Errorf("a side effect of %s (-before +after):\n%s", what, diff)
	}
}

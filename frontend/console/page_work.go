package console

import (
	"fmt"
	"net/http"
	"slices"
	"strings"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/lens"
	"github.com/stemedb/stemedb/lens/measure"
)

const (
	// tasksPerKind is how many entries of one kind fill the list.
	tasksPerKind = 10
	// pagesPerKind bounds the search for them.
	pagesPerKind = 10
)

// task is an entry of the work list.
type task struct {
	Kind     string
	Question question
	Why      string
	Sides    []side
	// Claim is set for a claim in quarantine, Near for near names.
	Claim *claimRow
	Near  *v1.LintFinding
}

// side is one of the two values that a task puts side by side.
type side struct {
	Value value
	Note  string
	// Choice says that the question can be settled on this value.
	Choice bool
}

// workKind finds one kind of task, a page at a time.
type workKind struct {
	Name, Label string
	find        func(w *workView, cursor string) (next string, err error)
}

// workKinds are most urgent first: a decision binds every reader, a quarantined claim is
// missing from answers, while a contested answer at least says that it is.
var workKinds = []workKind{
	{"decision", "Challenged decisions", (*workView).challengedDecisions},
	{"quarantine", "Quarantine", (*workView).quarantined},
	{"new", "Newly contested", (*workView).newlyContested},
	{"contested", "Most contested", (*workView).mostContested},
	{"names", "Near names", (*workView).nearNames},
}

type workView struct {
	v *visit
	// Since is the time of the last visit.
	Since uint64
	Kinds []workKind
	Tasks []task
	// More are the addresses that continue a kind; Failures say which could not be read.
	More     []option
	Failures []string
}

func workPage(v *visit) (*page, error) {
	if v.Scoped() {
		return nil, &refusal{http.StatusForbidden, "The work list covers all subjects, and your API key is restricted to some."}
	}
	w := &workView{v: v, Since: v.lastVisit()}
	only := v.Param("kind")
	if only != "" && !slices.ContainsFunc(workKinds, func(k workKind) bool { return k.Name == only }) {
		return nil, badRequest("There is no kind of work called %q.", clip(40, only))
	}
	for _, kind := range workKinds {
		if kind.Name == "quarantine" && !v.Admin() {
			continue
		}
		w.Kinds = append(w.Kinds, kind)
		if v.Leaderless || only != "" && only != kind.Name {
			continue
		}
		if err := w.collect(kind, v.Param("cursor")); err != nil {
			problem := explain(err)
			if only != "" || problem.Status == http.StatusTooManyRequests || problem.Status == http.StatusServiceUnavailable {
				return nil, err
			}
			w.Failures = append(w.Failures, kind.Label+" could not be read: "+problem.Detail)
		}
	}
	return &page{Template: "work", Title: "Work to do", Poll: livePoll, Data: w}, nil
}

func (w *workView) collect(kind workKind, cursor string) (err error) {
	enough := len(w.Tasks) + tasksPerKind
	for pages := 0; pages < pagesPerKind && len(w.Tasks) < enough; pages++ {
		if cursor, err = kind.find(w, cursor); err != nil || cursor == "" {
			return err
		}
	}
	w.More = append(w.More, option{address("/console/work", "kind", kind.Name, "cursor", cursor), kind.Label})
	return nil
}

// HasNew reports whether the list holds a newly contested question.
func (w *workView) HasNew() bool {
	return slices.ContainsFunc(w.Tasks, func(t task) bool { return t.Kind == "new" })
}

// challengedDecisions pages by question: its cursor is a subject, a NUL and a predicate.
func (w *workView) challengedDecisions(cursor string) (string, error) {
	const limit = 200
	subject, predicate, _ := strings.Cut(cursor, "\x00")
	found, more, err := w.v.api.DecisionsPage(w.v.ctx, assertion.Question{Subject: subject, Predicate: predicate}, limit)
	if err != nil {
		return "", err
	}
	examined := 0
	for i, d := range found.Decisions {
		if d.Since > 0 {
			if err := w.addChallenge(question{d.Subject, d.Predicate}); err != nil {
				return "", err
			}
			examined++
		}
		if examined == tasksPerKind || more && i == len(found.Decisions)-1 {
			return d.Subject + "\x00" + d.Predicate, nil
		}
	}
	return "", nil
}

// addChallenge lists a decision if a later claim denies its value or states a rival.
func (w *workView) addChallenge(q question) error {
	v := w.v
	query := v.about(q, v1.MaxLimit)
	query.Lens, query.Explain = defaultLens, true
	answer, err := v.largeQuery(query)
	if err != nil || answer.Resolution.Settled == nil {
		return err
	}
	// Large claims take several pages, and weigh needs them together.
	for answer.NextCursor != "" && len(answer.Assertions) < v1.MaxLimit {
		query.Cursor, query.Explain = answer.NextCursor, false
		page, err := v.largeQuery(query)
		if err != nil {
			return err
		}
		answer.Assertions, answer.NextCursor = append(answer.Assertions, page.Assertions...), page.NextCursor
	}
	r := answer.Resolution
	for _, c := range weigh(answer.Assertions, r, measure.NewReader(v.description(q.Predicate))) {
		if !c.recent || c.silent {
			continue
		}
		group := v1.SkepticClaim{Object: c.group}
		if c.candidate != nil {
			group.Backing = c.candidate.Backing
		}
		note, same := "stated since", v.countsFor(q.Predicate, r.Settled.Value, group)
		switch denies := qualifiers(c.Assertion).Denies; {
		case denies && same:
			note = "denied since"
		case denies, same, r.Explanation.Many:
			continue
		}
		w.Tasks = append(w.Tasks, task{
			Kind: "decision", Question: q,
			Why: fmt.Sprintf("New %s evidence speaks against the decision of %s", strings.ToLower(c.SourceClass.String()), day(r.Settled.At)),
			Sides: []side{
				{Value: v.value(q.Predicate, r.Settled.Value), Note: "settled"},
				{Value: v.value(q.Predicate, c.Object), Note: note},
			},
		})
		break
	}
	return nil
}

func (w *workView) quarantined(cursor string) (string, error) {
	v := w.v
	found, err := v.api.Quarantine(v.ctx, assertion.ReviewPending, cursor, tasksPerKind)
	if err != nil {
		return "", err
	}
	for i := range found.Claims {
		row := v.claimRow(&found.Claims[i].Assertion)
		t := task{
			Kind: "quarantine", Question: row.Question, Claim: &row, Why: strings.Join(row.Against, ". "),
			Sides: []side{{Value: row.Value, Note: "held back since " + day(row.CommittedAt)}},
		}
		answer, err := v.api.Skeptic(v.ctx, v.about(row.Question, 1))
		if err != nil {
			return "", err
		}
		if s := v.summarize(row.Question, answer); len(s.Values) > 0 && !s.Denied {
			t.Sides = append(t.Sides, side{Value: s.Values[0], Note: "the answer now"})
		}
		w.Tasks = append(w.Tasks, t)
	}
	return found.NextCursor, nil
}

func (w *workView) newlyContested(cursor string) (string, error) {
	query := client.Query{Lens: defaultLens, Limit: 3 * tasksPerKind, Cursor: cursor, Consistency: w.v.consistency()}
	found, err := w.v.api.Changes(w.v.ctx, query, w.Since)
	if err != nil {
		return "", err
	}
	for _, change := range found.Questions {
		if change.After.Status == string(lens.Contested) && change.Before.Status != change.After.Status {
			if err := w.addContested("new", question{change.Subject, change.Predicate}); err != nil {
				return "", err
			}
		}
	}
	return found.NextCursor, nil
}

func (w *workView) mostContested(cursor string) (string, error) {
	found, err := w.v.api.Conflicts(w.v.ctx, client.Query{Limit: tasksPerKind, Cursor: cursor, Consistency: w.v.consistency()})
	if err != nil {
		return "", err
	}
	for _, c := range found.Questions {
		if c.Status == string(lens.Contested) {
			if err := w.addContested("contested", question{c.Subject, c.Predicate}); err != nil {
				return "", err
			}
		}
	}
	return found.NextCursor, nil
}

// addContested lists a question unless it is settled, or listed under any of its names.
func (w *workView) addContested(kind string, q question) error {
	v := w.v
	answer, err := v.api.Skeptic(v.ctx, v.about(q, summaryValues))
	if err != nil {
		return err
	}
	names := append([]string{q.Subject}, answer.Explanation.Aliases...)
	listed := slices.ContainsFunc(w.Tasks, func(t task) bool {
		return t.Claim == nil && t.Question.Predicate == q.Predicate && slices.Contains(names, t.Question.Subject)
	})
	state := verdictOf(answer.Status, answer.Beside)
	if listed || state != contested && state != oldDisagreement {
		return nil
	}
	if kind == "new" {
		state = "Contested since your last visit"
	}
	w.Tasks = append(w.Tasks, task{
		Kind: kind, Question: q, Sides: v.sides(q.Predicate, answer),
		Why: fmt.Sprintf("%s: %s from %s", state, count(answer.Values, "value"), count(answer.Voices, "source")),
	})
	return nil
}

// sides are the two strongest values, or where values are no rivals, one and its denial.
func (v *visit) sides(predicate string, answer *v1.SkepticResponse) (sides []side) {
	v.units[predicate] = answer.Unit
	many := answer.Explanation.Many
	for _, c := range answer.Claims {
		stated := side{Value: v.value(predicate, c.Object), Note: backing(c.Tiers), Choice: !many}
		if c.Denied != nil && (many || len(answer.Claims) == 1) {
			return []side{stated, {Value: value{Text: "denied"}, Note: "by " + count(c.Denied.Voices, "source")}}
		}
		sides = append(sides, stated)
	}
	return first(2, sides)
}

func (w *workView) nearNames(cursor string) (string, error) {
	query := client.Query{Limit: tasksPerKind, Cursor: cursor, Consistency: w.v.consistency()}
	found, err := w.v.api.Lint(w.v.ctx, query, v1.LintNearSubjects, v1.LintNearPredicates)
	if err != nil {
		return "", err
	}
	dismissed := w.v.dismissed()
	for _, finding := range found.Findings {
		if slices.Contains(dismissed, namesKey(finding.Names)) {
			continue
		}
		t := task{Kind: "names", Near: &finding, Why: "These names look alike, but their claims are counted apart"}
		note := "the name to keep"
		for _, name := range finding.Names {
			t.Sides = append(t.Sides, side{Value: value{Text: "“" + clip(valueLength, name) + "”"}, Note: note})
			note = "would become its alias"
		}
		w.Tasks = append(w.Tasks, t)
	}
	return found.NextCursor, nil
}

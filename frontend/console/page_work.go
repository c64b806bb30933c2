package console

import (
	"cmp"
	"net/http"
	"slices"
	"strings"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
)

const (
	// tasksPerKind is how many entries of one kind fill the list.
	tasksPerKind = 10
	// pagesPerKind bounds the search for them.
	pagesPerKind = 10
	// sidesPerTask bounds the values that an entry puts side by side.
	sidesPerTask = 4
)

// task is an entry of the work list.
type task struct {
	Kind     string
	Question question
	Why      string
	Sides    []side
	// Answer is set for a question, Claim for a claim in quarantine, and Near for near names.
	Answer *answer
	Claim  *claimRow
	Near   *v1.LintFinding
}

// side is one of the values that a task puts side by side.
type side struct {
	Value value
	Note  string
	// Backed is set for a value of an answer.
	Backed *answerValue
	// Choice says that the question can be settled on this value.
	Choice bool
}

// workKind finds one kind of task, a page at a time.
type workKind struct {
	Name, Label string
	find        func(w *workView, cursor string) (next string, err error)
}

// workKinds are most urgent first: a decision binds every reader, a quarantined claim is
// missing from answers, while a disputed answer at least says that it is.
var workKinds = []workKind{
	{"decision", "Challenged decisions", (*workView).challengedDecisions},
	{"quarantine", "Quarantine", (*workView).quarantined},
	{"new", "Newly disputed", (*workView).newlyDisputed},
	{"contested", "Most disputed", (*workView).mostDisputed},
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
		if kind.Name == "quarantine" && !v.Reviewer() {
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

// HasNew reports whether the list holds a newly disputed question.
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
			a, err := w.v.answer(question{d.Subject, d.Predicate})
			if err != nil {
				return "", err
			}
			if a.Verdict == v1.VerdictChallenged {
				w.addQuestion("decision", a)
			}
			examined++
		}
		if examined == tasksPerKind || more && i == len(found.Decisions)-1 {
			return d.Subject + "\x00" + d.Predicate, nil
		}
	}
	return "", nil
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
		a, err := v.answer(row.Question)
		if err != nil {
			return "", err
		}
		if a.Verdict != v1.VerdictNone {
			t.Sides = append(t.Sides, side{Value: a.Headline(), Note: "the answer now: " + a.Word().String()})
		}
		w.Tasks = append(w.Tasks, t)
	}
	return found.NextCursor, nil
}

func (w *workView) newlyDisputed(cursor string) (string, error) {
	query := client.Query{Limit: 3 * tasksPerKind, Cursor: cursor, Consistency: w.v.consistency()}
	found, err := w.v.api.Changes(w.v.ctx, query, w.Since)
	if err != nil {
		return "", err
	}
	disputed := func(a *v1.Answer) bool { return a != nil && verdict(a.Verdict).Disputed() }
	for _, change := range found.Questions {
		if disputed(change.After.Answer) && !disputed(change.Before.Answer) {
			w.addQuestion("new", answer{change.After.Answer})
		}
	}
	return found.NextCursor, nil
}

func (w *workView) mostDisputed(cursor string) (string, error) {
	disputes, next, err := w.v.disputes(tasksPerKind, cursor)
	for _, a := range disputes {
		if a.Word().Disputed() {
			w.addQuestion("contested", a)
		}
	}
	return next, err
}

// addQuestion lists a question, unless it is listed already.
func (w *workView) addQuestion(kind string, a answer) {
	if slices.ContainsFunc(w.Tasks, func(t task) bool { return t.Answer != nil && sameQuestion(*t.Answer, a) }) {
		return
	}
	t := task{Kind: kind, Question: a.Question(), Answer: &a}
	// A decision names one value, so the values of a list are offered on the question's page only.
	single := len(a.Shown) == 1 || a.Verdict == v1.VerdictTied
	rivals := inRole("Against", a.Against)
	if a.Settled != nil { // the administrator has seen the older ones
		slices.SortStableFunc(rivals, func(x, y answerValue) int { return cmp.Compare(y.Newest, x.Newest) })
	}
	values := slices.Concat(inRole("Answer", a.Shown), rivals)
	if !single && a.Settled == nil {
		t.Sides, values = []side{{Value: a.Headline()}}, rivals
	}
	for _, x := range first(sidesPerTask-len(t.Sides), values) {
		t.Sides = append(t.Sides, side{Value: x.Label(), Backed: &x, Choice: single && !x.Denied})
	}
	w.Tasks = append(w.Tasks, t)
}

// sameQuestion also recognises a question under an alias, because a claim belongs to only one.
func sameQuestion(a, b answer) bool {
	claim := func(a answer) (hash assertion.Hash) {
		if len(a.Shown) > 0 && len(a.Shown[0].Sources) > 0 {
			hash = a.Shown[0].Sources[0].Claim
		}
		return hash
	}
	return a.Question() == b.Question() || !claim(a).IsZero() && claim(a) == claim(b)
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

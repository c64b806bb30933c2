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
	deskPath = "/console/work"
	// entriesPerPage is how many entries the desk shows at once.
	entriesPerPage = 20
	// pagesPerKind bounds the search for them, where the API cannot select them.
	pagesPerKind = 10
)

// The tabs of the review desk.
const (
	disputesTab   = "Disputes"
	matchesTab    = "Matches"
	quarantineTab = "Quarantine"
)

// workKind is a list of the review desk. The first of a tab opens with that tab, and the others are its filters.
type workKind struct {
	Name, Tab, Label string
	// queue says that its entries are disputes that can be selected by predicate, subject and source.
	queue bool
	// find adds a page of its entries.
	find func(w *workView, cursor string) (next string, err error)
}

var workKinds = []workKind{
	{"", disputesTab, "All waiting", true, (*workView).waitingDisputes},
	{"decision", disputesTab, "Challenged decisions", true, (*workView).challengedDecisions},
	{"outvoted", disputesTab, "Outvoted rules", true, (*workView).outvotedRules},
	{"recurring", disputesTab, "Recurring values", false, (*workView).recurringValues},
	{"new", disputesTab, "New since your last visit", false, (*workView).newlyDisputed},
	{"pairs", matchesTab, "Doubtful matches of records", false, (*workView).doubtfulPairs},
	{"names", matchesTab, "Names that look alike", false, (*workView).nearNames},
	{"quarantine", quarantineTab, "Waiting for a review", false, (*workView).quarantined},
	{"rejected", quarantineTab, "Rejected claims", false, (*workView).quarantined},
}

type workTab struct {
	Label, URL string
	// Count is 0 if the tab is not counted.
	Count   int
	Current bool
}

type workView struct {
	v      *visit
	Kind   string
	Filter deskFilter
	Tabs   []workTab
	// Kinds are the choices of the filter that selects among the lists of the current tab.
	Kinds []option
	// Since is the time of the last visit.
	Since uint64

	// Queue says that the page has the filters for disputes, and Total is how many disputes pass them.
	Queue               bool
	Total               int
	Predicates, Sources []option
	// Doubted and Notes are as in the list of conflicts.
	Doubted int
	Notes   []string
	// Offer is the best standing rule on offer, or nil.
	Offer *v1.RuleOffer
	// Candidate is the source that the first entries test, or nil.
	Candidate *v1.RuleCandidate
	// Index is the log index of the state that the entries are of.
	Index uint64
	// Disputes are the entries of the lists of disputes, and Tasks those of the quarantine and of names.
	Disputes []disputeEntry
	Tasks    []task
	// Outcome is what the visitor has just decided, or nil.
	Outcome *outcome
	// Values and Recurring are of the list of recurring values, and Pairs of that of doubtful matches.
	Values    []recurringEntry
	Recurring *v1.RecurringResponse
	Pairs     []pairEntry
	// LeftOut says which recurring values are not listed, and why.
	LeftOut []string
	// MorePairs counts the doubtful matches that later loads propose.
	MorePairs int
	// Answered is what the visitor has just made of such a pair, or nil.
	Answered *pairOutcome
	// Here is the page's address without its outcome, and Next that of the following page.
	Here, Next string
}

// task is a claim in quarantine, or some names that look alike.
type task struct {
	Question question
	Why      string
	Sides    []side
	Claim    *claimRow
	// Corrects is the memory that an approval of the claim withdraws. MayApprove is false if that takes an administrator.
	Corrects   string
	MayApprove bool
	Near       *v1.LintFinding
}

func workPage(v *visit) (*page, error) {
	name := v.Param("kind")
	kinds := slices.DeleteFunc(slices.Clone(workKinds), func(k workKind) bool {
		return k.Tab == quarantineTab && !v.Reviewer()
	})
	i := slices.IndexFunc(kinds, func(k workKind) bool { return k.Name == name })
	if i < 0 {
		return nil, badRequest("There is no kind of work called %q that you may see.", clip(40, name))
	}
	filter := v.deskFilter()
	w := &workView{v: v, Kind: name, Filter: filter, Queue: kinds[i].queue, Since: v.lastVisit()}
	w.Here = filter.address("kind", name, "cursor", v.Param("cursor"))
	if !v.Leaderless {
		if err := w.fill(kinds[i]); err != nil {
			return nil, err
		}
	}
	if err := w.addTabs(kinds, kinds[i].Tab); err != nil {
		return nil, err
	}
	return &page{Template: "work", Title: "Review desk", Poll: livePoll, Data: w}, nil
}

// addTabs makes the tabs, and offers the lists of the current one.
func (w *workView) addTabs(kinds []workKind, current string) error {
	for i, kind := range kinds {
		if kind.Tab == current {
			w.Kinds = append(w.Kinds, option{kind.Name, kind.Label})
		}
		if i > 0 && kind.Tab == kinds[i-1].Tab {
			continue
		}
		n, err := w.count(kind)
		if err != nil {
			return err
		}
		w.Tabs = append(w.Tabs, workTab{kind.Tab, w.Filter.address("kind", kind.Name), n, kind.Tab == current})
	}
	return nil
}

func (w *workView) fill(kind workKind) (err error) {
	cursor := w.v.Param("cursor")
	if w.Queue {
		report := w.v.recentReport()
		if len(report.Offers) > 0 {
			w.Offer = &report.Offers[0]
		}
		if w.Kind == "" && cursor == "" {
			if err := w.addTests(report.Candidates); err != nil {
				return err
			}
		}
	}
	for pages := 0; pages == 0 || pages < pagesPerKind && cursor != "" && len(w.Tasks)+len(w.Disputes)+len(w.Pairs) < entriesPerPage/2; pages++ {
		if cursor, err = kind.find(w, cursor); err != nil {
			return err
		}
	}
	if cursor != "" {
		w.Next = w.Filter.address("kind", w.Kind, "cursor", cursor)
	}
	if w.Queue {
		w.offerFilters()
	}
	w.Outcome, err = w.v.outcome(w.Here)
	if w.Outcome != nil {
		w.Outcome.Place = min(w.Outcome.Place, len(w.Disputes))
	}
	return err
}

// count is the number on the tab that opens with a kind.
func (w *workView) count(kind workKind) (int, error) {
	v := w.v
	switch {
	case v.Leaderless:
	case kind.Name == w.Kind && kind.Name != "quarantine":
		return w.Total, nil
	case kind.queue:
		found, err := v.api.Conflicts(v.ctx, w.queueQuery(false, 1, ""))
		if err != nil {
			return 0, err
		}
		return found.Total, nil
	case kind.Name == "pairs":
		return v.countPairs()
	case kind.Name == "quarantine":
		return v.countQuarantined()
	}
	return 0, nil
}

// countQuarantined returns 0 for a visitor who may not see the quarantine.
func (v *visit) countQuarantined() (int, error) {
	found, err := v.api.Quarantine(v.ctx, assertion.ReviewPending, "", 1)
	if err == nil {
		return int(found.Pending), nil
	}
	if explain(err).Status != http.StatusForbidden {
		return 0, err
	}
	return 0, nil
}

func (w *workView) queueQuery(onlyChallenged bool, limit int, cursor string) client.Query {
	query := w.Filter.query(w.v)
	query.Sort, query.Limit, query.Cursor, query.Verdicts = v1.SortByDissent, limit, cursor, v1.WaitingVerdicts()
	if onlyChallenged {
		query.Verdicts = []string{v1.VerdictChallenged}
	}
	return query
}

func (w *workView) waitingDisputes(cursor string) (string, error) {
	return w.addQueue(w.queueQuery(false, entriesPerPage, cursor))
}

func (w *workView) outvotedRules(cursor string) (string, error) {
	query := w.queueQuery(false, entriesPerPage, cursor)
	query.Verdicts, query.Outvoted = nil, true
	return w.addQueue(query)
}

func (w *workView) challengedDecisions(cursor string) (string, error) {
	return w.addQueue(w.queueQuery(true, entriesPerPage, cursor))
}

func (w *workView) addQueue(query client.Query) (string, error) {
	query.Sort = cmp.Or(w.Filter.Sort, query.Sort)
	found, err := w.v.api.Conflicts(w.v.ctx, query)
	if err != nil {
		return "", err
	}
	w.Total, w.Index, w.Doubted, w.Notes = found.Total, found.Index, found.Doubted, found.Notes
	for _, c := range found.Questions {
		w.addDispute(answer{c.Answer}, c.LastDecision)
	}
	return found.NextCursor, nil
}

func (w *workView) newlyDisputed(cursor string) (string, error) {
	v := w.v
	found, err := v.api.Changes(v.ctx, client.Query{Limit: entriesPerPage, Cursor: cursor, Consistency: v.consistency()}, w.Since)
	if err != nil {
		return "", err
	}
	w.Index = found.Index
	disputed := func(a *v1.Answer) bool { return a != nil && answer{a}.NeedsAttention() }
	for _, change := range found.Questions {
		if !disputed(change.After.Answer) || disputed(change.Before.Answer) {
			continue
		}
		now, err := v.api.Answer(v.ctx, v.about(question{change.Subject, change.Predicate}, 0))
		if err != nil {
			return "", err
		}
		if disputed(&now.Answer) {
			w.addDispute(answer{&now.Answer}, now.LastDecision)
		}
	}
	return found.NextCursor, nil
}

// addDispute lists a question, unless it is listed already.
func (w *workView) addDispute(a answer, lastDecision uint64) {
	if !slices.ContainsFunc(w.Disputes, func(e disputeEntry) bool { return sameQuestion(e.Answer, a) }) {
		e := w.v.disputeEntry(a, lastDecision)
		e.Place, e.Back = len(w.Disputes), w.Here
		w.Disputes = append(w.Disputes, e)
	}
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

func (w *workView) quarantined(cursor string) (string, error) {
	v := w.v
	state := assertion.ReviewPending
	if w.Kind == "rejected" {
		state = assertion.ReviewRejected
	}

	found, err := v.api.Quarantine(v.ctx, state, cursor, entriesPerPage)
	if err != nil {
		return "", err
	}
	for i := range found.Claims {
		row := v.claimRow(&found.Claims[i].Assertion)
		t := task{
			Question: row.Question, Claim: &row, Why: strings.Join(row.Against, ". "),
			Sides: []side{{Value: row.Value, Note: "held back since " + day(row.CommittedAt)}},
		}
		t.Corrects = v.Corrects(row.Assertion)
		t.MayApprove = t.Corrects == "" || v.Admin()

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

func (w *workView) nearNames(cursor string) (string, error) {
	query := client.Query{Limit: entriesPerPage, Cursor: cursor, Consistency: w.v.consistency()}
	found, err := w.v.api.Lint(w.v.ctx, query, v1.LintNearSubjects, v1.LintNearPredicates)
	if err != nil {
		return "", err
	}
	dismissed := w.v.dismissed()
	for _, finding := range found.Findings {
		if slices.Contains(dismissed, namesKey(finding.Names)) {
			continue
		}
		t := task{Near: &finding, Why: "These names look alike, but their claims are counted apart"}
		note := "the name to keep"
		for _, name := range finding.Names {
			t.Sides = append(t.Sides, side{Value: value{Text: "“" + clip(valueLength, name) + "”"}, Note: note})
			note = "would become its alias"
		}
		w.Tasks = append(w.Tasks, t)
	}
	return found.NextCursor, nil
}

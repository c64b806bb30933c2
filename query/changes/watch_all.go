package changes

import (
	"maps"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index/effects"
	"github.com/stemedb/stemedb/index/scope"
	"github.com/stemedb/stemedb/internal/load/paging"
	"github.com/stemedb/stemedb/query"
)

// maxQuestionBytes bounds the questions of one event as JSON, so that the event fits the buffer of every client.
const maxQuestionBytes = 64 << 10

// kindHiddenTransition is the kind of event for a quarantined transition, which is sent without its content. Clients
// expect a claim in every event of the kind "assertion".
const kindHiddenTransition = "quarantined_transition"

// allEvents selects the events of one page for a Watch with All. It asks package effects which questions an event
// affects, so it may name too many, but never too few.
type allEvents struct {
	query.Reader
	watch  *Watch
	filter assertion.Filter
	// subjects and predicates remember, for a name, which of its aliases the filter selects.
	subjects, predicates map[string][]string
}

func newAllEvents(r query.Reader, w *Watch) *allEvents {
	a := &allEvents{Reader: r, watch: w, subjects: map[string][]string{}, predicates: map[string][]string{}}
	if w.Claims != nil {
		a.filter = *w.Claims
	}
	return a
}

// event returns what the client is sent for an event, or nil.
func (a *allEvents) event(e *assertion.Event) (*v1.Event, error) {
	affected, complete, err := a.affected(e)
	if err != nil {
		return nil, err
	}
	questions, err := a.selected(e, affected)
	if err != nil {
		return nil, err
	}
	matters := len(questions) > 0 || !complete
	if !matters && a.watch.Claims != nil {
		return nil, nil
	}

	told, err := mayRead(a.Reader, e)
	if err != nil {
		return nil, err
	}
	if !told && !matters {
		return nil, nil
	}

	// A record outside the scope, such as an edition for several teams, may affect claims inside it. It is sent without its content.
	event := v1.Event{Position: v1.FormatPosition(e.Commit.Position), Kind: e.Kind.String(), CommittedAt: e.Commit.At}
	if isHidden(e) {
		event.Kind = kindHiddenTransition
	}
	if told {
		event, err = fromEvent(a.Reader, e)
		if err != nil {
			return nil, err
		}
	}
	if complete && paging.JSONSize(questions) <= maxQuestionBytes {
		event.Questions = &questions
	}
	return &event, nil
}

// affected returns the questions in the scope that an event may affect, and whether those are all. It reads
// at most one chunk of claims.
func (a *allEvents) affected(e *assertion.Event) (questions map[assertion.Question]bool, complete bool, err error) {
	switch entry := e.Entry.(type) {
	case *assertion.Erasure: // nobody knows any more what the claims were about
		return nil, !entry.Erases(), nil
	case *assertion.Alias:
		mayAffect, err := a.aliasMayAffect(entry)
		return nil, !mayAffect, err
	case *assertion.ImportStep:
		cited, err := a.Inside.Cites(entry.Source)
		if err != nil {
			return nil, false, err
		}
		if !cited {
			return nil, true, nil
		}
	}

	touched := touchedByEvents(a.Reader)
	if err := touched.Event(e); err != nil {
		return nil, false, err
	}
	if err := touched.AddDecisions(); err != nil {
		return nil, false, err
	}
	if !a.watch.Aliases {
		if err := touched.addDecidedAliases(); err != nil {
			return nil, false, err
		}
	}

	// A predicate that has lost an alias has also lost that one's answers, on subjects where it has no claim itself.
	if len(touched.Questions) > 0 && len(touched.Predicates) > 1 && slices.ContainsFunc(touched.Predicates, a.selectsPredicate) {
		return nil, false, nil
	}
	return touched.Questions, touched.Unread == "", nil
}

// touchedByEvents returns an empty Touched for the answers with the default decay.
func touchedByEvents(r query.Reader) *Touched {
	return &Touched{Reader: r, Wanted: compared, Renews: Renewing(r.Engine, nil), ChunkSize: r.Engine.Limits.ChunkSize,
		Questions: map[assertion.Question]bool{}}
}

// aliasMayAffect reports whether an alias may change a selected answer. No index finds the claims whose value
// it renames, so only the aliases of matched rows and of other teams can be ruled out.
func (a *allEvents) aliasMayAffect(alias *assertion.Alias) (bool, error) {
	for _, name := range []string{alias.Name, alias.Canonical} {
		selected, err := lookUpOnce(a.subjects, name, a.subjectNames)
		if err != nil {
			return false, err
		}
		if len(selected) > 0 {
			return true, nil
		}

		if a.watch.Aliases {
			continue
		}
		decided, err := touchedByEvents(a.Reader).decidedAliasesOf(name)
		if err != nil {
			return false, err
		}
		if slices.ContainsFunc(decided, a.selectsSubject) {
			return true, nil
		}
	}
	if assertion.IsRowKey(alias.Name) || assertion.IsRowKey(alias.Canonical) {
		return false, nil
	}
	if a.Sees(alias.Name) || a.Sees(alias.Canonical) {
		return true, nil
	}

	keys, err := a.Whole.APIKeys()
	if err != nil {
		return false, err
	}
	return !scope.OfATeam(keys, alias.Name) || !scope.OfATeam(keys, alias.Canonical), nil
}

// selected returns the affected questions that the watch selects, sorted, and under each selected name. It is never nil.
func (a *allEvents) selected(e *assertion.Event, affected map[assertion.Question]bool) ([]assertion.Question, error) {
	found := map[assertion.Question]bool{}
	for q := range affected {
		names, err := a.questionNames(q)
		if err != nil {
			return nil, err
		}
		if len(names) == 0 {
			continue
		}

		passes, err := a.passesClaimFilters(e, q)
		if err != nil {
			return nil, err
		}
		if !passes {
			continue
		}
		for _, name := range names {
			found[name] = true
		}
	}

	questions := slices.AppendSeq([]assertion.Question{}, maps.Keys(found))
	slices.SortFunc(questions, assertion.Question.Compare)
	return questions, nil
}

// passesClaimFilters applies the filters other than subject and predicate. A new claim has to match them. For
// any other event, the question must have a claim that matches them in some state.
func (a *allEvents) passesClaimFilters(e *assertion.Event, q assertion.Question) (bool, error) {
	if a.watch.Claims == nil || a.watch.Decisions != nil { // there are no such filters
		return true, nil
	}

	f := a.filter
	f.Subject = q.Subject
	f.SubjectPrefix = false
	f.Predicate = q.Predicate
	if (&Watch{Claims: &f}).matches(e, a.View.Keys()) {
		return true, nil
	}
	if e.Claim != nil && !e.Claim.Transition() {
		return false, nil
	}

	f.Lifecycles = assertion.Lifecycles()
	f.Superseded, f.Retracted, f.Quarantined, f.Void = true, true, true, true
	if e.Entry != nil && effects.Keys.ChangedBy(e.Entry) { // the event may have voided the agent's signature
		f.Agent = nil
	}
	found := false
	complete, err := a.Walk(f, query.ShortScan, func(*assertion.Claim) bool {
		found = true
		return false
	})
	return found || !complete, err
}

// questionNames returns the names of a question that the filter selects.
func (a *allEvents) questionNames(q assertion.Question) (names []assertion.Question, err error) {
	predicates, err := lookUpOnce(a.predicates, q.Predicate, a.predicateNames)
	if err != nil {
		return nil, err
	}
	for _, predicate := range predicates {
		subjects, err := lookUpOnce(a.subjects, q.Subject, a.subjectNames)
		if err != nil {
			return nil, err
		}
		for _, subject := range subjects {
			names = append(names, assertion.Question{Subject: subject, Predicate: predicate})
		}
	}
	return names, nil
}

func (a *allEvents) subjectNames(subject string) ([]string, error) {
	names, _, err := a.SubjectNames(query.Ask{Filter: assertion.Filter{Subject: subject}, Aliases: a.watch.Aliases})
	return slices.DeleteFunc(slices.Clone(names), func(name string) bool { return !a.selectsSubject(name) }), err
}

func (a *allEvents) predicateNames(predicate string) ([]string, error) {
	names, _, err := a.PredicateNames(predicate)
	return slices.DeleteFunc(slices.Clone(names), func(name string) bool { return !a.selectsPredicate(name) }), err
}

func (a *allEvents) selectsSubject(name string) bool {
	if a.filter.SubjectPrefix || a.filter.Subject == "" {
		return a.Sees(name) && strings.HasPrefix(name, a.filter.Subject)
	}
	return name == a.filter.Subject
}

func (a *allEvents) selectsPredicate(name string) bool {
	return a.filter.Predicate == "" || name == a.filter.Predicate
}

package query

import (
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/load/paging"
	"github.com/stemedb/stemedb/lens"
)

// Request asks for a page of claims, and with a lens also for the answer to their question.
type Request struct {
	Ask
	// Lens may be nil. Otherwise the filter must name one subject and one predicate.
	Lens   lens.Lens
	Limit  int
	Cursor string
}

// Query returns a page of the claims that a request selects, newest first.
func (r Reader) Query(req Request) (*v1.QueryResponse, error) {
	if source := req.Filter.Source; source != nil && !r.ShowsSource(*source) { // like an own one that has no claim, and so no name, yet
		return &v1.QueryResponse{Assertions: []v1.Assertion{}, Index: r.Index()}, nil
	}
	if req.Lens != nil {
		return r.resolvedPage(req.Ask, req.Lens, req.Cursor, req.Limit)
	}
	if r.Own == nil && !r.Sees(req.Filter.Subject) && AsksForAgentNames(req.Filter) {
		return r.agentNames(req.Filter, req.Cursor, req.Limit)
	}
	a := req.Ask
	a.Aliases = a.Aliases && a.Filter.Subject != "" && !a.Filter.SubjectPrefix
	page, err := r.page(a, req.Cursor, req.Limit)
	if err == nil && len(page.Assertions) == 0 && req.Cursor == "" && r.Own == nil {
		page.DidYouMean, err = r.suggestForList(a)
	}
	return page, err
}

// resolvedPage returns a page of claims with their effective confidences, and the lens's answer.
func (r Reader) resolvedPage(a Ask, l lens.Lens, cursor string, limit int) (*v1.QueryResponse, error) {
	in, resolution, err := r.resolve(a, l)
	if err != nil {
		return nil, err
	}
	signed, err := r.receipt(a, in.Lens, &in, resolution)
	if err != nil {
		return nil, err
	}
	page, claims, err := r.pageOf(a, assertion.PredicateNames(in.Predicate, in.Rules.Description), cursor, limit)
	if err != nil {
		return nil, err
	}
	renewed := map[assertion.Hash]uint64{}
	if len(in.Rules.Editions) > 0 {
		for i := range page.Assertions {
			renewed[page.Assertions[i].Hash] = 0
		}
		for c := range in.Current() {
			if date, listed := renewed[c.Hash]; listed {
				renewed[c.Hash] = max(date, c.Timestamp)
			}
		}
	}
	decay := in.Rules.Ageing()
	for i, c := range claims {
		left := decay.Of(c).Left(c.SourceClass, c.Confidence, max(c.Timestamp, renewed[c.Hash]), r.At)
		page.Assertions[i].EffectiveConfidence = &left
	}
	found, err := r.Findings(a, &in)
	if err != nil {
		return nil, err
	}
	page.Resolution, page.Receipt = fromResolution(resolution, limit), signed
	found.mark(page.Resolution)
	if resolution.Winner == nil {
		if page.DidYouMean, err = r.Suggest(a); err != nil {
			return nil, err
		}
	}
	return page, r.annotate(a, &in, resolution.Judgement, &page.Resolution.Beside)
}

// page reads one page of the claims that a question or a selection has. Under
// several names of one entity the claims of each name follow each other.
func (r Reader) page(a Ask, cursor string, limit int) (*v1.QueryResponse, error) {
	if err := r.requirePastOfList(a); err != nil {
		return nil, err
	}

	page, _, err := r.pageOf(a, []string{a.Filter.Predicate}, cursor, limit)
	return page, err
}

// requirePastOfList refuses a list of the claims on one question at a time before its horizon.
func (r Reader) requirePastOfList(a Ask) error {
	f := a.Filter
	if f.Subject == "" || f.SubjectPrefix || f.Predicate == "" || !r.View.Expiry().HasThinned() {
		return nil
	}

	names, _, err := r.SubjectNames(a)
	if err != nil {
		return err
	}
	_, questions, err := r.RulesOf(a, names)
	if err != nil {
		return err
	}
	return r.requirePast(a, questions)
}

// pageOf is page under several names of the predicate, too. It also returns the claims of the page.
func (r Reader) pageOf(a Ask, predicates []string, cursor string, limit int) (_ *v1.QueryResponse, listed []*assertion.Claim, _ error) {
	names, _, err := r.SubjectNames(a)
	if err != nil {
		return nil, nil, err
	}
	slices.Sort(names[1:])
	at, lists := 0, len(names)*len(predicates)
	if lists > 1 {
		if at, cursor, err = paging.SplitCursor(cursor, lists); err != nil {
			return nil, nil, err
		}
	}
	page := &v1.QueryResponse{Assertions: []v1.Assertion{}, Index: r.Index()}
	for budget := paging.NewBudget(limit); at < lists; at++ {
		f := a.Filter
		f.Subject, f.Predicate = names[at/len(predicates)], predicates[at%len(predicates)]
		claims, next, err := r.View.Page(f, cursor, budget.Items())
		if err != nil {
			return nil, nil, err
		}
		page.Assertions = slices.Grow(page.Assertions, len(claims))
		for _, claim := range claims {
			page.Assertions = append(page.Assertions, v1.FromClaim(claim))
			budget.Add(claim.Size())
		}
		cursor = next
		if listed == nil {
			listed = claims
		} else {
			listed = append(listed, claims...)
		}
		if next == "" && at+1 < lists && !budget.Full() {
			continue
		}
		switch {
		case lists == 1:
			page.NextCursor = next
		case next != "":
			page.NextCursor = paging.JoinCursor(at, next)
		case at+1 < lists:
			page.NextCursor = paging.JoinCursor(at+1, "")
		}
		break
	}
	return page, listed, r.markThinned(page)
}

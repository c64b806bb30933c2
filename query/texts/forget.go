package texts

import (
	"cmp"
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/internal/load/paging"
	"github.com/stemedb/stemedb/lens"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/records"
)

// forgetPlan is one call of PrepareForget.
type forgetPlan struct {
	query.Reader
	v1.ForgetRequest
	out *v1.ForgetResponse
	// checked has the sources that were considered for erasure.
	checked map[assertion.Hash]bool
	// passages has the text of each one that goes, if only a part of a text does.
	passages map[assertion.Hash]assertion.Hash
	// changes are what the records of this page will do, in the order in which they were found.
	changes []change
}

// PrepareForget returns a page of the claims that must go for something to be forgotten, of those that
// will still state it, and of those that come back because a forgotten text had updated them. On request,
// it also returns the records that do all this, in the order in which a client must send them.
func PrepareForget(r query.Reader, req v1.ForgetRequest) (*v1.ForgetResponse, error) {
	out := &v1.ForgetResponse{Claims: []assertion.Hash{}, Others: []v1.StillStated{}, Index: r.Index()}
	f := forgetPlan{Reader: r, ForgetRequest: req, out: out, checked: map[assertion.Hash]bool{}}
	var err error
	switch {
	case r.Own != nil && !f.asksForQuestion():
		err = &fault.Error{Code: v1.CodeForbidden, Detail: "the API key is write-only, so it can plan only the retraction of claims on one question",
			Fix: "give a subject and a predicate, or use a key that may read"}
	case req.Request != nil:
		err = f.takeRequest()
	case req.Passage != nil:
		err = f.takePassage()
	case f.asksForMessage():
		err = f.takeMessage()
	default:
		err = f.takePage()
	}
	if err == nil && f.erasesFacts() {
		err = f.takeMessagesOfFacts()
	}
	if err == nil && r.Own == nil {
		err = f.nameReplies()
	}
	if err == nil && r.Own == nil {
		err = f.nameConclusions()
	}
	if err == nil && req.Records {
		out.Records, err = f.records()
	}
	if err != nil {
		return nil, err
	}
	return out, nil
}

// asksForQuestion reports whether the request only retracts claims on one question, which brings back no other claim.
func (f *forgetPlan) asksForQuestion() bool {
	return f.Subject != "" && f.Request == nil && f.Passage == nil && f.Text == "" && !f.All && !f.Erase && !f.asksForMessage()
}

// takePage takes one page of the claims on a question, from a text, or in the scope.
func (f *forgetPlan) takePage() error {
	rules, filters, err := f.selection()
	if err != nil || len(filters) == 0 {
		return err
	}
	i, cursor, err := paging.SplitCursor(f.Cursor, len(filters))
	if err != nil {
		return err
	}
	filter := filters[i]
	if f.Subject != "" && f.Own == nil {
		err = f.decided(filter.Subject, filter.Predicate, rules, f.Value)
	} else if f.All && f.Cursor == "" {
		err = f.EachDecision(f.Scope, query.Forever, func(q assertion.Question) error { return f.decided(q.Subject, q.Predicate, rules, nil) })
	}
	if err != nil {
		return err
	}
	// What is hidden today may count again after a review, or when its source is reinstated.
	filter.Lifecycles, filter.Quarantined, filter.Retracted, filter.Superseded, filter.Void = assertion.Lifecycles(), true, true, true, f.Erase
	claims, next, err := f.View.Page(filter, cursor, v1.MaxEraseTargets/2) // each may bring a source
	if err != nil {
		return err
	}
	claims = slices.DeleteFunc(claims, func(c *assertion.Claim) bool { return !f.ShowsClaim(&c.Assertion) })
	if err := f.takeAll(claims, rules); err != nil {
		return err
	}
	if next == "" {
		i++
	}
	if i < len(filters) {
		f.out.NextCursor = paging.JoinCursor(i, next)
	}
	return nil
}

// takeAll takes those of some selected claims that are still there, and brings back what those of a text had updated.
func (f *forgetPlan) takeAll(claims []*assertion.Claim, rules lens.Rules) error {
	touched := map[assertion.Question]bool{}
	for _, claim := range claims {
		q := assertion.Question{Subject: claim.Subject, Predicate: claim.Predicate}
		if f.Text == assertion.TextID(claim.SourceHash) && !assertion.IsPassage(q.Predicate) && !touched[q] {
			touched[q] = true
			inText := func(c *assertion.Claim) bool { return f.isFrom(c, claim.SourceHash) }
			if err := f.bringBack(q, claim, inText); err != nil {
				return err
			}
		}
		if f.Value != nil && !sameValue(rules, *f.Value, claim.Object) {
			continue
		}
		goes, err := f.mustGo(claim)
		if err == nil && goes {
			err = f.take(claim)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// takePassage forgets one passage with the claims that were drawn from it.
func (f *forgetPlan) takePassage() error {
	passage, err := records.ClaimUntil(f.Reader, *f.Passage, query.Forever)
	if err != nil {
		return err
	}
	if !assertion.IsPassage(passage.Predicate) {
		return &fault.Error{Code: v1.CodeAssertionNotFound, Field: "passage", Detail: passage.Hash.Short() + " is no passage", Fix: "give its subject, predicate and value instead"}
	}
	return f.takePassages([]*assertion.Claim{passage})
}

// isFrom reports whether a claim was extracted from the text that is being forgotten, or from its chosen passages.
func (f *forgetPlan) isFrom(c *assertion.Claim, text assertion.Hash) bool {
	if f.passages == nil {
		return c.SourceHash == text
	}
	return slices.ContainsFunc(c.DerivedFrom, func(passage assertion.Hash) bool { return f.passages[passage] == c.SourceHash })
}

// selection returns filters for the claims that the request names, and the rules of their values.
func (f *forgetPlan) selection() (rules lens.Rules, filters []assertion.Filter, err error) {
	inScope := query.Under(f.Scope, "")
	switch {
	case f.All:
		return rules, []assertion.Filter{inScope}, nil
	case f.Text != "":
		prefix, err := assertion.ParseHashPrefix(f.Text)
		if err != nil {
			return rules, nil, err
		}
		sources, err := f.View.SourceHashes(prefix, 1)
		if err != nil || len(sources) == 0 {
			return rules, nil, err
		}
		inScope.Source, inScope.OwnSource = &sources[0], true // the hash of a name is no id of its texts
		return rules, []assertion.Filter{inScope}, nil
	}
	return f.EveryName(assertion.Question{Subject: f.Subject, Predicate: f.Predicate})
}

// take adds a selected claim to those that go, or to those that stay.
func (f *forgetPlan) take(claim *assertion.Claim) error {
	if !f.Erase && !claim.Owner(f.AgentID) {
		return f.stays(claim)
	}
	f.out.Claims = append(f.out.Claims, claim.Hash)
	if !f.Erase {
		f.changes = append(f.changes, change{how: assertion.Retracts, claim: claim})
	}
	switch {
	case f.All && f.Erase:
		return f.takeSource(claim.NamedSource()) // retracting the name of a text registers it
	case f.All || assertion.IsPassage(claim.Predicate):
	case f.Text != "":
		return f.saidElsewhere(claim)
	case textOf(claim) != "":
		f.out.Texts = query.Union(f.out.Texts, []string{textOf(claim)})
	}
	return nil
}

func (f *forgetPlan) stays(claim *assertion.Claim) error {
	if !claim.Visible() || claim.SourceRetracted || f.listed(claim.Hash) {
		return nil
	}

	stated, err := f.stillStated(claim)
	if err != nil {
		return err
	}
	f.out.Others = append(f.out.Others, stated)
	return nil
}

func (f *forgetPlan) stillStated(claim *assertion.Claim) (v1.StillStated, error) {
	sources, err := f.SourcesOf([]*assertion.Claim{claim}, map[assertion.Hash]string{})
	if err != nil {
		return v1.StillStated{}, err
	}
	return v1.StillStated{Hash: claim.Hash, Subject: claim.Subject, Predicate: claim.Predicate, Object: claim.Object,
		Denies: claim.Qualifiers().Denies, Source: sources[0].Name, AgentID: claim.Signatures[0].AgentID}, nil
}

func (f *forgetPlan) listed(h assertion.Hash) bool {
	return slices.ContainsFunc(f.out.Others, func(o v1.StillStated) bool { return o.Hash == h })
}

// decided adds the decision on a question to what stays, since it answers the question even without
// claims. If a value is given, only a decision for that value counts.
func (f *forgetPlan) decided(subject, predicate string, rules lens.Rules, value *assertion.ObjectValue) error {
	stored, err := f.View.Settlement(subject, predicate)
	if err != nil || stored == nil || stored.Entry.EndedBy(f.At) && !f.Erase {
		return err
	}
	h, err := assertion.EntryHash(stored.Entry)
	for _, chosen := range stored.Entry.Standing() {
		stated := false
		if f.Erase && err == nil { // erasing the claims that state a value also takes it out of the decision
			every := assertion.Filter{Subject: subject, Predicate: predicate, Lifecycles: assertion.Lifecycles(), Quarantined: true, Retracted: true, Superseded: true, Void: true}
			_, err = f.Walk(every, v1.MaxScannedClaims, func(c *assertion.Claim) bool {
				stated = c.Object == chosen.Value
				return !stated
			})
		}
		if err == nil && !stated && !f.listed(h) && (value == nil || sameValue(rules, *value, chosen.Value)) {
			f.out.Others = append(f.out.Others, v1.StillStated{Hash: h, Subject: subject, Predicate: predicate, Object: chosen.Value, Denies: chosen.Denied, Source: "a decision"})
		}
	}
	return err
}

// saidElsewhere adds the claims from other sources or other messages that agree with one from a text, the newest few.
func (f *forgetPlan) saidElsewhere(extracted *assertion.Claim) error {
	rules, claims, err := claimsOn(f.Reader, assertion.Question{Subject: extracted.Subject, Predicate: extracted.Predicate})
	claims = slices.DeleteFunc(claims, func(c *assertion.Claim) bool {
		return f.isFrom(c, extracted.SourceHash) || c.Qualifiers().Denies != extracted.Qualifiers().Denies || !sameValue(rules, c.Object, extracted.Object)
	})
	for _, claim := range paging.First(claims, query.MaxOwnClaims) {
		err = cmp.Or(err, f.stays(claim))
	}
	return cmp.Or(err, f.decided(extracted.Subject, extracted.Predicate, rules, &extracted.Object))
}

// takeSource adds a source whose description is merely the name that claims gave it, if all of those
// claims are in the scope. Such a name may be as personal as they are.
func (f *forgetPlan) takeSource(h assertion.Hash) error {
	if f.checked[h] {
		return nil
	}
	f.checked[h] = true
	record, err := f.Whole.Source(h)
	if err != nil || record.Source == nil {
		return err
	}
	if s := record.Source.Entry; s.Content != "" || query.SourceHash(cmp.Or(s.Title, s.URI)) != h {
		return nil
	}
	inside := true
	every := assertion.Filter{Source: &h, Lifecycles: assertion.Lifecycles(), Quarantined: true, Retracted: true, Superseded: true, Void: true}
	complete, err := f.Walk(every, v1.MaxScannedClaims, func(c *assertion.Claim) bool {
		inside = f.Sees(c.Subject)
		return inside
	})
	if complete && inside {
		f.out.Sources = append(f.out.Sources, h)
	}
	return err
}

// claimsOn returns the newest visible claims on a question under all of its names, and the rules of their values.
func claimsOn(r query.Reader, q assertion.Question) (rules lens.Rules, claims []*assertion.Claim, err error) {
	rules, filters, err := r.EveryName(q)
	for i := 0; i < len(filters) && err == nil; i++ {
		var more []*assertion.Claim
		more, _, _, err = r.View.Claims(filters[i], query.ShortScan, maxScanned)
		claims = append(claims, more...)
	}
	return rules, claims, cmp.Or(err, r.Ctx.Err())
}

// sameValue reports whether an answer by these rules counts two values as one.
func sameValue(rules lens.Rules, a, b assertion.ObjectValue) bool {
	in := lens.Input{Rules: rules}
	return in.SameValues([]lens.Value{{Object: a}}, []lens.Value{{Object: b}})
}

package webhook

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"strings"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
)

// periods knows the seconds in which the period of a selected claim begins or ends, or a decision ends. Nothing is
// committed then, so no watch finds those changes. It lives in memory, and keeps only the hashes of claims.
type periods struct {
	cluster *client.Client
	// subject is exact, a prefix with *, or empty for all. predicate may be empty too.
	subject, predicate string
	// aliases are the other subjects whose claims count for a selected one.
	aliases map[string]bool

	// predicates are the names of the predicate whose stored claims have been read.
	predicates []string
	// done is the last second that needs no more posts.
	done uint64
	// seconds are sorted. Those in which only a decision ends have no claims, since the diff of such a second finds it.
	seconds []uint64
	claims  map[uint64][]assertion.Hash
}

// next returns the first second that is not done.
func (p *periods) next() (second uint64, ok bool) {
	if len(p.seconds) == 0 {
		return 0, false
	}
	return p.seconds[0], true
}

// finish forgets all seconds up to one.
func (p *periods) finish(second uint64) {
	p.done = max(p.done, second)
	for len(p.seconds) > 0 && p.seconds[0] <= second {
		delete(p.claims, p.seconds[0])
		p.seconds = p.seconds[1:]
	}
}

func (p *periods) selects(subject string) bool {
	if prefix, ok := strings.CutSuffix(p.subject, "*"); ok {
		return strings.HasPrefix(subject, prefix)
	}
	return p.subject == "" || subject == p.subject
}

func (p *periods) follows(subject string) bool { return p.selects(subject) || p.aliases[subject] }

// load reads the stored claims and decisions.
func (p *periods) load(ctx context.Context) error {
	predicates, err := p.predicateNames(ctx, p.predicate)
	if err != nil {
		return err
	}

	p.predicates = predicates
	p.aliases = map[string]bool{}
	p.claims = map[uint64][]assertion.Hash{}
	p.seconds = nil
	if err := p.addSubject(ctx, p.subject); err != nil {
		return err
	}

	for q := (client.Query{Limit: v1.MaxLimit}); ; {
		page, err := p.cluster.Aliases(ctx, q)
		if err != nil {
			return err
		}
		for i := range page.Aliases {
			if err := p.addAlias(ctx, &page.Aliases[i].Alias); err != nil {
				return err
			}
		}
		if page.NextCursor == "" {
			return nil
		}
		q.Cursor = page.NextCursor
	}
}

// addEvent adds the claims and decisions that an event brings into the selection.
func (p *periods) addEvent(ctx context.Context, e *v1.Event) error {
	switch {
	case e.Assertion != nil:
		p.addClaim(e.Assertion)
	case e.Settlement != nil:
		p.addDecision(e.Settlement.Subject, e.Settlement.ValidUntil, e.CommittedAt)
	case e.Decision != nil && e.Decision.Approved:
		claim, err := p.get(ctx, e.Decision.Claim)
		if err != nil {
			return err
		}
		if claim != nil {
			p.addClaim(claim)
		}
	case e.Alias != nil:
		return p.addAlias(ctx, e.Alias)
	case e.Predicate != nil: // even another predicate's description may give this one a name, or give one back
		names, err := p.predicateNames(ctx, p.predicate)
		if err != nil {
			return err
		}
		if !slices.Equal(names, p.predicates) {
			return p.load(ctx)
		}
	}
	return nil
}

// addAlias adds the claims of the names that an alias joins to a selected subject.
func (p *periods) addAlias(ctx context.Context, alias *assertion.Alias) error {
	if p.follows(alias.Name) == p.follows(alias.Canonical) {
		return nil
	}
	names, err := p.subjectNames(ctx, alias.Name, nil)
	if err != nil {
		return err
	}

	for _, name := range names {
		if p.follows(name) {
			continue
		}
		p.aliases[name] = true
		if err := p.addSubject(ctx, name); err != nil {
			return err
		}
	}
	return nil
}

// addSubject adds the claims of a subject or a prefix. That includes those that do not count, since they may be restored.
func (p *periods) addSubject(ctx context.Context, subject string) error {
	for _, predicate := range p.predicates {
		q := client.Query{Subject: subject, Predicate: predicate, NoAliases: true, Limit: v1.MaxLimit,
			Lifecycles: assertion.Lifecycles(), IncludeSuperseded: true, IncludeRetracted: true}
		for claim, err := range p.cluster.All(ctx, q) {
			if err != nil {
				return err
			}
			p.addClaim(claim)
		}
	}
	return p.addDecisionsOf(ctx, subject)
}

// addDecisionsOf reads the history, because a decision may have ended while the relay was not running.
func (p *periods) addDecisionsOf(ctx context.Context, subject string) error {
	for q := (client.HistoryQuery{Query: client.Query{Subject: subject, Predicate: p.predicate, Limit: v1.MaxLimit}}); ; {
		page, err := p.cluster.DecisionHistory(ctx, q)
		if err != nil {
			return err
		}

		for i := range page.Decisions {
			d := &page.Decisions[i]
			p.addDecision(d.Subject, d.ValidUntil, d.At)
		}
		if page.NextCursor == "" {
			return nil
		}
		q.Cursor = page.NextCursor
	}
}

func (p *periods) addDecision(subject string, end, committedAt uint64) {
	if p.follows(subject) {
		p.addBound(int64(end), committedAt)
	}
}

// addBound adds a second of a record, and reports whether that is still to be posted.
func (p *periods) addBound(bound int64, committedAt uint64) bool {
	over := p.done
	if committedAt <= unixNow() { // a later commit time does not show that a period is over
		over = max(over, committedAt)
	}
	if bound <= int64(over) {
		return false
	}

	if i, found := slices.BinarySearch(p.seconds, uint64(bound)); !found {
		p.seconds = slices.Insert(p.seconds, i, uint64(bound))
	}
	return true
}

func (p *periods) addClaim(claim *v1.Assertion) {
	if !p.follows(claim.Subject) {
		return
	}

	period := (&assertion.Assertion{SourceMetadata: claim.SourceMetadata}).Qualifiers()
	for _, bound := range []*int64{period.From, period.Until} {
		if bound != nil && p.addBound(*bound, claim.CommittedAt) {
			second := uint64(*bound)
			p.claims[second] = append(p.claims[second], claim.Hash)
		}
	}
}

// get returns nil for a claim that has been erased or has expired.
func (p *periods) get(ctx context.Context, hash assertion.Hash) (*v1.Assertion, error) {
	claim, err := p.cluster.Get(ctx, hash, client.Consistency{})
	if errors.Is(err, client.Code(v1.CodeErased)) || errors.Is(err, client.Code(v1.CodeAssertionNotFound)) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	return &claim.Assertion, nil
}

// questions returns the selected questions on which a period begins or ends in a second.
func (p *periods) questions(ctx context.Context, second uint64) ([]assertion.Question, error) {
	return p.questionsOf(ctx, p.claims[second], &second)
}

// questionsOf returns the selected questions among those of some claims. They are sorted, and have the names that
// a diff of a second gives them, or those of today if knownAt is nil.
func (p *periods) questionsOf(ctx context.Context, claims []assertion.Hash, knownAt *uint64) ([]assertion.Question, error) {
	found := map[assertion.Question]bool{}
	predicates := map[string]string{}
	for _, hash := range claims {
		claim, err := p.get(ctx, hash)
		if err != nil {
			return nil, err
		}
		if claim == nil {
			continue
		}

		predicate, known := predicates[claim.Predicate]
		if !known {
			predicate, err = p.shownPredicate(ctx, claim.Predicate)
			if err != nil {
				return nil, err
			}
			predicates[claim.Predicate] = predicate
		}
		if predicate == "" {
			continue
		}

		subject, err := p.shownSubject(ctx, claim.Subject, knownAt)
		if err != nil {
			return nil, err
		}
		if subject != "" {
			found[assertion.Question{Subject: subject, Predicate: predicate}] = true
		}
	}
	return slices.SortedFunc(maps.Keys(found), assertion.Question.Compare), nil
}

// subjectNames returns all names of a subject, the main one first.
func (p *periods) subjectNames(ctx context.Context, subject string, knownAt *uint64) ([]string, error) {
	concept, err := p.cluster.Concept(ctx, subject, client.Query{KnownAt: knownAt})
	if errors.Is(err, client.Code(v1.CodeNotFound)) {
		return []string{subject}, nil
	}
	if err != nil {
		return nil, err
	}

	slices.Sort(concept.Names)
	return slices.Insert(concept.Names, 0, cmp.Or(concept.Canonical, subject)), nil
}

// shownSubject returns the main name of a subject, or else the first that is selected. It is "" if none is.
func (p *periods) shownSubject(ctx context.Context, subject string, knownAt *uint64) (string, error) {
	names, err := p.subjectNames(ctx, subject, knownAt)
	if err != nil {
		return "", err
	}

	for _, name := range names {
		if p.selects(name) {
			return name, nil
		}
	}
	return "", nil
}

// predicateNames returns all names of a predicate, the main one first.
func (p *periods) predicateNames(ctx context.Context, name string) ([]string, error) {
	if name == "" {
		return []string{name}, nil
	}
	predicate, err := p.cluster.Predicate(ctx, name, client.Consistency{})
	if err != nil {
		return nil, err
	}
	if predicate.Description == nil {
		return []string{name}, nil
	}
	return predicate.Description.Names(), nil
}

// shownPredicate returns the name under which a predicate is selected, or "".
func (p *periods) shownPredicate(ctx context.Context, name string) (string, error) {
	names, err := p.predicateNames(ctx, name)
	if err != nil {
		return "", err
	}

	switch {
	case slices.Contains(names, p.predicate):
		return p.predicate, nil
	case p.predicate == "" && !assertion.IsReserved(name):
		return names[0], nil
	}
	return "", nil
}

package find

import (
	"cmp"
	"errors"
	"math"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/lens"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/history"
)

// Columns knows which of the names in a request are predicates, and which are hops. Once all are added, it is safe for
// concurrent use.
type Columns struct {
	request FindRequest
	hops    map[string]*Hop
	// typos are the refusals that a lenient request has turned into notes.
	typos []string
}

// NewColumns returns those of a request, to which none is added yet.
func NewColumns(f FindRequest) *Columns { return &Columns{request: f, hops: map[string]*Hop{}} }

// Hop returns the hop that a name stands for, or nil if it is a predicate.
func (c *Columns) Hop(name string) *Hop { return c.hops[name] }

// OnRow returns the predicate that a column reads of the row's own subject.
func (c *Columns) OnRow(name string) string {
	if hop := c.hops[name]; hop != nil {
		return hop.Reference
	}
	return name
}

// Predicates returns those that a column reads.
func (c *Columns) Predicates(name string) []string {
	if hop := c.hops[name]; hop != nil {
		return []string{hop.Reference, hop.Predicate}
	}
	return []string{name}
}

// Schema returns the schema of a column's values, or nil.
func (c *Columns) Schema(r query.Reader, name string) (*assertion.Schema, error) {
	if hop := c.hops[name]; hop != nil {
		name = hop.Predicate
	}

	_, schema, err := r.PredicateNames(name)
	return schema, err
}

// Typos returns a note for each name that a request without Lenient would have been refused for.
func (c *Columns) Typos() []string { return c.typos }

// Add reads the name of a column that is shown or sorted by. A misspelt one gives an empty column, which can be seen, so
// Add refuses only what looks like a hop and is none.
func (c *Columns) Add(r query.Reader, param, name string) error {
	if !strings.Contains(name, hopMark) {
		return nil
	}

	last, inUse, err := c.read(r, name)
	if inUse || err != nil {
		return err
	}
	return c.refuse(param, refuseFalseHop(r, last))
}

// AddChecked is Add for a column that selects or groups rows. It also refuses a misspelt one, and reports whether it is in use.
func (c *Columns) AddChecked(r query.Reader, param, name string) (inUse bool, _ error) {
	return c.addClause(r, param, clause{Predicate: name})
}

func (c *Columns) addClause(r query.Reader, param string, written clause) (inUse bool, err error) {
	written.Predicate, inUse, err = c.read(r, written.Predicate)
	if inUse || err != nil {
		return inUse, err
	}

	refusal := refuseMisspelt(r, written)
	if refusal == nil {
		refusal = refuseFalseHop(r, written.Predicate)
	}
	if refusal == nil {
		refusal = refuseMisspeltReference(r, written.Predicate)
	}
	return false, c.refuse(param, refusal)
}

// refuse passes on the result of a check for typing errors, unless the request wants a note in place of a refusal.
func (c *Columns) refuse(param string, err error) error {
	refusal, ok := errors.AsType[*fault.Error](err)
	if !ok || refusal.Field != "where" {
		return err
	}

	if c.request.Lenient {
		c.typos = query.Union(c.typos, []string{refusal.Detail})
		return nil
	}
	refusal.Field, refusal.Fix = param, refusal.Fix+"; or go on without it, with strict=false"
	return refusal
}

// read finds out whether a name is a hop. It returns the predicate that gives the column its values.
func (c *Columns) read(r query.Reader, name string) (predicate string, inUse bool, err error) {
	if c.hops[name] == nil {
		hop, err := readHop(r, c.request.Ask, name)
		if err != nil {
			return "", false, err
		}
		if hop != nil {
			c.hops[name] = hop
		}
	}

	if hop := c.hops[name]; hop != nil {
		name = hop.Predicate
		if c.request.OnHop != nil {
			c.request.OnHop()
		}
	}

	inUse, err = isInUse(r, name)
	return name, inUse, err
}

// ToTest resolves a column of a subject that selects or sorts.
func (c *Columns) ToTest(r query.Reader, subject, name string) (Tested, error) {
	if hop := c.hops[name]; hop != nil {
		return hop.toTest(r, c.request.About(subject, hop.Reference), c.request.Lens)
	}
	return ToTest(r, c.request.About(subject, name), c.request.Lens)
}

// WantSince makes since set the time of a subject's cell. That of a hop depends on every name that is tried as a target,
// since the cell has also changed when one of them lost its answer.
func (c *Columns) WantSince(r query.Reader, since *history.Since, held *v1.Held, subject, name string) error {
	hop := c.hops[name]
	if hop == nil {
		since.Want(held, assertion.Question{Subject: subject, Predicate: name})
		return nil
	}

	var targets []assertion.Question
	noting := func(a query.Ask, l lens.Lens) (query.QuestionInput, *lens.Resolution, error) {
		targets = append(targets, assertion.Question{Subject: a.Filter.Subject, Predicate: a.Filter.Predicate})
		return r.ResolveValues(a, l)
	}
	if _, err := hop.Reach(r, c.request.Ask, c.request.Lens, noting, subject); err != nil {
		return err
	}

	since.WantHop(held, assertion.Question{Subject: subject, Predicate: hop.Reference}, targets)
	return r.Step()
}

// hasClaimsUnder reports whether a predicate has a claim on an entity with the prefix of an Ask, whatever its other filters.
func hasClaimsUnder(r query.Reader, a query.Ask, predicate string) (found bool, _ error) {
	names, _, err := r.PredicateNames(predicate)
	if err != nil {
		return false, err
	}

	for _, name := range names {
		var failed error
		_, err := r.Walk(query.Under("", name), math.MaxInt, func(claim *assertion.Claim) bool {
			found, failed = hasNameUnder(r, a, claim.Subject)
			return !found && failed == nil
		})
		if err := cmp.Or(err, failed); found || err != nil {
			return found, err
		}
	}
	return false, nil
}

// hasNameUnder reports whether the reader sees a subject, and one of its names has the prefix of an Ask.
func hasNameUnder(r query.Reader, a query.Ask, subject string) (bool, error) {
	inPrefix := func(name string) bool { return strings.HasPrefix(name, a.Filter.Subject) }
	if !r.Sees(subject) || inPrefix(subject) {
		return r.Sees(subject), nil
	}

	names, _, err := r.SubjectNames(a.About(subject, ""))
	return slices.ContainsFunc(names, inPrefix), err
}

// withJoinedClaims returns a filter for all claims on the entities with the prefix of an Ask. It is that of the reader's
// whole scope if some of them have an alias without the prefix, as the rows of matched records do.
func withJoinedClaims(r query.Reader, a query.Ask) (assertion.Filter, error) {
	if !a.Aliases || a.Filter.Subject == r.Scope {
		return a.Filter, nil
	}

	joined, err := r.View.AliasedOutside(a.Filter.Subject)
	if len(joined) > 0 {
		a = inWholeScope(r, a)
	}
	return a.Filter, err
}

// inWholeScope returns an Ask for all subjects that the reader sees.
func inWholeScope(r query.Reader, a query.Ask) query.Ask {
	a.Filter.Subject, a.Filter.SubjectPrefix = r.Scope, r.Scope != ""
	return a
}

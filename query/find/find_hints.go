package find

import (
	"fmt"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/load/paging"
	"github.com/stemedb/stemedb/internal/text/display"
	"github.com/stemedb/stemedb/internal/text/spelling"
	"github.com/stemedb/stemedb/lens"
	"github.com/stemedb/stemedb/query"
)

// maxNoted bounds the subjects or values that a note quotes.
const maxNoted = 3

// maxHintBytes bounds a value that a hint quotes.
const maxHintBytes = 200

func quoteSome(names []string) string {
	return nameSample{paging.First(names, maxNoted), len(names)}.String()
}

// nameSample counts names for a note, and keeps the few that it quotes.
type nameSample struct {
	first []string
	count int
}

func (s *nameSample) add(name string) {
	s.first, s.count = paging.First(query.SortedSet(append(s.first, name)), maxNoted), s.count+1
}

func (s nameSample) String() string {
	if s.count <= len(s.first) {
		return query.QuoteAll(s.first)
	}
	return fmt.Sprintf("%s and %d more", query.QuoteAll(s.first), s.count-len(s.first))
}

// outweighedSubjects are those on which only a value that is not the answer meets a condition.
type outweighedSubjects struct {
	nameSample
	// byRival says that on one of them the value has lost to another claim, and not to a decision.
	byRival bool
}

func outweighedNote(c *Condition, subjects outweighedSubjects) string {
	note := fmt.Sprintf("%s is claimed for %s, but is not the answer", c.clause, subjects.nameSample)
	rules := lens.Rules{Description: c.description}
	switch {
	case !c.isEquality():
	case query.ShowsUnknown(&rules, assertion.Text(c.operand)):
		note += fmt.Sprintf("; %q says that a source does not know, so no subject has it as a value", c.operand)
	case c.description == nil && subjects.byRival:
		note += fmt.Sprintf("; if %s can have several values, describe it with values=many", c.Predicate)
	}
	return note
}

// addHints explains what a find may have missed: unknown predicates, misspelt values, and
// values that cannot be compared.
func addHints(r query.Reader, s *Selection, columns []string, out *v1.FindResponse) error {
	for _, column := range columns {
		if answersAny(out.Matches, column) {
			continue
		}
		if err := addColumnHints(r, s, column, out); err != nil {
			return err
		}
	}

	for _, c := range s.Conditions {
		if !c.negated && (c.isOrdering() || c.isEquality() && out.Total == 0) {
			if err := addValueHints(r, s.askFor(r, c).Filter, c, out); err != nil {
				return err
			}
		}
	}
	return nil
}

// addColumnHints names those predicates of a column that have no claims, and suggests similar columns.
func addColumnHints(r query.Reader, s *Selection, column string, out *v1.FindResponse) error {
	a, predicate, reference := s.request.Ask, column, ""
	if hop := s.Hop(column); hop != nil {
		a, predicate, reference = query.Ask{Filter: query.Under(r.Scope, hop.Reference)}, hop.Predicate, hop.Reference+hopMark
		if _, err := noteIfUnused(r, a, out); err != nil {
			return err
		}
	}

	a.Filter.Predicate = predicate
	unused, err := noteIfUnused(r, a, out)
	if !unused || err != nil {
		return err
	}

	suggestions, err := r.Suggest(a)
	if err != nil {
		return err
	}
	tested := slices.IndexFunc(s.Conditions, func(c *Condition) bool { return c.Predicate == column })
	for _, similar := range suggestions {
		if similar.Subject == "" {
			similar.Predicate = reference + similar.Predicate
		}
		if tested >= 0 && similar.Subject == "" {
			corrected := s.Conditions[tested].clause
			corrected.Predicate = similar.Predicate
			similar.Where = corrected.String()
		}
		out.DidYouMean = append(out.DidYouMean, similar)
	}
	return nil
}

// noteIfUnused adds a note if the predicate of an Ask has no claims, and reports whether it did.
func noteIfUnused(r query.Reader, a query.Ask, out *v1.FindResponse) (bool, error) {
	inUse, err := r.HasClaims(a)
	if inUse || err != nil {
		return false, err
	}

	out.Notes = append(out.Notes, fmt.Sprintf("found no claim with the predicate %q%s", a.Filter.Predicate, withinScope(r)))
	return true, nil
}

// UnusedNote says that a column of a table has a predicate without claims. It reads the same whether or not the predicate
// has claims outside the reader's scope.
func UnusedNote(r query.Reader, predicate string) string {
	note := fmt.Sprintf("no claim with the predicate %.80q was found%s; check its spelling", predicate, withinScope(r))
	if r.Scope != "" {
		note += ", or whether its subjects lie outside that scope"
	}
	return note
}

// withinScope follows the statement that nothing was found. It is empty for a reader of all subjects.
func withinScope(r query.Reader) string {
	if r.Scope == "" {
		return ""
	}
	return fmt.Sprintf(" within the API key's scope %.80q", r.Scope)
}

func answersAny(matches []v1.FindMatch, predicate string) bool {
	return slices.ContainsFunc(matches, func(m v1.FindMatch) bool {
		return slices.ContainsFunc(m.Answers, func(a v1.Answer) bool { return a.Predicate == predicate })
	})
}

// addValueHints looks at a sample of the claims on a condition's predicate.
func addValueHints(r query.Reader, f assertion.Filter, c *Condition, out *v1.FindResponse) error {
	var texts []string // the values that share no scale with the operand
	accepted := false
	for _, f.Predicate = range c.predicates {
		_, err := r.Walk(f, query.ShortScan, func(claim *assertion.Claim) bool {
			accepted = accepted || c.accepts(claim.Object)
			if c.skips(claim.Object) && len(claim.Findings) == 0 && len(display.Value(claim.Object)) <= maxHintBytes {
				texts = append(texts, strings.TrimPrefix(display.Value(claim.Object), referenceMark))
			}
			return true
		})
		if err != nil {
			return err
		}
	}
	texts = query.SortedSet(texts)
	switch {
	case len(texts) == 0:
	case c.isOrdering():
		out.Notes = append(out.Notes, fmt.Sprintf("%s skips values that it cannot compare, such as %s; check the predicate's type and unit",
			c.clause, query.QuoteAll(paging.First(texts, maxNoted))))
	case !accepted:
		var near []string
		if len(c.items) == 0 {
			near = spelling.Nearest(c.operand, texts)
		}
		for _, text := range paging.First(near, query.MaxSuggestions) {
			out.DidYouMean = append(out.DidYouMean, v1.Suggestion{Predicate: c.Predicate, Where: c.Predicate + c.operator + text})
		}
		if len(near) == 0 {
			out.Notes = append(out.Notes, fmt.Sprintf("%s has values such as %s", c.Predicate, query.QuoteAll(paging.First(texts, maxNoted))))
		}
	}
	return nil
}

// skips reports whether a value shares no scale with the operand. A comparison passes over it without failing.
func (c *Condition) skips(value assertion.ObjectValue) bool {
	if c.isOrdering() {
		return c.compare(value).doubt == incomparable
	}
	return !slices.ContainsFunc(c.bounds, func(bound scaleBound) bool { return bound.scale.Read(value).Comparable(bound.Reading) })
}

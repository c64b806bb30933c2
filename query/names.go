package query

import (
	"slices"
	"strings"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/spelling"
)

const (
	// shortScan bounds the claims read by a scan that a request may repeat many times.
	shortScan = 1000
	// maxNames bounds the subjects or predicates in a list that is computed in full.
	maxNames = 10_000
)

// sees reports whether a subject is in the scope of the reader's key.
func (r Reader) sees(subject string) bool { return strings.HasPrefix(subject, r.scope) }

// walk visits the claims that f selects until visit returns false, and reports whether it
// saw them all. It reads at most scan claims per index, and may visit a claim twice.
func (r Reader) walk(f assertion.Filter, scan int, visit func(*assertion.Claim) bool) (complete bool, err error) {
	if err := r.ctx.Err(); err != nil {
		return false, err
	}
	wanted, prefix := true, f.Subject
	inPrefix := func(claim *assertion.Claim) bool {
		wanted = !strings.HasPrefix(claim.Subject, prefix) || visit(claim)
		return wanted
	}
	complete, err = r.view.Walk(f, scan, inPrefix)
	if complete || err != nil || !wanted || !f.SubjectPrefix || f.Predicate == "" {
		return complete, err
	}
	// The prefix has too many claims, but the predicate may have few.
	f.Subject, f.SubjectPrefix = "", false
	return r.view.Walk(f, scan, inPrefix)
}

// claimsInScope returns up to most claims of the reader's scope that a filter without a subject
// selects, and whether there may be more.
func (r Reader) claimsInScope(f assertion.Filter, most int) (claims []*assertion.Claim, truncated bool, _ error) {
	complete, err := r.view.Walk(f, v1.MaxScannedClaims, func(c *assertion.Claim) bool {
		if r.sees(c.Subject) {
			claims = append(claims, c)
		}
		return len(claims) <= most
	})
	if !complete && err == nil && len(claims) <= most && r.scope != "" { // the scope may have fewer claims
		f.Subject, f.SubjectPrefix = r.scope, true
		if own, _, cut, err := r.view.Claims(f, most, v1.MaxScannedClaims); !cut || len(own) > len(claims) || err != nil {
			return own, cut, err
		}
	}
	return firstN(claims, most), !complete, err
}

// exists reports whether a short scan finds a claim that f selects.
func (r Reader) exists(f assertion.Filter) (found bool, err error) {
	_, err = r.walk(f, shortScan, func(*assertion.Claim) bool {
		found = true
		return false
	})
	return found, err
}

// hasClaims is exists under every name of the subject and of the predicate.
func (r Reader) hasClaims(a Ask) (bool, error) {
	a.Aliases = a.Aliases && a.Filter.Subject != "" && !a.Filter.SubjectPrefix
	subjects, _, err := r.entity(a)
	if err != nil {
		return false, err
	}
	predicates, _, err := r.predicateNames(a.Filter.Predicate)
	if err != nil {
		return false, err
	}
	return r.existsUnder(a.Filter, subjects, predicates)
}

func (r Reader) existsUnder(f assertion.Filter, subjects, predicates []string) (bool, error) {
	for _, f.Subject = range subjects {
		for _, f.Predicate = range predicates {
			if found, err := r.exists(f); found || err != nil {
				return found, err
			}
		}
	}
	return false, nil
}

// predicateNames returns all names of a predicate, the main one first, and its description
// if it has one.
func (r Reader) predicateNames(name string) ([]string, *assertion.Predicate, error) {
	described, err := r.view.Predicate(name)
	if err != nil || described == nil {
		return []string{name}, nil, err
	}
	return described.Entry.Names(), described.Entry, nil
}

// mainPredicates replaces names of predicates by their main names, and returns each once, sorted.
func (r Reader) mainPredicates(names []string) ([]string, error) {
	for i, name := range names {
		joined, _, err := r.predicateNames(name)
		if err != nil {
			return nil, err
		}
		names[i] = joined[0]
	}
	return sortedSet(names), nil
}

// statedPredicates returns, sorted, the predicates that any claim has under a name of the
// subject. The claims may be hidden. complete is false if there are more than maxNames.
func (r Reader) statedPredicates(a Ask) (predicates []string, complete bool, err error) {
	subjects, _, err := r.entity(a)
	if err != nil {
		return nil, false, err
	}
	for _, subject := range subjects {
		stated, err := r.view.StatedPredicates(subject, maxNames+1-len(predicates))
		if err != nil {
			return nil, false, err
		}
		predicates = append(predicates, stated...)
	}
	complete = len(predicates) <= maxNames
	return sortedSet(slices.DeleteFunc(predicates, assertion.IsPassage)), complete, nil
}

// sortedSet sorts names in place and drops repetitions.
func sortedSet(names []string) []string {
	slices.Sort(names)
	return slices.Compact(names)
}

// keep returns the first most names that pass a test.
func keep[Name any](names []Name, most int, test func(Name) (bool, error)) (kept []Name, err error) {
	for _, name := range names {
		if len(kept) == most {
			break
		}
		ok, err := test(name)
		if err != nil {
			return nil, err
		}
		if ok {
			kept = append(kept, name)
		}
	}
	return kept, nil
}

// nameField is the subject or the predicate of claims.
type nameField struct {
	label     string
	of        func(*assertion.Assertion) string
	spellings func(View, ...string) (map[string][]string, error)
	// claims selects the claims with a name, within a subject prefix.
	claims func(prefix, name string) (f assertion.Filter, inPrefix bool)
	// joined returns the names that are read together with one, the main one first.
	joined func(r Reader, name string) ([]string, error)
	// declared reports whether an alias or a description has the name.
	declared func(r Reader, name string) (bool, error)
	// same is equal for the names that tools treat as one, within a subject prefix.
	same func(name, prefix string) string
}

var subjectField = nameField{
	label:     "subject",
	of:        func(a *assertion.Assertion) string { return a.Subject },
	spellings: View.SubjectSpellings,
	claims: func(prefix, name string) (assertion.Filter, bool) {
		return assertion.Filter{Subject: name}, strings.HasPrefix(name, prefix)
	},
	joined: func(r Reader, name string) ([]string, error) {
		names, joins, err := r.entity(Ask{Aliases: true}.about(name, ""))
		if err != nil {
			return nil, err
		}
		slices.Sort(names)
		return union([]string{canonicalName(names, joins)}, names), nil
	},
	declared: func(r Reader, name string) (bool, error) {
		names, _, err := r.entity(Ask{Aliases: true}.about(name, ""))
		return len(names) > 1, err
	},
	same: spelling.SameSubject,
}

var predicateField = nameField{
	label:     "predicate",
	of:        func(a *assertion.Assertion) string { return a.Predicate },
	spellings: View.PredicateSpellings,
	claims:    func(prefix, name string) (assertion.Filter, bool) { return Under(prefix, name), true },
	joined: func(r Reader, name string) ([]string, error) {
		names, _, err := r.predicateNames(name)
		return names, err
	},
	declared: func(r Reader, name string) (bool, error) {
		_, description, err := r.predicateNames(name)
		return description != nil, err
	},
	same: func(name, _ string) string { return spelling.Same(name) },
}

// union appends what is not there yet.
func union(all, more []string) []string {
	seen := make(map[string]bool, len(all))
	for _, s := range all {
		seen[s] = true
	}
	for _, s := range more {
		if !seen[s] {
			all = append(all, s)
		}
	}
	return all
}

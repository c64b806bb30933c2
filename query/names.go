package query

import (
	"cmp"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/load/paging"
	"github.com/stemedb/stemedb/internal/text/spelling"
)

const (
	// ShortScan bounds the claims read by a scan that a request may repeat many times.
	ShortScan = 1000
	// MaxNames bounds the subjects or predicates in a list that is computed in full.
	MaxNames = 10_000
)

// Sees reports whether a subject is in the scope of the reader's key.
func (r Reader) Sees(subject string) bool { return strings.HasPrefix(subject, r.Scope) }

// Walk visits the claims that f selects until visit returns false, and reports whether it
// saw them all. It reads at most scan claims per index, and may visit a claim twice.
func (r Reader) Walk(f assertion.Filter, scan int, visit func(*assertion.Claim) bool) (complete bool, err error) {
	ended := r.Step()
	if ended != nil {
		return false, ended
	}
	defer func() { err = cmp.Or(err, ended) }()
	wanted, prefix, visited := true, f.Subject, 0
	inPrefix := func(claim *assertion.Claim) bool {
		visited++
		if visited%claimsPerStep == 0 {
			ended = r.Meter.Step(r.Ctx)
		}
		wanted = ended == nil && (!strings.HasPrefix(claim.Subject, prefix) || visit(claim))
		return wanted
	}
	complete, err = r.View.Walk(f, scan, inPrefix)
	if complete || err != nil || !wanted || !f.SubjectPrefix || f.Predicate == "" {
		return complete, err
	}
	// The prefix has too many claims, but the predicate may have few.
	f.Subject, f.SubjectPrefix = "", false
	return r.View.Walk(f, scan, inPrefix)
}

// ClaimsInScope returns up to most claims of the reader's scope that a filter without a subject
// selects, and whether there may be more.
func (r Reader) ClaimsInScope(f assertion.Filter, most int) (claims []*assertion.Claim, truncated bool, _ error) {
	complete, err := r.View.Walk(f, v1.MaxScannedClaims, func(c *assertion.Claim) bool {
		if r.Sees(c.Subject) {
			claims = append(claims, c)
		}
		return len(claims) <= most
	})
	if !complete && err == nil && len(claims) <= most && r.Scope != "" { // the scope may have fewer claims
		f.Subject, f.SubjectPrefix = r.Scope, true
		if own, _, cut, err := r.View.Claims(f, most, v1.MaxScannedClaims); !cut || len(own) > len(claims) || err != nil {
			return own, cut, err
		}
	}
	return paging.First(claims, most), !complete, err
}

// Exists reports whether a short scan finds a claim that f selects.
func (r Reader) Exists(f assertion.Filter) (found bool, err error) {
	_, err = r.Walk(f, ShortScan, func(*assertion.Claim) bool {
		found = true
		return false
	})
	return found, err
}

// HasClaims is exists under every name of the subject and of the predicate.
func (r Reader) HasClaims(a Ask) (bool, error) {
	a.Aliases = a.Aliases && a.Filter.Subject != "" && !a.Filter.SubjectPrefix
	subjects, _, err := r.SubjectNames(a)
	if err != nil {
		return false, err
	}
	predicates, _, err := r.PredicateNames(a.Filter.Predicate)
	if err != nil {
		return false, err
	}
	return r.existsUnder(a.Filter, subjects, predicates)
}

func (r Reader) existsUnder(f assertion.Filter, subjects, predicates []string) (bool, error) {
	for _, f.Subject = range subjects {
		for _, f.Predicate = range predicates {
			if found, err := r.Exists(f); found || err != nil {
				return found, err
			}
		}
	}
	return false, nil
}

// PredicateNames returns all names of a predicate, the main one first, and its description
// if it has one.
func (r Reader) PredicateNames(name string) ([]string, *assertion.Schema, error) {
	described, err := r.View.Predicate(name)
	if err != nil || described == nil {
		return []string{name}, nil, err
	}
	return described.Entry.Names(), described.Entry, nil
}

// MainNames returns a function that maps all names of an entity to the same one.
func (r Reader) MainNames(a Ask) (func(string) (string, error), error) {
	aliased, err := r.View.HasAliases()
	return func(name string) (string, error) {
		if !aliased || !a.Aliases {
			return name, nil
		}
		names, err := SubjectField.Joined(r, name)
		if err != nil {
			return "", err
		}
		return names[0], nil
	}, err
}

// MainPredicates replaces names of predicates by their main names, and returns each once, sorted.
func (r Reader) MainPredicates(names []string) ([]string, error) {
	for i, name := range names {
		joined, _, err := r.PredicateNames(name)
		if err != nil {
			return nil, err
		}
		names[i] = joined[0]
	}
	return SortedSet(names), nil
}

// StatedPredicates returns, sorted, the predicates that any claim has under a name of the
// subject. The claims may be hidden. complete is false if there are more than MaxNames.
func (r Reader) StatedPredicates(a Ask) (predicates []string, complete bool, err error) {
	subjects, _, err := r.SubjectNames(a)
	if err != nil {
		return nil, false, err
	}
	for _, subject := range subjects {
		stated, err := r.View.StatedPredicates(subject, MaxNames+1-len(predicates))
		if err != nil {
			return nil, false, err
		}
		if predicates == nil {
			predicates = stated
		} else {
			predicates = append(predicates, stated...)
		}
	}
	complete = len(predicates) <= MaxNames
	return SortedSet(slices.DeleteFunc(predicates, assertion.IsReserved)), complete, nil
}

// SettledPredicates returns the main names of the predicates on which an entity has a decision.
// That answers a question even if no claim does.
func (r Reader) SettledPredicates(a Ask) (predicates []string, err error) {
	subjects, _, err := r.SubjectNames(a)
	if err != nil {
		return nil, err
	}
	for _, subject := range subjects {
		ever, err := r.View.HasSettlements(subject)
		if err != nil {
			return nil, err
		}
		for after := (assertion.Question{Subject: subject}); ever && len(predicates) < MaxNames; {
			next, err := r.View.Settlements(subject+"\x00", after, Until(a.Filter.AsOf), 1)
			if err != nil {
				return nil, err
			}
			if len(next) == 0 {
				break
			}
			after.Predicate = next[0].Entry.Predicate
			names, described, err := r.PredicateNames(after.Predicate)
			if err != nil {
				return nil, err
			}
			ended, err := r.hasEnded(&next[0], a, subjects, described)
			if err != nil {
				return nil, err
			}
			if !ended && !assertion.IsMatching(after.Predicate) {
				predicates = append(predicates, names[0])
			}
		}
	}
	return predicates, nil
}

// SortedSet sorts names in place and drops repetitions.
func SortedSet(names []string) []string {
	slices.Sort(names)
	return slices.Compact(names)
}

// NameField is the subject or the predicate of claims.
type NameField struct {
	Label     string
	of        func(*assertion.Assertion) string
	Spellings func(View, ...string) (map[string][]string, error)
	// Claims selects the claims with a name, within a subject prefix.
	Claims func(prefix, name string) (f assertion.Filter, inPrefix bool)
	// Joined returns the names that are read together with one, the main one first.
	Joined func(r Reader, name string) ([]string, error)
	// declared reports whether an alias or a description has the name.
	declared func(r Reader, name string) (bool, error)
	// same is equal for the names that tools treat as one, within a subject prefix.
	same func(name, prefix string) string
}

var SubjectField = NameField{
	Label:     "subject",
	of:        func(a *assertion.Assertion) string { return a.Subject },
	Spellings: View.SubjectSpellings,
	Claims: func(prefix, name string) (assertion.Filter, bool) {
		return assertion.Filter{Subject: name}, strings.HasPrefix(name, prefix)
	},
	Joined: func(r Reader, name string) ([]string, error) {
		names, joins, err := r.SubjectNames(Ask{Aliases: true}.About(name, ""))
		if err != nil || len(joins) == 0 {
			return names, err
		}
		slices.Sort(names)
		return Union([]string{CanonicalName(names, joins)}, names), nil
	},
	declared: func(r Reader, name string) (bool, error) {
		names, _, err := r.SubjectNames(Ask{Aliases: true}.About(name, ""))
		return len(names) > 1, err
	},
	same: spelling.SameSubject,
}

var PredicateField = NameField{
	Label:     "predicate",
	of:        func(a *assertion.Assertion) string { return a.Predicate },
	Spellings: View.PredicateSpellings,
	Claims:    func(prefix, name string) (assertion.Filter, bool) { return Under(prefix, name), true },
	Joined: func(r Reader, name string) ([]string, error) {
		names, _, err := r.PredicateNames(name)
		return names, err
	},
	declared: func(r Reader, name string) (bool, error) {
		_, description, err := r.PredicateNames(name)
		return description != nil, err
	},
	same: func(name, _ string) string { return spelling.Same(name) },
}

// Union appends what is not there yet.
func Union(all, more []string) []string {
	seen := make(map[string]bool, len(all))
	for _, s := range all {
		seen[s] = true
	}
	for _, s := range more {
		if !seen[s] {
			all, seen[s] = append(all, s), true
		}
	}
	return all
}

// SubjectsInUse is View.Subjects without the reserved subjects.
func (r Reader) SubjectsInUse(begin, cursor string, limit int) (subjects []string, next string, _ error) {
	for batch := limit; ; batch = max(limit, min(2*batch, v1.MaxLimit)) {
		read, next, err := r.View.Subjects(begin, cursor, batch)
		err = cmp.Or(err, r.Step())
		if err != nil {
			return nil, "", err
		}
		for i, subject := range read {
			if assertion.IsReservedSubject(subject) {
				continue
			}
			if len(subjects) == limit { // the page ends before this one
				if i > 0 {
					_, cursor, err = r.View.Subjects(begin, cursor, i)
				}
				return subjects, cursor, err
			}
			subjects = append(subjects, subject)
		}
		if next == "" || len(subjects) == limit || len(read) < batch {
			return subjects, next, nil
		}
		cursor = next
	}
}

// PredicatesInUse is View.PredicateNames without the reserved predicates.
func (r Reader) PredicatesInUse(after string, limit int) ([]string, error) {
	for read := limit + 1; ; read++ { // there are only a few reserved ones
		names, err := r.View.PredicateNames(after, read)
		last := len(names) < read
		names = slices.DeleteFunc(names, assertion.IsReserved)
		if last || len(names) >= limit || err != nil {
			return paging.First(names, limit), err
		}
	}
}

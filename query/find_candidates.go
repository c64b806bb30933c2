package query

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
)

// maxClaimed bounds the questions that are collected for one condition.
const maxClaimed = 20_000

// claimed are questions on which some claim may meet a condition. Only resolving them
// shows whether the answer does.
type claimed struct {
	questions map[assertion.Question]bool
	// complete says that no other question can meet the condition.
	complete bool
	// final says that a long scan would not find a better set.
	final bool
}

// scanClaimed reads up to scan claims per name of the predicate.
func (r Reader) scanClaimed(f assertion.Filter, c *condition, scan int) (claimed, error) {
	out := claimed{questions: map[assertion.Question]bool{}, complete: true}
	f.Timed = true // a claim that holds for a time may have been made later
	for _, f.Predicate = range c.predicates {
		complete, err := r.walk(f, scan, func(claim *assertion.Claim) bool {
			if c.accepts(claim.Object) {
				out.questions[assertion.Question{Subject: claim.Subject, Predicate: claim.Predicate}] = true
			}
			return len(out.questions) <= maxClaimed
		})
		if err != nil {
			return out, err
		}
		out.complete = out.complete && complete
	}
	// A decision may have a value that no claim has.
	decisions, err := r.view.Settlements(assertion.Question{Subject: f.Subject}, until(f.AsOf), scan)
	for _, decision := range decisions {
		d := decision.Entry
		if !strings.HasPrefix(d.Subject, f.Subject) {
			return out, err
		}
		if c.concerns(d.Predicate) && c.accepts(*d.Value) {
			out.questions[assertion.Question{Subject: d.Subject, Predicate: d.Predicate}] = true
		}
	}
	out.complete = out.complete && len(decisions) < scan
	return out, err
}

// lookUpClaimed tries the cheap ways: a short scan, then the search index.
func (r Reader) lookUpClaimed(f assertion.Filter, c *condition) (claimed, error) {
	found, err := r.scanClaimed(f, c, shortScan)
	if found.final = found.complete; err == nil && !found.complete {
		err = r.addIndexed(f, c, &found)
	}
	return found, err
}

// scanAllClaimed is the last resort, a long scan.
func (r Reader) scanAllClaimed(f assertion.Filter, c *condition) (claimed, error) {
	return r.scanClaimed(f, c, v1.MaxScannedClaims)
}

// candidates returns the subjects to resolve for conditions, one name per entity and at
// most v1.MaxFindCandidates, and whether no other subject can match.
func (r Reader) candidates(a Ask, conditions []*condition) (subjects []string, complete bool, err error) {
	// Resolving this many costs less than narrowing them by another condition.
	const fewEnough = 100
	mainName, err := r.mainNames(a)
	if err != nil {
		return nil, false, err
	}
	unseen, err := r.aliasedOutside(a)
	if err != nil {
		return nil, false, err
	}
	// hits counts for each subject the lookups that found it.
	hits, final := map[string]int{}, map[*condition]bool{}
	for _, lookUp := range []func(assertion.Filter, *condition) (claimed, error){r.lookUpClaimed, r.scanAllClaimed} {
		for _, c := range conditions {
			if final[c] || complete && len(hits) <= fewEnough {
				continue
			}
			found, err := lookUp(a.Filter, c)
			if err != nil {
				return nil, false, err
			}
			final[c] = found.final
			maps.Copy(found.questions, unseen)
			entities := map[string]bool{}
			for question := range found.questions {
				name, err := mainName(question.Subject)
				if err != nil {
					return nil, false, err
				}
				entities[name] = true
			}
			for name := range entities {
				if !complete || hits[name] > 0 {
					hits[name]++
				}
			}
			if found.complete {
				complete = true
				maps.DeleteFunc(hits, func(name string, _ int) bool { return !entities[name] })
			}
		}
		if complete && len(hits) <= v1.MaxFindCandidates {
			break
		}
	}
	subjects = slices.SortedFunc(maps.Keys(hits), func(x, y string) int { return cmp.Or(hits[y]-hits[x], cmp.Compare(x, y)) })
	return firstN(subjects, v1.MaxFindCandidates), complete && len(subjects) <= v1.MaxFindCandidates, nil
}

// aliasedOutside returns the subjects with the prefix of a that have an alias without it. A
// lookup by prefix misses some of their claims, so they are always candidates.
func (r Reader) aliasedOutside(a Ask) (map[assertion.Question]bool, error) {
	prefix := a.Filter.Subject
	if !a.Aliases || prefix == r.scope {
		return nil, nil
	}
	aliases, err := r.view.AliasPage(nil, math.MaxInt)
	subjects := map[assertion.Question]bool{}
	for _, alias := range aliases {
		inside, outside := alias.Entry.Name, alias.Entry.Canonical
		if strings.HasPrefix(outside, prefix) {
			inside, outside = outside, inside
		}
		if strings.HasPrefix(inside, prefix) && !strings.HasPrefix(outside, prefix) {
			subjects[assertion.Question{Subject: inside}] = true
		}
	}
	return subjects, err
}

// mainNames returns a function that maps all names of an entity to the same one.
func (r Reader) mainNames(a Ask) (func(string) (string, error), error) {
	aliased, err := r.view.HasAliases()
	return func(name string) (string, error) {
		if !aliased || !a.Aliases {
			return name, nil
		}
		names, err := subjectField.joined(r, name)
		if err != nil {
			return "", err
		}
		return names[0], nil
	}, err
}

package find

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"

	"github.com/zeebo/blake3"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/load/demand"
	"github.com/stemedb/stemedb/query"
)

// maxClaimed bounds the questions that are collected for one condition.
const maxClaimed = 20_000

// maxCandidates bounds the subjects that one request remembers having tested, at 16 bytes each.
const maxCandidates = 1_000_000

var errTooManyCandidates = fmt.Errorf("one request tests at most %d subjects", maxCandidates)

// candidateQuestions are questions on which some claim may meet a condition. Only resolving them
// shows whether the answer does.
type candidateQuestions struct {
	questions map[assertion.Question]bool
	// complete says that no other question can meet the condition.
	complete bool
	// final says that a long scan would not find a better set.
	final bool
}

// walkClaimed visits the questions on which a claim or a decision meets a condition, some of them
// several times, until visit returns false. It reads up to scan claims per name of the predicate and
// as many decisions, and reports whether it reached the end.
func walkClaimed(r query.Reader, f assertion.Filter, c *Condition, scan int, visit func(assertion.Question) bool) (complete bool, err error) {
	return walkValues(r, f, c, scan, func(q assertion.Question, value assertion.ObjectValue) bool { return !c.mayDecide(value) || visit(q) })
}

// walkValues is walkClaimed for every value on the predicate of a condition.
func walkValues(r query.Reader, f assertion.Filter, c *Condition, scan int, visit func(assertion.Question, assertion.ObjectValue) bool) (complete bool, err error) {
	complete, wanted := true, true
	offer := func(subject, predicate string, value assertion.ObjectValue) bool {
		wanted = r.Ctx.Err() == nil && (!c.concerns(predicate) || visit(assertion.Question{Subject: subject, Predicate: predicate}, value))
		return wanted
	}
	f.Timed = true // a claim that holds for a time may have been made later
	for _, f.Predicate = range c.predicates {
		all, err := r.Walk(f, scan, func(claim *assertion.Claim) bool { return offer(claim.Subject, claim.Predicate, claim.Object) })
		if err != nil || !wanted {
			return false, cmp.Or(err, r.Ctx.Err())
		}
		complete = complete && all
	}
	// A decision may have a value that no claim has.
	for after := (assertion.Question{}); scan > 0; scan -= query.ShortScan {
		decisions, err := r.View.Settlements(f.Subject, after, query.Until(f.AsOf), query.ShortScan)
		for _, decision := range decisions {
			d := decision.Entry
			after = assertion.Question{Subject: d.Subject, Predicate: d.Predicate}
			for _, decided := range d.Standing() {
				if !offer(d.Subject, d.Predicate, decided.Value) {
					return false, r.Ctx.Err()
				}
			}
		}
		if err != nil || len(decisions) < query.ShortScan {
			return complete, err
		}
	}
	return false, nil
}

// scanClaimed collects the questions that walkClaimed visits.
func scanClaimed(r query.Reader, f assertion.Filter, c *Condition, scan int) (out candidateQuestions, err error) {
	out.questions = map[assertion.Question]bool{}
	out.complete, err = walkClaimed(r, f, c, scan, func(q assertion.Question) bool {
		out.questions[q] = true
		return len(out.questions) <= maxClaimed
	})
	return out, err
}

// lookUp is a way to find the questions on which a claim may meet a condition.
type lookUp func(query.Reader, assertion.Filter, *Condition) (candidateQuestions, error)

// lookUpClaimed tries the cheap ways: a short scan, then the search index.
func lookUpClaimed(r query.Reader, f assertion.Filter, c *Condition) (candidateQuestions, error) {
	found, err := scanClaimed(r, f, c, query.ShortScan)
	found.final = found.complete
	if err == nil && !found.complete {
		err = addIndexed(r, f, c, &found, true)
	}
	return found, err
}

// scanAllClaimed makes a long scan.
func scanAllClaimed(r query.Reader, f assertion.Filter, c *Condition) (candidateQuestions, error) {
	return scanClaimed(r, f, c, v1.MaxScannedClaims)
}

// Candidates returns the sorted main names of all entities under the prefix of an Ask that may meet the conditions, or
// that cannot be tested because their past has expired. It reports false if they are too many to collect.
func (s *Selection) Candidates(r query.Reader, a query.Ask) (names []string, collected bool, _ error) {
	return candidatesOf(r, a, s.positive())
}

func candidatesOf(r query.Reader, a query.Ask, conditions []*Condition) (names []string, collected bool, _ error) {
	ways := []lookUp{lookUpClaimed, scanAllClaimed}
	if demand.Gates(r.Ctx, demand.Search) { // an embedded node would have to build its search index, which costs more than any table
		ways = []lookUp{scanAllClaimed}
	}

	few, err := fewCandidates(r, a, conditions, ways...)
	if few == nil || err != nil {
		return nil, false, err
	}

	// The claim that would have made a subject a candidate may have expired.
	var expired []string
	err = r.EachExpired(a, func(q assertion.Question) bool {
		if slices.ContainsFunc(conditions, func(c *Condition) bool { return c.concerns(q.Predicate) }) {
			expired = append(expired, q.Subject)
		}
		return len(expired) <= maxClaimed
	})
	if len(expired) > maxClaimed || err != nil {
		return nil, false, err
	}

	mainName, err := r.MainNames(a)
	if err != nil {
		return nil, false, err
	}
	for _, subject := range expired {
		name, err := mainName(subject)
		if err != nil {
			return nil, false, err
		}
		few[name] = true
	}
	return slices.Sorted(maps.Keys(few)), true, nil
}

// eachCandidate calls test once for each entity that may meet the conditions, with its main name.
func eachCandidate(r query.Reader, a query.Ask, conditions []*Condition, test func(subject string) error) (err error) {
	few, err := fewCandidates(r, a, conditions, lookUpClaimed, scanAllClaimed)
	if err != nil {
		return err
	}
	if few != nil {
		for _, subject := range slices.Sorted(maps.Keys(few)) {
			if err := test(subject); err != nil {
				return err
			}
		}
		return nil
	}

	// Every condition has too many to collect, so test them as the claims on one of them come by.
	mainName, err := r.MainNames(a)
	if err != nil {
		return err
	}
	unseen, err := aliasedOutside(r, a)
	if err != nil {
		return err
	}

	seen := map[[16]byte]bool{}
	var failed error
	visit := func(q assertion.Question) bool {
		var name string
		if name, failed = mainName(q.Subject); failed != nil {
			return false
		}
		sum := blake3.Sum256([]byte(name))
		switch id := [16]byte(sum[:]); {
		case seen[id]:
		case len(seen) == maxCandidates:
			failed = errTooManyCandidates
		default:
			seen[id], failed = true, test(name)
		}
		return failed == nil
	}
	for q := range unseen {
		if !visit(q) {
			return failed
		}
	}

	// A fork does not copy each claim into the cache, where it would only displace those that are read often.
	// It keeps the reader's meter, since the steps of the walk must also drop what visit has read.
	fork := r.On(r.Whole.Fork().(query.View)) //nolint:forcetypeassert // as PassView promises
	defer func() { err = cmp.Or(err, fork.View.Close()) }()

	withValue := max(0, slices.IndexFunc(conditions, func(c *Condition) bool { return c.operator != "" || c.leadsTo.narrows() }))
	_, err = walkClaimed(fork, a.Filter, conditions[withValue], math.MaxInt, visit)
	return cmp.Or(failed, err)
}

// fewCandidates returns the main names of all entities that may meet the conditions, or nil if no
// condition narrows them to a set that can be collected. The cheapest way comes first.
func fewCandidates(r query.Reader, a query.Ask, conditions []*Condition, ways ...lookUp) (few map[string]bool, err error) {
	mainName, err := r.MainNames(a)
	if err != nil {
		return nil, err
	}
	unseen, err := aliasedOutside(r, a)
	if err != nil {
		return nil, err
	}

	// Resolving this many costs less than narrowing them by another condition, or by a long scan.
	const fewEnough, notWorthAScan = 100, 1000
	final := map[*Condition]bool{}
	for _, way := range ways {
		for _, c := range conditions {
			if final[c] || few != nil && len(few) <= fewEnough {
				continue
			}
			if c.leadsTo != nil {
				if few != nil && len(few) <= notWorthAScan {
					continue
				}
				if err := c.leadsTo.collect(r, a); err != nil {
					return nil, err
				}
				if c.leadsTo.narrows() && len(c.leadsTo.keys) == 0 {
					return map[string]bool{}, nil
				}
			}

			found, err := way(r, a.Filter, c)
			if err != nil {
				return nil, err
			}
			final[c] = found.final
			if !found.complete {
				continue
			}
			maps.Copy(found.questions, unseen)
			narrowed := map[string]bool{}
			for question := range found.questions {
				name, err := mainName(question.Subject)
				if err != nil {
					return nil, err
				}
				if few == nil || few[name] {
					narrowed[name] = true
				}
			}
			few = narrowed
		}
		if few != nil && len(few) <= notWorthAScan {
			break
		}
	}
	return few, nil
}

// aliasedOutside returns the subjects with the prefix of a that have an alias without it. A
// lookup by prefix misses some of their claims, so they are always candidates.
func aliasedOutside(r query.Reader, a query.Ask) (map[assertion.Question]bool, error) {
	names, err := r.JoinedOutside(a)
	subjects := make(map[assertion.Question]bool, len(names))
	for _, name := range names {
		subjects[assertion.Question{Subject: name}] = true
	}
	return subjects, err
}

package lint

import (
	"cmp"
	"errors"
	"fmt"
	"time"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/internal/text/display"
	"github.com/stemedb/stemedb/lens"
	"github.com/stemedb/stemedb/lens/measure"
	"github.com/stemedb/stemedb/query"
)

// staleBelow is the part of its confidence that a claim has left after three half-lives.
const staleBelow = 0.125

func (l linter) checkClaims(chunk string) (findings []v1.LintFinding, next string, err error) {
	if !l.wants(v1.LintMisfit) && !l.wants(v1.LintStale) && !l.wants(v1.LintOrphaned) {
		return nil, "", nil
	}
	claims, next, err := l.View.Page(query.Under(l.prefix, ""), chunk, lintChunk)
	if err != nil {
		return nil, "", err
	}
	checker := claimChecker{l, map[assertion.Question]assertion.Hash{}, map[assertion.Question]map[saying]bool{}, map[string]*measure.Checker{}}
	checks := []struct {
		kind, fix string
		problem   func(*assertion.Claim, *assertion.Schema) (string, error)
	}{
		{v1.LintMisfit, "correct the claim, or the predicate's description", checker.misfit},
		{v1.LintStale, "add current evidence, or describe the predicate with decay none", checker.stale},
		{v1.LintOrphaned, "derive the claim again, or retract it", checker.orphaned},
	}
	for _, claim := range claims {
		if assertion.IsReserved(claim.Predicate) {
			continue
		}
		_, description, err := l.PredicateNames(claim.Predicate)
		if err != nil {
			return nil, "", err
		}
		for _, check := range checks {
			if !l.wants(check.kind) {
				continue
			}
			problem, err := check.problem(claim, description)
			if err != nil {
				return nil, "", err
			}
			if problem != "" {
				findings = append(findings, v1.LintFinding{
					Kind: check.kind, Message: claim.Subject + "/" + claim.Predicate + ": " + problem, Fix: check.fix,
					Subject: claim.Subject, Predicate: claim.Predicate, Value: &claim.Object, Claim: &claim.Hash,
				})
			}
		}
	}
	return findings, next, l.Ctx.Err()
}

// claimChecker checks the claims of one chunk. Each check returns the problem, "" for none.
type claimChecker struct {
	linter
	// staleAt caches newestIfStale.
	staleAt map[assertion.Question]assertion.Hash
	// current caches currentValues.
	current map[assertion.Question]map[saying]bool
	// checkers has one for each predicate.
	checkers map[string]*measure.Checker
}

// saying is a value that a source gives.
type saying struct {
	source assertion.Hash
	value  assertion.ObjectValue
}

func (c claimChecker) misfit(claim *assertion.Claim, d *assertion.Schema) (string, error) {
	checker := c.checkers[claim.Predicate]
	if checker == nil {
		checker = measure.NewChecker(d)
		c.checkers[claim.Predicate] = checker
	}

	problem := checker.Misfit(claim.Object)
	if problem == "" {
		return "", nil
	}
	replaced, err := c.replaced(claim)
	if err != nil || replaced {
		return "", err
	}
	return fmt.Sprintf("%q %s", fault.Excerpt(display.Value(claim.Object)), problem), nil
}

// replaced reports whether it is certain that the value of a claim has become an earlier one. A denial and
// a claim with a period are not among the current values even if nothing has replaced them.
func (c claimChecker) replaced(claim *assertion.Claim) (bool, error) {
	qualifiers := claim.Qualifiers()
	if qualifiers.Denies || qualifiers.Timed() {
		return false, nil
	}

	q := assertion.Question{Subject: claim.Subject, Predicate: claim.Predicate}
	current, known := c.current[q]
	if !known {
		var err error
		current, err = c.currentValues(q)
		if err != nil {
			return false, err
		}
		c.current[q] = current
	}
	return current != nil && !current[saying{claim.SourceHash, claim.Object}], nil
}

// currentValues returns what the sources give on a question now, or nil if not all of its claims can be read.
func (c claimChecker) currentValues(q assertion.Question) (map[saying]bool, error) {
	ask := query.Ask{Filter: assertion.Filter{Subject: q.Subject, Predicate: q.Predicate}, Aliases: true, Scan: query.ShortScan}
	in, err := c.Input(ask, lens.NeedsClaims)
	if err != nil || in.Truncated {
		return nil, err
	}

	current := map[saying]bool{}
	for claim := range in.Current() {
		current[saying{claim.SourceHash, claim.Object}] = true
	}
	return current, nil
}

// stale reports a question once, at its newest claim.
func (c claimChecker) stale(claim *assertion.Claim, d *assertion.Schema) (problem string, err error) {
	rules := lens.Rules{Description: d, AgeByClass: c.Engine.AgeByClass}
	decay := rules.Ageing()
	if faded, err := c.faded(claim, decay); err != nil || !faded {
		return "", err
	}
	q := assertion.Question{Subject: claim.Subject, Predicate: claim.Predicate}
	if _, checked := c.staleAt[q]; !checked {
		if c.staleAt[q], err = c.newestIfStale(q, decay); err != nil {
			return "", err
		}
	}
	if c.staleAt[q] != claim.Hash {
		return "", nil
	}
	return "all evidence has decayed or expired; the newest is from " + time.Unix(int64(claim.Timestamp), 0).UTC().Format(time.DateOnly), nil
}

func (c claimChecker) faded(claim *assertion.Claim, decay assertion.Decay) (bool, error) {
	if until := claim.Qualifiers().Until; until != nil {
		return *until <= int64(c.At), nil
	}
	editions, err := c.View.Editions(claim.SourceHash, c.At)
	return decay.Of(claim).Left(claim.SourceClass, 1, assertion.Renewed(editions.Of(claim), claim).EffectiveTime(), c.At) < staleBelow, err
}

// newestIfStale returns the newest claim on a question if every claim under any of its names
// has faded, and else the zero hash.
func (c claimChecker) newestIfStale(q assertion.Question, decay assertion.Decay) (newest assertion.Hash, err error) {
	subjects, err := query.SubjectField.Joined(c.Reader, q.Subject)
	if err != nil {
		return newest, err
	}
	predicates, _, err := c.PredicateNames(q.Predicate)
	if err != nil {
		return newest, err
	}
	var latest uint64
	for _, subject := range subjects {
		for _, predicate := range predicates {
			var failed error
			allFaded, err := c.Walk(assertion.Filter{Subject: subject, Predicate: predicate}, query.ShortScan, func(claim *assertion.Claim) bool {
				if claim.Timestamp >= latest {
					newest, latest = claim.Hash, claim.Timestamp
				}
				faded, err := c.faded(claim, decay)
				failed = err
				return faded && err == nil
			})
			err = cmp.Or(err, failed)
			if err != nil || !allFaded {
				return assertion.Hash{}, err
			}
		}
	}
	return newest, nil
}

func (c claimChecker) orphaned(claim *assertion.Claim, _ *assertion.Schema) (string, error) {
	for _, hash := range claim.DerivedFrom {
		premise, err := c.View.Get(hash)
		switch {
		case errors.Is(err, cluster.ErrErased) && c.Scope == "":
			return fmt.Sprintf("derived from %s, which was erased", hash.Short()), nil
		case errors.Is(err, cluster.ErrNotFound):
			if c.Scope == "" { // a restricted key must not learn which claims exist elsewhere
				return fmt.Sprintf("derived from %s, which is not stored here", hash.Short()), nil
			}
		case err != nil:
			return "", err
		case !c.Sees(premise.Subject):
		case premise.SourceRetracted:
			return fmt.Sprintf("derived from %s, whose source is retracted", hash.Short()), nil
		case !premise.Visible() && !premise.Transition():
			return fmt.Sprintf("derived from %s, which no longer counts", hash.Short()), nil
		}
	}
	return "", nil
}

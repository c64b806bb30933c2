package query

import (
	"cmp"
	"sync"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/lens"
	"github.com/stemedb/stemedb/query/prepared"
)

// loadSupport reads the support of the values of a question, under all of its names, in the cheapest way: from the
// latest claims of a long history, from the stored sums, by a scan if the question is small, or from prepared claims
// if it is large. The choice depends only on the question and the request.
// Caches merely skip steps that would fail or be cut short.
func (r Reader) loadSupport(q *QuestionInput, a Ask, questions []assertion.Question, rules lens.Rules, needs lens.Needs) (err error) {
	plainly := r.KnownAt == nil && !Narrowed(a.Filter) && !a.Filter.Transitions && !a.Filter.Void && !a.Explain && !a.Receipt
	summable := plainly && len(questions) == 1 && needs&^(lens.NeedsTally|lens.NeedsNewest) == 0
	preparable := plainly && needs&^(lens.NeedsTally|lens.NeedsNewest|lens.NeedsClaims) == 0
	if summable && !a.EverySource && q.Lens != nil && rules.Decision == nil {
		loaded, err := r.loadLatest(q, a, questions[0], rules, needs)
		if err != nil {
			return err
		}
		if loaded {
			return nil
		}
	}

	var large *prepared.Question
	if preparable && !r.Engine.prepared.Empty() {
		if large, err = r.Engine.prepared.Load(r.View, prepared.KeyOf(r.Scope, questions), questions); err != nil {
			return err
		}
	}
	var few *scanResult
	isSmall := func() (bool, error) {
		if large != nil && large.Len() > SampledForSources || few != nil {
			return false, nil
		}
		if crowded, err := r.exceedsSample(a, questions); crowded || err != nil {
			return false, err
		}
		if few, err = r.scan(a, questions, SampledForSources); err != nil || few.truncated {
			return false, err
		}
		q.Input, err = r.weigh(a, questions, rules, few)
		return true, err
	}
	if a.WithSources { // it is cheaper to weigh a few claims than to find the evidence for their sums
		if small, err := isSmall(); small || err != nil {
			return err
		}
	}
	if summable && !a.EverySource {
		if ok, err := r.withoutScan(q, a, questions[0], rules, needs); ok || err != nil {
			return err
		}
	}
	if small, err := isSmall(); small || err != nil {
		return err
	}
	if !r.canWeigh(a, large) {
		q.Input, err = r.countLarge(a, questions, rules, preparable && large == nil)
		return err
	}
	q.Input, err = r.weighPrepared(a, questions, rules, large)
	return err
}

// exceedsSample reports whether a scan of SampledForSources claims would be cut short for certain. It looks only
// for a terse read, such as that of the list of disputes, which is repeated after each write on the question.
func (r Reader) exceedsSample(a Ask, questions []assertion.Question) (crowded bool, err error) {
	if !a.Terse || a.Filter.AsOf != nil {
		return false, nil
	}
	for i := 0; i < len(questions) && !crowded && err == nil; i++ {
		crowded, err = r.View.HasMoreThan(questions[i].Subject, questions[i].Predicate, SampledForSources)
	}
	return crowded, err
}

// countLarge reads the claims of a large question, and with prepare keeps them for later reads. Only
// scanSlots such scans run at once, because each may hold many claims in memory. A read that finds more
// than heavyScan claims starts again as a heavy one.
func (r Reader) countLarge(a Ask, questions []assertion.Question, rules lens.Rules, prepare bool) (in lens.Input, err error) {
	if err := r.Meter.Drop(); err != nil { // what the cheaper attempts have read
		return in, err
	}

	slots, most := r.Engine.scans, a.scanLimit()
	if r.Throttle.Light() {
		slots, most = r.Engine.lightScans, min(most, heavyScan+1)
	}
	select {
	case slots <- struct{}{}:
	case <-r.Ctx.Done():
		return in, r.Ctx.Err()
	}
	release := sync.OnceFunc(func() { <-slots })
	defer release()
	if r.Throttle.Light() {
		r.Throttle.BeforeHeavy = release
	}
	all, err := r.scan(a, questions, most)
	if err != nil {
		return in, err
	}
	if all.truncated && most < a.scanLimit() {
		release()
		if err := r.Throttle.Admit(r.Ctx); err != nil {
			return in, err
		}
		return r.countLarge(a, questions, rules, prepare)
	}
	if prepare && !all.truncated && len(all.claims) > SampledForSources {
		large, err := r.Engine.prepared.Store(r.View, prepared.KeyOf(r.Scope, questions), all.claims)
		if err != nil {
			return in, err
		}
		if r.canWeigh(a, large) {
			return r.weighPrepared(a, questions, rules, large)
		}
	}
	return r.weigh(a, questions, rules, all)
}

func (a Ask) scanLimit() int { return cmp.Or(a.Scan, v1.MaxScannedClaims) }

func (r Reader) canWeigh(a Ask, large *prepared.Question) bool {
	return large != nil && large.Len() > SampledForSources && large.Len() < a.scanLimit() && large.NewestEdition <= r.At
}

func (r Reader) weighPrepared(a Ask, questions []assertion.Question, rules lens.Rules, large *prepared.Question) (in lens.Input, err error) {
	if rules.Originals, err = r.originals(a, large.Copies(), rules.Description); err != nil {
		return in, err
	}
	a.Grouping.Path, rules.SourceNames = r.pathOf, large.SourceNames
	if err := r.addSpeakers(&rules, large.Claims()); err != nil {
		return in, err
	}
	in = large.Weigh(a.Filter.Subject, questions[0].Predicate, r.At, a.Grouping, rules)
	in.Scanned = large.Len()
	return in, r.Meter.Add(valueBytes(in.Tally)) // nothing was decoded, but the response may list every value
}

// withoutScan answers from what the index keeps about a question, at a cost that does not grow with its
// claims. It reports false if the claims have to be scanned.
func (r Reader) withoutScan(q *QuestionInput, a Ask, asked assertion.Question, rules lens.Rules, needs lens.Needs) (ok bool, err error) {
	if rules.Description != nil && rules.Description.Changes { // the sums do not know the order of claims
		return false, nil
	}
	if renewed, err := r.View.MayBeRenewed(asked.Subject, asked.Predicate); err != nil || renewed { // nor the editions
		return false, err
	}
	summed, err := r.View.HasSums(asked.Subject, asked.Predicate)
	if err != nil {
		return false, err
	}
	if summed {
		return r.sums(q, a, asked, rules, needs)
	}
	return r.weighListed(q, a, asked, rules)
}

// weighListed weighs the claims that the index lists for a question without sums. So every small
// question is counted by lens.Weigh, whichever route asks.
func (r Reader) weighListed(q *QuestionInput, a Ask, asked assertion.Question, rules lens.Rules) (ok bool, err error) {
	if _, plain, err := r.View.PlainClaims(asked.Subject, asked.Predicate); err != nil || !plain {
		return false, err
	}
	claims, truncated, err := r.View.Newest(asked.Subject, asked.Predicate, SampledForSources, SampledForSources)
	if err != nil || truncated {
		return false, err
	}
	q.Input, err = r.weigh(a, []assertion.Question{asked}, rules, &scanResult{claims: claims})
	q.listed = true
	return true, err
}

// sums reads the support of a question's values into q; false if the claims have to be read.
func (r Reader) sums(q *QuestionInput, a Ask, asked assertion.Question, rules lens.Rules, needs lens.Needs) (ok bool, err error) {
	a.Grouping.Path = r.pathOf
	how := rules.Summing(asked.Predicate, a.Grouping)
	how.NoListsOrCopies = true
	if rules.Decision != nil { // on a question that is too large to compare its states, a later claim may challenge it
		how.NoneAfter = rules.Decision.Index
	}
	if a.WithSources {
		join, written := how.Join, new([]assertion.ValueTally)
		how.Join = func(values []assertion.ValueTally) []int {
			*written = values
			return join(values)
		}
		defer func() { q.written = *written }()
	}
	tally, ok, err := r.View.Support(asked.Subject, asked.Predicate, r.At, how)
	if err != nil || !ok {
		return false, err
	}
	q.Input = lens.FromSums(tally, a.Grouping, rules)
	if err := r.addPreferred(q, asked, how); err != nil {
		return false, err
	}
	if needs&lens.NeedsNewest != 0 {
		f := a.Filter
		f.Subject, f.Predicate = asked.Subject, asked.Predicate
		q.Claims, ok, err = r.newestClaim(f, tally)
	}
	return ok, err
}

// newestClaim reads the newest claim of a question whose support is known. Any number of hidden claims may be
// newer, so it begins at the newest timestamp that counts. It pages past the hidden claims of that second, and
// past claims that count for nobody. It reports false if the newest claim is a copy or holds only for a time,
// since such a claim may not count.
func (r Reader) newestClaim(f assertion.Filter, tally *assertion.Tally) (newest []*assertion.Claim, ok bool, err error) {
	var at uint64
	for i := range tally.Values {
		at = max(at, tally.Values[i].Newest())
	}
	f.AsOf, f.Current = &at, true
	limit := 1
	for cursor, more := "", len(tally.Values) > 0; more; more = cursor != "" {
		if err := r.Ctx.Err(); err != nil {
			return nil, false, err
		}
		claims, next, err := r.View.Page(f, cursor, limit)
		if err != nil {
			return nil, false, err
		}
		for i, claim := range claims {
			if !claim.Ownerless() {
				return claims[i : i+1], len(claim.DerivedFrom) == 0 && !claim.Qualified(), nil
			}
		}
		cursor, limit = next, 100
	}
	return nil, true, nil
}

// scanResult are the claims that a scan has selected, of those that it has read.
type scanResult struct {
	claims    []*assertion.Claim
	read      int
	truncated bool
}

// scan reads up to most claims on some questions.
func (r Reader) scan(a Ask, questions []assertion.Question, most int) (*scanResult, error) {
	s, most := new(scanResult), min(most, a.scanLimit())
	for _, q := range questions {
		f := a.Filter
		f.Subject, f.Predicate = q.Subject, q.Predicate
		if f.AsOf != nil { // a claim that holds for a time may have been made later
			_, qualified, err := r.View.CountValues(q.Subject, q.Predicate)
			if err != nil {
				return nil, err
			}
			f.Timed = qualified > 0
		}
		more, read, cut, err := r.View.Claims(f, most-len(s.claims), most)
		if err != nil {
			return nil, err
		}
		if s.claims != nil {
			more = append(s.claims, more...)
		}
		s.claims, s.read, s.truncated = more, s.read+read, s.truncated || cut
	}
	return s, nil
}

// weigh makes one input of the claims of a scan.
func (r Reader) weigh(a Ask, questions []assertion.Question, rules lens.Rules, s *scanResult) (in lens.Input, err error) {
	if rules.Originals, err = r.originals(a, s.claims, rules.Description); err != nil {
		return in, err
	}
	if err := r.addEditions(&rules, s.claims, Until(a.Filter.AsOf)); err != nil {
		return in, err
	}
	a.Grouping.Path = r.pathOf
	if err := r.addSpeakers(&rules, s.claims); err != nil {
		return in, err
	}
	in = lens.Weigh(a.Filter.Subject, questions[0].Predicate, s.claims, r.At, a.Grouping, rules)
	in.Scanned, in.Truncated = s.read, s.truncated
	return in, nil
}

package query

import (
	"cmp"
	"errors"
	"slices"
	"sync"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index/timeline"
	"github.com/stemedb/stemedb/lens"
	"github.com/stemedb/stemedb/query/prepared"
)

// errNeedsAllClaims says that a way of reading cannot answer a question after all.
var errNeedsAllClaims = timeline.ErrNeedsAllClaims

// loadSupport reads the support of the values of a question, under all of its names, in the cheapest way
// (resolve_ways.go). The choice depends only on the question and the request. Caches merely skip steps that would fail.
func (r Reader) loadSupport(q *QuestionInput, a Ask, questions []assertion.Question, rules lens.Rules, needs lens.Needs) error {
	req := r.requirementsOf(a, q.Lens, &rules, needs)
	s, err := r.loadShape(a, req, questions)
	if err != nil {
		return err
	}

	read := supportRead{reader: r, ask: a, questions: questions, rules: rules, requirements: req}
	ways := decide(make([]way, 0, byLargeScan+1), req, s)
	for _, w := range ways[min(a.skippedWays, len(ways)-1):] {
		err = read.by(w, q)
		if !errors.Is(err, errNeedsAllClaims) {
			break
		}
	}
	return err
}

// trySums is loadSupport for a caller that has no use for any other way. It reports whether the sums have answered.
func (r Reader) trySums(q *QuestionInput, a Ask, questions []assertion.Question, rules lens.Rules) (bool, error) {
	req := r.requirementsOf(a, nil, &rules, lens.NeedsTally)
	s, err := r.loadShape(a, req, questions)
	if err != nil || !slices.Contains(decide(nil, req, s), fromSums) {
		return false, err
	}

	err = r.readSums(q, a, questions[0], rules, req.needs)
	if errors.Is(err, errNeedsAllClaims) {
		return false, nil
	}
	return err == nil, err
}

// supportRead is one call of loadSupport.
type supportRead struct {
	reader       Reader
	ask          Ask
	questions    []assertion.Question
	rules        lens.Rules
	requirements requirements

	// kept are the prepared claims of the question, or nil. They are looked up only once a way needs them.
	kept     *prepared.Question
	lookedUp bool
}

// by reads the question in one way, or returns errNeedsAllClaims.
func (s *supportRead) by(w way, q *QuestionInput) error {
	switch w {
	case fromList:
		return s.reader.readList(q, s.ask, s.questions[0], s.rules)
	case fromSums:
		return s.reader.readSums(q, s.ask, s.questions[0], s.rules, s.requirements.needs)
	case bySmallScan:
		return s.scanSmall(q)
	case fromLatest:
		return s.reader.readLatest(q, s.ask, s.questions[0], s.rules)
	case fromPrepared:
		return s.readPrepared(q)
	default:
		return s.scanLarge(q)
	}
}

func (s *supportRead) lookUpPrepared() (err error) {
	cache := &s.reader.Engine.prepared
	if s.lookedUp || !s.requirements.preparable() || cache.Empty() {
		return nil
	}
	s.lookedUp = true
	s.kept, err = cache.Load(s.reader.View, prepared.KeyOf(s.reader.Scope, s.questions), s.questions)
	return err
}

func (s *supportRead) scanSmall(q *QuestionInput) error {
	if err := s.lookUpPrepared(); err != nil {
		return err
	}
	if s.kept != nil && s.kept.Len() > SampledForSources {
		return errNeedsAllClaims
	}

	few, err := s.reader.scan(s.ask, s.questions, SampledForSources)
	if err != nil {
		return err
	}
	if few.truncated {
		return errNeedsAllClaims
	}
	q.Input, err = s.reader.weigh(s.ask, s.questions, s.rules, few)
	return err
}

func (s *supportRead) readPrepared(q *QuestionInput) (err error) {
	if err := s.lookUpPrepared(); err != nil {
		return err
	}
	if !s.reader.canWeigh(s.ask, s.kept) {
		return errNeedsAllClaims
	}
	q.Input, err = s.reader.weighPrepared(s.ask, s.questions, s.rules, s.kept)
	return err
}

func (s *supportRead) scanLarge(q *QuestionInput) (err error) {
	q.Input, err = s.reader.countLarge(s.ask, s.questions, s.rules, s.requirements.preparable() && s.kept == nil)
	return err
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

// readList weighs the claims that the index lists for a question without sums. So every small
// question is counted by lens.Weigh, whichever route asks.
func (r Reader) readList(q *QuestionInput, a Ask, asked assertion.Question, rules lens.Rules) error {
	claims, truncated, err := r.View.Newest(asked.Subject, asked.Predicate, SampledForSources, SampledForSources)
	if err != nil {
		return err
	}
	if truncated {
		return errNeedsAllClaims
	}

	q.Input, err = r.weigh(a, []assertion.Question{asked}, rules, &scanResult{claims: claims})
	q.listed = true
	return err
}

// readSums reads the support of a question's values from the stored sums.
func (r Reader) readSums(q *QuestionInput, a Ask, asked assertion.Question, rules lens.Rules, needs lens.Needs) error {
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
	if err != nil {
		return err
	}
	if !ok {
		return errNeedsAllClaims
	}

	q.Input = lens.FromSums(tally, a.Grouping, rules)
	if err := r.addPreferred(q, asked, how); err != nil {
		return err
	}
	if needs&lens.NeedsNewest == 0 {
		return nil
	}

	f := a.Filter
	f.Subject, f.Predicate = asked.Subject, asked.Predicate
	q.Claims, ok, err = r.newestClaim(f, tally)
	if err == nil && !ok {
		return errNeedsAllClaims
	}
	return err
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
			f.Timed = qualified > 0 || r.KnownAt != nil // the count is that of the present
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

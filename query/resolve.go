package query

import (
	"errors"
	"fmt"
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/lens"
	"github.com/stemedb/stemedb/lens/measure"
)

// QuestionInput is the lens's input for one question, with what else was read for the answer.
type QuestionInput struct {
	lens.Input
	// Settled is the decision on it, or nil.
	Settled *v1.Settled
	// Lens is the one that InputFor was given, or else the predicate's own.
	Lens lens.Lens
	// Unanswered says that the question could not be read, so that the input is empty. It was too large, unless
	// Expired has the horizon before which it was asked.
	Unanswered    bool
	Expired       *v1.QuestionHorizon
	expiredReason string
	// written is the support of the values as they are written, if the reader wants sources and the input is from sums.
	written []assertion.ValueTally
	// listed says that the claims were not scanned, but found through what the index keeps about the question.
	listed bool
	// onlyLatest says that they are only the latest of a long history. Then moreEarlier says that it may have further
	// earlier values, and flagged has the claims with findings on their values.
	onlyLatest, moreEarlier bool
	flagged                 []*assertion.Claim
	// challengers has a claim for each decided value that a source has begun to contradict.
	challengers []challenger
	// guessesUnchecked says that guesses may be ahead by ageing, and that the claims are too many to tell.
	guessesUnchecked bool
}

// explain completes the explanation of an answer: with the voices if the reader wants them, and with
// how they were read. The API calls every answer that took no scan one from aggregates.
func (q *QuestionInput) explain(a Ask, e *lens.Explanation) {
	if a.Explain {
		lens.Explain(q.Input, e)
	}
	if q.listed {
		e.Source = lens.FromAggregates
	}
}

// resolve reads a question's input and applies a lens to it. If a.Explain is set, the explanation also lists the
// voices. Reads that return more than a winner, such as Skeptic, use inputAndReceipt.
func (r Reader) resolve(a Ask, l lens.Lens) (q QuestionInput, resolution *lens.Resolution, err error) {
	if q, err = r.InputFor(a, l, 0); err != nil {
		return q, nil, err
	}
	if resolution, err = ResolveBy(q.Lens, q.Input); err != nil {
		return q, nil, err
	}
	q.explain(a, &resolution.Explanation)

	if observer, ok := r.View.(Observer); ok {
		observer.Resolved(q)
	}
	return q, resolution, nil
}

// Observer is a View that is told of each question that is resolved for an answer, such as those of narrower subjects.
type Observer interface {
	Resolved(QuestionInput)
}

// inputAndReceipt reads the input for the lens called name, for callers that run the lens themselves to get more
// than the winning value. If a.Receipt is set, it also runs the lens and returns a signed receipt of the result.
func (r Reader) inputAndReceipt(a Ask, name string) (in QuestionInput, signed *v1.Receipt, err error) {
	l, err := lens.Parse(name)
	if err != nil {
		return in, nil, err
	}
	if in, err = r.InputFor(a, l, 0); err != nil || !a.Receipt {
		return in, nil, err
	}
	resolution, err := l.Resolve(in.Input)
	if err != nil {
		return in, nil, err
	}
	signed, err = r.receipt(a, l, &in, resolution)
	return in, signed, err
}

// ResolveBy is what a lens makes of an input. A lens that does not answer such
// questions is the reader's choice, and no failure.
func ResolveBy(l lens.Lens, in lens.Input) (*lens.Resolution, error) {
	resolution, err := l.Resolve(in)
	if errors.Is(err, lens.ErrNotForQuestion) {
		return nil, fault.Invalid("lens", err.Error(), "choose another lens, or another question")
	}
	if err != nil {
		return nil, fmt.Errorf("lens %s: %w", l.Name(), err)
	}
	return resolution, nil
}

// Input reads what a lens needs of a question: from sums where they can answer, else by a scan of
// at most v1.MaxScannedClaims.
func (r Reader) Input(a Ask, needs lens.Needs) (q QuestionInput, err error) {
	if err := r.Meter.Step(r.Ctx); err != nil {
		return q, err
	}
	names, aliasRecords, err := r.SubjectNames(a)
	if err != nil {
		return q, err
	}
	rules, questions, err := r.RulesOf(a, names)
	if err != nil {
		return q, err
	}
	if err := r.requirePast(a, questions); err != nil {
		return q, err
	}
	q.Lens, rules.Description = a.lensAndRules(rules.Description)
	if q.Lens != nil {
		needs |= q.Lens.Needs()
	}
	var decided []decidedValue
	if q.Settled, decided, err = r.decision(a, names, rules.Description); err != nil {
		return q, err
	}
	if q.Settled != nil && a.decisionsApply() {
		rules.Decision = forLens(q.Settled, decided)
	}
	if err := r.loadSupport(&q, a, questions, rules, needs); err != nil {
		return q, err
	}
	if rules.Decision != nil {
		if err := r.noteChallenges(a, &q, names, decided); err != nil {
			return q, err
		}
	}
	q.Subject, q.Index, q.Parameters, q.Aliases = a.Filter.Subject, r.Index(), parameters(a, r), aliasNames(names, aliasRecords)
	q.Terse = a.Terse
	if a.Receipt && q.onlyLatest {
		q.Parameters["claims"] = "latest"
	}
	if err := r.addLensInputs(a, &q.Input, needs); err != nil || q.Lens == nil {
		return q, err
	}
	err = q.AdaptTo(q.Lens, func(rules lens.Rules, claims bool) (lens.Input, error) {
		if claims {
			// Sums are those of one name. They stand if the claims have no guess, which is all that the lens would look for.
			possible, err := r.View.MayHaveGuesses(questions[0].Subject, questions[0].Predicate)
			if err != nil {
				return lens.Input{}, err
			}
			if !possible {
				return lens.Input{Truncated: true}, nil
			}

			// A scan that is certain to be cut short would be thrown away.
			if tooLarge, err := r.exceedsScan(questions); tooLarge || err != nil {
				q.guessesUnchecked = true
				return lens.Input{Truncated: true}, err
			}
		}
		var again QuestionInput
		a.EverySource, a.Scan = claims, 0 // as with the sums, a table and a single answer must agree
		err := r.loadSupport(&again, a, questions, rules, needs)
		return again.Input, err
	})
	return q, err
}

// SubjectNames returns the names that a question's subject is read under, and the alias records that connect them.
func (r Reader) SubjectNames(a Ask) (names []string, aliasRecords []assertion.Recorded[*assertion.Alias], err error) {
	if !a.Aliases {
		return []string{a.Filter.Subject}, nil, nil
	}
	if names, aliasRecords, err = r.View.Aliases(a.Filter.Subject); err != nil {
		return nil, nil, err
	}
	// An alias must not lead a restricted key out of its scope.
	names = slices.DeleteFunc(names, func(name string) bool { return name != a.Filter.Subject && !r.Sees(name) })
	return names, aliasRecords, nil
}

func aliasNames(names []string, aliasRecords []assertion.Recorded[*assertion.Alias]) []string {
	if len(aliasRecords) == 0 {
		return nil
	}
	return names
}

// RulesOf returns the lens's rules for a question, and the pairs of subject and predicate to read, one for each
// combination of their names. For an unfiltered read of the present state it drops pairs without values, but
// always keeps one.
func (r Reader) RulesOf(a Ask, names []string) (rules lens.Rules, questions []assertion.Question, err error) {
	rules = lens.Rules{Agents: a.AgentVoices, Decay: a.Decay, AgeByClass: r.Engine.AgeByClass}
	described, err := r.View.Predicate(a.Filter.Predicate)
	if err != nil {
		return rules, nil, err
	}
	if described != nil {
		rules.Description = described.Entry
	}
	predicates := assertion.PredicateNames(a.Filter.Predicate, rules.Description)
	if aliased, err := r.View.HasAliases(); err != nil {
		return rules, nil, err
	} else if aliased {
		rules.Alias = measure.CommonNames(r.View, a.Filter.Predicate, rules.Description)
	}
	for _, subject := range names {
		for _, predicate := range predicates {
			questions = append(questions, assertion.Question{Subject: subject, Predicate: predicate})
		}
	}
	if len(questions) == 1 || r.KnownAt != nil || Narrowed(a.Filter) {
		return rules, questions, nil
	}
	answered := questions[:0:0]
	for _, q := range questions {
		if values, qualified, err := r.View.CountValues(q.Subject, q.Predicate); err != nil {
			return rules, nil, err
		} else if values+qualified > 0 {
			answered = append(answered, q)
		}
	}
	if len(answered) == 0 {
		answered = questions[:1]
	}
	return rules, answered, nil
}

// ShowsUnknown reports whether an answer with a value leaves its cell empty. A dash or NULL among texts counts as
// unknown too, but is shown as it is written.
func ShowsUnknown(rules *lens.Rules, v assertion.ObjectValue) bool {
	if !rules.IsUnknown(v) {
		return false
	}
	return !measure.ShownAsWritten(v, rules.Description) || rules.Words(lens.Value{Object: v}) == "unknown"
}

// originals finds the claims on the same question that some claims are derived from, directly or
// not, but that are not among them. An erased claim counts as one, since its question is unknown.
func (r Reader) originals(a Ask, claims []*assertion.Claim, description *assertion.Schema) (map[assertion.Hash]lens.Original, error) {
	var wanted []assertion.Hash
	for _, c := range claims {
		wanted = append(wanted, c.DerivedFrom...)
	}
	if len(wanted) == 0 {
		return nil, nil
	}
	subjects, _, err := r.SubjectNames(a)
	if err != nil {
		return nil, err
	}
	predicates, found, seen := assertion.PredicateNames(a.Filter.Predicate, description), map[assertion.Hash]lens.Original{}, map[assertion.Hash]bool{}
	for _, c := range claims {
		seen[c.Hash] = true
	}
	for ; len(wanted) > 0 && len(seen) < len(claims)+v1.MaxScannedClaims; wanted = wanted[1:] {
		h := wanted[0]
		if seen[h] {
			continue
		}
		seen[h] = true
		switch c, err := r.View.Get(h); {
		case errors.Is(err, cluster.ErrErased):
			found[h] = lens.Original{Source: h}
		case errors.Is(err, cluster.ErrNotFound):
		case err != nil:
			return nil, err
		case slices.Contains(subjects, c.Subject) && slices.Contains(predicates, c.Predicate):
			original := lens.OriginalOf(c)
			original.Source = c.NamedSource()
			found[h], wanted = original, append(wanted, c.DerivedFrom...)
		}
	}
	return found, nil
}

// pathOf is the concept path that a name is an alias of, "" if there is none.
func (r Reader) pathOf(name string) string {
	names, _, err := r.View.Aliases(name)
	if err != nil { // a value that cannot be placed stays a value of its own
		return ""
	}
	slices.Sort(names)
	for _, n := range names {
		if assertion.IsConceptPath(n) {
			return n
		}
	}
	return ""
}

// addLensInputs reads what a lens needs besides the claims.
func (r Reader) addLensInputs(a Ask, in *lens.Input, needs lens.Needs) (err error) {
	if needs&lens.NeedsVotes != 0 {
		if in.Votes, err = r.votesOn(in.Stated); err != nil {
			return err
		}
	}
	if needs&lens.NeedsEpochs != 0 {
		if in.SupersededEpochs, err = r.View.SupersededEpochs(Until(a.Filter.AsOf)); err != nil {
			return err
		}
	}
	if needs&lens.NeedsTrust != 0 {
		if in.Trust, err = r.TrustScores(); err != nil {
			return err
		}
	}
	if needs&lens.NeedsTruth != 0 {
		in.Truth, err = r.TruthModel()
	}
	return err
}

// votesOn are the votes that count on claims, by claim.
func (r Reader) votesOn(claims []*assertion.Claim) (map[assertion.Hash][]assertion.Vote, error) {
	on := map[assertion.Hash][]assertion.Vote{}
	for _, claim := range claims {
		votes, err := r.countedVotes(claim.Hash)
		if err != nil {
			return nil, err
		}
		if len(votes) > 0 {
			on[claim.Hash] = votes
		}
	}
	return on, nil
}

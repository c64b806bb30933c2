package lens

import "github.com/stemedb/stemedb/assertion"

// adaptation names what an input was adapted to. With another lens, description or decision, it shows other values.
type adaptation struct {
	lens        string
	description *assertion.Schema
	decision    *Decision
}

func (in *Input) adaptationTo(l Lens) adaptation {
	return adaptation{l.Name(), in.Rules.Description, in.Rules.Decision}
}

// A Recount reads the question of an input of FromSums again by other rules. If claims is set, it
// weighs the claims instead of the sums.
type Recount func(rules Rules, claims bool) (Input, error)

// AdaptTo makes an input fit the answer that a lens gives, so that a tolerance is measured from the shown
// values. A lens does that by itself with its copy of an input of Weigh, but Behind, Spellings and Explain
// read the caller's. An input of FromSums depends on this call, and may become one of claims, because sums
// cannot always tell whether a guess is ahead. Only such an input calls recount.
func (in *Input) AdaptTo(l Lens, recount Recount) error {
	if in.Source == FromAggregates && in.mayRestOnGuesses(l) {
		weighed, err := recount(in.Rules, true)
		if err != nil {
			return err
		}
		if !weighed.Truncated { // all sums say more than some of the claims
			in.replaceCount(weighed)
		}
	}
	if !in.mayBeOffCentre(l) {
		return nil
	}
	centred, err := in.centred(l, recount)
	if err == nil {
		*in = centred
	}
	return err
}

// adaptedTo is AdaptTo for a lens's copy of an input. It leaves one from sums as it is.
func (in Input) adaptedTo(l Lens) Input {
	if in.Source == FromAggregates || !in.mayBeOffCentre(l) {
		return in
	}
	centred, _ := in.centred(l, nil) // only a recount can fail
	return centred
}

// replaceCount takes over another count of the question, and keeps what the caller has filled in.
func (in *Input) replaceCount(next Input) {
	next.Subject, next.Parameters, next.Aliases, next.Index, next.Terse = in.Subject, in.Parameters, in.Aliases, in.Index, in.Terse
	next.Votes, next.Trust, next.Truth, next.SupersededEpochs = in.Votes, in.Trust, in.Truth, in.SupersededEpochs
	*in = next
}

// countAgain counts the question by other rules, in the way that the input was made.
func (in *Input) countAgain(rules Rules, recount Recount) (err error) {
	var next Input
	switch {
	case in.Source == FromAggregates:
		next, err = recount(rules, false)
	case in.prepared != nil:
		next = in.prepared.Weigh(in.Subject, in.Predicate, in.At, in.Grouping, rules)
		next.Scanned = in.Scanned
	default:
		next = Weigh(in.Subject, in.Predicate, in.Stated, in.At, in.Grouping, rules)
		next.Scanned, next.Truncated = in.Scanned, in.Truncated
	}
	if err == nil {
		in.replaceCount(next)
	}
	return err
}

// asCounted resolves an input without adapting it first. It returns nil if the lens does not answer the
// question, which whoever resolves the input will be told.
func (in Input) asCounted(l Lens) *Resolution {
	in.adapted, in.Terse = in.adaptationTo(l), true
	r, _ := l.Resolve(in)
	return r
}

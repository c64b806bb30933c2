package query

import (
	"math"
	"slices"

	"github.com/stemedb/stemedb/api/receipt"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index/timeline"
	"github.com/stemedb/stemedb/internal/load/paging"
	"github.com/stemedb/stemedb/lens"
)

// readLatest answers a question that a few sources keep updating, from what each says now and the earlier values that
// the answer lists.
func (r Reader) readLatest(q *QuestionInput, a Ask, asked assertion.Question, rules lens.Rules) error {
	if a.Receipt {
		f := a.About(asked.Subject, asked.Predicate).Filter
		_, _, tooMany, err := r.View.Claims(f, receipt.MaxClaims, a.scanLimit())
		if err != nil {
			return err
		}
		if !tooMany { // a receipt holds all claims if it can
			return errNeedsAllClaims
		}
	}

	history, err := r.View.History(asked.Subject, asked.Predicate, a.Filter.Source, SampledForSources)
	if err != nil {
		return err
	}
	if history.Claims < 2*len(history.Speakers) { // most claims would be selected
		return errNeedsAllClaims
	}

	many := assertion.ManyValued(asked.Predicate, rules.Description)
	if many && !history.HasComplete { // every value counts, so only repetitions can be skipped
		repeated, err := history.HasRepetitions()
		if err != nil {
			return err
		}
		if !repeated || history.Values > SampledForSources {
			return errNeedsAllClaims
		}
	}

	read := latestRead{reader: r, ask: a, asked: asked, rules: rules, lens: q.Lens}
	if err := read.run(history, many); err != nil {
		return err
	}
	if len(read.input.Rules.Editions) > 0 { // the shape does not tell of sources that have only periods or denials
		return errNeedsAllClaims
	}

	q.flagged, err = history.WithFindings(read.input.Stated)
	if err != nil {
		return err
	}
	q.Input = read.input
	q.listed, q.onlyLatest = true, true
	q.moreEarlier = read.moreEarlier
	return nil
}

// latestRead selects claims step by step, and asks the lens in between which further ones the answer needs.
type latestRead struct {
	reader Reader
	ask    Ask
	asked  assertion.Question
	rules  lens.Rules
	lens   lens.Lens

	selection   *timeline.Selection
	input       lens.Input
	moreEarlier bool
}

func (l *latestRead) run(history *timeline.History, many bool) (err error) {
	description := l.rules.Description
	changes := description != nil && description.Changes && !many
	l.selection, err = timeline.Current(history, timeline.Rules{At: l.reader.At, Many: many, Changes: changes, Decay: l.rules.Ageing(), Same: l.sameValue})
	if err != nil {
		return err
	}
	if changes {
		if err := l.selection.AddBeginnings(max(description.RivalSeconds(), 1)); err != nil {
			return err
		}
	}

	needed, err := l.needsEarlier()
	if err != nil {
		return err
	}

	// Near numbers and concept paths are grouped, so any recent value may count for one that is listed.
	grouped := l.ask.Grouping.Any() || description != nil && description.Tolerance != ""
	switch {
	case !needed:
	case grouped || history.Values <= fewValues:
		l.moreEarlier, err = l.selection.AddRecent()
	default:
		err = l.addListed()
	}
	if err != nil {
		return err
	}
	return l.weigh()
}

// needsEarlier reports whether the answer depends on claims that have been replaced. Apart from the earlier values, it
// does so for a listed value that nobody supports. The sources of an overtaken rival include those that gave it before,
// and a value that is only denied is shown in the newest spelling that anybody has used.
func (l *latestRead) needsEarlier() (bool, error) {
	lists := l.ask.WithSources && !l.ask.Terse
	if lists && !l.ask.OmitPrevious {
		return true, nil
	}
	changes := l.rules.Description != nil && l.rules.Description.Changes
	if !l.selection.HasDenials() && !(lists && changes) {
		return false, nil
	}

	j, err := l.judge()
	if err != nil {
		return false, err
	}
	if !lists {
		return len(l.withoutSupport(j.Shown)) > 0, nil
	}
	return len(l.withoutSupport(j.Shown, j.Rivals, j.Compatible)) > 0, nil
}

// withoutSupport returns the listed values for which no claim counts any more.
func (l *latestRead) withoutSupport(lists ...[]lens.Value) (values []timeline.ValueID) {
	for _, list := range lists {
		for _, v := range paging.First(list, maxOthers) {
			counts := slices.ContainsFunc(l.input.Tally.Values, func(t assertion.ValueTally) bool { return t.Object == v.Object })
			if !counts {
				values = append(values, timeline.IDOf(v.Object))
			}
		}
	}
	return values
}

// addListed selects the claims behind the earlier values that the answer lists.
func (l *latestRead) addListed() error {
	now, err := l.judge()
	if err != nil {
		return err
	}
	found, err := l.selection.AddEarlier(l.wanted(now))
	if err != nil {
		return err
	}
	j, err := l.judge()
	if err != nil {
		return err
	}

	// A value that the lens does not list is another spelling. Then there may be more of those, further back.
	for _, v := range j.Previous {
		found.Values = slices.DeleteFunc(found.Values, func(value assertion.ObjectValue) bool { return value == v.Object })
	}
	if found.Crowded || len(found.Values) > 0 || len(l.input.Tally.Others) > 0 {
		l.moreEarlier, err = l.selection.AddRecent()
		return err
	}

	l.moreEarlier = found.More
	return l.selection.AddSupport(l.withoutSupport(j.Shown, j.Previous, j.Rivals, j.Compatible))
}

// wanted says which earlier values go with a judgement of the current claims.
func (l *latestRead) wanted(j *lens.Judgement) timeline.Wanted {
	want := timeline.Wanted{Count: maxOthers + 1, Sources: map[assertion.Hash]bool{}, Current: map[timeline.ValueID]bool{},
		IsUnknown: l.rules.IsUnknown, Known: map[assertion.ObjectValue]uint64{}}
	for _, v := range j.Shown {
		for _, c := range l.input.Behind(v, math.MaxInt) {
			want.Sources[c.SourceHash] = true
		}
	}
	changes := l.rules.Description != nil && l.rules.Description.Changes
	for i, v := range slices.Concat(j.Shown, j.Rivals, j.Compatible) {
		if !v.Denied || i < len(j.Shown) && !changes { // any other denied value may have held before
			want.Current[timeline.IDOf(v.Object)] = true
		}
	}
	for _, v := range j.Previous {
		want.Known[v.Object] = v.Newest
	}
	return want
}

// weigh brings the input up to date with the selection.
func (l *latestRead) weigh() (err error) {
	if l.input.Tally == nil || len(l.input.Stated) < l.selection.Len() {
		l.input, err = l.reader.weigh(l.ask, []assertion.Question{l.asked}, l.rules, &scanResult{claims: l.selection.Claims()})
	}
	return err
}

// judge returns the answer by the claims that are selected so far.
func (l *latestRead) judge() (*lens.Judgement, error) {
	if err := l.weigh(); err != nil {
		return nil, err
	}

	in := l.input
	in.Terse = true
	resolution, err := ResolveBy(l.lens, in)
	if err != nil {
		return nil, err
	}
	return resolution.Judgement, nil
}

// sameValue reports whether two values count as one without a tolerance.
func (l *latestRead) sameValue(a, b assertion.ObjectValue) bool {
	exact := l.rules
	exact.Description = new(*exact.Description)
	exact.Description.Tolerance = ""

	roots := exact.Summing(l.asked.Predicate, lens.Grouping{}).Join([]assertion.ValueTally{{Object: a}, {Object: b}})
	return roots[0] == roots[1]
}

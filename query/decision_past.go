package query

import (
	"cmp"
	"errors"
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/lens"
)

// pastReader finds the earlier states of a question in the log, for decisions that do not list their claims.
type pastReader struct {
	r   Reader
	now presentQuestion
	// last is the question as it stood at the decision that was read last, or nil.
	last *pastQuestion
}

// pastQuestion is a question as it stood at the position of a decision.
type pastQuestion struct {
	lens.Input
	position assertion.Position
	// commonNames has the answers of Rules.Alias, by the values that it was asked about.
	commonNames map[string]string
}

// stateOf returns the state in which a value was decided, or nil if the question has too many claims.
func (p *pastReader) stateOf(v decidedValue) (*earlierState, error) {
	names, err := p.namesAt(v.by)
	if err != nil {
		return nil, err
	}
	key, err := p.keyOf(v, names)
	if err != nil {
		return nil, err
	}
	if cached, found := p.r.Engine.earlierStates.load(key, p.now.Rules.Alias); found {
		return cached, nil
	}
	if p.last == nil || p.last.position != v.by.Commit.Position {
		if p.last, err = p.read(v.by, names); err != nil {
			return nil, err
		}
	}
	var state *earlierState
	if !p.last.Truncated {
		state = newEarlierState(p.last.Sides(v.DecidedValue, wholeAnswer(v.by.Entry)))
		if state.lapsed, err = p.lapsedAt(v.by, names); err != nil {
			return nil, err
		}
	}
	if p.last.Scanned > SampledForSources {
		p.r.Engine.earlierStates.store(key, state, p.last.commonNames)
	}
	return state, nil
}

// namesAt returns the names that the subject had at a decision. A decision without a basis must mean the
// same in a copy, which gets its aliases first and lacks removed ones. It is therefore read under the
// present names, and the former records of its row.
func (p *pastReader) namesAt(s settlement) ([]string, error) {
	if len(p.now.names) == 1 && p.now.Rules.Alias == nil { // no names were ever joined
		return p.now.names, nil
	}
	names, canonicals := []string{s.Entry.Subject}, p.now.names
	if s.Entry.Basis == nil {
		names, canonicals = slices.Clone(p.now.names), rowKeys(p.now.names)
	}
	var joins []assertion.Recorded[*assertion.Alias]
	for _, name := range canonicals {
		held, err := p.r.View.AliasesBefore(name, s.Commit.Position)
		if err != nil {
			return nil, err
		}
		joins = append(joins, held...)
	}
	neighbours := map[string][]string{}
	for _, join := range joins {
		if a := join.Entry; p.r.Sees(a.Name) {
			neighbours[a.Name] = append(neighbours[a.Name], a.Canonical)
			neighbours[a.Canonical] = append(neighbours[a.Canonical], a.Name)
		}
	}
	for i := 0; i < len(names); i++ {
		name := names[i]
		names = append(names, neighbours[name]...)
		delete(neighbours, name)
	}
	return SortedSet(names), nil
}

// read weighs the claims that counted at a decision.
func (p *pastReader) read(s settlement, names []string) (*pastQuestion, error) {
	r, a := p.r, p.now.ask
	a.Filter = assertion.Filter{Subject: a.Filter.Subject, Predicate: a.Filter.Predicate,
		Lifecycles: assertion.Lifecycles(), Superseded: true, Retracted: true, Quarantined: true, Void: true}
	rules, questions, err := r.RulesOf(a, names)
	if err != nil {
		return nil, err
	}
	all, err := r.scan(a, questions, heavyScan)
	if err != nil {
		return nil, err
	}
	if all.truncated {
		release, err := r.takeScanSlot()
		if err != nil {
			return nil, err
		}
		defer release()
		if all, err = r.scan(a, questions, v1.MaxScannedClaims); err != nil {
			return nil, err
		}
	}
	past := &pastQuestion{position: s.Commit.Position, commonNames: map[string]string{}}
	if all.truncated {
		past.Scanned, past.Truncated = all.read, true
		return past, nil
	}
	back := rewinder{r: r, position: s.Commit.Position, asInCopy: s.Entry.State() == nil && all.read <= SampledForSources}
	if all.claims, err = back.counted(all.claims); err != nil {
		return nil, err
	}
	if alias := rules.Alias; alias != nil {
		rules.Alias = func(value string) string {
			past.commonNames[value] = alias(value)
			return past.commonNames[value]
		}
	}
	r.At = s.Commit.At
	if state := s.Entry.State(); state != nil {
		r.At = state.At
	}
	past.Input, err = r.weigh(a, questions, rules, all)
	return past, err
}

// takeScanSlot makes a read a heavy one, and waits until it may hold many claims in memory.
func (r Reader) takeScanSlot() (release func(), _ error) {
	if r.Throttle.Light() {
		if err := r.Throttle.Admit(r.Ctx); err != nil {
			return nil, err
		}
	}
	select {
	case r.Engine.scans <- struct{}{}:
		return func() { <-r.Engine.scans }, nil
	case <-r.Ctx.Done():
		return nil, r.Ctx.Err()
	}
}

// lapsedAt returns the cited claims that had already lapsed, for a decision without a basis that says so.
func (p *pastReader) lapsedAt(s settlement, names []string) ([]assertion.Hash, error) {
	if s.Entry.Basis != nil {
		return nil, nil
	}
	lapsed, err := p.r.lapsedCitations(&p.last.Input, names, s.Entry.Evidence)
	if s.Entry.Reason == assertion.ErasedText { // an erasure blanks the reasons of the decisions before it that cite its claims
		lapsed = slices.DeleteFunc(lapsed, func(h assertion.Hash) bool {
			_, err := p.r.View.Get(h)
			return errors.Is(err, cluster.ErrErased)
		})
	}
	return lapsed, err
}

// rewinder takes claims back to what they were at a position in the log.
type rewinder struct {
	r        Reader
	position assertion.Position
	// asInCopy lets a reinstatement or an approval count from the start, because an export has only a
	// source's last status and a claim's last approval. It is not for large questions, whose states are cached.
	asInCopy bool
}

func (w rewinder) late(c assertion.Commit) bool { return c.Compare(w.position) > 0 }

// counted returns those of some claims that counted at the position.
func (w rewinder) counted(claims []*assertion.Claim) (counted []*assertion.Claim, _ error) {
	keys := w.r.View.Keys().Before(w.late)
	for i, c := range claims {
		if i%claimsPerStep == 0 {
			if err := w.r.Ctx.Err(); err != nil {
				return nil, err
			}
		}
		if w.late(c.Commit) {
			continue
		}
		then := *c
		then.JudgeBy(keys)
		if then.Void {
			continue
		}
		if err := cmp.Or(w.rewindStage(&then), w.rewindSource(&then), w.rewindReview(&then)); err != nil {
			return nil, err
		}
		if then.Visible() && !then.SourceRetracted {
			counted = append(counted, &then)
		}
	}
	return counted, nil
}

func (w rewinder) rewindStage(c *assertion.Claim) error {
	supersessions, err := w.r.View.Supersessions(c.Hash)
	if err != nil {
		return err
	}
	c.Superseded, c.Stage = false, c.Lifecycle
	for _, s := range supersessions {
		if !w.late(s.Commit) && s.Entry.Type != assertion.Refines {
			c.Superseded = s.Entry.Type.Hides()
		}
	}
	transitions, err := w.r.View.Transitions(c.Hash)
	for _, t := range transitions {
		if !w.late(t.Commit) && !t.Void {
			c.Stage = t.Lifecycle
		}
	}
	return err
}

func (w rewinder) rewindSource(c *assertion.Claim) error {
	c.SourceRetracted = false
	for _, h := range slices.Compact([]assertion.Hash{c.SourceHash, c.NamedSource()}) {
		source, err := w.r.Whole.Source(h)
		if err != nil {
			return err
		}
		statuses := source.Statuses
		if w.asInCopy && len(statuses) > 0 {
			statuses = statuses[len(statuses)-1:]
		}
		retracted := false
		for _, status := range statuses {
			if !w.late(status.Commit) {
				retracted = status.Entry.Retracted
			}
		}
		c.SourceRetracted = c.SourceRetracted || retracted
	}
	return nil
}

func (w rewinder) rewindReview(c *assertion.Claim) error {
	if c.Review == assertion.NotQuarantined {
		return nil
	}
	reviews, err := w.r.View.ReviewsOf(c.Hash)
	if len(reviews) > 0 && !w.asInCopy {
		c.Review = assertion.ReviewPending
	}
	reviews = slices.DeleteFunc(reviews, func(review assertion.Recorded[*assertion.QuarantineReview]) bool { return w.late(review.Commit) })
	if len(reviews) > 0 && reviews[len(reviews)-1].Entry.Approved {
		c.Review = assertion.ReviewApproved
	}
	return err
}

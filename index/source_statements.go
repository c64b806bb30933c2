package index

import (
	"bytes"
	"errors"
	"math"
	"slices"

	"github.com/cockroachdb/pebble/v2"

	"github.com/stemedb/stemedb/assertion"
)

// SourceOutline bounds the different statements of a source on a question, and says whether a claim on the
// question may be complete. It reads no claim. Like CountAgentValues, it may tell of a newer state than the view's.
// With repetitions, it tells of more than one statement if a value may have several claims.
func (v *View) SourceOutline(q assertion.Question, source assertion.Hash, repetitions bool) (statements int, mayBeComplete bool, _ error) {
	if v.known != nil || v.recounting() {
		return math.MaxInt, true, nil
	}
	state, err := v.recentState(question(q.Subject, q.Predicate))
	if err != nil {
		return 0, false, err
	}

	statements = int(state.qualified)
	if state.inline || state.id == (seq{}) {
		if !repetitions {
			return statements + int(state.inlineList.statements(source)), true, nil
		}
		for e := range state.inlineList.entries {
			if e.source() == nameTag(source[:]) {
				statements++
			}
		}
		return statements, true, nil
	}

	mayBeComplete = state.composition.complete != 0 || state.qualified > 0
	raw, err := v.cachedSupport(supportKey(supportSource, state.id[:], source[:]))
	if errors.Is(err, pebble.ErrNotFound) {
		return statements, mayBeComplete, nil
	}
	if err != nil {
		return 0, false, err
	}
	record, err := decodeSource(raw)
	if err != nil {
		return 0, false, v.db.checkCorruption(err)
	}

	if repetitions && record.kept > 0 {
		statements++
	}
	return statements + int(max(record.kept, 1)), mayBeComplete, nil
}

// GivesValue reports whether a key, or another of its line, has a visible claim for a source on a question, and has not
// unset it since. It reads no claim, and says false where it would have to. Like SourceOutline, it may tell of a newer state.
func (v *View) GivesValue(q assertion.Question, source assertion.Hash, key assertion.AgentID) (bool, error) {
	if v.known != nil || v.recounting() {
		return false, nil
	}
	state, err := v.recentState(question(q.Subject, q.Predicate))
	if err != nil {
		return false, err
	}

	who := agentOnSource{state.id, source, v.Keys().Voice(key)}
	if state.inline || state.id == (seq{}) {
		return state.inlineList.givesOnlyValues(who), nil
	}

	current, err := v.recentStatement(&who)
	if errors.Is(err, pebble.ErrNotFound) {
		return false, nil
	}
	return err == nil && current.value != unknownID, err
}

// unknownID and unknownTag stand for the value that unsets.
var unknownID, unknownTag = idOf(assertion.Unknown()), tagOf(assertion.Unknown())

// givesOnlyValues reports whether an agent has claims for a source, and none of them may unset the others.
func (r inlineList) givesOnlyValues(who agentOnSource) (found bool) {
	for e := range r.entries {
		if e.source() != nameTag(who.source[:]) || e.agent() != nameTag(who.agent[:]) {
			continue
		}
		if e.value() == unknownTag {
			return false
		}
		found = true
	}
	return found
}

// recentStatement returns an agent's current statement on a question with sums, or pebble.ErrNotFound.
func (v *View) recentStatement(who *agentOnSource) (statement, error) {
	raw, err := v.cachedSupport(who.sourceKey())
	if err != nil {
		return statement{}, err
	}
	record, err := decodeSource(raw)
	switch {
	case err != nil:
		return statement{}, v.db.checkCorruption(err)
	case record.kept == 0 && record.agent == who.agent:
		return record.only, nil
	case record.kept == 0:
		return statement{}, pebble.ErrNotFound
	}

	raw, err = v.cachedSupport(who.key(supportCurrent))
	if err != nil {
		return statement{}, err
	}
	current, err := decodeStatement(raw)
	return current, v.db.checkCorruption(err)
}

// SourceRetracted reports whether the source of a claim is retracted. The claim need not be stored.
func (v *View) SourceRetracted(a *assertion.Assertion) (bool, error) {
	if v.db.used.lacks(aboutStatus) {
		return false, nil
	}
	return v.sourceRetracted(&assertion.Claim{Assertion: *a})
}

// WalkQualified visits the visible claims on a question that have a period or a denial, newest first, until
// visit returns false. It reports false if the view has no sums. WalkStatements must not be called then.
func (v *View) WalkQualified(q assertion.Question, visit func(*assertion.Claim) bool) (ok bool, _ error) {
	if v.known != nil || v.recounting() {
		return false, nil
	}
	state, err := v.storedState(question(q.Subject, q.Predicate))
	if err != nil {
		return false, err
	}
	if state.qualified == 0 {
		return true, nil
	}

	return true, v.db.walkGroups(v.snapshot, supportKey(supportQualified, state.id[:]), orderLen, func(k, _ []byte) (bool, error) {
		c, err := v.load(orderKey(k[len(k)-orderLen:]).seq())
		if err != nil {
			return false, err
		}
		if !visit(c) {
			return false, errStop
		}
		return false, nil
	})
}

// statementVisitor says whether it wants more claims of a signer, and whether that includes earlier claims of the
// same value.
type statementVisitor = func(assertion.Voice) (more, repetitions bool)

// WalkStatements visits the visible claims of a source on a question that have no period and deny nothing, each
// signer's newest first. Beyond a number of others, signers that are not among agents may be left out. A signer is
// named by the first key of its line.
func (v *View) WalkStatements(q assertion.Question, source assertion.Hash, agents []assertion.AgentID, others int, visit statementVisitor) (err error) {
	names := question(q.Subject, q.Predicate)
	w := statementWalk{agentWalk: agentWalk{view: v}, source: source, visit: visit}
	defer func() { err = errors.Join(err, w.close()) }()

	if w.state, err = v.storedState(names); err != nil {
		return err
	}
	if w.state.inline {
		return w.walkInline(names)
	}

	raw, err := v.db.get(v.snapshot, supportKey(supportSource, w.state.id[:], source[:]))
	if errors.Is(err, pebble.ErrNotFound) {
		return nil
	}
	if err != nil {
		return err
	}
	record, err := decodeSource(raw)
	if err != nil {
		return v.db.checkCorruption(err)
	}
	if record.kept == 0 {
		return w.walkSigner(record.agent, record.only, 0)
	}
	return w.walkSigners(agents, others, record.kept-1)
}

// statementWalk is one call of WalkStatements.
type statementWalk struct {
	agentWalk
	source assertion.Hash
	visit  statementVisitor
}

// walkSigners walks the signers of a source that has several statements. None has more than replaced former values.
func (w *statementWalk) walkSigners(agents []assertion.AgentID, others int, replaced uint64) error {
	prefix := supportKey(supportCurrent, w.state.id[:], w.source[:])
	for from := prefix; ; {
		it, err := w.below(prefix)
		if err != nil {
			return err
		}
		if !it.SeekGE(from) {
			return w.view.db.checkCorruption(it.Error())
		}

		var agent assertion.AgentID
		copy(agent[:], it.Key()[len(prefix):])
		from = slices.Concat(it.Key(), zero)
		if !slices.Contains(agents, agent) {
			if others == 0 {
				next, found := nextAgent(agents, agent)
				if !found {
					return nil
				}
				from = slices.Concat(prefix, next[:])
				continue
			}
			others--
		}

		current, err := decodeStatement(it.Value())
		if err != nil {
			return w.view.db.checkCorruption(err)
		}
		if err := w.walkSigner(agent, current, replaced); err != nil {
			return err
		}
	}
}

// nextAgent returns the first of some agents that sorts after another.
func nextAgent(agents []assertion.AgentID, after assertion.AgentID) (next assertion.AgentID, found bool) {
	for _, agent := range agents {
		if bytes.Compare(agent[:], after[:]) > 0 && (!found || bytes.Compare(agent[:], next[:]) < 0) {
			next, found = agent, true
		}
	}
	return next, found
}

// walkSigner merges a signer's former values, of which there are at most replaced, with the repetitions that are wanted.
func (w *statementWalk) walkSigner(agent assertion.AgentID, current statement, replaced uint64) error {
	type pendingClaim struct {
		order      orderKey
		value      valueID
		repetition bool
	}
	who := agentOnSource{w.state.id, w.source, agent}
	older := replacedWalk{who: &who, last: current.order, most: replaced}
	pending := []pendingClaim{{order: current.order, value: current.value}}
	for len(pending) > 0 {
		next := slices.MinFunc(pending, func(a, b pendingClaim) int { return bytes.Compare(a.order[:], b.order[:]) })
		pending = slices.DeleteFunc(pending, func(p pendingClaim) bool { return p == next })

		c, err := w.view.load(next.order.seq())
		if err != nil {
			return err
		}
		more, repetitions := w.visit(assertion.Voice{Claim: c, Agent: agent})
		if !more {
			return nil
		}

		if repetitions {
			earlier, _, err := w.after(who.key(supportEarlier, next.value[:]), &next.order)
			if err != nil {
				return err
			}
			if earlier != nil {
				pending = append(pending, pendingClaim{*earlier, next.value, true})
			}
		}

		if next.repetition {
			continue
		}
		former, value, err := w.nextReplaced(&older)
		if err != nil {
			return err
		}
		if former != nil {
			pending = append(pending, pendingClaim{order: *former, value: value})
		}
	}
	return nil
}

// walkInline walks a question without sums. Its inline list has no timestamps, so the order comes from the keys of the
// question. If those are mostly of hidden claims, it loads the rest of the list and sorts it.
func (w *statementWalk) walkInline(names []byte) error {
	pending := make([]*inlineEntry, 0, maxInlineClaims)
	for e := range w.state.inlineList.entries {
		if e.source() == nameTag(w.source[:]) {
			pending = append(pending, e)
		}
	}
	positionOf := func(s seq) int {
		return slices.IndexFunc(pending, func(e *inlineEntry) bool { return e.seq() == s })
	}
	visit := func(c *assertion.Claim) {
		agent, _ := c.Voice(0)
		more := true
		if c.SourceHash == w.source {
			more, _ = w.visit(assertion.Voice{Claim: c, Agent: agent})
		}
		pending = slices.DeleteFunc(pending, func(e *inlineEntry) bool {
			return e.seq() == newSeq(c.Commit.Position) || !more && e.agent() == nameTag(agent[:])
		})
	}

	if len(pending) > 1 {
		keys := 0
		err := w.view.db.walkGroups(w.view.snapshot, key(spaceQuestion, names), orderLen, func(k, _ []byte) (bool, error) {
			if s := orderKey(k[len(k)-orderLen:]).seq(); positionOf(s) >= 0 {
				c, err := w.view.load(s)
				if err != nil {
					return false, err
				}
				visit(c)
			}

			keys++
			if len(pending) <= 1 || keys == 2*maxInlineClaims {
				return false, errStop
			}
			return false, nil
		})
		if err != nil {
			return err
		}
	}

	rest, err := w.view.loadInline(w.state.inlineList, func(e *inlineEntry) bool { return positionOf(e.seq()) >= 0 })
	if err != nil {
		return err
	}
	slices.SortFunc(rest, assertion.NewestFirst)
	for _, c := range rest {
		if positionOf(newSeq(c.Commit.Position)) >= 0 {
			visit(c)
		}
	}
	return nil
}

package index

import (
	"bytes"
	"errors"
	"slices"

	"github.com/cockroachdb/pebble/v2"

	"github.com/stemedb/stemedb/assertion"
)

// fewSources is up to how many sources of a question are cheaper to read than its claims.
const fewSources = 64

// recent returns the value of a key of spaceSupport for a hint, or pebble.ErrNotFound. It asks the
// writer's cache first, so the value may be newer than the view.
func (v *View) recent(k []byte) ([]byte, error) {
	if raw, known := v.db.writer.support.copyOf(k); known {
		return raw, nil
	}
	return v.db.get(v.snapshot, k)
}

// recentState is recent for the state of a question. It returns the zero state if there is none.
func (v *View) recentState(q []byte) (questionState, error) {
	raw, err := v.recent(questionStateKey(q))
	if errors.Is(err, pebble.ErrNotFound) {
		return questionState{}, nil
	}
	if err != nil {
		return questionState{}, err
	}
	t, err := decodeQuestionState(raw)
	return t, v.db.explain(err)
}

// Opinions is how many values an agent gives on a question. It is for hints: the answer may be
// that of a newer state than the view's, and is perhapsSeveral while claims are counted again.
func (v *View) Opinions(subject, predicate string, agent assertion.AgentID) (values uint64, err error) {
	if v.recounting() {
		return perhapsSeveral, nil
	}
	agent = v.Keys().Voice(agent)
	t, err := v.recentState(question(subject, predicate))
	if err != nil || t.rolled || t.values == 0 {
		return t.roll.opinions(agent), err
	}
	raw, err := v.recent(supportKey(supportAgent, t.id[:], agent[:]))
	if errors.Is(err, pebble.ErrNotFound) {
		return 0, nil
	}
	if err != nil {
		return 0, err
	}
	r, err := decodeAgent(raw)
	return r.values, v.db.explain(err)
}

// Statements is how many statements a source makes on a question, counting each signer and value
// once. Like Opinions, it is for hints.
func (v *View) Statements(subject, predicate string, source assertion.Hash) (uint64, error) {
	if v.recounting() {
		return perhapsSeveral, nil
	}
	raw, err := v.stateOf(questionStateKey(question(subject, predicate)))
	if err == nil {
		t, undecoded := decodeQuestionState(raw)
		if undecoded != nil || t.rolled {
			return t.roll.statements(source), v.db.explain(undecoded)
		}
		raw, err = v.db.get(v.snapshot, supportKey(supportSource, t.id[:], source[:]))
	}
	if errors.Is(err, pebble.ErrNotFound) {
		return 0, nil
	}
	if err != nil {
		return 0, err
	}
	record, err := decodeSource(raw)
	return max(record.kept, 1), v.db.explain(err)
}

// WalkOthers visits the visible claims of an agent on the question of a that state another
// value, newest first, until visit returns false. It reads at most scan claims.
func (v *View) WalkOthers(a *assertion.Assertion, agent assertion.AgentID, scan int, visit func(*assertion.Claim) bool) error {
	filter := assertion.Filter{Subject: a.Subject, Predicate: a.Predicate, Agent: &agent}
	q, voice := question(a.Subject, a.Predicate), v.Keys().Voice(agent)
	t, err := v.recentState(q)
	if err != nil {
		return err
	}
	if t.rolled && t.qualified == 0 && v.known == nil && !v.recounting() {
		stated := tagOf(a.Object)
		others, err := v.loadRoll(t.roll, func(e *rollEntry) bool {
			return e.agent() == nameTag(voice[:]) && e.value() != stated && e.seq().position().Index <= v.head.applied.Index
		})
		slices.SortFunc(others, assertion.NewestFirst)
		for _, c := range others[:min(len(others), scan)] {
			if filter.Match(c) && !visit(c) {
				break
			}
		}
		return err
	}
	said, complete, err := v.statementsOf(q, voice)
	if err != nil {
		return err
	}
	if !complete || len(said) > scan {
		_, err = v.Walk(filter, scan, func(c *assertion.Claim) bool { return c.Object == a.Object || visit(c) })
		return err
	}
	slices.SortFunc(said, func(x, y statement) int { return bytes.Compare(x.order[:], y.order[:]) })
	stated := idOf(a.Object)
	for i := range said {
		if said[i].value == stated {
			continue
		}
		if c, err := v.load(said[i].order.seq()); err != nil || filter.Match(c) && !visit(c) {
			return err
		}
	}
	return nil
}

// statementsOf returns what an agent says on a question. That is complete in the common case, in
// which each source has one plain claim with one signer.
func (v *View) statementsOf(q []byte, agent assertion.AgentID) (said []statement, complete bool, err error) {
	if v.known != nil || v.recounting() || agent.Ownerless() {
		return nil, false, nil
	}
	if said, complete = v.db.writer.support.statementsOf(q, agent, v.head.applied.Index); complete {
		return said, true, nil
	}
	return v.readStatements(q, agent)
}

// readStatements is statementsOf from the records of the question's sources.
func (v *View) readStatements(q []byte, agent assertion.AgentID) (said []statement, complete bool, err error) {
	raw, err := v.db.get(v.snapshot, questionStateKey(q))
	if errors.Is(err, pebble.ErrNotFound) {
		return nil, false, nil
	}
	if err != nil {
		return nil, false, err
	}
	t, err := decodeQuestionState(raw)
	if err != nil || t.rolled || t.qualified > 0 || t.values > fewSources {
		return nil, false, v.db.explain(err)
	}
	sources, repeated := supportKey(supportSource, t.id[:]), supportKey(supportEarlier, t.id[:])
	it, err := v.snapshot.NewIter(&pebble.IterOptions{LowerBound: sources, UpperBound: upperBound(sources)})
	if err != nil {
		return nil, false, v.db.explain(err)
	}
	defer func() { err = v.db.explain(errors.Join(err, it.Close())) }()
	for read, ok := 0, it.First(); ok; read, ok = read+1, it.Next() {
		record, err := decodeSource(it.Value())
		if err != nil || record.kept > 0 || read == fewSources {
			return nil, false, err
		}
		if record.agent == agent {
			said = append(said, record.only)
		}
	}
	if err := it.Error(); err != nil {
		return nil, false, err
	}
	it.SetBounds(repeated, upperBound(repeated))
	return said, !it.First(), nil
}

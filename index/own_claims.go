package index

import (
	"container/heap"
	"errors"

	"github.com/cockroachdb/pebble/v2"

	"github.com/stemedb/stemedb/assertion"
)

const (
	// fewSources is up to how many sources of a question are cheaper to read than its claims.
	fewSources = 64
	// On a question with more, WalkOwnOtherValues reads the newest fewClaims, and then lists of fewSources keys. It
	// goes on with further times as many of each, up to lists of mostListed keys.
	fewClaims  = 32
	further    = 8
	mostListed = 4096
)

// cachedSupport returns the value of a key of spaceSupport for a hint, or pebble.ErrNotFound. It asks the
// writer's cache first, so the value may be newer than the view.
func (v *View) cachedSupport(k []byte) ([]byte, error) {
	if raw, known := v.db.writer.support.copyOf(k); known {
		return raw, nil
	}
	return v.db.get(v.snapshot, k)
}

// recentState is recent for the state of a question.
func (v *View) recentState(q []byte) (questionState, error) {
	return v.decodedState(v.cachedSupport(questionStateKey(q)))
}

// storedState is recentState as of the view.
func (v *View) storedState(q []byte) (questionState, error) {
	return v.decodedState(v.stateOf(questionStateKey(q)))
}

// decodedState decodes what a lookup of a question's state returned. It gives the zero state if there is none.
func (v *View) decodedState(raw []byte, err error) (questionState, error) {
	if errors.Is(err, pebble.ErrNotFound) {
		return questionState{}, nil
	}
	if err != nil {
		return questionState{}, err
	}
	t, err := decodeQuestionState(raw)
	return t, v.db.checkCorruption(err)
}

// CountAgentValues is how many values an agent gives on a question. It is for hints: the answer may be
// that of a newer state than the view's, and is perhapsSeveral while claims are counted again.
func (v *View) CountAgentValues(subject, predicate string, agent assertion.AgentID) (values uint64, err error) {
	if v.recounting() {
		return perhapsSeveral, nil
	}
	agent = v.Keys().Voice(agent)
	t, err := v.recentState(question(subject, predicate))
	if err != nil || t.inline || t.values == 0 {
		return t.inlineList.opinions(agent), err
	}
	raw, err := v.cachedSupport(supportKey(supportAgent, t.id[:], agent[:]))
	if errors.Is(err, pebble.ErrNotFound) {
		return 0, nil
	}
	if err != nil {
		return 0, err
	}
	r, err := decodeAgent(raw)
	return r.values, v.db.checkCorruption(err)
}

// CountSourceStatements is how many statements a source makes on a question, counting each signer and value
// once. Like CountAgentValues, it is for hints.
func (v *View) CountSourceStatements(subject, predicate string, source assertion.Hash) (uint64, error) {
	if v.recounting() {
		return perhapsSeveral, nil
	}
	t, err := v.recentState(question(subject, predicate))
	if err != nil || t.inline || t.id == (seq{}) {
		return t.inlineList.statements(source), err
	}
	raw, err := v.cachedSupport(supportKey(supportSource, t.id[:], source[:]))
	if errors.Is(err, pebble.ErrNotFound) {
		return 0, nil
	}
	if err != nil {
		return 0, err
	}
	record, err := decodeSource(raw)
	return max(record.kept, 1), v.db.checkCorruption(err)
}

// WalkOwnClaims visits the visible claims of an agent on the question and the source of a, newest first, until
// visit returns false or it has read scan of them. It finds those with a period or a denial only if
// qualified is set, and only among the newest scan such claims on the question.
func (v *View) WalkOwnClaims(a *assertion.Assertion, agent assertion.AgentID, qualified bool, scan int, visit func(*assertion.Claim) bool) (err error) {
	filter := assertion.Filter{Subject: a.Subject, Predicate: a.Predicate, Source: &a.SourceHash, OwnSource: true, Agent: &agent}
	selected := func(c *assertion.Claim) bool { return !filter.Match(c) || !qualified && c.Qualified() || visit(c) }
	w := agentWalk{view: v, agent: v.Keys().Voice(agent)}
	if !v.keepsStatements(w.agent) {
		_, err = v.Walk(filter, scan, selected)
		return err
	}
	defer func() { err = errors.Join(err, w.close()) }()
	if w.state, err = v.storedState(question(a.Subject, a.Predicate)); err != nil {
		return err
	}
	if w.state.inline {
		err = w.queueInline(&a.SourceHash)
	} else {
		err = w.queueSource(a.SourceHash)
	}
	if err == nil && qualified {
		err = w.queueQualified(nil, scan)
		scan *= 2
	}
	if err != nil {
		return err
	}
	return w.run(scan, selected)
}

// WalkOwnOtherValues visits the visible claims of an agent on the question of a that state another value, newest
// first, until visit returns false. It leaves out those that a replaces, which are on its source and
// not newer. Where no key leads to the agent's claims, it looks at the newest scan on the question.
// It is for hints, and may leave out a claim that has been hidden since the view was opened.
func (v *View) WalkOwnOtherValues(a *assertion.Assertion, agent assertion.AgentID, scan int, visit func(*assertion.Claim) bool) (err error) {
	filter := assertion.Filter{Subject: a.Subject, Predicate: a.Predicate, Agent: &agent}
	var last *assertion.Claim // a second way of finding them continues after it
	stopped := false
	selected := func(c *assertion.Claim) bool {
		replaced := c.SourceHash == a.SourceHash && c.Timestamp <= a.Timestamp
		if replaced || c.Object == a.Object || !filter.Match(c) || last != nil && assertion.NewestFirst(c, last) <= 0 {
			return true
		}
		last, stopped = c, !visit(c)
		return !stopped
	}
	w := agentWalk{view: v, agent: v.Keys().Voice(agent), other: a, otherValue: idOf(a.Object)}
	if !v.keepsStatements(w.agent) {
		_, err = v.Walk(filter, scan, selected)
		return err
	}
	defer func() { err = errors.Join(err, w.close()) }()
	queued, err := w.queueFew(question(a.Subject, a.Predicate))
	// The newest claims soon have enough if the agent often differs from itself, and the lists are short if
	// few do. Trying both in turns costs a small multiple of whichever is cheaper.
	for claims, keys := fewClaims, fewSources; err == nil && !queued && keys <= mostListed; claims, keys = further*claims, further*keys {
		if keys == mostListed {
			claims = scan
		}
		var complete bool
		complete, err = v.Walk(filter, min(claims, scan), selected)
		if complete || stopped || err != nil {
			return err
		}
		queued, err = w.queueMany(keys)
	}
	if err != nil || !queued {
		return err
	}
	if err := w.queueQualified(nil, scan); err != nil {
		return err
	}
	return w.run(2*scan, selected)
}

// queueFew queues the agent's claims on a question that has few claims or few sources.
func (w *agentWalk) queueFew(q []byte) (queued bool, err error) {
	v := w.view
	if w.state, err = v.recentState(q); err != nil {
		return false, err
	}
	if w.state.inline {
		return true, w.queueInline(nil)
	}
	if said, complete := v.db.writer.support.statementsOf(q, w.agent, v.head.applied.Index); complete {
		for i := range said {
			heap.Push(&w.queue, queuedClaim{order: said[i].order, skipped: said[i].value == w.otherValue})
		}
		return true, nil
	}
	if w.state, err = v.storedState(q); err != nil {
		return false, err
	}
	if w.state.inline {
		return true, w.queueInline(nil)
	}
	return w.queueAllSources(fewSources)
}

// queueMany finds the agent's sources in one of two lists: the statements that give another value, and
// the sources of the question. It reports false if both are longer than most.
func (w *agentWalk) queueMany(most int) (queued bool, err error) {
	if most > fewSources { // which queueFew has tried
		queued, err = w.queueAllSources(most)
		if queued || err != nil {
			return queued, err
		}
	}
	return w.queueDissent(most)
}

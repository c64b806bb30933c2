package index

// This file decides what a claim changes in the sums. Nothing in it reads or writes a key: support_statements.go
// loads what the rules need, and support_writes.go stores the outcome.
//
// For example, an agent reports on one source that a door is open at time 1, closed at 2 and open at 3. If the
// question has sums, these are the main keys after each claim (support.go lists all kinds):
//
//	                   open at 1    closed at 2     open at 3
//	supportSource      open@1       2 statements    2 statements
//	supportCurrent                  closed@2        open@3
//	supportReplaced                 open@1          closed@2
//	supportLatest                   1 → open        2 → closed
//	supportEarlier                                  open@1
//	sums of open       1 and 1      0 and 1         1 and 1
//	sums of closed                  1 and 1         0 and 1
//
// The two sums are the voices where values exclude each other, and where they can coexist. A source's only statement
// is stored in its record, and moves to keys of its own when a second one comes. An agent has one statement for each
// value, so the third claim turns the first into a repetition, which counts again if the third is retracted.

// heldStatements are the statements of an agent on a source that one of its claims can affect.
type heldStatements struct {
	// current is the agent's newest statement, or nil if it has none.
	current *statement
	// onValue is its statement on the claim's value, or nil. It may be the current one.
	onValue *statement
}

// layer is that of onValue, which must not be nil.
func (h heldStatements) layer() statementLayer {
	if h.onValue.value == h.current.value {
		return layerCurrent
	}
	return layerReplaced
}

// includes reports whether a claim is the agent's statement on its value, and no mere repetition.
func (h heldStatements) includes(st *statement) bool {
	return h.onValue != nil && h.onValue.order == st.order
}

// statementChange is what becomes of the statements of an agent on a source. A nil field changes nothing.
type statementChange struct {
	// remove leaves the layer from, and add enters the layer to.
	remove, add *statement
	from, to    statementLayer
	// demote is the current statement, which is now a replaced one.
	demote *statement
	// promote says that the newest replaced statement becomes the current one in the end.
	promote bool
	// addRepetition and removeRepetition enter and leave the older claims on a value, which are in no sum.
	addRepetition, removeRepetition *statement
}

// whenShown is the rule for a claim that has become visible. The newest claim on each value is a statement, and the
// newest statement is the current one.
func whenShown(held heldStatements, st *statement) statementChange {
	if held.onValue != nil && held.onValue.newer(st) {
		return statementChange{addRepetition: st}
	}

	change := statementChange{add: st, to: layerCurrent}
	if held.onValue != nil {
		change.remove = held.onValue
		change.from = held.layer()
		change.addRepetition = held.onValue
	}

	switch {
	case held.current == nil:
	case !st.newer(held.current):
		change.to = layerReplaced
	case held.current.value != st.value:
		change.demote = held.current
	}
	return change
}

// whenHidden is the rule for a claim that is no longer visible. What the agent said before then counts again.
// repetition is its newest older claim on the same value, or nil.
func whenHidden(held heldStatements, st, repetition *statement) statementChange {
	if !held.includes(st) {
		return statementChange{removeRepetition: st}
	}
	return statementChange{
		remove: held.onValue, from: held.layer(),
		add: repetition, to: layerReplaced, removeRepetition: repetition,
		promote: held.layer() == layerCurrent,
	}
}

// whenOriginalChanged is the rule for a copy whose original was shown or hidden. It keeps its place, and only begins
// or ceases to add a voice.
func whenOriginalChanged(held heldStatements, st *statement) statementChange {
	if !held.includes(st) || held.onValue.silent == st.silent {
		return statementChange{}
	}
	return statementChange{remove: held.onValue, from: held.layer(), add: st, to: held.layer()}
}

// changesStrength reports whether a claim repeats a statement, which may be nil, with another class or confidence.
func changesStrength(held, st *statement) bool {
	return held != nil && (held.class != st.class || held.stated != st.stated)
}

// sourceSupportOf is what a source with only one statement adds to its value. That of nil is nothing.
func sourceSupportOf(st *statement) *sourceSupport {
	s := new(sourceSupport)
	if st != nil && !st.silent {
		s.add(st, layerCurrent)
	}
	return s
}

// remove takes out one statement. If it reports true, the strongest of the others must be looked up again.
func (t *strongestStatement) remove(st *statement) (stale bool) {
	t.n--
	if t.n == 0 {
		*t = strongestStatement{}
		return false
	}
	return t.mayComeFrom(st)
}

// remove reverses add. The result is that of strongestStatement.remove.
func (s *sourceSupport) remove(st *statement, l statementLayer) (stale bool) {
	if l == layerCurrent {
		stale = s.one.remove(st)
	}
	staleForMany := s.many.remove(st)
	return stale || staleForMany
}

// move takes a statement from the other layer to the given one. The result is that of strongestStatement.remove.
func (s *sourceSupport) move(st *statement, to statementLayer) (stale bool) {
	if to == layerReplaced {
		return s.one.remove(st)
	}
	s.one.add(st)
	return false
}

// noteMember keeps the newest timestamps of a value up to date when a statement comes or goes.
func (s *valueSums) noteMember(st *statement, l statementLayer, there bool) {
	if l == layerReplaced {
		s.separateMany()
	}

	for _, t := range []*tally{&s.one, s.many} {
		if t == nil || t == &s.one && l == layerReplaced {
			continue
		}
		switch newest, at := &t.tiers[st.class].newest, st.order.timestamp(); {
		case there && at >= *newest:
			*newest = at
			t.staleNewest[st.class] = false
		case !there && at == *newest:
			t.staleNewest[st.class] = true
		}
	}
}

package index

import "testing"

func statedAt(value byte, timestamp uint64) *statement {
	return &statement{value: valueID{value}, order: newOrder(timestamp, seq{})}
}

func TestWhatAClaimChangesInTheSums(t *testing.T) {
	open1, open2, closed3, open4 := statedAt('o', 1), statedAt('o', 2), statedAt('c', 3), statedAt('o', 4)
	silent := *open2
	silent.silent = true
	isOpen, wasOpen := heldStatements{open2, open2}, heldStatements{closed3, open2}

	for name, c := range map[string]struct{ got, want statementChange }{
		"a first claim":        {whenShown(heldStatements{}, open1), statementChange{add: open1}},
		"another value":        {whenShown(heldStatements{current: open2}, closed3), statementChange{add: closed3, demote: open2}},
		"another value, late":  {whenShown(heldStatements{current: closed3}, open1), statementChange{add: open1, to: layerReplaced}},
		"the same value":       {whenShown(isOpen, open4), statementChange{add: open4, remove: open2, addRepetition: open2}},
		"the same value, late": {whenShown(isOpen, open1), statementChange{addRepetition: open1}},
		"a value returns": {whenShown(wasOpen, open4),
			statementChange{add: open4, remove: open2, from: layerReplaced, addRepetition: open2, demote: closed3}},
		"a replaced value, late": {whenShown(heldStatements{closed3, open1}, open2),
			statementChange{add: open2, to: layerReplaced, remove: open1, from: layerReplaced, addRepetition: open1}},

		"a repetition is hidden": {whenHidden(isOpen, open1, nil), statementChange{removeRepetition: open1}},
		"the current statement is hidden": {whenHidden(isOpen, open2, open1),
			statementChange{remove: open2, add: open1, to: layerReplaced, removeRepetition: open1, promote: true}},
		"a replaced statement is hidden": {whenHidden(wasOpen, open2, nil), statementChange{remove: open2, from: layerReplaced, to: layerReplaced}},

		"a copy falls silent":       {whenOriginalChanged(wasOpen, &silent), statementChange{remove: open2, from: layerReplaced, add: &silent, to: layerReplaced}},
		"a copy keeps its voice":    {whenOriginalChanged(isOpen, open2), statementChange{}},
		"a copy was repeated since": {whenOriginalChanged(heldStatements{open4, open4}, &silent), statementChange{}},
	} {
		if c.got != c.want {
			t.Errorf("%s: got %+v, want %+v", name, c.got, c.want)
		}
	}
}

func TestTheStrongestStatementIsLookedUpOnlyIfItMayHaveLeft(t *testing.T) {
	strong := &statement{stated: 1, contribution: newContribution(0, 1, 0)}
	weak := &statement{stated: 0.5, contribution: newContribution(0, 0.5, 0)}

	for name, c := range map[string]struct {
		change    func(*sourceSupport) bool
		stale     bool
		one, many uint64
	}{
		"the weak one leaves":        {func(s *sourceSupport) bool { return s.remove(weak, layerReplaced) }, false, 1, 1},
		"the strong one leaves":      {func(s *sourceSupport) bool { return s.remove(strong, layerCurrent) }, true, 0, 1},
		"the strong one is replaced": {func(s *sourceSupport) bool { return s.move(strong, layerReplaced) }, false, 0, 2},
		"the weak one counts again":  {func(s *sourceSupport) bool { return s.move(weak, layerCurrent) }, false, 2, 2},
	} {
		s := sourceSupportOf(strong)
		s.add(weak, layerReplaced)

		stale := c.change(s)
		if stale != c.stale || s.one.n != c.one || s.many.n != c.many {
			t.Errorf("%s: stale is %t, with %+v", name, stale, s)
		}
	}
}

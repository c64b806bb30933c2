package ingest

import (
	"reflect"
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/claims/history"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/query"
)

// belongsToHistory reports whether a record is a decision or an alias.
func belongsToHistory(record v1.RestoreRecord) bool {
	if len(record.Record) == 0 {
		return false
	}
	kind, _, _, err := assertion.OpenEntry(record.Record)
	return err == nil && (kind == assertion.KindSettlement || kind == assertion.KindAlias)
}

// addToHistory puts a decision or alias into a log entry if it continues the cluster's history, or
// overrules it. It returns the digest that the next record of the history continues.
func (r *restore) addToHistory(entry *logEntry, view View, item restoredItem) (next assertion.Hash, _ error) {
	hash, err := assertion.EntryHash(item.entry)
	if err != nil {
		return next, err
	}
	erased, err := view.Erased(hash)
	if err != nil {
		return next, err
	}
	stored, err := r.storedHistory(entry, view, item.entry)
	if err != nil {
		return next, err
	}
	next = history.ExtendByHash(item.previous, hash)
	_, present := stored.prefixes[next]
	repeats := stored.prefixes[item.previous] == hash
	decision, isDecision := item.entry.(*assertion.Settlement)
	switch {
	case erased && !present:
		return r.skip(item), nil
	case stored.is(item.previous):
		added, err := r.addContinuing(entry, view, item, repeats)
		if err != nil {
			return next, err
		}
		if added {
			stored.append(next, hash)
			return next, nil
		}
	case isDecision && !erased && r.records[item.position].Overrule:
		return next, r.addOverruling(entry, decision, item)
	case present:
		r.answer.Existing++
		return next, nil
	}
	r.answer.Diverged = append(r.answer.Diverged, item.position)
	if repeats { // the history means nearly the same without it, so the rest may still follow
		return r.skip(item), nil
	}
	r.answer.Existing++
	return next, nil
}

// skip lets a history go on without a record, and returns the digest that the next one continues.
func (r *restore) skip(item restoredItem) assertion.Hash {
	r.answer.Existing++
	r.answer.Skipped = append(r.answer.Skipped, item.position)
	return item.previous
}

// withoutAliases is a prefix that no name has. A conditional decision with this scope looks at none
// of its subject's other names, and withdraws no decision under them.
const withoutAliases = "\x00"

// addContinuing adds a record that continues the cluster's history. repeats says that it is identical to the last one.
//
// A decision gets the condition that nobody has decided on its question since the view, so that two restores
// at different nodes do not both store it. It gets none if this log entry changes the question before it,
// or if another name of its predicate has a decision, which the store would then withdraw.
//
// A repeated decision needs the condition, because the store would otherwise take it for a retry. So it
// is not added if that would withdraw a decision which the log entry does not withdraw anyway.
func (r *restore) addContinuing(entry *logEntry, view View, item restoredItem, repeats bool) (added bool, _ error) {
	decision, isDecision := item.entry.(*assertion.Settlement)
	if !isDecision || repeats && r.records[item.position].LogIndex == 0 { // without an index, it does count as a retry
		entry.items = append(entry.items, item)
		return true, nil
	}
	predicates, err := predicateNames(view, decision.Predicate)
	if err != nil {
		return false, err
	}
	conditional, withdrawn, err := withCondition(view, decision, predicates)
	if err != nil {
		return false, err
	}
	firstChange := entry.firstChangeTo(decision.Subject, predicates)
	switch {
	case !repeats && (firstChange < len(entry.items) || len(withdrawn) > 0):
		entry.items = append(entry.items, item)
	case entry.hasAll(withdrawn):
		item.conditional = conditional
		entry.items = slices.Insert(entry.items, firstChange, item)
	default:
		return false, nil
	}
	key, _ := history.KeyOf(decision)
	entry.decisions[key] = decision
	return true, nil
}

func predicateNames(view View, predicate string) ([]string, error) {
	described, err := view.Predicate(predicate)
	if err != nil || described == nil {
		return []string{predicate}, err
	}
	return described.Entry.Names(), nil
}

// withCondition returns a decision with the condition that the last one under the names of its predicate
// is still that of the view, and the reopenings that the store would add to it.
func withCondition(view View, decision *assertion.Settlement, predicates []string) (*assertion.Settlements, []assertion.Entry, error) {
	last, err := view.LastSettlements([]string{decision.Subject}, predicates, assertion.EndOfLog())
	if err != nil {
		return nil, nil, err
	}
	conditional := decision.If(0)
	conditional.Scope = withoutAliases
	if len(last) > 0 {
		conditional.Decisions[0].LastDecision = last[0].Commit.Index
	}
	var settled []assertion.Question
	for _, other := range last {
		if other.Entry.Value != nil {
			settled = append(settled, assertion.Question{Subject: other.Entry.Subject, Predicate: other.Entry.Predicate})
		}
	}
	return conditional, withdrawals(decision, settled), nil
}

// firstChangeTo returns the position of the first item that may affect a condition on a question, or
// else the number of items.
func (l *logEntry) firstChangeTo(subject string, predicates []string) int {
	for i := range l.items {
		switch e := l.items[i].entry.(type) {
		case *assertion.Settlement:
			if e.Subject == subject && slices.Contains(predicates, e.Predicate) {
				return i
			}
		case *assertion.Schema: // it may give the predicate other names
			if slices.ContainsFunc(predicates, e.Has) {
				return i
			}
		}
	}
	return len(l.items)
}

func (l *logEntry) hasAll(entries []assertion.Entry) bool {
	for _, e := range entries {
		if !slices.ContainsFunc(l.items, func(item restoredItem) bool { return reflect.DeepEqual(item.entry, e) }) {
			return false
		}
	}
	return true
}

// addOverruling adds a decision to a different history, unless it is in effect already. Like a new
// decision, it withdraws those under the question's other names.
func (r *restore) addOverruling(entry *logEntry, decision *assertion.Settlement, item restoredItem) error {
	return r.readLocally(func(reader query.Reader) error {
		effective, err := inEffect(reader, decision)
		if err != nil {
			return err
		}
		if effective {
			r.answer.Existing++
			return nil
		}
		settled, err := reader.SettledAs(assertion.Question{Subject: decision.Subject, Predicate: decision.Predicate})
		if err != nil {
			return err
		}
		last, err := reader.LastDecision(decision.Subject, decision.Predicate)
		if err != nil {
			return err
		}
		item.overrules = last != nil
		entry.items = append(entry.items, item)
		for _, withdrawal := range withdrawals(decision, settled) {
			entry.items = append(entry.items, restoredItem{entry: withdrawal, position: notInRequest})
		}
		key, _ := history.KeyOf(decision)
		entry.decisions[key] = decision
		return nil
	})
}

// inEffect reports whether the cluster has the same decision under exactly the same names. A reopening
// may only have made way for a decision under another name. So it is in effect unless the last
// decision on the question settles it under the reopening's own names.
func inEffect(reader query.Reader, decision *assertion.Settlement) (bool, error) {
	if decision.Value == nil {
		last, err := reader.LastDecision(decision.Subject, decision.Predicate)
		return last == nil || last.Value == nil || last.Subject != decision.Subject || last.Predicate != decision.Predicate, err
	}
	current, err := reader.View.Settlement(decision.Subject, decision.Predicate)
	if current == nil {
		return false, err
	}
	own := current.Entry
	return history.SameDecision(own, decision) && slices.Equal(own.Standing(), decision.Standing()) && slices.Equal(own.Evidence, decision.Evidence), nil
}

// readLocally reads this node's state. That is current, because the caller has a linearizable view open.
func (r *restore) readLocally(read func(query.Reader) error) error {
	return r.config.Engine.With(r.ctx, query.Options{Consistency: cluster.Consistency{Level: cluster.Local}}, read)
}

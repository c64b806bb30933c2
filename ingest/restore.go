package ingest

import (
	"context"
	"fmt"
	"log/slog"
	"reflect"
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/internal/history"
	"github.com/stemedb/stemedb/query"
)

// Restore is RestoreInOrder for records that say nothing about their log. They are written together,
// and each history among them must start at its beginning.
func (w *Writer) Restore(ctx context.Context, req Request, encoded [][]byte) (*v1.RestoreResponse, error) {
	records := make([]v1.RestoreRecord, len(encoded))
	for i := range encoded {
		records[i].Record = encoded[i]
	}
	return w.RestoreInOrder(ctx, req, records)
}

// RestoreInOrder puts records of another log into that of the cluster. It only adds: what the cluster
// has recorded by itself stays in effect, unless a decision asks to overrule it.
//
// Two rules make a copied history mean the same as the original:
//
//   - A decision or alias is added only if the cluster's history of it is exactly the one that the record
//     continues. So a repeated request adds nothing twice, and two different histories are never mixed.
//   - Decisions share a log entry only with records that were in the same entry of the original log. A
//     claim challenges a decision only from a later entry, and the decisions of one entry are undone together.
func (w *Writer) RestoreInOrder(ctx context.Context, req Request, records []v1.RestoreRecord) (*v1.RestoreResponse, error) {
	r := &restore{
		write: w.begin(ctx, req), records: records, answer: &v1.RestoreResponse{Refused: []v1.RestoreRefusal{}},
		sent: map[history.Key]assertion.Hash{}, stored: map[history.Key]*storedHistory{}, logLevel: slog.LevelDebug,
	}
	defer r.log()
	for r.next < len(records) {
		entry := &logEntry{decisions: map[history.Key]*assertion.Settlement{}}
		err := w.config.Open.With(ctx, cluster.Consistency{}, func(view View) error { return r.fill(entry, view) })
		if err == nil {
			err = r.commit(entry)
		}
		if err != nil && r.answer.Index > 0 {
			return nil, fmt.Errorf("%w: the restore stopped after some of its records (%w)", cluster.ErrOutcomeUnknown, err)
		}
		if err != nil {
			return nil, err
		}
	}
	return r.answer, nil
}

// restore is one request to restore records.
type restore struct {
	*write
	records []v1.RestoreRecord
	// next is the position of the first record that has not been looked at.
	next   int
	answer *v1.RestoreResponse
	// sent has the digest of each history of the request, up to the last record that was looked at.
	sent map[history.Key]assertion.Hash
	// stored caches the cluster's histories, including the records that are about to be written.
	stored   map[history.Key]*storedHistory
	logLevel slog.Level
}

// logEntry collects what is written together.
type logEntry struct {
	items []restoredItem
	// originalIndex is the index that the first item had in the original log.
	originalIndex uint64
	// decisions has the last decision of each history among the items.
	decisions map[history.Key]*assertion.Settlement
}

// restoredItem is an entry that a restore writes.
type restoredItem struct {
	entry     assertion.Entry
	admission assertion.Admission
	// position is that of its record in the request, or notInRequest.
	position int
}

const notInRequest = -1

// endsBefore reports whether a record must go into a later log entry.
func (l *logEntry) endsBefore(e assertion.Entry, originalIndex uint64) bool {
	if len(l.items) == 0 {
		return false
	}
	decision, isDecision := e.(*assertion.Settlement)
	if originalIndex != l.originalIndex {
		return isDecision || len(l.decisions) > 0
	}
	// A repeated decision names the log index of the one before it, which must therefore be stored first.
	key, _ := history.KeyOf(e)
	return isDecision && originalIndex != 0 && reflect.DeepEqual(l.decisions[key], decision)
}

// fill adds the next records to a log entry, until one of them needs a later entry. It counts
// those that are left out.
func (r *restore) fill(entry *logEntry, view View) error {
	blocks := copiedBlocks{writer: r.Writer, view: view}
	for ; r.next < len(r.records); r.next++ {
		record := &r.records[r.next]
		e, admission, err := decodeRecord(record.Record)
		if err == nil && entry.endsBefore(e, record.LogIndex) {
			return nil
		}
		if err == nil {
			r.notePrevious(e, record)
			err = r.validateRestored(e)
		}
		if err != nil {
			r.refuse(r.next, fault.Of(err))
			continue
		}
		if len(entry.items) == 0 {
			entry.originalIndex = record.LogIndex
		}
		if err := r.add(entry, view, &blocks, restoredItem{e, admission, r.next}); err != nil {
			return err
		}
	}
	return nil
}

// notePrevious remembers which history a record continues. If the record is then refused, the next
// one of its history takes its place.
func (r *restore) notePrevious(e assertion.Entry, record *v1.RestoreRecord) {
	if key, ok := history.KeyOf(e); ok && record.Previous != nil {
		r.sent[key] = *record.Previous
	}
}

// add puts a valid record into a log entry, unless the cluster has it or something newer.
func (r *restore) add(entry *logEntry, view View, blocks *copiedBlocks, item restoredItem) (err error) {
	exists := false
	switch e := item.entry.(type) {
	case *assertion.Settlement, *assertion.Alias:
		return r.addToHistory(entry, view, item)
	case *assertion.Source, *assertion.SourceStatus, *assertion.Label, *assertion.Seeds, *assertion.Decision, *assertion.Predicate:
		exists, err = view.HasEntryOn(e) // only the newest counts, and the cluster's own is taken to be newer
	case *assertion.Erasure:
		exists, err = blocks.adapt(e)
	}
	if exists {
		r.answer.Existing++
	} else {
		entry.items = append(entry.items, item)
	}
	return err
}

// addToHistory puts a decision or alias into a log entry if it continues the cluster's history, or overrules it.
func (r *restore) addToHistory(entry *logEntry, view View, item restoredItem) (err error) {
	record := &r.records[item.position]
	key, _ := history.KeyOf(item.entry)
	previous := r.sent[key]
	if r.sent[key], err = history.Extend(previous, item.entry); err != nil {
		return err
	}
	if r.stored[key] == nil {
		if r.stored[key], err = readHistory(view, item.entry); err != nil {
			return err
		}
	}
	stored := r.stored[key]
	decision, isDecision := item.entry.(*assertion.Settlement)
	switch {
	case stored.digest == previous:
		repeated := isDecision && record.LogIndex != 0 && reflect.DeepEqual(stored.last, item.entry)
		if isDecision {
			entry.decisions[key] = decision
		}
		if repeated {
			err = r.addRepeated(entry, decision, item)
		} else {
			entry.items = append(entry.items, item)
		}
		stored.append(item.entry, r.sent[key])
	case isDecision && record.Overrule:
		err = r.addOverruling(entry, decision, item)
	case stored.prefixes[r.sent[key]]:
		r.answer.Existing++
	default:
		r.answer.Existing++
		r.answer.Diverged = append(r.answer.Diverged, item.position)
	}
	return err
}

// storedHistory is what the cluster has of one history.
type storedHistory struct {
	// digest is that of the whole history, and prefixes has the digest after each of its records.
	digest   assertion.Hash
	prefixes map[assertion.Hash]bool
	last     assertion.Entry
}

func (h *storedHistory) append(e assertion.Entry, digest assertion.Hash) {
	h.digest, h.last = digest, e
	h.prefixes[digest] = true
}

// readHistory reads the history that a decision or alias belongs to.
func readHistory(view View, e assertion.Entry) (*storedHistory, error) {
	if decision, ok := e.(*assertion.Settlement); ok {
		return historyOf(view.SettlementsOn(decision.Subject, decision.Predicate))
	}
	return historyOf(view.AliasHistory(e.(*assertion.Alias)))
}

func historyOf[E assertion.Entry](records []assertion.Recorded[E], readErr error) (*storedHistory, error) {
	if readErr != nil {
		return nil, readErr
	}
	h := &storedHistory{prefixes: map[assertion.Hash]bool{}}
	for _, record := range records {
		digest, err := history.Extend(h.digest, record.Entry)
		if err != nil {
			return nil, err
		}
		h.append(record.Entry, digest)
	}
	return h, nil
}

// withoutAliases is a prefix that no name has. A conditional decision with this scope looks at none
// of its subject's other names, and withdraws no decision under them.
const withoutAliases = "\x00"

// addRepeated adds a decision that is identical to the one before it. The store would take that for
// a retry, unless it has a condition that names the last decision on its question.
func (r *restore) addRepeated(entry *logEntry, decision *assertion.Settlement, item restoredItem) error {
	return r.readLocally(func(reader query.Reader) error {
		predicates, _, err := reader.PredicateNames(decision.Predicate)
		if err != nil {
			return err
		}
		last, err := reader.View.LastSettlements([]string{decision.Subject}, predicates, assertion.EndOfLog())
		if err != nil {
			return err
		}
		conditional := decision.If(0)
		conditional.Scope = withoutAliases
		if len(last) > 0 { // there is none if the decision has just been erased
			conditional.Decisions[0].LastDecision = last[0].Commit.Index
		}
		item.entry = conditional
		// The condition covers all names of the predicate, so it must be checked before this log entry changes any of them.
		at := slices.IndexFunc(entry.items, func(earlier restoredItem) bool {
			other, ok := earlier.entry.(*assertion.Settlement)
			return ok && other.Subject == decision.Subject && slices.Contains(predicates, other.Predicate)
		})
		if at < 0 {
			at = len(entry.items)
		}
		entry.items = slices.Insert(entry.items, at, item)
		return nil
	})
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
	return slices.Equal(own.Standing(), decision.Standing()) && own.Reason == decision.Reason &&
		own.By == decision.By && slices.Equal(own.Evidence, decision.Evidence), nil
}

// readLocally reads this node's state. That is current, because the caller has a linearizable view open.
func (r *restore) readLocally(read func(query.Reader) error) error {
	return r.config.Engine.With(r.ctx, query.Options{Consistency: cluster.Consistency{Level: cluster.Local}}, read)
}

// commit writes a log entry and counts what became of its records.
func (r *restore) commit(entry *logEntry) error {
	if len(entry.items) == 0 {
		return nil
	}
	entries := make([]assertion.Entry, len(entry.items))
	for i, item := range entry.items {
		entries[i] = r.attributeToRestorer(item.entry, item.admission)
	}
	caller := r.Caller
	caller.Act = &assertion.Act{Topic: assertion.ActRestore, Action: "add", Detail: fmt.Sprintf("records sent: %d", len(entries))}
	written, err := r.config.Store.Write(r.ctx, caller, entries...)
	if err != nil {
		return err
	}
	r.answer.Index = written.Index
	for i, result := range written.Results {
		item := entry.items[i]
		if item.position == notInRequest {
			continue
		}
		_, inHistory := history.KeyOf(item.entry)
		inHistory = inHistory || item.entry.Kind() == assertion.KindSettlements
		if inHistory && (r.records[item.position].Overrule || !result.Outcome.Stored()) {
			clear(r.stored) // a history may now differ from what the cache expects
		}
		r.count(item, result.Outcome)
	}
	return nil
}

func (r *restore) count(item restoredItem, outcome cluster.Outcome) {
	if !needsAttribution(item.entry) { // an import restores its decisions, which is no more remarkable than posting them
		r.logLevel = slog.LevelWarn
	}
	refusal := entryRefusal(item.entry, outcome)
	switch {
	case item.entry.Kind() == assertion.KindAct: // the counts leave out the audit
	case outcome == cluster.Outdated, outcome == cluster.Erased: // the cluster has something newer
		r.answer.Existing++
	case refusal != nil:
		r.refuse(item.position, refusal)
	case outcome.Stored():
		r.answer.Added++
	default:
		r.answer.Existing++
	}
}

func (r *restore) refuse(position int, why *fault.Error) {
	r.answer.Refused = append(r.answer.Refused, v1.RestoreRefusal{Record: position, Code: why.Code, Detail: why.Detail})
}

// log reports a request that has written something.
func (r *restore) log() {
	if a := r.answer; a.Index > 0 {
		r.config.Logger.Log(r.ctx, r.logLevel, "records of a backup were restored", "added", a.Added, "existing", a.Existing, "refused", len(a.Refused), "index", a.Index, "by", auth.Actor(r.Key))
	}
}

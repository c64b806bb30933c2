package ingest

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math"
	"reflect"
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/internal/claims/history"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/fault"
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
// has recorded by itself stays in effect, unless a decision or an erasure asks to overrule it.
//
// Two rules make a copied history mean the same as the original:
//
//   - A decision or alias is added only if the cluster's history of it is exactly the one that the record
//     continues (restore_history.go). So a repeated request adds nothing twice, and two different
//     histories are never mixed.
//   - Decisions share a log entry only with records that were in the same entry of the original log. The
//     log then tells which claims came after a decision, and the decisions of one entry are undone together.
//
// Each log entry has its own time limit, and the request as a whole has none.
func (w *Writer) RestoreInOrder(ctx context.Context, req Request, records []v1.RestoreRecord) (*v1.RestoreResponse, error) {
	if err := w.eraseOwnCopies(ctx, req, records); err != nil {
		return nil, err
	}

	r := &restore{
		write: w.begin(ctx, req), records: records, answer: &v1.RestoreResponse{Refused: []v1.RestoreRefusal{}},
		sent: map[history.Key]assertion.Hash{}, stored: map[history.Key]*storedHistory{}, logLevel: slog.LevelDebug,
	}
	defer r.log()
	hasHistories := slices.ContainsFunc(records, belongsToHistory)
	for r.next < len(records) || len(r.retries) > 0 {
		err := r.writeEntry(hasHistories)
		if err != nil && r.answer.Index > 0 {
			return nil, fmt.Errorf("%w: the restore stopped after some of its records (%w)", cluster.ErrOutcomeUnknown, err)
		}
		if err != nil {
			return nil, err
		}
	}
	slices.Sort(r.answer.Diverged)
	return r.answer, nil
}

// writeEntry fills and commits the next log entry.
func (r *restore) writeEntry(hasHistories bool) error {
	ctx, cancel := context.WithTimeout(r.ctx, r.config.Timeout)
	defer cancel()
	if hasHistories {
		select {
		case r.historyLock <- struct{}{}:
			defer func() { <-r.historyLock }()
		case <-ctx.Done():
			return fmt.Errorf("wait for another restore: %w", ctx.Err())
		}
	}
	fill := r.fill
	if len(r.retries) > 0 {
		fill = r.fillWithRetries
	}
	entry := &logEntry{decisions: map[history.Key]*assertion.Settlement{}, current: map[history.Key]bool{}}
	err := r.config.Open.With(ctx, cluster.Consistency{}, func(view View) error {
		if err := fill(entry, view); err != nil {
			return err
		}
		return r.leaveOutExpired(entry, view)
	})
	if err != nil {
		return err
	}
	return r.commit(ctx, entry)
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
	stored map[history.Key]*storedHistory
	// retries are the decisions whose conditions have failed in the last log entry.
	retries []restoredItem
	// thinned says that claims of the cluster have expired.
	thinned  bool
	logLevel slog.Level
}

// logEntry collects what is written together.
type logEntry struct {
	items []restoredItem
	// originalIndex is the index that the first item had in the original log.
	originalIndex uint64
	// decisions has the last decision of each history among the items.
	decisions map[history.Key]*assertion.Settlement
	// current has the cached histories that were compared with the view from which this entry is filled.
	current map[history.Key]bool
	// unredacted has the hashes that entries had before an erasure blanked parts of them. It is nil until it is needed.
	unredacted map[assertion.Position]assertion.Hash
}

// restoredItem is an entry that a restore writes.
type restoredItem struct {
	entry     assertion.Entry
	admission assertion.Admission
	// position is that of its record in the request, or notInRequest.
	position int
	// previous is the digest of the history that a decision or alias continues.
	previous assertion.Hash
	// conditional, unless it is nil, is the same decision with a condition, and is written instead.
	conditional *assertion.Settlements
	// overrules says that a decision replaces one of the cluster's own, and retried that its condition has failed once.
	overrules, retried bool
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
		if err == nil {
			r.notePrevious(e, record)
			err = r.validateRestored(e)
		}
		if err != nil {
			r.refuse(r.next, fault.Of(err))
			continue
		}
		if later, err := r.needsLaterEntry(entry, view, e, record); later || err != nil {
			return err
		}
		if len(entry.items) == 0 {
			entry.originalIndex = record.LogIndex
		}
		if err := r.add(entry, view, &blocks, restoredItem{entry: e, admission: admission, position: r.next}); err != nil {
			return err
		}
	}
	return nil
}

// needsLaterEntry is endsBefore, except that a decision which is left out ends no log entry. So a repeated
// request passes what an earlier attempt has stored in one step, and gets further.
func (r *restore) needsLaterEntry(entry *logEntry, view View, e assertion.Entry, record *v1.RestoreRecord) (bool, error) {
	ends := entry.endsBefore(e, record.LogIndex)
	if !ends || e.Kind() != assertion.KindSettlement || record.Overrule {
		return ends, nil
	}
	stored, err := r.storedHistory(entry, view, e)
	if err != nil {
		return false, err
	}
	key, _ := history.KeyOf(e)
	return stored.is(r.sent[key]), nil
}

// fillWithRetries compares the decisions whose conditions have failed with the cluster's histories again.
func (r *restore) fillWithRetries(entry *logEntry, view View) error {
	for _, item := range r.retries {
		item.conditional, item.retried = nil, true
		if _, err := r.addToHistory(entry, view, item); err != nil {
			return err
		}
	}
	r.retries = nil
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
		key, _ := history.KeyOf(e)
		item.previous = r.sent[key]
		r.sent[key], err = r.addToHistory(entry, view, item)
		return err
	case *assertion.Source, *assertion.SourceStatus, *assertion.Label, *assertion.Seeds, *assertion.QuarantineReview, *assertion.Schema:
		exists, err = view.HasEntryOn(e) // only the newest counts, and the cluster's own is taken to be newer
	case *assertion.Erasure:
		exists, err = blocks.adapt(e)
	case *assertion.Expiry: // only the erasure of a claim could remove the names of the question again
		exists, err = hasNoClaim(view, e.Thinned)
	}
	if exists {
		r.answer.Existing++
	} else {
		entry.items = append(entry.items, item)
	}
	return err
}

func hasNoClaim(view View, on *assertion.Thinned) (none bool, err error) {
	none = true
	f := assertion.Filter{Subject: on.Subject, Predicate: on.Predicate, Lifecycles: assertion.Lifecycles(), Superseded: true, Retracted: true, Void: true}
	_, err = view.Walk(f, math.MaxInt, func(*assertion.Claim) bool {
		none = false
		return false
	})
	return none, err
}

// commit writes a log entry and counts what became of its records.
func (r *restore) commit(ctx context.Context, entry *logEntry) error {
	if len(entry.items) == 0 {
		return nil
	}
	entries := make([]assertion.Entry, len(entry.items))
	for i, item := range entry.items {
		e := item.entry
		if item.conditional != nil {
			e = item.conditional
		}
		entries[i] = r.attributeToRestorer(e, item.admission)
	}
	caller := r.Caller
	caller.Act = &assertion.AuditEvent{Topic: assertion.ActRestore, Action: "add", Detail: fmt.Sprintf("records sent: %d", len(entries))}
	written, err := r.config.Store.Write(ctx, caller, entries...)
	if err != nil {
		return err
	}
	r.answer.Index = written.Index
	for i, result := range written.Results {
		item := entry.items[i]
		if item.position == notInRequest {
			continue
		}
		r.updateCache(item, result.Outcome, written.Index)
		conditionFailed := item.conditional != nil && (result.Outcome == cluster.Outdated || result.Outcome == cluster.Exists)
		switch {
		case conditionFailed && item.retried:
			return errors.New("somebody else is deciding on the same question")
		case conditionFailed:
			r.retries = append(r.retries, item)
		default:
			r.count(item, result.Outcome)
		}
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
	case r.retractsExpired(item.entry, outcome):
		r.answer.Existing++
	case refusal != nil:
		r.refuse(item.position, refusal)
	case outcome.Stored():
		r.answer.Added++
		if item.overrules {
			r.answer.Overruled++
		}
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

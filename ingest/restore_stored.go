package ingest

import (
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/claims/history"
	"github.com/stemedb/stemedb/internal/cluster"
)

// storedHistory is what the cluster has of one history. If an erasure has blanked parts of its decisions,
// another log may have them either way, so the history has two digests.
type storedHistory struct {
	// digest is that of the whole history as it is stored, and unredactedDigest as it was first written.
	digest, unredactedDigest assertion.Hash
	// prefixes has the hash of each record, by the digests of the history up to it.
	prefixes map[assertion.Hash]assertion.Hash
	// lastIndex is the log index of the last record.
	lastIndex uint64
}

// is reports whether a digest is that of the whole history.
func (h *storedHistory) is(digest assertion.Hash) bool {
	return digest == h.digest || digest == h.unredactedDigest
}

// append notes a record that is about to be written, with the digest that its own log has after it.
func (h *storedHistory) append(digest, record assertion.Hash) {
	h.digest, h.unredactedDigest = digest, digest
	h.prefixes[digest] = record
}

// storedHistory returns the history that a decision or alias belongs to. A long history of decisions is
// not read again for each log entry, unless somebody else has added to it.
func (r *restore) storedHistory(entry *logEntry, view View, e assertion.Entry) (_ *storedHistory, err error) {
	key, _ := history.KeyOf(e)
	if entry.current[key] {
		return r.stored[key], nil
	}
	entry.current[key] = true
	decision, isDecision := e.(*assertion.Settlement)
	if !isDecision {
		r.stored[key], err = readAliasHistory(view, e.(*assertion.Alias))
		return r.stored[key], err
	}
	if cached := r.stored[key]; cached != nil {
		if current, err := cached.isCurrent(view, decision); current || err != nil {
			return cached, err
		}
	}
	r.stored[key], err = readDecisionHistory(entry, view, decision)
	return r.stored[key], err
}

// isCurrent reports whether the history under a decision's names ends with the same record in a view.
func (h *storedHistory) isCurrent(view View, decision *assertion.Settlement) (bool, error) {
	last, err := view.LastSettlements([]string{decision.Subject}, []string{decision.Predicate}, assertion.EndOfLog())
	if err != nil || len(last) == 0 {
		return false, err
	}
	hash, err := assertion.EntryHash(last[0].Entry)
	return last[0].Commit.Index == h.lastIndex && hash == h.prefixes[h.digest], err
}

// updateCache notes what has become of an item that was written at a log index.
func (r *restore) updateCache(item restoredItem, outcome cluster.Outcome, index uint64) {
	key, _ := history.KeyOf(item.entry)
	switch cached := r.stored[key]; {
	case cached == nil:
	case outcome.Stored() && !r.records[item.position].Overrule:
		cached.lastIndex = index
	default: // the history may now differ from what the cache expects
		delete(r.stored, key)
	}
}

func readAliasHistory(view View, alias *assertion.Alias) (*storedHistory, error) {
	records, err := view.AliasHistory(alias)
	if err != nil {
		return nil, err
	}
	return historyOf(records, nil)
}

func readDecisionHistory(entry *logEntry, view View, decision *assertion.Settlement) (*storedHistory, error) {
	records, err := view.SettlementsOn(decision.Subject, decision.Predicate)
	if err != nil {
		return nil, err
	}
	unredacted := map[assertion.Position]assertion.Hash{}
	for _, record := range records {
		if record.Entry.Reason != assertion.ErasedText && record.Entry.By != assertion.ErasedText {
			continue
		}
		if entry.unredacted == nil {
			if entry.unredacted, err = readUnredactedHashes(view); err != nil {
				return nil, err
			}
		}
		if hash, found := entry.unredacted[record.Commit.Position]; found {
			unredacted[record.Commit.Position] = hash
		}
	}
	return historyOf(records, unredacted)
}

// readUnredactedHashes returns the hashes that entries had before an erasure first blanked a part of them.
func readUnredactedHashes(view View) (map[assertion.Position]assertion.Hash, error) {
	parts, err := view.Erasures()
	if err != nil {
		return nil, err
	}
	hashes := map[assertion.Position]assertion.Hash{}
	for _, part := range parts {
		for _, redaction := range part.Entry.Redactions {
			if _, known := hashes[redaction.Position]; !known && redaction.Fields != 0 {
				hashes[redaction.Position] = redaction.Hash
			}
		}
	}
	return hashes, nil
}

// historyOf computes the digests of some records. unredacted has the first hashes of those that an erasure has changed.
func historyOf[E assertion.Entry](records []assertion.Recorded[E], unredacted map[assertion.Position]assertion.Hash) (*storedHistory, error) {
	h := &storedHistory{prefixes: map[assertion.Hash]assertion.Hash{}}
	for _, record := range records {
		hash, err := assertion.EntryHash(record.Entry)
		if err != nil {
			return nil, err
		}
		firstHash, redacted := unredacted[record.Commit.Position]
		if !redacted {
			firstHash = hash
		}
		h.digest = history.ExtendByHash(h.digest, hash)
		h.unredactedDigest = history.ExtendByHash(h.unredactedDigest, firstHash)
		h.prefixes[h.digest] = hash
		h.prefixes[h.unredactedDigest] = firstHash
		h.lastIndex = record.Commit.Index
	}
	return h, nil
}

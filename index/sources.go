package index

import (
	"bytes"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
)

// judgeStatus wants a source that is registered or that a claim rests on.
// Reinstating one that was never retracted changes nothing.
func (b *Batch) judgeStatus(e *assertion.SourceStatus, record []byte) (cluster.Outcome, error) {
	prefix := lookup(aboutStatus, e.Source[:])
	_, found, err := b.newest(prefix)
	switch {
	case err != nil:
		return 0, err
	case found:
		return b.unlessCurrent(prefix, e.Kind(), record)
	case !e.Retracted:
		return cluster.Exists, nil
	}
	if _, cited := b.sources[e.Source]; cited {
		return cluster.Created, nil
	}
	for _, prefix := range [][]byte{lookup(aboutSource, e.Source[:]), key(spaceSource, e.Source[:]), lookup(aboutCited, e.Source[:])} {
		if found, err := b.db.any(b.recall, prefix); err != nil || found {
			return cluster.Created, err
		}
	}
	return cluster.TargetNotFound, nil
}

// Source returns what is known of a source; both fields are empty if that is
// nothing.
func (v *View) Source(h assertion.Hash) (assertion.SourceRecord, error) {
	if p := v.pass; p != nil && p.known == v.known {
		return p.sources.get(h, func() (assertion.SourceRecord, error) { return v.readSource(h) })
	}
	return v.readSource(h)
}

func (v *View) readSource(h assertion.Hash) (out assertion.SourceRecord, err error) {
	if out.Statuses, err = all[*assertion.SourceStatus](v, lookup(aboutStatus, h[:])); err != nil {
		return out, err
	}
	e, found, err := v.latest(lookup(aboutSource, h[:]))
	if source, ok := e.Entry.(*assertion.Source); found && ok {
		out.Source = &assertion.Recorded[*assertion.Source]{Entry: source, Commit: e.Commit}
	}
	return out, err
}

// HasRetractedSources reports whether any source is retracted now, whatever time the view is of.
func (v *View) HasRetractedSources() (bool, error) { return v.has(lookup(aboutRetracted)) }

// Sources returns up to limit hashes of registered sources in their order,
// beginning after one.
func (v *View) Sources(after *assertion.Hash, limit int) (hashes []assertion.Hash, err error) {
	prefix := lookup(aboutSource)
	err = v.db.groups(v.snapshot, prefix, seqLen, func(k, _ []byte) (bool, error) {
		h := assertion.Hash(k[len(prefix) : len(k)-seqLen])
		if after != nil && bytes.Compare(h[:], after[:]) <= 0 {
			return true, nil
		}
		s, err := seqAtEnd(k)
		if err != nil {
			return false, err
		}
		_, known, err := entryOf[*assertion.Source](v, s)
		if err != nil {
			return false, err
		}
		if known {
			if len(hashes) == limit {
				return false, errStop
			}
			hashes = append(hashes, h)
		}
		return true, nil // the first description decides: later ones were known later
	})
	return hashes, err
}

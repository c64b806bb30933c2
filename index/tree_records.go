package index

import (
	"bytes"
	"errors"
	"iter"
	"maps"
	"slices"

	"github.com/cockroachdb/pebble/v2"

	"github.com/stemedb/stemedb/api/proof"
	"github.com/stemedb/stemedb/assertion"
)

// storedRecord is a record as the tree sees it, without its salt.
type storedRecord struct {
	proof.Record
	// entry is nil for a claim and a cosignature, which have the hash of the claim instead.
	entry assertion.Entry
	claim assertion.Hash
	// cosignatures are what a stored claim says about its later signatures.
	cosignatures []proof.Record
}

// claimRecords splits a claim into its record as it was first committed, and its cosignatures.
func claimRecords(c *assertion.Claim) (records []proof.Record, err error) {
	r := proof.Record{Commit: c.Commit, Kind: assertion.KindAssertion, Authority: c.Authority}
	for from, to := 0, 0; ; from = to {
		for to < len(c.Signatures) && c.SignatureCommits[to] == r.Commit {
			to++
		}
		part := c.Assertion
		part.Signatures = c.Signatures[from:to]
		if r.Bytes, err = part.MarshalBinary(); err != nil {
			return nil, err
		}
		records = append(records, r)
		if to == len(c.Signatures) {
			return records, nil
		}
		r = proof.Record{Commit: c.SignatureCommits[to], Kind: assertion.KindCosignature}
	}
}

// decodeRecord reads a value of spaceClaim or spaceEntry.
func decodeRecord(space byte, s seq, raw []byte) (*storedRecord, error) {
	if space == spaceClaim {
		stored, err := decodeStored(s, raw)
		if err != nil {
			return nil, err
		}
		records, err := claimRecords(&stored.claim)
		if err != nil {
			return nil, err
		}
		return &storedRecord{Record: records[0], claim: stored.claim.Hash, cosignatures: records[1:]}, nil
	}
	e, err := decodeEntry(s, raw)
	if err != nil {
		return nil, err
	}
	r := &storedRecord{Record: proof.Record{Commit: e.Commit, Kind: e.Entry.Kind(), Authority: e.Authority}, entry: e.Entry}
	if cosigned, ok := e.Entry.(*assertion.Cosignature); ok {
		r.entry, r.claim = nil, cosigned.Hash
	}
	r.Bytes, err = e.Entry.MarshalBinary()
	return r, err
}

// recordAt returns nil if nothing is stored at a sequence.
func (v *View) recordAt(s seq) (*storedRecord, error) {
	for _, space := range []byte{spaceEntry, spaceClaim} {
		raw, err := v.db.get(v.snapshot, key(space, s[:]))
		if errors.Is(err, pebble.ErrNotFound) {
			continue
		}
		if err != nil {
			return nil, err
		}
		r, err := decodeRecord(space, s, raw)
		return r, v.db.checkCorruption(err)
	}
	return nil, nil
}

// eachRecord visits all claims and other entries, in the order of their positions.
func (d *DB) eachRecord(from pebble.Reader, visit func(*storedRecord) error) (err error) {
	claims, err := from.NewIter(&pebble.IterOptions{LowerBound: []byte{spaceClaim}, UpperBound: []byte{spaceClaim + 1}})
	if err != nil {
		return d.checkCorruption(err)
	}
	defer func() { err = d.checkCorruption(errors.Join(err, claims.Close())) }()
	entries, err := from.NewIter(&pebble.IterOptions{LowerBound: []byte{spaceEntry}, UpperBound: []byte{spaceEntry + 1}})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, entries.Close()) }()
	claims.First()
	for entries.First(); claims.Valid() || entries.Valid(); {
		it := entries
		if claims.Valid() && (!entries.Valid() || bytes.Compare(claims.Key()[1:], entries.Key()[1:]) < 0) {
			it = claims
		}
		s, err := seqAtEnd(append([]byte{0}, it.Key()...))
		if err != nil {
			return err
		}
		r, err := decodeRecord(it.Key()[0], s, it.Value())
		if err == nil {
			err = visit(r)
		}
		if err != nil {
			return err
		}
		it.Next()
	}
	return nil
}

// WalkTree visits every leaf in order, with the record that is stored for it, and every record
// that has no leaf. It judges none of them: that is for proof.CheckRecords, outside the node.
// If claims have expired, the first item says so.
func (v *View) WalkTree(visit func(*proof.Item) error) error {
	if state := v.Expiry(); state.Expired > 0 {
		if err := visit(&proof.Item{Expired: &proof.Expired{Horizon: state.Logged, Claims: state.Expired}}); err != nil {
			return err
		}
	}

	var failed error
	next, stop := iter.Pull(func(yield func(*storedRecord) bool) {
		failed = v.db.eachRecord(v.snapshot, func(r *storedRecord) error {
			if !yield(r) {
				return errStop
			}
			return nil
		})
	})
	defer stop()
	w := treeWalk{View: v, visit: visit, remains: map[seq]bool{}}
	ahead, _ := next()
	var newest seq
	err := v.db.withRuns(v.snapshot, func(it leafRunIterator) error {
		return it.each(0, v.head.leaves, func(s seq, hash assertion.Hash) (err error) {
			if bytes.Compare(s[:], newest[:]) <= 0 {
				return w.laterVersion(s, hash)
			}
			newest = s
			var stored *storedRecord
			for ; err == nil && ahead != nil && ahead.Commit.Compare(s.position()) <= 0; ahead, _ = next() {
				if stored == nil && ahead.Commit.Position == s.position() {
					stored = ahead
				} else {
					err = w.withoutLeaf(&ahead.Record)
				}
			}
			err = errors.Join(err, failed)
			if err != nil {
				return err
			}
			return w.leaf(s, hash, stored)
		})
	})
	for ; err == nil && ahead != nil; ahead, _ = next() {
		err = w.withoutLeaf(&ahead.Record)
	}
	err = errors.Join(err, failed)
	if err != nil {
		return err
	}
	for _, s := range slices.SortedFunc(maps.Keys(w.remains), func(a, b seq) int { return bytes.Compare(a[:], b[:]) }) {
		if err := visit(&proof.Item{Position: s.position()}); err != nil {
			return err
		}
	}
	return nil
}

type treeWalk struct {
	*View
	visit func(*proof.Item) error
	// remains are the records at the positions of erased leaves, until their own leaves come.
	remains map[seq]bool
}

func (w *treeWalk) withoutLeaf(r *proof.Record) error {
	return w.visit(&proof.Item{Position: r.Commit.Position, Record: r})
}

func (w *treeWalk) laterVersion(s seq, hash assertion.Hash) error {
	r, err := w.recordAt(s)
	if err != nil {
		return err
	}
	delete(w.remains, s)
	return w.leaf(s, hash, r)
}

// leaf visits a leaf. r is the record at its position, nil if there is none.
func (w *treeWalk) leaf(s seq, hash assertion.Hash, r *storedRecord) (err error) {
	item := proof.Item{Position: s.position(), Hash: &hash}
	if r != nil {
		leaf, err := w.leafOf(r)
		if err != nil {
			return err
		}
		item.Record = &r.Record
		if leaf.Hash() == hash {
			return w.matching(&item, r)
		}
	}
	if item.Erased, err = w.erasedLeaf(hash); err != nil {
		return err
	}
	if item.Erased != nil && r != nil {
		item.Record, w.remains[s] = nil, true
	}
	return w.visit(&item)
}

// matching visits a record that matches its leaf. Later signatures are stored twice, as
// cosignatures and in their claim, from which answers come: so the two must agree.
func (w *treeWalk) matching(item *proof.Item, r *storedRecord) error {
	for i := range r.cosignatures {
		stated := &r.cosignatures[i]
		logged, err := w.recordAt(newSeq(stated.Commit.Position))
		if err == nil && (logged == nil || !sameRecord(&logged.Record, stated)) {
			err = w.withoutLeaf(stated)
		}
		if err != nil {
			return err
		}
	}
	if r.Kind == assertion.KindCosignature {
		held, err := w.inItsClaim(r)
		if err != nil {
			return err
		}
		if !held {
			item.Record = nil
		}
	}
	return w.visit(item)
}

func (w *treeWalk) inItsClaim(cosignature *storedRecord) (bool, error) {
	raw, err := w.db.get(w.snapshot, hashKey(cosignature.claim))
	if errors.Is(err, pebble.ErrNotFound) {
		return false, nil
	}
	if err != nil {
		return false, err
	}
	s, err := w.db.decodeSeq(cosignature.claim, raw)
	if err != nil {
		return false, err
	}
	claim, err := w.recordAt(s)
	return claim != nil && slices.ContainsFunc(claim.cosignatures, func(r proof.Record) bool { return sameRecord(&r, &cosignature.Record) }), err
}

func sameRecord(a, b *proof.Record) bool {
	return a.Commit == b.Commit && a.Kind == b.Kind && bytes.Equal(a.Bytes, b.Bytes)
}

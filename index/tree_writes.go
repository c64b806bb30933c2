package index

import (
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"time"

	"github.com/cockroachdb/pebble/v2"

	"github.com/stemedb/stemedb/api/proof"
	"github.com/stemedb/stemedb/assertion"
)

// From proof.Format on, the index keeps the leaves of a Merkle tree over its records. Whatever
// stores a record adds a leaf, and no leaf is ever changed. The levels above them are computed by
// whoever reads. The second byte of a key in spaceTree says what it holds.
const (
	treeRun    = 'r' // index of the first leaf → sequence and hash of each leaf of one log entry
	treeSalt   = 's' // sequence → salt of the record that is there
	treeErased = 'e' // hash of a leaf whose record was erased → its data
)

const (
	runLeafBytes = seqLen + sha256.Size
	saltBytes    = 16
	// firstRunLeaves is the length of the runs with which the tree starts, and firstBatchBytes how
	// much of them is in memory at a time.
	firstRunLeaves  = 256
	firstBatchBytes = 1 << 20
)

func runKey(first uint64) []byte {
	return binary.BigEndian.AppendUint64(key(spaceTree, []byte{treeRun}), first)
}
func saltKey(s seq) []byte                     { return key(spaceTree, []byte{treeSalt}, s[:]) }
func erasedLeafKey(hash assertion.Hash) []byte { return key(spaceTree, []byte{treeErased}, hash[:]) }

func (h *head) keepsTree() bool { return h.format >= proof.Format }

// addLeaf appends a leaf to the tree. The leaves of one log entry share a key, because the cost
// of a write lies in the number of keys. The leaves of what an erasure rewrites have earlier
// positions, and follow that of the erasure: so runs begin at rising positions.
func (b *Batch) addLeaf(leaf proof.Leaf) error {
	w := &b.db.writer
	if len(w.pendingLeaves) > 0 && leaf.Commit.Index > binary.BigEndian.Uint64(w.pendingLeaves) {
		if err := b.writeRun(b.writeOnly); err != nil {
			return err
		}
	}
	b.extendRun(&leaf)
	return nil
}

func (b *Batch) extendRun(leaf *proof.Leaf) {
	w, s, hash := &b.db.writer, newSeq(leaf.Commit.Position), leaf.Hash()
	w.pendingLeaves = append(append(w.pendingLeaves, s[:]...), hash[:]...)
	b.head.leaves++
}

func (b *Batch) writeRun(to *pebble.Batch) error {
	w := &b.db.writer
	run := w.pendingLeaves
	w.pendingLeaves = run[:0]
	if len(run) == 0 {
		return nil
	}
	return to.Set(runKey(b.head.leaves-uint64(len(run)/runLeafBytes)), run, nil)
}

// addClaimLeaf adds the leaf of a claim or a cosignature.
func (b *Batch) addClaimLeaf(r proof.Record, claim assertion.Hash) error {
	if !b.head.keepsTree() {
		return nil
	}
	return b.addLeaf(r.ClaimLeaf(claim))
}

// addEntryLeaf adds the leaf of any other entry.
func (b *Batch) addEntryLeaf(r proof.Record, e assertion.Entry) error {
	if !b.head.keepsTree() {
		return nil
	}
	leaf, err := b.saltedLeaf(b.readable, &r, e)
	if err != nil {
		return err
	}
	return b.addLeaf(leaf)
}

// saltedLeaf returns the leaf of a new entry. Proofs show the hashes of neighbouring leaves to API
// keys that may not read those records, so one that no signature makes unguessable gets a salt. It
// comes from the state of the digest, which all nodes share and no client sees. An entry with texts
// gets one too: its salt is erased with them.
func (b *Batch) saltedLeaf(to *pebble.Batch, r *proof.Record, e assertion.Entry) (proof.Leaf, error) {
	if len(assertion.Signers(e)) == 0 || len(assertion.Texts(e)) > 0 {
		s, h := newSeq(r.Commit.Position), sha256.New()
		h.Write(s[:])
		h.Write(b.head.digest[:])
		r.Salt = h.Sum(nil)[:saltBytes]
		if err := to.Set(saltKey(s), r.Salt, nil); err != nil {
			return proof.Leaf{}, err
		}
	}
	return r.EntryLeaf(e)
}

// keepErasedClaim keeps the data of the leaves of a claim that is being erased. With it a
// verifier can tell that the erasure names these leaves.
func (b *Batch) keepErasedClaim(c *assertion.Claim) error {
	if !b.head.keepsTree() {
		return nil
	}
	records, err := claimRecords(c)
	for i := range records {
		err = errors.Join(err, b.keepErased(records[i].ClaimLeaf(c.Hash)))
	}
	return err
}

// keepErasedEntry is keepErasedClaim for any other entry.
func (b *Batch) keepErasedEntry(r proof.Record, e assertion.Entry) (err error) {
	if !b.head.keepsTree() {
		return nil
	}
	s := newSeq(r.Commit.Position)
	if r.Salt, err = b.db.salt(b.readable, s); err != nil {
		return err
	}
	leaf, err := r.EntryLeaf(e)
	return errors.Join(err, b.keepErased(leaf), b.readable.Delete(saltKey(s), nil))
}

func (b *Batch) keepErased(leaf proof.Leaf) error {
	return b.writeOnly.Set(erasedLeafKey(leaf.Hash()), leaf.Append(nil), nil)
}

// startTree adds the leaves of all stored records, in the order of their positions. They may be
// too many for one batch, so they go to Pebble ahead of it. Nothing reads them until the batch
// has raised the format, and after a crash they are written anew.
func (b *Batch) startTree() (err error) {
	began, ahead := time.Now(), b.db.db.NewBatch()
	defer func() { err = errors.Join(err, ahead.Close()) }()
	commit := func() error {
		b.db.journal.Load().record(ahead)
		err := errors.Join(b.db.checkCorruption(ahead.Commit(pebble.NoSync)), ahead.Close())
		ahead = b.db.db.NewBatch()
		return err
	}
	left, err := b.db.hasPrefix(b.db.db, []byte{spaceTree})
	if err == nil && left {
		err = ahead.DeleteRange([]byte{spaceTree}, []byte{spaceTree + 1}, nil)
	}
	if err != nil {
		return err
	}
	err = b.db.eachRecord(b.readable, func(r *storedRecord) (err error) {
		var leaf proof.Leaf
		if r.entry == nil {
			leaf = r.ClaimLeaf(r.claim)
		} else if leaf, err = b.saltedLeaf(ahead, &r.Record, r.entry); err != nil {
			return err
		}
		b.extendRun(&leaf)
		if b.head.leaves%firstRunLeaves != 0 {
			return nil
		}
		if err := b.writeRun(ahead); err != nil || ahead.Len() < firstBatchBytes {
			return err
		}
		return commit()
	})
	err = errors.Join(err, b.writeRun(ahead))
	if err == nil && !ahead.Empty() {
		err = commit()
	}
	if err != nil {
		return fmt.Errorf("start the tree over the history: %w", err)
	}
	if b.head.leaves >= firstRunLeaves {
		b.db.options.Logger.Info("started the tree over the history", "leaves", b.head.leaves, "took", time.Since(began).Round(time.Millisecond))
	}
	return nil
}

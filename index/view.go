package index

import (
	"errors"
	"fmt"

	"github.com/cockroachdb/pebble/v2"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/load/heavyread"
)

// View is the index as of one applied entry. Close it when done: it keeps old
// data alive. It may be used by one goroutine at a time.
type View struct {
	db       *DB
	snapshot pebble.Reader
	head     *head
	// known is the committed_at up to which the view sees, nil if all.
	known *uint64
	// hiddenFrom is the log index of the first slice of the publications that the view hides because they have not
	// ended, or 0 (stage_hidden.go).
	hiddenFrom uint64
	// knownAtErr is what KnownAt could not read, or nil. Close returns it.
	knownAtErr *error
	// knownBoundary is where what is not known at known begins, nil until it is needed.
	knownBoundary *timeBoundary
	// end, unless it is 0, is the first log index that a view of the past does not know.
	end uint64
	sourceMemos
	// lastState is the state of the question that was looked up last.
	lastState struct{ key, value []byte }
	// pass is nil until a reader of many subjects asks for one, and forkGroup until then or the first Fork (pass.go).
	pass      *pass
	forkGroup *forkGroup
	// keys is nil unless the history of keys may differ from that of the head.
	keys *viewKeys
	// asStored shows the stored states of claims even if they are behind the history of keys.
	asStored bool
	// shared is what Close releases. It is nil if the snapshot belongs to another view or to a batch.
	shared *sharedSnapshot
	// meter is nil unless the memory of the reader is limited (meter.go).
	meter *heavyread.Meter
}

// sourceMemos is what a view remembers of sources: which are retracted, their latest editions, and the
// results of Speakers and SourceName.
type sourceMemos struct {
	retracted   map[assertion.Hash]bool
	editions    map[assertion.Hash]editionsUntil
	speakers    map[assertion.Hash]editionsUntil
	sourceNames map[assertion.Hash]string
	// importSteps has a step in effect for the claims of a source in one log entry, which mostly lists them all.
	importSteps memo[sourceInEntry, *stepList]
}

// View opens a view of the last commit. Neither that nor closing the view waits for the writer.
// ErrClosed if the index was closed.
func (d *DB) View() (*View, error) {
	shared, err := d.snapshots.acquire()
	if err != nil {
		return nil, err
	}
	v := &View{db: d, snapshot: shared.snapshot, head: shared.head, shared: shared}
	return v.withoutUnpublished(), nil
}

// Signers returns who has signed an entry, in the newest state; nobody if it is not
// there. It is cheaper than a view.
func (d *DB) Signers(e assertion.Entry) ([]assertion.AgentID, error) {
	shared, err := d.snapshots.acquire()
	if err != nil {
		return nil, err
	}
	defer d.snapshots.release(shared)
	switch signed := e.(type) {
	case *assertion.Assertion:
		return d.signersOf(shared.snapshot, signed.ContentHash())
	case interface{ Hash() assertion.Hash }:
		h := signed.Hash()
		if found, err := d.hasPrefix(shared.snapshot, lookup(aboutHash, h[:])); err != nil || !found {
			return nil, err
		}
	}
	return assertion.Signers(e), nil
}

// signersOf returns who has signed a claim.
func (d *DB) signersOf(snapshot pebble.Reader, h assertion.Hash) ([]assertion.AgentID, error) {
	if d.hashes.excludes(hashKey(h)) {
		return nil, nil
	}
	it, err := snapshot.NewIter(&unlikely)
	if err != nil {
		return nil, d.checkCorruption(err)
	}
	raw, err := d.seek(it, hashKey(h))
	if closed := it.Close(); closed != nil {
		return nil, d.checkCorruption(closed)
	}
	if errors.Is(err, pebble.ErrNotFound) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	at, err := d.decodeSeq(h, raw)
	if err != nil {
		return nil, err
	}
	stored, err := d.load(snapshot, at)
	if err != nil {
		return nil, err
	}
	agents := make([]assertion.AgentID, len(stored.claim.Signatures))
	for i := range agents {
		agents[i] = stored.claim.Signatures[i].AgentID
	}
	return agents, nil
}

// Close releases the view. Closing it again does nothing.
func (v *View) Close() error {
	if v.snapshot == nil {
		return nil
	}
	err := v.db.checkCorruption(v.endPass())
	if v.knownAtErr != nil {
		err = errors.Join(*v.knownAtErr, err)
	}
	if v.shared != nil {
		v.db.snapshots.release(v.shared)
	}
	v.snapshot, v.shared, v.pass, v.forkGroup = nil, nil, nil, nil
	return err
}

// Applied is the last log entry whose effect the view shows.
func (v *View) Applied() cluster.Applied { return v.head.applied }

// ClusterID is the cluster's name, "" before it has one.
func (v *View) ClusterID() string { return v.head.cluster }

// Format is the cluster version, which begins at 1.
func (v *View) Format() uint16 { return v.head.format }

// Count is the number of claims of whatever stage.
func (v *View) Count() uint64 { return v.head.count }

// Digest is the set digest of all records; two indexes with the same records
// have the same digest, whatever logs they came through.
func (v *View) Digest() assertion.Hash { return v.head.digest.Sum() }

// Get returns the claim with a hash, or cluster.ErrNotFound, which may be cluster.ErrErased.
func (v *View) Get(h assertion.Hash) (*assertion.Claim, error) {
	raw, err := v.db.get(v.snapshot, hashKey(h))
	if errors.Is(err, pebble.ErrNotFound) {
		return nil, v.missing(h)
	}
	if err != nil {
		return nil, err
	}
	at, err := v.db.decodeSeq(h, raw)
	if err != nil {
		return nil, err
	}
	c, err := v.peek(at)
	if err == nil && c == nil {
		return nil, fmt.Errorf("%w: claim %s at that time", cluster.ErrNotFound, h)
	}
	return c, err
}

func (v *View) stored(s seq) (*storedClaim, error) { return v.storedContaining(s, nil) }

// load returns a claim that an index entry points to, as it was known; nil if
// it was not.
func (v *View) load(s seq) (*assertion.Claim, error) {
	stored, err := v.stored(s)
	if err != nil {
		return nil, err
	}
	if err := v.meter.Add(stored.claim.Size()); err != nil {
		return nil, err
	}
	return v.asKnown(stored)
}

// peek is load for a caller that holds one claim at a time. It does not count against the memory of the read.
func (v *View) peek(s seq) (*assertion.Claim, error) {
	stored, err := v.stored(s)
	if err != nil {
		return nil, err
	}
	return v.asKnown(stored)
}

// asKnown returns a stored claim as it was known; nil if it was not.
func (v *View) asKnown(stored *storedClaim) (_ *assertion.Claim, err error) {
	if v.known != nil {
		if known, err := v.rewind(stored); err != nil || !known {
			return nil, err
		}
	} else if v.recounting() && v.head.isStale(stored) {
		if err := v.recomputeState(stored); err != nil {
			return nil, err
		}
	}
	c := &stored.claim
	c.JudgeBy(v.Keys())
	c.DropVoidSignatures()
	if c.SourceRetracted, err = v.sourceRetracted(c); err == nil && c.SourceClass.Hearsay() {
		c.Imported, err = v.IsImported(c)
	}
	return c, err
}

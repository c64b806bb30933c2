package index

import (
	"bytes"
	"slices"
	"sync/atomic"
	"unsafe"

	"github.com/cespare/xxhash/v2"
	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/batchrepr"
)

const (
	// maxClaimCacheBytes bounds the cache, because the garbage collector visits each of its claims.
	maxClaimCacheBytes = 256 << 20
	// bytesPerClaimSlot leaves most slots empty, so that few claims compete for one.
	bytesPerClaimSlot = 128
	// maxCachedClaimBytes keeps a few large claims from taking the room of many small ones.
	maxCachedClaimBytes = 4 << 10
)

// claimCache holds claims that were read recently. A question without sums is answered from its claims,
// and finding and decoding each of them costs more than weighing it.
//
// Each claim has one slot, which it shares with others. The writer marks the slot of every claim that it
// changes or deletes with the number of the commit, before any view shows that commit. A slot serves only the
// views that show the marked commit, and only with what such a view has read. No view can therefore see
// another state of a claim than its own, or put an erased one back. Nobody takes a lock.
type claimCache struct {
	slots []claimSlot
	// room is how many more bytes fit. It is negative only while a reader is making room.
	room atomic.Int64
	// hand goes round the slots, to empty them when room is needed.
	hand atomic.Uint64
}

type claimSlot struct {
	// written is the last commit that changed any claim of the slot.
	written atomic.Uint64
	held    atomic.Pointer[cachedClaim]
}

// cachedClaim is a claim as it was read after a commit. It never changes.
type cachedClaim struct {
	readAfter uint64
	bytes     int64
	claimRoom
}

// numberedSnapshot is a Pebble snapshot whose claims may be read through the cache.
type numberedSnapshot struct {
	*pebble.Snapshot
	// commit counts the commits that it shows, since the index was opened.
	commit uint64
}

func newClaimCache(size int64) *claimCache {
	c := &claimCache{slots: make([]claimSlot, max(size/bytesPerClaimSlot, 1))}
	c.room.Store(max(size-int64(len(c.slots))*int64(unsafe.Sizeof(claimSlot{})), 0))
	return c
}

func (c *claimCache) slotOf(s seq) *claimSlot {
	return &c.slots[xxhash.Sum64(s[:])%uint64(len(c.slots))]
}

// get returns a copy of a claim as it was after a commit, or nil.
func (c *claimCache) get(s seq, commit uint64) *storedClaim {
	slot := c.slotOf(s)
	held := slot.held.Load()
	if held == nil || held.seq != s || slot.written.Load() > min(commit, held.readAfter) {
		return nil
	}
	return new(claimRoom).copyOf(&held.storedClaim)
}

// offer keeps a copy of a claim that was read after a commit, unless it may have been written since.
func (c *claimCache) offer(s *storedClaim, commit uint64) {
	slot, size := c.slotOf(s.seq), s.claim.Size()
	if slot.written.Load() > commit || size > maxCachedClaimBytes {
		return
	}
	next := &cachedClaim{readAfter: commit, bytes: int64(size) + int64(unsafe.Sizeof(cachedClaim{}))}
	next.copyOf(s)
	c.replace(slot, next)
	if slot.written.Load() > commit { // the writer has come between
		c.replace(slot, nil)
	}
	for looked := 0; c.room.Load() < 0 && looked < len(c.slots); looked++ {
		c.replace(&c.slots[c.hand.Add(1)%uint64(len(c.slots))], nil)
	}
}

// observe takes note of the writes of a commit. The writer calls it before it shows that commit to views.
// Claims after the log index that was applied before are new. Nobody has read them, so their slots stay as they are.
func (c *claimCache) observe(writes batchrepr.Reader, commit, appliedBefore uint64) error {
	for {
		kind, k, _, ok, err := writes.Next()
		switch {
		case !ok:
			return err
		case kind != pebble.InternalKeyKindSet && kind != pebble.InternalKeyKindDelete: // a range is deleted
			for i := range c.slots {
				c.invalidate(&c.slots[i], commit)
			}
		case k[0] == spaceClaim && seq(k[1:]).position().Index <= appliedBefore:
			c.invalidate(c.slotOf(seq(k[1:])), commit)
		}
	}
}

func (c *claimCache) invalidate(slot *claimSlot, commit uint64) {
	slot.written.Store(commit)
	c.replace(slot, nil)
}

// replace puts a claim, or nil, into a slot.
func (c *claimCache) replace(slot *claimSlot, next *cachedClaim) {
	if next != nil {
		c.room.Add(-next.bytes)
	}
	if previous := slot.held.Swap(next); previous != nil {
		c.room.Add(previous.bytes)
	}
}

// copyOf fills the room with a claim that shares nothing with s that could be changed, and returns it.
func (r *claimRoom) copyOf(s *storedClaim) *storedClaim {
	r.storedClaim = *s
	c := &r.claim
	c.Signatures, c.SignatureCommits = append(r.signature[:0], c.Signatures...), append(r.commit[:0], c.SignatureCommits...)
	c.SourceMetadata, c.Vector = bytes.Clone(c.SourceMetadata), slices.Clone(c.Vector)
	c.DerivedFrom, c.Findings = slices.Clone(c.DerivedFrom), slices.Clone(c.Findings)
	c.ParentHash, c.Epoch, c.VisualHash = clonePointer(c.ParentHash), clonePointer(c.Epoch), clonePointer(c.VisualHash)
	return &r.storedClaim
}

func clonePointer[T any](p *T) *T {
	if p == nil {
		return nil
	}
	return new(*p)
}

// storedContaining is loadContaining through the cache. Readers of many subjects add nothing to it, since
// they would only push out what others read again and again.
func (v *View) storedContaining(s seq, part []byte) (*storedClaim, error) {
	snapshot, cacheable := v.snapshot.(*numberedSnapshot)
	if !cacheable {
		return v.db.loadContaining(v.snapshot, s, part)
	}
	if stored := v.db.claims.get(s, snapshot.commit); stored != nil {
		return stored, nil
	}
	stored, err := v.db.loadContaining(snapshot, s, part)
	if stored != nil && v.pass == nil {
		v.db.claims.offer(stored, snapshot.commit)
	}
	return stored, err
}

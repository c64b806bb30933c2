package index

import (
	"errors"

	"github.com/stemedb/stemedb/assertion"
)

// Version 0.1, and every build that writes command format 1 or 2, keeps the support of values in
// other key spaces: the legacy spaces. Until the cluster's format is raised, a node may go back to
// such a version, so every batch keeps these spaces current. No answer is read from them, and
// raising the format removes them.
//
// The files legacy_*.go do this work. A batch reaches them only through legacyWriter, and Open only
// through adoptLegacy.

// supportFormat is the first command format whose versions read the support of values
// from spaceSupport alone.
const supportFormat = 3

// legacyWriter keeps the legacy spaces current during one batch.
type legacyWriter interface {
	// addVoice counts a visible claim for one of its signers, and removeVoice undoes that.
	addVoice(*storedClaim, assertion.AgentID) error
	removeVoice(*storedClaim, assertion.AgentID) error
	// raiseFormat removes the legacy spaces if no version of the new format reads them.
	raiseFormat(format uint16) error
	// commit adds what is still in memory to the batch.
	commit() error
}

// newLegacyWriter returns the writer that the format of a new batch calls for.
func newLegacyWriter(b *Batch) legacyWriter {
	if b.head.format >= supportFormat {
		return noLegacy{}
	}
	return &legacyBatch{Batch: b, buckets: map[string]*bucket{}, disputes: map[string]*dispute{}}
}

// adoptLegacy brings an index up to date that an earlier version may have written to.
func (d *DB) adoptLegacy() error {
	if d.writer.head.format >= supportFormat {
		return nil
	}
	if err := d.silence(); err != nil {
		return err
	}
	return d.recount()
}

// noLegacy is the legacyWriter of an index without legacy spaces.
type noLegacy struct{}

func (noLegacy) addVoice(*storedClaim, assertion.AgentID) error    { return nil }
func (noLegacy) removeVoice(*storedClaim, assertion.AgentID) error { return nil }
func (noLegacy) raiseFormat(uint16) error                          { return nil }
func (noLegacy) commit() error                                     { return nil }

// legacyBatch is the legacyWriter of an index that still has the legacy spaces.
type legacyBatch struct {
	*Batch

	buckets  map[string]*bucket  // touched buckets by key
	disputes map[string]*dispute // touched questions by key
}

func (b *legacyBatch) raiseFormat(format uint16) error {
	if format < supportFormat {
		return nil
	}
	b.legacy = noLegacy{}
	for _, space := range []byte{spaceCurrent, spaceVoice, spaceMember, spaceBucket, spaceValue, spaceDispute, spaceContested} {
		if err := b.recall.DeleteRange([]byte{space}, []byte{space + 1}, nil); err != nil {
			return err
		}
	}
	return b.blind.Set(keyLayout, []byte{supportLayout}, nil)
}

func (b *legacyBatch) commit() error {
	for k, bucket := range b.buckets {
		if err := b.writeBucket([]byte(k), bucket); err != nil {
			return err
		}
	}
	err := b.writeDisputes()
	if b.db.writer.supported {
		err = errors.Join(err, b.blind.Set(keySupport, b.head.supportNote(), nil))
	}
	if b.head.silent {
		err = errors.Join(err, b.blind.Set(keySilent, b.head.silentNote(), nil))
	}
	return err
}

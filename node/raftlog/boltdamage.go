package raftlog

import (
	"context"
	"fmt"

	"github.com/hashicorp/raft"
	raftboltdb "github.com/hashicorp/raft-boltdb/v2"
)

// bbolt cannot remove a damaged page, and reads every page when it opens a file for writing. It reads only the
// pages that lead to an entry when it is asked for one. So the later entries are copied into a new file.

// damagedBolt is a Bolt log with damaged pages of entries, which is open only for reading.
type damagedBolt struct {
	*raftboltdb.BoltStore
	boltFindings
	committed uint64 // the last entry that is known to have been committed
}

// FirstIndex implements raft.LogStore.
func (d *damagedBolt) FirstIndex() (uint64, error) { return d.first, nil }

// LastIndex implements raft.LogStore. If the last page is damaged, it is the last entry known to have been there.
func (d *damagedBolt) LastIndex() (uint64, error) {
	if d.tail > 0 {
		return max(d.tail, d.committed), nil
	}
	return d.BoltStore.LastIndex()
}

// openDamaged opens what checkBolt has found damaged.
//
// Errors: ErrDamaged if the end of the log is not known, unless Options.Salvage is set.
func openDamaged(dir string, o Options, found boltFindings) (engine, error) {
	if found.tail > 0 && !o.Salvage {
		return nil, found.damage
	}

	d := &damagedBolt{boltFindings: found, committed: LastCommitted(dir)}
	err := opening(func() (err error) {
		d.BoltStore, err = openBolt(boltPath(dir), o, true)
		return err
	})
	return d, err
}

// Damage returns the damage for which the log was opened only for reading, or nil. DropDamaged makes such a log
// writable, unless its end is lost: more entries may then have followed the last index.
func (s *Store) Damage() (endLost bool, damage error) {
	d, ok := s.engine.current().(*damagedBolt)
	if !ok {
		return false, nil
	}
	return d.tail > 0, d.damage
}

// DropDamaged replaces a Bolt log by a copy that begins after its last unreadable entry. Only entries up to covered
// may go. Call it if the log has Damage, or after a write has returned ErrDamaged. The log stays in use, as during a
// Purge.
//
// Errors: ErrReopen; ErrDamaged if a later entry, the term or the vote cannot be read.
func (s *Store) DropDamaged(ctx context.Context, covered uint64) error {
	s.rewriting.Lock()
	defer s.rewriting.Unlock()

	if endLost, damage := s.Damage(); endLost {
		return damage
	}
	first, last, err := s.Bounds()
	if err != nil {
		return err
	}

	from := min(covered, last) + 1
	for from > first && s.GetLog(from-1, new(raft.Log)) == nil {
		from--
	}
	if err := s.rewrite(ctx, from); err != nil {
		return fmt.Errorf("copy the raft log from entry %d on, to leave its damage behind: %w", from, err)
	}
	s.o.Logger.Warn("the raft log was damaged among entries that are not needed, and begins after them", "first", max(from, first))
	return nil
}

// checkRemoved makes sure that a Bolt log does not begin with an entry that was just removed, or one that it never
// had. At a damaged key, raft-boltdb stops removing without an error.
func (s *Store) checkRemoved(minimum, maximum uint64) error {
	last, err := s.LastIndex()
	if err != nil || last <= maximum {
		return err
	}

	first, err := guardedIndex(s.engine.FirstIndex)
	if err == nil && (first == 0 || first > last || minimum <= first && first <= maximum) {
		return fmt.Errorf("%w: it begins with entry %d after the removal of those up to %d", ErrDamaged, first, maximum)
	}
	return err
}

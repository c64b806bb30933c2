package index

import (
	"bytes"
	"errors"
	"slices"

	"github.com/cockroachdb/pebble/v2"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
)

// Stage returns what has become of the stage of an id, or nil if there never was one.
func (v *View) Stage(id assertion.Hash) (*cluster.Stage, error) {
	s, err := v.db.readStage(v.snapshot, id)
	if s == nil {
		return nil, err
	}
	return &s.Stage, nil
}

// Unfinished returns the stages that still have records, and the plain imports that have stored claims
// but no step. The newest comes first.
func (v *View) Unfinished() (stages []*cluster.Stage, err error) {
	prefix := lookup(aboutUnfinished)
	if v.db.used.lacks(aboutUnfinished) {
		return nil, nil
	}
	err = v.db.walkGroups(v.snapshot, prefix, 0, func(k, _ []byte) (bool, error) {
		s, err := v.Stage(assertion.Hash(k[len(prefix):]))
		if s != nil {
			stages = append(stages, s)
		}
		return false, err
	})
	slices.SortFunc(stages, func(a, b *cluster.Stage) int { return b.Begun.Compare(a.Begun.Position) })
	return stages, err
}

// Abandoned returns the stages that are open and, at a time, have had no record for StageLifetime.
func (v *View) Abandoned(now uint64) ([]*cluster.Stage, error) {
	stages, err := v.Unfinished()
	return slices.DeleteFunc(stages, func(s *cluster.Stage) bool { return s.State != cluster.Open || now < s.ActiveAt+StageLifetime }), err
}

// StagesFor reports whether a stage has records that an agent has signed on a source.
func (v *View) StagesFor(id assertion.Hash, agent assertion.AgentID, source assertion.Hash) (bool, error) {
	return v.db.hasPrefix(v.snapshot, stageKey(id, stagedSigner, agent[:], source[:]))
}

// WalkStaged visits the records that a stage still has, with their hashes, until visit fails.
func (v *View) WalkStaged(id assertion.Hash, visit func(assertion.Entry, assertion.Hash) error) error {
	return v.db.walkGroups(v.snapshot, stageKey(id, stagedRun), 0, func(_, records []byte) (bool, error) {
		for len(records) > 0 {
			r := decodeStaged(records)
			if r.err != nil {
				return false, v.db.damagedStage(id, r.err)
			}
			if err := visit(r.entry, r.hash); err != nil {
				return false, err
			}
			records = records[r.size:]
		}
		return false, nil
	})
}

// SentClaims visits the claims that a plain import has stored after a position, whether a step lists
// them or not, until visit returns false.
func (v *View) SentClaims(id assertion.Hash, after assertion.Position, visit func(*assertion.Claim) bool) error {
	prefix, entry, past := lookup(aboutUnstagedRun, id[:]), newSeq(assertion.Position{Index: after.Index}), newSeq(after)
	return v.db.walkGroupsFrom(v.snapshot, prefix, slices.Concat(prefix, entry[:]), seqLen, func(k, last []byte) (bool, error) {
		for at := seq(k[len(prefix):]).position(); at.Compare(seq(last).position()) <= 0; at.Offset++ {
			s := newSeq(at)
			if bytes.Compare(s[:], past[:]) <= 0 {
				continue
			}

			raw, err := v.db.get(v.snapshot, claimKey(s))
			if errors.Is(err, pebble.ErrNotFound) { // erased
				continue
			}
			if err != nil {
				return false, err
			}

			stored, err := decodeStored(s, raw)
			if err != nil {
				return false, v.db.checkCorruption(err)
			}
			if !visit(&stored.claim) {
				return false, errStop
			}
		}
		return false, nil
	})
}

// WalkImportRecords visits the aliases, descriptions and editions that an import has stored after a position, until
// visit returns false. Given the id of a job, it visits those that the job owns now, and as Changed its last version
// of each schema that others have written since.
func (v *View) WalkImportRecords(id assertion.Hash, after assertion.Position, visit func(cluster.ImportRecord) (bool, error)) error {
	load, err := v.Stage(id)
	if err != nil {
		return err
	}
	prefix, past, jobs := lookup(aboutMade, id[:]), newSeq(after), map[assertion.Hash]assertion.Hash{}
	return v.db.walkGroupsFrom(v.snapshot, prefix, slices.Concat(prefix, past[:], zero), seqLen, func(k, _ []byte) (bool, error) {
		e, err := v.db.entryUnlessErased(v.snapshot, seq(k[len(prefix):]))
		if err != nil {
			return false, err
		}
		history := historyOf(e.Entry)
		if history == nil || !v.inEffect(e) {
			return false, nil
		}

		made, wanted := cluster.ImportRecord{Recorded: e}, true
		switch {
		case load != nil:
			err = v.compareMade(&made, history)
		case e.Entry.Kind() == assertion.KindPredicate:
			wanted, err = v.addVersions(&made, id, history, jobs)
		default:
			wanted, err = v.isLastWord(e, history, jobs)
		}
		if err != nil {
			return false, err
		}
		if !wanted {
			return false, nil
		}

		more, err := visit(made)
		if err != nil {
			return false, err
		}
		if !more {
			return false, errStop
		}
		return false, nil
	})
}

// entryUnlessErased is entryAt for a sequence that an erasure may have emptied. The Entry is then nil.
func (d *DB) entryUnlessErased(r pebble.Reader, s seq) (recordedEntry, error) {
	if _, err := d.get(r, key(spaceEntry, s[:])); errors.Is(err, pebble.ErrNotFound) {
		return recordedEntry{}, nil
	}
	return d.entryAt(r, s)
}

// historyOf is the prefix of all records on the same alias, description or source. It is nil for what was erased.
func historyOf(e assertion.Entry) []byte {
	switch e := e.(type) {
	case *assertion.Alias:
		return aliasHistoryPrefix(e)
	case *assertion.Schema:
		return lookup(aboutPredicate, []byte(e.Name), zero)
	case *assertion.ImportStep:
		return teamEditionsPrefix(aboutEdition, e.Source, e.Team)
	}
	return nil
}

// compareMade sets what an import stored beside the record before it, and beside the newest one.
func (v *View) compareMade(made *cluster.ImportRecord, history []byte) error {
	if made.Entry.Kind() == assertion.KindImportStep {
		return nil
	}
	newest, _, err := v.latest(history)
	if err != nil {
		return err
	}

	takenOver := made.Entry.Kind() == assertion.KindAlias && newest.Commit.Offset < sliceOffset // it was set by hand since
	made.Changed = takenOver || !saysSame(newest.Entry, made.Entry, true)
	return walkBackwards(v, history, &made.Commit.Position, func(before recordedEntry) (bool, error) {
		if p, ok := before.Entry.(*assertion.Schema); ok && !p.Removed {
			made.Before = p.InForce()
		}
		return false, nil
	})
}

// addVersions gives a job's schema its history, unless a later load of the job has replaced it, or it was undone.
func (v *View) addVersions(made *cluster.ImportRecord, id assertion.Hash, history []byte, jobs map[assertion.Hash]assertion.Hash) (isLast bool, err error) {
	err = walkBackwards(v, history, nil, func(version recordedPredicate) (bool, error) {
		var job assertion.Hash
		if version.Commit.Offset >= sliceOffset {
			var err error
			job, err = v.jobOf(newSeq(version.Commit.Position), jobs)
			if err != nil || job.IsZero() {
				return true, err
			}
		}

		isLast = isLast || version.Commit.Position == made.Commit.Position
		made.Versions = append(made.Versions, cluster.SchemaVersion{Recorded: version, ByJob: job == id})
		return isLast || job != id, nil
	})
	if err != nil || !isLast {
		return false, err
	}
	slices.Reverse(made.Versions)

	owned, err := v.isLastWord(made.Recorded, history, jobs)
	made.Changed = !owned
	return true, err
}

// isLastWord reports whether a job's record is the last word on its alias, description or source. Undone
// loads and their undos do not count. Nor do a reviewer's standing rules, or editions made without a job.
// jobs remembers the job of each stage, which is zero if it has none or was undone.
func (v *View) isLastWord(e recordedEntry, history []byte, jobs map[assertion.Hash]assertion.Hash) (decides bool, err error) {
	err = walkBackwards(v, history, nil, func(later recordedEntry) (bool, error) {
		if later.Commit.Offset < sliceOffset { // written by hand
			return staysWithJob(e.Entry, later.Entry), nil
		}
		job, err := v.jobOf(newSeq(later.Commit.Position), jobs)
		decides = !job.IsZero() && later.Commit.Position == e.Commit.Position
		return job.IsZero(), err
	})
	return decides, err
}

func (v *View) jobOf(record seq, jobs map[assertion.Hash]assertion.Hash) (job assertion.Hash, _ error) {
	raw, err := v.db.get(v.snapshot, lookup(aboutMaker, record[:]))
	if err != nil {
		return job, err
	}
	id := assertion.Hash(raw)
	if job, known := jobs[id]; known {
		return job, nil
	}
	s, err := v.Stage(id)
	if s == nil {
		return job, err
	}
	job = s.Job
	last, _, err := v.latest(lookup(aboutImportEnd, id[:]))
	if step, ok := last.Entry.(*assertion.ImportStep); ok {
		var undone bool
		undone, err = v.undone(step.Hash())
		if undone {
			job = assertion.Hash{}
		}
	}
	jobs[id] = job
	return job, err
}

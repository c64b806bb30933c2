package disputes

import (
	"context"
	"fmt"
	"maps"

	"github.com/stemedb/stemedb/internal/continuity"
	"github.com/stemedb/stemedb/internal/files/cachefile"
	"github.com/stemedb/stemedb/lens"
	"github.com/stemedb/stemedb/query"
)

// cacheFormat names the layout of the file, and the rules by which its figures were worked out.
const cacheFormat = 5

// listProgress is how far a list has come with the log and with its sweep. The stale questions are known
// only by their names and so cannot be saved. The file therefore has the last progress up to which none
// of them is left, and a list that is loaded finds them again from there.
type listProgress struct {
	log   logProgress
	sweep sweepProgress
}

func (s *disputeState) progress() listProgress {
	return listProgress{s.log.progress(), s.sweep.sweepProgress}
}

// savedList is a list on its way into the file, or on its way back.
type savedList struct {
	// seen is the newest state that anything in it was read from.
	seen  continuity.Mark
	basis disputeBasis
	at    uint64
	needs lens.Needs
	listProgress
	ledger *verdictLedger
	known  map[uint32]*dispute

	// accepted says that the node's state is known to continue seen. Its names are read from then on.
	accepted bool
	naming   namingProgress
}

// UseCache makes the Tracker keep its list of disputes and its counts in a file. It must be called before
// the first read. The file is loaded when the list is first needed, and the caller has it saved.
func (t *Tracker) UseCache(path, version string) cachefile.Cache {
	key := fmt.Sprintf("disputes %d, version %s, age by class %t", cacheFormat, version, t.engine.AgeByClass)
	t.disputes.file.use(&cachefile.File{Path: path, Key: key})
	return &t.disputes
}

// Unsaved implements cachefile.Cache. It counts questions.
func (l *disputeList) Unsaved() (changed, total uint64) {
	return l.file.unsaved.Load(), l.file.size.Load()
}

// Save implements cachefile.Cache. Reads wait only while the list is frozen, not while it is written.
func (l *disputeList) Save(ctx context.Context) error {
	if err := l.acquire(ctx); err != nil {
		return err
	}
	frozen := l.freeze()
	changed := l.file.unsaved.Load()
	<-l.lock
	if frozen == nil {
		return nil
	}
	return l.file.save(frozen, changed)
}

// freeze returns a copy of the list for saving. It returns nil if what is in the file is worth more, and
// while erasures are being read, since the file cannot say which of them are left.
func (s *disputeState) freeze() *savedList {
	if s.known == nil || s.erasures.reading() || s.file.loaded != nil && s.behind() {
		return nil
	}
	s.file.dropLoaded()
	if len(s.stale) == 0 {
		s.file.noteResolved(s.progress())
	}
	ledger := &verdictLedger{ledgerTables: s.ledger.freeze(), answers: s.ledger.answers.Freeze(), predicates: make([]ledgerPredicate, len(s.ledger.predicates))}
	return &savedList{seen: s.file.seen, basis: s.basis, at: s.at, needs: s.needs, listProgress: s.file.resolvedTo, ledger: ledger, known: maps.Clone(s.known)}
}

// restore puts the list from the file in the place of this one, as soon as the node's state has reached
// it. An index that has lost its newest entries in a crash gets there shortly, but a restored one may
// never do so. Until then, the list is therefore built as if there were no file.
//
// It reports false if it has begun and has to be called again.
func (s *disputeState) restore(r query.Reader, enough func() bool) (done bool, err error) {
	justAccepted, err := s.file.check(r)
	if err != nil || !s.file.restoring() {
		return err == nil, err
	}
	if justAccepted {
		s.index = max(s.index, r.Index()) // so that no read with an older state goes on with it
	}
	l := s.file.loaded
	for {
		more, err := l.readNames(r)
		switch {
		case err != nil:
			return false, err
		case !more:
			return true, s.adopt(r, l)
		case r.Ctx.Err() != nil || enough():
			return false, r.Ctx.Err()
		}
	}
}

// adopt continues from a list whose names have been read.
func (s *disputeState) adopt(r query.Reader, l *savedList) error {
	sweep, err := l.sweep.resume(r)
	if err != nil {
		return err
	}
	s.restart(r)
	s.log = l.log.resume()
	s.sweep = sweep
	s.basis = l.basis
	s.index = l.seen.Seen.Index
	s.at = l.at
	s.needs = l.needs
	s.ledger = l.ledger
	s.known = l.known
	s.nextChangeAt = 0
	lost := false
	for n, d := range s.known {
		if d.names != nil {
			continue
		}
		// All of its linked records were erased. If it had others, only a sweep can find it.
		e := s.ledger.entries.At(n)
		lost = lost || e.flags&partlyLinked != 0
		e.flags = e.flags&^watched | dirty
		s.ledger.set(n, e)
		delete(s.known, n)
	}
	if lost {
		s.sweep = subjectSweep{}
		r.Engine.Logger.Info("the list of conflicts goes through all questions, because one with many claims was erased after it was saved")
	}
	s.markDirtyDisputes()
	if l.log.namesPending {
		s.markRenamable()
	}
	s.erasures = erasureSearch{searching: s.ledger.dirty > 0}
	s.file.noteResolved(s.progress())
	s.file.noteAdopted()
	r.Engine.Logger.Info("continuing the saved list of conflicts", "index", s.index, "questions", s.ledger.entries.Len())
	return nil
}

// markRenamable marks every question that markRenamed might have marked for names that were not saved.
func (s *disputeState) markRenamable() {
	settled := uint8(indexInTally(lens.Settled, false) + 1)
	challenged := uint8(indexInTally(lens.Challenged, false) + 1)
	for n := range s.ledger.entries.Len() {
		if e := s.ledger.entries.At(n); e.flags&watched != 0 || e.verdict == settled || e.verdict == challenged {
			s.ledger.markDirty(n)
		}
	}
}

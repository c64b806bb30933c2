package disputes

import (
	"context"
	"fmt"
	"maps"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index/tail"
	"github.com/stemedb/stemedb/internal/cachefile"
	"github.com/stemedb/stemedb/internal/continuity"
	"github.com/stemedb/stemedb/lens"
	"github.com/stemedb/stemedb/query"
)

// cacheFormat names the layout of the file, and the rules by which its figures were worked out.
const cacheFormat = 4

// listProgress is how far a list has come with the log and with its sweep. The stale questions are known
// only by their names and so cannot be saved. The file therefore has the last progress up to which none
// of them is left, and a list that is loaded finds them again from there.
type listProgress struct {
	read             tail.Position
	passed           uint64
	leapFrom, leapTo uint64
	// sweptTo is the position of a claim on one of the last subjects that the sweep has reached.
	sweptTo assertion.Position
	swept   bool
	// renaming says that names were waiting for the end of the log.
	renaming bool
}

func (s *disputeState) progress() listProgress {
	if s.rest != nil {
		return s.beforeRest
	}
	return listProgress{s.read, s.passed, s.leap.from, s.leap.to, s.sweptTo, s.swept, len(s.renamed)+len(s.described) > 0}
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
	t.disputes.file = &cachefile.File{Path: path, Key: key}
	return &t.disputes
}

// Unsaved implements cachefile.Cache. It counts questions.
func (l *disputeList) Unsaved() (changed, total uint64) { return l.unsaved.Load(), l.size.Load() }

func (s *disputeState) noteUnsaved(questions uint64) {
	s.unsaved.Add(questions)
	s.size.Store(uint64(s.ledger.entries.Len()))
}

// Save implements cachefile.Cache. Reads wait only while the list is frozen, not while it is written.
func (l *disputeList) Save(ctx context.Context) error {
	select {
	case l.lock <- struct{}{}:
	case <-ctx.Done():
		return ctx.Err()
	}
	frozen, changed := l.freeze(), l.unsaved.Load()
	<-l.lock
	if frozen == nil {
		return nil
	}
	if err := l.file.Save(frozen.encode); err != nil {
		return err
	}
	l.unsaved.Add(-changed)
	return nil
}

// freeze returns a copy of the list for saving. It returns nil if what is in the file is worth more, and
// while erasures are being read, since the file cannot say which of them are left.
func (s *disputeState) freeze() *savedList {
	if s.known == nil || s.erased != nil || s.loaded != nil && s.behind() {
		return nil
	}
	s.loaded = nil
	if len(s.stale) == 0 {
		s.finished = s.progress()
	}
	ledger := &verdictLedger{ledgerTables: s.ledger.freeze(), answers: s.ledger.answers.Freeze(), predicates: make([]ledgerPredicate, len(s.ledger.predicates))}
	return &savedList{seen: s.seen, basis: s.basis, at: s.at, needs: s.needs, listProgress: s.finished, ledger: ledger, known: maps.Clone(s.known)}
}

// restore puts the list from the file in the place of this one, as soon as the node's state has reached
// it. An index that has lost its newest entries in a crash gets there shortly, but a restored one may
// never do so. Until then, the list is therefore built as if there were no file.
//
// It reports false if it has begun and has to be called again.
func (s *disputeState) restore(r query.Reader, enough func() bool) (done bool, err error) {
	if s.file != nil && !s.opened {
		s.opened = true
		s.load(r)
	}
	l := s.loaded
	if l == nil || !l.accepted && l.seen.AheadOf(r.View) {
		return true, nil
	}
	if !l.accepted {
		l.accepted, err = l.seen.ContinuedBy(r.View)
		if err != nil {
			return false, err
		}
		if !l.accepted {
			s.discard(r, "it was made from other data than the node has")
			return true, nil
		}
		s.index = max(s.index, r.Index()) // so that no read with an older state goes on with it
	}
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

func (s *disputeState) load(r query.Reader) {
	l := new(savedList)
	found, err := s.file.Load(l.decode)
	if err != nil {
		s.discard(r, err.Error())
	} else if found {
		s.loaded = l
	}
}

func (s *disputeState) discard(r query.Reader, reason string) {
	s.loaded = nil
	r.Engine.Logger.Info("the saved list of conflicts cannot be used, so it is built again", "file", s.file.Path, "reason", reason)
}

// adopt continues from a list whose names have been read.
func (s *disputeState) adopt(r query.Reader, l *savedList) error {
	last, err := r.View.EntryAt(l.sweptTo)
	if err != nil {
		return err
	}
	s.restart(r)
	s.seen, s.basis, s.index, s.at, s.needs = l.seen, l.basis, l.seen.Seen.Index, l.at, l.needs
	s.read, s.passed, s.leap.from, s.leap.to, s.sweptTo, s.swept = l.read, l.passed, l.leapFrom, l.leapTo, l.sweptTo, l.swept
	s.ledger, s.known, s.nextChangeAt, s.loaded = l.ledger, l.known, 0, nil
	if claim, ok := last.(*assertion.Assertion); ok && !s.swept {
		s.subjects = r.View.SubjectCursor(claim.Subject)
	}
	lost := false
	for n, d := range s.known {
		if d.names != nil {
			continue
		}
		// All of its linked records were erased. If it had others, only a sweep can find it.
		e := s.ledger.entries.At(n)
		lost = lost || e.flags&crowded != 0
		e.flags = e.flags&^watched | dirty
		s.ledger.set(n, e)
		delete(s.known, n)
	}
	if lost {
		s.subjects, s.sweptTo, s.swept = "", assertion.Position{}, false
		r.Engine.Logger.Info("the list of conflicts goes through all questions, because one with many claims was erased after it was saved")
	}
	s.markDirtyDisputes()
	if l.renaming {
		s.markRenamable()
	}
	s.search.underWay = s.ledger.dirty > 0
	s.finished = s.progress()
	s.unsaved.Store(0)
	s.noteUnsaved(0)
	r.Engine.Logger.Info("continuing the saved list of conflicts", "index", s.index, "questions", s.ledger.entries.Len())
	return nil
}

// markRenamable marks every question that markRenamed might have marked for names that were not saved.
func (s *disputeState) markRenamable() {
	settled, challenged := uint8(indexInTally(lens.Settled, false)+1), uint8(indexInTally(lens.Challenged, false)+1)
	for n := range s.ledger.entries.Len() {
		if e := s.ledger.entries.At(n); e.flags&watched != 0 || e.verdict == settled || e.verdict == challenged {
			s.ledger.markDirty(n)
		}
	}
}

// markOf describes a state that questions are about to be read from, if the list is to be saved.
func (s *disputeState) markOf(r query.Reader) (continuity.Mark, error) {
	if s.file == nil || s.seen.Seen == r.View.Applied() {
		return s.seen, nil
	}
	var mark continuity.Mark
	mark.Note(r.View)
	err := mark.NoteLeaf(r.View)
	return mark, err
}

// noteSwept remembers by a position that the sweep has reached the last of some subjects.
func (s *disputeState) noteSwept(r query.Reader, subjects []string) error {
	if s.file == nil || len(subjects) == 0 {
		return nil
	}
	claims, _, err := r.View.Page(assertion.Filter{Subject: subjects[len(subjects)-1]}, "", 1)
	if err == nil && len(claims) > 0 {
		s.sweptTo = claims[0].Commit.Position
	}
	return err
}

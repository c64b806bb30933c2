package index

import (
	"encoding/binary"
	"fmt"
	"math"
	"slices"
	"strings"
	"sync"

	"github.com/stemedb/stemedb/assertion"
)

// A claim is imported while one of its signers has an edition that covers it, or a step that lists it as added,
// restored or repeated, which is neither undone nor void. By default such a claim does not fade (assertion.HearsayDecay).
// Nothing stored leads from a claim to its step, so a reader looks through the steps that came after the claim
// on its source. An importer sends one after each batch, so that is usually a short way.

// maxKeptListed bounds what stepLists holds, in units of 8 bytes. One of its claims takes one, and a step stepListSize.
const (
	maxKeptListed = 4 << 20
	stepListSize  = 32
)

// stepList is what readers need of a step to tell which claims it imports. It never changes.
type stepList struct {
	commit       assertion.Commit
	hash, source assertion.Hash
	agent        assertion.AgentID
	team         string
	edition      bool
	// claims has the first 8 bytes of the hashes of those that it adds, restores or repeats, sorted.
	claims []uint64
}

// lists reports whether the step adds, restores or repeats a claim that its signer has signed.
func (l *stepList) lists(c *assertion.Claim) bool {
	_, found := slices.BinarySearch(l.claims, binary.BigEndian.Uint64(c.Hash[:]))
	return found && strings.HasPrefix(c.Subject, l.team) && c.HasVoice(l.agent)
}

// stepLists keeps the lists of steps, since a step takes up to 80 KB to read. No answer depends on what it holds.
type stepLists struct {
	sync.RWMutex
	kept map[seq]*stepList
	size int
}

func (l *stepLists) get(s seq) *stepList {
	l.RLock()
	defer l.RUnlock()
	return l.kept[s]
}

// keep makes room by dropping lists at random, so that a reader who needs more than fit still finds most of them.
func (l *stepLists) keep(s seq, list *stepList) {
	l.Lock()
	defer l.Unlock()
	if l.kept == nil {
		l.kept = map[seq]*stepList{}
	}
	if l.kept[s] != nil {
		return
	}
	l.size += stepListSize + len(list.claims)
	for other, dropped := range l.kept {
		if l.size <= maxKeptListed {
			break
		}
		delete(l.kept, other)
		l.size -= stepListSize + len(dropped.claims)
	}
	l.kept[s] = list
}

// listOf returns the list of the step at a sequence, whether or not that is in effect.
func (v *View) listOf(s seq) (*stepList, error) {
	if list := v.db.stepLists.get(s); list != nil {
		return list, nil
	}
	found, err := v.db.entryAt(v.snapshot, s)
	if err != nil {
		return nil, err
	}
	step, ok := found.Entry.(*assertion.ImportStep)
	if !ok {
		return nil, v.db.checkCorruption(fmt.Errorf("%w: entry %x is a %s", ErrCorrupt, s, found.Entry.Kind()))
	}
	list := &stepList{commit: found.Commit, hash: step.Hash(), source: step.Source, agent: step.AgentID, team: step.Team, edition: step.Action == assertion.ImportEdition}
	if step.Action == assertion.ImportAdded || step.Action == assertion.ImportRestored || step.Action == assertion.ImportRepeated {
		list.claims = make([]uint64, len(step.Hashes))
		for i, h := range step.Hashes {
			list.claims[i] = binary.BigEndian.Uint64(h[:])
		}
		slices.Sort(list.claims)
	}
	if v.committed() {
		v.db.stepLists.keep(s, list)
	}
	return list, nil
}

// sourceInEntry stands for the claims of a source that were committed together.
type sourceInEntry struct {
	source assertion.Hash
	index  uint64
}

// IsImported reports whether an import has brought a claim in or repeats it, as was known.
func (v *View) IsImported(c *assertion.Claim) (imported bool, _ error) {
	if v.db.used.lacks(aboutImportsOf) {
		return false, nil
	}

	batch := sourceInEntry{c.SourceHash, c.Commit.Index}
	if list := v.importSteps.held[batch]; list != nil && list.lists(c) {
		return true, nil
	}

	prefix := lookup(aboutImportsOf, c.SourceHash[:])
	if v.certainlyLacks(prefix) {
		return false, nil
	}
	editions, err := v.Editions(c.SourceHash, math.MaxUint64)
	if err != nil || editions.Of(c) != nil {
		return err == nil, err
	}
	from := newSeq(assertion.Position{Index: c.Commit.Index})
	err = v.db.walkGroupsFrom(v.snapshot, prefix, slices.Concat(prefix, from[:]), seqLen, func(k, _ []byte) (bool, error) {
		list, err := v.listOf(seq(k[len(k)-seqLen:]))
		if err != nil || !list.lists(c) || !v.knew(list.commit) || v.Keys().Voiding(list.agent, list.commit.Position, list.hash) != nil {
			return false, err
		}
		if undone, err := v.undone(list.hash); err != nil || undone {
			return false, err
		}
		if v.committed() { // a batch may yet undo the step
			v.importSteps.put(batch, list)
		}
		imported = true
		return false, errStop
	})
	return imported, err
}

// hasImports reports whether a source has any step of an import, in effect or not.
func (v *View) hasImports(source assertion.Hash) (bool, error) {
	return v.has(lookup(aboutImportsOf, source[:]))
}

package index

import (
	"bytes"
	"errors"
	"slices"

	"github.com/cockroachdb/pebble/v2"

	"github.com/stemedb/stemedb/assertion"
)

// The importer gives each source a signing key of its own. So the claims that are not imported are in the lists of the
// other signers, and a page that meets many imported claims looks there for the next key that is worth reading.

const (
	// maxUnimportedScan bounds the claims that such a page reads in its own list.
	maxUnimportedScan = 2000
	// importedBeforeLeap is how many imported claims a page reads before it turns to the signers' lists.
	importedBeforeLeap = 50
	// maxGathered bounds the signers and their keys that it goes through there. With more, it makes no leaps.
	maxGathered = 20_000
)

// importSkipper keeps imported claims out of one page.
type importSkipper struct {
	view       *View
	importKeys map[assertion.AgentID]bool
	// most is how many claims the page may read, and skipped how many it has read in vain.
	most, skipped int
	gathered      bool
	// others are the keys ahead, in the page's own list, of the claims of other signers. They count only if canLeap is set.
	others  [][]byte
	canLeap bool
}

// next is it.Next without imported claims. It goes in short steps, because those of an undone import are hidden, and
// Next would not return among them.
func (s *importSkipper) next(it *Iterator) bool {
	for it.scanned < s.most {
		before := it.scanned
		it.most, it.bounded = min(s.most, before+importedBeforeLeap), false
		if it.Next() {
			imported, err := s.isImported(it.Claim())
			if err != nil || !imported {
				it.err = err
				return err == nil
			}
		} else if !it.bounded {
			return false
		}

		at := it.appendCursorKey(nil)
		s.skipped += it.scanned - before
		if s.skipped >= importedBeforeLeap && !s.gathered {
			s.gathered, it.err = true, s.gather(it.prefix, at)
		}
		if it.err != nil {
			it.bounded = false
			return false
		}
		if !s.canLeap || it.scanned >= s.most {
			continue
		}

		ahead, _ := slices.BinarySearchFunc(s.others, append(at, 0), bytes.Compare)
		if ahead == len(s.others) {
			it.bounded = false
			return false
		}
		it.restartAt(s.others[ahead])
	}

	it.bounded = true
	return false
}

// restartAt makes a key the next one that the iterator reads.
func (it *Iterator) restartAt(k []byte) {
	before := bytes.Clone(k)
	for i := len(before) - 1; i >= 0; i-- {
		before[i]--
		if before[i] != 0xff {
			break
		}
	}

	err := it.Close()
	*it = Iterator{view: it.view, filter: it.filter, scanned: it.scanned, err: err}
	it.beginAfter(before)
}

func (s *importSkipper) isImported(c *assertion.Claim) (bool, error) {
	for i := range c.Signatures {
		imports, err := s.isImportKey(c.Signatures[i].AgentID)
		if err != nil || !imports {
			return false, err
		}
	}
	return len(c.Signatures) > 0, nil
}

// isImportKey reports whether a signer has imported a source, and has its newest and its oldest claim on that one.
func (s *importSkipper) isImportKey(agent assertion.AgentID) (imports bool, err error) {
	imports, known := s.importKeys[agent]
	if known {
		return imports, nil
	}
	defer func() { s.importKeys[agent] = imports }()

	v := s.view
	source, only, err := v.onlySourceOf(agent)
	if err != nil || !only {
		return false, err
	}

	keys := v.Keys()
	err = v.db.walkGroups(v.snapshot, lookup(aboutImportsOf, source[:]), seqLen, func(k, _ []byte) (bool, error) {
		step, err := v.listOf(seq(k[len(k)-seqLen:]))
		if err != nil || keys.Voice(step.agent) != keys.Voice(agent) {
			return false, err
		}
		imports = true
		return false, errStop
	})
	return imports, err
}

// onlySourceOf returns the source of a signer's newest claim, and reports whether its oldest one has it too.
func (v *View) onlySourceOf(agent assertion.AgentID) (source assertion.Hash, only bool, err error) {
	prefix := key(spaceAgent, agent[:])
	list, err := v.snapshot.NewIter(&pebble.IterOptions{LowerBound: prefix, UpperBound: upperBound(prefix)})
	if err != nil {
		return source, false, err
	}
	defer func() { err = errors.Join(err, list.Close()) }()

	var sources []assertion.Hash
	for _, end := range []func() bool{list.First, list.Last} {
		if !end() {
			return source, false, nil
		}
		c, err := v.claimAtEnd(list.Key())
		if err != nil {
			return source, false, err
		}
		sources = append(sources, c.SourceHash)
	}
	return sources[0], sources[0] == sources[1], nil
}

// claimAtEnd reads the claim whose order ends a key.
func (v *View) claimAtEnd(k []byte) (*assertion.Claim, error) {
	o, err := orderAtEnd(k)
	if err != nil {
		return nil, err
	}
	stored, err := v.stored(o.seq())
	if err != nil {
		return nil, err
	}
	return &stored.claim, nil
}

// gather finds the keys behind at, in the list of all claims or in that of a subject prefix, which are not of import keys.
func (s *importSkipper) gather(prefix, at []byte) (err error) {
	byTime := prefix[0] == spaceAll
	if !byTime && prefix[0] != spaceSubject {
		return nil
	}
	lists, err := s.view.snapshot.NewIter(&pebble.IterOptions{LowerBound: []byte{spaceAgent}, UpperBound: []byte{spaceAgent + 1}})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, lists.Close()) }()

	work := 0
	for more := lists.First(); more; work++ {
		agent := assertion.AgentID(lists.Key()[1:])
		own := key(spaceAgent, agent[:])
		imports, err := s.isImportKey(agent)
		if err != nil || work > maxGathered {
			return err
		}

		if byTime { // a signer's list has the same order, so only as much of it matters as one page reads
			lists.SeekGE(slices.Concat(own, at[1:]))
		}
		for taken := 0; !imports && lists.Valid() && bytes.HasPrefix(lists.Key(), own) && (!byTime || taken <= maxUnimportedScan); taken++ {
			work++
			if work > maxGathered {
				return nil
			}
			if err := s.add(prefix, lists.Key()); err != nil {
				return err
			}
			lists.Next()
		}
		more = lists.SeekGE(upperBound(own))
	}

	slices.SortFunc(s.others, bytes.Compare)
	s.canLeap = true
	return nil
}

// add notes where the claim of a key in a signer's list is in the page's own list.
func (s *importSkipper) add(prefix, listed []byte) error {
	order := listed[len(listed)-orderLen:]
	if prefix[0] == spaceAll {
		s.others = append(s.others, key(spaceAll, order))
		return nil
	}

	c, err := s.view.claimAtEnd(listed)
	if err != nil {
		return err
	}
	if k := append(namePrefix(spaceSubject, c.Subject), order...); bytes.HasPrefix(k, prefix) {
		s.others = append(s.others, k)
	}
	return nil
}

package index

import (
	"bytes"
	"slices"

	"github.com/stemedb/stemedb/assertion"
)

// Each edition of a source may leave one more withdrawn claim on every question. A scan that wants only visible claims
// does not read them all. It finds the same claims in the same order, and has the same cursors.
//
//   - Once it has met a few hidden claims on a question or a subject, it looks up the visible ones there
//     (visible_claims.go), and goes on with those.
//   - In the other lists, such as that of a source, it leaps over runs of claims that are marked as withdrawn (withdrawn.go).

const (
	// A scan first tries to skip after it has read hiddenBeforeSkip hidden claims, and again each time that number has
	// doubled. It looks up at most visiblePerHidden claims for each of them, so a few hidden claims among many
	// visible ones cost little.
	hiddenBeforeSkip = 2
	visiblePerHidden = 4
)

// skipState is what a scan knows of the hidden claims that it has met.
type skipState struct {
	// group is the key of the question or subject that the scan is in, without an order.
	group []byte
	// hidden counts the claims that it has passed over there, and nextTry is the count at which it tries to skip.
	hidden, nextTry int
	// candidates, unless it is nil, is walked instead of the rest of the group. It begins with the current claim.
	candidates []candidate

	// inRun says that the last claim was hidden, so that the scan looks for a mark before it reads the next.
	inRun  bool
	blocks memo[blockID, withdrawnBlock]
}

// wantsOnlyVisible reports whether a filter selects no claim that is hidden in the view.
func wantsOnlyVisible(f *assertion.Filter) bool {
	wantsHiddenStage := slices.ContainsFunc(f.Lifecycles, func(stage assertion.Lifecycle) bool { return !stage.Visible() })
	rewinds := f.AsOf != nil && !f.Current
	return !wantsHiddenStage && !rewinds && !f.Superseded && !f.Quarantined && !f.Transitions && !f.Void
}

func (it *Iterator) maySkip() bool {
	_, ok := it.view.firstUnknownIndex()
	return ok && wantsOnlyVisible(&it.filter)
}

// onCandidates reports whether the scan walks candidates, and not keys.
func (it *Iterator) onCandidates() bool { return it.skip != nil && it.skip.candidates != nil }

// passHidden notes that the current claim is hidden, or was not worth decoding. The scan may then skip others.
func (it *Iterator) passHidden(current orderKey) error {
	if it.iter == nil || it.onCandidates() || !it.maySkip() {
		return nil
	}

	if it.skip == nil {
		it.skip = new(skipState)
	}
	if it.filter.Subject != "" {
		return it.skipInGroup(current)
	}
	it.skip.inRun = !it.view.db.used.lacks(aboutWithdrawn)
	return nil
}

// leapOverRun reports whether the current claim follows a hidden one and is marked as withdrawn. The scan then goes on
// behind the run of such claims.
func (it *Iterator) leapOverRun(current orderKey) (bool, error) {
	v, s := it.view, it.skip
	if s == nil || !s.inRun {
		return false, nil
	}

	id := blockOf(current.seq())
	block, err := s.blocks.get(id, func() (withdrawnBlock, error) { return v.db.readWithdrawn(v.snapshot, id) })
	if err != nil {
		return false, err
	}

	unknown, _ := v.firstUnknownIndex()
	earliest, marked := block.runFrom(current.seq(), unknown)
	s.inRun = marked
	if earliest != current.seq() { // only claims with this timestamp and these positions lie in between
		last := newOrder(current.timestamp(), earliest)
		it.resume, it.started = slices.Concat(it.prefix, last[:]), false
	}
	return marked, nil
}

// skipInGroup makes the scan go on with the candidates of its question or subject, if it is time to try that.
func (it *Iterator) skipInGroup(current orderKey) error {
	s, group := it.skip, it.iter.Key()[:len(it.iter.Key())-orderLen]
	if !bytes.Equal(s.group, group) {
		s.group, s.hidden, s.nextTry = append(s.group[:0], group...), 0, hiddenBeforeSkip
	}
	s.hidden++
	if s.hidden < s.nextTry {
		return nil
	}
	s.nextTry *= 2

	subject, _, _ := bytes.Cut(group[1:], zero)
	found, ok, err := it.view.candidates(string(subject), it.filter.Predicate, visiblePerHidden*s.hidden)
	if err != nil || !ok {
		return err
	}

	found = slices.DeleteFunc(found, func(c candidate) bool { return bytes.Compare(c.order[:], current[:]) <= 0 })
	s.candidates = slices.Insert(found, 0, candidate{order: current})
	return nil
}

// beginOnCandidates makes the scan of a question skip from the start, and reports whether it can.
func (it *Iterator) beginOnCandidates() bool {
	if !it.maySkip() || it.filter.AsOf != nil {
		return false
	}

	found, ok, err := it.view.candidates(it.filter.Subject, it.filter.Predicate, aheadOfQuestion)
	if err != nil {
		it.err = err
		return true
	}
	if ok {
		it.skip = &skipState{candidates: slices.Insert(found, 0, candidate{})}
	}
	return ok
}

// advanceOnCandidates moves to the next candidate, or else to the first key behind their group.
func (it *Iterator) advanceOnCandidates() bool {
	s := it.skip
	s.candidates = s.candidates[1:]
	if len(s.candidates) > 0 {
		return true
	}

	s.candidates = nil
	return it.iter != nil && it.iter.SeekGE(upperBound(s.group))
}

package writecheck

import (
	"errors"
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/query"
)

// JudgeSupersession returns why a retraction, replacement or restoration has not had its effect, or nil. The
// Reader must have reached its log index.
func JudgeSupersession(r query.Reader, index uint64, s *assertion.Supersession) (*v1.WhyNot, error) {
	target, err := claimAt(r, s.Superseded, index)
	if errors.Is(err, cluster.ErrNotFound) { // a later commit has erased it
		return nil, nil
	}
	if err != nil {
		return nil, err
	}

	j := judge{r: r, write: Write{Index: index, Lines: []Line{{&target.Assertion, target.Hash, v1.StatusExists}}}}
	switch {
	case s.Type == assertion.Refines, !j.judges(&target.Assertion):
		return nil, nil
	case s.Type == assertion.Restores:
		err := j.run()
		return j.results[0].WhyNot, err
	case !target.Superseded:
		return report(v1.ReasonRestored, []voice{{target, s.AgentID}}), nil
	}

	by, err := j.replacementOf(target, s.By)
	if err != nil {
		return nil, err
	}
	return stillStated(r, index, target, by)
}

// replacementOf returns the claim that has replaced target, or nil unless there is a visible one in the same cell.
// A history may lack it, because it can be dated before another claim of its value.
func (j *judge) replacementOf(target *claim, hash *assertion.Hash) (*claim, error) {
	if hash == nil {
		return nil, nil
	}
	stored, err := j.r.View.Get(*hash)
	if errors.Is(err, cluster.ErrNotFound) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}

	from, _, err := j.cellOf(&target.Assertion)
	if err != nil {
		return nil, err
	}
	to, _, err := j.cellOf(&stored.Assertion)
	if err != nil {
		return nil, err
	}
	if from != to || !stored.Visible() {
		return nil, nil
	}
	return parse(stored), nil
}

// stillStated reports the claims by which a source goes on saying what a withdrawn claim said. That is intended if
// by, its replacement, or the list of that says so too. by may be nil.
func stillStated(r query.Reader, index uint64, target, by *claim) (*v1.WhyNot, error) {
	s := newStatement(target, target.agents, r.At)
	s.position, s.withdrawn = assertion.EndOf(index), true
	h, err := readHistory(r, []*statement{s}, []assertion.Hash{target.Hash}, false)
	if err != nil {
		return nil, err
	}

	relevant, _ := h.relevantTo(s)
	said, err := h.said(r, s, relevant)
	if err != nil {
		return nil, err
	}
	same := slices.DeleteFunc(said, func(v voice) bool { return h.meaningOf(v.claim) != h.meaningOf(target) })

	intended := func(v voice) bool {
		return h.meaningOf(by) == h.meaningOf(target) || by.list != "" && v.list == by.list && v.list != target.list
	}
	switch {
	case by != nil && slices.ContainsFunc(same, intended):
		return nil, nil
	case len(same) > 0:
		return report(v1.ReasonStillStated, same), nil
	case h.unread != nil, h.tooManySigners:
		return tooMuchToRead(), nil
	}
	return nil, nil
}

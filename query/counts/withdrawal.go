package counts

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
	return stillStated(r, index, target, s.By)
}

// stillStated reports the claims by which a source goes on saying what a withdrawn claim said. That is intended if
// the claim's replacement, or its list, says so too.
func stillStated(r query.Reader, index uint64, target *claim, replacement *assertion.Hash) (*v1.WhyNot, error) {
	s := newStatement(target, target.agents, r.At)
	s.position, s.withdrawn = assertion.EndOf(index), true
	h, err := readHistory(r, []*statement{s}, []assertion.Hash{target.Hash})
	if err != nil {
		return nil, err
	}

	relevant, _ := h.relevantTo(s)
	said, err := h.said(r, s, relevant)
	if err != nil {
		return nil, err
	}
	same := slices.DeleteFunc(said, func(v voice) bool { return h.meaningOf(v.claim) != h.meaningOf(target) })

	var by *claim
	if replacement != nil {
		by = h.byHash[*replacement]
	}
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

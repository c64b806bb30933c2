package query

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"slices"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/fault"
)

const (
	// maxStale is how many touched questions are collected before they are resolved.
	maxStale = 10_000
	// A first page ranks up to maxReranked disputes again whose figures are older than rankedFor seconds.
	maxReranked = 10_000
	rankedFor   = 600
	// clockSlack is how many seconds a read's time may lie before the list's, as it does after a wait.
	clockSlack = 120
)

// disputeList knows the questions on which sources disagree. It follows the log, and the read that
// needs it brings it up to date. That work is done in small steps, so what a read has done before
// its time ran out is there for the next one.
type disputeList struct {
	turn chan struct{} // holds an element while the rest is in use
	disputeState
}

type disputeState struct {
	// When the basis changes, the list starts again.
	basis disputeBasis
	// index and at are those of the last read that worked on the list.
	index, at uint64
	// after is how far the log was followed. The questions from before the start are found by going
	// through all subjects, which has reached the cursor subjects.
	after    assertion.Position
	subjects string
	swept    bool
	// stale are the questions that have yet to be resolved, under any of their names.
	stale map[assertion.Question]bool
	known map[assertion.Question]*dispute
}

type disputeBasis struct {
	cluster string
	purged  uint64
	aliased bool // until then, answers look up no names
}

// withDisputes passes on the disputes in no order, and a Reader of the state that they are of. That
// is newer than r's if another read has already taken the list further. With rerank, figures that
// have aged are worked out again.
func (r Reader) withDisputes(rerank bool, use func(Reader, []*dispute) error) (err error) {
	list := &r.engine.disputes
	select {
	case list.turn <- struct{}{}:
	case <-r.ctx.Done():
		return stillListing(r.ctx.Err())
	}
	var newer View
	all, err := func() (_ []*dispute, err error) {
		defer func() { <-list.turn }()
		if r.index() < list.index {
			if newer, err = r.engine.open(r.ctx, cluster.Consistency{Level: cluster.Local}); err != nil {
				newer = nil
				return nil, err
			}
			r.view = newer
		}
		if r.at+clockSlack >= list.at {
			r.at = max(r.at, list.at)
		}
		return list.current(r, rerank)
	}()
	if newer != nil {
		defer func() { err = errors.Join(err, newer.Close()) }()
	}
	if err != nil {
		return stillListing(err)
	}
	return use(r, all)
}

func stillListing(err error) error {
	if errors.Is(err, context.DeadlineExceeded) {
		return &fault.Error{Code: v1.CodeTimeout, Detail: "this node's list of conflicts has not caught up with the log yet",
			Fix: "ask this node again; it continues where it stopped"}
	}
	return err
}

// current brings the list up to a Reader's state and time, and returns the disputes.
func (s *disputeState) current(r Reader, rerank bool) (listed []*dispute, err error) {
	basis := disputeBasis{cluster: r.view.ClusterID()}
	if basis.purged, err = r.view.PurgeIndex(); err != nil {
		return nil, err
	}
	if basis.aliased, err = r.view.HasAliases(); err != nil {
		return nil, err
	}
	if s.known == nil || basis != s.basis || r.index() < s.index || r.at < s.at {
		s.restart(r)
	}
	s.basis, s.index, s.at = basis, r.index(), r.at
	s.expire(rerank)
	if err := s.catchUp(r); err != nil {
		return nil, fmt.Errorf("update the list of conflicts: %w", err)
	}
	for _, d := range s.known {
		if d.listed {
			listed = append(listed, d)
		}
	}
	return listed, nil
}

func (s *disputeState) restart(r Reader) {
	s.after, s.subjects, s.swept = EndOf(r.index()), "", false
	s.stale, s.known = map[assertion.Question]bool{}, map[assertion.Question]*dispute{}
}

// expire marks the questions that time has changed.
func (s *disputeState) expire(rerank bool) {
	var aged []*dispute
	for q, d := range s.known {
		if d.turns <= s.at {
			s.stale[q] = true
		} else if rerank && d.rankedAt+rankedFor < s.at {
			aged = append(aged, d)
		}
	}
	slices.SortFunc(aged, func(a, b *dispute) int { return cmp.Compare(a.rankedAt, b.rankedAt) })
	for _, d := range firstN(aged, maxReranked) {
		s.stale[d.Question] = true
	}
}

func (s *disputeState) catchUp(r Reader) (err error) {
	for end := EndOf(r.index()); err == nil; {
		switch err = r.ctx.Err(); {
		case err != nil:
		case len(s.stale) < maxStale && s.after.Compare(end) < 0:
			err = s.follow(r)
		case len(s.stale) > 0:
			err = s.resolveStale(r)
		case !s.swept:
			err = s.sweep(r)
		default:
			return nil
		}
	}
	return err
}

// sweep marks the questions of the next subjects.
func (s *disputeState) sweep(r Reader) error {
	subjects, next, err := r.view.Subjects("", s.subjects, eventsPerRead)
	if err == nil {
		err = s.markSubjects(r, subjects)
	}
	if err == nil {
		s.subjects, s.swept = next, next == ""
	}
	return err
}

func (s *disputeState) markSubjects(r Reader, subjects []string) error {
	for _, subject := range subjects {
		predicates, err := r.view.Predicates(subject, math.MaxInt)
		if err != nil {
			return err
		}
		for _, predicate := range predicates {
			s.stale[assertion.Question{Subject: subject, Predicate: predicate}] = true
		}
	}
	return nil
}

// follow marks the questions that the next events bear on. If one bears on too many to tell, the
// list starts again.
func (s *disputeState) follow(r Reader) error {
	events, more, err := r.view.Feed(s.after, eventsPerRead, assertion.KindAssertion, assertion.KindCosignature, assertion.KindSupersession,
		assertion.KindDecision, assertion.KindSettlement, assertion.KindAlias, assertion.KindPredicate, assertion.KindSourceStatus, assertion.KindTombstone)
	if err != nil {
		return err
	}
	t := touched{Reader: r, diff: new(DiffRequest), questions: s.stale}
	var renamed []string
	for i := 0; i < len(events) && t.records < maxStale; i++ {
		e := &events[i]
		if stone, ok := e.Entry.(*assertion.Tombstone); ok {
			e.Entry = stone.StandIn()
		}
		switch entry := e.Entry.(type) {
		case *assertion.Predicate: // it does not say which names it had before
			t.truncated = true
		case *assertion.Alias:
			renamed = append(renamed, entry.Name, entry.Canonical)
		default:
			if err = t.event(e); err == nil && e.Claim != nil && e.Claim.ParentHash != nil {
				err = t.claim(*e.Claim.ParentHash)
			}
		}
		if err != nil {
			return err
		}
		if t.truncated || t.unread != "" {
			s.restart(r)
			return nil
		}
		if t.records >= maxStale {
			events, more = events[:i+1], true
		}
	}
	if err := s.markAliases(r, renamed); err != nil {
		return err
	}
	if !more {
		s.after = EndOf(r.index())
	} else if len(events) > 0 {
		s.after = events[len(events)-1].Commit.Position
	}
	return nil
}

// markAliases marks the questions whose subjects or values are joined with some names.
func (s *disputeState) markAliases(r Reader, ends []string) error {
	if len(ends) == 0 {
		return nil
	}
	var all []string
	var filter nameFilter
	for _, end := range sortedSet(ends) {
		names, _, err := r.view.Aliases(end)
		if err != nil {
			return err
		}
		for _, name := range names {
			filter.add(name)
		}
		all = append(all, names...)
	}
	all = sortedSet(all)
	for q, d := range s.known {
		if _, renamed := slices.BinarySearch(all, q.Subject); renamed || d.values&filter != 0 {
			s.stale[q] = true
		}
	}
	return s.markSubjects(r, all)
}

// resolveStale resolves the marked questions, each once, under its main names.
func (s *disputeState) resolveStale(r Reader) error {
	subjects, predicates, done := map[string][]string{}, map[string][]string{}, map[assertion.Question]bool{}
	names := func(field nameField, known map[string][]string, name string) (_ []string, err error) {
		if known[name] == nil {
			known[name], err = field.joined(r, name)
		}
		return known[name], err
	}
	for q := range s.stale {
		subject, err1 := names(subjectField, subjects, q.Subject)
		predicate, err2 := names(predicateField, predicates, q.Predicate)
		if err := cmp.Or(err1, err2, r.ctx.Err()); err != nil {
			return err
		}
		main := assertion.Question{Subject: subject[0], Predicate: predicate[0]}
		if !done[main] {
			d, err := r.dispute(subject, predicate)
			if err != nil {
				return err
			}
			if done[main], s.known[main] = true, d; d == nil {
				delete(s.known, main)
			}
		}
		if q != main {
			delete(s.known, q)
		}
		delete(s.stale, q)
	}
	s.stale = map[assertion.Question]bool{} // an emptied map keeps its memory
	return nil
}

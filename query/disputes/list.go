package disputes

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"math"
	"runtime/debug"
	"slices"
	"sync/atomic"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index/effects"
	"github.com/stemedb/stemedb/index/tail"
	"github.com/stemedb/stemedb/internal/cachefile"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/continuity"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/internal/paging"
	"github.com/stemedb/stemedb/lens"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/changes"
	"github.com/stemedb/stemedb/query/find"
)

const (
	// A first page ranks up to maxReranked disputes again whose figures are older than rankedFor seconds.
	maxReranked = 10_000
	rankedFor   = 600
	// In a list of up to maxAligned, it also ranks again what AdvanceDisputes has ranked at other
	// moments, so that equal disputes have equal figures.
	maxAligned = 1000
	// clockSlack is how many seconds a read's time may lie before the list's, as it does after a wait.
	clockSlack = 120
)

// disputeList knows the questions on which sources disagree, and counts the verdicts on all. It
// follows the log: AdvanceDisputes keeps it close, and the read that needs it does the rest. That
// work is done in small steps, so whatever one has done before its time ran out is there for the next.
type disputeList struct {
	lock chan struct{} // holds an element while the rest is in use
	disputeState
}

type disputeState struct {
	// basis is that of the last state. The list starts again if it cannot follow a change of it.
	basis disputeBasis
	// index and at are those of the last read that worked on the list.
	index, at uint64
	// leap is where index last moved on while the list was level with the leap before. The list has seen no
	// state in between, so an edition there need not name the claims that came with it.
	leap struct{ from, to uint64 }
	// read is how far the log was followed. The questions from before the start are found by going
	// through all subjects, which has reached the cursor subjects.
	read     tail.Position
	subjects string
	swept    bool
	// passed estimates how many claims the list need not read from the log any more. If the list has started
	// during a publication, this includes the hidden claims, so the list follows them instead of starting again.
	passed uint64
	// rest, unless it is nil, has further claims that the last event bears on. beforeRest is the progress before that event.
	rest       *changes.Remainder
	beforeRest listProgress
	// stale are the questions that have yet to be resolved, under any of their names.
	stale map[assertion.Question]bool
	// renamed and described are the names and predicates of the events that were followed since the list was
	// last at the end of the log. They bear on all known questions, which are gone through only there.
	renamed, described map[string]bool
	// queue has those of them that are next, sorted. Sorting them all can take longer than a step may.
	queue []assertion.Question
	// known has the disputes by the numbers of their entries in the ledger. None of them changes before nextChangeAt.
	known        map[uint32]*dispute
	nextChangeAt uint64
	ledger       *verdictLedger
	sourceSets   sourceSets
	// erased is nil unless erasures are being read, and search comes after that (erasure.go).
	erased *erasedLinks
	search dirtySearch
	// needs are those of the lenses that have resolved its questions.
	needs lens.Needs
	// resolved counts the questions that were resolved. It may be read without the lock.
	resolved atomic.Uint64
	// advanced says that AdvanceDisputes has run since the last first page.
	advanced bool

	// The rest is for the file, which is nil unless UseCache was called (cache.go). opened says
	// that it was read, and loaded is its list until that is adopted or discarded.
	file   *cachefile.File
	opened bool
	loaded *savedList
	// seen marks the state at index, and sweptTo is as in progress.
	seen    continuity.Mark
	sweptTo assertion.Position
	// queued is the progress when the queue was made. It becomes finished once the queue is empty.
	queued, finished listProgress
	// unsaved counts the questions that have changed since the last save, and size all of them. They may
	// be read without the lock.
	unsaved, size atomic.Uint64
}

type disputeBasis struct {
	cluster string
	purged  uint64
	aliased bool // until then, answers look up no names
}

// AdvanceDisputes brings the list of disputes closer to this node's state at a time, so that reads
// find little left to do. It asks enough between small steps, and stops when that is true. It
// returns the log index of the state, and whether work remains. If a read is at work on the list,
// it leaves the work to that read.
func (t *Tracker) AdvanceDisputes(ctx context.Context, at uint64, enough func() bool) (index uint64, more bool, err error) {
	err = t.engine.With(ctx, query.Options{Consistency: cluster.Consistency{Level: cluster.Local}, At: at}, func(r query.Reader) error {
		list := &t.disputes
		select {
		case list.lock <- struct{}{}:
			defer func() { <-list.lock }()
		default:
			return nil
		}
		index = r.Index()
		if index < list.index || index == list.index && !list.behind() {
			return nil
		}
		r.At, list.advanced = list.timeFor(at), true
		err := list.update(r, false, enough)
		more = list.behind()
		return err
	})
	return index, more, err
}

// withDisputes passes on what take copies from the list, and a Reader of the state that it is of. That
// is newer than r's if another read has already taken the list further. With rerank, figures that
// have aged are worked out again.
func withDisputes[T any](r query.Reader, list *disputeList, rerank bool, take func(*disputeState) T, use func(query.Reader, T) error) (err error) {
	if err := needDisputes(r); err != nil {
		return err
	}
	select {
	case list.lock <- struct{}{}:
	case <-r.Ctx.Done():
		return stillListing(r.Ctx.Err())
	}
	var newer query.View
	taken, err := func() (none T, err error) {
		defer func() { <-list.lock }()
		if r.Index() < list.index {
			if newer, err = r.Engine.Open(r.Ctx, cluster.Consistency{Level: cluster.Local}); err != nil {
				newer = nil
				return none, err
			}
			r = r.On(newer)
		}
		r.At = list.timeFor(r.At)
		if err := list.update(r.Unscoped(), rerank, func() bool { return false }); err != nil {
			return none, err
		}
		return take(&list.disputeState), nil
	}()
	if newer != nil {
		defer func() { err = errors.Join(err, newer.Close()) }()
	}
	if err != nil {
		return stillListing(err)
	}
	return use(r, taken)
}

func stillListing(err error) error {
	if errors.Is(err, context.DeadlineExceeded) {
		return &fault.Error{Code: v1.CodeTimeout, Detail: "this node's list of conflicts has not caught up with the log yet",
			Fix: "ask this node again; it continues where it stopped"}
	}
	return err
}

// timeFor keeps the list's time from going back, unless the clock was really set back.
func (s *disputeState) timeFor(at uint64) uint64 {
	if at+clockSlack >= s.at {
		return max(at, s.at)
	}
	return at
}

// behind reports whether work remains for the state that the list was last used with.
func (s *disputeState) behind() bool {
	restoring := s.loaded != nil && s.loaded.accepted
	return restoring || !s.swept || s.erased != nil || s.search.underWay || s.rest != nil || len(s.stale) > 0 || s.read.After.Compare(assertion.EndOf(s.index)) < 0
}

// listed returns the disputes in no order.
func (s *disputeState) listed() (listed []*dispute) {
	large := map[assertion.Question]bool{} // each of so many names may have an entry of its own
	for _, d := range s.known {
		if len(d.names) >= assertion.MaxEntityNames && d.listed {
			if large[d.Question] {
				continue
			}
			large[d.Question] = true
		}
		if d.listed {
			listed = append(listed, d)
		}
	}
	return listed
}

// update works towards a Reader's state and time until it is there or has done enough.
func (s *disputeState) update(r query.Reader, rerank bool, enough func() bool) (err error) {
	if done, err := s.restore(r, enough); !done || err != nil {
		return err
	}
	r.At = s.timeFor(r.At) // a list that was just loaded has a time of its own
	seen, err := s.markOf(r)
	if err != nil {
		return err
	}
	basis := disputeBasis{cluster: r.View.ClusterID()}
	if basis.purged, err = r.View.PurgeIndex(); err != nil {
		return err
	}
	if basis.aliased, err = r.View.HasAliases(); err != nil {
		return err
	}
	switch obstacle := s.reasonToRebuild(r, basis); {
	case s.known == nil || obstacle != "":
		s.startAgain(r, obstacle)
		s.index = r.Index() // the sweep finds what has been published so far, so its events need not be followed
	case basis.purged != s.basis.purged && s.erased == nil:
		s.erased = newErasedLinks(s.ledger, assertion.EndOf(s.index))
	}
	if s.read.After.Compare(assertion.EndOf(s.leap.to)) >= 0 {
		s.leap.from, s.leap.to = s.index, r.Index()
	}
	if resumed, back := s.read.Resumed(r.View); back {
		s.read, s.leap.from, s.leap.to = resumed, resumed.After.Index, r.Index()
	}
	s.basis, s.seen, s.index, s.at = basis, seen, r.Index(), r.At
	s.expire(rerank)
	if err = s.catchUp(r, enough); err == nil {
		return nil
	}
	if failureOfList(r, err) {
		// Without its type, a bad cursor or a missing claim is not reported as the request's mistake.
		err = errors.New(err.Error())
	}
	return fmt.Errorf("update the list of conflicts: %w", err)
}

// overtaken is the reason to rebuild that a large load gives.
const overtaken = "more claims are waiting than it has handled"

// reasonToRebuild says why the log does not lead from the list's last state to that of a Reader, or is the longer
// way there. It is empty if the log is to be followed, or if there is no list yet.
func (s *disputeState) reasonToRebuild(r query.Reader, basis disputeBasis) string {
	switch {
	case s.known == nil:
		return ""
	case basis.cluster != s.basis.cluster, r.Index() < s.index, basis.purged != s.basis.purged && basis.purged <= s.index:
		return "the node has other data than before"
	case basis.aliased && !s.basis.aliased: // until then, answers have looked up no names
		return "the first alias may bear on any answer"
	case r.At < s.at:
		return "the clock was set back"
	case s.sweepIsShorter(r):
		return overtaken
	}
	return ""
}

// sweepIsShorter reports whether more claims wait in the log than the list has handled, as after a first load. A
// sweep is then the shorter way. It resolves each question once, whereas the log brings it up again for every
// source, and for a description that comes after its claims.
func (s *disputeState) sweepIsShorter(r query.Reader) bool {
	waiting := max(r.View.Count(), s.passed) - s.passed
	if r.Publishing() || waiting <= uint64(r.Engine.Limits.Backlog) {
		return false
	}
	handled := uint64(s.ledger.records.Len())
	if s.swept { // it has also been through the claims that it does not link, such as passages
		handled = max(handled, s.passed)
	}
	return waiting > handled
}

// startAgain is restart, and logs its reason if that discards any work. A load overtakes an unfinished
// sweep again and again, so that is not logged.
func (s *disputeState) startAgain(r query.Reader, reason string) {
	if s.known != nil && s.ledger.entries.Len() > 0 && (s.swept || reason != overtaken) {
		r.Engine.Logger.Info("the list of conflicts starts from the beginning", "reason", reason)
	}
	s.restart(r)
}

// failureOfList reports whether an error is the list's own, rather than the end of the read, the
// failure of the whole node, or a wait for the truth model.
func failureOfList(r query.Reader, err error) bool {
	return err != nil && r.Ctx.Err() == nil && !errors.Is(err, cluster.ErrFailed) && fault.Of(err).Code != v1.CodeBuilding
}

func (s *disputeState) restart(r query.Reader) {
	s.read, s.subjects, s.swept, s.queue, s.ledger = tail.At(assertion.EndOf(r.Index()), r.View.Horizon()), "", false, nil, newVerdictLedger()
	s.stale, s.known = map[assertion.Question]bool{}, map[uint32]*dispute{}
	s.leap.to, s.renamed, s.described = 0, map[string]bool{}, map[string]bool{}
	s.nextChangeAt, s.sourceSets, s.search, s.sweptTo = query.Forever, sourceSets{}, dirtySearch{}, assertion.Position{}
	s.rest, s.erased, s.passed = nil, nil, r.View.Count()
	s.finished = s.progress()
}

// expire marks the questions that time has changed.
func (s *disputeState) expire(rerank bool) {
	if !rerank && s.at < s.nextChangeAt {
		return
	}
	var aged []*dispute
	lasts := uint64(rankedFor)
	if rerank && s.advanced {
		s.advanced = false
		if len(s.known) <= maxAligned {
			lasts = 0
		}
	}
	s.nextChangeAt = query.Forever
	for _, d := range s.known {
		if d.changesAt <= s.at {
			s.stale[d.Question] = true
			continue
		}
		s.nextChangeAt = min(s.nextChangeAt, d.changesAt)
		if rerank && d.rankedAt+lasts < s.at {
			aged = append(aged, d)
		}
	}
	aged = paging.Least(aged, maxReranked, func(a, b *dispute) int {
		return cmp.Or(cmp.Compare(a.rankedAt, b.rankedAt), cmp.Compare(b.dissent, a.dissent), cmp.Compare(b.gap, a.gap))
	})
	for _, d := range aged {
		s.stale[d.Question] = true
	}
}

func (s *disputeState) catchUp(r query.Reader, enough func() bool) (err error) {
	for end := assertion.EndOf(r.Index()); err == nil; {
		switch err = r.Ctx.Err(); {
		case err != nil:
		case s.erased != nil:
			err = s.readErasure(r)
		case len(s.stale) < r.Engine.Limits.Stale && (s.rest != nil || s.read.After.Compare(end) < 0):
			err = s.followOrRestart(r)
		case len(s.stale) > 0:
			err = s.resolveStale(r, enough)
		case s.search.underWay:
			err = s.searchDirty(r)
		case !s.swept:
			err = s.sweep(r)
		default:
			return nil
		}
		if enough() {
			break
		}
	}
	return err
}

// sweep marks the questions of the next subjects, and after the last those that have only a decision.
func (s *disputeState) sweep(r query.Reader) error {
	subjects, next, err := r.View.Subjects("", s.subjects, r.Engine.Limits.Events)
	if err == nil {
		err = s.markSubjects(r, subjects)
	}
	if err == nil && next == "" {
		err = (&changes.Touched{Reader: r, Questions: s.stale, Everything: true}).AddDecisions()
	}
	if err == nil {
		err = s.noteSwept(r, subjects)
	}
	if err == nil {
		s.subjects, s.swept = next, next == ""
	}
	return err
}

func (s *disputeState) markSubjects(r query.Reader, subjects []string) error {
	for _, subject := range subjects {
		predicates, err := r.View.Predicates(subject, math.MaxInt)
		if err != nil {
			return err
		}
		settled, err := find.SettledPredicates(r, query.Ask{}.About(subject, ""))
		if err != nil {
			return err
		}
		for _, predicate := range append(predicates, settled...) {
			s.stale[assertion.Question{Subject: subject, Predicate: predicate}] = true
		}
	}
	return nil
}

// followOrRestart starts the list again if it fails on an event. Trying that event again might fail
// forever, whereas a new list is built from the state and follows the log only from its end.
func (s *disputeState) followOrRestart(r query.Reader) (err error) {
	defer func() {
		if cause := recover(); cause != nil {
			err = fmt.Errorf("panic: %v\n%s", cause, debug.Stack())
		}
		if failureOfList(r, err) {
			r.Engine.Logger.Warn("the list of conflicts could not follow the log and is built again",
				"after", v1.FormatPosition(s.read.After), "error", err.Error())
			s.restart(r)
			err = nil
		}
	}()
	if s.rest != nil {
		return s.followRest(r)
	}
	return s.follow(r)
}

// followRest marks the next chunk of the questions that one event bears on.
func (s *disputeState) followRest(r query.Reader) error {
	t := changes.Touched{Reader: r, Questions: s.stale}
	if err := t.Continue(s.rest); err != nil {
		return err
	}
	s.rest = t.Remainder()
	return nil
}

// follow marks the questions that the next events bear on. If one may bear on any, the list starts again.
func (s *disputeState) follow(r query.Reader) error {
	wanted := effects.Answers
	if s.needs&needsOpinions != 0 {
		wanted |= effects.Opinions
	}
	followed := wanted
	if s.needs&needsLearning != 0 {
		followed |= effects.Trust
	}
	page, err := r.Engine.Tail.Next(r.View, tail.Follower{Name: "disputes", Wanted: followed}, s.read, r.Engine.Limits.Events)
	if err != nil {
		return err
	}
	t := changes.Touched{Reader: r, Wanted: wanted, Renews: changes.Renewing(r.Engine, nil), Questions: s.stale}
	if slices.ContainsFunc(page.Items, func(item cluster.FeedItem) bool {
		return item.Event != nil && effects.Trust.ChangedBy(item.Event.Entry)
	}) {
		for _, d := range s.known {
			if d.needs&needsLearning != 0 {
				s.stale[d.Question] = true
			}
		}
	}
	before, read, more := s.progress(), page.End(), page.More
	for _, item := range page.Items {
		if item.Event == nil {
			s.stale[item.Question] = true
			s.passed++
			continue
		}
		t.Since = 0
		if item.Position.Index <= s.leap.to {
			t.Since = s.leap.from
		}
		if err := t.Event(item.Event); err != nil {
			return err
		}
		if t.Everything {
			s.startAgain(r, "an entry of the log may bear on any answer")
			return nil
		}
		if t.Unread != "" || t.Records >= r.Engine.Limits.Stale {
			read, more = page.Through(item), true
			break
		}
	}
	if err := s.markRenamed(&t, more); err != nil {
		return err
	}
	s.read, s.rest, s.beforeRest = read, t.Remainder(), before
	if !more && !r.Publishing() {
		s.passed = r.View.Count()
	}
	return nil
}

// markRenamed marks the questions whose subject, predicate or values have gained or lost a name.
// While there are more events, it marks only the subjects, since a load may bring an alias for every record.
func (s *disputeState) markRenamed(t *changes.Touched, more bool) error {
	names := query.SortedSet(slices.Concat(t.Entities...))
	for _, name := range names {
		s.renamed[name] = true
	}
	for _, predicate := range t.Predicates {
		s.described[predicate] = true
	}
	if err := s.markSubjects(t.Reader, names); err != nil || more || len(s.renamed)+len(s.described) == 0 {
		return err
	}
	var filter nameFilter
	for name := range s.renamed {
		filter.add(name)
	}
	for _, d := range s.known {
		if s.renamed[d.Subject] || s.described[d.Predicate] || d.values&filter != 0 {
			s.stale[d.Question] = true
		}
	}
	t.Predicates = slices.Collect(maps.Keys(s.described))
	if err := t.AddDecisions(); err != nil {
		return err
	}
	s.renamed, s.described = map[string]bool{}, map[string]bool{}
	return nil
}

package changes

import (
	"cmp"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index/effects"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/query"
)

// chunk finds the questions that a section of the span of a diff has touched.
type chunk struct {
	Touched
	diff   *DiffRequest
	before query.Reader
	// predicates are the names that the one which is asked for has at either time.
	predicates []string
	// merged are the cells of the last part whose rows have been merged into others, under their earlier names.
	merged []assertion.Question
	// renames says that the chunk has an alias which is not one of a row of matched records.
	renames bool
	// partSize is the number of records that one call of readPart reads, or 0 for all of them.
	partSize int
	// at is the position of the last event that was read to its end, and current that of the one after it.
	at, current assertion.Position
	// eventsRead says that the chunk has no further events, and complete that it has no further part.
	eventsRead, complete bool
	// next is where the next chunk begins, "" if there is none. It is known once the events are read.
	next      string
	truncated bool
	// expired says that questions may be missing because their claims have expired, and expiredLater that the
	// later answer of such a question has too.
	expired, expiredLater bool
	// nextBoundary is the first time after the diff's end at which a period that the chunk has read begins or ends.
	nextBoundary uint64
}

// attach lets the chunk read for a request.
func (t *chunk) attach(d *DiffRequest, before, after query.Reader) {
	t.diff, t.before, t.Reader = d, before, after
}

// detach drops what belongs to a request, so that the chunk can outlive it.
func (t *chunk) detach() {
	t.attach(nil, query.Reader{}, query.Reader{})
	t.Questions = nil
	t.merged = nil
}

// begin comes before the first part.
func (t *chunk) begin() error {
	d := t.diff
	then, _, err := t.before.PredicateNames(d.Filter.Predicate)
	now, _, unread := t.PredicateNames(d.Filter.Predicate)
	err = cmp.Or(err, unread)
	t.Wanted, t.predicates = compared, query.Union(now, then)
	t.nextBoundary = query.Forever
	t.eventsRead = strings.HasPrefix(d.Cursor.chunk, inPeriods)
	if err != nil || d.Axis == AxisAsOf || t.eventsRead {
		return err
	}
	return t.seek(d.Cursor.chunk, d.From+1)
}

// readPart replaces Questions with those of the next part.
func (t *chunk) readPart() error {
	t.Questions = map[assertion.Question]bool{}
	t.merged = nil
	if !t.eventsRead {
		if err := t.readNextEvents(); err != nil || !t.eventsRead {
			return err
		}
		if t.partSize > 0 && len(t.Entities) > 0 { // the search for values is long, so it is a part of its own
			return nil
		}
	}
	t.complete = true
	return cmp.Or(t.AddDecisions(), t.renamedValues(), t.markExpired(), t.addPeriods())
}

// markExpired marks the first chunk if the history of a question at the earlier time has expired, since all claims
// that it got in between may be gone. The questions that an import has touched are known without that.
func (t *chunk) markExpired() error {
	d := t.diff
	if d.Cursor.chunk != "" || d.span != nil {
		return nil
	}

	var err error
	t.expired, err = t.hasExpired(t.before, d.From)
	if err != nil || !t.expired {
		return err
	}

	t.expiredLater, err = t.hasExpired(t.Reader, d.To)
	return err
}

// hasExpired reports whether a question of the diff cannot be asked at one of its two times.
func (t *chunk) hasExpired(r query.Reader, at uint64) (found bool, _ error) {
	a := t.diff.Ask
	if t.diff.Axis == AxisAsOf {
		a.Filter.AsOf = &at
	}

	err := r.EachExpired(a, func(q assertion.Question) bool {
		found = t.selects(q.Predicate)
		return !found
	})
	return found, err
}

// readNextEvents adds the questions of the events of one part.
func (t *chunk) readNextEvents() (err error) {
	earlier := len(t.Entities)
	if t.partSize > 0 {
		t.pauseAt = t.Records + t.partSize
	}
	if t.diff.Axis == AxisAsOf {
		t.next, err = t.byTimestamp(t.diff.Cursor.chunk)
	} else {
		t.next, err = t.feed(compared)
	}
	if err != nil {
		return err
	}
	t.eventsRead = !t.paused
	for ends := range slices.Chunk(t.Entities[earlier:], 2) {
		t.renames = t.renames || !slices.ContainsFunc(slices.Concat(ends...), assertion.IsRowKey)
	}
	return t.renamedSubjects(t.Entities[earlier:])
}

// renamedSubjects adds what a diff of each end of an alias alone would compare.
func (t *chunk) renamedSubjects(entities [][]string) error {
	if t.diff.beginsEmpty() {
		return nil
	}
	if !t.diff.Aliases {
		return t.addDecisionsOf(slices.Concat(entities...))
	}

	before := newComparedState(t.before)
	after := newComparedState(t.Reader)
	done := map[string]bool{}
	for _, names := range entities {
		if done[names[0]] || !t.Sees(names[0]) {
			continue
		}
		done[names[0]] = true
		predicates, err := t.diff.predicates(names[0], query.MaxNames, before, after)
		err = cmp.Or(err, t.Step(), t.addMergedRow(before, names[0]))
		if err != nil {
			return err
		}
		t.truncated = t.truncated || len(predicates) >= query.MaxNames

		earlier, err := t.diff.predicates(names[0], query.MaxNames, before) // a column may have been merged into another too
		if err != nil {
			return err
		}
		for _, predicate := range slices.Concat(predicates, earlier) {
			t.add(names[0], predicate)
		}
	}
	return nil
}

// addDecisionsOf adds the decided questions of some subjects, which their aliases may challenge.
func (t *chunk) addDecisionsOf(subjects []string) error {
	for _, subject := range query.SortedSet(subjects) {
		predicates, err := t.diff.settledPredicates(t.Reader, subject)
		if err != nil {
			return err
		}

		for _, predicate := range predicates {
			t.add(subject, predicate)
		}
	}
	return t.Step()
}

// addMergedRow adds the cells of the row that a name was in, if that row has been merged into another.
func (t *chunk) addMergedRow(before comparedState, name string) error {
	row, err := t.diff.shownName(t.before, name)
	if row == "" || err != nil {
		return err
	}
	if now, err := t.diff.shownName(t.Reader, row); now == row || err != nil {
		return err
	}
	predicates, err := t.diff.predicates(row, query.MaxNames, before)
	for _, predicate := range predicates {
		if t.selects(predicate) {
			t.merged = append(t.merged, assertion.Question{Subject: row, Predicate: cmp.Or(t.diff.Filter.Predicate, predicate)})
		}
	}
	return err
}

// compared are the aspects that a diff follows. An erasure changes both of its times alike, and
// recomputed trust would make it compare every question.
const compared = effects.Answers | effects.Opinions

// inEvent parts a position in the log from the place among the claims of the event behind it.
const inEvent = "/"

// inEntries begins a chunk along as_of that lies behind all claims, at a position in the log.
const inEntries = "@"

// byTimestamp reads the claims and then the other entries that are dated in between, and returns
// where the next chunk begins, "" if there is none.
func (t *chunk) byTimestamp(cursor string) (next string, err error) {
	start, claimsDone := strings.CutPrefix(cursor, inEntries)
	if !claimsDone {
		if next, err = t.datedClaims(cursor); next != "" || err != nil {
			return next, err
		}
		start = ""
	}
	// An entry may be committed long after its timestamp, but only a little before it.
	const clockAhead = 24 * 60 * 60
	t.Wanted &^= effects.Imports // a claim is imported at both times or at neither
	if err := t.seek(start, t.diff.From-min(t.diff.From, clockAhead)); err != nil {
		return "", err
	}
	next, err = t.feed(effects.Dated)
	if next != "" {
		next = inEntries + next
	}
	return next, err
}

// datedClaims reads the claims and transitions that are dated in between.
func (t *chunk) datedClaims(cursor string) (string, error) {
	f := t.diff.Filter
	f.Subject, f.SubjectPrefix, f.AsOf = "", false, &t.diff.To                      // with a prefix they would come by name
	f.Transitions, f.Quarantined, f.Lifecycles = true, true, assertion.Lifecycles() // a quarantined transition takes effect too
	if len(t.predicates) > 1 {
		f.Predicate = ""
	}
	for ; t.Records < t.Engine.Limits.ChunkSize; t.Records += t.Engine.Limits.Claims {
		claims, next, err := t.View.Page(f, cursor, t.Engine.Limits.Claims)
		err = cmp.Or(err, t.Step())
		if err != nil {
			return "", err
		}
		for _, c := range claims {
			if c.Timestamp <= t.diff.From {
				return "", nil
			}
			if c.Review.Hides() && !c.Transition() && !t.diff.Filter.Quarantined {
				continue
			}
			t.add(c.Subject, c.Predicate)
		}
		cursor = next
		if cursor == "" {
			break
		}
	}
	return cursor, nil
}

// seek lets the feed begin behind the position start or, without one, with what was committed at the time since.
func (t *chunk) seek(start string, since uint64) (err error) {
	t.at, err = t.diff.startIn(t.View, since)
	if err != nil {
		return err
	}
	if t.diff.Axis == AxisKnown { // along as_of, editions follow each other by date and not in the order of the log
		t.Renews, t.Since, t.ChunkSize = Renewing(t.Engine, t.diff.Decay), t.at.Index, t.Engine.Limits.ChunkSize
	}
	if start != "" {
		start, t.Unread, _ = strings.Cut(start, inEvent)
		if t.at, err = v1.ParsePosition(start); err != nil {
			return cluster.ErrBadCursor
		}
	}
	return nil
}

// startIn returns the position after which the log has the changes of a diff. Unless the request chooses its earlier
// state in another way, those are the commits from a time on.
func (d *DiffRequest) startIn(view query.View, since uint64) (assertion.Position, error) {
	switch {
	case d.FromIndex != 0:
		published, err := view.PublishedThroughAt(d.FromIndex)
		return assertion.EndOf(published), err
	case d.span != nil:
		return assertion.EndOf(d.span.First.Index - 1), nil
	}
	return view.PositionBefore(since)
}

// feed adds the questions of the events that change some aspects, until it has to pause or the chunk ends. In that case it
// returns where the next chunk begins, "" if there is none.
func (t *chunk) feed(aspects effects.Aspect) (next string, err error) {
	if t.paused && t.current != t.at { // in the middle of an event
		if err := t.readClaims(); err != nil {
			return "", err
		}
		if next, stop := t.afterEvent(); stop {
			return next, nil
		}
	}
	t.paused = false
	for {
		events, _, err := t.View.Feed(t.at, t.Engine.Limits.Events, aspects.Kinds()...)
		err = cmp.Or(err, t.Step())
		if err != nil || len(events) == 0 {
			return "", err
		}
		for i := range events {
			e := &events[i]
			switch {
			case t.isPastEnd(e):
				return "", nil
			case t.Records >= t.Engine.Limits.ChunkSize:
				return v1.FormatPosition(t.at), nil
			case t.mustPause():
				t.paused = true
				return "", nil
			}
			t.Records++
			t.current = e.Commit.Position
			if !t.diff.follows(e) {
				t.Unread = ""
			} else if err := t.Event(e); err != nil {
				return "", err
			}
			if next, stop := t.afterEvent(); stop {
				return next, nil
			}
		}
	}
}

// afterEvent moves on to the next event, unless the part or the chunk has ended within the current one.
func (t *chunk) afterEvent() (next string, stop bool) {
	switch {
	case t.paused:
		return "", true
	case t.Unread != "":
		return v1.FormatPosition(t.at) + inEvent + t.Unread, true
	}
	t.at = t.current
	return "", false
}

// isPastEnd reports whether an event comes after the later state.
func (t *chunk) isPastEnd(e *assertion.Event) bool {
	last := t.diff.ToIndex
	if span := t.diff.span; span != nil {
		last = span.Last.Index
	}
	return t.KnownAt != nil && e.Commit.At > *t.KnownAt || last != 0 && e.Commit.Index > last
}

// follows reports whether an event between the two states is one whose questions are compared.
func (d *DiffRequest) follows(e *assertion.Event) bool {
	if d.span != nil {
		return d.span.Has(e)
	}
	return d.Axis == AxisKnown || d.From < effects.Date(e) && effects.Date(e) <= d.To
}

// beginsEmpty reports whether the diff begins before all writes. It then meets every question without following aliases.
func (d *DiffRequest) beginsEmpty() bool {
	return d.From == 0 && d.FromIndex == 0 && d.Axis == AxisKnown
}

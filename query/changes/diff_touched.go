package changes

import (
	"cmp"
	"encoding/base64"
	"maps"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index/effects"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/query"
)

// DiffCursor is where a diff of many subjects continues. Such a diff compares only the questions
// that something touched in between. It reads that span in chunks of a limited number of records,
// and pages through each by name. An entry that bears on more claims than that, as the retraction
// of a source may, spans several chunks.
type DiffCursor struct {
	chunk string // where the chunk begins; empty for the first
	after assertion.Question
}

func (c DiffCursor) String() string {
	return base64.RawURLEncoding.EncodeToString([]byte(c.chunk + "\x00" + c.after.Subject + "\x00" + c.after.Predicate))
}

// ParseDiffCursor reads the cursor of a page of a diff.
func ParseDiffCursor(text string) (DiffCursor, error) {
	raw, err := base64.RawURLEncoding.DecodeString(text)
	parts := strings.Split(string(raw), "\x00")
	if err != nil || len(parts) != 3 {
		return DiffCursor{}, cluster.ErrBadCursor
	}
	return DiffCursor{parts[0], assertion.Question{Subject: parts[1], Predicate: parts[2]}}, nil
}

// chunk is a part of the span of a diff, with the questions that it has touched.
type chunk struct {
	Touched
	diff *DiffRequest
	// predicates are the names that the one which is asked for has at either time.
	predicates []string
	truncated  bool
}

// touchedPage returns the questions of a chunk that are still to be compared, and notes in
// out where the next chunk begins.
func (d *DiffRequest) touchedPage(before, after query.Reader, out *v1.DiffResponse) ([]assertion.Question, error) {
	then, _, err := before.PredicateNames(d.Filter.Predicate)
	now, _, unread := after.PredicateNames(d.Filter.Predicate)
	err = cmp.Or(err, unread)
	if err != nil {
		return nil, err
	}
	t := chunk{Touched: Touched{Reader: after, Wanted: compared, Questions: map[assertion.Question]bool{}}, diff: d, predicates: query.Union(now, then)}
	var next string
	if d.Axis == AxisAsOf {
		next, err = t.byTimestamp(d.Cursor.chunk)
	} else {
		next, err = t.feed(d.Cursor.chunk, d.From+1, compared)
	}
	if err == nil {
		err = cmp.Or(t.AddDecisions(), t.renamedSubjects(before), t.renamedValues())
	}
	if err != nil {
		return nil, err
	}
	out.Truncated = t.truncated
	if next != "" {
		out.NextCursor = DiffCursor{chunk: next}.String()
	}
	questions, err := t.joined()
	return slices.DeleteFunc(questions, func(q assertion.Question) bool { return q.Compare(d.Cursor.after) <= 0 }), err
}

// renamedSubjects adds what a diff of each end of an alias alone would compare.
func (t *chunk) renamedSubjects(before query.Reader) error {
	for _, names := range t.Entities {
		if !t.diff.Aliases || !t.Sees(names[0]) {
			continue
		}
		predicates, err := t.diff.predicates(before, t.Reader, names[0], query.MaxNames)
		err = cmp.Or(err, t.Step())
		if err != nil {
			return err
		}
		t.truncated = t.truncated || len(predicates) >= query.MaxNames
		for _, predicate := range predicates {
			t.add(names[0], predicate)
		}
	}
	return nil
}

// joined returns the questions that are asked for, sorted, and each under one name: the main one, or
// else the first that has the prefix.
func (t *chunk) joined() ([]assertion.Question, error) {
	asked, joined := t.diff.Filter, make(map[assertion.Question]bool, len(t.Questions))
	outside := func(subject string) bool { return !strings.HasPrefix(subject, asked.Subject) }
	for q := range t.Questions {
		if (asked.Predicate != "" || assertion.IsReserved(q.Predicate)) && !slices.Contains(t.predicates, q.Predicate) {
			continue
		}
		subjects, predicates, err := []string{q.Subject}, []string{asked.Predicate}, t.Step()
		if err == nil && t.diff.Aliases {
			subjects, err = query.SubjectField.Joined(t.Reader, q.Subject)
		}
		if err == nil && asked.Predicate == "" {
			predicates, _, err = t.PredicateNames(q.Predicate)
		}
		if err != nil {
			return nil, err
		}
		subjects = slices.DeleteFunc(subjects, outside)
		if len(subjects) > 0 {
			joined[assertion.Question{Subject: subjects[0], Predicate: predicates[0]}] = true
		}
	}
	return slices.SortedFunc(maps.Keys(joined), assertion.Question.Compare), nil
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
	t.Wanted &^= effects.Imports // a source is imported at both times or at neither
	next, err = t.feed(start, t.diff.From-min(t.diff.From, clockAhead), effects.Dated)
	if next != "" {
		next = inEntries + next
	}
	return next, err
}

// datedClaims reads the claims and transitions that are dated in between. For a look ahead it goes on
// through the earlier ones, in search of periods that begin or end in between.
func (t *chunk) datedClaims(cursor string) (string, error) {
	f := t.diff.Filter
	f.Subject, f.SubjectPrefix, f.AsOf = "", false, &t.diff.To // with a prefix they would come by name
	f.Transitions, f.Lifecycles = true, assertion.Lifecycles()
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
			dated := c.Timestamp > t.diff.From
			if !dated && !t.diff.Ahead {
				return "", nil
			}
			if dated || t.diff.crosses(c.Qualifiers()) {
				t.add(c.Subject, c.Predicate)
			}
		}
		cursor = next
		if cursor == "" {
			break
		}
	}
	return cursor, nil
}

// feed adds the questions of the events that change some aspects. It begins behind the position
// start or, without one, with what was committed at the time since.
func (t *chunk) feed(start string, since uint64, aspects effects.Aspect) (string, error) {
	at, err := t.View.PositionBefore(since)
	if err != nil {
		return "", err
	}
	span := t.diff.span
	if span != nil {
		at = assertion.EndOf(span.First.Index - 1)
	}
	if t.diff.Axis == AxisKnown { // along as_of, editions follow each other by date and not in the order of the log
		t.Renews, t.Since, t.ChunkSize = Renewing(t.Engine, t.diff.Decay), at.Index, t.Engine.Limits.ChunkSize
	}
	if start != "" {
		start, t.Unread, _ = strings.Cut(start, inEvent)
		if at, err = v1.ParsePosition(start); err != nil {
			return "", cluster.ErrBadCursor
		}
	}
	for {
		events, _, err := t.View.Feed(at, t.Engine.Limits.Events, aspects.Kinds()...)
		err = cmp.Or(err, t.Step())
		if err != nil || len(events) == 0 {
			return "", err
		}
		for i := range events {
			e := &events[i]
			if t.KnownAt != nil && e.Commit.At > *t.KnownAt || span != nil && e.Commit.Index > span.Last.Index {
				return "", nil
			}
			t.Records++
			if t.Records > t.Engine.Limits.ChunkSize {
				return v1.FormatPosition(at), nil
			}
			resumed := t.Unread
			if t.diff.follows(e) {
				if err := t.Event(e); err != nil {
					return "", err
				}
			}
			if t.Unread != "" && t.Unread != resumed {
				return v1.FormatPosition(at) + inEvent + t.Unread, nil
			}
			at, t.Unread = e.Commit.Position, ""
		}
	}
}

// follows reports whether an event between the two states is one whose questions are compared.
func (d *DiffRequest) follows(e *assertion.Event) bool {
	if d.span != nil {
		return d.span.Has(e)
	}
	return d.Axis == AxisKnown || d.From < effects.Date(e) && effects.Date(e) <= d.To
}

// crosses reports whether a period holds at only one of the two times, or has ended between them.
func (d *DiffRequest) crosses(q assertion.Qualifiers) bool {
	return q.HoldsAt(d.From) != q.HoldsAt(d.To) || q.Until != nil && *q.Until > int64(d.From) && *q.Until <= int64(d.To)
}

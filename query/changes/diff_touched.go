package changes

import (
	"cmp"
	"encoding/base64"
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/paging"
	"github.com/stemedb/stemedb/query"
)

// DiffCursor is where a diff of many subjects continues. Such a diff compares only the questions
// that something touched in between. It reads that span in stretches of a limited number of records,
// and pages through each by name. An entry that bears on more claims than that, as the retraction
// of a source may, spans several stretches.
type DiffCursor struct {
	stretch string // where the stretch begins; empty for the first
	after   assertion.Question
}

func (c DiffCursor) String() string {
	return base64.RawURLEncoding.EncodeToString([]byte(c.stretch + "\x00" + c.after.Subject + "\x00" + c.after.Predicate))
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

// touchedPage returns the questions of a stretch that are still to be compared, and notes in
// out where the next stretch begins.
func (d *DiffRequest) touchedPage(r query.Reader, out *v1.DiffResponse) ([]assertion.Question, error) {
	predicates, _, err := r.PredicateNames(d.Filter.Predicate)
	if err != nil {
		return nil, err
	}
	t := Touched{Reader: r, Diff: d, predicates: predicates, Questions: map[assertion.Question]bool{}}
	collect := t.byCommit
	if d.Axis == AxisAsOf {
		collect = t.byTimestamp
	}
	next, err := collect(d.Cursor.stretch)
	if err != nil {
		return nil, err
	}
	if err := t.renamedValues(); err != nil {
		return nil, err
	}
	if err := t.joinNames(); err != nil {
		return nil, err
	}
	out.Truncated = t.Truncated
	questions := slices.DeleteFunc(slices.SortedFunc(maps.Keys(t.Questions), assertion.Question.Compare), func(q assertion.Question) bool {
		return q.Compare(d.Cursor.after) <= 0
	})
	if next != "" {
		out.NextCursor = DiffCursor{stretch: next}.String()
	}
	return questions, nil
}

// Touched collects the questions of one stretch.
type Touched struct {
	query.Reader
	Diff       *DiffRequest
	predicates []string // all names of the one that is asked for
	Questions  map[assertion.Question]bool
	renamed    []string // the names in its aliases
	Records    int      // read so far
	Truncated  bool
	// Unread is where the claims that the current event bears on continue, "" if none are left.
	Unread string
}

// inEvent parts a position in the log from the place among the claims of the event behind it.
const inEvent = "/"

func (t *Touched) add(subject, predicate string) {
	if !t.Sees(subject) {
		return
	}
	if asked := t.Diff.Filter.Predicate; asked == "" && !assertion.IsPassage(predicate) || slices.Contains(t.predicates, predicate) {
		t.Questions[assertion.Question{Subject: subject, Predicate: cmp.Or(asked, predicate)}] = true
	}
}

// joinNames gives each question one name: the main one, or else the first that has the prefix. It
// drops the questions that have no such name.
func (t *Touched) joinNames() error {
	outside := func(subject string) bool { return !strings.HasPrefix(subject, t.Diff.Filter.Subject) }
	joined := make(map[assertion.Question]bool, len(t.Questions))
	for q := range t.Questions {
		subjects, predicates, err := []string{q.Subject}, []string{q.Predicate}, t.Ctx.Err()
		if err == nil && t.Diff.Aliases {
			subjects, err = query.SubjectField.Joined(t.Reader, q.Subject)
		}
		if err == nil && t.Diff.Filter.Predicate == "" {
			predicates, _, err = t.PredicateNames(q.Predicate)
		}
		if err != nil {
			return err
		}
		if subjects = slices.DeleteFunc(subjects, outside); len(subjects) > 0 {
			joined[assertion.Question{Subject: subjects[0], Predicate: predicates[0]}] = true
		}
	}
	t.Questions = joined
	return nil
}

// inEntries begins a stretch along as_of that lies behind all claims, at a position in the log.
const inEntries = "@"

// byTimestamp reads the claims and then the other entries that are dated in between, and returns
// where the next stretch begins, "" if there is none.
func (t *Touched) byTimestamp(stretch string) (next string, err error) {
	start, claimsDone := strings.CutPrefix(stretch, inEntries)
	if !claimsDone {
		if next, err = t.datedClaims(stretch); next != "" || err != nil {
			return next, err
		}
		start = ""
	}
	// An entry may be committed long after its timestamp, but only a little before it.
	const clockAhead = 24 * 60 * 60
	next, err = t.feed(start, t.Diff.From-min(t.Diff.From, clockAhead), func(e *assertion.Event) bool {
		at := timestampOf(e.Entry, e.Commit)
		return t.Diff.From < at && at <= t.Diff.To
	}, assertion.KindSupersession, assertion.KindEpoch, assertion.KindSettlement, assertion.KindVote, assertion.KindTombstone, assertion.KindImportStep)
	if next != "" {
		next = inEntries + next
	}
	return next, err
}

// timestampOf is the time from which an entry counts for as_of.
func timestampOf(entry assertion.Entry, commit assertion.Commit) uint64 {
	switch e := entry.(type) {
	case *assertion.Supersession:
		return e.Timestamp
	case *assertion.Epoch:
		return e.Timestamp
	case *assertion.ImportStep:
		return e.Timestamp
	case *assertion.Vote:
		return e.Timestamp
	case *assertion.Tombstone:
		return e.Timestamp
	}
	return commit.At
}

// datedClaims reads the claims and transitions that are dated in between.
func (t *Touched) datedClaims(cursor string) (string, error) {
	f := t.Diff.Filter
	f.Subject, f.SubjectPrefix, f.AsOf = "", false, &t.Diff.To // with a prefix they would come by name
	f.Transitions, f.Lifecycles = true, assertion.Lifecycles()
	if len(t.predicates) > 1 {
		f.Predicate = ""
	}
	for ; t.Records < t.Engine.Limits.Stretch; t.Records += t.Engine.Limits.Claims {
		claims, next, err := t.View.Page(f, cursor, t.Engine.Limits.Claims)
		if err = cmp.Or(err, t.Ctx.Err()); err != nil {
			return "", err
		}
		for _, c := range claims {
			if c.Timestamp <= t.Diff.From {
				return "", nil
			}
			t.add(c.Subject, c.Predicate)
		}
		if cursor = next; cursor == "" {
			break
		}
	}
	return cursor, nil
}

// byCommit does the same for the events that were committed in between.
func (t *Touched) byCommit(start string) (string, error) {
	return t.feed(start, t.Diff.From+1, func(*assertion.Event) bool { return true })
}

// feed adds the questions of the wanted events of some kinds, or of all. It begins behind the
// position start or, without one, with what was committed at the time since.
func (t *Touched) feed(start string, since uint64, wanted func(*assertion.Event) bool, kinds ...assertion.Kind) (string, error) {
	at, err := t.View.PositionBefore(since)
	if err != nil {
		return "", err
	}
	if start != "" {
		start, t.Unread, _ = strings.Cut(start, inEvent)
		if at, err = v1.ParsePosition(start); err != nil {
			return "", cluster.ErrBadCursor
		}
	}
	for {
		events, _, err := t.View.Feed(at, t.Engine.Limits.Events, kinds...)
		if err = cmp.Or(err, t.Ctx.Err()); err != nil || len(events) == 0 {
			return "", err
		}
		for i := range events {
			e := &events[i]
			if t.Known != nil && e.Commit.At > *t.Known {
				return "", nil
			}
			if t.Records++; t.Records > t.Engine.Limits.Stretch {
				return v1.FormatPosition(at), nil
			}
			resumed := t.Unread
			if wanted(e) {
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

// Event adds the questions that one event bears on.
func (t *Touched) Event(e *assertion.Event) error {
	if e.Claim != nil {
		t.add(e.Claim.Subject, e.Claim.Predicate)
		return nil
	}
	switch entry := e.Entry.(type) {
	case *assertion.Settlement:
		t.add(entry.Subject, entry.Predicate)
	case *assertion.Cosignature:
		return t.Claim(entry.Hash)
	case *assertion.Vote:
		return t.Claim(entry.AssertionHash)
	case *assertion.Supersession:
		return t.Claim(entry.Superseded)
	case *assertion.Decision:
		return t.Claim(entry.Claim)
	case *assertion.SourceStatus:
		return t.claims(assertion.Filter{Source: &entry.Source})
	case *assertion.ImportStep:
		return t.step(entry)
	case *assertion.Succession, *assertion.Revocation:
		return t.keyChange(e.Commit.Position)
	case *assertion.Predicate:
		return t.ClaimsUnder(entry.Names())
	case *assertion.Alias:
		if t.Unread == "" {
			t.renamed = append(t.renamed, entry.Name, entry.Canonical)
		}
		// A cursor would name the subject, and one outside a key's prefix does not count for that key.
		filters := []assertion.Filter{{Subject: entry.Name}, {Subject: entry.Canonical}}
		return t.claims(slices.DeleteFunc(filters, func(f assertion.Filter) bool { return !t.Sees(f.Subject) })...)
	case *assertion.Tombstone:
		return t.Event(&assertion.Event{Entry: entry.StandIn()})
	case *assertion.Epoch:
		if entry.Supersedes != nil {
			return t.claims(assertion.Filter{Epoch: entry.Supersedes})
		}
	}
	return nil
}

// step adds the questions that a step of an import bears on. An edition, and its undoing, changes
// the date of every claim of its source.
func (t *Touched) step(e *assertion.ImportStep) (err error) {
	done := e
	if e.Action == assertion.ImportUndo {
		if done, err = t.View.NamedStep(e.Hashes[0]); done == nil {
			return err
		}
	}
	if done.Action == assertion.ImportEdition {
		return t.claims(assertion.Filter{Source: &e.Source})
	}
	return t.View.WalkTurned(e, func(c *assertion.Claim) {
		t.add(c.Subject, c.Predicate)
		t.Records++
	})
}

func (t *Touched) Claim(h assertion.Hash) error {
	c, err := t.View.Get(h)
	if errors.Is(err, cluster.ErrNotFound) {
		return nil
	}
	if err == nil {
		t.add(c.Subject, c.Predicate)
	}
	return err
}

// ClaimsUnder is claims for some names of predicates.
func (t *Touched) ClaimsUnder(predicates []string) error {
	filters := make([]assertion.Filter, len(predicates))
	for i, name := range predicates {
		filters[i].Predicate = name
	}
	return t.claims(filters...)
}

// claims adds the questions of the claims that some filters select, in whatever state they are. It
// begins at t.unread, reads a stretch of them, and leaves in t.unread where the rest begins. That
// cursor fits only the same filters, so one event must pass all of its filters in one call.
func (t *Touched) claims(filters ...assertion.Filter) error {
	i, cursor, err := paging.SplitCursor(t.Unread, len(filters))
	if err != nil {
		return err
	}
	t.Unread = ""
	for end := t.Records + t.Engine.Limits.Stretch; i < len(filters); {
		if has, err := t.mayHave(filters[i]); err != nil {
			return err
		} else if !has {
			i, cursor = i+1, ""
			continue
		}
		if t.Records >= end {
			t.Unread = paging.JoinCursor(i, cursor)
			break
		}
		f := filters[i]
		if f.Subject == "" && t.Scope != "" { // a cursor would otherwise name a source or predicate that the scope may not have
			f.Subject, f.SubjectPrefix = t.Scope, true
		}
		f.Lifecycles, f.Superseded, f.Retracted = assertion.Lifecycles(), true, true
		claims, next, err := t.View.Page(f, cursor, t.Engine.Limits.Claims)
		if err = cmp.Or(err, t.Ctx.Err()); err != nil {
			return err
		}
		for _, c := range claims {
			t.add(c.Subject, c.Predicate)
		}
		t.Records += len(claims)
		if cursor = next; next == "" {
			i++
		} else if len(claims) < t.Engine.Limits.Claims && (f.Epoch != nil || f.SubjectPrefix) { // no index has these, so that was a long scan
			t.Records = max(t.Records, end)
		}
	}
	return nil
}

// mayHave reports whether the scope may have claims on the source or the predicate of a filter.
func (t *Touched) mayHave(f assertion.Filter) (bool, error) {
	switch {
	case f.Source != nil:
		return t.Inside.Cites(*f.Source)
	case f.Predicate != "":
		return t.Inside.HasPredicate(f.Predicate)
	}
	return true, nil
}

package query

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
func (d *DiffRequest) touchedPage(r Reader, out *v1.DiffResponse) ([]assertion.Question, error) {
	predicates, _, err := r.predicateNames(d.Filter.Predicate)
	if err != nil {
		return nil, err
	}
	t := touched{Reader: r, diff: d, predicates: predicates, questions: map[assertion.Question]bool{}}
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
	out.Truncated = t.truncated
	questions := slices.DeleteFunc(slices.SortedFunc(maps.Keys(t.questions), assertion.Question.Compare), func(q assertion.Question) bool {
		return q.Compare(d.Cursor.after) <= 0
	})
	if next != "" {
		out.NextCursor = DiffCursor{stretch: next}.String()
	}
	return questions, nil
}

// touched collects the questions of one stretch.
type touched struct {
	Reader
	diff       *DiffRequest
	predicates []string // all names of the one that is asked for
	questions  map[assertion.Question]bool
	renamed    []string // the names in its aliases
	records    int      // read so far
	truncated  bool
	// unread is where the claims that the current event bears on continue, "" if none are left.
	unread string
}

// inEvent parts a position in the log from the place among the claims of the event behind it.
const inEvent = "/"

func (t *touched) add(subject, predicate string) {
	if !t.sees(subject) {
		return
	}
	if asked := t.diff.Filter.Predicate; asked == "" && !assertion.IsPassage(predicate) || slices.Contains(t.predicates, predicate) {
		t.questions[assertion.Question{Subject: subject, Predicate: cmp.Or(asked, predicate)}] = true
	}
}

// joinNames gives each question one name: the main one, or else the first that has the prefix. It
// drops the questions that have no such name.
func (t *touched) joinNames() error {
	outside := func(subject string) bool { return !strings.HasPrefix(subject, t.diff.Filter.Subject) }
	joined := make(map[assertion.Question]bool, len(t.questions))
	for q := range t.questions {
		subjects, predicates, err := []string{q.Subject}, []string{q.Predicate}, t.ctx.Err()
		if err == nil && t.diff.Aliases {
			subjects, err = subjectField.joined(t.Reader, q.Subject)
		}
		if err == nil && t.diff.Filter.Predicate == "" {
			predicates, _, err = t.predicateNames(q.Predicate)
		}
		if err != nil {
			return err
		}
		if subjects = slices.DeleteFunc(subjects, outside); len(subjects) > 0 {
			joined[assertion.Question{Subject: subjects[0], Predicate: predicates[0]}] = true
		}
	}
	t.questions = joined
	return nil
}

// inEntries begins a stretch along as_of that lies behind all claims, at a position in the log.
const inEntries = "@"

// byTimestamp reads the claims and then the other entries that are dated in between, and returns
// where the next stretch begins, "" if there is none.
func (t *touched) byTimestamp(stretch string) (next string, err error) {
	start, claimsDone := strings.CutPrefix(stretch, inEntries)
	if !claimsDone {
		if next, err = t.datedClaims(stretch); next != "" || err != nil {
			return next, err
		}
		start = ""
	}
	// An entry may be committed long after its timestamp, but only a little before it.
	const clockAhead = 24 * 60 * 60
	next, err = t.feed(start, t.diff.From-min(t.diff.From, clockAhead), func(e *assertion.Event) bool {
		at := timestampOf(e.Entry, e.Commit)
		return t.diff.From < at && at <= t.diff.To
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
func (t *touched) datedClaims(cursor string) (string, error) {
	f := t.diff.Filter
	f.Subject, f.SubjectPrefix, f.AsOf = "", false, &t.diff.To // with a prefix they would come by name
	f.Transitions, f.Lifecycles = true, assertion.Lifecycles()
	if len(t.predicates) > 1 {
		f.Predicate = ""
	}
	for ; t.records < t.engine.limits.stretch; t.records += t.engine.limits.claims {
		claims, next, err := t.view.Page(f, cursor, t.engine.limits.claims)
		if err = cmp.Or(err, t.ctx.Err()); err != nil {
			return "", err
		}
		for _, c := range claims {
			if c.Timestamp <= t.diff.From {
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
func (t *touched) byCommit(start string) (string, error) {
	return t.feed(start, t.diff.From+1, func(*assertion.Event) bool { return true })
}

// feed adds the questions of the wanted events of some kinds, or of all. It begins behind the
// position start or, without one, with what was committed at the time since.
func (t *touched) feed(start string, since uint64, wanted func(*assertion.Event) bool, kinds ...assertion.Kind) (string, error) {
	at, err := t.view.PositionBefore(since)
	if err != nil {
		return "", err
	}
	if start != "" {
		start, t.unread, _ = strings.Cut(start, inEvent)
		if at, err = v1.ParsePosition(start); err != nil {
			return "", cluster.ErrBadCursor
		}
	}
	for {
		events, _, err := t.view.Feed(at, t.engine.limits.events, kinds...)
		if err = cmp.Or(err, t.ctx.Err()); err != nil || len(events) == 0 {
			return "", err
		}
		for i := range events {
			e := &events[i]
			if t.known != nil && e.Commit.At > *t.known {
				return "", nil
			}
			if t.records++; t.records > t.engine.limits.stretch {
				return v1.FormatPosition(at), nil
			}
			resumed := t.unread
			if wanted(e) {
				if err := t.event(e); err != nil {
					return "", err
				}
			}
			if t.unread != "" && t.unread != resumed {
				return v1.FormatPosition(at) + inEvent + t.unread, nil
			}
			at, t.unread = e.Commit.Position, ""
		}
	}
}

// event adds the questions that one event bears on.
func (t *touched) event(e *assertion.Event) error {
	if e.Claim != nil {
		t.add(e.Claim.Subject, e.Claim.Predicate)
		return nil
	}
	switch entry := e.Entry.(type) {
	case *assertion.Settlement:
		t.add(entry.Subject, entry.Predicate)
	case *assertion.Cosignature:
		return t.claim(entry.Hash)
	case *assertion.Vote:
		return t.claim(entry.AssertionHash)
	case *assertion.Supersession:
		return t.claim(entry.Superseded)
	case *assertion.Decision:
		return t.claim(entry.Claim)
	case *assertion.SourceStatus:
		return t.claims(assertion.Filter{Source: &entry.Source})
	case *assertion.ImportStep:
		return t.step(entry)
	case *assertion.Succession, *assertion.Revocation:
		return t.keyChange(e.Commit.Position)
	case *assertion.Predicate:
		return t.claimsUnder(entry.Names())
	case *assertion.Alias:
		if t.unread == "" {
			t.renamed = append(t.renamed, entry.Name, entry.Canonical)
		}
		// A cursor would name the subject, and one outside a key's prefix does not count for that key.
		filters := []assertion.Filter{{Subject: entry.Name}, {Subject: entry.Canonical}}
		return t.claims(slices.DeleteFunc(filters, func(f assertion.Filter) bool { return !t.sees(f.Subject) })...)
	case *assertion.Tombstone:
		return t.event(&assertion.Event{Entry: entry.StandIn()})
	case *assertion.Epoch:
		if entry.Supersedes != nil {
			return t.claims(assertion.Filter{Epoch: entry.Supersedes})
		}
	}
	return nil
}

// step adds the questions that a step of an import bears on. An edition, and its undoing, changes
// the date of every claim of its source.
func (t *touched) step(e *assertion.ImportStep) (err error) {
	done := e
	if e.Action == assertion.ImportUndo {
		if done, err = t.view.NamedStep(e.Hashes[0]); done == nil {
			return err
		}
	}
	if done.Action == assertion.ImportEdition {
		return t.claims(assertion.Filter{Source: &e.Source})
	}
	return t.view.WalkTurned(e, func(c *assertion.Claim) {
		t.add(c.Subject, c.Predicate)
		t.records++
	})
}

func (t *touched) claim(h assertion.Hash) error {
	c, err := t.view.Get(h)
	if errors.Is(err, cluster.ErrNotFound) {
		return nil
	}
	if err == nil {
		t.add(c.Subject, c.Predicate)
	}
	return err
}

// claimsUnder is claims for some names of predicates.
func (t *touched) claimsUnder(predicates []string) error {
	filters := make([]assertion.Filter, len(predicates))
	for i, name := range predicates {
		filters[i].Predicate = name
	}
	return t.claims(filters...)
}

// claims adds the questions of the claims that some filters select, in whatever state they are. It
// begins at t.unread, reads a stretch of them, and leaves in t.unread where the rest begins. That
// cursor fits only the same filters, so one event must pass all of its filters in one call.
func (t *touched) claims(filters ...assertion.Filter) error {
	i, cursor, err := splitCursor(t.unread, len(filters))
	if err != nil {
		return err
	}
	t.unread = ""
	for end := t.records + t.engine.limits.stretch; i < len(filters); {
		if has, err := t.mayHave(filters[i]); err != nil {
			return err
		} else if !has {
			i, cursor = i+1, ""
			continue
		}
		if t.records >= end {
			t.unread = joinCursor(i, cursor)
			break
		}
		f := filters[i]
		if f.Subject == "" && t.scope != "" { // a cursor would otherwise name a source or predicate that the scope may not have
			f.Subject, f.SubjectPrefix = t.scope, true
		}
		f.Lifecycles, f.Superseded, f.Retracted = assertion.Lifecycles(), true, true
		claims, next, err := t.view.Page(f, cursor, t.engine.limits.claims)
		if err = cmp.Or(err, t.ctx.Err()); err != nil {
			return err
		}
		for _, c := range claims {
			t.add(c.Subject, c.Predicate)
		}
		t.records += len(claims)
		if cursor = next; next == "" {
			i++
		} else if len(claims) < t.engine.limits.claims && (f.Epoch != nil || f.SubjectPrefix) { // no index has these, so that was a long scan
			t.records = max(t.records, end)
		}
	}
	return nil
}

// mayHave reports whether the scope may have claims on the source or the predicate of a filter.
func (t *touched) mayHave(f assertion.Filter) (bool, error) {
	switch {
	case f.Source != nil:
		return t.inside.Cites(*f.Source)
	case f.Predicate != "":
		return t.inside.HasPredicate(f.Predicate)
	}
	return true, nil
}

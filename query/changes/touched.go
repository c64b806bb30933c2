package changes

import (
	"cmp"
	"maps"
	"slices"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index/effects"
	"github.com/stemedb/stemedb/internal/load/paging"
	"github.com/stemedb/stemedb/lens"
	"github.com/stemedb/stemedb/query"
)

// Touched turns what events change into the questions of a reader's scope.
type Touched struct {
	query.Reader
	Wanted effects.Aspect
	// Renews, Since and ChunkSize are as in effects.Changes.
	Renews    func(*assertion.Schema) bool
	Since     uint64
	ChunkSize int
	Questions map[assertion.Question]bool
	// These collect the fields of effects.Changes. The caller finds the questions of the Entities.
	Entities   [][]string
	Predicates []string
	Everything bool
	Records    int // read so far
	// Unread is where the claims that the current event bears on continue, "" if none are left.
	Unread string
	// lists and filters are what Unread is a cursor of.
	lists   []assertion.Hash
	filters []assertion.Filter
	// chunkEnd is the count of Records at which a chunk of those claims is complete.
	chunkEnd int
	// pauseAt, unless it is 0, is a count of Records at which reading pauses within that chunk, and sets paused.
	// A call of readClaims goes on from there. inList counts the claims of the current list that were read before.
	pauseAt, inList int
	paused          bool
}

// Remainder is what is left of the claims that an event bears on. It can be read in any later state, in which
// the event itself might name other claims.
type Remainder struct {
	lists   []assertion.Hash
	filters []assertion.Filter
	unread  string
}

// Remainder returns what the last call of Event or Continue has left, or nil.
func (t *Touched) Remainder() *Remainder {
	if t.Unread == "" {
		return nil
	}
	return &Remainder{t.lists, t.filters, t.Unread}
}

// Continue adds the questions of the next chunk of a Remainder.
func (t *Touched) Continue(rest *Remainder) error {
	t.Unread = rest.unread
	return t.claims(rest.lists, rest.filters...)
}

// rekeyedChunks is how many chunks of questions are collected for one succession or revocation.
const rekeyedChunks = 10

// Renewing returns Touched.Renews for answers with a decay, which is nil unless the request chooses one.
func Renewing(e *query.Engine, decay *assertion.Decay) func(*assertion.Schema) bool {
	return func(p *assertion.Schema) bool {
		return (&lens.Rules{Description: p, Decay: decay, AgeByClass: e.AgeByClass}).Renews()
	}
}

func (t *Touched) add(subject, predicate string) {
	if t.Sees(subject) {
		t.Questions[assertion.Question{Subject: subject, Predicate: predicate}] = true
	}
}

// Event adds the questions that one event bears on, or the next chunk of them.
func (t *Touched) Event(e *assertion.Event) error {
	c := effects.Changes{Wanted: t.Wanted, Renews: t.Renews, Since: t.Since, ChunkSize: t.ChunkSize}
	err := c.Add(t.Whole, e)
	if err == nil && len(c.KeyChanges) > 0 {
		before, after := t.View.Keys().Around(e.Commit.Position)
		err = c.AddKeyChange(t.Ctx, t.Whole, before, after, rekeyedChunks*t.Engine.Limits.ChunkSize)
	}
	if err != nil {
		return err
	}
	return t.addChanges(&c)
}

func (t *Touched) addChanges(c *effects.Changes) error {
	if c.Everything {
		t.Everything = true
		return t.claims(nil, assertion.Filter{})
	}
	if t.Unread == "" {
		for q := range c.Questions {
			t.add(q.Subject, q.Predicate)
		}
		t.Entities, t.Predicates = append(t.Entities, c.Entities...), append(t.Predicates, c.Predicates...)
		t.Records += max(len(c.Questions)-1, len(c.Entities))
	}
	var filters []assertion.Filter
	for _, name := range query.SortedSet(c.Predicates) {
		filters = append(filters, assertion.Filter{Predicate: name})
	}
	for _, source := range slices.Compact(c.Sources) {
		filters = append(filters, assertion.Filter{Source: &source})
	}
	for _, epoch := range c.Epochs {
		filters = append(filters, assertion.Filter{Epoch: &epoch})
	}
	return t.claims(c.Lists, filters...)
}

// AddDecisions adds the settled questions under the Predicates, since they may have no claim.
func (t *Touched) AddDecisions() error {
	t.Predicates = query.SortedSet(t.Predicates)
	if len(t.Predicates) == 0 && !t.Everything {
		return nil
	}
	return t.EachDecision(t.Scope, query.Forever, func(q assertion.Question) error {
		if _, described := slices.BinarySearch(t.Predicates, q.Predicate); described || t.Everything {
			t.add(q.Subject, q.Predicate)
		}
		return nil
	})
}

// addDecidedAliases adds the Questions under those of their other names that have decisions. A reader that does not
// follow aliases needs that, because the claims under every name can challenge a decision.
func (t *Touched) addDecidedAliases() error {
	decided := map[string][]string{}
	for _, q := range slices.Collect(maps.Keys(t.Questions)) {
		names, err := lookUpOnce(decided, q.Subject, t.decidedAliasesOf)
		if err != nil {
			return err
		}

		for _, name := range names {
			t.add(name, q.Predicate)
		}
	}
	return nil
}

func (t *Touched) decidedAliasesOf(subject string) ([]string, error) {
	names, _, err := t.View.Aliases(subject)
	if err != nil {
		return nil, err
	}

	return paging.Keep(names, len(names), func(name string) (bool, error) {
		if name == subject {
			return false, nil
		}
		return t.View.HasSettlements(name)
	})
}

// claims adds the questions of the claims in some lists, and of those that some filters select, in any state. It
// begins at t.Unread, reads a chunk of them, and leaves in t.Unread where the rest begins. That
// cursor fits only the same filters, so one event must pass all of its filters in one call.
func (t *Touched) claims(lists []assertion.Hash, filters ...assertion.Filter) error {
	t.lists, t.filters = lists, filters
	t.chunkEnd = t.Records + t.Engine.Limits.ChunkSize
	return t.readClaims()
}

func (t *Touched) mustPause() bool { return t.pauseAt > 0 && t.Records >= t.pauseAt }

// readClaims goes on with the last call of claims.
func (t *Touched) readClaims() error {
	filters := append(make([]assertion.Filter, len(t.lists)), t.filters...) // so that one cursor counts both
	i, cursor, err := paging.SplitCursor(t.Unread, len(filters))
	if err != nil {
		return err
	}
	t.Unread, t.paused = "", false
	for i < len(filters) {
		if has, err := t.mayHave(filters[i]); err != nil {
			return err
		} else if !has {
			i, cursor = i+1, ""
			continue
		}
		chunkFull := t.Records >= t.chunkEnd && t.inList == 0 // a cursor cannot point into a list
		if chunkFull || t.mustPause() {
			t.Unread, t.paused = paging.JoinCursor(i, cursor), !chunkFull
			break
		}
		if i < len(t.lists) {
			if err := t.readList(t.lists[i]); err != nil {
				return err
			}
			if t.inList == 0 {
				i++
			}
			continue
		}
		f := filters[i]
		if t.Scope != "" { // a cursor would otherwise name a source or predicate that the scope may not have
			f.Subject, f.SubjectPrefix = t.Scope, true
		}
		f.Lifecycles, f.Superseded, f.Retracted, f.Void = assertion.Lifecycles(), true, true, true
		claims, next, err := t.View.Page(f, cursor, t.Engine.Limits.Claims)
		err = cmp.Or(err, t.Step())
		if err != nil {
			return err
		}
		for _, c := range claims {
			t.add(c.Subject, c.Predicate)
		}
		t.Records += len(claims)
		cursor = next
		if next == "" {
			i++
		} else if len(claims) < t.Engine.Limits.Claims && (f.Epoch != nil || f.SubjectPrefix) { // no index has these, so that was a long scan
			t.Records = max(t.Records, t.chunkEnd)
		}
	}
	return nil
}

// readList adds the questions of the claims in a list, up to the next pause. It leaves inList at 0 if it has come to the end.
func (t *Touched) readList(list assertion.Hash) error {
	visit := func(c *assertion.Claim) {
		t.add(c.Subject, c.Predicate)
		t.Records++
	}
	if t.pauseAt == 0 {
		return effects.WalkList(t.Whole, list, visit)
	}
	step, err := t.Whole.NamedStep(list)
	if err != nil {
		return err
	}
	if step == nil || step.Action != assertion.ImportGone {
		t.inList = 0
		return effects.WalkList(t.Whole, list, visit)
	}
	start := min(t.inList, len(step.Hashes))
	end := min(start+t.pauseAt-t.Records, len(step.Hashes))
	t.inList = end
	if end == len(step.Hashes) {
		t.inList = 0
	}
	// The index walks the claims that a restoring step names itself, and those of a step of this kind only through its edition.
	return t.Whole.WalkWithdrawnOrRestored(&assertion.ImportStep{Action: assertion.ImportRestored, Hashes: step.Hashes[start:end]}, visit)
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

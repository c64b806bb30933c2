package erasure

import (
	"context"
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index/expiry"
	"github.com/stemedb/stemedb/internal/claims/blockhash"
)

// An erasure lists its claims by their hashes, and cannot list those that have expired. But old backups have them, and
// clients may send them again. So once claims have expired, an erasure of names or prefixes also records what it has
// looked for, as assertion.ExpiredClaims. It then covers every claim that it would have taken, and that could have
// expired before it. A restore erases all of those, but a running cluster refuses only some: see Unlisted.Refuses.

// describeExpired returns what a plan must record of expired claims, or nil if the planner can have missed none.
// seen is the position up to which earlier plans have read.
func (p *Planner) describeExpired(view View, seen assertion.Position) (described *assertion.ExpiredClaims, _ error) {
	state := view.Expiry()
	if len(p.request.Subjects)+len(p.request.Prefixes) == 0 || state.Last.Compare(seen) <= 0 {
		return described, nil
	}

	history, err := HistoryOf(view)
	if err != nil {
		return nil, err
	}
	described = &assertion.ExpiredClaims{Until: state.Logged.Time, History: history, Erased: p.names.asBlocks(), Kept: p.spared}

	for _, prefix := range p.request.Prefixes {
		described.Erased = append(described.Erased, blockhash.Prefix(prefix))
	}
	if p.team.prefix != "" {
		described.InTeam = append([]assertion.Block{blockhash.Prefix(p.team.prefix)}, p.team.names.asBlocks()...)
	}

	var shown []assertion.Block
	for value := range p.shown {
		shown = append(shown, shownBlock(value))
	}
	slices.SortFunc(shown, func(a, b assertion.Block) int { return slices.Compare(a.Hash[:], b.Hash[:]) })
	described.InTeam = append(described.InTeam, shown...)
	return described, nil
}

// noteSpared takes a subject that stays.
func (p *Planner) noteSpared(subject string) {
	if p.names.anywhere.Mentions(subject) {
		p.spared = append(p.spared, assertion.HashName(subject))
	}
	if name := strings.TrimPrefix(subject, p.team.prefix); p.team.names.anywhere.Mentions(name) {
		p.spared = append(p.spared, assertion.HashName(name))
	}
}

// HistoryOf returns what tells a cluster and its backups from unrelated ones. It is zero if the view has no tree.
func HistoryOf(view View) (assertion.Hash, error) {
	if view.TreeSize() == 0 {
		return assertion.Hash{}, nil
	}

	first, err := view.LeafHashes(0, 1)
	if err != nil {
		return assertion.Hash{}, err
	}
	return first[0], nil
}

// shownBlock stands for a value that an alias shows as the person.
func shownBlock(value aliasName) assertion.Block {
	return blockhash.Of(assertion.BlockValue, value.predicate, value.name)
}

func (n *names) asBlocks() []assertion.Block {
	blocks := slices.Clone(n.blocks)
	for _, name := range n.hashes {
		blocks = append(blocks, assertion.Block{Of: assertion.BlockMention, Hash: name.Hash, Length: name.Length})
	}
	return blocks
}

// expiredParts splits a description into log entries. What narrows it comes before what is erased, so that an
// interrupted erasure never covers too much.
func expiredParts(whole *assertion.ExpiredClaims) (parts []*assertion.ExpiredClaims) {
	if whole == nil {
		return nil
	}

	for rest := *whole; len(rest.Erased) > 0; {
		part := &assertion.ExpiredClaims{Until: rest.Until, History: rest.History, Kept: take(&rest.Kept), InTeam: take(&rest.InTeam)}
		if len(rest.Kept)+len(rest.InTeam) == 0 {
			part.Erased = take(&rest.Erased)
		}
		parts = append(parts, part)
	}
	return parts
}

// target is some names and prefixes, as far as their hashes tell.
type target struct {
	names *names
	// prefixLengths are those of the prefixes.
	prefixLengths map[int]bool
}

func newTarget(blocks []assertion.Block, kept []assertion.NameHash) target {
	t := target{names: &names{blocks: blocks, blocked: setOf(blocks)}, prefixLengths: map[int]bool{}}
	for _, block := range blocks {
		switch block.Of {
		case assertion.BlockMention, assertion.BlockName:
			t.names.hashes = append(t.names.hashes, assertion.NameHash{Hash: block.Hash, Length: block.Length})
		case assertion.BlockPrefix:
			t.prefixLengths[block.Length] = true
		}
	}

	t.names.makeMatchers()
	for _, longer := range kept {
		t.names.inTexts.Except(longer)
	}
	return t
}

func (t target) hasPrefixOf(subject string) bool {
	for n := range t.prefixLengths {
		if n <= len(subject) && t.names.blocked(blockhash.Prefix(subject[:n])) {
			return true
		}
	}
	return false
}

func (t target) covers(subject string) bool { return t.names.cover(subject) || t.hasPrefixOf(subject) }

func (t target) isIn(text string) bool { return t.names.areIn(text, func(string) {}) }

// isMentionedBy is Planner.takesClaim without the subject.
func (t target) isMentionedBy(a *assertion.Assertion) bool {
	text, refers := a.Object.Reference()
	if !refers {
		text, _ = a.Object.Text()
	}

	return refers && t.names.cover(text) || t.isIn(text) || t.isIn(a.Predicate) || t.isIn(string(a.SourceMetadata)) ||
		t.names.blocked(shownBlock(aliasName{a.Predicate, valueText(a.Object)}))
}

// search is what one erasure has looked for. It never changes. Its targets are built when a claim first needs them,
// because each further part of the erasure replaces it.
type search struct {
	assertion.ExpiredClaims
	erased, inTeam func() target
}

func newSearch(described assertion.ExpiredClaims) *search {
	lazy := func(blocks []assertion.Block) func() target {
		return sync.OnceValue(func() target { return newTarget(blocks, described.Kept) })
	}
	return &search{described, lazy(described.Erased), lazy(described.InTeam)}
}

func (s *search) takes(a *assertion.Assertion) bool {
	if a.Timestamp > s.Until || len(s.Erased) == 0 {
		return false
	}

	erased, inTeam := s.erased(), s.inTeam()
	ofTeam := len(inTeam.prefixLengths) == 0 || inTeam.hasPrefixOf(a.Subject)
	return erased.covers(a.Subject) || erased.isMentionedBy(a) || ofTeam && inTeam.isMentionedBy(a)
}

// Unlisted recognises the claims that some erasures would have listed if they had not expired before. It never
// changes, so it is safe for concurrent use. A nil one recognises none.
type Unlisted struct {
	// searches are by the ids of their erasures.
	searches map[string]*search
	// until and suspects are those of all searches together. They let most claims pass at the cost of one.
	until    uint64
	suspects func() target
}

// With returns what is recognised after further parts of erasures. Lifting the block of a name or a prefix ends the
// search for it, or else its history could not be stored again after a new consent.
func (u *Unlisted) With(parts ...*assertion.Erasure) *Unlisted {
	next := &Unlisted{searches: map[string]*search{}}
	if u != nil {
		maps.Copy(next.searches, u.searches)
	}

	changed := false
	for _, part := range parts {
		if part.Expired != nil {
			next.add(part.ID, *part.Expired)
			changed = true
		}
		if len(part.Lifts) > 0 && len(next.searches) > 0 {
			next.lift(setOf(part.Lifts))
			changed = true
		}
	}
	if !changed {
		return u
	}

	for _, s := range next.searches {
		next.until = max(next.until, s.Until)
	}
	next.suspects = sync.OnceValue(func() target {
		var all []assertion.Block
		for _, s := range next.searches {
			all = append(append(all, s.Erased...), s.InTeam...)
		}
		return newTarget(all, nil)
	})
	return next
}

func (u *Unlisted) add(id string, part assertion.ExpiredClaims) {
	if before := u.searches[id]; before != nil {
		part.Until = max(part.Until, before.Until)
		part.Erased = slices.Concat(before.Erased, part.Erased)
		part.InTeam = slices.Concat(before.InTeam, part.InTeam)
		part.Kept = slices.Concat(before.Kept, part.Kept)
	}
	u.searches[id] = newSearch(part)
}

func (u *Unlisted) lift(isLifted blockSet) {
	for id, s := range u.searches {
		if !slices.ContainsFunc(s.Erased, isLifted) {
			continue
		}

		rest := s.ExpiredClaims
		rest.Erased = slices.DeleteFunc(slices.Clone(rest.Erased), isLifted)
		u.searches[id] = newSearch(rest)
	}
}

// Refuses reports whether a claim could have expired before an erasure that covers its subject. Nodes go by this when
// they apply the log, so it is a part of the log's format.
//
// A mention is no reason. It may be of a namesake, and a team could test guesses of the names that others have erased.
func (u *Unlisted) Refuses(a *assertion.Assertion) bool {
	if !u.mayHaveExpired(a) || !u.suspects().covers(a.Subject) {
		return false
	}

	for _, s := range u.searches {
		if a.Timestamp <= s.Until && s.erased().covers(a.Subject) {
			return true
		}
	}
	return false
}

func (u *Unlisted) mayHaveExpired(a *assertion.Assertion) bool {
	return u != nil && len(u.searches) > 0 && a.Timestamp <= u.until && expiry.IsPlain(&assertion.Claim{Assertion: *a, Stage: a.Lifecycle})
}

// Has reports whether one of the erasures covers a claim, by its subject or by a mention.
func (u *Unlisted) Has(a *assertion.Assertion) bool {
	if !u.mayHaveExpired(a) || !u.suspect(a) {
		return false
	}

	for _, s := range u.searches {
		if s.takes(a) {
			return true
		}
	}
	return false
}

// suspect is true for every claim that a search takes. It spares no lookalike, which is one for only some erasures.
func (u *Unlisted) suspect(a *assertion.Assertion) bool {
	suspects := u.suspects()
	mentions := suspects.names.anywhere.Mentions
	text := valueText(a.Object)
	if plain, ok := a.Object.Text(); ok {
		text = plain
	}

	return suspects.covers(a.Subject) || suspects.isMentionedBy(a) || mentions(text) || mentions(a.Predicate) || mentions(string(a.SourceMetadata))
}

// Plan finds the claims that the erasures cover in a state from before them.
func (u *Unlisted) Plan(ctx context.Context, view View) (*Plan, error) {
	var found []assertion.Hash
	err := eachEvent(ctx, view, assertion.KindAssertion, func(e *assertion.Event) {
		if e.Claim != nil && u.Has(&e.Claim.Assertion) {
			found = append(found, e.Claim.Hash)
		}
	})
	if err != nil {
		return nil, err
	}
	return ofClaims(ctx, view, found)
}

// ofClaims plans the erasure of stored claims that other erasures cover.
func ofClaims(ctx context.Context, view View, claims []assertion.Hash) (*Plan, error) {
	if len(claims) == 0 {
		return new(Plan), nil
	}

	p, err := NewPlanner(ctx, view, Request{Claims: claims})
	if err != nil {
		return nil, err
	}
	plan, err := p.Next(ctx, view)
	if err != nil {
		return nil, err
	}

	plan.Blocks = nil // the erasures have made their own
	return plan, nil
}

package erasure

import (
	"cmp"
	"context"
	"errors"
	"math"
	"slices"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index/expiry"
	"github.com/stemedb/stemedb/index/scope"
	"github.com/stemedb/stemedb/internal/claims/blockhash"
	"github.com/stemedb/stemedb/internal/cluster"
)

// View is the newest state of the index; package index documents the methods.
type View interface {
	scope.View
	Applied() cluster.Applied
	Format() uint16
	Expiry() expiry.State
	TreeSize() uint64
	LeafHashes(from, to uint64) ([]assertion.Hash, error)
	Unfinished() ([]*cluster.Stage, error)
	WalkStaged(id assertion.Hash, visit func(assertion.Entry, assertion.Hash) error) error
	AliasesWithin(name, prefix string) (names []string, joins []assertion.Recorded[*assertion.Alias], err error)
	Predicate(name string) (*assertion.Recorded[*assertion.Schema], error)
	Transitions(claim assertion.Hash) ([]*assertion.Claim, error)
	Subjects(begin, cursor string, limit int) (subjects []string, next string, err error)
	AliasPage(after *assertion.Alias, limit int) ([]assertion.Recorded[*assertion.Alias], error)
	ValueAliasPage(predicate string, after *assertion.Alias, limit int) ([]assertion.Recorded[*assertion.Alias], error)
	Records(after assertion.Position, limit int, kinds ...assertion.Kind) (events []assertion.Event, more bool, err error)
	Feed(after assertion.Position, limit int, kinds ...assertion.Kind) (events []assertion.Event, more bool, err error)
}

// page is how many records are read at a time; each may hold the text of a source.
const page = 64

// Request says what to erase.
type Request struct {
	Claims []assertion.Hash
	// Sources lose their URI, title and text.
	Sources  []assertion.Hash
	Subjects []string
	// Team, if not empty, is the prefix of the Subjects, which may leave it out. In that form they are
	// mentioned only by the team's records.
	Team string
	// Prefixes lose what belongs to them, and nothing that merely mentions them.
	Prefixes []string
	// Texts, if not nil, is all that the request erases.
	Texts *Retention
	// TracesOf, if not nil, returns further hashes to bar with a claim, so that a conversation does not store an erased
	// message again. The caller gives it, because the index must not depend on the memory.
	TracesOf func(*assertion.Assertion) []assertion.Hash
}

// Planner finds what a request erases, in one view after another.
type Planner struct {
	// Summary covers all plans so far.
	Summary Summary

	request Request
	names   *names
	reused  reusedIDs
	team    team
	// spared are the longer names within which an erased one is no mention, for describeExpired.
	spared []assertion.NameHash
	// unset are the prefixes that the setting of expiry loses.
	unset []string
	// shown are the values that an alias for one predicate shows as one of the names.
	shown map[aliasName]bool
	// orphans are the aliases that go because only the erased team has a use for them.
	orphans map[aliasPair]bool
	// scopes are those of the requested prefixes in the current view.
	scopes  []*scope.Scope
	plan    Plan
	scanned assertion.Position
	again   bool                    // after the first pass
	claims  map[assertion.Hash]bool // of all plans
	// values are those of the requested claims, and of the facts that go with a passage.
	values map[statement]bool
	// passages has the sources of the passages among the claims.
	passages map[assertion.Hash]assertion.Hash
}

type statement struct {
	subject, predicate string
	value              assertion.ObjectValue
}

// NewPlanner works out which names a request stands for.
func NewPlanner(ctx context.Context, view View, r Request) (*Planner, error) {
	var aliases []assertion.Recorded[*assertion.Alias]
	var err error
	if len(r.Subjects) > 0 {
		aliases, err = view.AliasPage(nil, math.MaxInt)
	}
	if err != nil {
		return nil, err
	}
	subjects := withAliases(aliases, r.Subjects, r.Team)
	p, err := newPlanner(ctx, view, r, newNames(subjects), newTeam(r.Team, subjects))
	if err != nil {
		return nil, err
	}
	p.reused = newReusedIDs(aliases)
	if err := p.followLinks(view, aliases); err != nil {
		return nil, err
	}
	if err := p.findOrphans(ctx, view); err != nil {
		return nil, err
	}
	return p, nil
}

func newPlanner(ctx context.Context, view View, r Request, n *names, t team) (*Planner, error) {
	n.makeMatchers()
	p := &Planner{
		Summary: Summary{Entries: map[string]int{}}, request: r, names: n, plan: Plan{Names: n.hashes, Words: n.words, Blocks: n.blocks},
		claims: map[assertion.Hash]bool{}, values: map[statement]bool{},
		passages: map[assertion.Hash]assertion.Hash{}, team: t,
	}
	for _, prefix := range r.Prefixes {
		p.plan.Blocks = append(p.plan.Blocks, blockhash.Prefix(prefix))
	}
	if len(n.hashes) == 0 {
		return p, nil
	}
	// The subjects that stay must be known before any text is read.
	state := view.Expiry()
	expired := state.Expired > 0 || state.Runs()
	for cursor := ""; ; {
		subjects, next, err := view.Subjects("", cursor, page)
		err = cmp.Or(err, ctx.Err())
		if err != nil {
			return nil, err
		}
		for _, subject := range subjects {
			if !p.takesSubject(subject) && expired {
				p.noteSpared(subject)
			}
		}
		cursor = next
		if cursor == "" {
			return p, nil
		}
	}
}

// ByNames plans an erasure from the hashes of names, for data that the cluster never saw. The blocks that
// came with them tell their identifiers from similar ones.
func ByNames(ctx context.Context, view View, hashes []assertion.NameHash, blocks ...assertion.Block) (*Plan, error) {
	ofSubjects := distinct(blocks, func(b assertion.Block) bool { return b.Of == assertion.BlockSubject })
	p, err := newPlanner(ctx, view, Request{}, &names{hashes: hashes, blocks: ofSubjects, blocked: setOf(blocks), onlyHashes: true}, newTeam("", nil))
	if err != nil {
		return nil, err
	}
	return p.Next(ctx, view)
}

// Mentions reports whether a text has one of the names.
func (p *Planner) Mentions(text string) bool {
	return p.names.anywhere.Mentions(text) || p.team.names.anywhere.Mentions(text)
}

// Next plans what a view has beyond the views of earlier calls. A requested claim that
// is not there is a cluster.ErrNotFound, unless it may have expired. No stage of the view may be in the middle of publishing.
func (p *Planner) Next(ctx context.Context, view View) (*Plan, error) {
	seen := p.scanned
	p.scopes = p.scopes[:0]
	for _, prefix := range p.request.Prefixes {
		p.scopes = append(p.scopes, scope.New(ctx, view, prefix, new(scope.Cache)))
	}
	p.team.scope = scope.New(ctx, view, p.team.prefix, new(scope.Cache))
	missing := map[assertion.Hash]error{}
	for _, h := range p.request.Claims {
		if err := p.takeRequested(view, h); errors.Is(err, cluster.ErrNotFound) {
			missing[h] = err
		} else if err != nil {
			return nil, err
		}
	}
	if !p.again { // later passes read every new claim
		if err := p.takeFactsOfRequested(view); err != nil {
			return nil, err
		}
	}
	for {
		events, more, err := p.read(view)
		err = cmp.Or(err, ctx.Err())
		if err != nil {
			return nil, err
		}
		for i := range events {
			if err := p.examine(view, &events[i]); err != nil {
				return nil, err
			}
			p.scanned = events[i].Commit.Position
		}
		if !more {
			break
		}
	}
	if err := p.takeStaged(ctx, view); err != nil {
		return nil, err
	}
	for _, h := range p.request.Claims {
		if missing[h] == nil || p.claims[h] {
			continue
		}
		if view.Expiry().Expired == 0 {
			return nil, missing[h]
		}

		p.claims[h] = true
		p.plan.Claims = append(p.plan.Claims, h)
		p.Summary.Unknown++
	}
	p.examineSetting(view)
	p.scanned = assertion.EndOf(view.Applied().Index)
	plan := p.plan
	p.plan, p.again = Plan{}, true
	// Transitions go before their parents, by which a second try would find them.
	slices.Reverse(plan.Claims)
	var err error
	plan.Expired, err = p.describeExpired(view, seen)
	if err == nil && view.Format() >= assertion.TeamFormat {
		plan.Owners, err = scope.OwnersToPin(ctx, view, plan.Claims)
	}
	if err == nil && view.Format() >= assertion.BesideFormat {
		plan.Beside, err = p.findBeside(ctx, view, plan.Claims)
	}
	return &plan, err
}

// read returns the next records. Without names, prefixes and texts, old claims need not be read.
func (p *Planner) read(view View) (events []assertion.Event, more bool, err error) {
	if len(p.names.hashes)+len(p.scopes) > 0 || p.again || p.request.Texts != nil {
		return view.Records(p.scanned, page)
	}
	return view.Feed(p.scanned, page, assertion.KindVote, assertion.KindSupersession, assertion.KindLabel, assertion.KindSettlement, assertion.KindSource, assertion.KindImportStep)
}

func (p *Planner) examine(view View, e *assertion.Event) error {
	if err := p.team.turnTo(*e); err != nil {
		return err
	}
	c := e.Claim
	if c == nil {
		p.reused.see(e.Entry)
		return p.examineEntry(view, e)
	}
	if r := p.request.Texts; r != nil && !c.Transition() {
		if takes, err := r.takes(view, c, p.claims); !takes || err != nil {
			return err
		}
		return p.takeFamily(view, c)
	}
	about, err := p.reused.subjectOf(view, c)
	if err != nil {
		return err
	}
	if p.takesClaim(&c.Assertion) || about != c.Subject && p.covers(about) || c.Transition() && p.claims[*c.ParentHash] {
		return cmp.Or(p.takeFamily(view, c), p.listTextBehind(view, c))
	}
	return p.takeIfExtracted(view, c)
}

// takesSubject reports whether everything about a subject goes, and notes one that stays
// although it contains a name.
func (p *Planner) takesSubject(subject string) bool {
	if p.covers(subject) {
		list(&p.Summary.Subjects, subject)
		return true
	}
	if p.team.spares(subject) {
		list(&p.Summary.Kept, subject)
	}
	if p.names.anywhere.Mentions(subject) {
		p.names.inTexts.Except(assertion.HashName(subject))
		list(&p.Summary.Kept, subject)
	} else {
		p.noteBare(subject)
	}
	return false
}

func (p *Planner) takesText(text string) bool {
	keep := func(lookalike string) { list(&p.Summary.Kept, lookalike) }
	if p.names.areIn(text, keep) || p.team.hasRecord && p.team.names.areIn(text, keep) {
		return true
	}
	p.noteBare(text)
	return false
}

func (p *Planner) noteBare(text string) {
	for name, matcher := range p.names.bare {
		if matcher.Mentions(text) {
			list(&p.Summary.Kept, name)
		}
	}
}

func (p *Planner) takesValue(predicate string, v assertion.ObjectValue) bool {
	if len(p.shown) > 0 && p.team.hasRecord && p.shown[aliasName{predicate, valueText(v)}] {
		return true
	}
	if entity, ok := v.Reference(); ok {
		return p.names.cover(entity) || p.team.hasRecord && p.team.names.cover(entity) || p.takesText(entity)
	}
	text, ok := v.Text()
	return ok && p.takesText(text)
}

func (p *Planner) takeRequested(view View, h assertion.Hash) error {
	c, err := view.Get(h)
	if errors.Is(err, cluster.ErrErased) {
		p.claims[h] = true
		return p.takeTransitions(view, h)
	}
	if err != nil {
		return err
	}
	p.values[statement{c.Subject, c.Predicate, c.Object}] = true
	return p.takeFamily(view, c)
}

// takeFamily takes a claim with its parents and transitions, which all say the same.
func (p *Planner) takeFamily(view View, c *assertion.Claim) error {
	for c.Transition() && !p.claims[*c.ParentHash] {
		parent, err := view.Get(*c.ParentHash)
		if errors.Is(err, cluster.ErrErased) {
			break
		}
		if err != nil {
			return err
		}
		c = parent
	}
	if p.claims[c.Hash] {
		return nil
	}
	p.claims[c.Hash] = true
	p.plan.Claims = append(p.plan.Claims, c.Hash)
	if tracesOf := p.request.TracesOf; tracesOf != nil {
		p.plan.Claims = append(p.plan.Claims, tracesOf(&c.Assertion)...)
	}
	if assertion.IsPassage(c.Predicate) {
		p.passages[c.Hash] = c.SourceHash
	}
	p.Summary.Claims++
	about, err := p.reused.subjectOf(view, c)
	if err != nil {
		return err
	}
	switch retention := p.request.Texts != nil; {
	case retention && assertion.IsPassage(c.Predicate):
		p.Summary.Passages++
	case retention:
		list(&p.Summary.Affected, c.Subject)
	case p.covers(c.Subject):
	case p.covers(about): // whose id has passed to somebody else
		if !assertion.IsReserved(c.Predicate) { // the job may need the same note for the record as it is now
			p.plan.Blocks = append(p.plan.Blocks, blockOf(c))
		}
		list(&p.Summary.Affected, c.Subject)
	default:
		p.plan.Blocks = append(p.plan.Blocks, blockOf(c))
		list(&p.Summary.Affected, c.Subject)
		if !p.values[statement{c.Subject, c.Predicate, c.Object}] {
			p.Summary.Mentions++
			p.plan.Mentioning = append(p.plan.Mentioning, assertion.Question{Subject: about, Predicate: c.Predicate})
		}
	}
	return p.takeTransitions(view, c.Hash)
}

func (p *Planner) takeTransitions(view View, parent assertion.Hash) error {
	transitions, err := view.Transitions(parent)
	for i := 0; i < len(transitions) && err == nil; i++ {
		err = p.takeFamily(view, transitions[i])
	}
	return err
}

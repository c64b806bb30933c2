package effects

import (
	"cmp"
	"context"
	"errors"
	"math"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/cluster"
)

// View is one state of the index; package index documents the methods.
type View interface {
	Get(h assertion.Hash) (*assertion.Claim, error)
	Derived(claim assertion.Hash, limit int) ([]*assertion.Claim, error)
	EqualValues(predicates []string, value string) ([]string, []assertion.Recorded[*assertion.Alias], error)
	AffectedNames(p *assertion.Schema, at assertion.Position) ([]string, error)
	NamedStep(h assertion.Hash) (*assertion.ImportStep, error)
	WalkWithdrawnOrRestored(step *assertion.ImportStep, visit func(*assertion.Claim)) error
	WalkListed(step *assertion.ImportStep, visit func(*assertion.Claim)) error
	EditionBefore(edition *assertion.ImportStep) (index uint64, previous *assertion.Recorded[*assertion.ImportStep], err error)
	EachDescription(visit func(*assertion.Schema)) error
	WalkStored(source assertion.Hash, after, until uint64, most int, visit func(*assertion.Claim)) (all bool, err error)
	WalkUnder(source assertion.Hash, predicate string, most int, visit func(*assertion.Claim)) (all bool, err error)
	Keys() *assertion.KeyHistory
	WalkKeyChange(before, after *assertion.KeyHistory, full func() bool, claim func(*assertion.Claim), entry func(assertion.Recorded[assertion.Entry]) error) error
}

// Changes names what some events may have changed in the aspects that are Wanted.
type Changes struct {
	Wanted Aspect
	// Renews says whether the follower's answers depend on the dates of editions, for a predicate with
	// a description or with nil. Without it, an edition bears on every claim of its source.
	Renews func(*assertion.Schema) bool
	// Since, unless it is 0, is a log index. The follower has seen no state between it and the event, and
	// adds the events of the claims in between as well.
	Since uint64
	// ChunkSize, unless it is 0, says that the follower goes through so many claims at a time. What an edition
	// withdraws is then named in Lists, and more claims than that are named by their source.
	ChunkSize int

	Questions map[assertion.Question]bool
	// Entities has all names of each end of an alias, that end first. They may be subjects or values,
	// and include those that are equal for only one predicate.
	Entities [][]string
	// Every question under one of the Predicates may have changed, and every one that has a claim on
	// one of the Sources or in one of the Epochs.
	Predicates      []string
	Sources, Epochs []assertion.Hash
	// Lists are steps whose claims an edition has withdrawn. The follower calls WalkList for each.
	Lists []assertion.Hash
	// KeyChanges are the positions of successions and revocations. One may bear on any number of
	// claims, so a follower calls AddKeyChange for it, or walks them at its own pace.
	KeyChanges []assertion.Position
	Everything bool
}

func (c *Changes) touchClaim(claim *assertion.Claim) { c.Touch(claim.Subject, claim.Predicate) }

// Touch adds a question.
func (c *Changes) Touch(subject, predicate string) {
	if c.Questions == nil {
		c.Questions = map[assertion.Question]bool{}
	}
	c.Questions[assertion.Question{Subject: subject, Predicate: predicate}] = true
}

// Add adds what an event may have changed.
func (c *Changes) Add(v View, e *assertion.Event) error {
	entry := e.Entry
	if stated := e.Stated(); stated != nil {
		entry = stated
	}
	if !c.Wanted.ChangedBy(entry) {
		return nil
	}
	switch entry := entry.(type) {
	case *assertion.Assertion:
		c.Touch(entry.Subject, entry.Predicate)
	case *assertion.Settlement:
		c.Touch(entry.Subject, entry.Predicate)
	case *assertion.Supersession:
		return c.addClaim(v, entry.Superseded)
	case *assertion.QuarantineReview:
		return c.addClaim(v, entry.Claim)
	case *assertion.Vote:
		return c.addClaim(v, entry.AssertionHash)
	case *assertion.Tombstone:
		if standIn := entry.StandIn(); standIn != nil {
			return c.Add(v, &assertion.Event{Entry: standIn})
		}
		copies, err := v.Derived(entry.Hash, math.MaxInt) // an erased original keeps its copies one voice
		for _, claim := range copies {
			c.touchClaim(claim)
		}
		return err
	case *assertion.Epoch:
		if entry.Supersedes != nil {
			c.Epochs = append(c.Epochs, *entry.Supersedes)
		}
	case *assertion.Source:
		c.Sources = append(c.Sources, entry.Hash)
	case *assertion.SourceStatus:
		c.Sources = append(c.Sources, entry.Source)
	case *assertion.ImportStep:
		return c.addStep(v, entry)
	case *assertion.Succession, *assertion.Revocation:
		c.KeyChanges = append(c.KeyChanges, e.Commit.Position)
	case *assertion.Schema:
		names, err := v.AffectedNames(entry, e.Commit.Position)
		c.Predicates = append(c.Predicates, names...)
		return err
	case *assertion.Alias: // aliases for one predicate may lead on from either end, so those are followed too
		names, _, err := v.EqualValues(nil, entry.Name)
		others, _, unread := v.EqualValues(nil, entry.Canonical)
		c.Entities = append(c.Entities, names, others)
		return cmp.Or(err, unread)
	default:
		c.Everything = true
	}
	return nil
}

func (c *Changes) addClaim(v View, h assertion.Hash) error {
	claim, err := v.Get(h)
	if errors.Is(err, cluster.ErrNotFound) { // so its question is unknown
		c.Everything = true
		return nil
	}
	if err == nil {
		c.touchClaim(claim)
	}
	return err
}

// addStep adds the claims that a step withdraws or restores, or keeps from fading. An edition, and its undoing, may
// bear on other claims of its source too.
func (c *Changes) addStep(v View, step *assertion.ImportStep) (err error) {
	if step.Action == assertion.ImportAdded || step.Action == assertion.ImportRepeated {
		return v.WalkListed(step, c.touchHearsay)
	}
	done := step
	if step.Action == assertion.ImportUndo {
		done, err = v.NamedStep(step.Hashes[0])
		if done == nil {
			return err
		}
	}
	if done.Action == assertion.ImportEdition && c.Wanted&Editions != 0 {
		if named, err := c.addEdition(v, done); !named || err != nil {
			c.Sources = append(c.Sources, step.Source)
			return err
		}
	}
	if done.Action == assertion.ImportEdition && c.ChunkSize > 0 {
		c.Lists = append(c.Lists, done.Hashes...)
		return nil
	}
	return v.WalkWithdrawnOrRestored(step, c.touchClaim)
}

func (c *Changes) touchHearsay(claim *assertion.Claim) {
	if claim.SourceClass.Hearsay() {
		c.touchClaim(claim)
	}
}

// AddKeyChange adds what differs between a history of keys and the one that follows from one more
// change. Soon after there are more than most questions, it stops and says Everything.
func (c *Changes) AddKeyChange(ctx context.Context, v View, before, after *assertion.KeyHistory, most int) error {
	renews := c.Renews
	c.Renews = nil // the view does not tell which edition a void one had replaced
	defer func() { c.Renews = renews }()
	err := v.WalkKeyChange(before, after, func() bool { return len(c.Questions) > most || ctx.Err() != nil }, c.touchClaim,
		func(e assertion.Recorded[assertion.Entry]) error {
			return c.Add(v, &assertion.Event{Entry: e.Entry, Commit: e.Commit})
		})
	c.Everything = c.Everything || len(c.Questions) > most
	return cmp.Or(err, ctx.Err())
}

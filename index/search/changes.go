package search

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index"
	"github.com/stemedb/stemedb/index/effects"
	"github.com/stemedb/stemedb/index/tail"
	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/internal/load/pace"
)

// page is how many claims or subjects are read at once, and feedPage how many events. Large ones end a page early.
const page, feedPage = 64, 256

// These bound a chunk of the feed, in batches. In a long one, many claims on a question lead to a
// single update of its document.
const maxEvents, maxTouched = 16, 12

// indexed are the aspects that documents depend on. Erasures have their own way (erasure.go).
const indexed = effects.Answers&^(effects.Editions|effects.Imports) | effects.Titles

// changes say which documents a chunk of the feed may have changed.
type changes struct {
	effects.Changes
	added additions // new claims, whose questions need not be among the Questions
	// sourcesAt has the position of the last event on each of the Sources.
	sourcesAt map[assertion.Hash]assertion.Position
	// recounted says that the store has its sums back, and that some documents were made without them.
	recounted bool
	events    int
	last      tail.Position // where the chunk ends
	// A document that was read at the log index changed reflects the whole chunk, and one that was read
	// at renamed its aliases and descriptions.
	changed, renamed uint64
	// reached is the last log entry that the chunk covers in full, applied the store's last.
	reached, applied uint64
}

// readingEvents runs a read of what events have changed, and gives up the index if that fails. A
// reopened index would meet the same event again, whereas a new one follows the feed from its end.
// A store that has failed as a whole says nothing about the index.
func readingEvents(read func() error) error {
	return guarded(func() error {
		err := read()
		if err == nil || errors.Is(err, cluster.ErrFailed) {
			return err
		}
		return fmt.Errorf("%w: it cannot follow the log: %w", errUnusable, err)
	})
}

// readChanges reads the next chunk of the feed.
func (f *follower) readChanges(ctx context.Context, view *index.View) (*changes, error) {
	c := &changes{Changes: effects.Changes{Wanted: indexed}, last: f.at.Position, applied: view.Applied().Index}
	c.sourcesAt = map[assertion.Hash]assertion.Position{}
	err := readingEvents(func() error { return f.readFeed(ctx, view, c) })
	if err != nil || c.reached < c.applied || view.LacksSums() {
		return c, cmp.Or(err, ctx.Err())
	}
	return c, f.open.inspect(func(s *Snapshot) error {
		c.recounted = !s.with(flagRecounting).IsEmpty()
		if c.recounted {
			c.changed, c.renamed = c.applied, c.applied
		}
		return nil
	})
}

func (f *follower) readFeed(ctx context.Context, view *index.View, c *changes) (err error) {
	from, _ := c.last.Resumed(view)
	batch, worker := f.config.batch(), f.config.Budget.Worker(pace.Search, f.awaited)
	for began := time.Now(); c.size() < maxTouched*batch && c.events < maxEvents*batch; {
		page, err := f.config.Tail.Next(view, tail.Follower{Name: "search", Wanted: indexed}, c.last, min(feedPage, batch))
		if err != nil {
			return err
		}
		if err := c.addPage(view, page); err != nil {
			return err
		}
		if !page.More || worker.Step(ctx) != nil || time.Since(began) >= longestView {
			break
		}
	}
	err = c.dropNewSources(view, from.After)
	if c.Everything {
		err = errors.New("an entry may have changed any document")
	}
	return err
}

// dropNewSources keeps only the sources that had a claim before the chunk. The claims of the others may all
// be yet to come in the feed, as in an import. If some came before the event on their source, they may
// have been indexed already, so the questions of the chunk are read again up to there.
func (c *changes) dropNewSources(view *index.View, start assertion.Position) error {
	var old []assertion.Hash
	var readAgainTo assertion.Position
	for _, source := range distinct(c.Sources) {
		at := c.sourcesAt[source]
		before, err := view.CitedBy(source, start)
		meanwhile, unread := view.CitedBy(source, at)
		switch {
		case err != nil || unread != nil:
			return cmp.Or(err, unread)
		case before:
			old = append(old, source)
		case meanwhile && at.Compare(readAgainTo) > 0:
			readAgainTo = at
		}
	}
	c.Sources = old
	for q, added := range c.added {
		if added[0].at.Compare(readAgainTo) < 0 {
			c.Touch(q.Subject, q.Predicate)
		}
	}
	return nil
}

func (c *changes) addPage(view *index.View, page tail.Page) error {
	for _, item := range page.Items {
		c.changed = item.Position.Index
		if c.noteAddition(item) {
			continue
		}
		names, sources := len(c.Entities)+len(c.Predicates), len(c.Sources)
		if err := c.Add(view, item.Event); err != nil {
			return err
		}
		if len(c.Entities)+len(c.Predicates) > names {
			c.renamed = item.Position.Index
		}
		for _, source := range c.Sources[sources:] {
			c.sourcesAt[source] = item.Position
		}
	}
	c.events, c.last, c.reached = c.events+len(page.Items), page.End(), c.applied
	if page.More {
		c.reached = c.last.After.Index - 1
	}
	return nil
}

func (c *changes) size() int {
	return len(c.added) + len(c.Questions) + len(c.Entities) + len(c.Predicates) + len(c.Sources) + len(c.KeyChanges)
}

// spread turns sources, changes of keys and names into questions, and indexes each full batch of them.
// There may be millions, so it gives way between the batches.
func (f *follower) spread(ctx context.Context, c *changes) error {
	flush := func() error {
		if len(c.Questions) < f.config.batch() {
			return nil
		}
		defer clear(c.Questions)
		defer f.giveWay(ctx)
		return f.catchUp(ctx, c, nil)
	}
	worker := f.config.Budget.Worker(pace.Search, f.awaited)
	// inViews reads on in one view after another, for as long as there is more.
	inViews := func(read func(*index.View) (more bool, err error)) (err error) {
		for more := true; more && err == nil; {
			err = f.viewing(ctx, func(view *index.View) error {
				return readingEvents(func() (err error) {
					more, err = read(view)
					return err
				})
			})
			if err == nil {
				err = cmp.Or(worker.Step(ctx), flush())
			}
		}
		return err
	}
	for _, source := range c.Sources {
		cursor := ""
		err := inViews(func(view *index.View) (bool, error) {
			claims, next, err := view.Page(assertion.Filter{Source: &source, Retracted: true}, cursor, min(page, f.config.batch()))
			for _, claim := range claims {
				if claim.Commit.Compare(c.last.After) <= 0 { // the feed has yet to bring the others
					c.Touch(claim.Subject, claim.Predicate)
				}
			}
			cursor = next
			return next != "", err
		})
		if err != nil {
			return err
		}
	}
	for _, at := range c.KeyChanges {
		var walk *index.KeyChangeWalk
		err := inViews(func(view *index.View) (bool, error) {
			if walk == nil {
				walk = index.NewKeyChangeWalk(view.Keys().Around(at))
			}
			return walk.Next(view, func(claim *assertion.Claim) { c.Touch(claim.Subject, claim.Predicate) })
		})
		if err != nil {
			return err
		}
	}
	terms := append(prefixed(termSubject, slices.Concat(c.Entities...)), prefixed(termPredicate, c.Predicates)...)
	if c.recounted {
		terms = append(terms, flagRecounting)
	}
	if len(terms) == 0 {
		return nil
	}
	return f.open.inspect(func(s *Snapshot) error {
		for docs := s.with(distinct(terms)...).Iterator(); docs.HasNext(); {
			doc := docs.Next()
			if s.record(doc).Read >= c.renamed {
				continue
			}
			q := questionOf(string(s.id(doc)))
			c.Touch(q.Subject, q.Predicate)
			if err := flush(); err != nil {
				return err
			}
		}
		return nil
	})
}

// questionsAfter returns about so many of the store's questions; next is "" at their end.
func questionsAfter(view *index.View, cursor string, wanted int) (questions []assertion.Question, next string, err error) {
	for range max(wanted/page, 1) {
		var subjects []string
		if subjects, cursor, err = view.Subjects("", cursor, min(page, wanted)); err != nil {
			return nil, "", err
		}
		for _, subject := range subjects {
			predicates, err := view.Predicates(subject, math.MaxInt)
			if err != nil {
				return nil, "", err
			}
			for _, predicate := range predicates {
				questions = append(questions, assertion.Question{Subject: subject, Predicate: predicate})
			}
		}
		if cursor == "" || len(questions) >= wanted {
			break
		}
	}
	return questions, cursor, nil
}

func prefixed(kind string, texts []string) []string {
	terms := make([]string, len(texts))
	for i, text := range texts {
		terms[i] = kind + text
	}
	return terms
}

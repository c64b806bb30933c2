package search

import (
	"context"
	"errors"
	"fmt"
	"math"
	"time"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index"
	"github.com/stemedb/stemedb/internal/cluster"
)

// page is how many events, claims or subjects are read at once. An event may hold a megabyte.
const page = 64

// These bound a stretch of the feed. In a long one, many claims on a question lead to a single
// update of its document, and one batch is written while the next is made.
const (
	maxEvents  = 16 * batchQuestions
	maxTouched = 12 * batchQuestions
)

// changes say which documents a stretch of the feed may have changed.
type changes struct {
	questions []assertion.Question
	touched   map[assertion.Question]bool // those in questions
	// terms select documents, and sources and changes of keys select claims, of which there may be very many.
	terms      []string
	sources    []assertion.Hash
	keyChanges []assertion.Position

	events int
	// The stretch begins behind after, and ends with last.
	after, last assertion.Position
	// reached is the last log entry that the stretch covers in full, applied the store's last.
	reached, applied uint64
	stored           uint64 // claims in the store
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

func readChanges(view *index.View, after assertion.Position) (*changes, error) {
	c := &changes{after: after, last: after, applied: view.Applied().Index, stored: view.Count(), touched: map[assertion.Question]bool{}}
	for began := time.Now(); c.size()+page <= maxTouched && c.events < maxEvents && time.Since(began) < longestView; {
		events, more, err := view.Feed(c.last, page,
			assertion.KindAssertion, assertion.KindCosignature, assertion.KindSupersession, assertion.KindDecision,
			assertion.KindSettlement, assertion.KindAlias, assertion.KindPredicate, assertion.KindSource, assertion.KindSourceStatus, assertion.KindImportStep,
			assertion.KindSuccession, assertion.KindRevocation)
		if err != nil {
			return nil, err
		}
		for _, event := range events {
			if err := c.note(view, event); err != nil {
				return nil, err
			}
			c.last, c.reached = event.Commit.Position, event.Commit.Index-1
		}
		if c.events += len(events); !more {
			c.last, c.reached = assertion.EndOf(c.applied), c.applied
			break
		}
	}
	return c, nil
}

func (c *changes) note(view *index.View, event assertion.Event) (err error) {
	claim := event.Claim
	switch entry := event.Entry.(type) {
	case *assertion.Cosignature:
		c.touch(entry.Assertion.Subject, entry.Assertion.Predicate)
	case *assertion.Settlement:
		c.touch(entry.Subject, entry.Predicate)
	case *assertion.Supersession:
		claim, err = view.Get(entry.Superseded)
	case *assertion.Decision:
		claim, err = view.Get(entry.Claim)
	case *assertion.Source:
		err = c.noteSource(view, entry.Hash)
	case *assertion.SourceStatus:
		err = c.noteSource(view, entry.Source)
	case *assertion.ImportStep:
		err = view.WalkTurned(entry, func(claim *assertion.Claim) { c.touch(claim.Subject, claim.Predicate) })
	case *assertion.Succession, *assertion.Revocation:
		c.keyChanges = append(c.keyChanges, event.Commit.Position)
	case *assertion.Predicate:
		c.terms = append(c.terms, termDescribed+entry.Name, termPredicate+entry.Name)
		c.terms = append(c.terms, prefixed(termPredicate, entry.Aliases)...)
	case *assertion.Alias:
		for _, end := range []string{entry.Name, entry.Canonical} {
			names, _, err := view.Aliases(end)
			if err != nil {
				return err
			}
			c.terms = append(c.terms, prefixed(termSubject, names)...)
		}
	}
	if claim != nil {
		c.touch(claim.Subject, claim.Predicate)
	}
	return err
}

// noteSource leaves out a source whose claims are all yet to come in the feed, as in an import.
func (c *changes) noteSource(view *index.View, source assertion.Hash) error {
	cited, err := view.CitedBy(source, c.after)
	if cited {
		c.sources = append(c.sources, source)
	}
	return err
}

func (c *changes) touch(subject, predicate string) {
	if q := (assertion.Question{Subject: subject, Predicate: predicate}); !c.touched[q] {
		c.questions, c.touched[q] = append(c.questions, q), true
	}
}

func (c *changes) size() int {
	return len(c.questions) + len(c.terms) + len(c.sources) + len(c.keyChanges)
}

// spread turns terms, sources and changes of keys into questions, and indexes each full batch of them.
func (f *follower) spread(ctx context.Context, c *changes) error {
	flush := func() error {
		if len(c.questions) < batchQuestions {
			return nil
		}
		full := c.questions
		c.questions = nil
		clear(c.touched)
		return f.catchUp(ctx, full, c.last.Index, nil)
	}
	for _, source := range distinct(c.sources) {
		for cursor, more := "", true; more; more = cursor != "" {
			var claims []*assertion.Claim
			err := f.viewing(ctx, func(view *index.View) error {
				return readingEvents(func() (err error) {
					claims, cursor, err = view.Page(assertion.Filter{Source: &source, Retracted: true}, cursor, page)
					return err
				})
			})
			if err != nil {
				return err
			}
			for _, claim := range claims {
				if claim.Commit.Compare(c.last) <= 0 { // the feed has yet to bring the others
					c.touch(claim.Subject, claim.Predicate)
				}
			}
			if err := flush(); err != nil {
				return err
			}
		}
	}
	for _, at := range c.keyChanges {
		var walk *index.Rekeying
		for more := true; more; {
			err := f.viewing(ctx, func(view *index.View) (err error) {
				if walk == nil {
					walk = index.NewRekeying(view.Keys().Around(at))
				}
				more, err = walk.Next(view, func(claim *assertion.Claim) { c.touch(claim.Subject, claim.Predicate) })
				return err
			})
			if err == nil {
				err = flush()
			}
			if err != nil {
				return err
			}
		}
	}
	if len(c.terms) == 0 {
		return nil
	}
	return f.open.inspect(func(s *Snapshot) error {
		for docs := s.with(distinct(c.terms)...).Iterator(); docs.HasNext(); {
			c.questions = append(c.questions, questionOf(string(s.id(docs.Next()))))
			if err := flush(); err != nil {
				return err
			}
		}
		return nil
	})
}

// questionsAfter returns about a batch of the store's questions; next is "" at their end.
func questionsAfter(view *index.View, cursor string) (questions []assertion.Question, next string, err error) {
	for range batchQuestions / page {
		var subjects []string
		if subjects, cursor, err = view.Subjects("", cursor, page); err != nil {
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
		if cursor == "" || len(questions) >= batchQuestions {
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

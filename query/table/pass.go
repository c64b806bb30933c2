package table

import (
	"cmp"
	"errors"
	"fmt"
	"runtime/debug"
	"slices"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/query"
)

const (
	// passWorkers bounds the processors that one pass over many entities takes.
	passWorkers = 4
	// A batch of a pass has up to batchEntities, and fewer if they would have more than batchCells.
	batchEntities = 256
	batchCells    = 4096
	// firstBatch is the size that batches start from, so that a short page is a short pass.
	firstBatch = 16
)

// entityWalk visits the main names of some entities in order, each once.
type entityWalk func(visit func(name string) error) error

// forked returns a Reader of the same state for another goroutine. The caller closes its view.
func forked(r query.Reader) query.Reader {
	return r.On(r.Whole.Fork().(query.View)) //nolint:forcetypeassert // as PassView promises
}

// everyPredicate stands for all that an entity has, in what is read ahead.
var everyPredicate = []string{""}

// readAhead announces that some predicates of an entity will be resolved, under all their names.
func readAhead(r query.Reader, a query.Ask, predicates []string) error {
	return readAheadAll(r, a, []string{a.Filter.Subject}, predicates)
}

// readAheadAll is readAhead for many entities, which is much cheaper than for one after the other.
func readAheadAll(r query.Reader, a query.Ask, entities, predicates []string) error {
	var names []string
	for _, predicate := range predicates {
		own, _, err := r.PredicateNames(predicate)
		if err != nil {
			return err
		}
		names = append(names, own...)
	}
	questions := make([]assertion.Question, 0, len(entities)*len(names))
	for _, entity := range entities {
		subjects, _, err := r.SubjectNames(a.About(entity, ""))
		if err != nil {
			return err
		}
		for _, subject := range subjects {
			for _, name := range names {
				questions = append(questions, assertion.Question{Subject: subject, Predicate: name})
			}
		}
	}
	slices.SortFunc(questions, assertion.Question.Compare)
	return r.View.ReadAhead(slices.Compact(questions))
}

// readAheadPlan is what the work on each entity of a pass is likely to read. The zero value announces nothing.
type readAheadPlan struct {
	ask        query.Ask
	predicates []string
}

// batch is some entities of a pass with their results, which are there once done is closed.
type batch[T any] struct {
	names   []string
	results []T
	err     error
	done    chan struct{}
}

// inOrder does some work for each entity, in batches that run side by side, and passes the results
// to use in the order of the entities. One result has about as many cells as width says.
func inOrder[T any](r query.Reader, entities entityWalk, width int, work func(query.Reader, string) (T, error), use func(string, T) error) error {
	return inOrderAhead(r, entities, width, readAheadPlan{}, work, use)
}

// inOrderAhead is inOrder that reads ahead for each batch.
func inOrderAhead[T any](r query.Reader, entities entityWalk, width int, ahead readAheadPlan, work func(query.Reader, string) (T, error), use func(string, T) error) error {
	full := min(1+batchCells/max(width, 1), batchEntities)
	size := min(firstBatch, full)
	if r.Background {
		size = full
	}
	var names []string
	var running []*batch[T]
	defer func() {
		for _, b := range running {
			<-b.done
		}
	}()
	// advance starts a batch, and uses the oldest ones until no more than most are left.
	advance := func(most int) (err error) {
		if len(names) > 0 {
			b, fork := &batch[T]{names: names, done: make(chan struct{})}, forked(r)
			names, running = nil, append(running, b)
			go b.run(fork, ahead, work)
		}
		for len(running) > most && err == nil {
			b := running[0]
			<-b.done
			running, err = slices.Delete(running, 0, 1), b.err
			for i := 0; i < len(b.names) && err == nil; i++ {
				err = use(b.names[i], b.results[i])
			}
		}
		return err
	}
	err := entities(func(name string) error {
		names = append(names, name)
		if len(names) < size {
			return nil
		}
		if r.Background || size < full { // a pass that is still short may be about to end
			size = min(2*size, full)
			return advance(0)
		}
		return advance(min(r.Throttle.Processors(), passWorkers))
	})
	if err != nil {
		return err
	}
	return advance(0)
}

// run turns a panic into an error, as the goroutine of a request would.
func (b *batch[T]) run(r query.Reader, ahead readAheadPlan, work func(query.Reader, string) (T, error)) {
	defer close(b.done)
	defer func() {
		if cause := recover(); cause != nil {
			b.err = fmt.Errorf("panic: %v\n%s", cause, debug.Stack())
		}
		if err := r.View.Close(); err != nil {
			b.err = errors.Join(b.err, err)
		}
	}()
	b.results = make([]T, len(b.names))
	if len(ahead.predicates) > 0 {
		b.err = readAheadAll(r, ahead.ask, b.names, ahead.predicates)
	}
	for i := 0; i < len(b.names) && b.err == nil; i++ {
		if !r.Background {
			r.Engine.NoteRead()
		}
		b.results[i], b.err = work(r, b.names[i])
		b.err = cmp.Or(b.err, r.Step())
	}
}

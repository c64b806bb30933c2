package pass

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
	// A batch of a pass has up to BatchEntities, and fewer if they would have more than BatchCells.
	BatchEntities = 256
	BatchCells    = 4096
	// FirstBatch is the size that batches start from, so that a short page is a short pass.
	FirstBatch = 16
)

// Walk visits the main names of some entities in order, each once.
type Walk func(visit func(name string) error) error

// Fork returns a Reader of the same state for another goroutine. The caller closes its view.
func Fork(r query.Reader) query.Reader {
	r.Meter = r.Meter.Fork()
	return r.On(r.Whole.Fork().(query.View)) //nolint:forcetypeassert // as PassView promises
}

// ReadAhead announces that some predicates of an entity will be resolved, under all their names.
func ReadAhead(r query.Reader, a query.Ask, predicates []string) error {
	return readAheadAll(r, a, []string{a.Filter.Subject}, predicates)
}

// readAheadAll is ReadAhead for many entities, which is much cheaper than for one after the other.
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

// ReadAheadPlan is what the work on each entity of a pass is likely to read. The zero value announces nothing.
type ReadAheadPlan struct {
	Ask query.Ask
	// Predicates may have an empty name, which stands for all.
	Predicates []string
}

// batch is some entities of a pass with their results, which are there once done is closed.
type batch[T any] struct {
	names   []string
	results []T
	err     error
	done    chan struct{}
}

// InOrder does some work for each entity, in batches that run side by side, and passes the results
// to use in the order of the entities. One result has about as many cells as width says.
func InOrder[T any](r query.Reader, entities Walk, width int, work func(query.Reader, string) (T, error), use func(string, T) error) error {
	return InOrderAhead(r, entities, width, ReadAheadPlan{}, work, use)
}

// InOrderAhead is InOrder that reads ahead for each batch.
func InOrderAhead[T any](r query.Reader, entities Walk, width int, ahead ReadAheadPlan, work func(query.Reader, string) (T, error), use func(string, T) error) error {
	full := min(1+BatchCells/max(width, 1), BatchEntities)
	size := min(FirstBatch, full)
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
			b := &batch[T]{names: names, done: make(chan struct{})}
			fork := Fork(r)
			names = nil
			running = append(running, b)
			go b.run(fork, ahead, work)
		}
		for len(running) > most && err == nil {
			b := running[0]
			<-b.done
			running = slices.Delete(running, 0, 1)
			err = b.err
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
		// A pass that is still short may be about to end, and a read without a slot has only one goroutine at a time.
		if r.Background || size < full || r.Throttle.Light() {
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
func (b *batch[T]) run(r query.Reader, ahead ReadAheadPlan, work func(query.Reader, string) (T, error)) {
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
	if len(ahead.Predicates) > 0 {
		b.err = readAheadAll(r, ahead.Ask, b.names, ahead.Predicates)
	}
	for i := 0; i < len(b.names) && b.err == nil; i++ {
		if !r.Background {
			r.Engine.NoteRead()
		}
		b.results[i], b.err = work(r, b.names[i])
		b.err = cmp.Or(b.err, r.Step())
	}
}

package transport

import (
	"sync"
	"sync/atomic"
)

// maxIdleWorkers bounds the goroutines that wait for a job.
const maxIdleWorkers = 8

// workers runs each job at once, on a goroutine that has finished another one if there is any.
// A new goroutine spends as long on growing its stack as on a short call.
type workers struct {
	group *sync.WaitGroup
	stop  <-chan struct{}
	jobs  chan func()
	idle  atomic.Int32
}

func newWorkers(group *sync.WaitGroup, stop <-chan struct{}) *workers {
	return &workers{group: group, stop: stop, jobs: make(chan func())}
}

func (w *workers) run(job func()) {
	select {
	case w.jobs <- job:
	default:
		w.group.Go(func() {
			for ; job != nil; job = w.next() {
				job()
			}
		})
	}
}

// next waits for a job; nil ends the worker.
func (w *workers) next() func() {
	defer w.idle.Add(-1)
	if w.idle.Add(1) > maxIdleWorkers {
		return nil
	}
	select {
	case job := <-w.jobs:
		return job
	case <-w.stop:
		return nil
	}
}

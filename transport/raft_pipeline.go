package transport

import (
	"sync"
	"time"

	"github.com/hashicorp/raft"
)

// A follower is distant if distantAfter empty appends in a row took longer than nearWithin.
const (
	nearWithin   = 5 * time.Millisecond
	distantAfter = 50
)

// distances finds the followers that need raft's pipeline to keep up. The others are faster
// without it, since the appender can then send ahead.
type distances struct {
	mu   sync.Mutex
	slow map[raft.ServerID]int
}

func (d *distances) note(id raft.ServerID, roundTrip time.Duration) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if roundTrip <= nearWithin {
		delete(d.slow, id)
	} else {
		d.slow[id]++
	}
}

func (d *distances) distant(id raft.ServerID) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.slow[id] >= distantAfter
}

// AppendEntriesPipeline implements raft.Transport.
func (r *RaftTransport) AppendEntriesPipeline(id raft.ServerID, target raft.ServerAddress) (raft.AppendPipeline, error) {
	if !r.distances.distant(id) {
		return nil, raft.ErrPipelineReplicationNotSupported // raft asks again after each append
	}
	r.appends.take(id)
	inner, err := r.bulk.AppendEntriesPipeline(id, r.to(id, target))
	if err != nil {
		r.distances.note(id, 0) // or each append would wait for another dial, while an open connection may work
		return nil, err
	}
	p := &pipeline{AppendPipeline: inner, member: id, rules: &r.rules, answers: make(chan raft.AppendFuture), closed: make(chan struct{})}
	r.workers.run(func() { p.passAnswers(r.done) })
	return p, nil
}

// pipeline is raft's pipeline with appends of bounded size. It ends with the first answer that is
// no success. Raft stops reading answers there, and may send again before it notices
// (hashicorp/raft issue 612). Raft's own pipeline would then wait for a reader for ever: the
// follower would get no more entries, while heartbeats keep it quiet.
type pipeline struct {
	raft.AppendPipeline

	member  raft.ServerID
	rules   *RaftRules
	answers chan raft.AppendFuture
	closed  chan struct{}
	once    sync.Once
}

// AppendEntries implements raft.AppendPipeline.
func (p *pipeline) AppendEntries(args *raft.AppendEntriesRequest, resp *raft.AppendEntriesResponse) (raft.AppendFuture, error) {
	resize(p.member, args, p.rules)
	return p.AppendPipeline.AppendEntries(args, resp)
}

// Consumer implements raft.AppendPipeline.
func (p *pipeline) Consumer() <-chan raft.AppendFuture { return p.answers }

// Close implements raft.AppendPipeline.
func (p *pipeline) Close() error {
	p.once.Do(func() { close(p.closed) })
	return p.AppendPipeline.Close()
}

// passAnswers hands the answers to raft until one is no success, or the pipeline or the transport is closed.
func (p *pipeline) passAnswers(done <-chan struct{}) {
	defer p.Close()
	for {
		var answer raft.AppendFuture
		select {
		case answer = <-p.AppendPipeline.Consumer():
		case <-p.closed:
			return
		case <-done:
			return
		}
		request, response := answer.Request(), answer.Response()
		p.rules.Appended(p.member, request, response, answer.Error())
		select {
		case p.answers <- answer:
		case <-p.closed:
			return
		case <-done:
			return
		}
		if !response.Success || response.Term > request.Term {
			return
		}
	}
}

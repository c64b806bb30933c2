package transport

import (
	"sync"
	"time"

	"github.com/hashicorp/raft"
)

const (
	// pipelinePatience bounds the sending of a message to a peer, and the wait until
	// it may be sent one more than are under way.
	pipelinePatience = 2 * time.Second
	// pipelineRate is how many bytes a second a message may take in addition.
	pipelineRate = 1 << 20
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

// AppendEntriesPipeline implements raft.Transport: a pipeline of which a call waits
// longer than pipelinePatience, and a second for each MiB, ends. raft stops reading
// answers after the first that is no success, and may send again before it notices
// (hashicorp/raft issue 612). With the embedded pipeline that waits until somebody
// reads, which is for ever: the peer is sent no entry any more, while heartbeats
// keep it quiet, and raft does not shut down.
func (r *RaftTransport) AppendEntriesPipeline(id raft.ServerID, target raft.ServerAddress) (raft.AppendPipeline, error) {
	if !r.distances.distant(id) {
		return nil, raft.ErrPipelineReplicationNotSupported // raft asks again after each append
	}
	r.appends.take(id)
	p, err := r.NetworkTransport.AppendEntriesPipeline(id, r.to(id, target))
	if err != nil {
		return nil, err
	}
	return boundedPipeline{p, r.patience}, nil
}

// boundedPipeline ends a pipeline of which a call waits longer than patience and
// what its entries may take. That of a peer that is only slow ends too: raft then
// sends it one message at a time until it answers. raft takes the end of a pipeline
// for a sign of the peer, as it does with the embedded one: it counts for the
// leader's lease once more.
type boundedPipeline struct {
	raft.AppendPipeline

	patience time.Duration
}

func (p boundedPipeline) AppendEntries(args *raft.AppendEntriesRequest, resp *raft.AppendEntriesResponse) (raft.AppendFuture, error) {
	size := 0
	for _, entry := range args.Entries {
		size += len(entry.Data)
	}
	stuck := time.AfterFunc(p.patience+time.Duration(size)*time.Second/pipelineRate, func() { _ = p.Close() }) // it never fails
	defer stuck.Stop()
	return p.AppendPipeline.AppendEntries(args, resp)
}

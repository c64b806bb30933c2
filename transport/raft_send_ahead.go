package transport

import (
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/raft"
)

// appender sends a leader's appends, if possible before raft asks for it.
//
// Raft lets a leader write an entry to its own disk while the followers write it to theirs
// (Ongaro, "Consensus: Bridging Theory and Practice", 10.2.1), but hashicorp/raft sends only
// after its own sync (issue 414). So the appender sends what raft is about to send, and hands
// raft the answer when it does. To raft that is a fast network: it learns of no acknowledgement
// before its own sync, and a follower at worst gets an append twice.
type appender struct {
	send    func(raft.ServerID, raft.ServerAddress, *raft.AppendEntriesRequest, *raft.AppendEntriesResponse) error
	workers *workers
	pace    *appendPace

	mu sync.Mutex
	// next holds the append that would follow the one that a follower has acknowledged last.
	next map[raft.ServerID]*earlyAppend
}

type earlyAppend struct {
	target  raft.ServerAddress
	request raft.AppendEntriesRequest // has entries once it is sent

	answered chan struct{}
	response raft.AppendEntriesResponse
	err      error
}

// sendAhead sends an entry to the followers that have all earlier ones.
func (a *appender) sendAhead(entry *raft.Log) {
	commitIndex := a.pace.announce(time.Now())
	a.mu.Lock()
	defer a.mu.Unlock()
	for id, e := range a.next {
		switch {
		case e.request.Term != entry.Term:
			delete(a.next, id)
		case e.request.Entries == nil && e.request.PrevLogEntry+1 == entry.Index:
			e.request.Entries, e.request.LeaderCommitIndex = []*raft.Log{entry}, commitIndex
			a.workers.run(func() {
				defer close(e.answered)
				e.err = a.send(id, e.target, &e.request, &e.response)
			})
		}
	}
}

// appendEntries sends an append of raft's that has entries, unless that was done ahead.
func (a *appender) appendEntries(id raft.ServerID, target raft.ServerAddress, request *raft.AppendEntriesRequest, response *raft.AppendEntriesResponse) (err error) {
	if e := a.take(id); e != nil && e.target == target && sameEntries(&e.request, request) {
		<-e.answered
		*response, err = e.response, e.err
	} else {
		err = a.send(id, target, request, response)
	}
	if err == nil && response.Success {
		time.Sleep(a.pace.restAfter(request.Entries, time.Now()))
		a.prepare(id, target, *request)
	}
	return err
}

func (a *appender) take(id raft.ServerID) *earlyAppend {
	a.mu.Lock()
	defer a.mu.Unlock()
	e := a.next[id]
	delete(a.next, id)
	return e
}

// prepare derives a follower's next append from one that it has acknowledged.
func (a *appender) prepare(id raft.ServerID, target raft.ServerAddress, request raft.AppendEntriesRequest) {
	last := request.Entries[len(request.Entries)-1]
	request.PrevLogEntry, request.PrevLogTerm, request.Entries = last.Index, last.Term, nil
	a.mu.Lock()
	defer a.mu.Unlock()
	a.next[id] = &earlyAppend{target: target, request: request, answered: make(chan struct{})}
}

// sameEntries relies on Raft's log matching: index and term identify an entry and all before it.
func sameEntries(a, b *raft.AppendEntriesRequest) bool {
	return a.Term == b.Term && slices.EqualFunc(a.Entries, b.Entries, func(x, y *raft.Log) bool {
		return x.Index == y.Index && x.Term == y.Term
	})
}

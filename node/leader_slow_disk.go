package node

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"github.com/stemedb/stemedb/internal/load/timing"
	"github.com/stemedb/stemedb/node/disk"
	"github.com/stemedb/stemedb/node/identity"
	"github.com/stemedb/stemedb/node/syncspeed"
	"github.com/stemedb/stemedb/transport"
)

// syncsInterval is the pause between two comparisons of the voters' syncs.
const syncsInterval = time.Second

// syncTimes is what a node knows of how long its own and the other voters' syncs take.
type syncTimes struct {
	own    syncspeed.Meter
	voters syncspeed.Judge
}

// measure is deferred by whoever syncs.
func (s *syncTimes) measure(kind syncspeed.Kind, began time.Time) {
	s.own.Note(kind, began, time.Now())
}

// report is what this node tells the others.
func (s *syncTimes) report() transport.Syncs {
	now := time.Now()
	return transport.Syncs{Typical: s.own.Typical(now), SinceHandover: s.voters.SinceHandover(now)}
}

// hear takes a voter's answer, which has just come.
func (s *syncTimes) hear(hello transport.HelloResponse, asked time.Time) {
	s.voters.Hear(hello.Of(), syncspeed.Report{Sync: hello.Syncs.Typical, SinceHandover: hello.Syncs.SinceHandover}, asked, time.Now())
}

// measuredDisk measures the probes of a disk.
type measuredDisk struct {
	disk.Disk

	measure func(kind syncspeed.Kind, began time.Time)
}

// Probe implements disk.Disk.
func (d measuredDisk) Probe(bytes int) error {
	defer d.measure(syncspeed.Probe, time.Now())
	return d.Disk.Probe(bytes)
}

// watchSyncs gives elections the time that the voters' disks and links need, and makes a leader hand over whose
// disk stays far slower than that of another voter. The reports arrive with the voters' clocks.
func (w *handoverWatch) watchSyncs() {
	for range timing.Ticks(w.ctx, syncsInterval) {
		now := time.Now()
		own := w.ownSyncs.Typical(now)
		others := otherVoters(w.consensus.servers(), w.member)
		w.timeouts.allowForVotes(w.voterSyncs.QuorumSync(now, own, others), w.voterSyncs.LongestTrip(now, others))
		if !w.consensus.leads() {
			w.voterSyncs.Reset()
			continue
		}
		for _, id := range w.voterSyncs.Successors(now, own, others) {
			successor, err := w.handover.transferTarget(MemberRequest{NodeID: identity.NameOf(id)})
			if err == nil {
				w.yieldToFasterDisk(successor, own)
				break
			}
		}
	}
}

// yieldToFasterDisk hands over. An attempt that causes an election counts, whoever wins it. It counts
// from the moment that this node steps down, since its disk may keep it from hearing the result for
// longer than the next leader's patience lasts.
func (w *handoverWatch) yieldToFasterDisk(successor raft.Server, own time.Duration) {
	term := w.consensus.CurrentTerm()
	attempt, ended := context.WithCancel(w.ctx)
	var watch sync.WaitGroup
	watch.Go(func() {
		for w.consensus.leadsIn(term) == nil && attempt.Err() == nil {
			_ = timing.Sleep(attempt, routeRetry) // the loop looks at the context
		}
		if w.consensus.leadsIn(term) != nil {
			w.voterSyncs.HandedOver(time.Now())
		}
	})
	its, _ := w.voterSyncs.Last(string(successor.ID))
	w.handover.transferBecause(successor, fmt.Sprintf("this node's syncs take %v, and those of %s %v", own.Round(time.Millisecond), identity.NameOf(successor.ID), its.Round(time.Microsecond)))
	ended()
	watch.Wait()
	w.voterSyncs.Reset()
}

// otherVoters are the ids of all voters but one.
func otherVoters(servers []raft.Server, self string) (ids []string) {
	for _, s := range servers {
		if s.Suffrage == raft.Voter && string(s.ID) != self {
			ids = append(ids, string(s.ID))
		}
	}
	return ids
}

package syncspeed

import (
	"cmp"
	"slices"
	"sync"
	"time"
)

const (
	// A disk is far slower than another if its syncs take at least slowSync, and slowFactor times as
	// long as the other's.
	slowSync   = 100 * time.Millisecond
	slowFactor = 5
	// defaultPatience is how long a leader must stay far slower. It exceeds meterMemory.
	defaultPatience = 15 * time.Second
	// pause is the least time between two handovers in a cluster.
	pause = 5 * time.Minute
	// reportLife is how long a voter's report counts.
	reportLife = 5 * time.Second
	// slowestVoter is the slowest sync with which a voter is relied on in an election. Storing a term
	// takes two syncs, and a node takes its disk for hung if that lasts five seconds.
	slowestVoter = 1500 * time.Millisecond
)

func farSlower(sync, than time.Duration) bool {
	return than > 0 && sync >= slowSync && sync >= slowFactor*than
}

// Report is what a voter says of itself.
type Report struct {
	// Sync is its Meter's typical time, or 0 if it does not know or say.
	Sync time.Duration
	// SinceHandover is the age of the last handover that it knows of, or 0 if that was not recent.
	SinceHandover time.Duration
}

// Judge is one node's knowledge of the other voters. The zero value is ready, and safe for
// concurrent use.
type Judge struct {
	// Patience replaces the 15 s of the rule, unless it is 0.
	Patience time.Duration

	mu       sync.Mutex
	heard    map[string]receivedReport
	faster   map[string]time.Time // since when each voter has been far faster than this leader
	handover time.Time
}

type receivedReport struct {
	sync time.Duration
	at   time.Time
	// roundTrip is the shorter of the last two, so that one late answer does not decide it.
	roundTrip, lastTrip time.Duration
}

// Hear records the report of a voter, with the times of the question and of the answer.
func (j *Judge) Hear(id string, r Report, asked, answered time.Time) {
	j.mu.Lock()
	defer j.mu.Unlock()
	if j.heard == nil {
		j.heard = map[string]receivedReport{}
	}
	trip := answered.Sub(asked)
	j.heard[id] = receivedReport{sync: r.Sync, at: answered, roundTrip: min(trip, cmp.Or(j.heard[id].lastTrip, trip)), lastTrip: trip}
	// Counted from the answer, a handover would become later each time that it is passed on.
	then := asked.Add(-r.SinceHandover)
	if r.SinceHandover > 0 && then.After(j.handover) {
		j.handover = then
	}
}

// HandedOver records that this node has handed over because of its disk.
func (j *Judge) HandedOver(now time.Time) {
	j.mu.Lock()
	defer j.mu.Unlock()
	j.handover = now
}

// SinceHandover is the value for this node's own Report.
func (j *Judge) SinceHandover(now time.Time) time.Duration {
	j.mu.Lock()
	defer j.mu.Unlock()
	if !j.pausing(now) {
		return 0
	}
	return max(now.Sub(j.handover), time.Millisecond)
}

func (j *Judge) pausing(now time.Time) bool { return now.Sub(j.handover) < pause }

// Reset makes the rule's patience begin again. Call it while the node does not lead, and after it has
// tried to hand over.
func (j *Judge) Reset() {
	j.mu.Lock()
	defer j.mu.Unlock()
	j.faster = nil
}

// Successors returns the voters to which a leader should hand over now, the fastest first. The leader
// calls it about every second, with its own typical sync and the other voters.
func (j *Judge) Successors(now time.Time, own time.Duration, others []string) []string {
	j.mu.Lock()
	defer j.mu.Unlock()
	faster := map[string]time.Time{}
	var due []string
	for _, id := range others {
		sync, _ := j.syncOf(id, now)
		if !farSlower(own, sync) {
			continue
		}
		faster[id] = cmp.Or(j.faster[id], now)
		if now.Sub(faster[id]) >= cmp.Or(j.Patience, defaultPatience) {
			due = append(due, id)
		}
	}
	j.faster = faster
	quorum, known := j.quorumSync(now, own, others)
	if j.pausing(now) || !known || quorum > slowestVoter {
		return nil
	}
	slices.SortStableFunc(due, func(a, b string) int { return cmp.Compare(j.heard[a].sync, j.heard[b].sync) })
	return due
}

// Slow reports whether a voter's syncs are far slower than those of one of the others.
func (j *Judge) Slow(now time.Time, id string, others []string) bool {
	j.mu.Lock()
	defer j.mu.Unlock()
	its, _ := j.syncOf(id, now)
	return slices.ContainsFunc(others, func(other string) bool {
		sync, _ := j.syncOf(other, now)
		return farSlower(its, sync)
	})
}

// QuorumSync is the slowest sync in the fastest majority of the voters that answer, which is what an
// election has to wait for. It is 0 if no majority answers.
func (j *Judge) QuorumSync(now time.Time, own time.Duration, others []string) time.Duration {
	j.mu.Lock()
	defer j.mu.Unlock()
	sync, _ := j.quorumSync(now, own, others)
	return sync
}

func (j *Judge) quorumSync(now time.Time, own time.Duration, others []string) (sync time.Duration, known bool) {
	syncs := []time.Duration{own}
	for _, id := range others {
		if sync, answers := j.syncOf(id, now); answers {
			syncs = append(syncs, sync)
		}
	}
	majority := (len(others)+1)/2 + 1
	if len(syncs) < majority {
		return 0, false
	}
	slices.Sort(syncs)
	return syncs[majority-1], true
}

// LongestTrip is the round trip to the most distant of the voters that answer.
func (j *Judge) LongestTrip(now time.Time, others []string) (longest time.Duration) {
	j.mu.Lock()
	defer j.mu.Unlock()
	for _, id := range others {
		if _, answers := j.syncOf(id, now); answers {
			longest = max(longest, j.heard[id].roundTrip)
		}
	}
	return longest
}

// Last is a voter's sync and the round trip to it as they were last known, however long ago.
func (j *Judge) Last(id string) (sync, roundTrip time.Duration) {
	j.mu.Lock()
	defer j.mu.Unlock()
	return j.heard[id].sync, j.heard[id].roundTrip
}

func (j *Judge) syncOf(id string, now time.Time) (sync time.Duration, answers bool) {
	h := j.heard[id]
	if now.Sub(h.at) > reportLife {
		return 0, false
	}
	return h.sync, true
}

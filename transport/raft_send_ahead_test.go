package transport

import (
	"errors"
	"fmt"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"
)

const batchWindow = 10 * time.Millisecond

// appendOf is the append of a term's entries from first to last.
func appendOf(term, first, last uint64) *raft.AppendEntriesRequest {
	r := &raft.AppendEntriesRequest{Term: term, PrevLogEntry: first - 1, PrevLogTerm: term}
	for index := first; index <= last; index++ {
		r.Entries = append(r.Entries, &raft.Log{Term: term, Index: index})
	}
	return r
}

// In each case the follower is first sent entry 5 of term 2. Then an entry is offered ahead,
// and raft sends an append.
func TestSendAhead(t *testing.T) {
	const fifth, sixth = "term 2 after 4/2: 1", "term 2 after 5/2: 1"
	for name, c := range map[string]struct {
		refuses, fails uint64 // the entry that the follower refuses, and that the network loses
		ahead          raft.Log
		then           *raft.AppendEntriesRequest
		early, late    []string
	}{
		"raft gets the early answer": {ahead: raft.Log{Term: 2, Index: 6}, then: appendOf(2, 6, 6), early: []string{sixth}},
		"and a refusal":              {refuses: 6, ahead: raft.Log{Term: 2, Index: 6}, then: appendOf(2, 6, 6), early: []string{sixth}},
		"and a failure":              {fails: 6, ahead: raft.Log{Term: 2, Index: 6}, then: appendOf(2, 6, 6), early: []string{sixth}},
		"raft sends more": {ahead: raft.Log{Term: 2, Index: 6}, then: appendOf(2, 6, 7),
			early: []string{sixth}, late: []string{"term 2 after 5/2: 2"}},
		"another entry takes the index": {ahead: raft.Log{Term: 2, Index: 6}, then: appendOf(3, 6, 6),
			early: []string{sixth}, late: []string{"term 3 after 5/3: 1"}},
		"the follower is behind":   {ahead: raft.Log{Term: 2, Index: 7}, then: appendOf(2, 6, 6), late: []string{sixth}},
		"the follower has refused": {refuses: 5, ahead: raft.Log{Term: 2, Index: 6}, then: appendOf(2, 6, 6), late: []string{sixth}},
		"a new term":               {ahead: raft.Log{Term: 3, Index: 6}, then: appendOf(3, 6, 6), late: []string{"term 3 after 5/3: 1"}},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var sent []string
				expect := func(when string, want ...string) {
					t.Helper()
					synctest.Wait()
					if !slices.Equal(sent, want) {
						t.Errorf("sent %s: %q, want %q", when, sent, want)
					}
					sent = nil
				}
				a := appender{
					workers: newWorkers(new(sync.WaitGroup), t.Context().Done()), next: map[raft.ServerID]*earlyAppend{},
					pace: &appendPace{commitIndex: func() uint64 { return 4 }},
					send: func(_ raft.ServerID, _ raft.ServerAddress, r *raft.AppendEntriesRequest, answer *raft.AppendEntriesResponse) error {
						sent = append(sent, fmt.Sprintf("term %d after %d/%d: %d", r.Term, r.PrevLogEntry, r.PrevLogTerm, len(r.Entries)))
						if r.PrevLogEntry+1 == c.fails {
							return ErrUnreachable
						}
						answer.Success = r.PrevLogEntry+1 != c.refuses
						return nil
					},
				}
				var answer raft.AppendEntriesResponse
				if err := a.appendEntries("n2", "there", appendOf(2, 5, 5), &answer); err != nil {
					t.Fatal(err)
				}
				expect("at first", fifth)
				a.sendAhead(&c.ahead)
				expect("ahead", c.early...)
				err := a.appendEntries("n2", "there", c.then, &answer)
				expect("by raft", c.late...)
				if errors.Is(err, ErrUnreachable) != (c.fails == 6) || answer.Success != (c.fails != 6 && c.refuses != 6) {
					t.Errorf("raft is told %+v, %v", answer, err)
				}
			})
		})
	}
}

func TestOnlyAFollowerThatNobodyWaitsForRests(t *testing.T) {
	now := time.Now()
	for name, c := range map[string]struct {
		entries []*raft.Log
		hurried time.Time
		want    time.Duration
	}{
		"committed without it": {entries: appendOf(1, 99, 100).Entries, want: batchWindow},
		"needed for a quorum":  {entries: appendOf(1, 99, 101).Entries},
		"catching up":          {entries: appendOf(1, 1, 64).Entries},
		"a large entry":        {entries: []*raft.Log{{Index: 100, Data: make([]byte, 2*fewBytes)}}},
		"has clients":          {entries: appendOf(1, 99, 100).Entries, hurried: now},
		"had clients":          {entries: appendOf(1, 99, 100).Entries, hurried: now.Add(-hurryFor), want: batchWindow},
	} {
		p := appendPace{window: batchWindow, commitIndex: func() uint64 { return 100 }}
		p.hurry(c.hurried)
		if got := p.restAfter(c.entries, now); got != c.want {
			t.Errorf("%s: rests for %v, want %v", name, got, c.want)
		}
	}
}

func TestCommitsAreAnnouncedOnceInAWindow(t *testing.T) {
	var committed uint64
	var got []uint64
	p, now := appendPace{window: batchWindow, commitIndex: func() uint64 { return committed }}, time.Now()
	for committed = 1; committed <= 8; committed++ {
		now = now.Add(batchWindow / 4)
		if committed == 7 {
			p.hurry(now)
		}
		got = append(got, p.announce(now))
	}
	if want := []uint64{1, 1, 1, 1, 5, 5, 7, 8}; !slices.Equal(got, want) {
		t.Errorf("announced %v, want %v", got, want)
	}
}

func TestWorkersNeverQueueAJob(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var group, started sync.WaitGroup
		stop := make(chan struct{})
		w := newWorkers(&group, stop)
		for range 2 { // new workers, then idle ones too
			started.Add(3 * maxIdleWorkers)
			for range 3 * maxIdleWorkers {
				w.run(func() { started.Done(); started.Wait() })
			}
			synctest.Wait()
			if w.idle.Load() != maxIdleWorkers {
				t.Errorf("%d idle workers, want %d", w.idle.Load(), maxIdleWorkers)
			}
		}
		close(stop)
		group.Wait()
	})
}

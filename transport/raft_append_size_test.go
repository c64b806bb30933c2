package transport

import (
	"errors"
	"fmt"
	"sync"
	"testing"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"

	"github.com/stemedb/stemedb/tests/testkit/wait"
)

func TestAnAppendIsSizedByBytes(t *testing.T) {
	const quarter = maxAppendBytes/4 - entryOverhead
	for name, c := range map[string]struct {
		size, given, logged int
		deposed             bool
		want                int
	}{
		"exactly the limit":          {size: quarter, given: 4, logged: 100, want: 4},
		"a byte more for each":       {size: quarter + 1, given: 4, logged: 100, want: 3},
		"many large entries":         {size: quarter, given: fullAppend, logged: 100, want: 4},
		"one entry above the limit":  {size: 2 * maxAppendBytes, given: 2, logged: 2, want: 1},
		"the follower keeps up":      {size: 10, given: 3, logged: 100, want: 3},
		"small entries, to the end":  {size: 10, given: fullAppend, logged: 100, want: 100},
		"small entries, to the size": {size: 1024 - entryOverhead, given: fullAppend, logged: 5000, want: 1024},
		"the leader was deposed":     {size: 10, given: fullAppend, logged: 100, deposed: true, want: fullAppend},
	} {
		data := make([]byte, c.size)
		rules := RaftRules{
			Replicates: func(raft.ServerID, uint64) bool { return !c.deposed },
			Entry: func(index uint64) *raft.Log {
				if index > uint64(c.logged) {
					return nil
				}
				return &raft.Log{Index: index, Data: data}
			},
		}
		request := new(raft.AppendEntriesRequest)
		for index := range uint64(c.given) {
			request.Entries = append(request.Entries, rules.Entry(index+1))
		}
		resize("n1", request, &rules)
		if got := len(request.Entries); got != c.want || request.Entries[got-1].Index != uint64(got) {
			t.Errorf("%s: %d entries up to %d, want %d", name, got, request.Entries[got-1].Index, c.want)
		}
	}
}

// resize relies on raft reading the request again after the transport has changed it. A raft that
// did not would go on after entries that were never sent, and the follower would refuse the next append.
func TestRaftCountsOnlyTheEntriesThatWereSent(t *testing.T) {
	for _, distant := range []bool{false, true} {
		t.Run(fmt.Sprint("pipeline=", distant), func(t *testing.T) {
			var mu sync.Mutex
			var largest int
			var gaps error
			var follower *raft.Raft
			ours, theirs := listen(t, Config{}, nil), listen(t, Config{}, nil)
			network := ours.RaftTransport(hclog.NewNullLogger(), RaftRules{})
			leader, _ := startRaft(t, ours, "n0", farAway{network, distant}, hclog.NewNullLogger())
			mu.Lock()
			follower, applied := startRaft(t, theirs, "n1", theirs.RaftTransport(hclog.NewNullLogger(), RaftRules{Hear: func(call raft.RPC) bool {
				mu.Lock()
				defer mu.Unlock()
				if r, ok := call.Command.(*raft.AppendEntriesRequest); ok {
					largest = max(largest, sizeOf(r.Entries...))
					if last := follower.LastIndex(); last > 0 && !distant && r.PrevLogEntry > last {
						gaps = errors.Join(gaps, fmt.Errorf("an append follows entry %d, and the follower has %d", r.PrevLogEntry, last))
					}
				}
				return false
			}}), hclog.NewNullLogger())
			mu.Unlock()
			if err := leader.BootstrapCluster(raft.Configuration{Servers: []raft.Server{{ID: "n0", Address: raft.ServerAddress(ours.Addr())}}}).Error(); err != nil {
				t.Fatal(err)
			}
			wait.For(t, "a leader", func() bool { return leader.State() == raft.Leader })
			write := func(count int) {
				var last raft.ApplyFuture
				for range count {
					last = leader.Apply(make([]byte, maxAppendBytes/3), 0)
				}
				if err := last.Error(); err != nil {
					t.Fatal(err)
				}
				if last.Index() > follower.LastIndex() && follower.LastIndex() > 0 {
					t.Errorf("entry %d was committed while the follower had %d", last.Index(), follower.LastIndex())
				}
			}
			write(10)
			if err := leader.AddVoter("n1", raft.ServerAddress(theirs.Addr()), 0, 0).Error(); err != nil {
				t.Fatal(err)
			}
			write(20)
			wait.For(t, "the follower applies everything", func() bool { return len(applied.applied) == 30 })
			mu.Lock()
			defer mu.Unlock()
			if largest > maxAppendBytes || gaps != nil {
				t.Errorf("the largest append had %d bytes; %v", largest, gaps)
			}
		})
	}
}

// farAway decides whether followers get a pipeline, whatever their round trips are.
type farAway struct {
	*RaftTransport

	distant bool
}

func (f farAway) AppendEntriesPipeline(id raft.ServerID, target raft.ServerAddress) (raft.AppendPipeline, error) {
	if !f.distant {
		return nil, raft.ErrPipelineReplicationNotSupported
	}
	for range distantAfter {
		f.distances.note(id, 2*nearWithin)
	}
	return f.RaftTransport.AppendEntriesPipeline(id, target)
}

package node

import (
	"errors"
	"fmt"
	"slices"
	"testing"

	"github.com/hashicorp/raft"

	"github.com/stemedb/stemedb/internal/cluster"
	"github.com/stemedb/stemedb/node/disk"
	"github.com/stemedb/stemedb/sync/gossip"
)

func TestWhoSucceedsALeader(t *testing.T) {
	a := raft.Server{ID: "a"}
	b := raft.Server{ID: "b"}
	for _, c := range []struct {
		name    string
		members []possibleSuccessor
		want    raft.ServerID
	}{
		{"nobody is alive", nil, ""},
		{"never a non-voter", []possibleSuccessor{{server: raft.Server{ID: "a", Suffrage: raft.Nonvoter}}}, ""},
		{"never one whose disk fails", []possibleSuccessor{{server: a, disk: gossip.DiskUnavailable}}, ""},
		{"any other is better than none", []possibleSuccessor{{server: a, disk: gossip.DiskLow, wrongClock: true, slowSyncs: true}}, "a"},
		{"the one that has applied most", []possibleSuccessor{{server: a, applied: 8}, {server: b, applied: 9}}, "b"},
		{"a fast disk before that", []possibleSuccessor{{server: a, applied: 8}, {server: b, applied: 9, slowSyncs: true}}, "a"},
		{"a right clock before that", []possibleSuccessor{{server: a, slowSyncs: true}, {server: b, applied: 9, wrongClock: true}}, "a"},
		{"a link before all", []possibleSuccessor{{server: a, slowSyncs: true, wrongClock: true, disk: gossip.DiskLow}, {server: b, applied: 9, unlinked: true}}, "a"},
		{"free space before a right clock", []possibleSuccessor{{server: a, slowSyncs: true, wrongClock: true}, {server: b, applied: 9, disk: gossip.DiskLow}}, "a"},
	} {
		for range 2 {
			if got, found := chooseSuccessor(c.members); got.ID != c.want || found != (c.want != "") {
				t.Errorf("%s: got %q (%v), want %q", c.name, got.ID, found, c.want)
			}
			slices.Reverse(c.members)
		}
	}
}

func TestWhenALeaderHandsOverForSpace(t *testing.T) {
	const ok, low, gone = gossip.DiskOK, gossip.DiskLow, gossip.DiskUnavailable
	for _, c := range []struct {
		name      string
		disks     []uint8 // the first is the leader's
		successor string
		failures  int
		handOver  bool
		refusal   string
	}{
		{name: "all have room", disks: []uint8{ok, ok, ok}, successor: "n1"},
		{name: "one follower is low", disks: []uint8{ok, ok, low}, successor: "n1"},
		{name: "the followers are only gone", disks: []uint8{ok, gone, gone}},
		{name: "each commit needs one that is low", disks: []uint8{ok, gone, low}, refusal: "1 of 3 voters have room and answer; less is free than the minimum on [n2]"},
		{name: "half is no majority", disks: []uint8{ok, ok, low, low}, refusal: "2 of 4 voters"},
		{name: "a single node is low", disks: []uint8{low}, refusal: "0 of 1 voters"},
		{name: "the leader is low", disks: []uint8{low, ok, ok}, successor: "n1", handOver: true},
		{name: "a successor would not help", disks: []uint8{low, ok, low}, successor: "n1", refusal: "1 of 3 voters"},
		{name: "nobody can take over", disks: []uint8{low, ok, ok}, refusal: "no voter with more room can lead"},
		{name: "a few attempts have failed", disks: []uint8{low, ok, ok}, successor: "n1", failures: maxHandOvers - 1, handOver: true},
		{name: "too many have failed", disks: []uint8{low, ok, ok}, successor: "n1", failures: maxHandOvers, handOver: true, refusal: "could not be handed to n1"},
	} {
		t.Run(c.name, func(t *testing.T) {
			space := spaceOfVoters{leader: "n0", own: disk.View{Low: c.disks[0] == low}, successor: c.successor, failedHandOvers: c.failures}
			for i, state := range c.disks {
				space.voters = append(space.voters, voterSpace{fmt.Sprint("n", i), state})
			}
			handOver, refusal := space.decide()
			wantError(t, refusal, c.refusal)
			if handOver != c.handOver || refusal != nil && !errors.Is(refusal, cluster.ErrDiskSpace) {
				t.Errorf("hands over: %v, refuses with %v", handOver, refusal)
			}
		})
	}
}

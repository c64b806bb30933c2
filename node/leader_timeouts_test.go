package node

import (
	"testing"
	"time"

	"github.com/hashicorp/raft"
)

// reloads remembers every configuration that raft was given.
type reloads []raft.ReloadableConfig

func (r *reloads) ReloadableConfig() raft.ReloadableConfig { return (*r)[len(*r)-1] }

func (r *reloads) ReloadConfig(c raft.ReloadableConfig) error {
	*r = append(*r, c)
	return nil
}

func TestTheReasonsForLongerTimeoutsDoNotUndoEachOther(t *testing.T) {
	const s = time.Second
	given := &reloads{{HeartbeatTimeout: s, ElectionTimeout: 2 * s}}
	timeouts := raftTimeouts{raft: given, heartbeat: s, election: 2 * s}
	var restore func()
	for _, step := range []struct {
		name                string
		do                  func()
		heartbeat, election time.Duration
	}{
		{"a snapshot", func() { _ = timeouts.setTrailingLogs(7) }, s, 2 * s},
		{"fast disks", func() { timeouts.allowForVotes(time.Millisecond, time.Millisecond) }, s, 2 * s},
		{"a transfer", func() { restore = timeouts.allowForTransfer(5 * s) }, s, 5 * s},
		{"slow disks during it", func() { timeouts.allowForVotes(s/2, 0) }, s, 5 * s},
		{"its end", func() { restore() }, s, 4 * s},
		{"a wrong clock", func() { timeouts.deferElections(true) }, 3 * s, 12 * s},
		{"distant voters", func() { timeouts.allowForVotes(0, s) }, 3 * s, 15 * s},
		{"fast disks again", func() { timeouts.allowForVotes(0, 0) }, 3 * s, 6 * s},
		{"a right clock", func() { timeouts.deferElections(false) }, s, 2 * s},
		{"a look for a leader", timeouts.checkLeaderContactNow, s, 2 * s},
	} {
		step.do()
		want := raft.ReloadableConfig{TrailingLogs: 7, HeartbeatTimeout: step.heartbeat, ElectionTimeout: step.election}
		if got := given.ReloadableConfig(); got != want {
			t.Errorf("after %s: %+v, want %+v", step.name, got, want)
		}
	}
	if before := (*given)[len(*given)-2]; before.HeartbeatTimeout <= s {
		t.Errorf("the look for a leader did not shorten the heartbeat timeout, which was %v", before.HeartbeatTimeout)
	}
}

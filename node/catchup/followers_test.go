package catchup

import (
	"errors"
	"io"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"github.com/stemedb/stemedb/internal/cluster"
)

// The leader's log has the entries from 10 to 1,000, of one byte each, and raft wants to remove those up to 900.
const first, wanted, last = 10, 900, 1000

var errBroken = errors.New("the connection broke")

type leader struct {
	*Followers
	now, receipt time.Time
}

func newLeader() *leader {
	l := &leader{now: time.Unix(1e9, 0)}
	l.Followers = New(Config{
		Now: func() time.Time { return l.now }, LastReceipt: func(raft.ServerID) time.Time { return l.receipt },
		BytesAfter: func(index uint64) uint64 { return last - index }, Log: slog.New(slog.DiscardHandler),
	})
	return l
}

func (l *leader) pass(d time.Duration) { l.now = l.now.Add(d) }

func (l *leader) stores(id raft.ServerID, index, committed uint64) {
	request := &raft.AppendEntriesRequest{PrevLogEntry: index - 1, Entries: make([]*raft.Log, 1), LeaderCommitIndex: committed}
	l.Appended(id, request, &raft.AppendEntriesResponse{Success: true}, nil)
}

func (l *leader) fails() { l.Appended("n1", new(raft.AppendEntriesRequest), nil, errBroken) }

func (l *leader) returnsWith(index uint64) {
	l.Appended("n1", &raft.AppendEntriesRequest{PrevLogEntry: last, LeaderCommitIndex: last}, &raft.AppendEntriesResponse{LastLog: index}, nil)
}

func (l *leader) sends(index uint64) *Snapshot {
	return l.BeginSnapshot("n1", &raft.InstallSnapshotRequest{LastLogIndex: index, Size: 8}, strings.NewReader("snapshot"), l.now)
}

func (l *leader) transfer() cluster.Transfer {
	return append(l.Transfers([]raft.Server{{ID: "n1"}}), cluster.Transfer{})[0]
}

func TestWhatIsKeptForAFollower(t *testing.T) {
	for name, c := range map[string]struct {
		story     func(*leader)
		limits    Limits
		removable uint64
		problem   string
	}{
		"nobody follows":             {story: func(*leader) {}, removable: wanted},
		"it keeps up":                {story: func(l *leader) { l.stores("n1", last, last) }, removable: wanted},
		"it advances":                {story: func(l *leader) { l.stores("n1", 100, last) }, removable: 99},
		"its last entry would go":    {story: func(l *leader) { l.stores("n1", wanted, last) }, removable: wanted - 1},
		"its last entry would stay":  {story: func(l *leader) { l.stores("n1", wanted+1, last) }, removable: wanted},
		"the slower of two counts":   {story: func(l *leader) { l.stores("n1", 100, last); l.stores("n2", 50, last) }, removable: 49},
		"it has just returned":       {story: func(l *leader) { l.returnsWith(100) }, removable: 99},
		"the log begins too late":    {story: func(l *leader) { l.returnsWith(first - 2) }, removable: wanted},
		"a snapshot is on its way":   {story: func(l *leader) { l.sends(100) }, removable: 99},
		"the log begins behind that": {story: func(l *leader) { l.sends(first - 1) }, removable: first - 1},
		"the snapshot has arrived":   {story: func(l *leader) { l.EndSnapshot("n1", l.sends(100), nil) }, removable: 99},
		"the snapshot has failed":    {story: func(l *leader) { l.EndSnapshot("n1", l.sends(100), errBroken) }, removable: wanted, problem: "broke"},
		"an overtaken one has failed": {removable: 199, story: func(l *leader) {
			old := l.sends(100)
			l.sends(200)
			l.EndSnapshot("n1", old, errBroken)
		}},
		"it has no room":             {story: func(l *leader) { l.CannotBegin("n1", CheckRoom(2, 1)) }, removable: wanted, problem: "no room"},
		"it kept up and is gone":     {story: func(l *leader) { l.stores("n1", 100, 100); l.fails() }, removable: wanted},
		"it kept up and is paused":   {story: func(l *leader) { l.stores("n1", 100, 100); l.pass(patienceInStep + 1) }, removable: wanted},
		"its connection broke once":  {story: func(l *leader) { l.stores("n1", 100, last); l.fails(); l.pass(patienceBehind) }, removable: 99, problem: "broke"},
		"it has stopped advancing":   {story: func(l *leader) { l.stores("n1", 100, last); l.pass(patienceBehind + 1) }, removable: wanted, problem: "not advanced for 30s"},
		"a snapshot takes for hours": {story: func(l *leader) { l.sends(100); l.pass(5 * time.Hour); l.receipt = l.now }, removable: 99},
		"exactly log-bytes":          {story: func(l *leader) { l.sends(100) }, limits: Limits{LogBytes: 900, SnapshotBytes: 1}, removable: 99},
		"exactly the snapshot":       {story: func(l *leader) { l.sends(100) }, limits: Limits{LogBytes: 1, SnapshotBytes: 900}, removable: 99},
		"more than both":             {story: func(l *leader) { l.sends(100) }, limits: Limits{LogBytes: 899, SnapshotBytes: 899}, removable: wanted, problem: "exceed both"},
		"log-bytes is off":           {story: func(l *leader) { l.sends(100) }, limits: Limits{SnapshotBytes: 1}, removable: 99},
		"the leader's disk fills":    {story: func(l *leader) { l.sends(100) }, limits: Limits{DiskFilling: true}, removable: wanted, problem: "run low"},
	} {
		t.Run(name, func(t *testing.T) {
			l := newLeader()
			c.story(l)
			if got := l.Removable(first, wanted, c.limits); got != c.removable {
				t.Errorf("entries up to %d may be removed, want %d", got, c.removable)
			}
			if got := l.transfer().Problem; !strings.Contains(got, c.problem) || c.problem == "" && got != "" {
				t.Errorf("the problem is %q, want %q", got, c.problem)
			}
			if l.Keeping() != (c.removable < wanted) {
				t.Errorf("Keeping is %t", l.Keeping())
			}
		})
	}
}

func TestKeptEntriesBecomeOverdue(t *testing.T) {
	for name, c := range map[string]struct {
		then   func(*leader)
		limits Limits
		want   bool
	}{
		"still needed":   {then: func(l *leader) { l.stores("n1", 500, last) }},
		"caught up":      {then: func(l *leader) { l.stores("n1", last, last) }, want: true},
		"stopped":        {then: func(l *leader) { l.pass(time.Minute) }, want: true},
		"the disk fills": {then: func(*leader) {}, limits: Limits{DiskFilling: true}, want: true},
	} {
		l := newLeader()
		l.stores("n1", 100, last)
		l.Removable(first, wanted, Limits{})
		c.then(l)
		if got := l.Overdue(100, c.limits); got != c.want {
			t.Errorf("%s: overdue is %t", name, got)
		}
		if l.Overdue(wanted+1, c.limits) || l.Keeping() {
			t.Errorf("%s: entries are overdue or kept although a purge has removed them", name)
		}
	}
}

func TestATransferShowsItsProgressUntilTheFollowerHasCaughtUp(t *testing.T) {
	l := newLeader()
	snapshot := l.sends(100)
	snapshot.Read(make([]byte, 3))
	if got, want := l.transfer(), (cluster.Transfer{Member: "n1", Snapshot: true, Sent: 3, Size: 8}); got != want {
		t.Errorf("during the snapshot: %+v, want %+v", got, want)
	}
	l.Removable(first, wanted, Limits{DiskFilling: true})
	_, err := io.ReadAll(snapshot)
	if !errors.Is(err, ErrAborted) {
		t.Errorf("a snapshot without its log goes on: %v", err)
	}
	l.EndSnapshot("n1", snapshot, err)
	l.EndSnapshot("n1", l.sends(wanted), nil)
	if got := l.transfer(); got.Snapshot || !strings.Contains(got.Problem, "run low") {
		t.Errorf("after the second snapshot: %+v", got)
	}
	l.stores("n1", last, last)
	if got := l.transfer(); got != (cluster.Transfer{}) {
		t.Errorf("when it has caught up: %+v", got)
	}
}

func TestOnlyEarlierSnapshotsAreAborted(t *testing.T) {
	l := newLeader()
	snapshot := l.sends(100)
	l.AbortSnapshots(l.now, errBroken)
	if _, err := snapshot.Read(make([]byte, 1)); err != nil {
		t.Errorf("one that began at that time: %v", err)
	}
	l.AbortSnapshots(l.now.Add(1), errBroken)
	if _, err := snapshot.Read(make([]byte, 1)); !errors.Is(err, errBroken) {
		t.Errorf("one that began before: %v", err)
	}
}

func TestRoomForASnapshot(t *testing.T) {
	for _, c := range []struct {
		free, minFree, size uint64
		fits                bool
	}{{100, 30, 70, true}, {100, 30, 71, false}, {20, 30, 1, false}, {100, 0, 100, true}} {
		if err := CheckRoom(c.size, Room(c.free, c.minFree)); errors.Is(err, ErrNoRoom) == c.fits {
			t.Errorf("%+v: %v", c, err)
		}
	}
}

func TestAHandOverIsRepeatedOnlyWhenTheFollowerHasCaughtUp(t *testing.T) {
	l := newLeader()
	l.HandOverFailed("n1")
	l.stores("n1", 100, last)
	if l.MayHandOver("n1") == nil || l.MayHandOver("n2") != nil {
		t.Errorf("while n1 is behind: %v, and for n2: %v", l.MayHandOver("n1"), l.MayHandOver("n2"))
	}
	l.stores("n1", last, last)
	if err := l.MayHandOver("n1"); err != nil {
		t.Errorf("when it has caught up: %v", err)
	}
}

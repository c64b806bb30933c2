package backup

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/stemedb/stemedb/tests/testkit/suite"
)

const (
	yearStep        = 10 * time.Minute
	yearLogInterval = 2 * time.Hour
	yearDay         = 24 * time.Hour
)

// simulatedYear is a cluster with a daily schedule, and its bucket, as plain values. A full backup takes
// two steps, so that anything can happen while it is on its way.
type simulatedYear struct {
	*testing.T
	dice  *rand.Rand
	rules Retention
	now   time.Time

	commits []uint64 // the commit time of each log entry, by index
	cut     uint64   // the last entry that the log has lost
	erased  Erased
	// saved are the erasures whose purges found the log in a backup, and lost the entries that any cut has lost for good.
	saved []uint64
	lost  map[uint64]bool

	stored    []Found
	downUntil time.Time
	leader    simulatedLeader

	promises  map[uint64]time.Time // by the index of an erasure: the last date that was announced for it
	scheduled []Found              // all that were ever stored
	seen      map[string]int
}

// simulatedLeader is what a change of leader forgets.
type simulatedLeader struct {
	fullDue, logDue time.Time
	chainBroken     bool
	uploading       *Found
}

func TestAYearOfBackups(t *testing.T) {
	suite.System(t, suite.Slow)
	suite.NoRace(t, suite.MuchData)
	for seed, rules := range []Retention{{yearDay, 7, 0}, {yearDay, 1, 0}, {yearDay, 3, 0}, {yearDay, 2, 100 * time.Hour}, {yearDay, 5, 30 * time.Hour}} {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			y := &simulatedYear{
				T: t, dice: rand.New(rand.NewPCG(uint64(seed), 0)), rules: rules, now: time.Unix(1_700_000_000, 0), commits: []uint64{0},
				promises: map[uint64]time.Time{}, seen: map[string]int{}, lost: map[uint64]bool{},
			}
			y.write()
			for day := range 365 {
				y.liveDay(day%60 >= 48)
				y.checkWindows()
				y.checkChains()
			}

			t.Log(y.seen)
			for _, event := range []string{"erasure", "outage", "new leader", "stand-in", "unchanged", "closed gap", "kept promise", "restore", "erasure in a whole chain", "erasure of a recent write"} {
				if y.seen[event] == 0 && (event != "closed gap" || rules.Full > 1) {
					t.Errorf("the year had no %s", event)
				}
			}
		})
	}
}

func (y *simulatedYear) liveDay(idle bool) {
	erasesEvery := 3 * yearDay
	if y.dice.IntN(10) == 0 {
		erasesEvery = time.Hour
	}

	for range yearDay / yearStep {
		y.now = y.now.Add(yearStep)
		if !idle && y.happens("write", 30*time.Minute) {
			y.write()
		}
		if !idle && y.happens("erasure", erasesEvery) {
			y.erase()
		}
		if y.happens("low disk", 10*yearDay) {
			y.cutLog()
		}
		if y.happens("new leader", yearDay) {
			y.leader = simulatedLeader{}
		}
		if y.happens("outage", 30*yearDay) {
			y.downUntil = y.now.Add(time.Duration(1+y.dice.IntN(72)) * time.Hour)
		}

		if y.now.Before(y.downUntil) {
			y.leader = simulatedLeader{}
			clear(y.promises)
			continue
		}
		if y.now.Equal(y.downUntil) {
			y.announce()
		}
		y.checkPromises()
		y.lead()
	}
}

func (y *simulatedYear) happens(event string, every time.Duration) bool {
	if y.dice.IntN(int(every/yearStep)) != 0 {
		return false
	}
	y.seen[event]++
	return true
}

func (y *simulatedYear) last() uint64 { return uint64(len(y.commits) - 1) }

func (y *simulatedYear) write() { y.commits = append(y.commits, uint64(y.now.Unix())) }

// erase takes a random one of the last hundred writes, so it sometimes takes one that is in no backup yet.
func (y *simulatedYear) erase() {
	target := y.last() - y.dice.Uint64N(min(y.last(), 100))
	y.write()
	y.erased = Erased{ClusterID: "c", Index: y.last(), At: y.now}

	switch links := chain(y.stored, "c"); {
	case len(links) == 0 || y.now.Before(y.downUntil):
	case target > links[len(links)-1].Metadata.Index || !y.isLogged(target):
		y.seen["erasure of a recent write"]++
	default:
		y.saveLog()
		y.saved = append(y.saved, y.last())
	}
	y.cutLog()
	y.leader.fullDue = y.now
	y.announce()
}

func (y *simulatedYear) cutLog() {
	for entry := y.cut + 1; entry <= y.last(); entry++ {
		y.lost[entry] = !y.isLogged(entry)
	}
	y.cut = y.last()
}

// isLogged reports whether a log backup holds an entry, or the log is past it anyway.
func (y *simulatedYear) isLogged(entry uint64) bool {
	return entry <= y.cut || slices.ContainsFunc(y.stored, func(f Found) bool {
		return f.Metadata.Kind == Log && f.Metadata.FirstIndex <= entry && entry <= f.Metadata.Index
	})
}

func (y *simulatedYear) announce() {
	for _, held := range Holding(y.stored, y.erased, y.rules, y.now) {
		y.promises[y.erased.Index] = later(y.promises[y.erased.Index], held.Gone)
	}

	longest := max(time.Duration(y.rules.Full)*yearDay, y.rules.Within) + 2*yearDay
	if date := y.promises[y.erased.Index]; date.Sub(y.now) > longest {
		y.Fatalf("%v: the announced date %v is needlessly late", y.now, date)
	}
}

func (y *simulatedYear) lead() {
	if f := y.leader.uploading; f != nil {
		if y.now.Sub(f.Metadata.Timestamp) < 2*yearStep {
			return
		}
		y.store(*f)
		y.leader.uploading = nil
		y.leader.chainBroken = false
		y.prune()
	} else if !y.now.Before(y.leader.fullDue) {
		y.decide()
	}

	if y.leader.uploading == nil && !y.now.Before(y.leader.logDue) {
		y.leader.logDue = y.now.Add(yearLogInterval)
		y.backUpLog()
	}
}

func (y *simulatedYear) decide() {
	due, next := y.rules.Decide(Situation{
		Now: y.now, Backups: y.stored, ClusterID: "c", Count: y.last(),
		ErasedIndex: y.erased.Index, PurgedIndex: y.erased.Index, ChainBroken: y.leader.chainBroken,
	})
	y.leader.fullDue = next
	if due == NotDue || due == Unchanged {
		y.seen["unchanged"] += boolean(due == Unchanged)
		y.prune()
		return
	}

	f := y.backup(Full, 0, y.last())
	f.Extra = due == ExtraDue
	f.Metadata.PurgedIndex = y.erased.Index
	y.leader.uploading = &f
}

func (y *simulatedYear) backUpLog() {
	if !y.saveLog() {
		y.leader.chainBroken = true
		y.leader.fullDue = y.now
		y.seen["stand-in"]++
	}
}

// saveLog reports whether the log continues the backups.
func (y *simulatedYear) saveLog() bool {
	links := chain(y.stored, "c")
	if request, found := gapBefore(y.stored, links); found && request.After >= y.cut {
		y.store(y.backup(Log, request.After+1, request.Until.Index))
		y.seen["closed gap"]++
	}

	after := links[len(links)-1].Metadata.Index
	if y.cut <= after && after < y.last() {
		y.store(y.backup(Log, after+1, y.last()))
	}
	return y.cut <= after
}

func (y *simulatedYear) backup(kind Kind, first, last uint64) Found {
	name := fmt.Sprint(Name(y.now), "-", kind, "-", last)
	return Found{Name: name, Path: name, Metadata: &Metadata{
		Kind: kind, ClusterID: "c", FirstIndex: first, Index: last, CommittedAt: y.commits[last], AssertionCount: last, Timestamp: y.now,
	}}
}

func (y *simulatedYear) store(f Found) {
	y.stored = append(y.stored, f)
	slices.SortStableFunc(y.stored, func(a, b Found) int { return a.Metadata.Compare(b.Metadata) })
	if f.Metadata.Kind == Log || f.Extra {
		return
	}

	if n := len(y.scheduled); n > 0 && f.Metadata.Timestamp.Sub(y.scheduled[n-1].Metadata.Timestamp) < yearDay {
		y.Fatalf("%s comes too soon after %s", f.Name, y.scheduled[n-1].Name)
	}
	y.scheduled = append(y.scheduled, f)
}

// prune also checks that the scheduled backups stay, and that the number of full copies is bounded.
func (y *simulatedYear) prune() {
	pruning := prune(y.stored, y.rules.Keep(y.now), func(Found) error { return nil })
	y.stored = slices.DeleteFunc(y.stored, func(f Found) bool { return removes(pruning, f) })

	for _, f := range y.scheduled[max(len(y.scheduled)-y.rules.Full, 0):] {
		if removes(pruning, f) {
			y.Fatalf("%v: %s was pushed out", y.now, f.Name)
		}
	}

	copies := 0
	for _, f := range y.stored {
		copies += boolean(f.Metadata.Kind == Full && y.now.Sub(f.Metadata.Timestamp) > y.rules.Within)
	}
	if copies > 2*y.rules.Full {
		y.Fatalf("%v: %d full copies are kept, besides the young ones", y.now, copies)
	}
}

func (y *simulatedYear) checkPromises() {
	for index, date := range y.promises {
		if y.now.Before(date) {
			continue
		}
		for _, f := range y.stored {
			if m := f.Metadata; m.Index < index || m.Kind == Log && m.FirstIndex <= index {
				y.Fatalf("%s still holds what entry %d has erased, which was to be gone by %v", f.Name, index, date)
			}
		}
		delete(y.promises, index)
		y.seen["kept promise"]++
	}
}

// checkWindows restores to the times at which the plan can change, which are those around the end of each backup.
// Every backup must lie in a window, or it is kept for nothing.
func (y *simulatedYear) checkWindows() {
	windows := Windows(y.stored)
	for _, f := range y.stored {
		end := f.Metadata.CommittedAt
		i := slices.IndexFunc(windows, func(w Window) bool { return w.From <= end && end <= w.To })
		if i < 0 {
			y.Fatalf("%v: no window has %s", y.now, f.Name)
		}
		y.restore(windows[i].Last, end)
		y.restore(windows[i].Last, max(end-1, windows[i].From))
	}
	for _, w := range windows {
		y.restore(w.Last, w.From)
		y.restore(w.Last, w.To)
	}
}

// checkChains restores to each erasure that follows a kept scheduled backup, unless an entry between the two was
// cut from the log before it was saved. The extra backups that have come and gone since must make no difference.
func (y *simulatedYear) checkChains() {
	windows := Windows(y.stored)
	for _, base := range y.scheduled[max(len(y.scheduled)-y.rules.Full, 0):] {
		for entry := base.Metadata.Index + 1; entry <= y.cut && !y.lost[entry]; entry++ {
			if _, isErasure := slices.BinarySearch(y.saved, entry); !isErasure {
				continue
			}
			i := slices.IndexFunc(windows, func(w Window) bool { return w.From <= base.Metadata.CommittedAt && y.commits[entry] <= w.To })
			if i < 0 {
				y.Fatalf("%v: the chain of %s no longer reaches the erasure at entry %d", y.now, base.Name, entry)
			}
			y.restore(windows[i].Last, max(y.commits[entry]-1, windows[i].From))
			y.seen["erasure in a whole chain"]++
		}
	}
}

func (y *simulatedYear) restore(named Found, at uint64) {
	plan, err := planAmong(y.stored, named, Target{Time: at})
	if err != nil {
		y.Fatalf("%v: restore %s to %d: %v", y.now, named.Name, at, err)
	}

	following, _ := slices.BinarySearch(y.commits, at+1)
	want := uint64(following - 1)
	reached := plan[0].Metadata.Index
	for _, f := range plan[1:] {
		if f.Metadata.FirstIndex <= reached+1 {
			reached = min(f.Metadata.Index, want)
		}
	}
	if plan[0].Metadata.Kind != Full || plan[0].Metadata.Index > want || reached != want {
		y.Fatalf("%v: a restore of %s to %d ends with entry %d, want %d", y.now, named.Name, at, reached, want)
	}
	y.seen["restore"]++
}

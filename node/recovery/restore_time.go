package recovery

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/hashicorp/raft"

	"github.com/stemedb/stemedb/fsm"
	"github.com/stemedb/stemedb/node/backup"
)

// A restore to a time ends before the first command that is dated later. That is right as long as no clock has gone
// back. Each command has its leader's own time, so the log shows where one has. Say that the time wanted is 150:
//
//	100 120 160 170        it ends with 120
//	100 900 120 160        900 hides 120
//	100 900 160 170        900 may have been written before 150, or after it
//
// The second line also results if the clock was right at 900 and behind afterwards, and a restore up to 120 would then
// bring back what it is meant to undo. Only the operator knows, so the last two are refused with the indexes to choose from.
//
// If the log ends with 900, only a clock outside it can show that this date had not come: that of a manifest, or of
// this machine. Such a clock may itself be behind, so it counts only if it shows a time that the log has jumped over.

// ErrDoubtfulTime means that a time does not name one point of the log.
var ErrDoubtfulTime = errors.New("the log's dates are out of order, as after a clock was wrong")

// clockSlack is how many seconds the clocks of sound nodes may differ by.
const clockSlack = 10

// datedEntry is a log index with a time in unix seconds. The zero value is none.
type datedEntry struct{ index, at uint64 }

func (e datedEntry) String() string {
	return fmt.Sprintf("log index %d, dated %s", e.index, date(e.at))
}

func date(at uint64) string { return time.Unix(int64(at), 0).UTC().Format(time.RFC3339) }

// timeSearch looks for a time among dates that it gets in the order of the log.
type timeSearch struct {
	target uint64
	// read is the newest index that it has got.
	read uint64
	// lastBefore is the latest date that is known of the entries before firstAfter.
	lastBefore uint64
	// firstAfter is the first entry that is dated after the target. inFull says that a full backup ends with it, so
	// that the dates just before it are not known.
	firstAfter datedEntry
	inFull     bool
	// hidden is the last command behind firstAfter that is dated by the target.
	hidden datedEntry
	// wrongThrough is the index after which a clock first showed that the date of firstAfter had not come yet.
	wrongThrough uint64
}

// command takes the own time of a command.
func (s *timeSearch) command(e datedEntry) {
	s.clock(e.index-1, e.at)

	switch found := s.firstAfter.index != 0; {
	case !found && e.at > s.target:
		s.firstAfter = e
	case !found:
		s.lastBefore = max(s.lastBefore, e.at)
	case e.at <= s.target && e.index > s.firstAfter.index:
		s.hidden = e
	}
}

// clock takes what some clock showed after an entry had been written.
func (s *timeSearch) clock(index, at uint64) {
	if s.wrongThrough == 0 && index >= s.firstAfter.index && at+clockSlack < s.firstAfter.at {
		s.wrongThrough = index
	}
}

// outsideClock is like clock for one that has dated no command.
func (s *timeSearch) outsideClock(index uint64, shown time.Time) {
	if at := uint64(max(shown.Unix(), 0)); at >= s.lastBefore {
		s.clock(index, at)
	}
}

// backup takes the dates of a backup whose commit time is after the target. If its content cannot be read, it takes
// those of the manifest all the same.
func (s *timeSearch) backup(ctx context.Context, f backup.Found) (err error) {
	m := f.Metadata
	if m.Kind == backup.Log && m.Index > s.read {
		err = backup.Entries(f.FS(), m, func(e backup.Entry) error { return cmp.Or(context.Cause(ctx), s.entry(e)) })
	}
	if s.firstAfter.index == 0 {
		s.firstAfter, s.inFull = datedEntry{m.Index, m.CommittedAt}, true
	}

	s.outsideClock(m.Index, m.Timestamp)
	return err
}

func (s *timeSearch) entry(e backup.Entry) error {
	if e.Index <= s.read || raft.LogType(e.Type) != raft.LogCommand {
		return nil
	}

	own, err := fsm.CommitTime(&raft.Log{Type: raft.LogCommand, Data: e.Data}, 0)
	if err != nil {
		return fmt.Errorf("entry %d of the log: %w", e.Index, err)
	}
	s.read = e.Index
	s.command(datedEntry{e.Index, own})
	return nil
}

// doubt returns ErrDoubtfulTime with the ways on, or nil.
func (s *timeSearch) doubt() error {
	var found, ways string
	switch {
	case s.hidden.index != 0:
		found = fmt.Sprintf("%v, comes before %v", s.firstAfter, s.hidden)
		ways = fmt.Sprintf("--to-index %d to end with the last entry that is dated by then, which is right if the clock was ahead", s.hidden.index)
	case s.wrongThrough != 0:
		found = fmt.Sprintf("%v, was written before that date, and perhaps before the time that you gave", s.firstAfter)
		ways = fmt.Sprintf("--to-index %d to restore the entries with such dates", s.wrongThrough)
	default:
		return nil
	}
	if !s.inFull {
		ways += fmt.Sprintf(", or --to-index %d to end before the first entry with a later date", s.firstAfter.index-1)
	}
	return fmt.Errorf("%w, so nothing was restored: %s; in place of --to-time %s, give %s (docs/runbooks/clock.md)", ErrDoubtfulTime, found, date(s.target), ways)
}

// checkTime returns ErrDoubtfulTime unless the time of a request names one point in the history of a backup. It reads
// all later log backups, because a manifest does not show that a clock went back once real time has caught up.
func (r *RestoreRequest) checkTime(ctx context.Context, all []backup.Found, history *backup.Metadata, now time.Time) error {
	s := timeSearch{target: r.Target.Time}
	var later []backup.Found
	for _, f := range all {
		m := f.Metadata
		if m == nil || m.ClusterID != history.ClusterID || m.Contradicts(history) {
			continue
		}

		if m.CommittedAt > s.target {
			later = append(later, f)
		} else {
			s.lastBefore = max(s.lastBefore, m.CommittedAt)
		}
	}

	begin := func(f backup.Found) uint64 { return cmp.Or(f.Metadata.FirstIndex, f.Metadata.Index+1) }
	slices.SortStableFunc(later, func(a, b backup.Found) int { return cmp.Compare(begin(a), begin(b)) })

	end := uint64(0)
	for _, f := range later {
		err := s.backup(ctx, f)
		if ctx.Err() != nil {
			return context.Cause(ctx)
		}
		if err != nil { // which may be the very reason for the restore; one that is needed fails its own check
			r.Progress(fmt.Sprintf("warning: the dates in %s could not be read: %v", f.Path, err))
		}
		end = max(end, f.Metadata.Index)
	}

	s.outsideClock(end, now)
	return s.doubt()
}

// plan is backup.Plan for a request, and refuses a time that is in doubt. That comes before a gap, since it may be its cause.
func (r *RestoreRequest) plan(ctx context.Context, store backup.Store, name string) ([]backup.Found, error) {
	plan, planErr := backup.Plan(ctx, store, name, r.Target)
	if r.Target.Time == 0 || planErr != nil && !errors.Is(planErr, backup.ErrGap) {
		return plan, planErr
	}

	all, err := backup.List(ctx, store)
	if err != nil {
		return nil, err
	}
	history := backup.Find(ctx, store, name)
	if planErr == nil {
		history = plan[len(plan)-1]
	}
	if history.Err != nil {
		return nil, fmt.Errorf("%s: %w", history.Path, history.Err)
	}

	if err := r.checkTime(ctx, all, history.Metadata, time.Now()); err != nil {
		return nil, err
	}
	return plan, planErr
}

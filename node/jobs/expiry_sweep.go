package jobs

import (
	"context"
	"errors"
	"maps"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index"
	"github.com/stemedb/stemedb/index/expiry"
	"github.com/stemedb/stemedb/index/expiry/decided"
)

const (
	// claimsPerWindow is the usual Sweeper.Window.
	claimsPerWindow = 50_000
	// If planning a question reads more than manyHeld claims in vain, it is planned again only after one further claim
	// for every heldPerPassed of them. Otherwise each update of it would cost as much as its whole history.
	manyHeld      = 128
	heldPerPassed = 8
)

// errSettingChanged ends a sweep whose steps would have no effect any more.
var errSettingChanged = errors.New("the setting of expiry has changed")

// ExpiryLog is the replicated log, as a Sweeper needs it.
type ExpiryLog interface {
	// View returns the state that this node has applied. The caller closes it.
	View() (*index.View, error)
	// StepSize is how many claims the next step should remove.
	StepSize() int
	// GiveWay is called often during a sweep, and may pause it. It fails if ctx has ended.
	GiveWay(ctx context.Context) error
	// Expire appends a step, and waits until it is applied.
	Expire(ctx context.Context, step *expiry.Step) error
}

// Sweeper follows the log at the horizon, and has the replaced claims removed from the questions of the claims that
// pass it. A new leader begins with a new one, and loses only what Sweeper keeps in memory. Those questions then
// wait for their next update.
type Sweeper struct {
	// Window is how many claims a sweep reads before it plans their questions and moves the cursor.
	Window int

	log ExpiryLog
	// setting is the one that the maps are about.
	setting assertion.Position
	// waiting has questions to plan again, each with the time that the horizon must reach first. For example,
	// a claim may be dated later than it was committed.
	waiting map[assertion.Question]uint64
	// resting has the questions with many held claims, each with how many more must pass until it is planned again.
	resting map[assertion.Question]uint64
}

// NewSweeper returns a sweeper that continues where the replicated state says.
func NewSweeper(log ExpiryLog) *Sweeper { return &Sweeper{Window: claimsPerWindow, log: log} }

// sweep is the work for one horizon.
type sweep struct {
	*Sweeper
	state   expiry.State
	horizon assertion.Horizon
	queue   expiry.Queue
}

// Sweep moves the horizon to a time, and removes what has expired by then. It does nothing unless expiry runs with
// the setting of the given state, and it ends early if that changes.
func (s *Sweeper) Sweep(ctx context.Context, state expiry.State, until uint64) error {
	if s.waiting == nil || s.setting != state.Setting {
		s.setting = state.Setting
		s.waiting, s.resting = map[assertion.Question]uint64{}, map[assertion.Question]uint64{}
	}

	w := &sweep{Sweeper: s, state: state}
	err := w.read(func(v *index.View) (err error) {
		w.state = v.Expiry()
		w.horizon, err = v.HorizonOf(until)
		return err
	})
	for more := true; more && err == nil; {
		more, err = w.sweepWindow(ctx)
	}

	if err != nil { // the claims of the window will pass again
		clear(s.resting)
	}
	if errors.Is(err, errSettingChanged) {
		return nil
	}
	return err
}

// read uses a view for a moment, since an open one keeps deleted claims on the disk.
func (w *sweep) read(use func(*index.View) error) error {
	v, err := w.log.View()
	if err != nil {
		return err
	}

	err = errSettingChanged
	if state := v.Expiry(); state.Runs() && state.Setting == w.setting {
		err = use(v)
	}
	return errors.Join(err, v.Close())
}

// window is the next claims after the cursor, to the end of a log entry.
type window struct {
	// horizon is that of the sweep, or the end of the window if more claims follow. A long history is thus thinned in the
	// order of the log, so that each plan is small and the lag falls steadily.
	horizon assertion.Horizon
	more    bool
	cursor  assertion.Position
	// questions are those to plan, each with the latest date among its claims in the window.
	questions []assertion.Question
	dates     map[assertion.Question]uint64
}

func (n *window) list(q assertion.Question, date uint64) {
	if _, listed := n.dates[q]; !listed {
		n.questions = append(n.questions, q)
	}
	n.dates[q] = max(n.dates[q], date)
}

// sweepWindow deals with one window, and reports whether there are more before the horizon.
func (w *sweep) sweepWindow(ctx context.Context) (more bool, _ error) {
	next, err := w.readWindow()
	if err != nil {
		return false, err
	}

	planned := w.state.Expired
	var thinned []assertion.Question
	for _, q := range next.questions {
		claims, err := w.thin(ctx, q, next.horizon)
		if err != nil {
			return false, err
		}
		if claims > 0 {
			planned, thinned = planned+claims, append(thinned, q)
		}
	}

	if err := w.step(ctx, w.queue.Len(), next.cursor); err != nil {
		return false, err
	}

	maps.DeleteFunc(w.waiting, func(_ assertion.Question, from uint64) bool { return from <= next.horizon.Time })
	for q, date := range next.dates {
		if date > next.horizon.Time {
			w.waiting[q] = max(w.waiting[q], date)
		}
	}
	if w.state.Expired < planned { // a plan had no room for all, or a record has come between a plan and its step
		for _, q := range thinned {
			w.waiting[q] = max(w.waiting[q], next.horizon.Time+1)
		}
	}
	return next.more, nil
}

func (w *sweep) readWindow() (*window, error) {
	next := &window{horizon: w.horizon, cursor: w.state.Cursor, dates: map[assertion.Question]uint64{}}
	read, committed := 0, uint64(0)
	err := w.read(func(v *index.View) error {
		return v.WalkClaimsAfter(next.cursor, func(c *assertion.Claim) (bool, error) {
			if c.Commit.Index > w.horizon.Index {
				return false, nil
			}
			if read >= w.Window && c.Commit.Index > next.cursor.Index {
				next.horizon, next.more = assertion.Horizon{Index: next.cursor.Index, Time: committed}, true
				return false, nil
			}
			read++
			next.cursor, committed = c.Commit.Position, c.Commit.At

			q := assertion.Question{Subject: c.Subject, Predicate: c.Predicate}
			matters, err := w.matters(v, q, c)
			if matters {
				next.list(q, c.Timestamp)
			}
			return true, err
		})
	})

	for q, from := range w.waiting {
		if from <= next.horizon.Time {
			next.list(q, 0)
		}
	}
	return next, err
}

// matters reports whether a question is to be planned because one of its claims has passed the horizon. That claim may
// be a new base, or have expired before and been sent again.
func (w *sweep) matters(v *index.View, q assertion.Question, c *assertion.Claim) (bool, error) {
	if !w.state.Covers(c.Subject) {
		return false, nil
	}
	if w.resting[q] > 0 {
		w.resting[q]--
		return false, nil
	}
	if c.Complete() {
		return true, nil
	}

	past, err := v.Thinned(q.Subject, q.Predicate)
	return c.Timestamp < past.AsOf, err
}

// thin plans a question, and sends steps for as long as there is enough for one. It returns how many claims should expire.
func (w *sweep) thin(ctx context.Context, q assertion.Question, horizon assertion.Horizon) (claims uint64, _ error) {
	var plan *expiry.Plan
	err := w.read(func(v *index.View) error {
		agreements, err := decided.Agreements(v, q)
		if err != nil {
			return err
		}

		plan, err = v.PlanExpiry(q, horizon, agreements, func() error { return w.log.GiveWay(ctx) })
		return err
	})
	if err != nil {
		return 0, err
	}

	delete(w.resting, q)
	if inVain := plan.Held.Total() - plan.Held[expiry.Recent] + plan.Young; inVain > manyHeld+plan.Expiring {
		w.resting[q] = inVain / heldPerPassed
	}

	w.queue.Add(plan)
	for size := w.log.StepSize(); w.queue.Len() >= size; size = w.log.StepSize() {
		if err := w.step(ctx, size, w.state.Cursor); err != nil {
			return 0, err
		}
	}
	return plan.Expiring, nil
}

// step sends some claims from the queue with a cursor, and reads the state that this has led to.
func (w *sweep) step(ctx context.Context, claims int, cursor assertion.Position) error {
	step := &expiry.Step{Setting: w.setting, Horizon: w.horizon, Cursor: cursor, Groups: w.queue.Take(claims)}
	if err := w.log.Expire(ctx, step); err != nil {
		return err
	}

	return w.read(func(v *index.View) error {
		w.state = v.Expiry()
		if w.state.Cursor.Compare(cursor) < 0 {
			return errors.New("a step had no effect, because the log's time is less than the duration ahead of the horizon")
		}
		return nil
	})
}

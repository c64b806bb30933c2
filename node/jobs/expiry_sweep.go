package jobs

import (
	"context"
	"errors"
	"maps"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/index"
	"github.com/stemedb/stemedb/index/expiry"
)

const (
	// claimsPerWindow is how many claims a sweep reads before it plans their questions and moves the cursor.
	claimsPerWindow = 50_000
	// A question that holds more than manyHeld old claims is read again only after one further claim for every
	// heldPerPassed of them. Otherwise each update of it would cost as much as its whole history.
	manyHeld      = 4096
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
	// Expire appends a step, and waits until it is applied.
	Expire(ctx context.Context, step *expiry.Step) error
}

// Sweeper follows the log at the horizon, and has the replaced claims removed from the questions of the claims that
// pass it. A new leader begins with a new one, and loses only what Sweeper keeps in memory. Those questions then
// wait for their next update.
type Sweeper struct {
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
func NewSweeper(log ExpiryLog) *Sweeper { return &Sweeper{log: log} }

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
		more, err = w.window(ctx)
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

// window deals with the next claims after the cursor, and reports whether there are more before the horizon.
func (w *sweep) window(ctx context.Context) (more bool, _ error) {
	due, cursor, more, err := w.nextQuestions()
	if err != nil {
		return false, err
	}

	for _, q := range due {
		if err := w.thin(ctx, q); err != nil {
			return false, err
		}
	}

	w.state.Cursor = cursor
	if err := w.step(ctx, w.queue.Len()); err != nil {
		return false, err
	}
	maps.DeleteFunc(w.waiting, func(_ assertion.Question, from uint64) bool { return from <= w.horizon.Time })
	return more, nil
}

// nextQuestions reads a window of claims. It returns the questions that are due, and where the window ends.
func (w *sweep) nextQuestions() (due []assertion.Question, cursor assertion.Position, more bool, _ error) {
	cursor = w.state.Cursor
	listed := map[assertion.Question]bool{}
	list := func(q assertion.Question) {
		if !listed[q] {
			listed[q] = true
			due = append(due, q)
		}
	}

	read := 0
	err := w.read(func(v *index.View) error {
		return v.WalkClaimsAfter(cursor, func(c *assertion.Claim) (bool, error) {
			more = read == claimsPerWindow
			if more || c.Commit.Index > w.horizon.Index {
				return false, nil
			}
			read++
			cursor = c.Commit.Position

			q := assertion.Question{Subject: c.Subject, Predicate: c.Predicate}
			matters, err := w.matters(v, q, c)
			if matters {
				list(q)
			}
			if matters && c.Timestamp > w.horizon.Time {
				w.waiting[q] = max(w.waiting[q], c.Timestamp)
			}
			return true, err
		})
	})

	for q, from := range w.waiting {
		if from <= w.horizon.Time {
			list(q)
		}
	}
	return due, cursor, more, err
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

// thin plans a question, and sends steps for as long as there is enough for one.
func (w *sweep) thin(ctx context.Context, q assertion.Question) error {
	var plan *expiry.Plan
	err := w.read(func(v *index.View) (err error) {
		plan, err = v.PlanExpiry(q, w.horizon, ctx.Err)
		return err
	})
	if err != nil {
		return err
	}

	delete(w.resting, q)
	if held := plan.Held.Total(); held > manyHeld {
		w.resting[q] = held / heldPerPassed
	}
	if listed := w.queue.Add(plan); uint64(listed) < plan.Expiring {
		w.waiting[q] = max(w.waiting[q], w.horizon.Time+1)
	}

	for size := w.log.StepSize(); w.queue.Len() >= size; size = w.log.StepSize() {
		if err := w.step(ctx, size); err != nil {
			return err
		}
	}
	return nil
}

// step sends some claims from the queue, with the cursor.
func (w *sweep) step(ctx context.Context, claims int) error {
	if err := w.read(func(*index.View) error { return nil }); err != nil {
		return err
	}
	return w.log.Expire(ctx, &expiry.Step{Setting: w.setting, Horizon: w.horizon, Cursor: w.state.Cursor, Groups: w.queue.Take(claims)})
}

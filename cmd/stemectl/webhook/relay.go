package webhook

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"slices"
	"strconv"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/internal/load/timing"
)

// Relay carries changes from a cluster to one URL.
type Relay struct {
	Cluster *client.Client
	// Query selects the questions, and names the lens.
	Query client.Query
	URL   string
	// Copy also posts what a receiver needs if it stores the answers: changes within a tolerance, or of the quoted claims.
	Copy bool
	// Since, unless it is 0, is the time for which the position given to Run stands, in unix seconds.
	Since uint64
	// FromNow says that this position is merely the present, as a service may give at each start. It then
	// does not override progress that cannot be used.
	FromNow bool
	// Secrets sign the posts, if there are any.
	Secrets Secrets
	// StateFile is where the relay remembers how far it has come. If it is empty, the relay
	// uses a file in StateDir that is named after the cluster, URL and Query.
	StateFile, StateDir string
	// Out receives each change that was delivered, a line of JSON; Log reports retries.
	Out, Log io.Writer
	// Delivered, if set, hears of those changes instead of Out.
	Delivered func(Post)

	state   state
	periods periods
	// stepEnd is the log index that the diff of the current step has reached, or 0. It lies behind that of the step
	// if an import ends there.
	stepEnd uint64
	// toldOfExpiry says that the Log has heard of expired history.
	toldOfExpiry bool
}

// longestWait bounds the wait for a period, because a timer notices neither a suspended machine nor a corrected clock.
const longestWait = 10 * time.Minute

// Run posts changes until ctx ends. It begins after a position of the log, or where it stopped last time if that
// is earlier. With neither, it fails with ErrNoProgress, unless there is no claim that it could miss.
func (r *Relay) Run(ctx context.Context, after string) error {
	if err := r.begin(ctx, after); err != nil {
		return err
	}
	fmt.Fprintf(r.Log, "posting changes after position %s; progress is kept in %s\n", r.state.Position, r.StateFile)

	err := r.follow(ctx)
	if ctx.Err() == nil {
		return err
	}
	return nil
}

// begin checks the query, which would otherwise fail only at the first change, and determines
// where to start.
func (r *Relay) begin(ctx context.Context, after string) error {
	checked, err := r.Cluster.Diff(ctx, r.Query, 0, 0, true)
	if err != nil {
		return err
	}
	now, err := r.Cluster.NodeKeys(ctx, r.Query.Consistency)
	if err != nil {
		return err
	}
	if r.StateFile == "" {
		if err := os.MkdirAll(r.StateDir, 0o700); err != nil {
			return err
		}
		r.StateFile = r.fileFor(now.ClusterID)
	}
	if err := r.chooseStart(ctx, after, now); err != nil {
		return err
	}

	fromNow := r.state.Position == ""
	r.state.ClusterID = now.ClusterID
	r.state.Position = cmp.Or(r.state.Position, strconv.FormatUint(now.Index, 10))
	position, err := v1.ParsePosition(r.state.Position)
	if err != nil {
		return err
	}
	if r.state.Through == 0 && r.state.Since == 0 {
		r.state.Since, err = r.startTime(ctx, position, fromNow)
		if err != nil {
			return err
		}
	}

	// The subject of the diff is the API key's scope if the query has none.
	r.periods = periods{cluster: r.Cluster, subject: checked.Subject, predicate: r.Query.Predicate, done: cmp.Or(r.state.Through, r.state.Since-1)}
	return r.state.save(r.StateFile)
}

// ErrNoProgress means that a relay cannot tell where to begin.
var ErrNoProgress = errors.New("this webhook has no saved progress")

// chooseStart loads the saved state, or sets the position. It leaves both empty if the relay begins now.
func (r *Relay) chooseStart(ctx context.Context, after string, now *v1.NodeKeysResponse) error {
	unusable := r.resume(now.ClusterID, now.Index)
	switch {
	case unusable != nil && (after == "" || r.FromNow):
		return unusable
	case r.state.Position != "" && (after == "" || r.FromNow):
		return nil // a service that is always started with --since now must not skip what happened while it was down
	case after == "":
		return r.requireNoClaims(ctx)
	case r.FromNow:
		return r.startNow(ctx, after)
	}

	given, err := v1.ParsePosition(after)
	if err != nil {
		return err
	}

	saved, err := v1.ParsePosition(r.state.Position)
	if unusable != nil || err != nil || given.Compare(saved) < 0 {
		r.state = state{Position: after}
	}
	return nil
}

// startNow begins after the position of the current second. If the log's time is ahead, old events follow that, so it
// leaves the position empty.
func (r *Relay) startNow(ctx context.Context, after string) error {
	page, err := r.Cluster.Feed(ctx, after, 1, r.Query.Consistency)
	if err != nil {
		return err
	}

	r.state = state{}
	if len(page.Events) == 0 || page.Events[0].CommittedAt <= unixNow()+clockSlack {
		r.state.Position = after
	}
	return nil
}

// requireNoClaims fails unless the database is so new that an earlier run cannot have missed anything.
func (r *Relay) requireNoClaims(ctx context.Context) error {
	page, err := r.Cluster.Feed(ctx, "0", v1.MaxLimit, r.Query.Consistency)
	if err != nil {
		return err
	}
	if !page.More && !slices.ContainsFunc(page.Events, func(e v1.Event) bool { return e.Assertion != nil }) {
		return nil
	}

	return fmt.Errorf("%w in %s, and would skip what has changed since an earlier run: say where to begin with --since TIME, "+
		"--since now or --after POSITION, and keep --state on a lasting disk", ErrNoProgress, r.StateFile)
}

// startTime returns the second at which a relay without progress begins: now, or the time of a position.
func (r *Relay) startTime(ctx context.Context, position assertion.Position, fromNow bool) (uint64, error) {
	now := unixNow()
	if r.Since > 0 || fromNow {
		return cmp.Or(r.Since, now), nil
	}

	before := strconv.FormatUint(max(position.Index, 1)-1, 10)
	page, err := r.Cluster.Feed(ctx, before, 1, r.sameCluster())
	if err != nil {
		return 0, err
	}
	if len(page.Events) == 0 {
		return now, nil
	}
	return min(page.Events[0].CommittedAt, now), nil
}

func (r *Relay) sameCluster() client.Consistency {
	return client.Consistency{ClusterID: r.state.ClusterID}
}

// follow posts changes until it fails or ctx ends.
func (r *Relay) follow(ctx context.Context) error {
	if err := r.awaitCluster(ctx, r.periods.load); err != nil {
		return fmt.Errorf("read the periods of the selected claims: %w", err)
	}
	if err := r.finishStep(ctx); err != nil {
		return err
	}

	for ctx.Err() == nil {
		if err := r.watch(ctx); err != nil {
			return err
		}
		if err := r.catchUp(ctx); err != nil {
			return err
		}
	}
	return ctx.Err()
}

// watch handles events until a period is due.
func (r *Relay) watch(ctx context.Context) error {
	watching, stop := context.WithCancel(ctx)
	defer stop()
	timer := time.AfterFunc(r.untilDue(), stop)
	defer timer.Stop()

	// Only a watch of all events hears of a quarantined transition, which changes an answer too.
	everything := client.Query{Consistency: r.sameCluster(), AllEvents: true}
	for change, err := range r.Cluster.Watch(watching, r.state.Position, everything) {
		if err != nil {
			return err
		}
		if change.Event == nil {
			continue
		}
		if err := r.handle(ctx, change.Event); err != nil {
			return err
		}
		timer.Reset(r.untilDue())
	}
	return nil
}

// untilDue is the time until the next second with a period is over, at most longestWait.
func (r *Relay) untilDue() time.Duration {
	second, ok := r.periods.next()
	if !ok {
		return longestWait
	}
	return min(time.Until(time.Unix(int64(second)+1, 0)), longestWait)
}

// catchUp posts all up to the period that is due, if one is. A silent watch may just be behind, so it reads the feed.
func (r *Relay) catchUp(ctx context.Context) error {
	if r.untilDue() > 0 {
		return nil
	}
	due, _ := r.periods.next()

	// Once the state of a second has been read, nothing more is committed in it.
	err := r.awaitCluster(ctx, func(ctx context.Context) error {
		_, err := r.Cluster.Aliases(ctx, client.Query{KnownAt: &due, Limit: 1})
		if errors.Is(err, client.Code(v1.CodeLogAhead)) || r.untilDue() > 0 { // this machine's clock may have been corrected
			return nil
		}
		return err
	})
	if err != nil || r.untilDue() > 0 {
		return err
	}

	for r.state.Through < due {
		page, err := r.Cluster.Feed(ctx, r.state.Position, v1.MaxLimit, r.sameCluster())
		if err != nil {
			return err
		}
		for i := range page.Events {
			if err := r.handle(ctx, &page.Events[i]); err != nil {
				return err
			}
		}
		r.state.Position = page.Next
		if !page.More {
			break
		}
	}

	if r.state.Index == 0 {
		if err := r.postPeriodsBefore(ctx, due+1); !isTimeRefused(err) {
			return err
		}
	}
	if r.untilDue() > 0 {
		return nil
	}
	return r.stepToNow(ctx)
}

// awaitCluster repeats a read until the cluster can answer it. Like a watch, it outlasts any outage.
func (r *Relay) awaitCluster(ctx context.Context, read func(context.Context) error) error {
	for {
		err := read(ctx)
		if !isTooEarly(err) || ctx.Err() != nil {
			return err
		}

		fmt.Fprintf(r.Log, "waiting for the cluster: %v\n", err)
		if err := timing.Sleep(ctx, time.Second); err != nil {
			return err
		}
	}
}

// isTooEarly reports whether a read has failed because the cluster is down or its clock is behind this machine's.
func isTooEarly(err error) bool {
	if refusal, ok := errors.AsType[*client.Error](err); ok {
		return refusal.Field == "known_at" || refusal.Status >= http.StatusInternalServerError
	}
	return errors.Is(err, client.ErrUnreachable)
}

// handle posts all that has changed up to the end of an event's second, and moves past the event.
func (r *Relay) handle(ctx context.Context, e *v1.Event) error {
	stillAhead := r.state.Index != 0 && e.CommittedAt > unixNow()
	if !stillAhead || r.state.covers(e) {
		if err := r.postEvent(ctx, e); !isTimeRefused(err) {
			return err
		}
	}

	if err := r.stepOver(ctx, e); err != nil {
		return err
	}
	return r.postEvent(ctx, e)
}

// postEvent is handle for an event whose second the cluster can compare, or which is covered already.
func (r *Relay) postEvent(ctx context.Context, e *v1.Event) error {
	if r.state.Index == 0 {
		if err := r.postPeriodsBefore(ctx, e.CommittedAt); err != nil {
			return err
		}
	}
	if !r.state.covers(e) {
		if err := r.second(ctx, e.CommittedAt, e.Position); err != nil {
			return err
		}
	}
	if err := r.periods.addEvent(ctx, e); err != nil {
		return err
	}

	if e.Erasure != nil {
		return r.postErasure(ctx, e)
	}
	r.state.Position = e.Position
	return nil
}

func (r *Relay) postPeriodsBefore(ctx context.Context, end uint64) error {
	for {
		second, ok := r.periods.next()
		if !ok || second >= end {
			return nil
		}
		if err := r.second(ctx, second, r.state.Position); err != nil {
			return err
		}
	}
}

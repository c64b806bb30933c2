package webhook

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"os"
	"strconv"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
)

// Relay carries changes from a cluster to one URL.
type Relay struct {
	Cluster *client.Client
	// Query selects the questions, and names the lens.
	Query client.Query
	URL   string
	// Secrets sign the posts, if there are any.
	Secrets Secrets
	// StateFile is where the relay remembers how far it has come. If it is empty, the relay
	// uses a file in StateDir that is named after the cluster, URL and Query.
	StateFile, StateDir string
	// Out receives each change that was delivered, a line of JSON; Log reports retries.
	Out, Log io.Writer
	// Delivered, if set, hears of those changes instead of Out.
	Delivered func(*Change)

	state state
}

// Change is the body of a post.
type Change struct {
	v1.ResolutionChange
	// At is when it was committed, unix seconds.
	At uint64 `json:"at"`
	// Text says it in a line, which is what chat services show.
	Text string `json:"text"`
}

// Run posts changes until ctx ends. It begins after a position of the log; if that is empty,
// where it stopped last time, or now.
func (r *Relay) Run(ctx context.Context, after string) error {
	if err := r.begin(ctx, after); err != nil {
		return err
	}
	fmt.Fprintf(r.Log, "posting changes after position %s; progress is kept in %s\n", r.state.Position, r.StateFile)
	for change, err := range r.Cluster.Watch(ctx, r.state.Position, client.Query{Consistency: client.Consistency{ClusterID: r.state.ClusterID}}) {
		if err == nil && change.Event != nil && change.Event.CommittedAt > r.state.Through {
			err = r.second(ctx, change.Event)
		}
		if err != nil && ctx.Err() == nil {
			return err
		}
	}
	return nil
}

// begin checks the query, which would otherwise fail only at the first change, and determines
// where to start.
func (r *Relay) begin(ctx context.Context, after string) error {
	if _, err := r.Cluster.Diff(ctx, r.Query, 0, 0, true); err != nil {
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
	if after == "" {
		if err := r.resume(now.ClusterID, now.Index); err != nil {
			return err
		}
	}
	r.state.ClusterID = now.ClusterID
	r.state.Position = cmp.Or(after, r.state.Position, strconv.FormatUint(now.Index, 10))
	if _, err := v1.ParsePosition(r.state.Position); err != nil {
		return err
	}
	return r.state.save(r.StateFile)
}

// second posts the changes of the second that begins with an event.
func (r *Relay) second(ctx context.Context, first *v1.Event) error {
	at, q, changes := first.CommittedAt, r.Query, 0
	for more := true; more; more = q.Cursor != "" {
		diff, err := r.Cluster.Diff(ctx, q, cmp.Or(r.state.Through, at-1), at, false)
		if err != nil {
			return err
		}
		if diff.Truncated {
			fmt.Fprintf(r.Log, "at position %s more changed than a diff compares: some changes may be missing\n", first.Position)
		}
		for i := range diff.Questions {
			d := &diff.Questions[i]
			if d.SameAnswer() || d.TableOnly {
				continue
			}
			changes++
			if changes <= r.state.Posted {
				continue
			}
			change := Change{At: at, Text: summary(d), ResolutionChange: v1.ResolutionChange{
				Position: first.Position, Subject: d.Subject, Predicate: d.Predicate, Lens: lensOf(diff, &d.After), Before: &d.Before, After: d.After,
			}}
			if err := r.deliver(ctx, &change); err != nil {
				return err
			}
			r.state.Posted = changes
			if err := r.state.save(r.StateFile); err != nil {
				return err
			}
		}
		q.Cursor = diff.NextCursor
	}
	r.state = state{ClusterID: r.state.ClusterID, Position: first.Position, Through: at}
	return r.state.save(r.StateFile)
}

// lensOf is the lens of one answer in a diff, which may be its predicate's own.
func lensOf(diff *v1.DiffResponse, after *v1.Outcome) string {
	if after.Answer == nil {
		return diff.Lens
	}
	return cmp.Or(after.Answer.Lens, diff.Lens)
}

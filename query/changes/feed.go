package changes

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/zeebo/blake3"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/claims/stepsettings"
	"github.com/stemedb/stemedb/query"
)

// FeedRequest asks for a page of the changes after a position in the log.
type FeedRequest struct {
	After assertion.Position
	// Since, if not nil, starts with what was committed at or after that time instead.
	Since *uint64
	Limit int
	// TimeLimit is how long a page may pass over the events of other scopes before it ends empty; 0 is no limit.
	TimeLimit time.Duration
}

// Feed lists changes in the order of the log.
func Feed(r query.Reader, req FeedRequest) (_ *v1.FeedResponse, err error) {
	after := req.After
	if req.Since != nil {
		if after, err = r.View.PositionBefore(*req.Since); err != nil {
			return nil, err
		}
	}
	out := &v1.FeedResponse{Events: []v1.Event{}, More: true, Index: r.Index(), ClusterID: r.View.ClusterID(), CompleteFrom: query.CompleteFrom(r.View)}
	hurried, cancel := r.Within(req.TimeLimit)
	defer cancel()
	for limit := req.Limit; out.More && len(out.Events) == 0 && (limit == req.Limit || hurried.Ctx.Err() == nil); limit = v1.MaxLimit + 1 {
		if limit != req.Limit && r.Throttle.Light() { // it is passing over the events of other scopes
			err = r.Throttle.Admit(r.Ctx)
		}
		err = cmp.Or(err, r.Meter.Step(r.Ctx))
		if err != nil {
			return nil, err
		}
		var events []assertion.Event
		if events, out.More, err = inOrder(r, after, limit); err != nil {
			return nil, err
		}
		for i := range events {
			if len(out.Events) == req.Limit {
				out.More = true
				break
			}
			if err := addEvent(r, &events[i], out); err != nil {
				return nil, err
			}
			after = events[i].Commit.Position
		}
	}
	out.Next = v1.FormatPosition(after)
	if out.More && len(out.Events) == 0 {
		err = r.Throttle.OutOfTime()
	}
	return out, err
}

// inOrder is the feed for a client that continues after the last event it got. It ends before a
// publication that is under way, whose records would otherwise appear behind that client. A whole
// log index stands for the state that a read has shown at it, which lacked such records.
func inOrder(r query.Reader, after assertion.Position, limit int) ([]assertion.Event, bool, error) {
	if after == assertion.EndOf(after.Index) {
		publishedThrough, err := r.View.PublishedThroughAt(after.Index)
		after.Index = publishedThrough
		if err != nil {
			return nil, false, err
		}
	}
	events, more, err := r.View.Feed(after, limit)
	if n := slices.IndexFunc(events, func(e assertion.Event) bool { return e.Commit.Index > r.View.PublishedThrough() }); n >= 0 {
		return events[:n], false, err
	}
	return events, more, err
}

// isHidden reports whether an event is a transition that the content defence hides. It has changed its parent all the same.
func isHidden(e *assertion.Event) bool { return e.Claim != nil && e.Claim.Review.Hides() }

// mayRead reports whether a reader may have the content of an event.
func mayRead(r query.Reader, e *assertion.Event) (bool, error) {
	if isHidden(e) {
		return false, nil
	}
	return r.Inside.Tells(e)
}

// addEvent adds an event to a page, if the reader may have it.
func addEvent(r query.Reader, e *assertion.Event, page *v1.FeedResponse) error {
	if told, err := mayRead(r, e); !told || err != nil {
		return err
	}
	event, err := fromEvent(r, e)
	page.Events = append(page.Events, event)
	return err
}

// fromEvent makes the wire form of a change.
func fromEvent(r query.Reader, e *assertion.Event) (v1.Event, error) {
	out := v1.Event{Position: v1.FormatPosition(e.Commit.Position), Kind: e.Kind.String(), CommittedAt: e.Commit.At, Authority: e.Authority}
	if e.Claim != nil {
		claim := v1.FromClaim(e.Claim)
		out.Assertion = &claim
		return out, nil
	}
	switch entry := e.Entry.(type) {
	case *assertion.Cosignature:
		claim := assertion.Claim{Assertion: *entry.Assertion, Hash: entry.Hash, Commit: e.Commit, Stage: entry.Assertion.Lifecycle}
		for range claim.Signatures {
			claim.SignatureCommits = append(claim.SignatureCommits, e.Commit)
		}
		cosigned := v1.FromClaim(&claim)
		out.Assertion = &cosigned
	case *assertion.Vote:
		out.Vote = entry
	case *assertion.Epoch:
		out.Epoch = entry
	case *assertion.Supersession:
		if entry.Type == assertion.Restores { // a type that older clients do not read
			out.Restoration = entry
		} else {
			out.Supersession = entry
		}
	case *assertion.Endorsement:
		out.Endorsement = entry
	case *assertion.ImportStep:
		out.ImportStep = stepsettings.Without(entry)
	case *assertion.Succession:
		out.Succession = entry
	case *assertion.Revocation:
		out.Revocation = entry
	case *assertion.Source:
		bare := *entry
		bare.Content = ""
		out.Source = &bare
	case *assertion.SourceStatus:
		out.SourceStatus = entry
	case *assertion.Alias:
		out.Alias = entry
	case *assertion.Label:
		out.Label = entry
	case *assertion.Seeds:
		out.Seeds = entry
	case *assertion.NodeKey:
		out.NodeKey = entry
	case *assertion.QuarantineReview:
		out.Decision = entry
	case *assertion.Schema:
		out.Predicate = entry
	case *assertion.Settlement:
		out.Settlement = entry.WithoutState() // which may be about another team's claims
	case *assertion.Erasure:
		erasure, err := erasureEvent(r, entry)
		out.Erasure = erasure
		return out, err
	case *assertion.Tombstone:
		out.Tombstone = entry
	case *assertion.Computed:
		out.Computed = &v1.ComputedRef{Hash: blake3.Sum256(entry.Data), Index: entry.Index, Bytes: len(entry.Data)}
	default:
		return out, fmt.Errorf("the feed has an event of the unknown kind %s", e.Kind)
	}
	return out, nil
}

package api

import (
	"fmt"
	"net/http"

	"github.com/zeebo/blake3"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/internal/fault"
)

func feedRoute() route {
	return read(planFeed, route{
		path: "/v1/feed", access: auth.Read, endpoint: "feed",
		id: "feed", tag: tagHistory, summary: "Every change, in the order of the log",
		description: "The feed is the same on every node: what continues from `next`, here or elsewhere, misses and repeats nothing. A page of large events is shorter than `limit`; continue until a page is empty. A claim that the content defence hides is not in it; its approval is, as a decision.",
		params: append([]paramDoc{{in: inQuery, name: "after", schema: positionSchema, example: "0", description: "`next` of the page before, or a log index."}, sinceParam()},
			listParams()...),
		answers: []answerDoc{{http.StatusOK, "The answer.", v1.MediaJSON, "FeedResponse"}},
	})
}

func planFeed(c *call) readPlan {
	limit, since := c.query.limit(), c.query.since()
	var after assertion.Position // the beginning of the log
	if c.query.Has("after") {
		after = c.query.position(c.query.Get("after"))
		c.after = after.Index
	}
	return func(r reader) (_ any, err error) {
		if since != nil {
			if after, err = r.view.PositionBefore(*since); err != nil {
				return nil, err
			}
		}
		events, more, err := r.view.Feed(after, limit)
		if err != nil {
			return nil, err
		}
		out := v1.FeedResponse{Events: make([]v1.Event, len(events)), Next: v1.FormatPosition(after), More: more, Index: r.index(), ClusterID: r.view.ClusterID()}
		for i := range events {
			if out.Events[i], err = fromEvent(&events[i]); err != nil {
				return nil, err
			}
			out.Next = out.Events[i].Position
		}
		return out, nil
	}
}

func sinceParam() paramDoc {
	return paramDoc{in: inQuery, name: "since", schema: `{"type":"string"}`,
		description: "Unix seconds or RFC 3339: starts with what was committed at or after then. Instead of `after`."}
}

// since reads the time at which a feed starts, nil if none is given.
func (q *query) since() *uint64 {
	if q.Has("since") && q.Has("after") {
		q.refuse(fault.Invalid("since", "after says where to start too", "give since for the first request, and after alone to continue"))
	}
	return q.instant("since")
}

// position reads the position after which a feed continues.
func (q *query) position(text string) assertion.Position {
	p, err := v1.ParsePosition(text)
	if err != nil {
		q.refuse(fault.Invalid("after", err.Error(), "give next of the page before, or the id of the last event"))
	}
	return p
}

// fromEvent makes the wire form of a change.
func fromEvent(e *assertion.Event) (v1.Event, error) {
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
	case *assertion.Decision:
		out.Decision = entry
	case *assertion.Predicate:
		out.Predicate = entry
	case *assertion.Settlement:
		out.Settlement = entry
	case *assertion.Erasure:
		out.Erasure = erasureEvent(entry)
	case *assertion.Tombstone:
		out.Tombstone = entry
	case *assertion.Computed:
		out.Computed = &v1.ComputedRef{Hash: blake3.Sum256(entry.Data), Index: entry.Index, Bytes: len(entry.Data)}
	default:
		return out, fmt.Errorf("the feed has an event of the unknown kind %s", e.Kind)
	}
	return out, nil
}

package api

import (
	"net/http"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/guard/auth"
	"github.com/stemedb/stemedb/internal/fault"
	"github.com/stemedb/stemedb/query"
)

func feedRoute() route {
	return read(parseFeed, query.Reader.Feed, route{
		path: "/v1/feed", access: auth.Read, endpoint: "feed",
		id: "feed", tag: tagHistory, summary: "Every change, in the order of the log",
		description: "The feed is the same on every node: what continues from `next`, here or elsewhere, misses and repeats nothing. A page of large events is shorter than `limit`; continue until a page is empty. A claim that the content defence hides is not in it; its approval is, as a decision.",
		params: append([]paramDoc{{in: inQuery, name: "after", schema: positionSchema, example: "0", description: "`next` of the page before, or a log index."}, sinceParam()},
			listParams()...),
		answers: []answerDoc{{http.StatusOK, "The answer.", v1.MediaJSON, "FeedResponse"}},
	})
}

func parseFeed(c *call) query.FeedRequest {
	req := query.FeedRequest{Limit: c.query.limit(), Since: c.query.since()}
	if c.query.Has("after") {
		req.After = c.query.position(c.query.Get("after"))
		c.after = req.After.Index
	}
	return req
}

func sinceParam() paramDoc {
	return paramDoc{in: inQuery, name: "since", schema: `{"type":"string"}`,
		description: "Unix seconds or RFC 3339: starts with what was committed at or after then. Instead of `after`."}
}

// since reads the time at which a feed starts, nil if none is given.
func (q *queryString) since() *uint64 {
	if q.Has("since") && q.Has("after") {
		q.refuse(fault.Invalid("since", "after says where to start too", "give since for the first request, and after alone to continue"))
	}
	return q.instant("since")
}

// position reads the position after which a feed continues.
func (q *queryString) position(text string) assertion.Position {
	p, err := v1.ParsePosition(text)
	if err != nil {
		q.refuse(fault.Invalid("after", err.Error(), "give next of the page before, or the id of the last event"))
	}
	return p
}

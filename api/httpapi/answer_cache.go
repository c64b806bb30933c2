package httpapi

import (
	"bytes"
	"context"
	"net/http"
	"sync"
	"time"

	"github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/internal/load/timing"
	"github.com/stemedb/stemedb/query"
	"github.com/stemedb/stemedb/query/answercache"
)

// erasureWatchPause is the least time between two looks for an erasure.
const erasureWatchPause = 50 * time.Millisecond

func newAnswerCache(size int64) *answercache.Cache {
	return answercache.New(size, func(into *bytes.Buffer, answer *v1.AnswerResponse) error { return encodeAnswer(into, answer) })
}

// withAnswerCache lets the route of answers take those to plain questions from the cache.
func withAnswerCache(r route) route {
	uncached := r.handler
	r.handler = func(s *Server, c *call) error {
		if !c.query.isPlainQuestion() {
			return uncached(s, c)
		}
		return s.answerPlainQuestion(c, r.endpoint)
	}
	return r
}

// isPlainQuestion reports whether the parameters only name a question, the form of its answer, and how fresh that has to be.
func (q *queryString) isPlainQuestion() bool {
	for name := range q.Values {
		switch name {
		case "subject", "predicate", "previously", "consistency", "max_stale", "min_index", "cluster_id":
		default:
			return false
		}
	}
	return true
}

func (s *Server) answerPlainQuestion(c *call, endpoint string) error {
	options, request := s.readOptions(c), parseAnswer(c)
	if c.query.err != nil {
		return c.query.err
	}

	audited := options.Audited
	options.Endpoint, options.Consistency.After, options.Audited = endpoint, c.after, false // the cache knows what is cited

	buffer := s.buffer()
	defer s.release(buffer)
	result, err := query.Run(c.waitContext(), s.engine, options, func(r query.Reader, request query.AnswerRequest) ([]assertion.Hash, error) {
		return s.answers.Answer(r, request, audited, buffer)
	}, request)
	if err != nil {
		return err
	}

	if err := s.beginRead(c, result.Index, options.Consistency.Level, result.Response); err != nil {
		return err
	}
	if err := checkResponseSize(buffer.Len()); err != nil {
		return err
	}
	send(c, http.StatusOK, v1.MediaJSON, buffer.Bytes())
	return nil
}

// DropErasedAnswers empties the cache of answers as soon as the node applies an erasure, until stop is called.
// It must be called after Attach.
func (s *Server) DropErasedAnswers(ctx context.Context) (stop func()) {
	ctx, cancel := context.WithCancel(ctx)
	var watching sync.WaitGroup
	watching.Go(func() { s.watchErasures(ctx) })
	return func() {
		cancel()
		watching.Wait()
	}
}

func (s *Server) watchErasures(ctx context.Context) {
	for {
		var applied uint64
		err := s.viewingAccess(ctx, func(v View) error {
			applied = v.Applied().Index
			return s.answers.DropErased(v)
		})

		if timing.Sleep(ctx, erasureWatchPause) != nil {
			return
		}
		if err == nil {
			_ = attachedStore{s}.WaitApplied(ctx, applied+1) // an idle node is not woken; after an error it looks again
		}
	}
}

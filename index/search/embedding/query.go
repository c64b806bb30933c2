package embedding

import (
	"context"
	"errors"
	"fmt"
	"sync"
)

// maxDetached bounds the queries that go on after their callers have given up.
const maxDetached = 8

type answer struct {
	vector []float32
	model  Fingerprint
	err    error
}

// Query embeds what is searched for, and says which model did so. It returns when ctx ends,
// but the request goes on: Ollama stops loading a model when the client that wanted it hangs up.
func (c *Client) Query(ctx context.Context, text string) ([]float32, Fingerprint, error) {
	answered, err := c.startQuery(ctx, c.service.QueryPrefix+text)
	if err != nil {
		return nil, nil, err
	}
	select {
	case a := <-answered:
		return a.vector, a.model, a.err
	case <-ctx.Done():
	}
	if errors.Is(ctx.Err(), context.DeadlineExceeded) {
		c.mu.Lock()
		c.state = Waiting
		c.mu.Unlock()
	}
	return nil, nil, fmt.Errorf("wait for the embedding service: %w", ctx.Err())
}

func (c *Client) startQuery(caller context.Context, text string) (<-chan answer, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if err := errors.Join(caller.Err(), c.lifetime.Err()); err != nil {
		return nil, err
	}
	ctx, cancel := context.WithCancel(c.lifetime)
	var release func()
	select {
	case c.detached <- struct{}{}:
		release = func() { <-c.detached }
	default:
		stop := context.AfterFunc(caller, cancel)
		release = func() { stop() }
	}
	answered := make(chan answer, 1)
	c.queries.Go(func() {
		defer cancel()
		defer release()
		for attempt := 0; ; attempt++ {
			vector, model, failed := c.tryQuery(ctx, text)
			if failed == nil {
				answered <- answer{vector: vector, model: model}
				return
			}
			if failed.state != Failing || failed.refused || failed.mustWait() || attempt+1 == attempts || c.pause(caller, failed, attempt) != nil {
				answered <- answer{err: failed}
				return
			}
		}
	})
	return answered, nil
}

// tryQuery checks the model at the same time, so that this adds nothing to the wait.
func (c *Client) tryQuery(ctx context.Context, text string) ([]float32, Fingerprint, *failure) {
	var model Fingerprint
	var checking sync.WaitGroup
	checking.Go(func() { model, _ = c.tryModel(ctx, queryTrustsFor) }) // a failure is tried again below
	vectors, failed := c.request(ctx, text)
	checking.Wait()
	if failed != nil {
		return nil, nil, failed
	}
	if len(model) != len(vectors[0]) {
		model, failed = c.tryModel(ctx, queryTrustsFor)
	}
	return vectors[0], model, failed
}

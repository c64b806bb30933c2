package client

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
)

const (
	// noticeableWait is how long a request may take before OnWait hears of it. An
	// ordinary failover is shorter.
	noticeableWait = time.Second
	// healthPatience is how long a node may take to say why it holds a request.
	healthPatience = 3 * time.Second
)

// OnWait sets a function that learns why a request is delayed by more than a second:
// before each pause between retries, and when a node that is not healthy holds the
// request. It may be called from several goroutines at once.
func OnWait(notify func(reason error)) Option { return func(c *Client) { c.onWait = notify } }

// announcePause tells OnWait of a pause in a request that began at the given time.
func (c *Client) announcePause(began time.Time, pause time.Duration, reason error) {
	if c.onWait != nil && reason != nil && time.Since(began)+pause >= noticeableWait {
		c.onWait(reason)
	}
}

// explainSilence asks a node for its health unless stop is called soon. A node without a
// leader holds a request for seconds before it refuses it.
func (c *Client) explainSilence(ctx context.Context, endpoint string) (stop func()) {
	if c.onWait == nil {
		return func() {}
	}
	ctx, cancel := context.WithCancel(ctx)
	done := make(chan struct{})
	timer := time.AfterFunc(noticeableWait, func() {
		defer close(done)
		if reason := c.trouble(ctx, endpoint); reason != nil && ctx.Err() == nil {
			c.onWait(reason)
		}
	})
	return func() {
		cancel()
		if !timer.Stop() {
			<-done
		}
	}
}

// trouble is what is wrong with a node; nil if it is only slow, or does not say.
func (c *Client) trouble(ctx context.Context, endpoint string) error {
	var health v1.Health
	err := c.try(ctx, endpoint, healthPatience, call{method: http.MethodGet, path: "/v1/health"}, &health)
	switch {
	case errors.Is(err, ErrUnreachable):
		return err
	case health.Status == "", health.Status == "ok":
		return nil
	case health.Leader == "":
		return fmt.Errorf("the node at %s has no leader", endpoint)
	}
	return fmt.Errorf("the node at %s has the status %s", endpoint, health.Status)
}

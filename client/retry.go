package client

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
)

const (
	attemptsPerEndpoint = 12
	firstPause          = 25 * time.Millisecond
	longestPause        = 2 * time.Second
	// longestRetryAfter is how long the client waits at most because a server
	// asks it to; one that asks for more is given up on.
	longestRetryAfter = 30 * time.Second
)

// do sends a request until a node answers it, and decodes the answer into out;
// a *[]byte takes it as it is, an *opened or an answerReader as it comes. After a fault that may pass, or
// a node that hangs, it goes round the other endpoints, then pauses. A retry after
// `overloaded` also needs a credit. An attempt that has none even after a pause is not sent.
func (c *Client) do(ctx context.Context, k call, out any) (result error) {
	if err := c.compareDatabases(ctx, k); err != nil {
		return err
	}
	k.anyNode = true

	paid := false // whether the call has spent a credit
	defer func() {
		if wasServed(result) {
			c.credits.earn(paid)
		}
	}()

	at := c.firstEndpoint()
	var asked time.Duration // longest Retry-After since the last pause
	pauses, proofs := 0, 0
	began := time.Now()
	var building error // the last progress that an embedded node has reported
	var refused error  // a node's last refusal of a read, which says more than another node's silence
	var others otherDatabases
	round := firstRound{left: len(c.endpoints)}
	for attempt := 1; ; attempt++ {
		err := c.sendThroughWindow(ctx, at, k, out)
		if err == nil {
			return nil
		}
		if errors.Is(err, Code(v1.CodeBuilding)) { // the node has held the request, and is making progress
			building = err
			c.announcePause(began, noticeableWait, err)
			if c.pause(ctx, firstPause) == nil {
				attempt--
				continue
			}
		}
		if building != nil && ctx.Err() != nil {
			return fmt.Errorf("%w; stopped waiting: %w", building, ctx.Err())
		}
		if wanted := workWanted(err); wanted && proofs < maxProofs {
			k.work, err = c.prove(ctx, err)
			if err != nil {
				return err
			}
			proofs++
			attempt-- // nothing was wrong with the node
			continue
		}
		if failure := round.hopeless(err); failure != nil {
			return failure
		}
		next := outlook(err)
		if k.once && !untouched(err) {
			return err
		}
		if !next.again || ctx.Err() != nil {
			return err
		}
		if k.method == http.MethodGet && untouched(err) && !errors.Is(err, Code(v1.CodeOtherDatabase)) {
			refused = err
		}
		err = cmp.Or(refused, others.report(err, k.hasPosition(), c.endpoints))
		if c.attempts == 1 {
			return err
		}
		if attempt >= c.attempts {
			return c.gaveUp(err)
		}
		asked = max(asked, next.after)
		if !next.limited {
			at = c.hangs.after(at)
		}
		paused := next.limited || attempt%len(c.endpoints) == 0
		if paused {
			pauses++
			if stop := c.pauseAfter(ctx, err, began, max(backoff(pauses), asked)); stop != nil {
				return stop
			}
			asked = 0
		}

		for next.overloaded && !c.credits.spend() {
			if paused { // the attempt counts as refused; moving on spreads a burst over all nodes
				attempt++
				at = c.hangs.after(at)
			}
			if attempt >= c.attempts {
				return c.gaveUp(err)
			}

			paused = true
			if stop := c.pauseAfter(ctx, err, began, creditPause(next.after)); stop != nil {
				return stop
			}
		}
		paid = paid || next.overloaded
	}
}

func (c *Client) gaveUp(failure error) error {
	return fmt.Errorf("gave up after %d attempts: %w", c.attempts, failure)
}

// pauseAfter waits after a failure of a call that began at the given time. It returns the call's error if the
// context ends first.
func (c *Client) pauseAfter(ctx context.Context, failure error, began time.Time, pause time.Duration) error {
	c.announcePause(began, pause, failure)
	if stop := c.pause(ctx, pause); stop != nil {
		return fmt.Errorf("%w; stopped waiting to try again: %w", failure, stop)
	}
	return nil
}

// prospect is what a fault means for the next attempt.
type prospect struct {
	again      bool          // it may pass
	limited    bool          // the caller is over its limit, at every node alike
	overloaded bool          // the node has too much to do, so another attempt needs a credit
	after      time.Duration // how long to wait because the server asks for it
}

func outlook(err error) prospect {
	var refusal *Error
	if !errors.As(err, &refusal) {
		return prospect{again: errors.Is(err, ErrUnreachable)}
	}
	p := prospect{after: refusal.RetryAfter, overloaded: refusal.Code == v1.CodeOverloaded}
	switch refusal.Status {
	case http.StatusBadGateway, http.StatusServiceUnavailable, http.StatusGatewayTimeout:
		p.again = true
	case http.StatusTooManyRequests:
		p.again, p.limited = p.after > 0, true
	}
	p.again = p.again && p.after <= longestRetryAfter

	// Each node grants its own share of a rate, and a longer wait would lose a part of that.
	if refusal.Code == v1.CodeRateLimited {
		p.limited = false
	} else {
		p.after = spread(p.after)
	}
	return p
}

// untouched reports whether a node has said that it did not even try what was
// asked of it.
func untouched(err error) bool {
	var refusal *Error
	return errors.As(err, &refusal) && refusal.Status == http.StatusServiceUnavailable && refusal.Code != v1.CodeOutcomeUnknown
}

// backoff doubles with each pause, with up to half of it taken off at random,
// so that many clients do not come back at the same instant.
func backoff(pause int) time.Duration {
	d := min(firstPause<<min(pause-1, 10), longestPause)
	return d - rand.N(d/2+1)
}

// spread adds up to a quarter to what a server asks for: never less, and not
// everybody at once.
func spread(asked time.Duration) time.Duration { return asked + rand.N(asked/4+1) }

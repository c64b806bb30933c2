package servers

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/client"
)

// watch follows the whole log. The SDK moves it to another node after a fault.
type watch struct {
	// resumeEvery is how often a new client takes over at the last position, at any node.
	resumeEvery time.Duration

	mu     sync.Mutex
	events []v1.Event
}

func (w *watch) follow(ctx context.Context, c *cluster) {
	for ctx.Err() == nil {
		if err := w.resume(ctx, c.sdk(rootSecret, c.machines...)); err != nil {
			c.failf("a watch has ended: %v", err)
			return
		}
	}
}

func (w *watch) resume(ctx context.Context, db *client.Client) error {
	ctx, cancel := context.WithTimeout(ctx, w.resumeEvery)
	defer cancel()

	after := "0"
	if events := w.received(); len(events) > 0 {
		after = events[len(events)-1].Position
	}
	for change, err := range db.Watch(ctx, after, client.Query{}) {
		if err != nil {
			return err
		}
		w.mu.Lock()
		w.events = append(w.events, *change.Event)
		w.mu.Unlock()
	}
	return nil
}

func (w *watch) received() []v1.Event {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.events
}

func (s *simulation) checkWatches() {
	s.count("check: watches")
	s.eventually(2*settlingTime, func() error {
		feed, err := s.feed()
		if err != nil {
			return err
		}
		for _, w := range s.watches {
			if err := compareEvents(w.received(), feed); err != nil {
				return err
			}
		}
		return nil
	})
}

func (s *simulation) feed() ([]v1.Event, error) {
	var events []v1.Event
	for after := "0"; ; {
		page, err := getJSON[v1.FeedResponse](s.cluster, s.machines[0], "/v1/feed?limit=1000&after="+after)
		if err != nil {
			return nil, err
		}
		if len(page.Events) == 0 {
			return events, nil
		}
		events = append(events, page.Events...)
		after = page.Next
	}
}

// compareEvents demands that a watch has had each event of the feed once and in order, and besides only
// events that were erased or have expired since.
func compareEvents(watched, feed []v1.Event) error {
	seen := map[string]bool{}
	for _, event := range watched {
		switch {
		case seen[event.Position]:
			return fmt.Errorf("a watch has repeated %s", asJSON(event))
		case len(feed) > 0 && feed[0].Position == event.Position && feed[0].CommittedAt == event.CommittedAt:
			feed = feed[1:]
		case event.Assertion != nil && mayExpire(event.Assertion.Subject):
		case !erasedBy(feed, event):
			return fmt.Errorf("a watch has had %.200s where the feed has %s", asJSON(event), asJSON(feed[:min(len(feed), 1)]))
		}
		seen[event.Position] = true
	}

	if len(feed) > 0 {
		return fmt.Errorf("a watch has missed %s", asJSON(feed[0]))
	}
	return nil
}

// erasedBy reports whether one of the later events is an erasure that names an event or its claim.
func erasedBy(later []v1.Event, event v1.Event) bool {
	return slices.ContainsFunc(later, func(e v1.Event) bool {
		if e.Erasure == nil {
			return false
		}
		namesClaim := event.Assertion != nil && slices.Contains(e.Erasure.Claims, event.Assertion.Hash)
		return namesClaim || slices.Contains(e.Erasure.Positions, event.Position)
	})
}

package relay

import (
	"context"
	"testing"
	"time"
)

func TestBytesCrossALinkFirstInFirstOut(t *testing.T) {
	const ms = time.Millisecond
	n, start := &Network{lanes: map[route]*lane{}}, time.Now()
	over, end := context.WithCancel(t.Context())
	n.Shape(t.Context(), Link{Rate: 1}, 1, 2)
	n.Shape(t.Context(), Link{Rate: 1000, RoundTrip: 200 * ms}, 1, 1, 2, 3)
	n.Shape(over, Link{Rate: 1}, 1, 2)
	end()
	for _, c := range []struct {
		name                string
		route               route
		size                int
		at, queued, arrives time.Duration
	}{
		{"an empty queue", route{1, 2}, 500, 0, 0, 600 * ms},
		{"behind the first", route{1, 2}, 100, 0, 0, 700 * ms},
		{"a full queue", route{1, 2}, 900, 100 * ms, 500 * ms, 1600 * ms},
		{"the other direction", route{2, 1}, 100, 100 * ms, 100 * ms, 300 * ms},
		{"another link", route{1, 3}, 100, 100 * ms, 100 * ms, 300 * ms},
		{"no link", route{2, 3}, 9000, 100 * ms, 100 * ms, 100 * ms},
		{"to itself", route{1, 1}, 9000, 100 * ms, 100 * ms, 100 * ms},
		{"idle time is not saved up", route{1, 2}, 1000, 9000 * ms, 9000 * ms, 10100 * ms},
	} {
		got := n.cross(c.route, Append, c.size, start.Add(c.at))
		if queued, arrives := max(got.queued.Sub(start), c.at), got.arrives.Sub(start); queued != c.queued || arrives != c.arrives {
			t.Errorf("%s: queued at %v and there at %v, want %v and %v", c.name, queued, arrives, c.queued, c.arrives)
		}
	}
	if got := n.Sent(1, 2); got != 2500 {
		t.Errorf("%d bytes count as sent, want 2500", got)
	}
}

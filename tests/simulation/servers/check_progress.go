package servers

import (
	"context"
	"time"

	"github.com/stemedb/stemedb/internal/load/timing"
)

const (
	// longestLocalRequest is the simulated time for a request that needs no other node.
	longestLocalRequest = time.Second
	// mostMessages is what a link may carry in three seconds. Requests without a pause make 7,500.
	mostMessages = 3000
)

// checkResponsive keeps sending a node an authenticated request that it can answer alone. Even a node that
// lags or is cut off must answer or refuse it at once.
func (c *cluster) checkResponsive(ctx context.Context, m *machine) {
	for range timing.NowAndTicks(ctx, time.Second) {
		began := time.Now()
		_, err := c.get(m, "/v1/cluster")
		if took := time.Since(began); took > longestLocalRequest {
			c.failf("%s has kept its operator waiting for %v, with the error %v", m.Name(), took, err)
			return
		}
	}
}

// checkTraffic notices a loop that sends requests without a pause. The clock moves in it, so the watchdog does not.
func (c *cluster) checkTraffic(ctx context.Context) {
	for range timing.NowAndTicks(ctx, 3*time.Second) {
		if link, messages := c.network.Busiest(); messages > mostMessages {
			c.failf("something spins: %s has carried %d messages in three seconds", link, messages)
			return
		}
	}
}

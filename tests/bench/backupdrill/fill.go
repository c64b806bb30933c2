package backupdrill

import (
	"context"
	"fmt"
	"time"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/tests/bench/harness"
)

const (
	batchSize = 1000
	// growthLimit bounds the cost of the last claims, divided by that of the first.
	growthLimit = 2.0
	// The nodes have done their work when they were idle for idleFor, which is longer than search
	// waits before it saves and merges. backgroundWithin bounds the wait for that.
	idleFor          = time.Second
	backgroundWithin = 30 * time.Minute
)

// Growth compares the processor time of all nodes for the first claims and for the last ones, whose
// questions have many more claims already. It includes search and the list of disputes.
type Growth struct {
	// Claims is the number on each side. It is 0 if the drill is too small for the comparison.
	Claims                    int
	FirstSeconds, LastSeconds float64
}

// Missed reports whether the last claims were measured to cost too much.
func (g Growth) Missed() bool { return g.LastSeconds > growthLimit*g.FirstSeconds }

func (g Growth) String() string {
	if g.Claims == 0 {
		return "processor time of the nodes   not compared, because that needs twice as many claims as -compare"
	}
	return fmt.Sprintf("processor time of the nodes   %.1f s for the first %d claims, %.1f s for the last (ratio %.2f, at most %g: %s)",
		g.FirstSeconds, g.Claims, g.LastSeconds, g.LastSeconds/g.FirstSeconds, growthLimit, harness.Verdict(!g.Missed()))
}

// fill stores the claims before the load.
func (d *drill) fill(ctx context.Context) error {
	d.say("storing %d claims", d.Claims)
	db, err := client.New(d.source.URLs())
	if err != nil {
		return err
	}
	defer db.Close()
	began := time.Now()
	if d.Compared < 1 || d.Claims < 2*d.Compared {
		err = d.store(ctx, db, d.Claims)
	} else {
		err = d.storeAndCompare(ctx, db)
	}
	if err != nil {
		return err
	}
	d.report.Claims = d.Claims
	d.say("stored in %v", time.Since(began).Round(time.Second))
	return nil
}

func (d *drill) storeAndCompare(ctx context.Context, db *client.Client) error {
	first, err := d.costOfNextClaims(ctx, db)
	if err != nil {
		return err
	}
	d.say("the first %d claims took %.1f s of processor time", d.Compared, first)
	if err := d.store(ctx, db, d.Claims-2*d.Compared); err != nil {
		return err
	}
	last, err := d.costOfNextClaims(ctx, db)
	if err != nil {
		return err
	}
	d.report.Growth = Growth{d.Compared, first, last}
	d.say("%v", d.report.Growth)
	return nil
}

// costOfNextClaims stores Compared claims, and returns the nodes' processor time from idle to idle.
func (d *drill) costOfNextClaims(ctx context.Context, db *client.Client) (seconds float64, err error) {
	before, err := d.processorSecondsWhenIdle(ctx)
	if err != nil {
		return 0, err
	}
	if err := d.store(ctx, db, d.Compared); err != nil {
		return 0, err
	}
	after, err := d.processorSecondsWhenIdle(ctx)
	return after - before, err
}

func (d *drill) processorSecondsWhenIdle(ctx context.Context) (float64, error) {
	ctx, cancel := context.WithTimeout(ctx, backgroundWithin)
	defer cancel()
	if err := harness.AwaitBackgroundWork(ctx, idleFor, d.source.Nodes...); err != nil {
		return 0, err
	}
	return harness.ProcessorSeconds(d.source.Nodes...)
}

// store stores so many further claims in batches.
func (d *drill) store(ctx context.Context, db *client.Client, count int) (err error) {
	end := len(d.hashes) + count
	for from := len(d.hashes); from < end; from += batchSize {
		claims := make([]*assertion.Assertion, min(batchSize, end-from))
		for i := range claims {
			claims[i], err = claim(from+i, false)
			if err != nil {
				return err
			}
		}
		answer, err := db.AssertBatch(client.WithoutHints(ctx), claims)
		if err != nil {
			return err
		}
		if err := harness.CheckBatch(answer, len(claims)); err != nil {
			return fmt.Errorf("the claims from %d on: %w", from, err)
		}
		for _, r := range answer.Results {
			d.hashes = append(d.hashes, *r.Hash)
		}
	}
	return nil
}

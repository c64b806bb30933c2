package balancerbench

import (
	"cmp"
	"context"
	"crypto/tls"
	"fmt"
	"net/http"
	"runtime"
	"strconv"
	"sync"
	"time"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/internal/timing"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
)

// pauseAfterFailure keeps a client whose requests fail at once from spinning.
const pauseAfterFailure = 100 * time.Millisecond

// result is what happened during a measurement.
type result struct {
	answered, failed int
	firstFailure     string
	outages          int // how often a backend of HAProxy had no server left
	elections        int
}

// count leaves out the answers of the warm-up, but not its failures.
func (r *result) count(err error, warmingUp bool) {
	switch {
	case err != nil:
		r.failed++
		r.firstFailure = cmp.Or(r.firstFailure, fmt.Sprintf("%.100s", err))
	case !warmingUp:
		r.answered++
	}
}

func (r *result) row(way string) []string {
	return []string{way, strconv.Itoa(r.answered), strconv.Itoa(r.failed), strconv.Itoa(r.elections), r.firstFailure}
}

// overload limits the nodes' processors and runs the clients, which are spread evenly over the URLs.
func (b *bench) overload(ctx context.Context, c *cluster, urls []string) (r result, err error) {
	clients := make([]*client.Client, b.clients)
	for i := range clients {
		web := &http.Client{Transport: &http.Transport{TLSClientConfig: &tls.Config{RootCAs: c.roots}}}
		defer web.CloseIdleConnections()
		clients[i], err = client.New([]string{urls[i%len(urls)]}, client.WithAPIKey(c.key), client.WithAttempts(1), client.WithHTTPClient(web))
		if err != nil {
			return r, err
		}
	}
	term, err := c.term(ctx)
	if err != nil {
		return r, err
	}
	if err := c.limit(b.processors); err != nil {
		return r, err
	}
	// Not a deadline, because the SDK would give up on slow answers shortly before it.
	running, stop := context.WithCancel(ctx)
	defer stop()
	time.AfterFunc(b.warmUp+b.duration, stop)
	countFrom := time.Now().Add(b.warmUp)
	var mu sync.Mutex
	var all sync.WaitGroup
	for i, db := range clients {
		all.Go(func() {
			for {
				err := c.request(running, db, i < b.writers)
				if running.Err() != nil {
					return
				}
				mu.Lock()
				r.count(err, time.Now().Before(countFrom))
				mu.Unlock()
				if err != nil && timing.Sleep(running, pauseAfterFailure) != nil {
					return
				}
			}
		})
	}
	all.Wait()
	// With all processors, the nodes tell their terms before further elections can happen.
	if err := c.limit(float64(runtime.NumCPU())); err != nil {
		return r, err
	}
	lastTerm, err := c.term(ctx)
	r.elections = lastTerm - term
	return r, err
}

// request writes a claim on a new subject, or reads the latest one.
func (c *cluster) request(ctx context.Context, db *client.Client, write bool) error {
	subject := func(number int64) string { return fmt.Sprint("Pump ", number) }
	if !write {
		_, err := db.Query(ctx, client.Query{Subject: subject(c.written.Load())})
		return err
	}
	claim, err := client.NewClaim(subject(c.written.Add(1)), "pressure", assertion.Number(4)).
		Source("gauge", assertion.Observational).Confidence(0.7).Sign(claimtest.Key(0))
	if err != nil {
		return err
	}
	_, err = db.Assert(ctx, claim)
	return err
}

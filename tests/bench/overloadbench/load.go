package overloadbench

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/load-test/loadtest"
	"github.com/stemedb/stemedb/internal/load/timing"
	"github.com/stemedb/stemedb/tests/bench/harness"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
)

const (
	questions     = 100
	earlierValues = 40
	valueBytes    = 256
	// clientsPerNode wait for their answers while the capacity is measured. They must be enough to keep a node
	// busy that runs only once in each period of its CPU limit.
	clientsPerNode = 48
	// quietLoad is the share of the capacity that the quiet API key asks for.
	quietLoad = 0.05
)

// application sends the load, and remembers what became of its writes.
type application struct {
	cluster    *cluster
	urls       []string
	writeShare float64
	setup      clientSetup
	clients    clients
	firstDay   uint64
	updates    atomic.Uint64

	mu                    sync.Mutex
	acknowledged, refused []assertion.Hash
}

// newApplication returns one with plain clients. The caller closes it.
func newApplication(ctx context.Context, c *cluster, urls []string, writeShare float64, patience time.Duration) (*application, error) {
	a := &application{cluster: c, urls: urls, writeShare: writeShare, firstDay: uint64(time.Now().Add(-24 * time.Hour).Unix())}
	if err := a.connect(ctx, clientSetup{sdk: noSDK, count: len(urls), patience: patience}); err != nil {
		return nil, err
	}
	return a, nil
}

// quietNeighbour returns an application that only reads, with plain clients and an API key of its own. The caller closes it.
func (a *application) quietNeighbour(ctx context.Context) (*application, error) {
	key, err := a.cluster.admin.CreateAPIKey(ctx, v1.KeyRequest{Name: "quiet", Role: assertion.RoleReadOnly})
	if err != nil {
		return nil, fmt.Errorf("create the quiet API key: %w", err)
	}

	plain, err := newPlainClients(a.cluster, a.urls, key.Secret, a.setup.patience)
	if err != nil {
		return nil, err
	}
	return &application{setup: a.setup, clients: plain}, nil
}

// connect replaces the clients.
func (a *application) connect(ctx context.Context, setup clientSetup) error {
	if err := a.close(); err != nil {
		return err
	}

	var err error
	a.setup = setup
	a.clients, err = setup.start(ctx, a.cluster, a.urls)
	return err
}

func (a *application) close() error {
	open := a.clients
	if open == nil {
		return nil
	}

	a.clients = nil
	return open.close()
}

func subjectOf(n uint64) string { return fmt.Sprint("device-", n%questions) }

func (a *application) nextUpdate() (*assertion.Assertion, error) {
	n := a.updates.Add(1)
	return client.NewClaim(subjectOf(n), "status", assertion.Text(loadtest.Prose(n, valueBytes))).
		Source("monitor", assertion.Observational).At(a.firstDay + n/questions).Sign(claimtest.Key("application"))
}

// storeHistories gives each question its earlier values.
func (a *application) storeHistories(ctx context.Context) error {
	claims := make([]*assertion.Assertion, questions*earlierValues)
	for i := range claims {
		var err error
		if claims[i], err = a.nextUpdate(); err != nil {
			return err
		}
	}

	answer, err := a.cluster.admin.AssertBatch(ctx, claims)
	if err != nil {
		return fmt.Errorf("store the histories: %w", err)
	}
	return harness.CheckBatch(answer, len(claims))
}

// request sends one request, and gives up on it after the patience of a client.
func (a *application) request(ctx context.Context, n uint64, write bool) error {
	r := request{Client: int(n % uint64(a.setup.count)), Subject: subjectOf(n)}
	if !write {
		return a.clients.send(ctx, r)
	}

	claim, err := a.nextUpdate()
	if err != nil {
		return err
	}
	r.Claim = claim
	err = a.clients.send(ctx, r)

	a.mu.Lock()
	defer a.mu.Unlock()
	if err == nil {
		a.acknowledged = append(a.acknowledged, claim.ContentHash())
	} else if isRefusal(err) && !a.setup.retries { // an earlier attempt may have stored it
		a.refused = append(a.refused, claim.ContentHash())
	}
	return err
}

func isRefusal(err error) bool { return errors.Is(err, client.Code(v1.CodeOverloaded)) }

// capacity returns the requests a second that succeed if every client waits for its answers.
func (a *application) capacity(ctx context.Context, duration time.Duration) (float64, error) {
	countFrom := time.Now().Add(duration / 4)
	end := countFrom.Add(duration)

	var served atomic.Int64
	var failure atomic.Pointer[error]
	var clients sync.WaitGroup
	count := clientsPerNode * a.cluster.size
	for i := range count {
		clients.Go(func() {
			// All their handshakes at once could take longer than a client waits.
			_ = timing.Sleep(ctx, duration/4*time.Duration(i)/time.Duration(count))

			random := rand.New(rand.NewPCG(1, uint64(i)))
			for ctx.Err() == nil && time.Now().Before(end) {
				err := a.request(ctx, random.Uint64(), random.Float64() < a.writeShare)
				if err != nil {
					failure.Store(&err)
				} else if now := time.Now(); now.After(countFrom) && now.Before(end) {
					served.Add(1)
				}
			}
		})
	}
	clients.Wait()

	if last := failure.Load(); served.Load() == 0 && last != nil {
		return 0, fmt.Errorf("the nodes answered nothing, so raise -cpus if they are too slow: %w", *last)
	}
	return float64(served.Load()) / duration.Seconds(), ctx.Err()
}

// offer sends requests at random times, whether or not the earlier ones were answered.
func (a *application) offer(ctx context.Context, rate float64, duration time.Duration) *tally {
	began := time.Now()
	counted := &tally{duration: duration - duration/4}
	random := rand.New(rand.NewPCG(2, 0))

	var clients sync.WaitGroup
	for offset := time.Duration(0); offset < duration; offset += time.Duration(random.ExpFloat64() / rate * float64(time.Second)) {
		due := began.Add(offset)
		if timing.Sleep(ctx, time.Until(due)) != nil {
			break
		}

		n, write, counts := random.Uint64(), random.Float64() < a.writeShare, offset >= duration/4
		clients.Go(func() {
			err := a.request(ctx, n, write)
			if counts {
				counted.add(write, time.Since(due), err)
			}
			if ended := time.Since(began); err == nil && ended >= duration/4 && ended < duration {
				counted.servedMeanwhile.Add(1)
			}
		})
	}
	clients.Wait()

	return counted
}

// writeCheck is what the nodes hold of the writes.
type writeCheck struct {
	acknowledged, lost    int
	refused, storedAnyway int
}

func (a *application) verify(ctx context.Context) (writeCheck, error) {
	kept, err := a.countStored(ctx, a.acknowledged)
	if err != nil {
		return writeCheck{}, err
	}
	stored, err := a.countStored(ctx, a.refused)
	if err != nil {
		return writeCheck{}, err
	}
	return writeCheck{acknowledged: len(a.acknowledged), lost: len(a.acknowledged) - kept, refused: len(a.refused), storedAnyway: stored}, nil
}

func (a *application) countStored(ctx context.Context, hashes []assertion.Hash) (stored int, _ error) {
	for _, hash := range hashes {
		_, err := a.cluster.admin.Get(ctx, hash, client.Consistency{})
		if errors.Is(err, client.Code(v1.CodeAssertionNotFound)) {
			continue
		}
		if err != nil {
			return 0, fmt.Errorf("read the claim %s back: %w", hash, err)
		}
		stored++
	}
	return stored, nil
}

// tally counts what became of the requests of a load.
type tally struct {
	duration time.Duration
	// servedMeanwhile counts the successes within that time, whenever their requests began. It leaves out what a
	// patient client gets only after the load has ended.
	servedMeanwhile atomic.Int64

	mu                         sync.Mutex
	reads, writes              int // that succeeded
	refused, abandoned, failed int
	firstFailure               error
	latenciesMS                []float64 // of those that succeeded
}

func (t *tally) add(write bool, took time.Duration, err error) {
	t.mu.Lock()
	defer t.mu.Unlock()

	switch {
	case isRefusal(err):
		t.refused++
	case errors.Is(err, context.Canceled), errors.Is(err, context.DeadlineExceeded), errors.Is(err, os.ErrDeadlineExceeded):
		t.abandoned++
	case err != nil:
		t.failed++
		if t.firstFailure == nil {
			t.firstFailure = err
		}
	case write:
		t.writes++
	default:
		t.reads++
	}

	if err == nil {
		t.latenciesMS = append(t.latenciesMS, took.Seconds()*1000)
	}
}

// percentSucceeded is the share of the requests that got their answer.
func (t *tally) percentSucceeded() float64 {
	succeeded := t.reads + t.writes
	return 100 * float64(succeeded) / float64(max(succeeded+t.refused+t.abandoned+t.failed, 1))
}

func (t *tally) servedPerSecond() float64 {
	return float64(t.servedMeanwhile.Load()) / t.duration.Seconds()
}

// percentileMS returns 0 if nothing has succeeded.
func (t *tally) percentileMS(percent int) float64 {
	if len(t.latenciesMS) == 0 {
		return 0
	}

	slices.Sort(t.latenciesMS)
	return t.latenciesMS[(len(t.latenciesMS)-1)*percent/100]
}

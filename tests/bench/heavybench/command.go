package heavybench

import (
	"bytes"
	"context"
	"crypto/rand"
	"errors"
	"flag"
	"fmt"
	"io"
	"net/http"
	"os"
	"runtime"
	"strconv"
	"sync"
	"time"

	v1 "github.com/stemedb/stemedb/api/v1"
	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
	"github.com/stemedb/stemedb/cmd/load-test/loadtest"
	"github.com/stemedb/stemedb/internal/cli"
	"github.com/stemedb/stemedb/internal/timing"
	"github.com/stemedb/stemedb/tests/bench/harness"
	"github.com/stemedb/stemedb/tests/testkit/claimtest"
)

const (
	// Each subject has two claims, and a batch has so many.
	batch = 1000
	// smallRate is how many probes, and how many small questions, are due each second.
	smallRate = 50
	goalMS    = 100
)

// heavyReads each go through all subjects, or through thousands of them.
var heavyReads = map[string]string{
	"diff":  "/v1/diff?from=1&limit=1000",
	"find":  "/v1/find?sort=-price",
	"table": "/v1/table?sort=-price&limit=100",
}

type bench struct {
	harness.Setup
	read            string
	claims, clients int
	duration        time.Duration

	url          string
	web          *http.Client
	heavy, small string // API keys
}

// Command declares the flags of `bench heavy`.
func Command(flags *flag.FlagSet) harness.Run {
	var b bench
	b.AddFlags(flags)
	flags.StringVar(&b.read, "read", "diff", "the heavy read: diff, find or table")
	flags.IntVar(&b.claims, "claims", 20_000, "claims on the node")
	flags.IntVar(&b.clients, "clients", 128, "heavy reads at once")
	flags.DurationVar(&b.duration, "duration", 15*time.Second, "length of the flood; the phase before it takes half as long")
	return b.run
}

func (b *bench) run(ctx context.Context) error {
	if heavyReads[b.read] == "" || b.claims < batch || b.clients < 1 || b.duration < time.Second {
		return cli.UsageError("-read must be diff, find or table, -claims at least 1000, -clients at least 1 and -duration at least 1s")
	}
	root := rand.Text() + rand.Text()
	// Building the search index would take from both phases, and the quotas would end the flood.
	cluster, err := b.Start(ctx, 1, map[string]string{"auth-enabled": "true", "root-api-key": root, "search-enabled": "false", "meter-enabled": "false", "defense": "off"})
	if err != nil {
		return err
	}
	defer cluster.Close()
	b.url, b.web = cluster.URLs()[0], &http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: 2 * b.clients}}
	defer b.web.CloseIdleConnections()
	if err := b.fill(ctx, root); err != nil {
		return err
	}
	fmt.Printf("%s; %d claims; GET %s\n", harness.Machine(), b.claims, heavyReads[b.read])
	return b.measure(ctx)
}

func (b *bench) fill(ctx context.Context, root string) error {
	db, err := client.New([]string{b.url}, client.WithAPIKey(root))
	if err != nil {
		return err
	}
	defer db.Close()
	for _, secret := range []*string{&b.heavy, &b.small} {
		key, err := db.CreateAPIKey(ctx, v1.KeyRequest{Role: assertion.RoleReadOnly})
		if err != nil {
			return err
		}
		*secret = key.Secret
	}
	signer := claimtest.Key(0)
	for first := 0; first < b.claims; first += batch {
		var claims []*assertion.Assertion
		for i := first; i < min(first+batch, b.claims); i++ {
			claim, err := client.NewClaim(fmt.Sprint("item-", i/2), "price", assertion.Number(float64(i/2+i%2*(i%5)))).
				Source(fmt.Sprint("shop ", i%2), assertion.Observational).Confidence(0.7).Sign(signer)
			if err != nil {
				return err
			}
			claims = append(claims, claim)
		}
		answer, err := db.AssertBatch(client.WithoutHints(ctx), claims)
		if err == nil {
			err = harness.CheckBatch(answer, len(claims))
		}
		if err != nil {
			return err
		}
	}
	_, _, err = b.get(ctx, b.heavy, "/v1/verdicts") // until the list of disputes has caught up
	return err
}

func (b *bench) measure(ctx context.Context) error {
	alone := b.flood(ctx, runtime.GOMAXPROCS(0), b.duration/2)
	flooded := make(chan *tally)
	go func() { flooded <- b.flood(ctx, b.clients, b.duration) }()
	small, err := harness.MeasureKinds(ctx, loadtest.Load{Workers: 64, Rate: 2 * smallRate, Duration: b.duration, Of: func(k uint64) int { return int(k % 2) },
		Do: func(ctx context.Context, _ int, k uint64) error {
			path := []string{"/readyz", fmt.Sprintf("/v1/answer?subject=item-%d&predicate=price", k*7%uint64(b.claims/2))}[k%2]
			_, _, err := b.get(ctx, b.small, path)
			return err
		}}, 2, 1)
	flood := <-flooded
	var rows [][]string
	for i, name := range []string{"/readyz", "another key's question"} {
		m := small[i]
		rows = append(rows, []string{name, fmt.Sprint(m.Operations), fmt.Sprintf("%.1f", m.P50), fmt.Sprintf("%.1f", m.P99), fmt.Sprintf("%.1f", m.Max)})
		if m.P99 >= goalMS {
			err = errors.Join(err, fmt.Errorf("the p99 of %s is not below %d ms", name, goalMS))
		}
	}
	harness.PrintTable(os.Stdout, []string{"during the flood", "requests", "median, ms", "p99, ms", "slowest, ms"}, rows)
	harness.PrintTable(os.Stdout, []string{"heavy reads at once", "answered a second", "refused", "slowest refusal, ms", "failed"}, [][]string{alone.row(), flood.row()})
	kept := flood.perSecond / alone.perSecond
	fmt.Printf("\nThe heavy reads kept %.0f %% of their throughput.\n", 100*kept)
	if !(kept >= 0.5) {
		err = errors.Join(err, errors.New("the heavy reads kept less than half of their throughput"))
	}
	return errors.Join(err, alone.failure, flood.failure)
}

// tally is how the heavy reads of one phase went.
type tally struct {
	clients, answered, refused, failed int
	perSecond                          float64
	slowestRefusal                     time.Duration
	failure                            error // the last
}

func (t *tally) row() []string {
	return []string{fmt.Sprint(t.clients), fmt.Sprintf("%.1f", t.perSecond), fmt.Sprint(t.refused), fmt.Sprint(t.slowestRefusal.Milliseconds()), fmt.Sprint(t.failed)}
}

// flood sends heavy reads for some time, and waits for the last ones.
func (b *bench) flood(ctx context.Context, clients int, length time.Duration) *tally {
	t, began := &tally{clients: clients}, time.Now()
	sending, stop := context.WithTimeout(ctx, length)
	defer stop()
	var mu sync.Mutex
	var all sync.WaitGroup
	for range clients {
		all.Go(func() {
			for sending.Err() == nil {
				sent := time.Now()
				body, retryAfter, err := b.get(ctx, b.heavy, heavyReads[b.read])
				if err == nil {
					err = checkResult(body)
				}
				mu.Lock()
				switch {
				case err == nil:
					t.answered++
					t.perSecond = float64(t.answered) / max(time.Since(began), length).Seconds()
				case retryAfter > 0:
					t.refused, t.slowestRefusal = t.refused+1, max(t.slowestRefusal, time.Since(sent))
				default:
					t.failed, t.failure = t.failed+1, err
				}
				mu.Unlock()
				_ = timing.Sleep(sending, retryAfter) // the loop sees its end
			}
		})
	}
	all.Wait()
	return t
}

// checkResult refuses an answer that names no subject, or a table that was cut off. It does not decode
// the answer, because the client shares the processors with the node.
func checkResult(body []byte) error {
	if !bytes.Contains(body, []byte(`"item-`)) || bytes.Contains(body, []byte(`{"error":`)) {
		return fmt.Errorf("status 200 without a result: %.200s", body)
	}
	return nil
}

// get returns the body of a success. With an error, it returns Retry-After if the node refused the request as too much.
func (b *bench) get(ctx context.Context, key, path string) (body []byte, retryAfter time.Duration, err error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, b.url+path, nil)
	if err != nil {
		return nil, 0, err
	}
	request.Header.Set("Authorization", "Bearer "+key)
	response, err := b.web.Do(request)
	if err != nil {
		return nil, 0, err
	}
	defer response.Body.Close()
	if body, err = io.ReadAll(response.Body); err != nil || response.StatusCode == http.StatusOK {
		return body, 0, err
	}
	if response.StatusCode == http.StatusTooManyRequests || response.StatusCode == http.StatusServiceUnavailable {
		seconds, _ := strconv.Atoi(response.Header.Get("Retry-After")) // without one it is a failure
		retryAfter = time.Duration(seconds) * time.Second
	}
	return nil, retryAfter, fmt.Errorf("GET %s: %s: %.200s", path, response.Status, body)
}

package operations

import (
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"
)

// request is one to the price tracker, with the status that it must get.
type request struct {
	method, path, body string
	status             int
}

func putPrice(shop, sku string, amount float64) request {
	return request{http.MethodPut, "/shops/" + shop + "/products/" + sku + "/price", fmt.Sprintf(`{"price": %g}`, amount), http.StatusOK}
}

func (a *application) send(replica int, r request) ([]byte, error) {
	sent, err := http.NewRequestWithContext(a.Context(), r.method, a.replicas[replica]+r.path, strings.NewReader(r.body))
	if err != nil {
		return nil, err
	}
	response, err := a.http.Do(sent)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()

	body, err := io.ReadAll(response.Body)
	if err != nil {
		return nil, err
	}
	if response.StatusCode != r.status {
		return nil, fmt.Errorf("%s %.80s: got %d, want %d: %.300s", r.method, r.path, response.StatusCode, r.status, body)
	}
	return body, nil
}

// load sends writes and reads in turn, on a schedule that does not wait for their responses. Every hundredth
// request is invalid, and comes on top of the rate.
type load struct {
	*application
	products []string
	interval time.Duration
	count    int
	callers  int // bounds the requests under way; those that fall behind are sent late
	elapsed  time.Duration

	mu        sync.Mutex
	latencies map[string][]time.Duration // counted from the time at which a request was due
	failures  []error
}

// newLoad gives each product a first price, so that every read has an answer.
func newLoad(a *application, rate int, duration time.Duration) *load {
	l := &load{application: a, callers: rate, interval: time.Second * 99 / 100 / time.Duration(2*rate), latencies: map[string][]time.Duration{}}
	l.count = int(duration / l.interval)
	for i := range max(10, l.count/60) {
		l.products = append(l.products, fmt.Sprint("sku-", i))
		_, err := a.send(i%2, putPrice("north.example", l.products[i], 20))
		a.must(err)
	}
	return l
}

func (l *load) request(random *rand.Rand, i int) (kind string, r request) {
	shop := []string{"north.example", "south.example", "harbour.example"}[random.IntN(3)]
	sku := l.products[random.IntN(len(l.products))]
	offer := "/shops/" + shop + "/products/" + sku

	switch {
	case i%300 == 99: // which the SDK notices
		return "invalid", request{http.MethodPut, offer + strings.Repeat("x", 5000) + "/price", `{"price": 1}`, http.StatusBadRequest}
	case i%100 == 99: // which only a node does
		return "invalid", request{http.MethodPut, offer + "/price", `{"price": 1, "seen_at": "2999-01-01T00:00:00Z"}`, http.StatusBadRequest}
	case (i-i/100)%2 == 1:
		return "read", request{http.MethodGet, "/products/" + sku, "", http.StatusOK}
	case i%3 == 0:
		note := fmt.Sprintf(`"Order %d has been packed and will leave our warehouse within %d working days. Thank you for your purchase."`, 10_000+i, 2+i%4)
		return "write", request{http.MethodPut, offer + "/note", note, http.StatusOK}
	}
	return "write", putPrice(shop, sku, float64(18+random.IntN(5)))
}

func (l *load) run() {
	var requests sync.WaitGroup
	slots := make(chan struct{}, l.callers)
	random := rand.New(rand.NewPCG(1, 0))
	began := time.Now()
	for i := 0; i < l.count && l.Context().Err() == nil; i++ {
		kind, r := l.request(random, i)
		replica := random.IntN(len(l.replicas))
		due := began.Add(time.Duration(i) * l.interval)
		time.Sleep(time.Until(due))

		slots <- struct{}{}
		requests.Go(func() {
			_, err := l.send(replica, r)
			l.record(kind, time.Since(due), err)
			<-slots
		})
	}
	requests.Wait()
	l.elapsed = time.Since(began)
}

func (l *load) record(kind string, latency time.Duration, err error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.latencies[kind] = append(l.latencies[kind], latency.Round(time.Millisecond))
	if err != nil {
		l.failures = append(l.failures, err)
	}
}

func (l *load) report() {
	for kind, took := range l.latencies {
		slices.Sort(took)
		l.Logf("%d %s requests, %.1f a second: median %s, p99 %s, slowest %s",
			len(took), kind, float64(len(took))/l.elapsed.Seconds(), took[len(took)/2], took[len(took)*99/100], took[len(took)-1])
	}
	if len(l.failures) > 0 {
		l.Errorf("%d of %d requests have failed, first these: %q", len(l.failures), l.count, l.failures[:min(5, len(l.failures))])
	}
}

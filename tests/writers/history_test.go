package writers

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/stemedb/stemedb/assertion"
	"github.com/stemedb/stemedb/client"
)

var (
	histories = flag.Int("histories", 100, "how many histories to write with a writer; half as many use the plain calls")
	seed      = flag.Uint64("seed", 0, "the seed of the histories")
)

const (
	stepsPerHistory = 6
	workers         = 8
	shownFailures   = 5
)

func TestAWriterReadsWhatItWrote(t *testing.T) {
	runHistories(t, *histories, func(h *history) model { return &writerModel{history: h, stated: map[string][]*statement{}} })
}

func TestAPlainWriteCountsOrSaysWhyNot(t *testing.T) {
	runHistories(t, *histories/2, func(h *history) model { return &plainModel{history: h, last: map[string]plainClaim{}} })
}

func TestEverySDKReportsACorrectionThatHasNoPlace(t *testing.T) {
	db, drivers := startNode(t), startDrivers(t)
	p := startProxy(t, db)
	for number, d := range drivers {
		h := newHistory(t.Context(), number, db, p, []driver{d})
		h.predicate = "tags"
		m := &writerModel{history: h, stated: map[string][]*statement{}}

		const second = 1_700_000_000
		past := h.row("red", second)
		past.ValidFrom, past.ValidUntil = longAgo, ago
		for _, r := range []row{h.row("green", second), h.row("blue", second), past} {
			must(t, m.set("set", "shop", r))
		}

		_, err := h.do(call{Do: "correct", Source: "shop", Rows: []row{h.row("yellow", 0)}, Hashes: m.top("shop").hashes})
		if !errors.Is(err, errNoPlace) {
			t.Errorf("%s\nthe correction gives %v, want a refusal", strings.Join(h.trace, "\n"), err)
		}
		h.want["shop"] = []string{"blue"}
		must(t, h.compare())
	}
}

// model makes a random call for a source, and says in history.want what the source must say afterwards.
type model interface {
	step(source string) error
}

// history is what two processes with one signing key write on one question.
type history struct {
	*rand.Rand
	ctx                context.Context
	db                 *client.Client
	proxy              *proxy
	pair               [2]driver
	bystander          driver // writes while one of the pair waits for a response
	subject, predicate string
	sources            []string
	want               map[string][]string // by source
	requests           []*request
	trace              []string
}

func runHistories(t *testing.T, count int, newModel func(*history) model) {
	db, drivers := startNode(t), startDrivers(t)
	var wrong, writes atomic.Int32
	var group sync.WaitGroup
	for worker := range workers {
		p := startProxy(t, db)
		group.Go(func() {
			for number := worker; number < count; number += workers {
				h := newHistory(t.Context(), number, db, p, drivers)
				err := h.run(newModel(h))
				if err == nil {
					continue
				}

				failures := wrong.Add(1)
				if failures <= shownFailures {
					t.Errorf("history %d of seed %d, on %s:\n%s\n%v", number, *seed, h.predicate, strings.Join(h.trace, "\n"), err)
				}
			}
			writes.Add(p.writes.Load())
		})
	}
	group.Wait()

	t.Logf("%d of %d histories were wrong, with %d write requests", wrong.Load(), count, writes.Load())
}

func newHistory(ctx context.Context, number int, db *client.Client, p *proxy, drivers []driver) *history {
	h := &history{Rand: rand.New(rand.NewPCG(*seed, uint64(number))), ctx: ctx, db: db, proxy: p, bystander: drivers[0],
		subject: fmt.Sprint("item-", number), sources: []string{"shop"}, want: map[string][]string{}}

	order := h.Perm(len(drivers))
	h.pair = [2]driver{drivers[order[0]], drivers[order[len(order)-1]]}
	h.predicate = pick(h, "colour", "tags", "status")
	if h.predicate != "status" && h.oneIn(3) { // on a fact that changes, one source would overtake the other
		h.sources = append(h.sources, "catalogue")
	}
	return h
}

func (h *history) run(m model) error {
	for range stepsPerHistory {
		if err := m.step(pick(h, h.sources...)); err != nil && !errors.Is(err, errNoPlace) {
			return err
		}

		if h.oneIn(6) {
			late := h.IntN(len(h.requests))
			h.trace = append(h.trace, fmt.Sprintf("the last request of call %d arrives again", late+1))
			if _, err := h.proxy.send(h.ctx, h.requests[late]); err != nil {
				return err
			}
		}

		if err := h.compare(); err != nil {
			return err
		}
	}
	return nil
}

func (h *history) compare() error {
	answer, err := h.db.Answer(h.ctx, client.Query{Subject: h.subject, Predicate: h.predicate})
	if err != nil {
		return err
	}

	for _, source := range h.sources {
		got, want := says(answer, source), h.want[source]
		if !slices.Equal(got, want) {
			return fmt.Errorf("%s says %v, want %v", source, got, want)
		}
		if len(want) > 0 && strings.Contains(answer.Text, "unknown") {
			return fmt.Errorf("the answer is %q, although %s says %v", answer.Text, source, want)
		}
		if len(h.sources) == 1 && len(answer.Against) > 0 {
			return fmt.Errorf("the only source contradicts itself: %s", answer.Reason)
		}
	}
	return nil
}

// errNoPlace is the refusal of a correction that cannot keep its place among the claims of one second. The clocks decide
// which claims share a second, so no model can predict it. The source must then say what it said before.
var errNoPlace = errors.New("the correction has no place in its second")

// do has one of the pair make a call. Now and then its first response is lost.
func (h *history) do(c call) ([]result, error) {
	if h.oneIn(12) && h.proxy.next.Load() == nil {
		h.trace = append(h.trace, "the next response is lost")
		h.proxy.loseNext(func() {})
	}

	d := pick(h, h.pair[:]...)
	c.URL = h.proxy.URL
	got, err := d.call(c)
	if err != nil {
		return nil, err
	}

	rows, _ := json.Marshal(c.Rows)
	h.trace = append(h.trace, fmt.Sprintf("%s: %s for %s %s: %q", d.name, c.Do, c.Source, rows, got.Results))
	h.requests = append(h.requests, h.proxy.last.Load())
	if c.Do == "correct" && got.Code == assertion.CodeInvalidField && strings.Contains(got.Message, "which has the same second") {
		h.trace = append(h.trace, got.Message)
		return nil, errNoPlace
	}
	if got.Code != "" {
		return nil, fmt.Errorf("the call failed: %s", got.Message)
	}
	return got.Results, nil
}

// values draws so many of three values, in order.
func (h *history) values(count int) []string {
	all := []string{"blue", "green", "red"}
	h.Shuffle(len(all), func(i, j int) { all[i], all[j] = all[j], all[i] })
	slices.Sort(all[:count])
	return all[:count]
}

// date draws one of three days in 2023, or 0 for none.
func (h *history) date() int64 {
	if h.oneIn(3) {
		return 1_700_000_000 + h.Int64N(3)*86400
	}
	return 0
}

func (h *history) row(value any, date int64) row {
	return row{Subject: h.subject, Predicate: h.predicate, Value: value, Timestamp: date}
}

func (h *history) oneIn(n int) bool { return h.IntN(n) == 0 }

func pick[T any](h *history, choices ...T) T { return choices[h.IntN(len(choices))] }
